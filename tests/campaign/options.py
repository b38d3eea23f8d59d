"""The command line of the campaign."""
import argparse
import os
import re
import time
from pathlib import Path

from . import faults
from .cloud import faults as cloud_faults
from .gateway import faults as gateway_faults
from .health import faults as health_faults, plan
from .routed import faults as routed_faults

DESCRIPTION = """Injects random faults into a cluster of lab machines, and checks the cluster's promises.

The campaign runs in rounds.  In each round, faults overlap while clients change the configuration through every node, ask by
ARP who has each address, and fetch a page.  Then all faults are undone, and the cluster must recover.

The campaign fails on split-brain, a lost write, a crash, a leak, or a cluster that does not recover.  The same seed gives the
same sequence of faults.  With two nodes, a fault that would be a second failure is left out, which depends on timing.

With --health, the campaign tests the health verdict.  Each fault lasts until the cluster is stable, and then the verdicts and
alerts are compared with what the client gets.  HOLDFAST_PATIENCE multiplies the deadlines for a busy machine.

It needs root.  HOLDFAST_BUILD names a tree built with --prefix=/usr --sysconfdir=/etc --localstatedir=/var."""


def make_parser():
    parser = argparse.ArgumentParser(description=DESCRIPTION, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("minutes", type=float, nargs="?", default=10, help="how long to run, from the first fault on (default: 10)")
    add("--seed", default=time.strftime("%Y%m%d"), help="default: today's date")
    add("--nodes", type=int, choices=[2, 3], default=2)
    add("--locks", action=argparse.BooleanOptionalAction, help="use lock servers with an arbiter (the default with two nodes)")
    add("--fence", action="store_true", help="add a fence device, which makes every resource exclusive")
    add("--gated", action="store_true", help="add two gated services, and use no watchdog and no drain time")
    add("--no-gate", action="store_true", help="with --gated or --gateway, leave out the gate as a control, which must show violations")
    add("--cloud", action="store_true", help="test a VIP in a model of a cloud.  Its faults are: " + ", ".join(cloud_faults.NAMES))
    add("--peer", choices=["holdfast", "pacemaker", "keepalived"], default="holdfast",
        help="run another cluster manager as a control, which must show violations")
    add("--lease", type=int, default=1000, metavar="MS", help="the guards' lease")
    add("--token", type=int, default=1000, metavar="MS", help="corosync's token timeout")
    add("--round", type=float, default=80, metavar="SECONDS", help="how long faults are injected in each round")
    add("--only", type=lambda text: text.split(","), metavar="KIND,...", help="only these faults: " + ", ".join(faults.KINDS))
    add("--wild", action="store_true", help="with two nodes, allow second failures, after which a write may be lost")
    add("--keep", metavar="DIRECTORY", default=os.environ.get("LAB_KEEP_LOGS"),
        help="where to keep the logs of a violation (default: $LAB_KEEP_LOGS, or a new temporary directory)")
    add("--gateway", action="store_true",
        help="test a stateful gateway with NAT connections.  Its faults are: " + ", ".join(gateway_faults.KINDS))
    add("--routed", action="store_true", help="test a VIP that is announced by BGP.  Its faults are: " + ", ".join(routed_faults.NAMES))
    add = parser.add_argument_group("the health campaign", "Its faults are: " + ", ".join(health_faults.KINDS)).add_argument
    add("--health", action="store_true", help="compare the verdicts and alerts with what the client gets")
    add("--networks", type=int, choices=[1, 2], default=2, help="how many networks connect the machines (default: 2)")
    add("--play", metavar="ROUND,...", help="play exactly these rounds, such as stop:backup:corosync+power:arb,all_backends")
    return parser


def build_problem():
    makefile = Path(os.environ.get("HOLDFAST_BUILD", "/nonexistent"), "Makefile")
    if not makefile.is_file():
        return "HOLDFAST_BUILD does not name a built tree"
    if not re.search(r"^sysconfdir = /etc$", makefile.read_text(), re.M):
        return "HOLDFAST_BUILD was not configured with --prefix=/usr --sysconfdir=/etc --localstatedir=/var"
    return None


def parse(arguments=None):
    parser = make_parser()
    options = parser.parse_args(arguments)
    options.holdfast = options.peer == "holdfast"
    options.locks = options.holdfast and (options.nodes == 2 if options.locks is None else options.locks)
    options.watchdog = options.locks and not options.gated
    if options.gated and (options.fence or options.health or not options.locks):
        parser.error("--gated needs Holdfast with lock servers, without --fence and --health")
    if options.gateway and (options.fence or options.health or options.gated or options.nodes != 2 or not options.locks):
        parser.error("--gateway needs Holdfast on two nodes with an arbiter, without --fence, --gated and --health")
    if options.routed and (options.fence or options.health or options.gated or options.gateway or options.cloud or
                           not options.locks):
        parser.error("--routed needs Holdfast with lock servers, without --fence, --gated, --gateway, --cloud and --health")
    if options.no_gate and not (options.gated or options.gateway):
        parser.error("--no-gate needs --gated or --gateway")
    if options.minutes <= 0 or options.round <= 0:
        parser.error("the duration and --round must be greater than 0")
    if options.health and (options.fence or not options.holdfast or options.locks != (options.nodes == 2)):
        parser.error("--health needs Holdfast without --fence, on two nodes with an arbiter or on three nodes without one")
    if options.cloud and (options.fence or options.health or options.gated or options.gateway or not options.locks):
        parser.error("--cloud needs Holdfast with lock servers, without --fence, --gated, --gateway and --health")
    if options.play and not options.health:
        parser.error("--play needs --health")
    try:
        options.play = options.play and plan.parse(options, options.play)
    except ValueError as error:
        parser.error(str(error))
    kinds = plan.available(options) if options.health else [kind.name for kind in faults.available(options)]
    kinds = cloud_faults.NAMES if options.cloud else kinds
    kinds = routed_faults.NAMES if options.routed else kinds
    if unknown := set(options.only or ()) - set(gateway_faults.KINDS if options.gateway else kinds):
        parser.error("this cluster has no such fault: " + ", ".join(sorted(unknown)))
    if options.holdfast and (problem := build_problem()):
        parser.error(problem)
    return options
