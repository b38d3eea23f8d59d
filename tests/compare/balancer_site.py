"""A client, a director and its real servers in three network namespaces, for balancer.py."""
import collections
import contextlib
import ctypes
import os
import select
import socket
import ssl
import subprocess
import threading
import time

CLONE_NEWNET = 0x40000000
CLIENTS = {socket.AF_INET: ["198.18.0.%d" % n for n in range(10, 34)],
           socket.AF_INET6: ["fd18::%x" % n for n in range(10, 34)]}
HERE = os.path.dirname(os.path.abspath(__file__))
libc = ctypes.CDLL(None, use_errno=True)


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def split_endpoint(text):
    """'192.0.2.1:80', '[2001:db8::1]:80' or a bare address, as the address and the text of its ports."""
    if text.startswith("["):
        address, _, ports = text[1:].partition("]")
        return address, ports.lstrip(":")
    return tuple(text.split(":")) if text.count(":") == 1 else (text, "")


class Server:
    """One address of a real server.  It speaks HTTP, HTTPS and SMTP, and answers datagrams as a name server would."""

    def __init__(self, site, address, ports):
        self.site, self.address, self.ports, self.sockets = site, address, ports, []
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(HERE + "/server.crt", HERE + "/server.key")

    def start(self):
        for port in self.ports:
            for kind, serve in (socket.SOCK_STREAM, self.accept), (socket.SOCK_DGRAM, self.echo):
                with self.site.inside("servers"):
                    listener = socket.socket(family_of(self.address), kind)
                listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                listener.bind((self.address, port))
                if kind == socket.SOCK_STREAM:
                    listener.listen(128)
                self.sockets.append(listener)
                threading.Thread(target=serve, args=(listener,), daemon=True).start()

    def stop(self):
        while self.sockets:
            listener = self.sockets.pop()
            with contextlib.suppress(OSError):
                listener.shutdown(socket.SHUT_RDWR)  # wakes the thread, also where it reports an error
            listener.close()

    def accept(self, listener):
        held = collections.deque(maxlen=len(CLIENTS[listener.family]))
        with contextlib.suppress(OSError):
            while True:
                connection, peer = listener.accept()
                if peer[0] in CLIENTS[listener.family]:
                    held.append(connection)
                else:
                    threading.Thread(target=self.answer, args=(connection,), daemon=True).start()

    def answer(self, connection):
        with contextlib.suppress(OSError), connection:
            if connection.getsockname()[1] == 25:
                connection.sendall(b"220 server.example\r\n")
                while line := connection.recv(512):
                    connection.sendall(b"221 Bye\r\n" if line.startswith(b"QUIT") else b"250 OK\r\n")
                return
            if connection.recv(1, socket.MSG_PEEK) == b"\x16":
                connection = self.tls.wrap_socket(connection, server_side=True)
            if b" /slow " in connection.recv(4096):
                time.sleep(1.5)
            connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nok\n")
            connection.close()

    @staticmethod
    def echo(listener):
        with contextlib.suppress(OSError, TypeError):
            while True:
                data, peer = listener.recvfrom(2048)
                listener.sendto(data[:2] + bytes(byte | 0x80 for byte in data[2:3]) + data[3:], peer)


class Site:
    """The director routes between the other two, and has every service address on its loopback interface."""

    def __init__(self, name, services, servers, ports):
        self.name, self.next_port = name, 20000
        self.ip(None, *("netns add %s-%s" % (name, role) for role in ("client", "director", "servers")),
                *("link add %s netns %s-director type veth peer name eth0 netns %s-%s" % (link, name, name, role)
                  for link, role in (("front", "client"), ("back", "servers"))))
        self.set("director", "ipv4/ip_forward=1", "ipv6/conf/all/forwarding=1", "ipv4/conf/all/accept_local=1",
                 "ipv4/conf/all/arp_announce=2", "ipv4/icmp_ratemask=0")
        self.set("servers", "ipv4/icmp_ratemask=0")
        self.plug("client", {"eth0": [a + ("/64" if ":" in a else "/24") for a in sum(CLIENTS.values(), [])]},
                  "route add default via 198.18.0.1", "route add ::/0 via fd18::1")
        self.plug("director", {"front": ["198.18.0.1/24", "fd18::1/64"], "back": ["198.19.0.1/24", "fd19::1/64"], "lo": services},
                  "route add default dev back", "route add ::/0 dev back")
        self.plug("servers", {"eth0": ["198.19.0.2/24", "fd19::2/64", *servers], "lo": services},
                  "route add default via 198.19.0.1", "route add ::/0 via fd19::1")
        self.servers = {address: Server(self, address, ports) for address in servers}
        # With direct routing, a real server accepts clients at the service's address.
        self.direct = [Server(self, address, ports) for address in services if address not in servers]
        for server in *self.servers.values(), *self.direct:
            server.start()

    def close(self):
        for server in *self.servers.values(), *self.direct:
            server.stop()
        self.ip(None, *("netns delete %s-%s" % (self.name, role) for role in ("client", "director", "servers")))

    @contextlib.contextmanager
    def inside(self, role):
        with open("/proc/thread-self/ns/net") as home, open("/run/netns/%s-%s" % (self.name, role)) as there:
            if libc.setns(there.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "setns")
            try:
                yield
            finally:
                libc.setns(home.fileno(), CLONE_NEWNET)

    def ip(self, role, *commands):
        with self.inside(role) if role else contextlib.nullcontext():
            subprocess.run(["ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)

    def set(self, role, *settings):
        with self.inside(role):
            for name, value in (setting.split("=") for setting in settings):
                with open("/proc/sys/net/" + name, "w") as file:
                    file.write(value)

    def plug(self, role, links, *routes):
        self.set(role, *("ipv6/conf/%s/accept_dad=0" % link for link in ("all", *links)))
        self.ip(role, *("link set %s up" % link for link in {"lo", *links}),
                *("address add %s dev %s" % (address, link) for link in links for address in links[link]), *routes)

    def run(self, *command, **options):
        with self.inside("director"):
            return subprocess.run(command, capture_output=True, text=True, **options)

    def visit(self, address, port, protocol):
        """Each client connects once.  Returns the number of clients that got an answer, and the servers that got them."""
        family = family_of(address)
        self.next_port += 1
        with contextlib.ExitStack() as stack:
            waiting, answered = [], 0
            for source in CLIENTS[family]:
                with self.inside("client"):
                    client = stack.enter_context(socket.socket(family, socket.SOCK_DGRAM if protocol == "udp" else socket.SOCK_STREAM))
                client.bind((source, self.next_port))
                client.setblocking(False)
                client.connect_ex((address, port))
                if protocol == "udp":
                    client.send(b"hello")
                waiting.append(client)
            deadline = time.monotonic() + 2
            while waiting and (left := deadline - time.monotonic()) > 0:
                ready = select.select(*((waiting, []) if protocol == "udp" else ([], waiting)), [], left)
                for client in ready[0] + ready[1]:
                    answered += client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0
                    waiting.remove(client)
            rows = [line.split() for line in self.run("ipvsadm", "-Lnc").stdout.splitlines()[2:]]
        return answered, {row[5] for row in rows if len(row) > 5 and row[3].endswith(":%d" % self.next_port)}
