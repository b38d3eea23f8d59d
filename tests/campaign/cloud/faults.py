"""The faults of the cloud campaign.  Those of the machines come from the main campaign."""
import functools
import random
from collections.abc import Callable

from .. import faults
from ..faults import Fault, Kind, Risk
from .site import Site

OF_MACHINES = ["power", "freeze", "cut", "one_way", "isolate", "kill", "hang", "standby", "arbiter"]


def api_fault(site: Site, rng: random.Random, text: str, **settings: float | str) -> Fault:
    site.set_faults(**settings)
    return Fault(text, rng.uniform(3, 20), lambda: site.set_faults(**dict.fromkeys(settings, 0)))


def api_delay(site: Site, rng: random.Random) -> Fault:
    seconds = rng.choice([0.5, 2, 8])
    return api_fault(site, rng, f"the API takes up to {seconds} s", delay=seconds)


def api_throttle(site: Site, rng: random.Random) -> Fault:
    percent = rng.randint(20, 90)
    return api_fault(site, rng, f"the API throttles {percent} % of the calls", throttle=percent / 100)


def api_reorder(site: Site, rng: random.Random) -> Fault:
    seconds = rng.randint(2, 15)
    return api_fault(site, rng, f"the API applies changes up to {seconds} s late", late=0.7, lateness=seconds)


def api_outage(site: Site, rng: random.Random) -> Fault:
    how = rng.choice(["refuse", "hang"])
    return api_fault(site, rng, f"the API is down ({how})", outage=how)


def wrong_route(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    return Fault(f"route the address to {node} by hand" + ("" if site.route_to(node) else " (refused)"))


def kill_hookd(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    site.machines.signal(node, "holdfast-hookd", "KILL")
    return Fault(f"kill holdfast-hookd on {node}")


def hang_hookd(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    site.machines.signal(node, "holdfast-hookd", "STOP")
    return Fault(f"hang holdfast-hookd on {node}", rng.uniform(1, 12), lambda: site.machines.signal(node, "holdfast-hookd", "CONT"))


def move(site: Site, rng: random.Random) -> Fault:
    node = rng.choice(site.machines.nodes)
    text = faults.administer(site.machines, rng.choice(site.machines.nodes), "resource", "move", "vip", node)
    return Fault(text, rng.uniform(0.5, 5), undo_command=("resource", "clear", "vip"))


Inject = Callable[[Site, random.Random], Fault]

# None of these is a reason to move the VIP.
HARMLESS: dict[Inject, int] = {api_delay: 3, api_throttle: 3, api_reorder: 6, api_outage: 2, wrong_route: 2, kill_hookd: 2, hang_hookd: 2}
WEIGHTS = {**HARMLESS, move: 8}
NAMES = OF_MACHINES + [function.__name__ for function in WEIGHTS]


def inject(function: Inject, site: Site, _machines: object, rng: random.Random) -> Fault:
    return function(site, rng)


def kinds(site: Site, harmless: bool) -> list[Kind]:
    own = [Kind(function.__name__, weight, Risk.NONE, None, functools.partial(inject, function, site))
           for function, weight in (HARMLESS if harmless else WEIGHTS).items()]
    return own if harmless else own + [faults.KINDS[name] for name in OF_MACHINES]
