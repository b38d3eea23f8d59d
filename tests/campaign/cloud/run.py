"""The rounds of the cloud campaign.  Every third has only faults that must not move the VIP."""
import argparse

from ..checkers import AddressChecker, CrashChecker, LeakChecker
from ..report import PATIENCE, CampaignError, wait_for
from ..run import RECOVERY_LIMIT_S, SafetyCampaign
from . import faults
from .site import Site

STAYS = "a failing API or holdfast-hookd moves nothing"
WARNS = "a failing API is reported as a warning"


class CloudCampaign(SafetyCampaign):
    """The site counts as recovered only if the provider routes the address to its owner, and the client reaches it."""

    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.writers = []
        self.checkers = [AddressChecker(self.report, self.observer), CrashChecker(self.report, self.machines),
                         LeakChecker(self.report, self.machines)]
        self.site = Site(self.machines, self.observer)
        self.harmless_rounds = 0

    def promises(self) -> list[str]:
        return super().promises() + ([STAYS, WARNS] if self.harmless_rounds else [])

    def problems(self) -> list[str]:
        return self.injector.send_undo_commands() + self.site.problems()

    def prepare(self) -> None:
        self.site.create("timeout=5 interval=2")
        if problems := wait_for(RECOVERY_LIMIT_S, self.problems):
            raise CampaignError("the site is not healthy before the first fault: " + "; ".join(problems))
        self.start_checkers()

    def missing_warning(self) -> list[str]:
        verdict, codes = self.site.health()
        return [] if verdict == "degraded" and "announce-failed" in codes else [f"the status is {verdict}, with {sorted(codes)}"]

    def play_harmless_round(self, seconds: float) -> bool:
        self.harmless_rounds += 1
        before = self.site.terms()
        self.site.set_faults(outage="refuse")
        for problem in wait_for(20 * PATIENCE, self.missing_warning):
            self.report.violation(WARNS, f"during an outage of the API, {problem}")
        self.site.set_faults(outage=0)
        recovered = super().play_round(seconds)
        if (after := self.site.terms()) != before:
            self.report.violation(STAYS, f"the terms have changed from {before} to {after}")
        return recovered

    def play_round(self, seconds: float) -> bool:
        only = self.options.only
        harmless = self.report.round % 3 == 0 and not only
        self.injector.kinds = [kind for kind in faults.kinds(self.site, harmless) if not only or kind.name in only]
        return self.play_harmless_round(seconds) if harmless else super().play_round(seconds)

    def play(self) -> None:
        super().play()
        provider = self.site.provider()
        self.report.say(f"provider: {provider['calls']} calls, {provider['throttled']} throttled, {provider['accepted']} changes, "
                        f"of which {provider['overwritten']} overwrote a newer one")
