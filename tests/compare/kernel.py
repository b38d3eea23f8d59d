"""Observes the addresses, routes and rules of a node.  They are read again only after the kernel has reported a change."""
import json
import re
import socket
import time

from .netns import drain
from .topology import UNOBSERVED

CHANGES = 0x1 | 0x10 | 0x40 | 0x80 | 0x100 | 0x400 | 1 << 18  # links; IPv4 and IPv6 addresses, routes and rules
UNSEEN = re.compile(r" (proto \S+|linkdown|pref medium|expires \S+|\[detached\])")
AUTOMATIC = re.compile(r"fe80::/64 |multicast |(local|broadcast|anycast) .* table local")


def device_name(link):
    """The products name the interface of a virtual MAC address differently."""
    return f"{link['link']}/{link['address']}" if link.get("linkinfo", {}).get("info_kind") == "macvlan" else link["ifname"]


class Kernel:
    def __init__(self, node, namespace, vips):
        self.node, self.namespace, self.vips = node, namespace, {str(vip) for vip in vips}
        self.changes = namespace.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
        self.changes.bind((0, CHANGES))
        self.facts = {}
        self.arrived = {}  # an address -> when it was last seen to appear

    def has_changed(self):
        try:
            return bool(list(drain(self.changes)))
        except OSError:  # The socket has overflowed.
            return True

    def observe(self):
        if self.has_changed() or not self.facts:
            facts = dict(self.read())
            for topic, _, address in facts.keys() - self.facts.keys():
                if topic == "address":
                    self.arrived[address] = time.time()
            self.facts = facts
        return self.facts

    def read(self):
        links = json.loads(self.namespace.ip("address show", options=["-json", "-details"], check=False) or "[]")
        names = {link["ifname"]: device_name(link) for link in links}
        for link in links:
            for address in link["addr_info"]:
                yield from self.address_facts(link, address)
        for family in "-4", "-6":
            for line in self.namespace.ip("route show table all", "rule show", options=[family, "-oneline"], check=False).splitlines():
                line = " ".join(names.get(word, word) for word in UNSEEN.sub("", line).replace("\\", " ").split())
                if not AUTOMATIC.match(line):
                    yield ("rule" if re.match(r"\d+: ", line) else "route", self.node, f"IPv{family[1]} {line}"), "present"

    def address_facts(self, link, address):
        ip = address["local"]
        if ip.startswith(("fe80:", UNOBSERVED)) and ip not in self.vips:
            return
        yield ("address", self.node, ip), f"/{address['prefixlen']} on {device_name(link)}"
        for detail in "label", "broadcast", "address", "scope", "deprecated":
            if address.get(detail) not in (None, link["ifname"], "global"):
                yield ("peer" if detail == "address" else detail, self.node, ip), str(address[detail])
