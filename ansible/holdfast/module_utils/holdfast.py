"""holdfast - runs the command `holdfast' for the role's modules, and stages their files."""
from __future__ import annotations

import base64
import json
import os
import tempfile
from typing import Any, NamedTuple

from ansible.module_utils.basic import AnsibleModule

DIFFERS = 1
REFUSED = 3
# The options of a file that comes from the lookup holdfast_contents.
CONTENTS = {"src": {}, "data": {"required": True, "no_log": True}}


class Reply(NamedTuple):
    code: int
    result: dict[str, Any]
    messages: str


def attempt(module: AnsibleModule, *words: str, **options: Any) -> Reply:
    program = module.get_bin_path("holdfast", required=True, opt_dirs=["/usr/local/bin"])
    code, output, messages = module.run_command([program, "--json", *words], expand_user_and_vars=False,
                                                errors="replace", **options)
    try:
        result = json.loads(output)
    except ValueError:
        result = {}
    return Reply(code, result, messages.strip())


def require(module: AnsibleModule, reply: Reply, differs: bool = False) -> dict[str, Any]:
    """Returns the result of a command, or fails the task. With `differs', the command may report a difference."""
    if reply.code != 0 and not (differs and reply.code == DIFFERS and "changed" in reply.result):
        module.fail_json(msg=reply.messages or f"holdfast exited with status {reply.code}", rc=reply.code)
    return reply.result


def run(module: AnsibleModule, *words: str, **options: Any) -> dict[str, Any]:
    return require(module, attempt(module, *words, **options))


def staging_directory(module: AnsibleModule) -> str:
    """Creates a directory that only root can read. Ansible removes it when the module ends."""
    os.umask(0o022)
    return tempfile.mkdtemp(dir=module.tmpdir)


def stage(path: str, entry: dict[str, Any]) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as file:
        file.write(base64.b64decode(entry["data"].partition(":")[2]))
