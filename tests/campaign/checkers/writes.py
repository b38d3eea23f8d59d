"""Compares the configuration with what the clients were told: acknowledged writes are in it, and refused ones are not."""
import collections
import xml.etree.ElementTree as ET

from ..clients import REGISTER, Outcome
from .base import Checker

ABSENT_TAGS_KEPT = 200  # This many of each writer's deleted tags are checked again in later rounds.


class WriteChecker(Checker):
    promise = "no acknowledged write is lost, and no refused write takes effect"

    def __init__(self, report, machines, writers):
        super().__init__(report)
        self.machines, self.writers = machines, writers

    def describe(self, write):
        return f"{write.what} at {write.begin - self.report.start:.3f} to {write.end - self.report.start:.3f} s, {write.answer}"

    def check_tags(self, writer, present):
        for name, tag in writer.tags.items():
            if tag.present is not None and tag.present != (name in present):
                history = "; ".join(map(self.describe, tag.writes[-3:]))
                self.violation(f"the tag {name} is {'lost' if tag.present else 'present'}: {history}", tag.writes[-1].end)
            tag.present = name in present
        for name in [name for name, tag in writer.tags.items() if not tag.present][:-ABSENT_TAGS_KEPT]:
            del writer.tags[name]

    def check_register(self, value):
        writes = [write for writer in self.writers for write in writer.register_writes]
        acknowledged = [write for write in writes if write.outcome is Outcome.ACKNOWLEDGED]
        source = next((write for write in writes if write.what == value), None)
        if source is None:
            if acknowledged:
                self.violation(f"the register is {value!r}, which no client has written since the last check")
        elif source.outcome is Outcome.REFUSED:
            self.violation(f"the register has a refused value: {self.describe(source)}", source.end)
        elif source.outcome is Outcome.ACKNOWLEDGED and any(write.begin > source.end for write in acknowledged):
            self.violation(f"the register has lost a write that was acknowledged after {self.describe(source)}", source.end)
        for writer in self.writers:
            writer.register_writes = [write for write in writer.register_writes if write is source]

    def after_round(self):
        status, output = self.machines.run(self.machines.nodes[0], "holdfast", "configure", "show", "xml", timeout=30)
        if status != 0:
            self.violation(f"the configuration cannot be read (exit status {status}): {output[:200]}")
            return
        configuration = ET.fromstring(output)
        present = {tag.get("id") for tag in configuration.iter("tag")}
        for writer in self.writers:
            self.check_tags(writer, present)
        register = configuration.find(f".//nvpair[@name='{REGISTER}']")
        self.check_register(None if register is None else register.get("value"))

    def finish(self):
        counts = sum((writer.counts for writer in self.writers), collections.Counter())
        self.report.say("writes: " + ", ".join(f"{counts[outcome]} {outcome.value}" for outcome in Outcome) +
                        f"; the slowest acknowledgment took {max(writer.slowest for writer in self.writers):.1f} s")
        if counts[Outcome.ACKNOWLEDGED] == 0:
            self.violation("no write was acknowledged, so nothing was checked")
