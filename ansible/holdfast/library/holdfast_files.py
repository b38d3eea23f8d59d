"""holdfast_files - installs files on all nodes with `holdfast file add'."""
from __future__ import annotations

import os
import re
import shutil
import stat
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import CONTENTS, attempt, require, run, stage, staging_directory


def check_entries(module: AnsibleModule, entries: list[dict[str, Any]]) -> None:
    paths = [entry["dest"] for entry in entries]
    for entry in entries:
        path = entry["dest"]
        if not os.path.isabs(path) or os.path.normpath(path) != path:
            module.fail_json(msg=f"'{path}' is not the absolute path of a file")
        if paths.count(path) > 1:
            module.fail_json(msg=f"holdfast_files lists {path} more than once")
        # YAML reads an unquoted 644 as a decimal number and 0644 as an octal one, so a number is ambiguous.
        if not isinstance(entry["mode"], str) or not re.fullmatch("[0-7]{3,4}", entry["mode"]):
            module.fail_json(msg=f"invalid mode for {path}\nhint: write an octal mode in quotes, such as '0644'")


def stage_entry(module: AnsibleModule, root: str, entry: dict[str, Any]) -> None:
    path = root + entry["dest"]
    stage(path, entry)
    try:
        shutil.chown(path, entry["owner"], entry["group"])
    except LookupError as error:
        # In check mode, an earlier task may be about to create the user.
        if not module.check_mode:
            module.fail_json(msg=f"{entry['dest']}: {error}")
        module.warn(f"{entry['dest']}: {error}")
    os.chmod(path, int(entry["mode"], 8))


def is_public(entry: dict[str, Any]) -> bool:
    old = os.stat(entry["dest"]).st_mode if os.path.exists(entry["dest"]) else stat.S_IROTH
    return bool(int(entry["mode"], 8) & old & stat.S_IROTH)


def differences(module: AnsibleModule, root: str, entries: list[dict[str, Any]]) -> dict[str, str]:
    paths = [entry["dest"] for entry in entries if is_public(entry)]
    if not paths or not module._diff:
        return {}
    result = require(module, attempt(module, "file", "diff", "--root", root, *paths), differs=True)
    return {file["path"]: file["diff"] for file in result["files"]}


def push(module: AnsibleModule, root: str, entries: list[dict[str, Any]]) -> list[str]:
    """Pushes the files that have the same commands together. Returns the paths that changed."""
    batches: dict[tuple[str, str], list[str]] = {}
    for entry in entries:
        batches.setdefault((entry["validate"], entry["reload"]), []).append(entry["dest"])
    changed = []
    for (validate, reload), paths in batches.items():
        result = run(module, "file", "add", "--root", root, "--validate", validate, "--reload", reload, *paths,
                     *(["--dry-run"] if module.check_mode else []))
        changed += [file["path"] for file in result["files"] if file["changed"]]
        if result["pending"]:
            module.warn("these nodes will fetch the files later: " + ", ".join(result["pending"]))
    return changed


def main() -> None:
    module = AnsibleModule({
        "files": {"type": "list", "elements": "dict", "required": True, "options": {
            **CONTENTS,
            "dest": {"required": True},
            "owner": {"default": "root"},
            "group": {"default": "root"},
            "mode": {"type": "raw", "required": True},
            "force": {"type": "bool", "default": True},
            "validate": {"default": ""},
            "reload": {"default": ""},
        }},
        "deferred": {"type": "bool", "default": False},
    }, supports_check_mode=True)
    entries = module.params["files"]
    check_entries(module, entries)
    if module.params["deferred"]:
        module.exit_json(changed=True, diff={"prepared": "".join(f"Would push {entry['dest']}\n" for entry in entries)})
    managed = {file["path"] for file in run(module, "file", "list")["files"]}
    entries = [entry for entry in entries if entry["force"] or entry["dest"] not in managed]
    root = staging_directory(module)
    for entry in entries:
        stage_entry(module, root, entry)
    texts = differences(module, root, entries)
    changed = push(module, root, entries)
    module.exit_json(changed=bool(changed), paths=changed, missing=not all(os.path.exists(path) for path in changed),
                     diff=[{"prepared": texts.get(path) or f"{path} differs (contents not shown)\n"} for path in changed])


if __name__ == "__main__":
    main()
