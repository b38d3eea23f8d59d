"""A dual-stack VIP that BIRD exports on the odd nodes and FRR on the even ones."""
import json
import re

from ..machines import LAB, Machines, Result, execute
from ..report import CampaignError, wait_for

ADDRESSES = "192.0.2.10", "2001:db8::10"
ROUTERS = 1, 2
ROUTE = re.compile(r"unicast \[(n\d+)_[46] [^]]*\] (\*?)")


class Site:
    def __init__(self, machines: Machines) -> None:
        self.machines = machines

    def routed(self, *arguments: object) -> Result:
        return execute(["env", f"LAB={self.machines.name}", LAB.with_name("routed"), *arguments], 120)

    def create(self) -> None:
        machines = self.machines
        if (result := self.routed("up", "--daemon", "mixed")).status != 0:
            raise CampaignError("the routed network did not come up: " + result.output)
        if absent := wait_for(120, lambda: [node for node in machines.nodes if not machines.has_joined(node)]):
            raise CampaignError("these nodes did not join the cluster: " + ", ".join(absent))
        machines.must_run("n1", "holdfast", "configure", "property", "stonith-enabled=false", "cluster-recheck-interval=15s")
        machines.must_run("n1", "holdfast", "configure", "rsc_defaults", "failure-timeout=10s")
        machines.must_run("n1", "holdfast", "--wait=90", "configure", "vip", *ADDRESSES, "id=vip", "announce=bgp")

    def birdc(self, router: int, *words: str) -> str:
        return self.machines.run("client", "birdc", "-s", f"/run/r{router}.ctl", *words).output

    def routes(self, router: int, address: str) -> dict[str, bool]:
        """The nodes whose route the router has from its own sessions, and whether it uses that route."""
        return {node: bool(best) for node, best in ROUTE.findall(self.birdc(router, "show", "route", "for", address))}

    def owner(self) -> tuple[str, int] | None:
        """The node whose guard answers and is MASTER, and its token."""
        for node in self.machines.nodes:
            status, output = self.machines.run(node, "holdfast-guard", "--status", "--json", timeout=0.5)
            for vip in json.loads(output)["routers"] if status == 0 else ():
                if vip["state"] == "MASTER":
                    return node, vip["token"]
        return None

    def route_problems(self) -> list[str]:
        if not (owner := self.owner()):
            return ["the VIP has no owner"]
        return [f"{owner[0]} owns {address}, but router {router} has the routes {routes}"
                for router in ROUTERS for address in ADDRESSES
                if (routes := self.routes(router, address)) != {owner[0]: True}]

    def client_problems(self) -> list[str]:
        return [f"the client does not reach {address} through router {router}"
                for router in ROUTERS for address, source in zip(ADDRESSES, (f"10.79.{router}.250", f"fd79:{router}::250"))
                if self.machines.run("client", "ping", "-c", "1", "-W", "1", "-I", source, address).status != 0]

    def status_problems(self) -> list[str]:
        output = self.machines.run("n1", "holdfast", "--json", "status").output
        if not output.startswith("{"):
            return ["there is no status: " + output]
        return [f"the status has the finding {finding['code']}" for finding in json.loads(output)["findings"]
                if finding["code"].startswith(("bgp-", "vip-"))]

    def problems(self) -> list[str]:
        self.machines.restore_power()
        return ([f"{node} is not in sync with all nodes" for node in self.machines.nodes if not self.machines.has_joined(node)] or
                ([] if self.routed("established").status == 0 else ["a BGP session is not established"]) or
                self.route_problems() or self.client_problems() or self.status_problems())
