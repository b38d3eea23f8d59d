"""balancer.py FILE... - the part of tests/compare/balancer that runs in the virtual machine.

Prints one line for each comparison: the verdict, the claim and the difference, separated by tabs.

Each file gets stand-ins for its scripts, and intervals of one second so that the comparison takes seconds.
"""
import contextlib
import ipaddress
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
import xml.etree.ElementTree as ElementTree

from balancer_site import CLIENTS, HERE, Site, family_of, split_endpoint

patience = 15 * int(os.environ.get("HOLDFAST_PATIENCE", "1"))
EMPTY_CIB = ('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>'
             '<resources/><constraints/></configuration><status/></cib>')
STAND_IN = '#!/bin/bash\necho "${0##*/} uid=$UID $*" >>"${0%/*}/log"\n[[ $0 != */misc_path || ! -e ${0%/*}/fail ]]\n'
SCRIPTS = "misc_path", "notify_up", "notify_down", "quorum_up", "quorum_down"
# With the other schedulers, the choice depends on the order in which the servers entered the table.
SPREADING = "rr", "wrr", "lc", "wlc", "sed", "nq"
with open(HERE + "/from-keepalived.md") as manual:
    INTENDED = set(re.findall(r"(?m)^\| `([a-z-]+)` \|", manual.read()))  # the keys of "What is different"


def prepare(path, directory):
    """Writes the file as it is run, and its stand-in scripts."""
    os.makedirs(directory)
    with open(path, encoding="latin-1") as file:
        text = file.read()
    text = re.sub(r"(?m)^(\s*(?:delay_loop|delay_before_retry|warmup))\s+\d\S*", r"\1 1", text)
    text = re.sub(r"(?m)^(\s*virtual_server\s[^{}#!]*\{)", r"\1\ndelay_loop 1\n", text)
    text = re.sub(r"(?m)^(\s*MISC_CHECK\s*\{)", r"\1\nmisc_timeout 10\n", text)  # or it would be the short interval
    text = re.sub(r'(?m)^(\s*(%s)\s+"?)[^\s"]+' % "|".join(SCRIPTS), r"\1%s/\2" % directory, text)
    for name, content, mode in *((name, STAND_IN, 0o755) for name in SCRIPTS), ("log", "", 0o666), ("keepalived.conf", text, 0o644):
        with open(os.path.join(directory, name), "w", encoding="latin-1") as file:
            file.write(content)
        os.chmod(file.name, mode)


