"""Applies the same steps to keepalived and Holdfast, and after each one waits until they agree or the time is up."""
import argparse
import os
import subprocess
import tempfile
import time
from collections import Counter, namedtuple
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from . import events, intended
from .case import ADVERT_INTERVAL, LIMITS, Case
from .products import Control, Holdfast, Keepalived
from .site import PATIENCE

POLL = ADVERT_INTERVAL / 2
QUIET = 4 * ADVERT_INTERVAL + 0.2  # keepalived has finished if it has changed nothing for longer than a takeover takes.
LIMIT = 6 * PATIENCE  # Holdfast may take this much longer than keepalived.
HOOK_LIMIT = 1 * PATIENCE

Difference = namedtuple("Difference", "topic place subject keepalived holdfast")


def describe(difference):
    return (f"{difference.topic} {difference.subject} ({difference.place}): "
            f"keepalived: {difference.keepalived or 'none'}; Holdfast: {difference.holdfast or 'none'}")


class Comparison:
    def __init__(self, case, options):
        self.case, self.verbose, self.may_be_invalid = case, options.verbose, options.may_be_invalid
        self.sites = self.keepalived, self.holdfast = Keepalived(case), (Control if options.control else Holdfast)(case)
        self.pool = ThreadPoolExecutor(2)
        self.facts = [{}, {}]
        self.history = []  # the steps so far, each with the facts that it led to
        self.reported = set()
        self.step = None
        self.passed = self.failed = 0

    def on_both(self, method, *arguments):
        return [self.pool.submit(getattr(site, method), *arguments) for site in self.sites]

    def verdict(self, claim, problems):
        print(f"{'FAILED ' if problems else 'ok     '} {self.case.name}: {claim}", *(f"        | {line}" for line in problems),
              sep="\n", flush=True)
        self.failed += bool(problems)
        self.passed += not problems

    def differences(self):
        theirs, ours = self.facts
        return [Difference(*key, theirs.get(key), ours.get(key)) for key in sorted(theirs.keys() | ours.keys())
                if theirs.get(key) != ours.get(key) and not (self.step.unsteady and key[0] in ("hooks", "announcement"))]

    def unlisted(self):
        return [each for each in self.differences() if each not in self.reported and not intended.explain(each, self)]

    def least_time(self):
        """How long keepalived can take to begin reacting to the step."""
        delay = self.case.longest("preempt_delay", "vrrp_startup_delay")
        polls = self.step.method == "set_tracked" and self.step.arguments[0].kind == "process"
        if self.step.unsteady:  # A run that still hangs has to time out, or its hooks would count in the next step.
            delay += LIMITS["timeout"] + LIMITS["interval"]
        return 0 if self.step.method == "power_on" else QUIET + delay + 0.5 * self.step.starts + 1 * polls

    def checks_have_run(self):
        """Whether each product has run the script that the step changed often enough to know."""
        if self.step.method != "set_tracked" or self.step.arguments[0].kind != "script":
            return True
        tracked, result = self.step.arguments
        needed = tracked.block.number("rise" if result == "passes" else "fall", 1) + (result == "hangs")
        return all(sum(run.name == tracked.name and run.result == result for run in site.scripts.since(self.step.node, site.began)) >= needed
                   for site in self.sites if ("check", self.step.node, tracked.name) in site.before)

    def converge(self, actions):
        """Returns how long each site took to reach its last change."""
        start = ready = time.monotonic()
        changed, seen = [start, start], [site.before for site in self.sites]
        while True:
            time.sleep(POLL)
            now, facts = time.monotonic(), [site.observe() for site in self.sites]
            changed = [when if new == old else now for when, new, old in zip(changed, facts, seen)]
            seen = facts
            if not all(action.done() for action in actions):
                ready = now
                continue
            late = now > ready + self.least_time() + 2 * LIMIT or now > max(changed[0], ready + self.least_time()) + LIMIT
            if not late and not self.checks_have_run():
                changed[0] = now
            if late or now > max(ready + self.least_time(), max(changed) + QUIET):
                self.facts = facts
                if late or not self.unlisted() and self.holdfast.is_idle():
                    self.facts = [site.observe() | probe.result() for site, probe in zip(self.sites, self.on_both("probe"))]
                    if late or not self.unlisted():
                        return [when - start for when in changed]

    def take(self, step):
        self.step = step
        for site in self.sites:
            site.begin_step()
        actions = self.on_both(step.method, step.node, *step.arguments)
        if step.method in ("power_off", "power_on"):  # These replace the node that would be observed.
            for action in actions:
                action.result()
        times = self.converge(actions)
        for action in actions:
            action.result()
        self.report(times)
        self.history.append((step, self.facts))

    def report(self, times):
        unlisted = self.unlisted()
        problems = [describe(each) for each in unlisted]
        delays = [site.hook_delay() for site in self.sites]
        if delays[1] > delays[0] + HOOK_LIMIT:
            problems.append(f"delay of notify_master: keepalived: {delays[0]:.2f} s; Holdfast: {delays[1]:.2f} s")
        keys = Counter(filter(None, (intended.explain(each, self) for each in self.differences())))
        self.verdict(f"{self.step.text} ({times[0]:.1f} s, {times[1]:.1f} s){''.join(f' [{key}]' for key in keys)}", problems)
        self.reported.update(unlisted)
        if self.verbose:
            for key in sorted(self.facts[0].keys() | self.facts[1].keys()):
                values = [facts.get(key) for facts in self.facts]
                if not self.history or values != [facts.get(key) for facts in self.history[-1][1]]:
                    print("          " + describe(Difference(*key, *values)))

    def owners(self, side, facts=None):
        vips = {str(vip) for vip in self.case.topology.vips}
        return {(address, node) for topic, node, address in (facts or self.facts)[side] if topic == "address" and address in vips}

    def run_events(self, chosen):
        for name, steps in chosen:
            for step in steps(min(self.owners(0), default=("", "n1"))[1]):
                self.take(step)
            if name == "boot" and not self.has_started():
                return
            if self.failed and self.owners(0) != self.owners(1):
                print("        | The remaining events are left out, because the addresses are on different nodes.")
                return

    def has_started(self):
        """A comparison of two sites that do nothing proves nothing, unless both products refuse the file."""
        active = self.owners(0) or any(key[0] == "hooks" for _, facts in self.history for key in facts[0])
        imported = self.holdfast.report.returncode == 0
        if self.verbose:
            print(self.holdfast.report.stdout)
        if active:
            self.verdict("the import succeeds", [] if imported else self.holdfast.report.stdout.splitlines())
        elif not self.may_be_invalid:
            self.verdict("keepalived runs the file", ["no node has an address, and no hook has run"])
        else:
            self.verdict("keepalived runs nothing, and the import says so",
                         [] if not imported or "needs a look" in self.holdfast.report.stdout.lower() else ["no warning"])
        return active and imported

    def run(self, chosen):
        try:
            for action in self.on_both("build"):
                action.result()
            self.run_events(chosen)
        except (RuntimeError, OSError) as error:
            self.verdict("the comparison runs to its end", str(error).splitlines())
        finally:
            for site in self.sites:
                if self.failed and os.environ.get("LAB_KEEP_LOGS"):
                    site.keep_logs(os.environ["LAB_KEEP_LOGS"])
            self.on_both("remove")
            self.pool.shutdown()


