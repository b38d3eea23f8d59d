"""holdfast_ready - waits until this node sees a complete and settled cluster. It also works with version 0.2.0."""
from __future__ import annotations

import time

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import attempt


def obstacles(module: AnsibleModule) -> list[str]:
    own, status = attempt(module, "cluster", "status"), attempt(module, "status")
    if own.code != 0 or status.code != 0:
        return [own.messages or status.messages]
    guard = status.result.get("guard", {})
    servers = guard.get("servers", [])
    members = {member["name"] for member in own.result["members"]}
    found = [f"this node is not {state}" for state in ("joined", "quorate") if not own.result[state]]
    found += [f"node {node['name']} is offline" for node in status.result["nodes"] if not node["online"] or node["name"] not in members]
    found += [f"lock server {server['address']} grants no locks" for server in servers if not server["up"] or server["problem"]]
    # Only the coordinator knows whether actions are in progress.
    if own.result["dc"] == own.result["node"] and not own.result["settled"]:
        found.append("resources are still starting or stopping")
    if not guard.get("answers"):
        found.append("holdfast-guard does not answer")
    if module.params["leases"] and not servers:
        found.append("the cluster does not use its lock servers yet")
    if module.params["serving"]:
        found += [finding["message"] for finding in status.result.get("findings", [])
                  if finding["severity"] == "down" or finding["code"] == "daemon-not-running"]
    return found


def main() -> None:
    module = AnsibleModule({
        "timeout": {"type": "int", "required": True},
        "leases": {"type": "bool", "default": False},
        "serving": {"type": "bool", "default": False},
    }, supports_check_mode=True)
    deadline = time.monotonic() + module.params["timeout"]
    # The first answer after a restart can still describe the state before it, so two in a row must be good.
    was_ready = False
    while True:
        found = obstacles(module)
        if was_ready and not found:
            module.exit_json()
        if found and time.monotonic() > deadline:
            module.fail_json(msg=f"the cluster is not ready: {'; '.join(found)}\n"
                                 "hint: fix what 'holdfast status' reports, then run the playbook again")
        was_ready = not found
        time.sleep(1)


if __name__ == "__main__":
    main()
