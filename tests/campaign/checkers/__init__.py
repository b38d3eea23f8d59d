"""The checkers.  Each is a subclass of base.Checker that watches one promise."""
from .addresses import AddressChecker
from .crashes import CrashChecker
from .gates import GateChecker
from .leaks import LeakChecker
from .workers import WorkerChecker
from .writes import WriteChecker


def create(machines, report, observer, writers):
    checkers = [AddressChecker(report, observer)]
    if not machines.options.health:  # That cluster has no workers.
        checkers.append(WorkerChecker(report, observer, machines.options))
    if machines.options.gated:
        checkers.append(GateChecker(report, observer))
    if machines.options.holdfast:
        checkers += [WriteChecker(report, machines, writers), CrashChecker(report, machines), LeakChecker(report, machines)]
    return checkers
