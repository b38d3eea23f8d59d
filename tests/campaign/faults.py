"""The kinds of faults.

A fault is a function under @kind.  It gets the machines and a random generator of its own, does the damage, and returns a
Fault.  The faults of a seed depend on the order and the weights of the kinds, and on the order in which each draws numbers.
"""
import dataclasses
import enum
import random
import time
from collections.abc import Callable

from . import scenario
from .machines import MAX_HOLD_S, Machines
from .report import in_background, now

NODE_DAEMONS = ["holdfastd", "holdfast-guard", "holdfast-runner"]
LOCK_SERVER = "holdfast-arbiterd"
DAEMONS = [*NODE_DAEMONS, LOCK_SERVER, "corosync"]


class Risk(enum.Enum):
    """What a fault can do to the configuration.  The injector uses this to avoid second failures with two nodes."""
    NONE = enum.auto()
    ISOLATES = enum.auto()  # It isolates a node or its disk until it is undone.
    LOSES_LOCK = enum.auto()  # It may cost a node the cluster lock.


@dataclasses.dataclass
class Fault:
    text: str
    seconds: float = 0  # how long it lasts
    undo: Callable | None = None  # repairs the damage
    undo_command: tuple = ()  # arguments of a holdfast command that the cluster must accept to end the fault


@dataclasses.dataclass(frozen=True)
class Kind:
    name: str
    weight: int
    risk: Risk
    needs: str | None  # the option that must be true
    inject: Callable


KINDS = {}


def kind(weight, risk, needs=None):
    def register(function):
        KINDS[function.__name__] = Kind(function.__name__, weight, risk, needs, function)
        return function
    return register


def available(options):
    return [each for each in KINDS.values() if each.needs is None or getattr(options, each.needs)]


def healer(machines, *pairs):
    def heal():
        for pair in pairs:
            machines.lab("heal", *pair)
    return heal


# --- power and network ---

@kind(3, Risk.ISOLATES)
def power(machines, rng):
    node = rng.choice(machines.nodes)
    machines.hold_off(node)
    return Fault(f"power off {node}", rng.uniform(0.5, 12), lambda: machines.release(node))


@kind(1, Risk.ISOLATES)
def all_power(machines, rng):
    order = rng.sample(machines.nodes, len(machines.nodes))
    pauses = [rng.uniform(0, 3) for _ in order]
    for thread in [in_background(machines.hold_off, node) for node in order]:
        thread.join()

    def undo():
        for node, pause in zip(order, pauses):
            machines.release(node)
            time.sleep(pause)
    return Fault("power off all nodes, to boot in the order " + " ".join(order), rng.uniform(0.5, 5), undo)


@kind(3, Risk.ISOLATES)
def freeze(machines, rng):
    node = rng.choice(machines.nodes)
    machines.lab("stop", node)
    return Fault(f"freeze {node}", rng.uniform(0.3, 9), lambda: machines.lab("cont", node))


@kind(4, Risk.ISOLATES)
def cut(machines, rng):
    a, b = rng.sample(machines.servers, 2)
    machines.lab("cut", a, b)
    return Fault(f"cut {a} - {b}", rng.uniform(0.5, 12), healer(machines, (a, b)))


@kind(4, Risk.ISOLATES)
def one_way(machines, rng):
    a, b = rng.sample(machines.servers, 2)
    machines.lab("cut", a, b, "--one-way")
    return Fault(f"cut {a} -> {b}", rng.uniform(0.5, 12), healer(machines, (a, b)))


@kind(2, Risk.ISOLATES)
def isolate(machines, rng):
    """The client still reaches the node, so that it notices if the node keeps answering."""
    node, direction = rng.choice(machines.nodes), rng.choice(["both", "in", "out"])
    pairs = [(other, node) if direction == "in" else (node, other) for other in machines.servers if other != node]
    for pair in pairs:
        machines.lab("cut", *pair, *([] if direction == "both" else ["--one-way"]))
    return Fault(f"isolate {node} ({direction})", rng.uniform(1, 12), healer(machines, *pairs))


