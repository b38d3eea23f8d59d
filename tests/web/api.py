"""api.py - tests the API against its OpenAPI description, with permissions and invalid requests."""
import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

import jsonschema

from common import ADDRESS, ONE, TOP, VIP, ask, check, connect, equal, holdfast, on, owners, story, within

SPEC = ask("/api/v1/openapi.json").json
asked = set()


def described(path, expected=200, method="GET", template=None, **more):
    """Sends a request and validates the response against the OpenAPI file."""
    template = template or path.split("?")[0]
    response = ask(path, method=method, **more)
    responses = SPEC["paths"][template][method.lower()]["responses"]
    told = responses.get(str(response.status)) or responses["default"]
    told = SPEC["components"]["responses"][told["$ref"].split("/")[-1]] if "$ref" in told else told
    schema = {**told["content"][response.getheader("Content-Type").split(";")[0]]["schema"], "components": SPEC["components"]}
    errors = [e.message for e in jsonschema.Draft202012Validator(schema).iter_errors(response.text if response.json is None else response.json)]
    check(f"{method} {path}: {expected}, as described", response.status == expected and not errors, (response.status, errors, response.text))
    asked.add((template, method.lower()))
    return response


def session(user, password=None):
    response = ask("/login", body={"user": user, "password": password or f"{user} & co", "next": "//elsewhere.example/"})
    return response, (response.getheader("Set-Cookie") or "").split(";")[0]


def proof(cookie):
    return re.search(r"name=proof value='(\w+)'", ask("/", Cookie=cookie).text)[1]


def in_standby():
    return "standby" in holdfast("node show n2")


def raw(request):
    with connect() as connection:
        connection.sendall(request)
        return connection.recv(12).decode()[9:]


def trickle():
    """Returns how many seconds the server tolerates a client that sends one byte per second."""
    with connect() as connection:
        connection.sendall(b"GET / HTTP/1.1\r\nHost: n1\r\nSlow: ")
        for second in range(60):
            try:
                connection.sendall(b"x")
            except OSError:
                return second
            time.sleep(1)
    return 60


pool = ThreadPoolExecutor(150)
slow = pool.submit(trickle)

story("the processes")
equal("the one that has the network is no root, and not in haclient", "holdfast-web holdfast-web",
      " ".join(on("n1", r"ps -o user:20=,supgrp:40= -p $(ss -Hltnp 'sport = 7480' | grep -oP 'pid=\K\d+')").stdout.split()))
check("without TLS there is no answer", on("client", "curl -sm 5 http://10.77.0.1:7480/").returncode != 0)

story("each path answers as it is described")
operate, read, brief = (holdfast(f"web token {words}").strip() for words in ("deploy operate", "watch read --for 90d", "brief read --for 1s"))
within(30, "there are endpoints", lambda: ask("/endpoints/shop").status, 200)
within(60, "the health route has the command's findings", lambda: ask("/api/v1/health").json["findings"] == json.loads(holdfast("--json status"))["findings"])
verdict = described("/api/v1/health", token=read).json["verdict"]
described("/api/v1/cluster/health", 200 if verdict == "healthy" else 500, token=read)
for path in "status explain?resource=db simulate?node-fail=n1 cluster/status resource/locate?resource=vip fence/history history/story ipvs/status haproxy/status".split():
    described("/api/v1/" + path, token=read)
within(20, "it is the JSON of the command", lambda: ask("/api/v1/explain?resource=db").json == json.loads(holdfast("--json explain db")))
names = lambda text: re.findall(r"^# TYPE .*", text, re.M)
described("/metrics")
within(30, "and its metrics", lambda: (names(holdfast("metrics")), names(ask("/metrics").text)), lambda both: both[0] == both[1] != [])
described("/endpoints")
described("/endpoints/shop", template="/endpoints/{service}")
described("/endpoints/none", 404, template="/endpoints/{service}")
there = lambda node: on(node, "test -e /run/resource-agents/Dummy-db.state").returncode == 0
for action, look, wanted in [
    ("resource/move?resource=db&node=n2", lambda: there("n2"), True),
    ("resource/clear?resource=db", lambda: "cli-prefer" in holdfast("configure show"), False),
    ("node/standby?node=n2", lambda: there("n1") and not there("n2"), True),
    ("node/online?node=n2", in_standby, False),
    ("node/maintenance?node=n2&for=2h", lambda: holdfast("status"), "n2 is in maintenance until"),
    ("node/ready?node=n2", lambda: "maintenance" in holdfast("node show n2"), False),
    ("resource/cleanup?resource=db", lambda: there("n1"), True),
    (f"ipvs/drain?resource=shop&server={ONE}:80", lambda: holdfast("ipvs status"), "draining"),
    (f"ipvs/ready?resource=shop&server={ONE}:80", lambda: "draining" in holdfast("ipvs status"), False),
    (f"haproxy/drain?resource=haproxy&server=servers/{ONE}:80", lambda: holdfast("haproxy status"), "DRAIN"),
    (f"haproxy/ready?resource=haproxy&server=servers/{ONE}:80", lambda: "DRAIN" in holdfast("haproxy status"), False),
]:
    before = holdfast("configure show")
    preview = described("/api/v1/" + action, token=operate, node="n2")
    check("  which foresees it, and changes nothing", holdfast("configure show") == before and "simulation failed" not in preview.text, preview.text)
    described("/api/v1/" + action, method="POST", token=operate, node="n2")
    within(60, "  and it is so", look, wanted)
