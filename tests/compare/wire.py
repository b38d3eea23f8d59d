"""Observes a site from outside: announcements, answers to ARP and neighbour solicitations, and who accepts a connection."""
import errno
import ipaddress
import select
import socket
import struct
import time

from .netns import drain
from .topology import HOST

PORT = 7777
ETH_P_ARP, ETH_P_IPV6 = 0x0806, 0x86DD
SOLICITATION, ADVERTISEMENT = 135, 136
ROUTER_FLAG, SOLICITED_FLAG = 0x80, 0x40
ANSWER_TIME = 0.1  # Virtual cables deliver a packet before send() returns.


def listen(namespace):
    listener = namespace.socket(socket.AF_INET6, socket.SOCK_STREAM)
    listener.bind(("::", PORT))
    listener.listen(128)
    return listener


def decode(frame):
    """For ARP and neighbour advertisements: whether it is an announcement, the address, and what is claimed about it."""
    kind, = struct.unpack_from("!H", frame, 12)
    if kind == ETH_P_ARP and len(frame) >= 42:
        announces = frame[28:32] == frame[38:42]
        if announces or frame[21] == 2:
            return announces, ipaddress.ip_address(frame[28:32]), frame[22:28].hex(":")
    if kind == ETH_P_IPV6 and len(frame) >= 78 and frame[20] == socket.IPPROTO_ICMPV6 and frame[54] == ADVERTISEMENT:
        mac = frame[80:86] or frame[6:12]
        return not frame[58] & SOLICITED_FLAG, ipaddress.ip_address(frame[62:78]), mac.hex(":") + " router" * (frame[58] >> 7)
    return None


class Host:
    """The third machine of a network: a client, and the gateway of the nodes' routes."""

    def __init__(self, network, namespace):
        self.network, self.namespace = network, namespace
        self.listener = listen(namespace)
        self.taps = [namespace.socket(socket.AF_PACKET, socket.SOCK_RAW) for _ in range(2)]
        for tap, protocol in zip(self.taps, (ETH_P_ARP, ETH_P_IPV6)):
            tap.bind(("eth0", protocol))
        self.icmp = namespace.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
        self.icmp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        self.icmp.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        self.announced, self.answers = {}, {}

    def read(self):
        for tap in self.taps:
            for announces, address, claim in filter(None, (decode(frame) for frame, _ in drain(tap))):
                if address in self.network.vips and announces:
                    self.announced[str(address)] = claim
                elif address in self.network.vips:
                    self.answers.setdefault(str(address), set()).add(claim)

    def ask(self):
        self.read()
        self.answers = {}
        mac = bytes.fromhex(self.network.mac(HOST).replace(":", ""))
        for vip in self.network.vips:
            if vip.version == 4:
                source = next(own.ip for own in self.network.addresses[HOST] if vip in own.network)
                self.taps[0].send(b"\xff" * 6 + mac + struct.pack("!HHHBBH", ETH_P_ARP, 1, 0x0800, 6, 4, 1) +
                                  mac + source.packed + bytes(6) + vip.packed)
            else:
                group = ipaddress.ip_address(ipaddress.ip_address("ff02::1:ff00:0").packed[:13] + vip.packed[13:])
                self.icmp.sendto(bytes([SOLICITATION]) + bytes(7) + vip.packed + b"\1\1" + mac, (str(group), 0))


def connect(attempts, listeners):
    """attempts maps a key to a namespace and an address.  The result maps the key to the listener that was reached."""
    clients = {}
    for number, (key, (namespace, address)) in enumerate(attempts.items()):
        client = namespace.socket(socket.AF_INET if address.version == 4 else socket.AF_INET6, socket.SOCK_STREAM, keep=False)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if client.connect_ex((str(address), PORT)) in (0, errno.EINPROGRESS):
            clients[client] = (number, key)
        else:
            client.close()
    waiting, end = set(clients), time.monotonic() + ANSWER_TIME
    while waiting and time.monotonic() < end:
        for client in select.select([], waiting, [], ANSWER_TIME)[1]:
            waiting.remove(client)
            if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0:
                client.send(struct.pack("!H", clients[client][0]))
    keys = dict(clients.values())
    reached = {keys[number]: name for name, listener in listeners.items() for number in callers(listener) if number in keys}
    for client in clients:
        client.close()
    return reached


def callers(listener):
    while select.select([listener], [], [], 0)[0]:
        with listener.accept()[0] as connection:
            try:
                yield struct.unpack("!H", connection.recv(2, socket.MSG_DONTWAIT))[0]
            except (OSError, struct.error):  # The client gave up before the connection was established.
                pass
