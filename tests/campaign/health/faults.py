"""The kinds of faults in the health campaign.

A fault is a function under @kind.  It gets the machines and its arguments, does the damage, and returns a Fault.  Faults are
repaired in reverse order, so a machine that was on for the damage is also on for the repair.
"""
import dataclasses
import itertools
from collections.abc import Callable

from ..faults import DAEMONS, LOCK_SERVER, healer
from . import site

ROLES = ["owner", "backup", "third"]  # the nodes, by their role at the start of the round
LOCK_PORT = 7433
rule_numbers = itertools.count()


@dataclasses.dataclass
class Fault:
    repair: Callable = lambda: None
    needs_attention: Callable = lambda: False  # While this is true, the verdict must not be healthy.
    undo_command: tuple = ()  # arguments of a holdfast command that the cluster must accept to end the fault


@dataclasses.dataclass(frozen=True)
class Kind:
    weight: int
    variants: Callable  # options -> the possible tuples of arguments
    single: bool  # It is the loss of one machine, daemon or network, which a healthy cluster must survive.
    inject: Callable


KINDS = {}


def kind(weight, variants, single=False):
    def register(function):
        KINDS[function.__name__] = Kind(weight, variants, single, function)
        return function
    return register


def always():
    return True


# --- the arguments that a kind can have ---

def nodes(options):
    return [(role,) for role in ROLES[:options.nodes]]


def servers(options):
    return nodes(options) + [("arb",)] * options.locks


def pairs(options):
    return [a + b for a, b in itertools.combinations(servers(options), 2)]


def daemons(options):
    return [(*node, daemon) for node in nodes(options) for daemon in DAEMONS] + [("arb", LOCK_SERVER)] * options.locks


def enabled_units(options):
    """The other units start as dependencies of these."""
    return [(*node, unit) for node in nodes(options) for unit in ("holdfastd", "holdfast-guard")]


def redundant_networks(options):
    return [(name,) for name in site.networks(options) if options.networks > 1]


def links(options):
    return [server + name for server in servers(options) for name in redundant_networks(options)]


# --- power ---

@kind(4, servers, single=True)
def power(machines, machine):
    machines.hold_off(machine)
    return Fault(lambda: machines.release(machine), always)


@kind(1, servers, single=True)
def reboot(machines, machine):
    machines.power_off(machine)
    machines.power_on(machine)
    return Fault()


# --- daemons ---

def daemon_fault(machines, machine, daemon):
    def repair():
        machines.signal(machine, daemon, "CONT")
        # systemd stops holdfastd together with corosync.
        machines.must_run(machine, "systemctl", "start", "--no-block", daemon, *(["holdfastd"] if daemon == "corosync" else []))
    return Fault(repair, lambda: machines.process_state(machine, daemon) in (None, "T"))


@kind(2, daemons, single=True)
def kill(machines, machine, daemon):
    machines.signal(machine, daemon, "KILL")
    return daemon_fault(machines, machine, daemon)


@kind(4, daemons, single=True)
def stop(machines, machine, daemon):
    machines.must_run(machine, "systemctl", "stop", "--no-block", daemon)
    return daemon_fault(machines, machine, daemon)


@kind(1, daemons, single=True)
def hang(machines, machine, daemon):
    machines.signal(machine, daemon, "STOP")
    return daemon_fault(machines, machine, daemon)


@kind(1, enabled_units)
def disable(machines, node, unit):
    machines.must_run(node, "systemctl", "disable", unit)
    return Fault(lambda: machines.must_run(node, "systemctl", "enable", "--now", "--no-block", unit), always)


@kind(1, enabled_units)
def disable_reboot(machines, node, unit):
    fault = disable(machines, node, unit)
    reboot(machines, node)
    return fault


# --- networks ---

def drop(machines, *matches):
    """The switch drops the packets, so the fault outlasts a reboot.  The client's traffic always passes."""
    table = f"bridge fault{next(rule_numbers)}"
    rules = "".join(f"iifname != client oifname != client {match} drop\n" for match in matches)
    machines.filter_in_switch(f"table {table} {{\nchain pass {{\ntype filter hook forward priority 0;\n{rules}}}\n}}\n")
    return Fault(lambda: machines.filter_in_switch(f"delete table {table}\n"), always)


@kind(2, redundant_networks, single=True)
def network(machines, name):
    return drop(machines, f"ip saddr {site.NETWORKS[name]}.0/24")


@kind(1, links, single=True)
def link(machines, machine, name):
    return drop(machines, *(f"{side} {machine} ip saddr {site.NETWORKS[name]}.0/24" for side in ("iifname", "oifname")))


@kind(1, servers, single=True)
def isolate(machines, machine):
    return drop(machines, f"iifname {machine}", f"oifname {machine}")


@kind(1, pairs)
def cut(machines, a, b):
    machines.lab("cut", a, b)
    return Fault(healer(machines, (a, b)), always)


@kind(1, servers)
def block_port(machines, machine):
    return drop(machines, f"oifname {machine} tcp dport {LOCK_PORT}")


# --- the proxy and its backends ---

@kind(1, nodes, single=True)
def kill_proxy(machines, node):
    machines.signal(node, "haproxy", "KILL")
    return Fault()


broken_files = []  # A node is listed once for each fault that has broken its file.


@kind(1, nodes)
def break_file(machines, node):
    """The running proxy keeps its old configuration, but cannot start again."""
    machines.put(node, site.PROXY_FILE, site.PROXY_CONFIGURATION + "    no-such-keyword\n")
    broken_files.append(node)

    def repair():
        broken_files.remove(node)
        if node not in broken_files:
            machines.put(node, site.PROXY_FILE, site.PROXY_CONFIGURATION)
    return Fault(repair, always)


@kind(2, nodes)
def break_proxy(machines, node):
    fault = break_file(machines, node)
    kill_proxy(machines, node)
    return fault


@kind(1, lambda options: [(name,) for name in site.BACKENDS], single=True)
def backend(machines, *names):
    stopped = [name for name in names if site.stop_backend(machines, name)]

    def repair():
        for name in stopped:
            site.start_backend(machines, name)
    return Fault(repair, always)


@kind(1, lambda options: [()])
def all_backends(machines):
    return backend(machines, *site.BACKENDS)


# --- administrators ---

@kind(2, nodes)
def standby(machines, node):
    """A cluster under other faults may refuse both commands."""
    machines.accepts("node", "standby", node)
    return Fault(undo_command=("node", "online", node))
