"""What the cluster runs during the campaign: two addresses, HAProxy, stateful workers, and optionally gated services."""
import argparse
import shutil
from collections.abc import Iterator
from pathlib import Path

from . import watchdog
from .report import CampaignError, wait_for

INSIDE = Path(__file__).with_name("inside")
PROGRAMS = "/mnt/campaign"  # where the machines see INSIDE
ADDRESSES = ["10.77.0.100", "10.77.0.101"]
STATEFUL = ["st1", "st2"]  # These workers have leases if there are lock servers.
UNLEASED = "plain"  # This worker runs beside them, without a lease.
GATED = {"web": 7001, "db": 7002}  # the gated services and their ports
PROMOTABLE = "db"
REPLICA = "replica"  # what an unpromoted instance answers
EXIT_PENDING = 5  # The change was accepted, but the cluster has not settled yet.
ARP_INTERVAL_S, FETCH_INTERVAL_S, FETCH_TIMEOUT_S = 0.005, 0.05, 0.5
CALL_INTERVAL_S = 0.05
START_STOP = "op start timeout=40s interval=0 op stop timeout=60s interval=0"


def workers(options):
    return STATEFUL + ([UNLEASED] if options.locks else [])


def is_exclusive(options, worker):
    """Whether the cluster promises that the worker never runs twice.  A control is held to that promise too."""
    return options.fence or (options.watchdog and worker in STATEFUL) or not options.holdfast


def gated_statements(options: argparse.Namespace) -> Iterator[str]:
    """One service follows a VIP, and the other depends on nothing."""
    meta = "meta requires=lease" + ("" if options.no_gate else " gated=true")
    yield f"primitive web ocf:campaign:gated params port={GATED['web']} {meta} {START_STOP} op monitor interval=2s timeout=20s"
    yield "colocation web-with-vip1 inf: web vip1-clone:Promoted"
    yield (f"primitive db ocf:campaign:gated params port={GATED['db']} {meta} {START_STOP} "
           "op promote timeout=40s interval=0 op demote timeout=60s interval=0 "
           "op monitor interval=2s role=Promoted timeout=20s op monitor interval=3s role=Unpromoted timeout=20s")
    yield "clone db-clone db meta promotable=true"
    yield "location db-anywhere db-clone rule $role=Promoted 10: defined #uname"


def statements(options, nodes):
    yield (f"property stonith-enabled={str(options.fence).lower()} no-quorum-policy=stop cluster-recheck-interval=15s "
           "start-failure-is-fatal=false")
    yield "rsc_defaults resource-stickiness=100 failure-timeout=10s"
    if options.fence:
        yield f'primitive switch stonith:fence_lab params pcmk_host_list="{" ".join(nodes)}"'
    for name in workers(options):
        meta = "meta requires=lease" if options.locks and name in STATEFUL else ""
        yield f"primitive {name} ocf:campaign:state params word=first {meta} {START_STOP} op monitor interval=2s timeout=20s"
    for number, address in enumerate(ADDRESSES, 1):
        yield (f"primitive vip{number} ocf:holdfast:VIP params ip={address}/24 nic=eth0 {START_STOP} "
               "op promote timeout=40s interval=0 op demote timeout=60s interval=0 "
               "op monitor interval=3s role=Promoted timeout=20s op monitor interval=4s role=Unpromoted timeout=20s")
        yield (f"clone vip{number}-clone vip{number} "
               "meta promotable=true promoted-max=1 promoted-node-max=1 clone-node-max=1 interleave=true")
    yield (f"primitive proxy ocf:holdfast:haproxy params config=/etc/haproxy/haproxy.cfg graceful_seconds=1 {START_STOP} "
           "op monitor interval=3s timeout=20s")
    yield "clone proxies proxy meta interleave=true"
    yield "colocation vip1-with-proxy 1000: vip1-clone:Promoted proxies"
    yield "colocation st2-with-vip2 inf: st2 vip2-clone:Promoted"
    yield "order vip2-first Mandatory: vip2-clone:promote st2:start"
    yield "primitive d1 ocf:heartbeat:Dummy op monitor interval=10s timeout=20s"
    if options.gated:
        yield from gated_statements(options)


def share_programs(machines):
    shutil.copytree(INSIDE, machines.share / Path(PROGRAMS).name)


def start_on_client(machines, program, *arguments):
    machines.must_run("client", "sh", "-c", f'setsid "$@" </dev/null >>/mnt/{Path(program).name}-errors.log 2>&1 &', "sh",
                      program, *arguments)


def install(machines):
    """Puts the programs on the machines, and starts those of the client."""
    share_programs(machines)
    for node in machines.nodes:
        machines.must_run(node, "install", "-D", "-t", "/usr/lib/ocf/resource.d/campaign", f"{PROGRAMS}/state", f"{PROGRAMS}/gated")
        machines.must_run(node, "install", "-D", "-m", "644", f"{PROGRAMS}/haproxy.cfg", "/etc/haproxy/haproxy.cfg")
    start_on_client(machines, f"{PROGRAMS}/prober", ARP_INTERVAL_S, *ADDRESSES)
    start_on_client(machines, f"{PROGRAMS}/fetcher", FETCH_INTERVAL_S, FETCH_TIMEOUT_S, ADDRESSES[0])
    for name, port in GATED.items() if machines.options.gated else ():
        start_on_client(machines, f"{PROGRAMS}/caller", CALL_INTERVAL_S, name, port, *machines.nodes)


def configure(machines, report):
    if machines.options.watchdog:
        for node in machines.nodes:
            watchdog.attach(machines, node, report)
    if absent := wait_for(120, lambda: [node for node in machines.nodes if not machines.has_joined(node)]):
        raise CampaignError("these nodes did not join the cluster: " + ", ".join(absent))
    status, output = machines.run("n1", "holdfast", "--wait=90", "configure", "load", "update", "-", timeout=120,
                                  text="\n".join(statements(machines.options, machines.nodes)) + "\n")
    if status not in (0, EXIT_PENDING):
        raise CampaignError(f"the configuration was refused with status {status}: {output}")
