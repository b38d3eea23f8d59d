"""The cluster of the health campaign, set up with the commands that a user runs."""
import re

from ..report import PATIENCE, CampaignError, wait_for
from ..scenario import ADDRESSES, EXIT_PENDING, PROGRAMS, share_programs, start_on_client

VIP = ADDRESSES[0]
NETWORKS = {"first": "10.77.0", "second": "10.77.9"}  # The client and the backends are on the first.
BACKENDS = {"web1": "10.77.0.21", "web2": "10.77.0.22"}
RECEIVER = "10.77.0.250", 8080
PROXY_FILE = "/etc/haproxy/haproxy.cfg"
ARP_INTERVAL_S, FETCH_INTERVAL_S, FETCH_TIMEOUT_S = 0.025, 0.25, 2

PROXY_CONFIGURATION = """global
    maxconn 200
    nbthread 1
defaults
    mode http
    timeout connect 5s
    timeout client 20s
    timeout server 20s
frontend front
    bind *:80
    default_backend web
backend web
""" + "".join(f"    server {name} {address}:80 check inter 1s fall 2 rise 1\n" for name, address in BACKENDS.items())

# The journal is in memory, so it would not survive a power cut.
JOURNAL_UNIT = """[Service]
ExecStart=journalctl --follow --lines=all --output=short-precise --no-hostname
StandardOutput=append:/var/log/holdfast/journal.log
[Unit]
Wants=systemd-journald.service
After=systemd-journald.service
"""

# Corosync can spin during a partial partition.  With real-time priority, it would then starve everything else on the host.
COROSYNC_SETTINGS = """[Service]
RestrictRealtime=yes
ExecStartPost=-sh -c "echo -8 >/proc/${MAINPID}/autogroup"
"""

# Both networks share the lab's cable, so each interface must answer ARP requests only for its own addresses.
NETWORK_UNIT = """[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ExecStart=ip link add link eth0 name eth1 address 02:00:00:00:09:{number:02x} up type macvlan mode bridge
ExecStart=ip address add {prefix}.{number}/24 dev eth1
[Unit]
Wants=network.target
Before=network.target network-online.target
"""


def host_number(machine):
    return 200 if machine == "arb" else int(machine[1:])


def networks(options):
    return list(NETWORKS)[:options.networks]


def add_unit(machines, machine, name, text):
    machines.put(machine, f"/etc/systemd/system/{name}.service", text + "[Install]\nWantedBy=multi-user.target\n")
    machines.must_run(machine, "systemctl", "enable", "--now", name)


def start_backend(machines, name):
    start_on_client(machines, "lab-web", f"{BACKENDS[name]}:80", name)


def stop_backend(machines, name):
    """Returns False if the backend was not running."""
    return machines.run("client", "pkill", "-KILL", "-f", f"lab-web {BACKENDS[name]}:80").status == 0


def install(machines):
    share_programs(machines)
    for node in machines.nodes:
        machines.put(node, "/etc/systemd/system/corosync.service.d/campaign.conf", COROSYNC_SETTINGS)
        machines.put(node, PROXY_FILE, PROXY_CONFIGURATION)
    for machine in machines.servers:
        add_unit(machines, machine, "campaign-journal", JOURNAL_UNIT)
        if "second" in networks(machines.options):
            add_unit(machines, machine, "campaign-network", NETWORK_UNIT.format(prefix=NETWORKS["second"], number=host_number(machine)))
    for name, address in BACKENDS.items():
        machines.must_run("client", "ip", "address", "add", f"{address}/24", "dev", "eth0")
        start_backend(machines, name)
    start_on_client(machines, f"{PROGRAMS}/receiver", *RECEIVER)
    start_on_client(machines, f"{PROGRAMS}/prober", ARP_INTERVAL_S, VIP)
    start_on_client(machines, f"{PROGRAMS}/fetcher", FETCH_INTERVAL_S, FETCH_TIMEOUT_S, VIP)


def form_cluster(machines):
    options = machines.options
    arbiter = ",".join(f"{NETWORKS[name]}.{host_number('arb')}" for name in networks(options))
    printed = machines.must_run("n1", "holdfast", "setup", "web", "--nodes", options.nodes, "--lease", f"{options.lease}ms",
                                *(["--arbiter", arbiter] if options.locks else []))
    for role, joining in ("arbiter", ["arb"]), ("node", machines.nodes[1:]):
        for machine, token in zip(joining, re.findall(role + r"@\S+", printed)):
            machines.must_run(machine, "holdfast", "join", token)
    for node in machines.nodes:
        machines.must_run(node, "sed", "-i", rf"s/^totem {{/&\n    token: {options.token}\n    token_coefficient: 0/",
                          "/etc/corosync/corosync.conf")
    machines.must_run("n1", "corosync-cfgtool", "-R")
    if absent := wait_for(60 * PATIENCE, lambda: [node for node in machines.nodes if not machines.has_joined(node)]):
        raise CampaignError("these nodes did not join the cluster: " + ", ".join(absent))
    # Like every lab, the campaign begins only when the arbiter has its first copy of the configuration.
    find_copy = "find", "/var/lib/holdfast-arbiter/", "-name", "web.copy", "-size", "+100c"
    if options.locks and wait_for(60 * PATIENCE, lambda: not machines.run("arb", *find_copy).output.endswith("web.copy\n")):
        raise CampaignError("the arbiter has no copy of the configuration")


def configure(machines):
    form_cluster(machines)
    for command in ("haproxy", f"{VIP}/24"), ("alert", "hook", "webhook", "to", "http://{}:{}/".format(*RECEIVER)):
        status, output = machines.run("n1", "holdfast", "--wait=90", "configure", *command, timeout=120)
        if status not in (0, EXIT_PENDING):
            raise CampaignError(f"'configure {command[0]}' was refused with status {status}: {output}")
