"""holdfast_join - runs `holdfast join'. The token goes to standard input, so no process list or log shows it."""
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import run


def main() -> None:
    module = AnsibleModule({"token": {"required": True, "no_log": True}}, supports_check_mode=True)
    result = {} if module.check_mode else run(module, "join", "-", data=module.params["token"])
    module.exit_json(changed=True, **result)


if __name__ == "__main__":
    main()
