"""holdfast_machine - reports a machine's packages and its cluster membership. It changes nothing."""
from __future__ import annotations

import glob
import os
import re
import socket
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.holdfast import attempt

GUARD_CONF = "/etc/holdfast/guard.conf"
PACKAGES = {"node": "holdfast", "arbiter": "holdfast-arbiter"}


def installed_version(module: AnsibleModule, package: str) -> str:
    """Returns "" unless the Debian package is completely installed."""
    output = module.run_command(["dpkg-query", "-W", "-f", "${db:Status-Status} ${Version}", package],
                                expand_user_and_vars=False)[1]
    status, _, version = output.partition(" ")
    return version if status == "installed" else ""


def package_file(module: AnsibleModule, package: str) -> tuple[str, str]:
    """Returns the path and the version of the offered file that suits this machine."""
    architecture = module.run_command(["dpkg", "--print-architecture"], check_rc=True)[1].strip()
    matches = (re.fullmatch(rf".*/{package}_([^_/]+)_{architecture}\.deb", path) for path in module.params["offered"])
    found = [(match[0], match[1]) for match in matches if match]
    if len(found) != 1:
        module.fail_json(msg=f"holdfast_package_dir has {len(found)} files named {package}_VERSION_{architecture}.deb\n"
                             "hint: keep exactly one version in that directory")
    return found[0]


def inspect_packages(module: AnsibleModule) -> dict[str, Any]:
    needed = PACKAGES[module.params["role"]]
    if not os.path.exists("/etc/debian_version"):
        if module.params["offered"] is not None:
            module.fail_json(msg="holdfast_package_dir works only with Debian packages\nhint: put RPM packages in a repository")
        manager = "zypper" if module.get_bin_path("zypper") else "dnf"
        return {"manager": manager, "packages": [needed], "files": [], "outdated": module.run_command(["rpm", "-q", needed])[0] != 0}
    versions = {package: installed_version(module, package) for package in PACKAGES.values()}
    # A machine that has both packages must upgrade them together.
    packages = [package for package, version in versions.items() if version or package == needed]
    offered = {} if module.params["offered"] is None else {package: package_file(module, package) for package in packages}
    files = [path for package, (path, version) in offered.items() if version != versions[package]]
    return {"manager": "apt", "packages": packages, "files": files, "outdated": bool(files) or not versions[needed]}


def inspect_node(module: AnsibleModule) -> dict[str, Any]:
    if not os.path.exists(GUARD_CONF):
        return {"member": False, "name": socket.gethostname()}
    with open(GUARD_CONF, encoding="utf-8-sig", errors="replace") as file:
        settings = dict(re.findall(r"^\s*(cluster|node)\s*=\s*([^\s#]+)", file.read(), re.MULTILINE))
    if settings.get("cluster", module.params["cluster"]) != module.params["cluster"]:
        module.fail_json(msg=f"this machine is a node of the cluster '{settings['cluster']}'\n"
                             "hint: correct holdfast_cluster or the inventory")
    status = attempt(module, "cluster", "status").result
    return {"member": True, "name": settings.get("node", socket.gethostname()),
            "quorate": bool(status.get("joined") and status.get("quorate")),
            "has_apply": attempt(module, "help", "apply").code == 0}


def inspect_proxies(module: AnsibleModule, proxies: list[str]) -> dict[str, Any]:
    present = [proxy for proxy in proxies if module.get_bin_path(proxy)]
    return {"missing_proxies": [proxy for proxy in proxies if proxy not in present],
            "enabled_proxies": [proxy for proxy in present if module.run_command(["systemctl", "is-enabled", proxy])[0] == 0]}


def main() -> None:
    module = AnsibleModule({
        "host": {"required": True},
        "cluster": {"required": True},
        "role": {"required": True, "choices": list(PACKAGES)},
        "offered": {"type": "list", "elements": "str"},
        "proxies": {"type": "list", "elements": "str", "choices": ["haproxy", "nginx"], "default": []},
    }, supports_check_mode=True)
    if os.geteuid() != 0:
        module.fail_json(msg="the role must run as root\nhint: add 'become: true' to the play")
    is_node = module.params["role"] == "node"
    # An arbiter counts as a member if it serves any cluster.
    membership = inspect_node(module) if is_node else {"member": bool(glob.glob("/etc/holdfast/lock-keys/*.key"))}
    module.exit_json(machine={"host": module.params["host"], "role": module.params["role"], **membership,
                              **inspect_packages(module), **inspect_proxies(module, module.params["proxies"] if is_node else [])})


if __name__ == "__main__":
    main()