def imported(directory):
    """The parameters of each IPVS resource that the import makes."""
    cib = directory + "/cib.xml"
    with open(cib, "w") as file:
        file.write(EMPTY_CIB)
    done = subprocess.run(["holdfast", "--force", "import", directory + "/keepalived.conf", "--apply"], env={**os.environ, "CIB_file": cib},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    print(done.stderr, end="", file=sys.stderr)  # if nothing was imported, keepalived's table has to be empty, too
    return {primitive.get("id"): {pair.get("name"): pair.get("value") for pair in primitive.iterfind("instance_attributes/nvpair")}
            for primitive in ElementTree.parse(cib).iterfind(".//primitive[@type='IPVS']")}


def entrances(resource):
    """The address, port and protocol of each way into a service.  A range is represented by its first address."""
    for word in resource["service"].split(" also "):
        if not word.startswith("mark"):
            endpoint, _, protocol = word.partition("/")
            address, ports = split_endpoint(endpoint)
            yield address.split("-")[0], int(ports or 80), protocol or "tcp"


def machines(resources):
    """The addresses of the services, those of the servers, and every port that one of them uses."""
    services, servers, ports = {}, {}, {80}
    for resource in resources.values():
        for address, port, _ in entrances(resource):
            services[address] = ports.add(port)
        text = " ".join(resource.get(name, "") for name in ("real_servers", "sorry_server", "check"))
        ports.update(map(int, re.findall(r"\bport (\d+)", text)))
        for word in shlex.split(text):
            address, port = split_endpoint(word.rstrip(","))
            with contextlib.suppress(ValueError):
                if not ipaddress.ip_address(address).is_loopback:
                    servers[address] = ports.add(int(port or 80))
    return list(services), list(servers), ports


class Side:
    """One of the two directors, and what can be observed of it."""

    def __init__(self, name, directory, resources):
        self.site, self.directory, self.resources = Site(name, *machines(resources)), directory, resources

    def table(self):
        """Each service with its options and the servers that get clients."""
        services = {}
        for line in self.site.run("ipvsadm", "-Sn").stdout.splitlines():
            if "dead-server" in INTENDED:
                line = re.sub(r" -b$", "", re.sub(r"[sm]h-fallback,?", "", line).rstrip(", "))
            action, kind, address, rest = line.split(None, 3)
            key = kind + " " + address + (" -6" if " -6" in line else "")
            if action == "-A":
                services[key] = [rest]
            elif "dead-server" not in INTENDED or not re.search(r"-w 0\b", rest):
                services[key].append(rest)
        return {key: (rows[0], *sorted(rows[1:])) for key, rows in services.items()}

    def comparable_table(self):
        """A group of addresses is one service with a firewall mark in Holdfast, so only the servers are compared there."""
        grouped = any(re.search(r" also |-", resource["service"]) for resource in self.resources.values())
        if not grouped or "service-group" not in INTENDED:
            return self.table()
        return {re.sub(r":\d+ ", " ", row) for rows in self.table().values() for row in rows[1:]}

    def clients(self):
        seen, table = {}, self.table()
        for resource in self.resources.values():
            for address, port, protocol in entrances(resource):
                if protocol == "sctp":
                    continue
                answered, reached = self.site.visit(address, port, protocol)
                weights = sum(int(w) for rows in table.values() for w in re.findall(r"-w (\d+)", " ".join(rows)))
                exact = resource["scheduler"] in SPREADING and "persist" not in resource["options"] and weights <= len(CLIENTS[family_of(address)])
                usable = {split_endpoint(row.split()[1])[0] for rows in table.values() for row in rows[1:]}
                stray = {server for server in reached if split_endpoint(server)[0] not in usable}
                seen[address, port, protocol] = answered, sorted(reached if exact else stray)
        return seen

    def scripts(self):
        """The scripts that ran since forget_scripts: each distinct check once, and every notification."""
        with open(self.directory + "/log") as file:
            lines = file.read().splitlines()
        checks = {line for line in lines if line.startswith("misc_path")}
        return sorted([*checks, *(line for line in lines if line not in checks)])

    def forget_scripts(self):
        os.truncate(self.directory + "/log", 0)


class Keepalived(Side):
    def start(self):
        if "persistent-clients" in INTENDED:
            self.site.set("director", "ipv4/vs/expire_quiescent_template=1")
        with self.site.inside("director"):
            self.process = subprocess.Popen(["keepalived", "--dont-fork", "--check", "--use-file", self.directory + "/keepalived.conf"])

    def reload(self):
        self.process.send_signal(signal.SIGHUP)

    def stop(self):
        self.process.terminate()
        self.process.wait()


class Holdfast(Side):
    def agent(self, action):
        for name, parameters in self.resources.items():
            environment = {**os.environ, "OCF_ROOT": "/usr/lib/ocf", "HOLDFAST_AGENT_LIB": HERE, "OCF_RESOURCE_INSTANCE": name,
                           **{"OCF_RESKEY_" + key: value for key, value in parameters.items()}}
            with self.site.inside("director"):
                subprocess.run(["sh", HERE + "/IPVS", action], env=environment)

    def start(self):
        self.agent("start")

    def reload(self):
        self.agent("reload")

    def stop(self):
        self.agent("stop")


def wait_until_steady(side):
    """keepalived is the oracle, so nothing tells when it has finished reacting, except that its table stays the same."""
    with open(side.directory + "/keepalived.conf", encoding="latin-1") as file:
        retries = max(map(int, re.findall(r"(?m)^\s*(?:nb_get_)?retry\s+(\d+)", file.read())), default=0)
    quiet, table, since = 2.5 + max(retries, 3), None, 0
    for _ in range(120):
        if (now := side.table()) != table:
            table, since = now, time.monotonic()
        if time.monotonic() - since > quiet:
            return
        time.sleep(0.5)


def agree(claim, sides, observe):
    global patience
    deadline = time.monotonic() + patience
    while (theirs := observe(sides[0])) != (ours := observe(sides[1])) and time.monotonic() < deadline:
        time.sleep(0.5)
    if theirs != ours:
        patience = 3  # the run has failed, and further differences are likely
        status = sides[1].site.run("holdfast-checkd", "status").stdout.splitlines()
        print("FAILED", claim, "keepalived: %s" % theirs, "Holdfast:   %s" % ours, *status, sep="\t", flush=True)
    else:
        print("ok", claim, sep="\t", flush=True)


def events(resources):
    """The name of each event, and what it does to one side."""
    servers = list(dict.fromkeys(
        address for resource in resources.values() for server in resource["real_servers"].split(", ")
        if (address := split_endpoint(server.split()[0])[0]) in machines(resources)[1]))

    def each(addresses, action):
        return lambda side: [getattr(side.site.servers[address], action)() for address in addresses]

    yield "the start", lambda side: side.start()
    yield "one server dies", each(servers[:1], "stop")
    yield "a reload", lambda side: side.reload()
    yield "all servers die", each(servers[1:], "stop")
    yield "the servers recover", each(servers, "start")
    if "misc_path" in str(resources):
        yield "the check scripts fail", lambda side: open(side.directory + "/fail", "w").close()
        yield "the check scripts recover", lambda side: os.remove(side.directory + "/fail")


def compare(path):
    name = os.path.basename(path)
    for side in "keepalived", "holdfast":
        shutil.rmtree("/run/compare/" + side, ignore_errors=True)
        prepare(path, "/run/compare/" + side)
    report = subprocess.run(["holdfast", "import", path], capture_output=True, text=True, errors="replace").stdout
    if "broken-check" in INTENDED and "the check always fails in keepalived" in report:
        print("ok", name + ": the import reports a check that cannot succeed under keepalived (broken-check)", sep="\t", flush=True)
        return
    resources = imported("/run/compare/holdfast")
    sides = Keepalived("k", "/run/compare/keepalived", resources), Holdfast("h", "/run/compare/holdfast", resources)
    for event, apply in events(resources):
        for side in sides:
            side.forget_scripts()
            apply(side)
        wait_until_steady(sides[0])
        agree("%s, %s: the same table" % (name, event), sides, Side.comparable_table)
        agree("%s, %s: clients reach the same servers" % (name, event), sides, Side.clients)
        first = ("quorum_up", "notify_up") if event == "the start" and "first-quorum" in INTENDED else ()
        agree("%s, %s: the same scripts ran" % (name, event), sides,
              lambda side: [line for line in side.scripts() if not line.startswith(first)])
    for side in sides:
        side.stop()
    agree("%s: the same table remains after the stop" % name, sides, Side.table)
    for side in sides:
        side.site.close()


if __name__ == "__main__":
    with open("/proc/sys/kernel/printk", "w") as console:
        console.write("1")
    os.environ["PATH"] = HERE + ":" + os.environ["PATH"]
    for argument in sys.argv[1:]:
        compare(argument)
