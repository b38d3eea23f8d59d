"""Finds split-brain of a stateful resource: its worker goes on after another has started, or fencing tokens go backwards."""
import collections

from .. import scenario
from .base import Checker


def describe(event):
    return f"{event.node} (pid {event.pid}, token {event.token})"


class WorkerChecker(Checker):
    promise = "no exclusive resource runs twice, and its tokens increase"

    def __init__(self, report, observer, options):
        super().__init__(report)
        self.options = options
        self.last_start = {}  # resource -> event
        self.highest_token = collections.defaultdict(int)
        self.reported = set()
        observer.worker_listeners.append(self.on_event)

    def on_start(self, event):
        """A storage system that checks tokens would let the old owner through if the new owner's token were not higher."""
        previous, highest = self.last_start.get(event.resource), self.highest_token[event.resource]
        if previous and previous.token and event.token:
            if event.token < highest or (event.token == highest and event.node != previous.node):
                text = f"{event.resource} started on {describe(event)} after token {highest} on {previous.node}"
                self.violation(text, event.at)
        self.last_start[event.resource] = event
        self.highest_token[event.resource] = max(highest, event.token)

    def on_work(self, event):
        owner, worker = self.last_start.get(event.resource), (event.resource, event.node, event.pid)
        if owner is None or (owner.node, owner.pid) == (event.node, event.pid) or worker in self.reported:
            return
        self.reported.add(worker)
        text = f"{event.resource} works on {describe(event)} after it started on {describe(owner)}"
        if scenario.is_exclusive(self.options, event.resource):
            self.violation(text, event.at)
        else:
            self.report.say("allowed without a lease or fencing: " + text)

    def on_event(self, event):
        if event.what == "up":
            self.on_start(event)
        else:
            self.on_work(event)