@contextmanager
def installed():
    """Installs the build once for all labs, unless HOLDFAST_ROOT names an installed tree."""
    with tempfile.TemporaryDirectory(prefix="holdfast-compare.") as root:
        if not os.environ.get("HOLDFAST_ROOT"):
            subprocess.run(["make", "-s", "-C", os.environ["HOLDFAST_BUILD"], "install", f"DESTDIR={root}"], check=True,
                           stdout=subprocess.DEVNULL)
            os.chmod(root, 0o755)
            os.environ["HOLDFAST_ROOT"] = root
        yield


def run_counted(command):
    """Runs a test that ends with `N passed, N failed`.  Returns its other output and the two numbers."""
    done = subprocess.run(command, text=True, errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    output, _, last = done.stdout.rstrip("\n").rpartition("\n")
    words = last.replace(",", "").split()
    if words[1:4:2] != ["passed", "failed"]:
        return f"{done.stdout}FAILED  {' '.join(map(str, command))} ended without a result", 0, 1
    return output, int(words[0]), max(int(words[2]), done.returncode not in (0, 77))


def main():
    parser = argparse.ArgumentParser(description="Compares Holdfast with keepalived on one configuration.")
    parser.add_argument("file")
    parser.add_argument("peer_file", nargs="?", help="the second node's file; by default it is derived from the first")
    parser.add_argument("--events", type=lambda text: text.split(","), metavar="NAME,...",
                        help="only these events between boot and stop: move, power, reload, carrier, carrier-both, link, fail, "
                             "fail-both, hang, negative; NAME:ITEM selects one interface or tracked item")
    parser.add_argument("--sample", type=int, metavar="COUNT", help="a random selection of that many events")
    parser.add_argument("--seed", type=int, default=0, help="of that selection")
    parser.add_argument("--no-balancer", action="store_true", help="do not compare the virtual servers")
    parser.add_argument("--may-be-invalid", action="store_true", help="accept a file that keepalived does not run")
    parser.add_argument("--control", action="store_true", help="compare keepalived with itself, to find differences that are chance")
    parser.add_argument("--verbose", action="store_true", help="print every observation that changes, and the import's report")
    options = parser.parse_args()
    case = Case(options.file, options.peer_file)
    chosen = events.choose(case, options.events, options.sample, options.seed)
    if not any(name.startswith("hang:") for name, _ in chosen):
        case.extend_timeouts()
    comparison = Comparison(case, options)
    passed = failed = 0
    with installed():
        if case.instances:
            comparison.run(chosen)
        balancer = Path(__file__).with_name("balancer")
        if case.has_balancer and not options.no_balancer:
            output, passed, failed = run_counted([balancer, options.file])
            print(output)
    print(f"{passed + comparison.passed} passed, {failed + comparison.failed} failed")
    return 1 if failed + comparison.failed else 0
