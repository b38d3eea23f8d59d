"""load.py - a benchmark: 10,000 clients wait at one node for the endpoints of a service, over TLS and on localhost without.

WEB_QUICK=tls, localhost or both measures only the memory, and the time that a change takes to reach all clients.
"""
import ctypes
import os
import re
import resource
import select
import socket
import statistics
import time

from common import ONE, TLS, TWO, holdfast, lab, on, story, within

CLIENTS, WAIT = int(os.environ.get("WEB_CLIENTS", 10000)), 60
QUICK, CHANGES = os.environ.get("WEB_QUICK"), 9
resource.setrlimit(resource.RLIMIT_NOFILE, (CLIENTS + 100,) * 2)
assert ctypes.CDLL(None).setns(os.open(f"/proc/{lab('pid', 'n1').stdout.strip()}/ns/net", os.O_RDONLY), 0) == 0
HAPROXY = f"/proc/{lab('pid', 'n1').stdout.strip()}/root/run/resource-agents/holdfast-haproxy-haproxy/stats.sock"


class Waiting:
    """The clients that wait for an answer.  Each is reported once, until it asks again."""

    def __init__(self) -> None:
        self.epoll = select.epoll()
        self.clients: dict[int, socket.socket] = {}

    def add(self, client: socket.socket) -> None:
        self.clients[client.fileno()] = client
        self.epoll.register(client, select.EPOLLIN | select.EPOLLONESHOT)

    def ask_again(self, descriptor: int) -> None:
        poll(self.clients[descriptor], take(self.clients[descriptor]))
        self.epoll.modify(descriptor, select.EPOLLIN | select.EPOLLONESHOT)


def total(file, pattern):
    return sum(map(int, re.findall(pattern, on("n1", f"for p in $(pgrep -x holdfast-webd); do cat /proc/$p/{file}; done").stdout, re.M)))


def poll(client, etag):
    client.sendall(b"GET /endpoints/servers?wait=%d HTTP/1.1\r\nHost: localhost\r\nIf-None-Match: %s\r\n\r\n" % (WAIT, etag))


def take(client):
    """Reads an answer, and returns its ETag."""
    answer = b""
    while not answer.endswith(b"\r\n\r\n" if b" 304 " in answer[:13] else b"}\n"):
        more = client.recv(4096)
        assert more, answer
        answer += more
    return re.search(rb'ETag: ("\w+")', answer)[1]


def join(waiting, tls):
    client = socket.create_connection(("127.0.0.1", 7480), 30)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    client = TLS.wrap_socket(client, server_hostname="localhost") if tls else client
    poll(client, b'""')
    poll(client, take(client))
    waiting.add(client)


def serve(waiting, seconds):
    end = time.monotonic() + seconds
    while True:
        for descriptor, _ in waiting.epoll.poll(max(0, end - time.monotonic())):
            waiting.ask_again(descriptor)
        if time.monotonic() >= end:
            return


def change(waiting, weight):
    """Measures the time in ms from a command to HAProxy until the first and the last client have an answer.

    The clients share the server's processors, so they only look for answers once a millisecond, and read them later.
    """
    answered, times = [], []
    with socket.socket(socket.AF_UNIX) as haproxy:
        haproxy.connect(HAPROXY)
        begin = time.monotonic()
        haproxy.sendall(f"set weight servers/{ONE}:80 {weight}\n".encode())
        while len(answered) < len(waiting.clients):
            assert time.monotonic() - begin < 30, f"only {len(answered)} clients have an answer"
            time.sleep(0.001)
            if ready := waiting.epoll.poll(0, CLIENTS):
                answered += ready
                times.append(1000 * (time.monotonic() - begin))
    for descriptor, _ in answered:
        waiting.ask_again(descriptor)
    return times[0], times[-1]


def measure_one(waiting: Waiting) -> None:
    alone = [(serve(waiting, 0.1 + i / 370), change(waiting, 2 + i)[0])[1] for i in range(50)]
    print(f"one client has a change after {statistics.median(alone):.0f} ms (median of 50), {max(alone):.0f} at most")


def measure_idle(waiting: Waiting) -> None:
    before = total("schedstat", r"^\d+")
    serve(waiting, WAIT + 1)
    share = (total("schedstat", r"^\d+") - before) / 1e7 / (WAIT + 1)
    print(f"{CLIENTS} clients that ask again every {WAIT} s: {share:.1f} % of a core")


def measure_changes(waiting: Waiting) -> None:
    change(waiting, 100)  # no wait ends by itself during the next ones
    first, last = zip(*[(serve(waiting, 1 + i / 370), change(waiting, 101 + i))[1] for i in range(CHANGES)])
    memory = total("smaps_rollup", r"^Pss: +(\d+)") / 1024
    print(f"{CLIENTS} clients: {memory:.0f} MB PSS; a change reaches the first after {statistics.median(first):.0f} ms, "
          f"the last after {statistics.median(last):.0f} (medians of {CHANGES}), {max(last):.0f} at most")


for tls, options in (True, "--listen all"), (False, ""):
    if QUICK == ("localhost" if tls else "tls"):
        continue
    story("TLS" if tls else "localhost")
    holdfast("web on " + options)
    within(30, "it serves", lambda: holdfast("endpoints servers"), TWO)
    waiting = Waiting()
    join(waiting, tls)
    if not QUICK:
        measure_one(waiting)
    for _ in range(CLIENTS - 1):
        join(waiting, tls)
        serve(waiting, 0)
    if not QUICK:
        measure_idle(waiting)
    measure_changes(waiting)
    for client in waiting.clients.values():
        client.close()
