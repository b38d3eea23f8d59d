"""Samples the daemons' memory, descriptors and dead children, and finds those that grow."""
import collections
import dataclasses
import os
import time
import typing

from ..machines import processes
from ..report import in_background, now
from .base import Checker

DAEMONS = "holdfastd", "holdfast-guard", "holdfast-runner", "holdfast-hookd", "holdfast-arbite"  # The kernel keeps 15 characters of a name.
INTERVAL_S = 10
WARM_UP_S = 40  # What a daemon allocates in this time is not growth.
SHORTEST_LIFE_S = 240
MOST_ZOMBIES = 20
PAGE_KB = os.sysconf("SC_PAGE_SIZE") // 1024


class Usage(typing.NamedTuple):
    at: float
    memory_kb: int
    descriptors: int


@dataclasses.dataclass
class Life:
    daemon: str
    machine: str
    first_seen: float
    warm: Usage
    last: Usage
    zombies: int = 0

    def seconds(self):
        return self.last.at - self.first_seen

    def has_grown(self):
        return self.seconds() > SHORTEST_LIFE_S and (self.last.memory_kb > self.warm.memory_kb * 1.5 + 8000 or
                                                     self.last.descriptors > self.warm.descriptors + 30)

    def __str__(self):
        return (f"{self.daemon} on {self.machine} in {self.seconds():.0f} s: {self.warm.memory_kb} -> {self.last.memory_kb} KB, "
                f"{self.warm.descriptors} -> {self.last.descriptors} descriptors, at most {self.zombies} dead children")


class LeakChecker(Checker):
    promise = "no daemon leaks memory, descriptors or child processes"

    def __init__(self, report, machines):
        super().__init__(report)
        self.machines, self.lives = machines, {}

    def sample(self, machine, init):
        found = list(processes(init))
        zombies = collections.Counter(fields[1] for _, _, fields in found if fields[0] == "Z")
        for directory, name, fields in found:
            if name not in DAEMONS or fields[0] == "Z":
                continue
            started, pages = fields[19], int(fields[21])
            usage = Usage(now(), pages * PAGE_KB, len(os.listdir(directory / "fd")))
            life = self.lives.setdefault((machine, directory.name, started), Life(name, machine, usage.at, usage, usage))
            life.last, life.zombies = usage, max(life.zombies, zombies[directory.name])
            if life.seconds() < WARM_UP_S:
                life.warm = usage

    def watch(self):
        while True:
            for machine in self.machines.servers:
                try:
                    if init := self.machines.pid(machine):
                        self.sample(machine, init)
                except OSError:
                    pass  # A fault has just ended the machine or the process.
            time.sleep(INTERVAL_S)

    def start(self):
        in_background(self.watch)

    def finish(self):
        lives = sorted(self.lives.values(), key=Life.seconds)
        if not lives:
            self.violation("no daemon was found, so nothing was checked")
        for life in lives:
            if life.has_grown() or life.zombies > MOST_ZOMBIES:
                self.violation(str(life))
        for _, life in sorted({life.daemon: life for life in lives}.items()):
            self.report.say(f"longest life: {life}")
