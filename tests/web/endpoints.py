"""endpoints.py - tests service discovery while servers die, the answering node dies, and the network splits.

`shop' is checked every 0.5 s with a timeout of 1 s.  The limits here allow for a busy machine; load.py measures
times."""
import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from common import ADDRESS, ONE, PATIENCE, TWO, VIP, ask, check, equal, holdfast, lab, on, server_refuses, story, within

NODES = "--from https://10.77.0.1:7480,https://10.77.0.2:7480 --ca /root/nodes.crt"
CHECK = 5


def listed(service="shop", node="n1"):
    def look():
        answer = ask("/endpoints/" + service, node).json
        return [each["address"] for each in answer["endpoints"]] + ["old"] * answer["old"]
    return look


def dig(question, address=ADDRESS["n1"]):
    return subprocess.run(f"dig -r @{address} -p 7453 +noall +answer {question}".split(), capture_output=True, text=True).stdout


def by_dns():
    return sorted(dig("+short shop.holdfast.internal").split())


def watched():
    return re.findall(r"server ([\d.]+):80 ", on("client", "cat /root/upstream").stdout)


story("the list")
holdfast("web zone east 10.77.0.0/24")
holdfast(f"web zone west {TWO}")
both = [{"address": ONE, "port": 80, "weight": 3, "zone": "east"}, {"address": TWO, "port": 80, "weight": 1, "zone": "west"}]
for node in ADDRESS:
    within(30, f"an IPVS service with weights and zones, at {node}", lambda: ask("/endpoints/shop", node).json, {"service": "shop", "old": False, "endpoints": both})
within(30, "a backend of HAProxy", listed("servers"), [ONE, TWO])
etag = ask("/endpoints/shop").getheader("ETag")
equal("the ETag holds at the other node", 304, ask("/endpoints/shop?wait=1", "n2", If_None_Match=etag).status)
equal("the command, on a node", f"{ONE}:80 3 east\n{TWO}:80 1 west\n", holdfast("endpoints shop"))
equal("A records", [ONE, TWO], by_dns())
check("SRV with weight and a TTL of 1 s, also by TCP", re.search(r"\s1\s+IN\s+SRV\s+0 3 80 0a4d00dd.addr.holdfast.internal", dig("+tcp _http._tcp.shop.holdfast.internal SRV")))
equal("its target; asked at the VIP", ONE, dig("+short 0a4d00dd.addr.holdfast.internal", VIP).strip())

story("a server dies")
on("client", "cat >/root/nginx.conf", "pid /run/nginx.pid; error_log /dev/null; events {} http { access_log off; upstream shop { include /root/upstream; }"
   "server { listen 127.0.0.1:8000; location / { proxy_pass http://shop; proxy_next_upstream off; } } }")
on("client", f"holdfast endpoints shop {NODES} --format nginx --file /root/upstream && nginx -c /root/nginx.conf >/dev/null 2>&1")
on("client", f"setsid holdfast endpoints --watch shop {NODES} --format nginx --file /root/upstream --exec 'cat >>/root/all; nginx -c /root/nginx.conf -s reload' </dev/null >/root/said 2>&1 &")
through_nginx = lambda: set(on("client", "for i in 1 2 3 4 5 6 7 8; do curl -sm 5 http://127.0.0.1:8000/; echo; done").stdout.split())
within(20, "a client's own nginx goes to both", through_nginx, {ONE, TWO})
waiting = ThreadPoolExecutor().submit(ask, "/endpoints/shop?wait=100", If_None_Match=etag)
time.sleep(2)
check("a long poll waits", not waiting.done())
server_refuses(ONE)
equal("and gets the new list", both[1:], waiting.result(CHECK * PATIENCE).json["endpoints"])
equal("DNS has it", [TWO], by_dns())
within(CHECK, "nginx goes to the other one alone", through_nginx, {TWO})
within(20, "HAProxy's list follows its own check", listed("servers"), [TWO])
server_refuses(ONE, False)
within(CHECK, "it is back", watched, [ONE, TWO])

story("a checker that is blind")
on("n1", "nft -f -", f"table inet blind {{ chain out {{ type filter hook output priority 0; ip daddr {{ {ONE}, {TWO} }} drop; }}; }}")
within(20, "n1 sees no server", lambda: holdfast("ipvs status").count(" down "), 2)
within(20, "and answers with what n2 sees", listed(), [ONE, TWO])
lab("cut", "n1", "n2")
lab("cut", "n1", "arb")
within(30, "cut off from that, too: the last good list, marked as old", listed(), [ONE, TWO, "old"])
equal("DNS is not empty", [ONE, TWO], by_dns())
within(60, "n2 goes on", listed(node="n2"), [ONE, TWO])
server_refuses(TWO)
within(CHECK, "the watcher follows the node that sees", watched, [ONE])
server_refuses(TWO, False)
on("n1", "nft delete table inet blind")
lab("heal")
within(120, "n1 checks again", lambda: holdfast("ipvs status").count(" up "), 2)

story("a node that runs no balancer, and one that dies")
holdfast("--wait=90 node standby n1")
server_refuses(ONE)
within(20, "a node in standby answers for the cluster", listed(), [TWO])
holdfast("--wait=90 node online n1")
server_refuses(ONE, False)
within(20, "both servers again", watched, [ONE, TWO])
lab("off", "n2")
server_refuses(ONE)
within(CHECK, "the watcher does not wait for a node that has lost its power", watched, [TWO])
check("it never had an empty list", " down;" not in on("client", "cat /root/all").stdout)

story("what is true is said")
server_refuses(TWO)
within(CHECK, "servers that all refuse are an empty list", listed(), [])
holdfast("--force configure delete shop shop-clone")
within(90, "a deleted service is gone", lambda: ask("/endpoints/shop").status, 404)
