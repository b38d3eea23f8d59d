"""One lab with the networks of a case.

The lab's own network, renamed to `cluster`, carries only corosync and the locks.  Each interface of the configuration is a
further cable from both nodes to a bridge, on which there is also a host.
"""
import os
import subprocess
import time
from pathlib import Path

from . import wire
from .kernel import Kernel
from .netns import Namespace
from .scripts import Scripts
from .topology import HOST, NODES

LAB = Path(__file__).resolve().parent.parent / "lab" / "lab"
PATIENCE = int(os.environ.get("HOLDFAST_PATIENCE", "1"))
NO_DAD = ("ipv6.conf.all.accept_dad=0", "ipv6.conf.default.accept_dad=0")


def wait_for(what, condition, seconds=30):
    end = time.monotonic() + seconds * PATIENCE
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError(f"timed out waiting for {what}")
        time.sleep(0.1)


class Node:
    def __init__(self, name, pid, vips):
        self.root = Path(f"/proc/{pid}/root")
        self.namespace = Namespace(pid)
        self.kernel = Kernel(name, self.namespace, vips)
        self.listener = wire.listen(self.namespace)

    def write(self, path, text):
        (self.root / path.lstrip("/")).write_text(text)

    def pids(self, program):
        """The live processes of this machine that have the name, by their ids in the machine."""
        found = []
        for stat in (self.root / "proc").glob("[0-9]*/stat"):
            try:
                name, _, rest = stat.read_text().partition("(")[2].rpartition(") ")
            except OSError:
                continue
            if name == program[:15] and rest[0] != "Z":
                found.append(stat.parent.name)
        return sorted(found, key=int)


