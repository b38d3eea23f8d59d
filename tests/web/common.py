"""common.py - what the parts of tests/web/run share: claims as tests/lib.sh prints them, the lab, and HTTP."""
import http.client, json, os, re, socket, ssl, subprocess, time, urllib.parse

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PATIENCE = int(os.environ.get("HOLDFAST_PATIENCE", 1))
ADDRESS = {"n1": "10.77.0.1", "n2": "10.77.0.2"}
VIP, ONE, TWO = "10.77.0.100", "10.77.0.221", "10.77.0.222"
TLS = ssl.create_default_context(cafile=os.environ["WEB_CA"])


def story(text):
    print("---", text)


def check(claim, holds, seen=""):
    print(f"ok      {claim}" if holds else f"FAILED  {claim}\n        | {str(seen)[:1500]}")


def equal(claim, expected, got):
    check(claim, expected == got, f"expected {expected!r}, got {got!r}")


def within(seconds, claim, look, wanted=bool):
    """Waits until the result of look() matches a predicate, a regular expression or a value."""
    end = time.monotonic() + seconds * PATIENCE
    while True:
        try:
            seen = look()
            good = wanted(seen) if callable(wanted) else re.search(wanted, seen, re.S) if isinstance(wanted, str) else seen == wanted
        except Exception as error:
            seen, good = repr(error), False
        if good or time.monotonic() > end:
            check(claim, good, seen)
            return seen
        time.sleep(0.3)


def lab(*words, text=""):
    return subprocess.run(["lab", *words], input=text, capture_output=True, text=True, timeout=200)


def on(node, command, text=""):
    return lab("exec", node, "sh", "-c", command, text=text)


def holdfast(command, node="n1"):
    return on(node, "holdfast " + command).stdout


def owners(address=VIP):
    return [node for node in ADDRESS if f" {address}/" in on(node, "ip -br address").stdout]


def server_refuses(address, refuses=True):
    on("client", f"{'touch' if refuses else 'rm -f'} /root/dead/{address}")


def power_on(node):
    """These machines have no systemd to start holdfast-webd."""
    lab("on", node)
    on(node, "setsid holdfast-webd </dev/null >/dev/null 2>&1 &")
    within(90, f"{node} is back", lambda: holdfast("status", node), r"with quorum.*Online: \[ n1 n2 \]")


def connect(node="n1"):
    return TLS.wrap_socket(socket.create_connection((ADDRESS[node], 7480), 60), server_hostname=ADDRESS[node])


def ask(path, node="n1", method=None, body=None, token=None, **headers):
    """Returns a response with .text and, for JSON, .json.  A dictionary as body is sent as a form."""
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    if token:
        headers["Authorization"] = "Bearer " + token
    if isinstance(body, dict):
        body, headers["Content-Type"] = urllib.parse.urlencode(body), "application/x-www-form-urlencoded"
    connection = http.client.HTTPSConnection(ADDRESS[node], 7480, timeout=150, context=TLS)
    connection.request(method or ("GET" if body is None else "POST"), path, body, headers)
    response = connection.getresponse()
    response.text = response.read().decode()
    response.json = json.loads(response.text) if response.text and response.getheader("Content-Type") == "application/json" else None
    connection.close()
    return response