equal("all that is described was asked", {(p, m) for p, item in SPEC["paths"].items() for m in item if m != "parameters"}, asked)
served = re.findall(r'^    \{"([a-z/]+)",', open(TOP + "/web/core/commands.c").read(), re.M)
equal("all that is served is described", ["metrics"], [path for path in served if "/api/v1/" + path not in SPEC["paths"]])

within(30, "an answer does not wait for the daemon's next second",
       lambda: (time.monotonic(), ask("/api/v1/cluster/status"), ask("/api/v1/cluster/status"), time.monotonic()), lambda seen: seen[3] - seen[0] < 0.95)

story("tokens")
STANDBY = "/api/v1/node/standby?node=n2"
described(STANDBY, 401, "POST")
described(STANDBY, 403, "POST", token=read)
check("one that has ended says so", "has expired" in described("/api/v1/status", 401, token=brief).text)
holdfast("web revoke watch")
described("/api/v1/status", 401, token=read, node="n2")
check("the cluster keeps none", operate not in holdfast("configure show xml") + holdfast("history story"))
equal("parameters may come as JSON", 200, ask("/api/v1/node/online", body='{"node": "n2"}', token=operate, Content_Type="application/json").status)

story("logins, and other sites")
equal("who is not in haclient is refused", 403, session("otto")[0].status)
response, anna = session("anna")
equal("a login leads to no other site", "/", response.getheader("Location"))
check("its cookie is for this site alone", "HttpOnly; SameSite=Strict; Secure" in response.getheader("Set-Cookie"))
form = {"node": "n2", "proof": proof(anna)}
equal("a form from another origin", 403, ask("/do/node/standby", body=form, Cookie=anna, Origin="https://elsewhere.example").status)
equal("from another port of this host", 403, ask("/do/node/standby", body=form, Cookie=anna, Sec_Fetch_Site="same-site").status)
equal("a form without the proof", 400, ask("/do/node/standby", body={"node": "n2"}, Cookie=anna).status)
equal("a cookie does nothing at the API", 401, ask(STANDBY, method="POST", Cookie=anna).status)
equal("another site's name for this address", 421, ask("/api/v1/status", Host="elsewhere.example:7480").status)
ask("/logout", body={"proof": form["proof"]}, Cookie=anna)
check("a session that was ended", "session has ended" in ask("/do/node/standby", body=form, Cookie=anna).text)
equal("its stream of events says so, and ends", "event: login\ndata: \n\n", ask("/events", Cookie=anna).text[:21])
check("none of them did anything", not in_standby())

story("ACLs")
on("n1", "holdfast configure load update -", "role viewer read cib deny params:shop\nacl_target rita viewer\nrole admin write cib\nacl_target anna admin\nproperty enable-acl=true\n")
described("/api/v1/status", 401)
rita, anna = session("rita")[1], session("anna")[1]
page = within(30, "who may read has the page", lambda: ask("/", Cookie=rita).text, "has the address.*HAProxy · 2 of 2")
within(30, "and no alarm for what only root may ask", lambda: ask("/", Cookie=rita).text, lambda shown: f"is {verdict}</h1>" in shown and "only root" not in shown)
check("without the servers of what is hidden", "IPVS ·" not in page and "10.77.0.101" not in page + ask("/api/v1/ipvs/status", Cookie=rita).text)
equal("and may not act", (403, False), (ask("/do/node/standby", body={"node": "n2", "proof": proof(rita)}, Cookie=rita).status, in_standby()))
equal("who may write does", (303, True), (ask("/do/node/standby", body={"node": "n2", "proof": proof(anna)}, Cookie=anna).status, in_standby()))
holdfast("configure property enable-acl=false")
holdfast("--wait=90 node online n2")