class Site:
    """A subclass in products.py supplies the program under test."""

    name, lab_options = "", ()

    def __init__(self, case):
        self.case, self.topology = case, case.topology
        self.lab_name = f"{os.environ.get('LAB', 'compare')}-{os.getpid()}-{self.name}"
        self.directory = Path(os.environ.get("HOLDFAST_LAB_DIR", "/tmp/holdfast-lab"), self.lab_name)
        self.nodes, self.hosts = {}, {}
        self.began, self.before = 0, {}

    def lab(self, *arguments, check=True):
        done = subprocess.run([LAB, "--name", self.lab_name, *arguments], text=True, errors="replace", stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if check and done.returncode != 0:
            raise RuntimeError(f"{self.name}: lab {' '.join(arguments)}: {done.stdout}")
        return done

    def pid(self, machine):
        return int((self.directory / machine / "pid").read_text())

    def signal(self, node, name, pids):
        if pids:
            self.lab("exec", node, "kill", f"-{name}", *pids, check=False)

    def terminate(self, node, program, pids=None):
        self.signal(node, "TERM", pids or self.nodes[node].pids(program))
        wait_for(f"{program} on {node} to exit", lambda: not self.nodes[node].pids(program))

    # --- building ---

    def build(self):
        self.lab("up", "--no-start", "--owner", str(os.getpid()), "--disk", "200", *self.lab_options)
        self.switch = Namespace(int((self.directory / "switch.pid").read_text()))
        self.scripts = Scripts(self.directory / "share", self.case.scripts)
        for network in self.topology.networks.values():
            self.add_network(network)
        for node in NODES:
            self.plug(node)
            for number, user in enumerate(self.topology.directive("user"), 5000):
                with (self.nodes[node].root / "etc/passwd").open("a") as accounts:
                    accounts.write(f"{user}:x:{number}:{number}::/:/usr/sbin/nologin\n")

    def add_network(self, network):
        namespace = Namespace()
        namespace.sysctl(*NO_DAD)
        self.switch.ip(f"link add net{network.index} up type bridge forward_delay 0 mcast_snooping 0",
                       *self.cable(network, HOST, "eth0", namespace))
        gateways = {vip.version: vip for vip in reversed(network.vips)}
        namespace.sysctl("ipv4.neigh.eth0.retrans_time_ms=100", "ipv6.neigh.eth0.retrans_time_ms=100")
        namespace.ip("link set lo up", "link set eth0 up",
                     *(f"address add {address} dev eth0" for address in network.addresses[HOST]),
                     *(f"route add default via {gateway} dev eth0" for gateway in gateways.values()))
        self.hosts[network.name] = wire.Host(network, namespace)

    @staticmethod
    def cable(network, machine, interface, namespace):
        port = f"{machine}-{network.index}"
        return (f"link add {port} type veth peer name {interface} address {network.mac(machine)} netns {namespace.path}",
                f"link set {port} master net{network.index} up")

    def plug(self, name):
        node = self.nodes[name] = Node(name, self.pid(name), self.topology.vips)
        networks = self.topology.networks.values()
        node.namespace.ip("link set eth0 down", "link set eth0 name cluster", "link set cluster up")
        node.namespace.sysctl("ipv6.conf.default.keep_addr_on_down=1", "ipv4.conf.all.rp_filter=0", "ipv4.conf.default.rp_filter=0")
        if len(networks) > 1:
            node.namespace.sysctl("ipv4.ip_forward=1", "ipv6.conf.all.forwarding=1")
        self.switch.ip(*(command for network in networks for command in self.cable(network, name, network.name, node.namespace)))
        node.namespace.sysctl(*self.topology.directive("sysctl"))
        node.namespace.ip(*(f"link set dev {network.name} up" for network in networks),
                          *(f"address add {address} dev {network.name}" for network in networks for address in network.addresses[name]),
                          *self.topology.directive("ip"))
        for tracked in self.case.tracked:
            if tracked.kind != "script" and not tracked.block.all("init_file"):
                self.set_tracked(name, tracked, "passes")

    def keep_logs(self, directory):
        for node in NODES:
            Path(directory, f"{self.lab_name}-{node}.log").write_text(self.lab("log", node, check=False).stdout)

    def remove(self):
        self.lab("down", check=False)

    # --- events that do not depend on the product ---

    def power_off(self, node):
        ports = [f"{node}-{network.index}" for network in self.topology.networks.values()]
        self.switch.ip(*(f"link set {port} nomaster" for port in ports))
        self.lab("off", node)
        self.switch.ip(*(f"link del {port}" for port in ports))
        self.nodes.pop(node).namespace.close()

    def power_on(self, node):
        self.lab("on", node)
        self.plug(node)

    def set_carrier(self, node, interface, state):
        self.switch.ip(f"link set {node}-{self.topology.networks[interface].index} {state}")

    def set_link(self, node, interface, state):
        self.nodes[node].namespace.ip(f"link set dev {interface} {state}")
        if state == "up":
            self.nodes[node].namespace.ip(*self.topology.directive("ip"), check=False)

    def set_tracked(self, node, tracked, result):
        if tracked.kind == "script":
            self.scripts.set_result(node, tracked.name, result)
        elif tracked.kind == "file":
            self.nodes[node].write(tracked.name, {"passes": "0", "fails": "1"}.get(result, result) + "\n")
        elif result == "passes":
            program = f"/run/{Path(tracked.name).name}"
            for _ in range(tracked.block.number("quorum", 1)):
                self.lab("exec", node, "sh", "-c", 'ln -sf /bin/sleep "$0"; setsid "$0" 3600 >/dev/null 2>&1 &', program)
        else:
            self.terminate(node, Path(tracked.name).name)

    # --- observing: a fact maps (topic, place, subject) to a text ---

    def begin_step(self):
        self.before = self.observe()
        self.began = time.time()
        for host in self.hosts.values():
            host.announced = {}

    def observe(self):
        facts = {}
        self.scripts.read()
        for name, node in self.nodes.items():
            facts.update(node.kernel.observe())
            facts.update(self.script_facts(name))
        arrived = {key[2] for key in facts.keys() - self.before.keys() if key[0] == "address"}
        for name, host in self.hosts.items():
            host.read()
            facts.update({("announcement", name, address): claim for address, claim in host.announced.items() if address in arrived})
        return facts

    def script_facts(self, node):
        facts = {("check", node, run.name): run.call for run in self.scripts.runs[node] if ".script." in run.name}
        for run in self.scripts.since(node, self.began):
            if ".script." not in run.name:
                block, _, script = run.name.partition(".")
                # The two hooks of one transition run at the same time, so `notify` has a sequence of its own.
                key = ("hooks", node, block + " notify" * script.startswith("notify."))
                facts[key] = (facts[key] + ", " if key in facts else "") + f"{script} {run.call}"
        return facts

    def probe(self):
        """The facts that take traffic to find out."""
        attempts = {("connection", name, str(vip)): (node.namespace, vip)
                    for name, node in self.nodes.items() for vip in self.topology.vips if self.topology.is_routable(vip)}
        for name, host in self.hosts.items():
            targets = [vip for vip in host.network.vips if not vip.is_link_local]
            attempts.update({("connection", f"host on {name}", str(vip)): (host.namespace, vip) for vip in targets})
            attempts.update({("forwarding", f"host on {name}", str(other.network.first(HOST, vip.version))): (
                                 host.namespace, other.network.first(HOST, vip.version))
                             for other in self.hosts.values() for vip in targets
                             if other is not host and any(each.version == vip.version for each in other.network.vips) and
                             other.network.first(HOST, vip.version)})
        listeners = {name: node.listener for name, node in self.nodes.items()}
        facts = wire.connect(attempts, listeners | {f"host on {name}": host.listener for name, host in self.hosts.items()})
        for host in self.hosts.values():
            host.ask()
        time.sleep(0.02)  # An interface with a virtual MAC address receives broadcasts from a work queue.
        for name, host in self.hosts.items():
            host.read()
            facts.update({("resolution", name, address): ", ".join(sorted(claims)) for address, claims in host.answers.items()})
        return facts

    def hook_delay(self):
        """The longest time in this step from the arrival of an instance's address to the start of its notify_master."""
        delays = [run.time - arrived for name, node in self.nodes.items() for run in self.scripts.since(name, self.began)
                  if ".notify_master." in run.name for address, arrived in node.kernel.arrived.items()
                  if arrived >= self.began and self.case.instance_of(address) in self.case.team(self.case.scripts[run.name])]
        return max([0, *delays])
