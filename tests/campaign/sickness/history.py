"""Ordinary administration, whose traces must not keep a VIP on a sick node."""
from . import site


def move(machines, node, _workload):
    site.holdfast(machines, "resource", "move", "vip", node)


def standby(machines, node, _workload):
    site.holdfast(machines, "node", "standby", node)
    site.holdfast(machines, "node", "online", node)


def stickiness(machines, _node, _workload):
    site.holdfast(machines, "configure", "rsc_defaults", "resource-stickiness=50000")


def preference(machines, node, _workload):
    site.holdfast(machines, "configure", "load", "update", "-", text=f"location liked vip-clone role=Promoted 5000: {node}\n")


def cleanup(machines, _node, _workload):
    site.holdfast(machines, "resource", "refresh")


def apply(machines, _node, workload):
    site.apply(machines, workload)


def upgrade(machines, node, _workload):
    machines.must_run(node, "/usr/libexec/holdfast/restart")


DEEDS = [move, move, standby, stickiness, preference, cleanup, apply, upgrade]
