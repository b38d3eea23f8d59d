"""The campaign's clock, its output, and the violations found."""
import dataclasses
import os
import threading
import time

PATIENCE = int(os.environ.get("HOLDFAST_PATIENCE", "1"))  # the factor for deadlines on a busy machine


class CampaignError(Exception):
    """The campaign cannot go on, so it has no verdict on the cluster."""


def now():
    """Seconds on the clock that the programs in the machines use, too."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def wait_for(seconds, find_problems):
    """Polls until find_problems() returns an empty list or the time is over.  Returns its last result."""
    deadline = now() + seconds
    while (problems := find_problems()) and now() < deadline:
        time.sleep(0.5)
    return problems


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


@dataclasses.dataclass(frozen=True)
class Violation:
    promise: str
    text: str


class Report:
    def __init__(self, seed):
        self.seed, self.round, self.violations = seed, 0, []
        self.start = now()
        self.lock = threading.Lock()

    def say(self, text):
        with self.lock:
            print(f"{now() - self.start:8.2f}  {text}", flush=True)

    def violation(self, promise, text, at=None):
        text = f"at {(at or now()) - self.start:.3f} s, seed {self.seed}, round {self.round}: {text}"
        self.violations.append(Violation(promise, text))
        self.say(f"VIOLATION of '{promise}' {text}")

    def broken(self, promise):
        return [violation for violation in self.violations if violation.promise == promise]

    def conclude(self, promises):
        """Prints a verdict on each promise in the format of tests/lib.sh, and returns the exit status."""
        promises = dict.fromkeys([*promises, *(violation.promise for violation in self.violations)])
        failed = sum(bool(self.broken(promise)) for promise in promises)
        for promise in promises:
            print("FAILED " if self.broken(promise) else "ok     ", promise)
            for violation in self.broken(promise)[:20]:
                print("        |", violation.text)
        print(f"{len(promises) - failed} passed, {failed} failed")
        return 1 if failed else 0
