"""The promises of a routed VIP: it has one owner, and the routers prefer that owner's route."""
import re
import time

from .. import scenario
from ..checkers.base import Checker
from ..report import PATIENCE, Report, in_background, now, wait_for
from .site import ADDRESSES, ROUTERS, Site

LONGEST_ROUND_S = 3600
SAMPLE_S = 0.5
SWITCH_S = 2 * PATIENCE  # A router may have the owner's route from an earlier term for this long.
SUMMARY = re.compile(r"^probes (\d+) .* changes (\d+) overlap-ms (\d+) ", re.M)


class OverlapChecker(Checker):
    """Router 1 sends IPv4 probes to every node, and router 2 sends IPv6 probes."""
    promise = "no address is answered by two nodes"

    def __init__(self, report: Report, site: Site) -> None:
        super().__init__(report)
        self.machines = site.machines
        self.probes = self.changes = 0

    def start(self) -> None:
        hosts = [254, *(101 + number for number in range(len(self.machines.nodes)))]
        for router, address, network in zip(ROUTERS, ADDRESSES, ("10.78.1.", "fd78:2::")):
            (self.machines.share / f"probe-{router}.log").unlink(missing_ok=True)
            sources = " ".join(f"{network}{host}" for host in hosts)
            scenario.start_on_client(self.machines, "sh", "-c", f"exec ip netns exec r{router} lab-routeprobe {address} "
                                     f"{LONGEST_ROUND_S} {sources} >/mnt/probe-{router}.log")

    def log(self, router: int) -> str:
        path = self.machines.share / f"probe-{router}.log"
        return path.read_text() if path.exists() else ""

    def judge(self) -> None:
        wait_for(10, lambda: [router for router in ROUTERS if not self.log(router)])
        self.machines.signal("client", "lab-routeprobe", "TERM")
        wait_for(10, lambda: [router for router in ROUTERS if not SUMMARY.search(self.log(router))])
        for router, address in zip(ROUTERS, ADDRESSES):
            if not (summary := SUMMARY.search(self.log(router))):
                self.violation(f"the probe on router {router} gave no result")
                continue
            self.probes += int(summary[1])
            self.changes += int(summary[2])
            if int(summary[3]) > 0:
                self.violation(f"two nodes answered for {address} for {summary[3]} ms")

    def after_round(self) -> None:
        self.judge()
        self.start()

    def finish(self) -> None:
        self.judge()
        self.report.say(f"addresses: {self.probes} probes saw {self.changes} changes of the owner")


class PreferenceChecker(Checker):
    promise = "a router that has the owner's route uses it"

    def __init__(self, report: Report, site: Site) -> None:
        super().__init__(report)
        self.site = site
        self.losing_since: dict[tuple, float] = {}
        self.contests = 0
        self.finished = False

    def sample(self) -> None:
        owner, losing = self.site.owner(), {}
        for router, address in [(router, address) for router in ROUTERS for address in ADDRESSES] if owner else ():
            routes = self.site.routes(router, address)
            self.contests += len(routes) > 1
            if routes.get(owner[0]) is False:
                key = owner, router, address
                losing[key] = self.losing_since.get(key, now())
                if now() - losing[key] > SWITCH_S and self.site.owner() == owner:
                    self.violation(f"{owner[0]} owns {address} with token {owner[1]}, but router {router} has {routes}")
                    del losing[key]
        self.losing_since = losing

    def start(self) -> None:
        def follow() -> None:
            while not self.finished:
                self.sample()
                time.sleep(SAMPLE_S)
        in_background(follow)

    def finish(self) -> None:
        self.finished = True
        self.report.say(f"routes: in {self.contests} samples, a router had routes from several nodes")
