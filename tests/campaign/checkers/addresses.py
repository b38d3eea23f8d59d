"""Finds split-brain of an address: two nodes answer the same ARP request."""
from .base import Checker

EPISODE_GAP_S = 1


class AddressChecker(Checker):
    promise = "no address is answered by two nodes"

    def __init__(self, report, observer):
        super().__init__(report)
        self.last = {}  # address -> time of its last double answer
        self.count = 0
        observer.double_answer_listeners.append(self.on_double_answer)

    def on_double_answer(self, event):
        """Reports only the first double answer of an episode."""
        if event.at - self.last.get(event.address, 0) > EPISODE_GAP_S:
            self.violation(f"{event.address} is answered by {' and '.join(event.nodes)}", event.at)
        self.last[event.address] = event.at
        self.count += 1

    def finish(self):
        self.report.say(f"addresses: {self.count} ARP requests were answered twice")
