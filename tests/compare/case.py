"""Prepares a configuration for the lab.

Both products get the same files, in which
- every script is a stand-in, with the original arguments and user, and every tracked file is in /run;
- intervals, counts and delays are shortened, so that an event takes a second or two;
- virtual servers are left out, because tests/compare/balancer compares them.
Only keepalived's copy is changed further, to VRRP version 3 with short adverts, and to poll for processes.
"""
import re
from collections import namedtuple
from pathlib import Path

from . import conf as confs
from .site import PATIENCE
from .topology import NODES, UNOBSERVED, Topology, instance_addresses

ADVERT_INTERVAL = min(PATIENCE, 3) / 10  # On a busy machine, keepalived can miss three adverts of 0.1 s and take over.
COMMANDS = ("script", "notify", "notify_master", "notify_backup", "notify_fault", "notify_stop", "notify_deleted",
            "notify_master_rx_lower_pri", "startup_script", "shutdown_script", "notify_fifo_script", "vrrp_notify_fifo_script")
PATHS = ("file", "notify_fifo", "vrrp_notify_fifo")
LIMITS = {"interval": 1, "timeout": 1, "fall": 2, "rise": 2, "preempt_delay": 2, "vrrp_startup_delay": 1,
          "delay": 0, "fork_delay": 0, "terminate_delay": 0}
BALANCER = ("virtual_server", "virtual_server_group")
TRACKED = {"vrrp_script": "script", "vrrp_track_file": "file", "track_file": "file", "vrrp_track_process": "process"}

Tracked = namedtuple("Tracked", "kind name block")


def derive_peer(own):
    """The file that the second machine of such a pair would have."""
    peer = own.copy()
    for instance in peer.root.all("vrrp_instance"):
        priority = instance.number("priority", 100)
        for item in instance.all("priority", "state", "mcast_src_ip"):
            peer.remove(item)
        peer.append(instance, "state BACKUP", f"priority {priority - 1 if priority > 1 else 2}")
        sources, others = instance.all("unicast_src_ip"), instance.entries("unicast_peer")
        if sources and others:
            source = sources[-1].name
            peer.replace(sources[-1], ["unicast_src_ip", others[0].keyword])
            peer.replace(others[0], [source])
        else:
            for item in sources:
                peer.remove(item)
    return peer.copy()


def plain(text):
    return re.sub(r"[^\w-]", "_", text)


def poll_processes(conf):
    """The kernel sends no process events into a namespace, so keepalived gets a script, whose weight means the same."""
    for item in conf.root.walk():
        if item.keyword == "track_process":
            conf.replace(item, ["track_script"])
        elif item.keyword == "vrrp_track_process":
            conf.replace(item, ["vrrp_script", item.name])
            conf.append(item, f'script "/usr/bin/pgrep -r S -x {Path(item.value("process", "")).name[:15]}"', "user root", "timeout 10")
            for child in item.children:
                if child.keyword != "weight":
                    conf.remove(child)


def for_keepalived(conf):
    fast = conf.copy()
    poll_processes(fast)
    for number, instance in enumerate(fast.root.all("vrrp_instance"), 1):
        if not any(instance_addresses(instance)):  # Version 3 requires an address.
            fast.append(instance, "virtual_ipaddress {", f"{UNOBSERVED}{number}", "}")
        for item in instance.all("version", "advert_int", "authentication"):
            fast.remove(item)
        fast.append(instance, "version 3", f"advert_int {ADVERT_INTERVAL}")
    return fast


class Case:
    def __init__(self, path, peer_path=None):
        own = confs.load(path, "n1")
        peer = confs.load(peer_path or path, "n2")
        if not peer_path and peer.text() == own.text():
            peer = derive_peer(own)
        self.name = Path(path).name
        self.has_balancer = bool(own.root.all(*BALANCER))
        self.scripts = {}  # the name of a stand-in -> the block that it belongs to
        self.confs = {node: self.prepare(conf) for node, conf in zip(NODES, (own, peer))}
        self.root = self.confs["n1"].root
        self.instances = {instance.name: instance for instance in self.root.all("vrrp_instance")}
        self.topology = Topology(self.confs)
        self.tracked = list(self.find_tracked())

    def prepare(self, conf):
        for item in conf.root.walk():
            if item.keyword in BALANCER or item.keyword.startswith("lvs_"):
                conf.remove(item)
        conf = conf.copy()
        for item in conf.root.walk():
            if item.keyword in COMMANDS and item.name.strip():
                self.substitute_script(conf, item)
            elif item.keyword in PATHS and item.name:
                conf.replace(item, [item.keyword, f"/run/{plain(item.parent.name)}.{item.keyword}", *item.words[2:]])
            elif item.keyword in LIMITS and item.parent.number(item.keyword, 0) > LIMITS[item.keyword]:
                conf.replace(item, [item.keyword, str(LIMITS[item.keyword])])
        return conf.copy()

    def substitute_script(self, conf, item):
        program = item.name.split()[0]
        name = f"{plain(item.parent.name)}.{item.keyword}.{plain(Path(program).name)}"
        self.scripts[name] = item.parent
        conf.replace(item, [item.keyword, item.words[1].replace(program, f"/mnt/{name}", 1), *item.words[2:]])

    def extend_timeouts(self):
        """On a busy machine even a stand-in can take a second."""
        for conf in self.confs.values():
            for script in conf.root.all("vrrp_script"):
                for item in script.all("timeout"):
                    conf.remove(item)
                conf.append(script, "timeout 10")

    def find_tracked(self):
        for block in self.root.all(*TRACKED):
            kind = TRACKED[block.keyword]
            if block.value(kind):
                yield Tracked(kind, block.value(kind).split()[0].removeprefix("/mnt/"), block)

    def team(self, block):
        """The instances that move together with an instance or a sync group."""
        for group in self.root.all("vrrp_sync_group"):
            names = [word for entry in group.entries("group") for word in entry.words]
            if block.name in (names if block.keyword == "vrrp_instance" else [group.name]):
                return [self.instances[name] for name in names if name in self.instances]
        return [self.instances[block.name]] if block.name in self.instances else []

    def instance_of(self, address):
        return next((instance for instance in self.instances.values()
                     if any(str(each.ip) == address for each, _ in instance_addresses(instance))), None)

    def longest(self, *keywords):
        return max((item.parent.number(item.keyword, 0) for conf in self.confs.values() for item in conf.root.walk()
                    if item.keyword in keywords), default=0)
