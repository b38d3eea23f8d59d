"""Reads the daemons' logs for crashes, and counts their warnings and errors for the summary."""
import collections
import re
import signal

from ..observer import Tail
from .base import Checker

CRASH_SIGNALS = signal.SIGILL, signal.SIGTRAP, signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGSEGV
EXIT = re.compile(r"lab: (\S+) ended with status (\d+)")
UNIT_EXIT = re.compile(r"(\S+)\.service: Main process exited, code=(\w+), status=(\d+)")
CRASH_MESSAGE = re.compile(r"[Aa]ssert|Sanitizer|runtime error|corrupted|invalid pointer|double free|stack smashing")
COMPLAINT = re.compile(r" (\[?(?:warning|error|critical|alert)[]:] .*)")
COMPLAINTS_SHOWN = 40


class CrashChecker(Checker):
    promise = "no daemon crashes"

    def __init__(self, report, machines):
        super().__init__(report)
        self.machines, self.tails = machines, {}
        self.exits, self.complaints = collections.Counter(), collections.Counter()

    def on_exit(self, machine, daemon, status):
        self.exits[f"{daemon} with status {status}"] += 1
        if status - 128 in CRASH_SIGNALS and daemon.startswith("holdfast"):
            self.violation(f"{daemon} on {machine} ended with status {status}")

    def read_line(self, machine, daemon, line):
        if ended := EXIT.match(line):
            self.on_exit(machine, ended[1], int(ended[2]))
        elif ended := UNIT_EXIT.search(line):
            self.on_exit(machine, ended[1], int(ended[3]) + (0 if ended[2] == "exited" else 128))
        elif CRASH_MESSAGE.search(line):
            self.violation(f"{daemon} on {machine} logged: {line[:300]}")
        elif complaint := COMPLAINT.search(line):
            pattern = re.sub(r"\d+(\.\d+)*", "N", re.sub(r"\b(n\d|arb)\b", "NODE", complaint[1]))
            self.complaints[f"{daemon} {pattern[:160]}"] += 1

    def after_round(self):
        for machine in self.machines.servers:
            for path in self.machines.log_directory(machine).glob("holdfast/*.log"):
                # A wiped disk has a new file under the old name.
                for line in self.tails.setdefault((path, path.stat().st_ino), Tail(path)).lines():
                    self.read_line(machine, path.stem, line)

    def finish(self):
        self.after_round()
        self.report.say("exits of daemons: " + ", ".join(f"{count} x {what}" for what, count in sorted(self.exits.items())))
        for pattern, count in self.complaints.most_common(COMPLAINTS_SHOWN):
            self.report.say(f"log {count:5} x {pattern}")
