"""holdfast_apply - runs `holdfast apply', and shows the differences and the expected actions as the task's diff."""
from __future__ import annotations

import os
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import CONTENTS, REFUSED, Reply, attempt, require, stage, staging_directory


def stage_description(module: AnsibleModule, directory: str) -> list[str]:
    """Keeps the files' names, because error messages refer to them."""
    names: list[str] = []
    for number, entry in enumerate(module.params["files"], 1):
        name = "./" + os.path.basename(entry["src"] or f"content-{number}")
        names.append(f"{name}-{number}" if name in names else name)
        stage(os.path.join(directory, names[-1]), entry)
    return names


def preview(module: AnsibleModule, directory: str, names: list[str]) -> Reply:
    reply = attempt(module, "apply", "--check", *names, cwd=directory)
    # A new service is refused until its unit exists, and check mode has not pushed the unit.
    if reply.code == REFUSED and module.params["files_missing"]:
        module.warn("the preview assumes that the new files fix this error: " + reply.messages)
        return attempt(module, "--force", "apply", "--check", *names, cwd=directory)
    return reply


def apply(module: AnsibleModule, directory: str, names: list[str]) -> Reply:
    rollback = ["--rollback-after", module.params["rollback_after"]] if module.params["rollback_after"] else []
    return attempt(module, f"--wait={module.params['timeout']}", "apply", *rollback, *names, cwd=directory)


def describe(action: dict[str, Any]) -> str:
    source, target = action["from"], action["to"]
    place = f"from {source} to {target}" if source and target and source != target else f"on {target or source}"
    resource = (action["resource"] or "").partition(":")[0]
    return " ".join(filter(None, [action["action"], resource, place, "(blocked)" if action["blocked"] else ""]))


def diff(result: dict[str, Any]) -> list[dict[str, str]]:
    if not result["changed"]:
        return []
    sides = {side: "".join(difference[side] for difference in result["differences"]) for side in ("before", "after")}
    actions = "".join(f"  * {describe(action)}\n" for action in result["actions"])
    return [sides, {"prepared": "Expected actions:\n" + actions if actions else "No resource is expected to start, stop, restart or move.\n"}]


def main() -> None:
    module = AnsibleModule({
        "files": {"type": "list", "elements": "dict", "required": True, "options": CONTENTS},
        "rollback_after": {},
        "timeout": {"type": "int", "required": True},
        "deferred": {"type": "bool", "default": False},
        "files_missing": {"type": "bool", "default": False},
    }, supports_check_mode=True)
    if module.params["deferred"]:
        module.exit_json(changed=True, actions=[], diff={"prepared": "No preview is available until the cluster runs version 0.3.0 or later.\n"})
    directory = staging_directory(module)
    names = stage_description(module, directory)
    reply = preview(module, directory, names) if module.check_mode else apply(module, directory, names)
    result = require(module, reply, differs=module.check_mode)
    if reply.messages:
        module.warn(reply.messages)
    module.exit_json(changed=result["changed"], actions=result["actions"], diff=diff(result))


if __name__ == "__main__":
    main()
