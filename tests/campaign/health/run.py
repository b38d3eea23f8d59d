"""Plays the rounds of the health campaign."""
import collections

from ..report import PATIENCE, CampaignError, now, wait_for
from ..run import Campaign
from . import plan, site
from .faults import KINDS, ROLES
from .judge import Change, Judge, Limits, Promise
from .sampler import Sampler

CIBADMIN = "/usr/libexec/holdfast/compat/cibadmin"
SERVICE = {True: "served", False: "not served", None: "partly served"}


def limits(options):
    """Corosync needs the token timeout, and 1.2 times as long for consensus, to exclude a node."""
    effect = max(6, (2.2 * options.token + options.lease) / 1000)
    return Limits(effect=effect, stable=4, grace=effect + 10 * PATIENCE, recovery=effect + 40 * PATIENCE)


def describe(sample):
    verdicts = (f"{node} {answer.verdict}{'' if answer.quorum else ' (no quorum)'}" for node, answer in sample.answers.items())
    return ", ".join([SERVICE[sample.served], *verdicts])


class HealthCampaign(Campaign):
    def __init__(self, options):
        super().__init__(options)
        self.judge, self.sampler = Judge(self.machines.nodes, limits(options)), Sampler(self.machines, self.report)
        self.active = []  # pairs of a description and a fault
        self.undo_commands = []
        self.counts = collections.Counter()

    def promises(self):
        return [promise.value for promise in Promise]

    def compare(self, change):
        """Samples until the judge ends the phase.  Returns the promises that were broken."""
        self.judge.begin(now(), change)
        violations, shown = None, None
        while violations is None:
            if change is Change.LAST_REPAIR and not self.judge.claims_health() and now() > self.judge.began + self.judge.limits.effect:
                self.clean_up_failures()
            sample = self.sampler.take(self.judge, tuple(text for text, fault in self.active if fault.needs_attention()))
            if describe(sample) != shown:
                shown = describe(sample)
                self.report.say("    " + shown)
            violations = self.judge.step(sample)
        for node, answer in sample.answers.items():
            for finding in answer.findings if violations else answer.findings[:1]:
                self.report.say(f"    {node} reports {finding}")
        for violation in violations:
            self.report.violation(violation.promise.value, violation.text)
        if violations:
            self.save_states()
        return [violation.promise for violation in violations]

    def save_states(self):
        for node in self.judge.last.answers:
            with open(self.machines.share / f"state-{node}.log", "a") as file:
                for command in ("holdfast", "status"), ("holdfast-guard", "--status"), (CIBADMIN, "--query"):
                    print(f"== {now() - self.report.start:.2f}", *command, file=file)
                    print(self.machines.run(node, *command).output, file=file)

    def clean_up_failures(self):
        """A failed operation can keep a resource off a node until an administrator clears it, so that is part of the repair."""
        if self.report.round > 0 and self.sampler.status("n1").get("failures"):
            self.report.say("repair: holdfast resource cleanup")
            self.machines.accepts("resource", "cleanup")

    def prepare(self):
        site.install(self.machines)
        self.observer.start()
        site.configure(self.machines)
        if self.compare(Change.LAST_REPAIR):
            raise CampaignError("the cluster is not healthy before the first fault")
        self.start_checkers()

    def assign_roles(self):
        wait_for(10 * PATIENCE, lambda: not self.observer.answering(site.VIP))
        owners = self.observer.answering(site.VIP)
        return dict(zip(ROLES, sorted(self.machines.nodes, key=lambda node: node not in owners)))

    def write(self):
        """Constant writes would hide a verdict that is updated only when the configuration changes, so they are rare here."""
        for writer in self.writers:
            if (answer := self.judge.last.answers.get(writer.node)) and answer.quorum:
                writer.write_once()

    def inject(self, step, roles):
        name, *arguments = (roles.get(word, word) for word in step)
        text = " ".join([name, *arguments])
        if self.machines.held_off.intersection(arguments):
            self.report.say(f"left out, because the machine is off: {text}")
            return
        self.write()
        self.report.say("fault: " + text)
        self.active.append((text, KINDS[name].inject(self.machines, *arguments)))
        self.counts[name] += 1
        self.compare(Change.SINGLE_FAILURE if KINDS[name].single else Change.OTHER)

    def send_undo_commands(self):
        self.undo_commands = [command for command in self.undo_commands if not self.machines.accepts(*command)]
        return self.undo_commands

    def repair_last(self):
        text, fault = self.active.pop()
        self.report.say("repair: " + text)
        fault.repair()
        if fault.undo_command:
            self.undo_commands.append(fault.undo_command)
        wait_for(0 if self.active else self.judge.limits.recovery, self.send_undo_commands)

    def play_steps(self, steps):
        """Returns False if the cluster did not recover."""
        self.report.round += 1
        self.report.say(f"round {self.report.round}: {plan.describe(*steps)}")
        roles = self.assign_roles()
        for step in steps:
            self.inject(step, roles)
        if self.judge.claims_health():
            self.inject(plan.challenge(self.options, self.report.round), roles)
        while self.active:
            self.repair_last()
            if self.active:
                self.compare(Change.OTHER)
        if Promise.RECOVERY in self.compare(Change.LAST_REPAIR):
            return False
        self.check_round()
        return True

    def play(self):
        end = now() + self.options.minutes * 60
        for steps in self.options.play or plan.random_rounds(self.options):
            if not self.play_steps(steps) or (now() >= end and not self.options.play):
                break
        self.observer.catch_up()
        for checker in self.checkers:
            checker.finish()
        self.report.say(f"faults: {self.counts.total()} ({', '.join(f'{name} {count}' for name, count in self.counts.most_common())})")
        self.report.say(self.observer.summary())
        self.report.say(self.judge.summary())
