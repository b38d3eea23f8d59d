"""The rounds of the routed campaign."""
import argparse

from ..checkers import CrashChecker, LeakChecker
from ..report import CampaignError, wait_for
from ..run import RECOVERY_LIMIT_S, SafetyCampaign
from . import faults
from .checkers import OverlapChecker, PreferenceChecker
from .site import Site


class RoutedCampaign(SafetyCampaign):
    """The site counts as recovered only if each router has the owner's routes and no others."""

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.site = Site(self.machines)
        self.writers = []
        self.checkers = [OverlapChecker(self.report, self.site), PreferenceChecker(self.report, self.site),
                         CrashChecker(self.report, self.machines), LeakChecker(self.report, self.machines)]
        self.injector.kinds = [kind for kind in faults.kinds(self.site) if not options.only or kind.name in options.only]

    def problems(self) -> list[str]:
        return self.injector.send_undo_commands() + self.site.problems()

    def prepare(self) -> None:
        self.site.create()
        if problems := wait_for(RECOVERY_LIMIT_S, self.problems):
            raise CampaignError("the site is not healthy before the first fault: " + "; ".join(problems))
        self.start_checkers()