def lose_packets(machines, rng, least, most):
    (a, b), percent = rng.sample(machines.servers, 2), rng.randint(least, most)
    machines.lab("loss", a, b, percent)
    return Fault(f"lose {percent} % of the packets between {a} and {b}", rng.uniform(3, 20), healer(machines, (a, b)))


@kind(3, Risk.LOSES_LOCK)
def loss(machines, rng):
    return lose_packets(machines, rng, 1, 12)


@kind(1, Risk.ISOLATES)
def heavy_loss(machines, rng):
    return lose_packets(machines, rng, 13, 30)


# --- daemons and disks ---

@kind(6, Risk.LOSES_LOCK, needs="holdfast")
def kill(machines, rng):
    daemon = rng.choice(NODE_DAEMONS + ([LOCK_SERVER] if machines.options.locks else []))
    machine = rng.choice(machines.servers if daemon == LOCK_SERVER else machines.nodes)
    machines.signal(machine, daemon, "KILL")
    return Fault(f"kill {daemon} on {machine}")


@kind(1, Risk.ISOLATES, needs="holdfast")
def kill_corosync(machines, rng):
    node = rng.choice(machines.nodes)
    machines.signal(node, "corosync", "KILL")
    return Fault(f"kill corosync on {node}")


@kind(2, Risk.ISOLATES, needs="holdfast")
def keep_dead(machines, rng):
    node, daemon, seconds = rng.choice(machines.nodes), rng.choice(DAEMONS), rng.uniform(2, 14)

    def kill_until(end):
        while now() < end:
            machines.signal(node, daemon, "KILL")
            time.sleep(0.1)
    return Fault(f"keep killing {daemon} on {node}", seconds, in_background(kill_until, now() + seconds).join)


@kind(4, Risk.ISOLATES, needs="holdfast")
def hang(machines, rng):
    node, daemon = rng.choice(machines.nodes), rng.choice(DAEMONS)
    machines.signal(node, daemon, "STOP")
    return Fault(f"hang {daemon} on {node}", rng.uniform(0.2, 12), lambda: machines.signal(node, daemon, "CONT"))


@kind(2, Risk.ISOLATES, needs="holdfast")
def full_disk(machines, rng):
    node = rng.choice(machines.nodes)
    machines.lab("disk", node, "full")
    return Fault(f"fill the disk of {node}", rng.uniform(2, 15), lambda: machines.lab("disk", node, "free"))


# --- administrators and resources ---

def administer(machines, node, *command):
    """Runs a holdfast command, which the cluster is free to refuse, and returns its description."""
    status = machines.run(node, "holdfast", *command, timeout=15).status
    return f"holdfast {' '.join(command)} on {node} (exit status {status})"


@kind(2, Risk.NONE, needs="holdfast")
def standby(machines, rng):
    node = rng.choice(machines.nodes)
    text = administer(machines, rng.choice(machines.nodes), "node", "standby", node)
    return Fault(text, rng.uniform(2, 12), undo_command=("node", "online", node))


@kind(3, Risk.NONE, needs="holdfast")
def move(machines, rng):
    resource, node = rng.choice([*scenario.STATEFUL, "vip1", "vip2"]), rng.choice(machines.nodes)
    text = administer(machines, rng.choice(machines.nodes), "resource", "move", resource, node)
    return Fault(text, rng.uniform(1, 10), undo_command=("resource", "clear", resource))


@kind(2, Risk.NONE, needs="holdfast")
def configure(machines, rng):
    node = rng.choice(machines.nodes)
    command, undo_command = rng.choice([
        (("resource", "param", "st1", "set", "word", f"w{rng.randrange(1000)}"), ()),
        # An interrupted restart leaves the resource stopped.
        (("resource", "restart", "st1"), ("resource", "start", "st1")),
        (("configure", "property", f"cluster-recheck-interval={rng.randint(10, 30)}s"), ()),
        (("resource", "cleanup"), ()),
    ])
    return Fault(administer(machines, node, *command), undo_command=undo_command)


@kind(3, Risk.NONE, needs="holdfast")
def misbehave(machines, rng):
    resource, node = rng.choice(scenario.STATEFUL), rng.choice(machines.nodes)
    behavior = rng.choice(["fail-start", "fail-monitor", "slow"])
    path = machines.share / f"misbehave-{resource}-{node}"
    path.write_text(behavior)
    return Fault(f"agent of {resource} on {node}: {behavior}", rng.uniform(2, 12), lambda: path.unlink(missing_ok=True))


