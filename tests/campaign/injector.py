"""Decides when each fault starts, and undoes it when its time is over."""
import collections
import dataclasses
import random
import time

from . import faults
from .faults import Risk
from .report import now

MOST_AT_ONCE = 3
COMMAND_INTERVAL_S = 1


@dataclasses.dataclass
class Active:
    due: float  # when to undo it
    kind: faults.Kind
    fault: faults.Fault


class Injector:
    def __init__(self, machines, report):
        self.machines, self.report, self.options = machines, report, machines.options
        self.kinds = [kind for kind in faults.available(self.options) if not self.options.only or kind.name in self.options.only]
        self.number = 0  # of the last fault that was drawn
        self.active = []
        self.counts, self.left_out = collections.Counter(), 0

    def would_be_second_failure(self, kind):
        """Two nodes may lose a change if a second failure takes away the only node that has it (doc/internals/cib.md)."""
        if kind.risk is Risk.NONE or self.options.nodes > 2 or self.options.wild or not self.options.holdfast:
            return False
        return (any(active.kind.risk is Risk.ISOLATES for active in self.active) or
                not all(self.machines.has_joined(node, timeout=3) for node in self.machines.nodes))

    def inject_next(self):
        """Returns False if the seed's next fault had to be left out."""
        self.number += 1
        rng = random.Random(f"{self.options.seed}/{self.number}")
        kind = rng.choices(self.kinds, [kind.weight for kind in self.kinds])[0]
        if self.would_be_second_failure(kind):
            self.left_out += 1
            return False
        fault = kind.inject(self.machines, rng)
        self.counts[kind.name] += 1
        self.report.say(f"fault {self.number}: {fault.text}" + (f", for {fault.seconds:.1f} s" if fault.seconds else ""))
        if fault.undo or fault.undo_command:
            self.active.append(Active(now() + fault.seconds, kind, fault))
        return True

    def is_accepted(self, command):
        self.machines.restore_power()
        return self.machines.accepts(*command)

    def undo(self, active):
        """A cluster under other faults may refuse an undo command.  That fault stays active while the others are undone."""
        if active.fault.undo:
            active.fault.undo()
        elif not self.is_accepted(active.fault.undo_command):
            active.due = now() + COMMAND_INTERVAL_S
            return
        self.active.remove(active)

    def run(self, seconds):
        """Injects faults for the given time, and then undoes all except those that need a command."""
        end, next_fault = now() + seconds, now() + 1
        pauses = random.Random(f"{self.options.seed}/pauses/{self.number}")
        while now() < end:
            first = min(self.active, key=lambda active: active.due, default=None)
            if first and first.due <= now():
                self.undo(first)
            elif now() >= next_fault and len(self.active) < MOST_AT_ONCE:
                pause = pauses.uniform(0.3, 5) if self.inject_next() else 0.3
                next_fault = now() + pause
            else:
                time.sleep(0.05)
        for active in sorted(self.active, key=lambda active: active.due):
            if active.fault.undo:
                self.undo(active)
        self.machines.lab("heal")

    def send_undo_commands(self):
        """Sends the remaining commands, and describes those that were refused.  A recovered cluster must accept them."""
        for active in list(self.active):
            self.undo(active)
        return [f"no node accepts 'holdfast {' '.join(active.fault.undo_command)}'" for active in self.active]

    def summary(self):
        counts = ", ".join(f"{name} {count}" for name, count in self.counts.most_common())
        return f"faults: {self.counts.total()} ({counts}); {self.left_out} left out as second failures"
