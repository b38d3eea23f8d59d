"""A VIP whose announce step routes it through the model of a provider in tests/lab/tools/lab-cloud."""
import json
import os

from .. import scenario
from ..machines import Machines
from ..observer import Observer
from ..report import CampaignError, wait_for

ADDRESS = "198.51.100.10"  # outside the machines' network, so that only the provider's route leads to it
API = "10.77.0.250:8700"


class Site:
    def __init__(self, machines: Machines, observer: Observer) -> None:
        self.machines, self.observer = machines, observer
        self.faults: dict[str, float | str] = {}

    def create(self, step_options: str) -> None:
        """The client asks each node for the address by ARP, only to learn which of them has an open gate."""
        machines = self.machines
        scenario.share_programs(machines)
        scenario.start_on_client(machines, "lab-cloud", API)
        scenario.start_on_client(machines, f"{scenario.PROGRAMS}/prober", scenario.ARP_INTERVAL_S, ADDRESS)
        for node in machines.nodes:
            machines.must_run(node, "install", "-D", "/usr/bin/lab-cloud-agent", "/usr/lib/ocf/resource.d/lab/route")
        self.observer.start()
        if wait_for(120, lambda: [node for node in machines.nodes if not machines.has_joined(node)] or not self.provider_runs()):
            raise CampaignError("a node did not join the cluster, or the provider did not start")
        machines.must_run("n1", "holdfast", "configure", "property", "stonith-enabled=false")
        machines.must_run("n1", "holdfast", "configure", "rsc_defaults", "failure-timeout=10s")
        machines.must_run("n1", "holdfast", "--wait=90", "configure", "vip", f"{ADDRESS}/32", "announce=none",
                          f"announce_step={step_options} ocf:lab:route api=http://{API} address={ADDRESS}")

    # --- the provider ---

    def provider_runs(self) -> bool:
        return (self.machines.share / "cloud.json").exists()

    def provider(self) -> dict:
        return json.loads((self.machines.share / "cloud.json").read_text())

    def set_faults(self, **faults: float | str) -> None:
        """Changes the given faults of the API.  0 ends one."""
        self.faults.update(faults)
        new = self.machines.share / "cloud-faults.new"
        new.write_text(json.dumps(self.faults))
        os.replace(new, new.with_suffix(".json"))

    def route_to(self, node: str) -> bool:
        """Changes the route as a careless administrator would.  The API may refuse."""
        return self.machines.run("client", "curl", "-fsm", "1", "-X", "PUT", "-d", node, f"http://{API}/routes/{ADDRESS}").status == 0

    # --- the cluster ---

    def owner(self) -> str | None:
        self.observer.catch_up()
        nodes = self.observer.answering(ADDRESS)
        return nodes[0] if len(nodes) == 1 else None

    def guard_state(self, node: str) -> dict:
        status, output = self.machines.run(node, "holdfast-guard", "--status", "--json")
        return next(iter(json.loads(output)["routers"]), {}) if status == 0 else {}

    def terms(self) -> dict[str, int | None]:
        """Any move, even there and back, changes these."""
        return {node: self.guard_state(node).get("token") for node in self.machines.nodes}

    def health(self) -> tuple[str, set[str]]:
        """The verdict, and the codes of the findings."""
        output = self.machines.run("n1", "holdfast", "--json", "status").output
        report = json.loads(output) if output.startswith("{") else {}
        return report.get("verdict", "unknown"), {finding["code"] for finding in report.get("findings", [])}

    def route_problems(self) -> list[str]:
        provider, owner = self.provider(), self.owner()
        if owner is None:
            return [f"{ADDRESS} has no single owner"]
        if provider["pending"]:
            return [f"the provider has {provider['pending']} changes to apply"]
        if provider["routes"].get(ADDRESS) != owner:
            return [f"{owner} owns {ADDRESS}, but the provider routes it to {provider['routes'].get(ADDRESS)}"]
        if self.machines.run("client", "ping", "-c", "1", "-W", "0.3", ADDRESS).status != 0:
            return [f"the client does not reach {ADDRESS}"]
        return []

    def problems(self) -> list[str]:
        self.machines.restore_power()
        return (self.route_problems() or
                [f"{node} is not in sync with all nodes" for node in self.machines.nodes if not self.machines.has_joined(node)] or
                [f"the status has the finding {code}" for code in self.health()[1] & {"announce-failed", "step-running", "daemon-not-running"}])
