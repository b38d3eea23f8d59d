"""load.py - a benchmark: 10,000 clients wait at one node for the endpoints of a service, over TLS and on localhost without."""
import ctypes
import os
import re
import resource
import selectors
import socket
import statistics
import time

from common import ONE, TLS, TWO, holdfast, lab, on, story, within

CLIENTS, WAIT = int(os.environ.get("WEB_CLIENTS", 10000)), 60
resource.setrlimit(resource.RLIMIT_NOFILE, (CLIENTS + 100,) * 2)
assert ctypes.CDLL(None).setns(os.open(f"/proc/{lab('pid', 'n1').stdout.strip()}/ns/net", os.O_RDONLY), 0) == 0
HAPROXY = f"/proc/{lab('pid', 'n1').stdout.strip()}/root/run/resource-agents/holdfast-haproxy-haproxy/stats.sock"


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
    waiting.register(client, selectors.EVENT_READ)


def serve(waiting, seconds):
    end = time.monotonic() + seconds
    while True:
        for key, _ in waiting.select(max(0, end - time.monotonic())):
            poll(key.fileobj, take(key.fileobj))
        if time.monotonic() >= end:
            return


def change(waiting, weight):
    """Measures the time in ms from a command to HAProxy until the first and the last client have an answer."""
    clients, times = [], []
    with socket.socket(socket.AF_UNIX) as haproxy:
        haproxy.connect(HAPROXY)
        begin = time.monotonic()
        haproxy.sendall(f"set weight servers/{ONE}:80 {weight}\n".encode())
        while waiting.get_map() and time.monotonic() - begin < 30:
            ready = waiting.select(1)
            times += [1000 * (time.monotonic() - begin)] * len(ready)
            clients += [waiting.unregister(key.fileobj).fileobj for key, _ in ready]
    for client in clients:
        poll(client, take(client))
        waiting.register(client, selectors.EVENT_READ)
    return times[0], times[-1]


for tls, options in (True, "--listen all"), (False, ""):
    story("TLS" if tls else "localhost")
    holdfast("web on " + options)
    within(30, "it serves", lambda: holdfast("endpoints servers"), TWO)
    waiting = selectors.EpollSelector()
    join(waiting, tls)
    alone = [(serve(waiting, 0.1 + i / 370), change(waiting, 2 + i)[0])[1] for i in range(50)]
    print(f"one client has a change after {statistics.median(alone):.0f} ms (median of 50), {max(alone):.0f} at most")
    for _ in range(CLIENTS - 1):
        join(waiting, tls)
        serve(waiting, 0)
    before = total("schedstat", r"^\d+")
    serve(waiting, WAIT + 1)
    share = (total("schedstat", r"^\d+") - before) / 1e7 / (WAIT + 1)
    change(waiting, 100)  # no wait ends by itself during the next one
    serve(waiting, 3)
    first, last = change(waiting, 1)
    memory = total("smaps_rollup", r"^Pss: +(\d+)") / 1024
    print(f"{CLIENTS} clients that ask again every {WAIT} s: {memory:.0f} MB PSS, {share:.1f} % of a core; a change reaches the first after {first:.0f} ms, the last after {last:.0f}")
    for key in list(waiting.get_map().values()):
        key.fileobj.close()