story("requests that are no good")
equal("3 KB of other programs' cookies are fine", 200, ask("/", Cookie="other=" + "x" * 3000).status)
equal("a head that is too long", "431", raw(b"GET / HTTP/1.1\r\nHost: n1\r\nLong: " + b"x" * 15000 + b"\r\n\r\n"))
equal("a path that is too long", "414", raw(b"GET /" + b"x" * 15000 + b" HTTP/1.1\r\n\r\n"))
equal("a body that is too long, before it is sent", "413", raw(b"POST /login HTTP/1.1\r\nHost: n1\r\nContent-Length: 999999999\r\n\r\n"))
equal("one without an end", "411", raw(b"POST /login HTTP/1.1\r\nHost: n1\r\nTransfer-Encoding: chunked\r\n\r\n"))
equal("one that is compressed", "415", raw(b"POST /login HTTP/1.1\r\nHost: n1\r\nContent-Length: 9\r\nContent-Type: application/json\r\nContent-Encoding: gzip\r\n\r\n"))
equal("no host", "400", raw(b"GET / HTTP/1.1\r\n\r\n"))
equal("other methods", [405] * 4, [ask("/api/v1/status", method=method).status for method in ("DELETE", "PUT", "OPTIONS", "POST")])
equal("other files", [404] * 3, [ask(path).status for path in ("/../../etc/passwd", "/api/v1/configure/erase", "/page.css/../icon.svg")])
for query in "resource=%ff", "resource=db%00x", "resource=db&resource=vip", "resource=--file=/etc/passwd", "resource=db%20vip", "resource=db&more=1", "":
    described("/api/v1/explain?" + query, 400)
check("a request that trickles is cut off", 5 <= slow.result() < 60, slow.result())
crowd = [connect() for _ in range(100)]
for connection in crowd:
    connection.sendall(b"GET /api/v1/history/story HTTP/1.1\r\nHost: n1\r\n\r")
for connection in crowd:
    connection.sendall(b"\n")
statuses = [connection.recv(12).decode()[9:] for connection in crowd]
check("of too many at once some are served, and the others told to come again", {"200", "429"} <= set(statuses), statuses)
check("guessing passwords is slowed down", 429 in pool.map(lambda _: session("anna", "guess")[0].status, range(15)))
within(20, "it serves on", lambda: ask("/api/v1/status").status, 200)

story("its death, and other ways to switch it on")
before = owners()
on("n1", "pkill -KILL -u holdfast-web")
within(20, "nothing of it stays", lambda: on("n1", "pgrep -r R,S,D -x holdfast-webd").stdout, "^$")
equal("the cluster goes on", (before, 0), (owners(), on("client", f"curl -fsm 5 http://{VIP}/").returncode))
check("status names it", "n1: holdfast-webd is not running" in holdfast("web status"))
within(30, "plain 'on' is for localhost", lambda: holdfast("web on"), "n1: http://127.0.0.1:7480/")
within(30, "where it needs no TLS and no login", lambda: on("n1", f"curl -sb other={'x' * 4000} http://localhost:7480/").stdout, "has the address")
equal("and nobody else gets in", 7, on("client", "curl -sm 5 http://10.77.0.1:7480/").returncode)
check("a port that is taken is named", "port 7433: Address already in use" in holdfast("web on --port 7433"))
check("so is a certificate that is missing", "/root/own.crt" in holdfast("web on --listen all --certificate /root/own.crt --key /root/own.key"))
within(20, "it goes on as before", lambda: on("n1", "curl -fs http://localhost:7480/").returncode, 0)
for node in ADDRESS:
    on(node, "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ha.example -keyout /root/own.key -out /root/own.crt")
holdfast("web on --listen all --name ha.example --certificate /root/own.crt --key /root/own.key")
within(20, "with a certificate and a name that are given; looking needs a login then",
       lambda: on("n1", "curl -s --cacert /root/own.crt --resolve ha.example:7480:10.77.0.1 https://ha.example:7480/").stdout, "requires a login")
equal("off", "n1: off\nn2: off\n", holdfast("web off"))
within(20, "leaves no process", lambda: on("n2", "pgrep -r R,S,D -x holdfast-webd").stdout, "^$")
holdfast("web on --listen all --public")
within(20, "on again, with the certificate of before", lambda: ask("/").status, 200)
