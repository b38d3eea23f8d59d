"""The cluster of the sickness campaign: two nodes and an arbiter, set up as the README says, with default settings."""
import re

from ..health.site import BACKENDS, COROSYNC_SETTINGS, JOURNAL_UNIT, add_unit, start_backend
from ..report import PATIENCE, CampaignError, wait_for
from ..scenario import ADDRESSES, EXIT_PENDING, PROGRAMS, share_programs, start_on_client

VIP = ADDRESSES[0]
MACHINES = {"n1": "10.77.0.1", "n2": "10.77.0.2", "arb": "10.77.0.200"}
BROKEN = "/etc/broken"  # While this file exists, the proxy or the service exits as soon as it starts.
NO_DNS = "/etc/no-dns"

# The lab replaces /etc/hosts at boot.  The name server in resolv.conf never answers.
HOSTS_UNIT = f"""[Service]
Type=oneshot
ExecStart=sh -c "sed /judge/d /etc/hosts >/run/hosts; [ -e {NO_DNS} ] || echo {MACHINES['arb']} judge.example >>/run/hosts; cat /run/hosts >/etc/hosts"
ExecStart=sh -c "rm -f /etc/resolv.conf; echo nameserver 10.77.0.99 >/etc/resolv.conf"
[Unit]
Wants=network.target
Before=network.target
"""

SHOP_UNIT = f"""[Service]
Type=exec
ExecStart=sh -c "[ ! -e {BROKEN} ] && exec socat TCP-LISTEN:80,fork,reuseaddr,backlog=128 EXEC:/usr/local/bin/shop-page"
"""
SHOP_PAGE = "#!/bin/sh\nwhile read -r line && [ ${#line} -gt 1 ]; do :; done\nprintf 'HTTP/1.0 200 OK\\r\\n\\r\\nshop\\n'\n"
HAPROXY_WRAPPER = f'#!/bin/sh\n[ ! -e {BROKEN} ] && exec /usr/lib/campaign/haproxy "$@"\n'

PROGRAM = {"proxy": "haproxy", "service": "socat"}
RESOURCE = {"proxy": "haproxy", "service": "shop"}


def description(workload):
    if workload == "proxy":
        return f"haproxy {VIP}/24 to {' '.join(BACKENDS.values())}\n"
    return f'property stonith-enabled=false\nvip {VIP}/24\nservice shop with vip gated=true check="http /"\n'


def install(machines, workload):
    share_programs(machines)
    for machine in machines.servers:
        add_unit(machines, machine, "campaign-journal", JOURNAL_UNIT)
        add_unit(machines, machine, "campaign-hosts", HOSTS_UNIT)
    for node in machines.nodes:
        machines.put(node, "/etc/systemd/system/corosync.service.d/campaign.conf", COROSYNC_SETTINGS)
        machines.put(node, "/etc/systemd/system/shop.service", SHOP_UNIT)
        machines.put(node, "/usr/local/bin/shop-page", SHOP_PAGE, "755")
        machines.must_run(node, "install", "-D", "/usr/sbin/haproxy", "/usr/lib/campaign/haproxy")
        machines.put(node, "/usr/sbin/haproxy", HAPROXY_WRAPPER, "755")
        machines.must_run(node, "systemctl", "daemon-reload")
    for name, address in BACKENDS.items() if workload == "proxy" else ():
        machines.must_run("client", "ip", "address", "add", f"{address}/24", "dev", "eth0")
        start_backend(machines, name)
    start_on_client(machines, f"{PROGRAMS}/prober", 0.05, VIP)
    start_on_client(machines, f"{PROGRAMS}/visitor", VIP)


def holdfast(machines, *command, text=None):
    status, output = machines.run("n1", "holdfast", "--wait=60", *command, timeout=90, text=text)
    if status not in (0, EXIT_PENDING):
        raise CampaignError(f"'holdfast {' '.join(command)}' ended with status {status}: {output}")


def configure(machines, workload):
    printed = machines.must_run("n1", "holdfast", "setup", "web", "--arbiter", "judge.example", "--lease", f"{machines.options.lease}ms")
    for machine, role in ("arb", "arbiter"), ("n2", "node"):
        machines.must_run(machine, "holdfast", "join", re.search(role + r"@\S+", printed)[0])
    if wait_for(60 * PATIENCE, lambda: [node for node in machines.nodes if not machines.has_joined(node)]):
        raise CampaignError("the nodes did not form a cluster")
    apply(machines, workload)


def apply(machines, workload):
    holdfast(machines, "apply", "-", text=description(workload))
    if workload == "proxy":  # The judge asks each node's HAProxy directly.
        holdfast(machines, "resource", "param", "haproxy", "set", "bind", "*:80")
