"""The events of a comparison.  An event is a sequence of steps that ends with both nodes healthy, except for the last one.

The steps are ordered so that keepalived's result does not depend on a race.  For example, the nodes start one after the other.
"""
import random
from collections import namedtuple

from .topology import NODES


# method: of a site, which is called with the node and the arguments.  faults_both: neither node is healthy afterwards.
# unsteady: keepalived may flap on its way, so the hooks are not compared.  It sometimes counts the death of a script that
# timed out as a further failure, after the next run has succeeded.
class Step(namedtuple("Step", "text method node arguments faults_both unsteady", defaults=((), False, False))):
    @property
    def starts(self):
        return self.method in ("first_start", "boot", "resume")


def other(node):
    return NODES[1 - NODES.index(node)]


def boot(_):
    return [Step(f"{node} starts", "first_start", node) for node in NODES]


def stop(owner):
    return [Step(f"{node} stops", "stop", node) for node in (other(owner), owner)]


def move(owner):
    return [Step(f"{owner} is taken out of service", "leave", owner), Step(f"{owner} returns to service", "resume", owner)]


def power(owner):
    return [Step(f"{owner} loses power", "power_off", owner), Step(f"{owner} has power", "power_on", owner),
            Step(f"{owner} boots", "boot", owner)]


def reload(owner):
    return [Step(f"{node} reloads", "reload", node) for node in (owner, other(owner))]


def outage(method, subject, name, bad, good, both):
    """The owner has a fault and recovers.  With `both`, the other node has the same fault in between."""
    def steps(owner):
        def step(node, state):
            return Step(f"{name} on {node}: {state}", method, node, (subject, state))
        between = [step(other(owner), bad)._replace(faults_both=True), step(other(owner), good)] if both else []
        return [step(owner, bad), *between, step(owner, good)._replace(unsteady=bad == "hangs")]
    return steps


def optional_events(case):
    events = {"move": move, "power": power, "reload": reload}
    for interface in case.topology.networks:
        events[f"carrier:{interface}"] = outage("set_carrier", interface, f"carrier of {interface}", "down", "up", False)
        events[f"link:{interface}"] = outage("set_link", interface, f"link {interface}", "down", "up", False)
        events[f"carrier-both:{interface}"] = outage("set_carrier", interface, f"carrier of {interface}", "down", "up", True)
    for tracked in case.tracked:
        name = tracked.block.name
        variants = {"fail": "fails", "fail-both": "fails"} | {"script": {"hang": "hangs"}, "file": {"negative": "-3"}}.get(tracked.kind, {})
        for variant, bad in variants.items():
            events[f"{variant}:{name}"] = outage("set_tracked", tracked, f"{tracked.kind} {name}", bad, "passes", variant == "fail-both")
    return events


def choose(case, wanted=None, sample=None, seed=0):
    """Pairs of a name and a function that returns the steps, given the node that has the first address."""
    events = optional_events(case)
    names = [name for name in events if wanted is None or name in wanted or name.partition(":")[0] in wanted]
    if sample is not None:
        names = random.Random(seed).sample(names, min(sample, len(names)))
    return [("boot", boot), *((name, events[name]) for name in names), ("stop", stop)]