@kind(2, Risk.NONE, needs="holdfast")
def kill_worker(machines, rng):
    resource, node = rng.choice(scenario.STATEFUL), rng.choice(machines.nodes)
    machines.run(node, "pkill", "-KILL", "-f", f"{scenario.PROGRAMS}/worker {resource}")
    return Fault(f"kill the worker of {resource} on {node}")


@kind(1, Risk.ISOLATES, needs="holdfast")
def rolling(machines, rng):
    order = rng.sample(machines.nodes, len(machines.nodes))
    for node in order:
        old = machines.run(node, "pgrep", "-x", "holdfastd").output
        machines.signal(node, "holdfastd", "TERM")
        end = now() + 40  # Another fault may keep the node from joining.
        while now() < end and (machines.run(node, "pgrep", "-x", "holdfastd").output == old or not machines.has_joined(node)):
            time.sleep(0.5)
    return Fault("restart holdfastd cleanly, in the order " + " ".join(order))


@kind(1, Risk.ISOLATES, needs="holdfast")
def link_down(machines, rng):
    node = rng.choice(machines.nodes)
    machines.run(node, "ip", "link", "set", "eth0", "down")
    return Fault(f"unplug {node}", rng.uniform(0.5, 8), lambda: machines.run(node, "ip", "link", "set", "eth0", "up"))


# --- the arbiter ---

@kind(2, Risk.LOSES_LOCK, needs="locks")
def arbiter(machines, rng):
    machines.hold_off("arb")
    return Fault("power off arb", rng.uniform(0.1, 12), lambda: machines.release("arb"))


@kind(2, Risk.LOSES_LOCK, needs="locks")
def arbiter_cut(machines, rng):
    node, one_way_only = rng.choice(machines.nodes), rng.choice([False, True])
    a, b = rng.sample([node, "arb"], 2)
    machines.lab("cut", a, b, *(["--one-way"] if one_way_only else []))
    return Fault(f"cut {a} {'->' if one_way_only else '-'} {b}", rng.uniform(1, 15), healer(machines, (a, b)))


@kind(1, Risk.ISOLATES, needs="locks")
def arbiter_wiped(machines, rng):
    """The fault lasts until the nodes have filled the empty disk, because a second disk must not be lost before that."""
    machines.hold_off("arb")
    machines.lab("on", "arb", "--wipe")
    return Fault("restart arb with an empty disk", 8 + MAX_HOLD_S, lambda: machines.release("arb"))


# --- gated services ---

def signal_cluster_daemons(machines: Machines, node: str, name: str) -> None:
    machines.run(node, "pkill", "-" + name, "-x", "|".join(daemon[:15] for daemon in DAEMONS))


@kind(6, Risk.ISOLATES, needs="gated")
def hang_cluster(machines: Machines, rng: random.Random) -> Fault:
    """The services keep running and nothing on the node can stop them, so only the gate prevents split-brain."""
    node = rng.choice(machines.nodes)
    signal_cluster_daemons(machines, node, "STOP")
    return Fault(f"hang all cluster daemons on {node}", rng.uniform(0.5, 15), lambda: signal_cluster_daemons(machines, node, "CONT"))


@kind(2, Risk.NONE, needs="gated")
def move_gated(machines: Machines, rng: random.Random) -> Fault:
    resource, node = rng.choice(list(scenario.GATED)), rng.choice(machines.nodes)
    text = administer(machines, rng.choice(machines.nodes), "resource", "move", resource, node)
    return Fault(text, rng.uniform(1, 10), undo_command=("resource", "clear", resource))


@kind(1, Risk.NONE, needs="gated")
def kill_server(machines: Machines, rng: random.Random) -> Fault:
    resource, node = rng.choice(list(scenario.GATED)), rng.choice(machines.nodes)
    machines.run(node, "pkill", "-KILL", "-f", f"{scenario.PROGRAMS}/server {scenario.GATED[resource]}")
    return Fault(f"kill the server of {resource} on {node}")
