"""The gateway of tests/lab/stateful.sh, and the clients that use it."""
import time

from .. import scenario
from ..machines import LAB, Machines, Result, execute
from ..observer import Tail
from ..report import CampaignError, PATIENCE

CONNECTIONS = 1000
PROBED = {"n1": "203.0.113.51", "n2": "203.0.113.52"}  # the client reaches each through that node's own address
FORWARDER = f"{scenario.PROGRAMS}/forwarder"
PRELUDE = """PATH=$0:$PATH LAB=$1 scratch=$2 vip=$3 ip_forward=$4; export LAB; shift 4
. "$0/../lib.sh"
on() { lab exec "$@"; }
hf() { lab exec "$1" holdfast "${@:2}"; }
. "$0/gateway.sh"; . "$0/stateful.sh"; "$@"
"""


def peer_of(node: str) -> str:
    return "n2" if node == "n1" else "n1"


class Site:
    def __init__(self, machines: Machines) -> None:
        self.machines = machines
        self.flows = Tail(machines.share / "flows")

    def call(self, *function: object) -> Result:
        """Runs a function of tests/lab/gateway.sh or stateful.sh."""
        machines = self.machines
        return execute(["bash", "-c", PRELUDE, LAB.parent, machines.name, machines.share, scenario.ADDRESSES[0],
                        int(machines.options.no_gate), *function], 120 * PATIENCE)

    def must_call(self, *function: object) -> str:
        status, output = self.call(*function)
        if status != 0:
            raise CampaignError(f"{function[0]} ended with status {status}: {output}")
        return output

    def create(self) -> None:
        self.must_call("stateful_site")
        self.must_call("stateful_gateway")
        for vip in ["gateway-inside", "gateway-outside"] if self.machines.options.no_gate else []:
            self.machines.must_run("n1", "holdfast", "--wait=60", "resource", "param", vip, "set", "forward", "false")

    def start_clients(self) -> None:
        machines = self.machines
        scenario.share_programs(machines)
        for node, address in PROBED.items():
            router = f"10.77.0.{node[1]}"
            self.must_call("in_wan", "ip", "address", "add", f"{address}/24", "dev", "wan0")
            machines.must_run("client", "ip", "route", "add", address, "via", router)
            machines.must_run("client", "ip", "neighbour", "replace", router, "lladdr", f"02:00:00:00:00:0{node[1]}", "dev", "eth0")
        scenario.start_on_client(machines, "ip", "netns", "exec", "wan", FORWARDER, "receive")
        scenario.start_on_client(machines, FORWARDER, "send", *PROBED.values())
        scenario.start_on_client(machines, f"{scenario.PROGRAMS}/prober", scenario.ARP_INTERVAL_S, scenario.ADDRESSES[0])
        self.must_call("flows_start", CONNECTIONS)
        time.sleep(1)  # Only connections of that age have to survive.

    def owner(self) -> str:
        return self.must_call("gateway_owner").strip()

    def problems(self) -> list[str]:
        """A recovered gateway serves, and its backup node could take over with the whole table."""
        status, output = self.call("gateway_owner")
        owner = output.strip()
        if status != 0 or self.call("gateway_on", owner).status != 0:
            return ["the addresses are not on exactly one node"]
        if absent := [node for node in self.machines.nodes if not self.machines.has_joined(node)]:
            return [f"{node} is not in sync with all nodes" for node in absent]
        if self.machines.run(owner, "holdfast", "cluster", "settle", "--wait=5").status != 0:
            return ["the cluster has not settled"]
        status, output = self.call("can_take_over", peer_of(owner))
        return [] if status == 0 else [f"{peer_of(owner)} cannot take over: {output}"]

    def broken_since_last_call(self) -> list[tuple[float, str]]:
        """When each broken connection was opened, in seconds since 1970, and how it broke."""
        return [(float(words[1]), words[3]) for words in map(str.split, self.flows.lines()) if words[0] == "broken"]
