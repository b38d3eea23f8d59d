"""Plays the cases of the sickness campaign."""
import os
import random
import shutil
import time
from pathlib import Path

from ..machines import Machines
from ..report import PATIENCE, CampaignError, Report, in_background, now, wait_for
from . import faults, history, judge, matrix, site
from .probes import Probes

RECOVERS = "the cluster recovers after the cure"
FAILBACK_S = 3  # A preferred node whose proxy has just started gets the VIP only after the first checks of its servers.
QUIET_S = 3  # A phase ends when clients have been served for this long.
HOPELESS_S = 12  # It also ends when no node has been able to serve for this long.
RECOVERY_S = 90
UNSEEN = ("killed", "looping", "slow", "no-memory", "packet-loss")


class Campaign:
    def __init__(self, options):
        self.options, self.workload = options, options.workload
        self.machines, self.report = Machines(options), Report(options.seed)
        self.probes = None
        self.preferred = None

    def set_up(self):
        self.machines.down()
        self.machines.up()
        self.preferred = None
        site.install(self.machines, self.workload)
        site.configure(self.machines, self.workload)
        self.probes = Probes(self.machines, self.workload)
        if self.recover():
            raise CampaignError("the cluster is not healthy before the first fault")

    def is_served(self, seconds):
        visits = [visit for visit in self.probes.visits() if visit > now() - seconds]
        return all(later - earlier < 1 for earlier, later in zip([now() - seconds, *visits], [*visits, now()]))

    def find_trouble(self):
        """A failed start keeps a resource off its node until an administrator has looked, so a cleanup is part of the cure."""
        if not self.is_served(1.5):
            return ["clients are not served"]
        status, output = self.machines.run("n1", "holdfast", "status", "--nagios")
        if status != 0:
            self.machines.run("n1", "holdfast", "--wait=10", "resource", "cleanup")
            return [output.strip()]
        if self.machines.run("n1", "holdfast", "cluster", "settle", "--wait=10").status != 0 or self.probes.moves(now() - 1):
            return ["the cluster is still busy"]
        return []

    def recover(self):
        return wait_for(RECOVERY_S * PATIENCE, self.find_trouble)

    def watch(self, begin, limit):
        """Probes the machines until the phase ends.  Returns the looks, and the longest wait of clients."""
        looks = []
        while True:
            looks.append(self.probes.look())
            wait = judge.longest_wait(self.probes.visits(), looks, begin, now())
            hope = max((look.time for look in looks if look.able), default=begin)
            if (now() > begin + QUIET_S + 1 and self.is_served(QUIET_S)) or wait > 2 * limit or now() > min(hope + HOPELESS_S, begin + 4 * limit + 20):
                return looks, wait
            time.sleep(0.6)

    def judge_phase(self, name, begin, target, may_move):
        limit = (target + self.options.lease / 1000 - 0.3) * PATIENCE  # The targets are those for the default lease.
        looks, wait = self.watch(begin, limit)
        moves, visits = self.probes.moves(begin), self.probes.visits()
        needless = judge.futile_moves(moves, visits, looks) + ([] if may_move else judge.idle_moves(moves, visits, looks, begin, self.preferred))
        self.report.say(f"{name}: clients waited {wait:.1f} s, {len(moves)} moves" + ("" if looks[-1].able else ", and no node can serve"))
        if wait > limit:
            self.report.violation(judge.SERVED, f"{name}: clients waited {wait:.1f} s, not {limit:.1f} s; probes found {self.probes.complaints}")
        if needless:
            self.report.violation(judge.STAYS, f"{name}: {len(needless)} moves were needless")
        if wait > limit or needless:
            self.keep_logs(name)

    def keep_logs(self, name):
        if "LAB_KEEP_LOGS" not in os.environ:
            return
        folder = Path(os.environ["LAB_KEEP_LOGS"], f"{self.workload}-{name.replace(' ', '-')}")
        folder.mkdir(exist_ok=True)
        for machine in self.machines.servers:
            shutil.copy(self.machines.log_directory(machine) / "holdfast/journal.log", folder / f"{machine}.log")
        for node in self.machines.nodes:
            (folder / f"{node}.status").write_text(self.machines.run(node, "holdfast", "status", timeout=5).output)

    def administer(self, case):
        rng = random.Random(f"{self.options.seed}/{case}")
        for deed in rng.sample(history.DEEDS, rng.choice([0, 1, 1, 2])):
            node = rng.choice(self.machines.nodes)
            self.report.say(f"    history: {deed.__name__} {node}")
            deed(self.machines, node, self.workload)
            if trouble := self.recover():
                raise CampaignError(f"ordinary administration has left trouble: {trouble}")
            if deed is history.preference:
                self.preferred = node
        if self.preferred:  # The cure of the previous case can lead to a failback too.
            time.sleep(FAILBACK_S)

    def victims(self, case):
        owner = self.probes.owners()[-1][1]
        backup = next(node for node in self.machines.nodes if node != owner)
        everyone = self.machines.servers if case.what in matrix.ON_ARBITER else self.machines.nodes
        return {"owner": [owner], "backup": [backup], "arbiter": ["arb"], "all": everyone}[case.where]

    def reboot(self, victims):
        for machine in victims:
            self.machines.power_off(machine)
        for machine in victims:
            plugged = self.machines.directory / machine / "plugged"
            plugged.unlink(missing_ok=True)
            in_background(lambda machine=machine: self.machines.lab("on", machine))  # A sick daemon can keep a boot from completing.
            if wait_for(30 * PATIENCE, lambda plugged=plugged: not plugged.exists()):
                raise CampaignError(f"{machine} has not booted")

    def play(self, case):
        """Returns False if the cluster did not recover."""
        self.administer(case)
        victims, begin = self.victims(case), now()
        cures = [faults.inject(self.machines, machine, case, self.workload) for machine in victims]
        if case.when == "boot":
            self.reboot(victims)
        # A probe cannot see a process that is back at once, a limit that ends a process, or the loss of a few packets.
        may_move = case.when == "boot" or (case.where in ("owner", "all") and case.how in UNSEEN)
        self.judge_phase(str(case), begin, matrix.target(case, False), may_move)
        if case.what not in ("service", "servers"):
            begin = now()
            cures.append(faults.break_service(self.machines, self.probes.owners()[-1][1], self.workload))
            self.judge_phase(f"{case} and a broken service", begin, matrix.target(case, True), True)
        for cure in reversed(cures):
            cure()
        for node in self.machines.nodes:
            faults.start_corosync(self.machines, node)
        if trouble := self.recover():
            self.report.violation(RECOVERS, f"{case}: {trouble[0]}")
            self.keep_logs(f"{case} cured")
        return not trouble

    def run(self, cases):
        try:
            is_well = False
            for self.report.round, case in enumerate(cases, 1):
                if not is_well:
                    self.set_up()
                try:
                    is_well = self.play(case)
                except CampaignError as error:
                    self.report.violation("every case can be played", f"{case}: {error}")
                    self.keep_logs(f"{case} unplayed")
                    is_well = False
        finally:
            self.machines.down()
        self.report.say(f"{len(cases)} cases")
        return self.report.conclude([*judge.PROMISES, RECOVERS])
