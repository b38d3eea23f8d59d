"""Finds split-brain of a gated service: an old instance answers a request that was sent after a newer instance had answered."""
import collections
import dataclasses

from .. import scenario
from ..observer import Observer, Reply
from ..report import Report
from .base import Checker


@dataclasses.dataclass
class Instance:
    name: str
    node: str
    first_answer: float  # when the client received it
    last_request: float  # when the client sent the latest request that this instance answered

    def answered_after(self, other: "Instance") -> bool:
        """The time of the request counts, because an answer from before a takeover may arrive after it."""
        return self.last_request > other.first_answer


class GateChecker(Checker):
    promise = "no instance of a gated service answers after a newer one has answered"

    def __init__(self, report: Report, observer: Observer) -> None:
        super().__init__(report)
        self.instances: dict[str, dict[str, Instance]] = {resource: {} for resource in scenario.GATED}
        self.reported: set[frozenset[str]] = set()
        self.answers: collections.Counter[str] = collections.Counter()
        observer.reply_listeners.append(self.on_reply)

    def on_reply(self, reply: Reply) -> None:
        if reply.instance == scenario.REPLICA:
            return
        self.answers[reply.resource] += 1
        instances = self.instances[reply.resource]
        this = instances.setdefault(reply.instance, Instance(reply.instance, reply.node, reply.at, reply.sent))
        this.last_request = max(this.last_request, reply.sent)
        for other in instances.values():
            if other is not this and this.answered_after(other) and other.answered_after(this):
                self.report_overlap(reply, this, other)

    def report_overlap(self, reply: Reply, *pair: Instance) -> None:
        old, new = sorted(pair, key=lambda instance: instance.first_answer)
        if (names := frozenset((old.name, new.name))) not in self.reported:
            self.reported.add(names)
            self.violation(f"{reply.resource}: {old.name} answered a request that was sent "
                           f"{old.last_request - new.first_answer:.3f} s after the first answer of {new.name}", reply.at)

    def finish(self) -> None:
        for resource, instances in self.instances.items():
            order = list(instances.values())
            gaps = sorted(new.first_answer - old.last_request for old, new in zip(order, order[1:]) if old.node != new.node)
            self.report.say(f"gated service {resource}: {self.answers[resource]} answers from {len(order)} instances, "
                            f"{len(gaps)} changes of node" + (f", median gap {gaps[len(gaps) // 2]:.1f} s" if gaps else ""))
            if not instances:
                self.violation(f"{resource} never answered, so nothing was checked")
