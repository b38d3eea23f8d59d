"""The campaign's site under keepalived and Pacemaker, for tests/bench/sickness."""
from ..health.site import BACKENDS
from ..machines import Machines
from ..report import CampaignError, wait_for
from . import site

HAPROXY = ("defaults\n mode http\n timeout connect 5s\n timeout client 30s\n timeout server 30s\nlisten web\n bind *:80\n" +
           "".join(f" server {name} {address}:80 check inter 1s fastinter 500ms\n" for name, address in BACKENDS.items()))

# The script fetches a page, which is more than most guides suggest.
KEEPALIVED = f"""global_defs {{
 script_user root
}}
vrrp_script page {{
 script "/usr/bin/curl -fs -m 1 -o /dev/null http://127.0.0.1/"
 interval 1
 timeout 2
 fall 2
}}
vrrp_instance web {{
 interface eth0
 virtual_router_id 61
 virtual_ipaddress {{
  {site.VIP}/24
 }}
 track_script {{
  page
 }}
}}
"""

COROSYNC = ("totem {\n version: 2\n cluster_name: web\n}\nquorum {\n provider: corosync_votequorum\n two_node: 1\n}\nnodelist {\n" +
            "".join(f" node {{\n  name: n{n}\n  nodeid: {n}\n  ring0_addr: {site.MACHINES[f'n{n}']}\n }}\n" for n in (1, 2)) + "}\n")

ADDRESS = f"""<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
<instance_attributes id="vip-p"><nvpair id="vip-ip" name="ip" value="{site.VIP}"/></instance_attributes></primitive>"""
UNIT = """<primitive id="{0}" class="systemd" type="{0}"><operations><op id="{0}-m" name="monitor" interval="5s"/></operations></primitive>"""
RESOURCES = {"proxy": f"""<resources>{ADDRESS}<clone id="proxies">{UNIT.format("haproxy")}</clone></resources>""",
             "service": f"""<resources><group id="web">{ADDRESS}{UNIT.format("shop")}</group></resources>"""}
COLOCATION = '<constraints><rsc_colocation id="together" rsc="vip" with-rsc="proxies" score="INFINITY"/></constraints>'


def keepalived(machines: Machines, _workload: str) -> None:
    for node in machines.nodes:
        machines.put(node, "/etc/haproxy/haproxy.cfg", HAPROXY)
        machines.put(node, "/etc/keepalived/keepalived.conf", KEEPALIVED)
        machines.must_run(node, "systemctl", "start", "haproxy", "keepalived")


def pacemaker(machines: Machines, workload: str) -> None:
    for node in machines.nodes:
        machines.put(node, "/etc/haproxy/haproxy.cfg", HAPROXY)
        machines.put(node, "/etc/corosync/corosync.conf", COROSYNC)
        machines.must_run(node, "systemctl", "start", "corosync", "pacemaker")
    for name, value in ("dc-deadtime", "5s"), ("stonith-enabled", "false"):
        if wait_for(60, lambda name=name, value=value: machines.run("n1", "crm_attribute", "-n", name, "-v", value).status != 0):
            raise CampaignError("Pacemaker has not started")
    machines.must_run("n1", "cibadmin", "--replace", "--scope", "resources", "--xml-pipe", text=RESOURCES[workload])
    if workload == "proxy":
        machines.must_run("n1", "cibadmin", "--replace", "--scope", "constraints", "--xml-pipe", text=COLOCATION)
