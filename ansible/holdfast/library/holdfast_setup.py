"""holdfast_setup - runs `holdfast setup', and returns a token for each host that must join. Use it with no_log."""
from __future__ import annotations

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import run


def setup(module: AnsibleModule, nodes: int) -> dict[str, Any]:
    options = [f"--{name}={module.params[name]}" for name in ("arbiter", "lease") if module.params[name]]
    return run(module, "setup", module.params["cluster"], f"--nodes={nodes}", *options)


def joins(state: dict[str, Any], role: str) -> list[dict[str, str]]:
    return [join for join in state["joins"] if join["token"].startswith(role + "@")]


def known_node_token(module: AnsibleModule, state: dict[str, Any], node: dict[str, Any]) -> str:
    """Returns the token for a node that corosync.conf already lists: an adopted node or a replacement."""
    for join in joins(state, "node"):
        if join["on"] == node["name"]:
            return join["token"]
    if module.params["replace"] != node["host"]:
        module.fail_json(msg=f"the cluster already has a node {node['name']}, but the host {node['host']} is not set up\n"
                             f"hint: if the old machine is permanently lost, run again with '-e holdfast_replace={node['host']}'")
    return joins(run(module, "replace", node["name"]), "node")[0]["token"]


def node_tokens(module: AnsibleModule, state: dict[str, Any], nodes: list[dict[str, Any]]) -> dict[str, str]:
    listed = state["nodes"].split(", ")
    for node in nodes:
        if node["member"] and node["name"] not in listed:
            module.fail_json(msg=f"{node['host']} and {module.params['leader']} are nodes of different clusters\n"
                                 "hint: correct the inventory, or run 'holdfast leave' on the wrong machine")
    tokens = {node["host"]: known_node_token(module, state, node) for node in nodes if not node["member"] and node["name"] in listed}
    new = [node["host"] for node in nodes if node["name"] not in listed]
    if new:
        issued = joins(setup(module, len(listed) + len(new)), "node")
        tokens.update(zip(new, (join["token"] for join in issued if join["on"] not in listed)))
    return tokens


def arbiter_tokens(module: AnsibleModule, state: dict[str, Any], arbiter: dict[str, Any]) -> dict[str, str]:
    tokens = {arbiter["host"]: join["token"] for join in joins(state, "arbiter")}
    if tokens or arbiter["member"]:
        return tokens
    if module.params["replace"] != arbiter["host"]:
        module.fail_json(msg=f"the arbiter {arbiter['host']} does not have the cluster's key\n"
                             f"hint: if the machine was reinstalled, run again with '-e holdfast_replace={arbiter['host']}'")
    return {arbiter["host"]: joins(run(module, "rekey"), "arbiter")[0]["token"]}


def main() -> None:
    module = AnsibleModule({
        "cluster": {"required": True},
        "arbiter": {},
        "lease": {},
        "replace": {},
        "leader": {"required": True},
        "machines": {"type": "dict", "required": True},
    }, supports_check_mode=True)
    others = dict(module.params["machines"])
    creates = not others.pop(module.params["leader"])["member"]
    if module.check_mode:
        tokens = {host: "" for host, machine in others.items() if creates or not machine["member"]}
    else:
        # With one planned node, setup reports the state without inviting new nodes.
        state = setup(module, 1)
        tokens = node_tokens(module, state, [machine for machine in others.values() if machine["role"] == "node"])
        for machine in others.values():
            if machine["role"] == "arbiter":
                tokens.update(arbiter_tokens(module, state, machine))
    module.exit_json(changed=creates or bool(tokens), tokens=tokens)


if __name__ == "__main__":
    main()
