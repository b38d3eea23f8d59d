"""Generates a random pair of configuration files from keepalived's grammar.  The same seed gives the same files.

The files are valid, and a keyword is left out more often than not, so that the defaults are compared too.  They avoid what
has no single result under keepalived, such as members of a sync group that prefer different nodes, and the keywords
that the manual lists as not kept.
"""
import random

from .topology import NODES

INTERFACES = 3
USERS = ("nobody", "daemon", "daemon nogroup", "root")
ARGUMENTS = ("", "", " now", " -p 80", " 'two words'", " a&b", " $HOME", " x;y *")
WEIGHTS = (-60, -25, -3, 3, 25, 60)
HOOKS = ("notify_master", "notify_backup", "notify_fault", "notify_stop", "notify")


def block(head, lines):
    """A line is a text, or a pair of texts for the two nodes.  An empty block is left out."""
    lines = [line for line in lines if line]
    indented = [tuple("    " + each for each in line) if isinstance(line, tuple) else "    " + line for line in lines]
    return [head + " {", *indented, "}"] if lines else []


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.trackable = []  # pairs of the tracking keyword and a name

    def chance(self, percent):
        return self.random.randrange(100) < percent

    def maybe(self, percent, *choices):
        return self.random.choice(choices) if self.chance(percent) else ""

    def numbered(self, percent, keyword, *values):
        return self.maybe(percent, *(f"{keyword} {value}" for value in values))

    def weight(self, percent):
        weight = self.numbered(percent, "weight", *WEIGHTS)
        return weight and weight + self.maybe(15, " reverse")

    def command(self, name):
        return f'"/usr/local/bin/{name}{self.random.choice(ARGUMENTS)}"'

    def global_defs(self):
        account, user = self.maybe(30, "# lab: user keepalived_script"), self.numbered(30, "script_user", *USERS)
        return block("global_defs", [
            self.maybe(40, ("router_id one", "router_id two")), user,
            (account or user) and self.maybe(40, "enable_script_security"), self.numbered(20, "vrrp_version", 2, 3),
            self.numbered(15, "vrrp_garp_master_repeat", 1, 3), self.numbered(10, "vrrp_garp_master_refresh", 30),
            self.maybe(15, "vrrp_skip_check_adv_addr")]) + [account]

    def script(self, name):
        self.trackable.append(("track_script", name))
        return block(f"vrrp_script {name}", [
            f"script {self.command(name)}", self.numbered(60, "interval", 1, 2, 5), self.numbered(25, "timeout", 1, 3),
            self.weight(50), self.numbered(20, "fall", 1, 2), self.numbered(20, "rise", 1, 2), self.numbered(25, "user", *USERS)])

    def file(self, name):
        self.trackable.append(("track_file", name))
        return block(f"{self.random.choice(('track_file', 'vrrp_track_file'))} {name}", [
            f"file /run/{name}", self.numbered(70, "weight", 0, 0, -254, *WEIGHTS), self.maybe(25, "init_file 0")])

    def process(self, name):
        self.trackable.append(("track_process", name))
        return block(f"vrrp_track_process {name}", [f"process {name}", self.weight(50), self.numbered(20, "quorum", 2)])

    def tracking(self, percent, own=None):
        others = [f"eth{number}" for number in range(INTERFACES) if number != own]
        interface = self.maybe(percent // 3, *(f"{name} {self.weight(40)}".strip() for name in others))
        return block("track_interface", [interface]) + self.tracked_items(percent)

    def tracked_items(self, percent):
        lines = []
        for keyword in "track_script", "track_file", "track_process":
            lines += block(keyword, [f"{name} {self.weight(15)}".strip() for kind, name in self.trackable
                                     if kind == keyword and self.chance(percent)])
        return lines

    def hooks(self, name, percent):
        if not self.chance(percent):
            return []
        return [self.maybe(60, f"{hook} {self.command(name)} {self.maybe(20, *USERS)}".strip()) for hook in HOOKS]

    @staticmethod
    def address(version, network, host):
        return f"10.1.{network}.{host}" if version == 4 else f"2001:db8:{network}::{host}"

    def vip(self, version, network, host, may_move):
        elsewhere = may_move and self.chance(20)
        network = (network + 1) % INTERFACES if elsewhere else network
        return (self.address(version, network, host) + self.maybe(70, "/24" if version == 4 else "/64") +
                (f" dev eth{network}" if elsewhere or self.chance(20) else "") +
                (self.maybe(8, f" label eth{network}:{host}") if version == 4 else ""))

    def routes(self, version, network, number):
        gateway, source = self.address(version, network, 254), self.address(version, network, 100 + 10 * number)
        target = f"172.16.{number}.0/24" if version == 4 else f"2001:db8:f{number}::/64"
        shared = "172.17.0.0/16" if version == 4 else "2001:db8:e::/48"
        default = f"{'default' if version == 4 else 'default6'} via {gateway} dev eth{network}"
        return block("virtual_routes", [
            self.maybe(70, f"{target} via {gateway}", f"{target} dev eth{network}", f"blackhole {target}",
                       f"{target} via {gateway} dev eth{network} metric 50", f"{target} via {gateway} dev eth{network} src {source}",
                       f"to {target} gw {gateway} table 7",
                       f"{target} via {self.address(version, 9, 1)} dev eth{network} onlink"),
            self.maybe(25, f"{shared} via {gateway} metric {10 + number}"),
            self.maybe(30, f"{default} table {10 + number}", f"{default} metric {100 + number}")])

    def rules(self, version, network, number):
        source, table = self.address(version, network, 100 + 10 * number), 10 + number
        return block("virtual_rules", [
            self.random.choice((f"from {source} table {table}", f"from {source} lookup {table} priority {1000 + number}",
                                f"to {self.address(version, 8, 1)} table {table} priority {2000 + number}"))])

    def election(self):
        high, gap = self.random.choice((100, 101, 150, 200)), self.random.choice((1, 10, 50))
        order = 1 if self.chance(75) else -1
        priorities = (f"priority {high}", f"priority {high - gap}")[::order]
        preemption = self.maybe(35, "nopreempt", "nopreempt", "preempt_delay 2")
        states = self.maybe(70, "state BACKUP") if preemption else self.maybe(70, ("state MASTER", "state BACKUP")[::order], "state BACKUP")
        return [states, priorities, preemption]

    def instance(self, number, election, tracking):
        name, network, version = f"VI_{number}", self.random.randrange(INTERFACES), 6 if self.chance(20) else 4
        hosts, vmac = [100 + 10 * number + each for each in range(3)], self.maybe(12, "use_vmac")
        lines = [f"interface eth{network}", f"virtual_router_id {50 + number}", *election, self.numbered(50, "advert_int", 1, 2), vmac,
                 self.numbered(10, "garp_master_delay", 0, 1, 10)]
        if not vmac and version == 4 and self.chance(20):
            ends = [self.address(version, network, host) for host in (1, 2)]
            lines += [tuple(f"unicast_src_ip {end}" for end in ends), *block("unicast_peer", [tuple(reversed(ends))])]
        if version == 4 and self.chance(30):
            lines += block("authentication", ["auth_type PASS", "auth_pass secret"])
        lines += block("virtual_ipaddress", [self.vip(version, network, hosts[0], False),
                                             self.maybe(30, self.vip(version, network, hosts[1], True))])
        excluded = self.random.choice((version, version) if vmac else (4, 6))  # See `vmac-family`.
        lines += block("virtual_ipaddress_excluded", [self.maybe(12, self.vip(excluded, network, hosts[2], True))])
        lines += self.routes(version, network, number) if self.chance(35) else []
        lines += self.rules(version, network, number) if self.chance(20) else []
        return block(f"vrrp_instance {name}", lines + (self.tracking(60, network) if tracking is None else tracking) + self.hooks(name, 45))

    def configuration(self):
        lines = self.global_defs()
        for percent, kind, name in (60, self.script, "alive"), (15, self.script, "ready"), (20, self.file, "drain"), (15, self.process, "worker"):
            lines += kind(name) if self.chance(percent) else []
        count = self.random.choice((1, 1, 2, 2, 3))
        grouped, election, shared = count > 1 and self.chance(60), self.election(), None
        if grouped:
            tracking, weighs = self.tracking(25), self.maybe(20, "sync_group_tracking_weight")
            lines += block("vrrp_sync_group VG", block("group", ["VI_1", "VI_2"]) + tracking + self.hooks("VG", 50) + [weighs])
            # keepalived never starts a group that tracks the same script as one of its members.
            self.trackable = [(kind, name) for kind, name in self.trackable if not any(name in line for line in tracking)]
            if weighs or ("track_process", "worker") in self.trackable:  # A weight must apply to all members: see `group-weight`.
                shared = self.tracked_items(60)
        for number in range(1, count + 1):
            member = grouped and number <= 2
            lines += self.instance(number, election if member else self.election(), shared if member else None)
        if grouped:
            # keepalived discards weights in a sync group, and then applies `reverse` to some changes of an interface only.
            lines = [line.removesuffix(" reverse") if isinstance(line, str) and line.lstrip().startswith("eth") else line for line in lines]
        return lines


def generate(seed):
    """The texts of the two nodes' files."""
    lines = Generator(seed).configuration()
    return ["".join((line[index] if isinstance(line, tuple) else line) + "\n" for line in lines) for index in range(len(NODES))]
