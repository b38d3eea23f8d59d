"""Runs a campaign: sets the cluster up, plays the rounds, and collects the verdicts."""
import statistics
import subprocess
import tempfile
import threading
import time
import traceback
from pathlib import Path

from . import checkers, controls, recovery, scenario
from .clients import Writer
from .injector import Injector
from .machines import Machines
from .observer import Observer
from .report import CampaignError, Report, now, wait_for

COMPLETES = "the campaign runs to its end"
RECOVERS = "the cluster recovers after each round"
SLOW_RECOVERY_S = 90  # This only gives a warning, because the machine may be busy.
RECOVERY_LIMIT_S = 330
SHORTEST_ROUND_S = 10


class Campaign:
    """The lab and the checkers.  A subclass provides prepare(), play() and promises()."""

    def __init__(self, options):
        self.options = options
        self.report = Report(options.seed)
        self.machines = Machines(options)
        self.observer = Observer(self.machines.share)
        self.writers = [Writer(self.machines, node) for node in self.machines.nodes if options.holdfast]
        self.checkers = checkers.create(self.machines, self.report, self.observer, self.writers)
        self.violations_with_logs = 0

    def start_checkers(self):
        for checker in self.checkers:
            checker.start()
        arbiter = " and an arbiter" if self.options.locks else ""
        self.report.say(f"ready: seed {self.options.seed}, {self.options.nodes} nodes{arbiter}")

    def check_round(self):
        for checker in self.checkers:
            checker.after_round()
        self.keep_logs_of_new_violations()

    def keep_logs_of_new_violations(self):
        if len(self.report.violations) == self.violations_with_logs:
            return
        self.violations_with_logs = len(self.report.violations)
        self.options.keep = self.options.keep or tempfile.mkdtemp(prefix="holdfast-campaign.")
        directory = Path(self.options.keep, f"{self.machines.name}-seed-{self.options.seed}-round-{self.report.round}")
        directory.mkdir(parents=True, exist_ok=True)
        for machine in self.machines.servers:
            subprocess.run(["cp", "-rT", self.machines.log_directory(machine), directory / machine], check=False)
        subprocess.run(["cp", *self.machines.share.glob("*.log"), directory], check=False)
        # The timeline command needs the first number, and the logs of the programs in inside/ need the second.
        (directory / "start").write_text(f"{time.time() - (now() - self.report.start):.3f} {self.report.start:.3f}\n")
        self.report.say(f"the logs are in {directory}; tests/campaign/timeline merges them")

    def on_thread_error(self, error):
        """A checker whose thread has died would find nothing."""
        self.report.violation(COMPLETES, "".join(traceback.format_exception(error.exc_value)))

    def run(self):
        """Returns the promises that were checked.  The violations are in self.report."""
        threading.excepthook = self.on_thread_error
        try:
            self.machines.up()
            try:
                self.prepare()
                self.play()
            except CampaignError as error:
                self.report.violation(COMPLETES, str(error))
            self.keep_logs_of_new_violations()
        except CampaignError as error:
            self.report.violation(COMPLETES, str(error))
        finally:
            threading.excepthook = lambda error: None  # The threads lose their machines now.
            self.machines.down()
        if self.report.broken(COMPLETES):
            return [COMPLETES]
        return [COMPLETES, *self.promises(), *(checker.promise for checker in self.checkers)]


class SafetyCampaign(Campaign):
    """Short faults overlap, and leave the cluster no time to become stable."""

    def __init__(self, options):
        super().__init__(options)
        self.injector = Injector(self.machines, self.report)
        self.recovery_times = []

    def promises(self):
        return [RECOVERS]

    def problems(self):
        return self.injector.send_undo_commands() + recovery.problems(self.machines, self.observer)

    def prepare(self):
        scenario.install(self.machines)
        self.observer.start()
        if self.options.holdfast:
            scenario.configure(self.machines, self.report)
        else:
            controls.CONFIGURE[self.options.peer](self.machines)
        if problems := wait_for(RECOVERY_LIMIT_S, self.problems):
            raise CampaignError("the cluster is not healthy before the first fault: " + "; ".join(problems))
        self.start_checkers()

    def recovers(self):
        begin = now()
        if problems := wait_for(SLOW_RECOVERY_S, self.problems):
            self.report.say(f"warning: not recovered after {SLOW_RECOVERY_S} s: " + "; ".join(problems))
            problems = wait_for(RECOVERY_LIMIT_S - SLOW_RECOVERY_S, self.problems)
        if problems:
            self.report.violation(RECOVERS, f"not recovered after {RECOVERY_LIMIT_S} s: " + "; ".join(problems))
            self.report.say(self.machines.run("n1", "holdfast", "status", "inactive").output)
            return False
        self.recovery_times.append(now() - begin)
        self.report.say(f"round {self.report.round}: recovered after {now() - begin:.1f} s")
        return True

    def play_round(self, seconds):
        """Returns False if the cluster did not recover."""
        self.report.round += 1
        # Each change of the configuration cancels the successor's standby order, so every other gated round has no writers.
        writers = [] if self.options.gated and self.report.round % 2 == 0 else self.writers
        for writer in writers:
            writer.start()
        self.injector.run(seconds)
        self.report.say(f"round {self.report.round}: no more faults")
        for writer in writers:
            writer.stop()
        if not self.recovers():
            return False
        for writer in writers:
            writer.wait()
        self.check_round()
        return True

    def play(self):
        end = now() + self.options.minutes * 60
        while self.play_round(min(self.options.round, end - now())) and end - now() >= SHORTEST_ROUND_S:
            pass
        self.observer.catch_up()
        self.report.say(self.injector.summary())
        self.report.say(self.observer.summary())
        if times := self.recovery_times:
            self.report.say(f"recovery: median {statistics.median(times):.1f} s, longest {max(times):.1f} s")
        for checker in self.checkers:
            checker.finish()
