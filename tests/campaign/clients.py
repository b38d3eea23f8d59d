"""Clients that change the configuration through each node, and record what the cluster answered."""
import collections
import dataclasses
import enum
import random
import threading
import time

from .report import in_background, now

EXIT_TIMEOUT = 5
INTERVAL_S = 0.4
LEAST_TAGS = 5
REGISTER = "shared"  # the node attribute that all writers set


class Outcome(enum.Enum):
    ACKNOWLEDGED = "acknowledged"
    REFUSED = "refused"
    UNKNOWN = "unknown"


@dataclasses.dataclass
class Write:
    what: str  # "add", "delete", or the value given to the register
    begin: float
    end: float
    outcome: Outcome
    answer: str = ""


@dataclasses.dataclass
class Tag:
    present: bool | None = False  # None if the outcome of the last write is unknown
    writes: list = dataclasses.field(default_factory=list)

    def record(self, write):
        self.writes.append(write)
        if write.outcome is not Outcome.REFUSED:
            self.present = write.what == "add" if write.outcome is Outcome.ACKNOWLEDGED else None


class Writer:
    """Adds and deletes tags of its own, and sets the register."""

    def __init__(self, machines, node):
        self.machines, self.node = machines, node
        self.rng = random.Random(f"{machines.options.seed}/writer/{node}")
        self.tagged = "vip" if machines.options.health else "d1"  # Any resource that exists will do.
        self.number = 0
        self.tags, self.register_writes = {}, []
        self.counts, self.slowest = collections.Counter(), 0
        self.stopping, self.thread = threading.Event(), None

    def write(self, what, *command):
        begin = now()
        status, output = self.machines.run(self.node, "holdfast", *command, timeout=40)
        outcome = {0: Outcome.ACKNOWLEDGED, None: Outcome.UNKNOWN, EXIT_TIMEOUT: Outcome.UNKNOWN}.get(status, Outcome.REFUSED)
        self.counts[outcome] += 1
        if outcome is Outcome.ACKNOWLEDGED:
            self.slowest = max(self.slowest, now() - begin)
        return Write(what, begin, now(), outcome, f"exit status {status} {output.strip()[:120]}")

    def new_name(self):
        self.number += 1
        return f"{self.node}-{self.number}"

    def present_tags(self):
        return [name for name, tag in self.tags.items() if tag.present]

    def add(self):
        name = "w-" + self.new_name()
        self.tags.setdefault(name, Tag()).record(self.write("add", "configure", "tag", name + ":", self.tagged))

    def delete(self):
        if len(self.present_tags()) < LEAST_TAGS:
            self.add()
        else:
            name = self.rng.choice(self.present_tags())
            self.tags[name].record(self.write("delete", "configure", "delete", name))

    def set_register(self):
        value = self.new_name()
        self.register_writes.append(self.write(value, "node", "attribute", "n1", "set", REGISTER, value))

    def write_once(self):
        # The more tags there are, the likelier a deletion is, so the configuration stays small.
        self.rng.choices([self.add, self.delete, self.set_register], [6, 1 + len(self.present_tags()) // 4, 3])[0]()

    def run(self):
        while not self.stopping.is_set():
            begin = now()
            self.write_once()
            time.sleep(max(0.1, begin + INTERVAL_S - now()))

    def start(self):
        self.stopping.clear()
        self.thread = in_background(self.run)

    def stop(self):
        self.stopping.set()

    def wait(self):
        self.thread.join()
