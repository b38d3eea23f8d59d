"""Derives the networks that a configuration needs: one for each interface that it names, with two nodes and a host in it.

Comments in the file can add to that:

    # lab: ip route add default via 192.0.2.254     runs on both nodes whenever their interfaces come up
    # lab: sysctl net.ipv4.conf.all.rp_filter=1     is set on both nodes
    # lab: user keepalived_script                   both nodes have this account
    # lab: unnumbered eth2                          the nodes have no address on this interface
"""
import ipaddress
import re

NODES = ("n1", "n2")
HOST = "host"
UNOBSERVED = "169.254.77."  # the prefix of addresses that are not compared
ADDRESS_BLOCKS = ("virtual_ipaddress", "virtual_ipaddress_excluded")
ROUTE_BLOCKS = ("virtual_routes", "static_routes")


def address_of(word):
    try:
        return ipaddress.ip_interface(word or "")
    except ValueError:
        return None


def instance_addresses(instance):
    """Pairs of an address and the name of its interface."""
    for entry in instance.entries(*ADDRESS_BLOCKS):
        if address_of(entry.keyword):
            yield address_of(entry.keyword), entry.after("dev") or instance.value("interface")


class Network:
    def __init__(self, name, index):
        self.name, self.index = name, index
        self.subnets, self.vips = [], []
        self.addresses = {machine: [] for machine in (*NODES, HOST)}

    def mac(self, machine):
        return f"02:00:00:01:{self.index:02x}:{(*NODES, HOST).index(machine) + 1:02x}"

    def subnet_of(self, address):
        """The subnet that contains the address.  It is added if there is none."""
        for subnet in self.subnets:
            if address.ip in subnet:
                return subnet
        small = address.network.num_addresses < 8
        self.subnets.append(address.network.supernet(new_prefix=24 if address.version == 4 else 64) if small else address.network)
        return self.subnets[-1]

    def assign(self, machine, address):
        assigned = ipaddress.ip_interface((address.ip, self.subnet_of(address).prefixlen))
        if assigned not in self.addresses[machine]:
            self.addresses[machine].append(assigned)

    def fill(self, reserved):
        """Gives each machine an address in each subnet."""
        for subnet in self.subnets:
            free = (ip for ip in subnet.hosts() if ip not in reserved)
            for machine, addresses in self.addresses.items():
                if not any(address.ip in subnet for address in addresses):
                    self.assign(machine, ipaddress.ip_interface(next(free)))

    def first(self, machine, version):
        return next((address.ip for address in self.addresses[machine] if address.version == version), None)


class Topology:
    def __init__(self, confs):
        self.networks, self.vips = {}, []
        self.directives = re.findall(r"^# lab: (\w+) (.*)", confs["n1"].text(), re.M)
        for node, conf in confs.items():
            for instance in conf.root.all("vrrp_instance"):
                self.add_instance(node, instance)
            for item in conf.root.walk():
                self.add_interface_of(item)
        for block in (confs["n1"].root, *confs["n1"].root.all("vrrp_instance")):
            for route in block.entries(*ROUTE_BLOCKS):
                self.add_gateway(route, block)
        self.number({address_of(word).ip for conf in confs.values() for item in conf.root.walk()
                     for word in item.words if address_of(word)})

    def directive(self, kind):
        return [text.strip() for word, text in self.directives if word == kind]

    def is_routable(self, vip):
        """Whether a node can tell on which interface the address is."""
        return not vip.is_link_local and sum(vip in subnet for network in self.networks.values() for subnet in network.subnets) < 2

    def network(self, name):
        if name == "lo" or not re.fullmatch(r"[\w.@-]{1,15}", name or ""):
            return None
        return self.networks.setdefault(name, Network(name, len(self.networks) + 1))

    def add_instance(self, node, instance):
        own = self.network(instance.value("interface"))
        for address, name in instance_addresses(instance):
            network = self.network(name)
            if address.ip not in self.vips:
                self.vips.append(address.ip)
            if network and address.ip not in network.vips:
                network.vips.append(address.ip)
                if not address.is_link_local:
                    network.subnet_of(address)
        source = address_of(instance.value("unicast_src_ip") or instance.value("mcast_src_ip"))
        if own and source:
            own.assign(node, source)
        peers = [address_of(peer.keyword) for peer in instance.entries("unicast_peer")]
        if own and peers and peers[0] and peers[0] != source:
            own.assign(NODES[1 - NODES.index(node)], peers[0])

    def add_interface_of(self, item):
        self.network(item.keyword if item.parent.keyword == "track_interface" else item.after("dev", "iif", "oif"))

    def add_gateway(self, route, block):
        gateway = address_of(route.after("via", "gw"))
        if not gateway or gateway.is_link_local or "onlink" in route.words:
            return
        known = [network for network in self.networks.values() if any(gateway.ip in subnet for subnet in network.subnets)]
        network = known[0] if known else self.network(route.after("dev") or block.value("interface"))
        if network:
            network.assign(HOST, gateway)

    def number(self, reserved):
        for network in self.networks.values():
            if not any(subnet.version == 4 for subnet in network.subnets):
                network.subnet_of(address_of(f"10.200.{network.index}.0/24"))
            network.fill(reserved)
            if network.name in self.directive("unnumbered"):
                network.addresses.update({node: [] for node in NODES})
