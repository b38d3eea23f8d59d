"""The faults of the gateway campaign.  Each gets the site and its target node, and returns what undoes it."""
from collections.abc import Callable

from .site import Site, peer_of

Undo = Callable[[], object]
KINDS: dict[str, Callable[[Site, str], Undo]] = {}


def kind(function: Callable[[Site, str], Undo]) -> Callable[[Site, str], Undo]:
    KINDS[function.__name__] = function
    return function


def hang(site: Site, node: str, program: str) -> Undo:
    site.machines.signal(node, program, "STOP")
    return lambda: site.machines.signal(node, program, "CONT")


def kill(site: Site, node: str, program: str) -> Undo:
    """The lab or the cluster restarts the program."""
    site.machines.signal(node, program, "KILL")
    return lambda: None


def administer(site: Site, *command: str) -> None:
    """With --wait, a command would fail because of an earlier round's failures."""
    site.machines.must_run("n1", "holdfast", *command)
    site.machines.run("n1", "holdfast", "cluster", "settle", "--wait=60", timeout=70)


@kind
def power(site: Site, node: str) -> Undo:
    site.machines.lab("off", node)
    return lambda: site.must_call("stateful_boot", node)


@kind
def freeze(site: Site, node: str) -> Undo:
    site.machines.lab("stop", node)
    return lambda: site.machines.lab("cont", node)


@kind
def hang_guard(site: Site, node: str) -> Undo:
    return hang(site, node, "holdfast-guard")


@kind
def kill_guard(site: Site, node: str) -> Undo:
    return kill(site, node, "holdfast-guard")


@kind
def kill_holdfastd(site: Site, node: str) -> Undo:
    return kill(site, node, "holdfastd")


@kind
def hang_conntrackd(site: Site, node: str) -> Undo:
    return hang(site, node, "conntrackd")


@kind
def kill_conntrackd(site: Site, node: str) -> Undo:
    return kill(site, node, "conntrackd")


@kind
def isolate(site: Site, node: str) -> Undo:
    """The clients still reach the node, so only its gate keeps it from forwarding."""
    site.machines.lab("cut", node, peer_of(node))
    site.machines.lab("cut", node, "arb")
    return lambda: site.machines.lab("heal")


@kind
def cut(site: Site, node: str) -> Undo:
    site.machines.lab("cut", node, peer_of(node))
    return lambda: site.machines.lab("heal")


@kind
def pull_outside(site: Site, node: str) -> Undo:
    site.must_call("pull_wan", node)
    return lambda: site.must_call("plug_wan", node)


@kind
def lose_replication(site: Site, node: str) -> Undo:
    """A fifth of conntrackd's messages to the node is lost, also while the gateway moves."""
    site.machines.must_run(node, "nft", "add table inet lossy; add chain inet lossy in { type filter hook input priority 0; };"
                           "add rule inet lossy in udp dport 3780 numgen random mod 5 0 drop")
    move(site, site.owner())
    return lambda: site.machines.must_run(node, "nft", "delete table inet lossy")


@kind
def move(site: Site, node: str) -> Undo:
    administer(site, "resource", "move", "gateway-inside", peer_of(node))
    administer(site, "resource", "clear", "gateway-inside")
    return lambda: None


@kind
def standby(site: Site, node: str) -> Undo:
    administer(site, "node", "standby", node)
    return lambda: administer(site, "node", "online", node)
