"""odd_servers.py - misbehaving servers for health checks: each mode of MODES has a port of its own, from 9000 on.

Prints `ready' once all listen, and `closed' or `reset' as connections to the last one end.
"""

import selectors
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable

REDIRECT = b"HTTP/1.1 302 Found\r\nLocation: /again\r\nContent-Length: 0\r\n\r\n"


def hang(client: socket.socket) -> None:
    time.sleep(30)


def trickle(client: socket.socket) -> None:
    client.recv(4096)
    for byte in b"HTTP/1.1 200 OK\r\nA: " + b"x" * 30:
        client.sendall(bytes([byte]))
        time.sleep(1)


def gigabyte(client: socket.socket) -> None:
    client.recv(4096)
    client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
    for _ in range(1024):
        client.sendall(b"x" * (1 << 20))


def reset(client: socket.socket) -> None:
    client.recv(4096)
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


def malformed(client: socket.socket) -> None:
    client.recv(4096)
    client.sendall(b"\0\xff\r\n\r\n")


def redirect(client: socket.socket) -> None:
    client.recv(4096)
    client.sendall(REDIRECT)


def agent(client: socket.socket) -> None:
    client.sendall(b"drain 30%\n")


def witness(client: socket.socket) -> None:
    try:
        print("closed" if client.recv(1) == b"" else "spoken to")
    except ConnectionResetError:
        print("reset")
    sys.stdout.flush()


MODES: list[Callable[[socket.socket], None]] = [hang, trickle, gigabyte, reset, malformed, redirect, agent, witness]


def serve(client: socket.socket, mode: Callable[[socket.socket], None]) -> None:
    try:
        mode(client)
    except OSError:
        pass
    client.close()


def main() -> None:
    loop = selectors.DefaultSelector()
    for port, mode in enumerate(MODES, 9000):
        loop.register(socket.create_server(("127.0.0.1", port), backlog=100), selectors.EVENT_READ, mode)
    print("ready")
    sys.stdout.flush()
    while True:
        for key, _ in loop.select():
            assert isinstance(key.fileobj, socket.socket)
            client, _ = key.fileobj.accept()
            threading.Thread(target=serve, args=(client, key.data), daemon=True).start()


if __name__ == "__main__":
    main()
