"""holdfast_plan - decides from the inspected machines which node leads, and where to install or upgrade packages."""
from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase


def inspected(host: Any) -> dict[str, Any]:
    machine = dict(host["_holdfast_inspected"]["machine"])
    machine["outdated"] = machine["outdated"] or host["_holdfast_newer"]["changed"]
    return machine


def plan(machines: list[dict[str, Any]], inventory: list[str]) -> dict[str, Any]:
    by_host = {machine["host"]: machine for machine in machines}
    nodes = [machine for machine in machines if machine["role"] == "node"]
    members = [node for node in nodes if node["member"]]
    absent = [host for host in inventory if host not in by_host]
    # An absent node may already run the cluster. A second cluster would then claim the same VIPs.
    if absent and not members:
        raise AnsibleLookupError(f"no node in this run is a cluster member, and the run omits {', '.join(absent)}\n"
                                 "hint: run the play without --limit and serial")
    if not nodes:
        raise AnsibleLookupError("the cluster has no nodes\nhint: add the group 'nodes' to the inventory")
    leader = ([node for node in members if node["quorate"]] or members or nodes)[0]
    return {
        "machines": by_host,
        "nodes": [node["host"] for node in nodes],
        "leader": leader["host"],
        "creates": not members,
        "can_preview": bool(members) and all(node["has_apply"] for node in members),
        "installs": [machine["host"] for machine in machines if machine["outdated"] and not machine["member"]],
        "upgrades": [machine["host"] for machine in machines if machine["outdated"] and machine["member"]],
    }


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Any = None, **kwargs: Any) -> list[dict[str, Any]]:
        return [plan([inspected(variables["hostvars"][host]) for host in terms], kwargs["inventory"])]
