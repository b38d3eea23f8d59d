"""Recognizes intended differences.

The list is the table "What is different" in doc/from-keepalived.md.  A function here has the name of a key in that table and
says whether a difference is of that kind.  It has no effect unless the table has the key.
"""
import re
from pathlib import Path

from .topology import NODES, instance_addresses

MANUAL = Path(__file__).resolve().parents[2] / "doc" / "from-keepalived.md"
RULES = {}


def listed_keys():
    section = MANUAL.read_text().partition("\n## What is different\n")[2].partition("\n## ")[0]
    return re.findall(r"^\| `([a-z0-9-]+)` \|", section, re.M)


KEYS = listed_keys()


def rule(function):
    RULES[function.__name__.replace("_", "-")] = function
    return function


def explain(difference, situation):
    """The key of the row that describes the difference, or None."""
    return next((key for key in KEYS if key in RULES and RULES[key](difference, situation)), None)


def owner_counts(case, facts):
    """For each instance, the largest number of nodes that have one of its addresses."""
    return {instance: max((sum(("address", node, str(address.ip)) in facts for node in NODES)
                           for address, _ in instance_addresses(instance)), default=0)
            for instance in case.instances.values()}


def concerns(difference, case, instances):
    """Whether the difference is about one of the instances.  Routes and forwarding count for any instance."""
    if difference.topic == "hooks":
        blocks = [block for name, block in case.scripts.items() if name.partition(".")[0] == difference.subject.split()[0]]
        return any(instance in instances for block in blocks for instance in case.team(block))
    if difference.topic in ("route", "rule", "forwarding"):
        return bool(instances)
    return case.instance_of(difference.subject) in instances


def calls(hooks):
    return hooks.split(", ") if hooks else []


def is_state(call, state):
    return call.startswith(f"notify_{state}.") or call.startswith("notify.") and f"[{state.upper()}]" in call


def while_and_after(affected, difference, situation):
    """The products disagree about the instances that `affected` finds in a step, so they also differ in the way back."""
    case = situation.case
    if concerns(difference, case, affected(case, situation.step, situation.facts)):
        return True
    return bool(situation.history) and difference.topic in ("hooks", "announcement") and \
        concerns(difference, case, affected(case, *situation.history[-1]))


@rule
def all_faulty(difference, situation):
    def affected(case, step, facts):
        theirs, ours = (owner_counts(case, each) for each in facts)
        return [instance for instance in theirs if step.faults_both and theirs[instance] == 0 and ours[instance] <= 1]
    return while_and_after(affected, difference, situation)


@rule
def split_brain(difference, situation):
    def affected(case, _, facts):
        theirs, ours = (owner_counts(case, each) for each in facts)
        return [instance for instance in theirs if theirs[instance] == 2 and ours[instance] == 1]
    return while_and_after(affected, difference, situation)


@rule
def ipv6_source(difference, _):
    return difference.topic == "deprecated" and difference.holdfast is not None


@rule
def vmac_route(difference, _):
    return difference.topic == "route" and re.fullmatch(r"IPv. \S+ dev \S+/00:00:5e:\S+( scope link)?( src \S+)?( metric \d+)?",
                                                        difference.subject)


@rule
def backup_before_stop(difference, situation):
    if difference.topic != "hooks" or situation.step.method not in ("leave", "stop") or difference.place != situation.step.node:
        return False
    return [call for call in calls(difference.holdfast) if not is_state(call, "backup")] == calls(difference.keepalived)


@rule
def label(difference, _):
    return difference.topic == "label" and difference.holdfast is None


@rule
def route_scope(difference, situation):
    def has_twin(facts):
        return any(key[:2] == ("route", difference.place) and unscoped(key[2]) == unscoped(difference.subject) for key in facts)

    def unscoped(route):
        return route.replace(" scope link", "")
    return difference.topic == "route" and all(map(has_twin, situation.facts))


@rule
def stale_route(difference, situation):
    return difference.topic == "route" and difference.subject.startswith("IPv6 default ") and difference.holdfast is None and \
        all(node != difference.place for _, node in situation.owners(0))


@rule
def initial_priority(difference, situation):
    def without_first_priority(hooks):
        return re.sub(r"^([^,]*\[(BACKUP|FAULT)\]) \[\d+\]", r"\1", hooks or "")
    return difference.topic == "hooks" and situation.step.starts and \
        without_first_priority(difference.keepalived) == without_first_priority(difference.holdfast)


@rule
def vmac_arp(difference, _):
    return difference.topic == "resolution" and ":" not in difference.subject and difference.holdfast is not None and \
        [mac for mac in calls(difference.keepalived) if not mac.startswith("00:00:5e:00:02:")] == calls(difference.holdfast)


@rule
def group_weight(difference, situation):
    def without_priorities(hooks):
        return [re.sub(r" \[\d+\]$", "", call) for call in calls(hooks) if not (leaves and is_state(call, "backup"))]

    def weighted(instance):
        return {tuple(line.words) for line in instance.entries("track_interface") if "weight" in line.words}

    leaves = situation.step.method in ("leave", "stop") and difference.place == situation.step.node
    teams = [situation.case.team(instance) for name, instance in situation.case.instances.items() if difference.subject.split()[0] == name]
    return difference.topic == "hooks" and any(weighted(member) != weighted(team[0]) for team in teams for member in team) and \
        without_priorities(difference.keepalived) == without_priorities(difference.holdfast)
