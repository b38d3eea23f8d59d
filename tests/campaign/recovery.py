"""What a recovered cluster looks like.  Each function yields the problems that it sees at this moment."""
from collections.abc import Iterator

from . import scenario
from .machines import Machines
from .observer import Observer


def address_problems(machines, observer):
    for address in scenario.ADDRESSES:
        if len(nodes := observer.answering(address)) != 1:
            yield f"{address} is answered by {' and '.join(nodes) or 'no node'}"


def service_problems(machines, observer):
    for name in scenario.workers(machines.options):
        if len(nodes := observer.working(name)) != 1:
            yield f"{name} works on {' and '.join(nodes) or 'no node'}"
    if not observer.pages_are_served():
        yield "the client does not get all pages"


def gated_service_problems(machines: Machines, observer: Observer) -> Iterator[str]:
    for name in scenario.GATED if machines.options.gated else ():
        for protocol in "udp", "tcp":
            if len(nodes := observer.replying(name, protocol)) != 1:
                yield f"{name} answers by {protocol} on {' and '.join(nodes) or 'no node'}"
            elif name == scenario.PROMOTABLE and len(observer.replying(name, protocol, replicas=True)) != len(machines.nodes) - 1:
                yield f"not every replica of {name} answers by {protocol}"


def membership_problems(machines, observer):
    yield from (f"{node} is not in sync with all nodes" for node in machines.nodes if not machines.has_joined(node))


def machine_problems(machines, observer):
    """Compares what the client sees with what is on the machines."""
    for node in machines.nodes:
        configured = machines.run(node, "ip", "-br", "address", "show", "dev", "eth0").output
        for address in scenario.ADDRESSES:
            if (f" {address}/" in configured) != (node in observer.answering(address)):
                yield f"{address} is answered by {observer.answering(address)}, but {node} has: {configured.strip()}"
        known = sum(node in observer.working(name) for name in scenario.workers(machines.options))
        running = machines.run(node, "pgrep", "-cf", f"{scenario.PROGRAMS}/worker ").output.strip()
        if running != str(known):
            yield f"{running} workers run on {node}, but {known} report work"
        if machines.run(node, "pgrep", "-x", "haproxy").status != 0:
            yield f"haproxy does not run on {node}"


def configuration_problems(machines, observer):
    status, output = machines.run(machines.nodes[0], "holdfast", "cluster", "settle", "--wait=5", timeout=15)
    if status != 0:
        yield "the cluster has not settled: " + output.strip()[:200]
    shown = {machines.run(node, "holdfast", "configure", "show", "xml") for node in machines.nodes}
    if len(shown) != 1:
        yield f"the nodes have {len(shown)} different configurations"


# The first stages start no process, so polling costs little while the service is down.
STAGES = [address_problems, service_problems, gated_service_problems, membership_problems, machine_problems,
          configuration_problems]
CONTROL_STAGES = [address_problems]


def problems(machines, observer):
    """Returns the problems of the first stage that has any."""
    machines.restore_power()
    for stage in STAGES if machines.options.holdfast else CONTROL_STAGES:
        if found := list(stage(machines, observer)):
            return found
    return []
