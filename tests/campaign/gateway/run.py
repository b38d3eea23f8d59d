"""The rounds of the gateway campaign.  Each has one fault, because connections survive only if the backup node has the table."""
import argparse
import collections
import random
import time

from ..checkers import AddressChecker, CrashChecker, LeakChecker
from ..observer import Tail
from ..report import CampaignError, now, wait_for
from ..run import RECOVERS, RECOVERY_LIMIT_S, Campaign
from . import faults
from .site import Site, peer_of

SERVES = "the gateway serves during each fault"
KEEPS = "no connection older than one second breaks"
FORWARDS = "two nodes never forward at once"
PREFERENCE = ("configure", "location", "preferred", "gateway-inside-clone", "role=Promoted", "100:")


class GatewayCampaign(Campaign):
    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.checkers = [AddressChecker(self.report, self.observer), CrashChecker(self.report, self.machines),
                         LeakChecker(self.report, self.machines)]
        self.site = Site(self.machines)
        self.forwarded = Tail(self.machines.share / "forwarded.log")
        self.faults: collections.Counter[str] = collections.Counter()
        self.young = self.probes = 0

    def promises(self) -> list[str]:
        return [RECOVERS, SERVES, KEEPS, FORWARDS]

    def prepare(self) -> None:
        self.site.create()
        if problems := wait_for(RECOVERY_LIMIT_S, self.site.problems):
            raise CampaignError("the gateway is not healthy before the first fault: " + "; ".join(problems))
        self.site.start_clients()
        self.observer.start()
        self.start_checkers()

    def check_clients(self, event: str, began: float) -> None:
        """Uses every connection.  began is the time of the event, in seconds since 1970."""
        if self.site.call("flows_check").status != 0:
            self.report.violation(SERVES, f"the clients do not get through after {event}")
        broken = self.site.broken_since_last_call()
        old = collections.Counter(how for opened, how in broken if opened <= began - 1)
        self.young += len(broken) - old.total()
        if old:
            self.report.violation(KEEPS, f"after {event}: " + ", ".join(f"{count} {how}" for how, count in old.items()))

    def check_forwarding(self) -> None:
        lines = [line.split() for line in self.forwarded.lines()]
        arrived = sum(int(words[2]) for words in lines if words[1] == "arrived")
        self.probes += arrived
        if doubles := [float(words[0]) for words in lines if words[1] == "double"]:
            self.report.violation(FORWARDS, f"both nodes forwarded {len(doubles)} probes", doubles[0])
        if arrived == 0:
            self.report.violation(FORWARDS, "no probe has arrived, so nothing was checked")

    def play_round(self) -> bool:
        """Returns False if the gateway did not recover.  Every third round prefers the owner, so that it fails back."""
        self.report.round += 1
        rng = random.Random(f"{self.options.seed}/{self.report.round}")
        name, hits_owner = rng.choice(self.options.only or list(faults.KINDS)), rng.random() < 0.75
        owner, fails_back = self.site.owner(), self.report.round % 3 == 0
        node = owner if hits_owner else peer_of(owner)
        text = f"{name} on {node} ({'the owner' if hits_owner else 'the backup node'})"
        if fails_back:
            faults.administer(self.site, *PREFERENCE, owner)
        self.report.say(f"round {self.report.round}: {text}" + (", with failback" if fails_back else ""))
        self.faults[name] += 1
        began = time.time()
        undo = faults.KINDS[name](self.site, node)
        time.sleep(rng.uniform(2, 8))
        self.check_clients(text, began)
        began = time.time()
        undo()
        if problems := wait_for(RECOVERY_LIMIT_S, self.site.problems):
            self.report.violation(RECOVERS, f"not recovered after {RECOVERY_LIMIT_S} s: " + "; ".join(problems))
            return False
        if fails_back:
            faults.administer(self.site, "configure", "delete", "preferred")
        self.check_clients(f"the repair of {text}", began)
        self.check_forwarding()
        self.check_round()
        return not wait_for(RECOVERY_LIMIT_S, self.site.problems)

    def play(self) -> None:
        end = now() + self.options.minutes * 60
        while self.play_round() and now() < end:
            pass
        self.observer.catch_up()
        counts = ", ".join(f"{name} {count}" for name, count in self.faults.most_common())
        self.report.say(f"faults: {self.faults.total()} ({counts})")
        self.report.say(f"{self.young} younger connections broke; {self.probes} probes were forwarded")
        for checker in self.checkers:
            checker.finish()
