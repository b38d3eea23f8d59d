"""Collects the samples for the judge: what the client gets, what the nodes say, and which alerts have arrived."""
import json
import re
import time

from ..observer import Tail
from ..report import PATIENCE, CampaignError, now, wait_for
from .judge import Answer, Commands, Sample

INTERVAL_S = 1.5
COMMAND_TIMEOUT_S = 20 * PATIENCE


class Sampler:
    def __init__(self, machines, report):
        self.machines, self.report = machines, report
        self.pages, self.alerts = Tail(machines.share / "http.log"), Tail(machines.share / "alerts.log")

    def holdfast(self, node, *arguments):
        return self.machines.run(node, "holdfast", *arguments, timeout=COMMAND_TIMEOUT_S)

    def status(self, node):
        """Returns an empty object if the command prints none.  Messages may surround the object."""
        output = self.holdfast(node, "--json", "status").output
        try:
            return json.JSONDecoder().raw_decode(output, output.index("{"))[0]
        except ValueError:
            return {}

    def commands(self, node):
        return Commands(self.holdfast(node, "status", "--nagios").status,
                        re.match(r"\w*", self.holdfast(node, "status", "--brief").output)[0],
                        self.holdfast(node, "cluster", "health").status)

    def answer(self, node, all_commands):
        """Returns None for an unreachable node.  A node without its daemons need not give a verdict, but any verdict counts."""
        states = [self.machines.process_state(node, daemon) for daemon in ("holdfastd", "corosync")]
        if "T" in states:
            return None
        status = self.status(node)
        if "verdict" not in status and not all(states):
            return None
        findings = tuple(f"{each['code']}: {each['message']}" for each in status.get("findings", ()) if each["severity"] != "info")
        return Answer(status.get("verdict"), status.get("have-quorum", False), all(states),
                      self.commands(node) if all_commands else None, findings)

    def served(self):
        """Covers every request since the previous call."""
        lines = []

        def is_silent():
            lines.extend(line.split() for line in self.pages.lines())
            return not lines
        if wait_for(COMMAND_TIMEOUT_S, is_silent):
            raise CampaignError("the client has stopped fetching pages")
        fetched, failed = (sum(int(line[column]) for line in lines) for column in (1, 2))
        return None if fetched and failed else fetched > 0

    def new_alerts(self):
        for line in self.alerts.lines():
            _, sender, body = line.split(maxsplit=2)
            alert = json.loads(body)
            self.report.say(f"    alert from {sender}: {alert.get('subject', body)}")
            yield alert["verdict"]

    def take(self, judge, defects):
        """To save processor time, only a sample that can end the phase runs all commands."""
        time.sleep(INTERVAL_S)
        at = now()
        answers = {node: answer for node in self.machines.nodes if (answer := self.answer(node, judge.is_stable(at)))}
        return Sample(at, self.served(), answers, tuple(self.new_alerts()), defects)
