"""The faults of the routed campaign.  Those of the machines come from the main campaign."""
import functools
import random
from collections.abc import Callable

from .. import faults
from ..faults import Fault, Kind, Risk
from .site import ROUTERS, Site

OF_MACHINES = ["power", "freeze", "cut", "one_way", "isolate", "kill", "hang", "keep_dead", "standby", "arbiter", "arbiter_wiped"]


def signal_routing(site: Site, node: str, name: str) -> None:
    site.machines.run(node, "pkill", "-" + name, "-x", "bird|bgpd")


def pull_uplinks(site: Site, rng: random.Random) -> Fault:
    """Only the node loses its carrier.  The routers keep their sessions and routes."""
    node, uplinks = rng.choice(site.machines.nodes), rng.choice([[1], [2], [1, 2], [1, 2]])

    def change(verb: str) -> None:
        for uplink in uplinks:
            site.routed(verb, node, uplink)
    change("pull")
    return Fault(f"pull the uplinks {uplinks} of {node}", rng.uniform(0.5, 10), lambda: change("plug"))


def close_sessions(site: Site, rng: random.Random) -> Fault:
    routers, sessions = rng.choice([[1], [2], ROUTERS]), f'"{rng.choice([*site.machines.nodes, "n*"])}_{rng.choice("46*")}"'

    def change(verb: str) -> None:
        for router in routers:
            site.birdc(router, verb, sessions)
    change("disable")
    return Fault(f"close the sessions {sessions} on the routers {list(routers)}", rng.uniform(0.5, 10), lambda: change("enable"))


def kill_routing(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    signal_routing(site, node, "KILL")
    return Fault(f"kill the routing daemon on {node}", rng.uniform(0.5, 8), lambda: site.routed("start", node))


def hang_routing(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    signal_routing(site, node, "STOP")
    return Fault(f"hang the routing daemon on {node}", rng.uniform(0.5, 12), lambda: signal_routing(site, node, "CONT"))


def kill_watcher(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    site.machines.run(node, "pkill", "-KILL", "-f", "holdfast-vip bgp-watch")
    return Fault(f"kill the BGP watcher on {node}")


def flush_routes(site: Site, rng: random.Random) -> Fault:
    node, family = rng.choice(site.machines.nodes), rng.choice(["-4", "-6"])
    site.machines.run(node, "ip", family, "route", "flush", "table", "179")
    return Fault(f"ip {family} route flush table 179 on {node}")


def move(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    text = faults.administer(site.machines, rng.choice(site.machines.nodes), "resource", "move", "vip", node)
    return Fault(text, rng.uniform(0.5, 5), undo_command=("resource", "clear", "vip"))


Inject = Callable[[Site, random.Random], Fault]

WEIGHTS: dict[Inject, int] = {pull_uplinks: 4, close_sessions: 4, kill_routing: 3, hang_routing: 3, kill_watcher: 1,
                              flush_routes: 2, move: 5}
NAMES = OF_MACHINES + [function.__name__ for function in WEIGHTS]


def inject(function: Inject, site: Site, _machines: object, rng: random.Random) -> Fault:
    return function(site, rng)


def kinds(site: Site) -> list[Kind]:
    own = [Kind(function.__name__, weight, Risk.NONE, None, functools.partial(inject, function, site))
           for function, weight in WEIGHTS.items()]
    return own + [faults.KINDS[name] for name in OF_MACHINES]
