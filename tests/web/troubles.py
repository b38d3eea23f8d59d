"""troubles.py - ten typical problems.  The page must name each one, and the command that it shows must fix it."""
import html
import re

from common import ADDRESS, ONE, ask, holdfast, on, owners, story, within

HAPROXY = "defaults\n mode http\n timeout connect 1s\n timeout client 5s\n timeout server 5s\nfrontend f\n bind :8080\n http-request return status 200\n"


def shown():
    """Returns one line for each problem on the page, with its command after a $."""
    section = re.search(r"<section id=troubles.*?</section>", ask("/").text)[0]
    return html.unescape(re.sub(r"<small>.*?</small>|<[^>]*>", "", section.replace("<li ", "\n<li ").replace("<code>", "$ ")))


def trouble(name, pattern, fixed, value="", by_hand=""):
    """by_hand: what the cause tells a person to do on the machines; no command of the cluster's could."""
    wanted = pattern + (r".*\$ .*" if by_hand else r".*\$ (holdfast|ssh) .*")
    line = re.search(wanted, within(60, name, shown, lambda page: re.search(wanted, page)))
    if line is None:
        return
    print("        " + line[0])
    command = line[0].rpartition("$ ")[2].replace("VALUE", value)
    command = re.sub(r".*run '(.*)'$", r"\1", command)
    remote = re.match(r"ssh root@(\w+) (.*)", command)
    everywhere(by_hand)
    if remote or command.startswith("holdfast "):
        on(*(remote.groups() if remote else ("n1", command)))
    within(60, "  its command fixes it", fixed)
    within(60, "  and it leaves the page", shown, lambda page: not re.search(pattern, page))


def everywhere(command, text=""):
    return [node for node in ADDRESS if on(node, command, text).returncode == 0]


def runs(dummy):
    return everywhere(f"test -e /run/resource-agents/Dummy-{dummy}.state")


def proxies():
    return everywhere("curl -fsm 5 http://127.0.0.1:8080/")


def configure(statements):
    on("n1", "holdfast --wait=60 --force configure load update -", statements)


story("addresses")
holdfast("--wait=60 configure vip 10.77.7.100/24 id=late nic=eth2")
for node in ADDRESS:
    on(node, f"ip link add link eth0 name eth1 type macvlan mode bridge && ip address add 10.77.7.{node[1]}/24 dev eth1 && ip link set eth1 up")
trouble("an interface that is not there", "10.77.7.100.*no network interface eth2", lambda: owners("10.77.7.100"), "eth1")
configure("location late-home late-clone role=Promoted 500: n1")
on("n1", "ip link set eth1 down")
trouble("the link of the preferred node is down", "n1.*eth1 is down", lambda: owners("10.77.7.100") == ["n1"])
holdfast(f"--wait=60 configure vip {ONE}/24 id=taken nic=eth0")
trouble("another machine has the address", f"{ONE}.*in use by another machine", lambda: owners("10.77.0.105"), "10.77.0.105")
holdfast("--wait=60 --force configure delete late late-clone taken taken-clone")

story("what somebody said and forgot")
configure("location db-home db 500: n1")
holdfast("resource move db n2")
trouble("a move that stays", "db must be on n2", lambda: runs("db") == ["n1"])
holdfast("--wait=60 node maintenance n1")
on("n1", "rm /run/resource-agents/Dummy-db.state")
trouble("a node in maintenance", "n1 is in maintenance", lambda: runs("db"))
holdfast("resource cleanup db")

story("what does not start")
configure("primitive ip IPaddr2 params ip=10.77.0.300 cidr_netmask=24\nprimitive app Dummy\ngroup g ip app")
trouble("a member of a group has a wrong parameter", "ip is not running.*10.77.0.300", lambda: owners("10.77.0.106") and runs("app"), "10.77.0.106")
configure("primitive slow ocf:pacemaker:Dummy params op_sleep=3 state=/run/resource-agents/Dummy-slow.state op start interval=0 timeout=1s")
trouble("a slow start", "slow is not running.*did not (end|complete)", lambda: runs("slow"))
holdfast("--wait=60 --force configure delete g ip app slow")

story("proxies")
everywhere("cat >/etc/haproxy/edge.cfg", HAPROXY)
everywhere("socat TCP-LISTEN:8080,reuseaddr,fork /dev/null >/dev/null 2>&1 & echo $! >/run/taken.pid")
within(30, "another program listens", lambda: everywhere("ss -Hltn src :8080 | grep ."), list(ADDRESS))
configure("primitive edge ocf:holdfast:haproxy params config=/etc/haproxy/edge.cfg op monitor interval=2s\nclone edges edge")
trouble("another program has the port", "edge.*(8080.*socat|socat.*8080)", lambda: len(proxies()) == 2, by_hand="kill $(cat /run/taken.pid)")
everywhere("echo ' nonsense on' >>/etc/haproxy/edge.cfg")
trouble("a broken edit", "edge.*edge.cfg:9.*nonsense", lambda: len(proxies()) == 2, by_hand="sed -i /nonsense/d /etc/haproxy/edge.cfg")
holdfast("--wait=60 resource param edge set config /etc/haproxy/egde.cfg")
trouble("a file that is not there", "edge.*egde.cfg does not exist", lambda: len(proxies()) == 2, "/etc/haproxy/edge.cfg")
