"""Follows the logs that the programs in inside/ write, and knows from them what runs where right now."""
import collections
import threading
import time
import typing

from . import scenario
from .report import in_background, now

RECENT_S = 2


class WorkerEvent(typing.NamedTuple):
    at: float
    what: str  # "up", "on" or "down"
    resource: str
    node: str
    token: int
    pid: int


class DoubleAnswer(typing.NamedTuple):
    at: float
    address: str
    nodes: list


class Reply(typing.NamedTuple):
    at: float
    resource: str
    node: str
    sent: float  # when the client sent the request
    instance: str


class Tail:
    """The complete lines that were appended to a file since the last call."""

    def __init__(self, path):
        self.path, self.offset = path, 0

    def lines(self):
        try:
            with open(self.path, "rb") as file:
                file.seek(self.offset)
                data = file.read()
        except FileNotFoundError:
            return []
        data = data[:data.rfind(b"\n") + 1]
        self.offset += len(data)
        return data.decode(errors="replace").splitlines()


def node_of(hardware_address):
    return f"n{int(hardware_address[-2:], 16)}"


class Observer:
    def __init__(self, share):
        self.sources = [(Tail(share / "workers.log"), self.on_worker), (Tail(share / "arp.log"), self.on_arp),
                        (Tail(share / "http.log"), self.on_http), (Tail(share / "replies.log"), self.on_reply)]
        self.lock = threading.Lock()
        self.worker_listeners, self.double_answer_listeners, self.reply_listeners = [], [], []
        self.last_work = {}  # (resource, node, pid) -> time
        self.answers = {}  # address -> (time, nodes)
        self.last_reply = {}  # (resource, protocol, is a replica) -> node -> time
        self.last_pages = 0, 0, 0  # time, fetched, failed
        self.counts, self.longest_gap = collections.Counter(), 0

    def on_worker(self, at, what, resource, node, token, pid):
        event = WorkerEvent(at, what, resource, node, int(token), int(pid))
        self.counts["starts"] += what == "up"
        self.last_work[resource, node, pid] = at
        if what == "down":
            del self.last_work[resource, node, pid]
        for listener in self.worker_listeners:
            listener(event)

    def on_arp(self, at, what, address, *hardware_addresses):
        nodes = sorted(map(node_of, hardware_addresses))
        if what == "alive":
            self.answers[address] = at, nodes
        elif what == "who":
            self.counts["moves"] += 1
        else:
            for listener in self.double_answer_listeners:
                listener(DoubleAnswer(at, address, nodes))

    def on_http(self, at, fetched, failed, gap):
        self.last_pages = at, int(fetched), int(failed)
        self.counts.update(fetched=int(fetched), failed=int(failed))
        self.longest_gap = max(self.longest_gap, float(gap))

    def on_reply(self, at: float, resource: str, node: str, protocol: str, sent: str, instance: str) -> None:
        self.last_reply.setdefault((resource, protocol, instance == scenario.REPLICA), {})[node] = at
        for listener in self.reply_listeners:
            listener(Reply(at, resource, node, float(sent), instance))

    def catch_up(self):
        with self.lock:
            for tail, handle in self.sources:
                for line in tail.lines():
                    at, *words = line.split()
                    handle(float(at), *words)

    def start(self):
        def follow():
            while True:
                self.catch_up()
                time.sleep(0.25)
        in_background(follow)

    def working(self, resource):
        """The nodes on which the resource's worker has worked recently."""
        with self.lock:
            return sorted(node for (name, node, _), at in self.last_work.items() if name == resource and now() - at < RECENT_S)

    def answering(self, address):
        at, nodes = self.answers.get(address, (0, []))
        return nodes if now() - at < RECENT_S else []

    def replying(self, resource: str, protocol: str, replicas: bool = False) -> list[str]:
        """The nodes on which the active instance of a gated service, or a replica, has answered recently."""
        with self.lock:
            times = self.last_reply.get((resource, protocol, replicas), {})
            return sorted(node for node, at in times.items() if now() - at < RECENT_S)

    def pages_are_served(self):
        at, fetched, failed = self.last_pages
        return now() - at < 1 + RECENT_S and fetched > 0 and failed == 0

    def summary(self):
        counts = self.counts
        return (f"service: {counts['starts']} starts of workers, {counts['moves']} moves of addresses, "
                f"{counts['fetched']} pages fetched, {counts['failed']} failed, longest gap {self.longest_gap:.1f} s")
