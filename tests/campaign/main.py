"""The entry point of tests/lab/campaign."""
import signal
import sys

from . import options as command_line
from .cloud.run import CloudCampaign
from .gateway.run import GatewayCampaign
from .health.run import HealthCampaign
from .routed.run import RoutedCampaign
from .run import SafetyCampaign


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    options = command_line.parse()
    if options.gateway:
        campaign = GatewayCampaign(options)
    elif options.cloud:
        campaign = CloudCampaign(options)
    elif options.routed:
        campaign = RoutedCampaign(options)
    else:
        campaign = HealthCampaign(options) if options.health else SafetyCampaign(options)
    return campaign.report.conclude(campaign.run())
