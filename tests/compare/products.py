"""How an administrator starts, stops and reloads keepalived, and does the same with Holdfast."""
import subprocess
from pathlib import Path

from .case import for_keepalived
from .site import PATIENCE, Site, wait_for
from .topology import NODES


class Keepalived(Site):
    name, lab_options = "keepalived", ("--peer", "keepalived")

    def build(self):
        super().build()
        for node in NODES:
            (self.nodes[node].root / "etc/keepalived").mkdir(exist_ok=True)
            self.nodes[node].write("/etc/keepalived/keepalived.conf", for_keepalived(self.case.confs[node]).text())

    def parent(self, node):
        return self.nodes[node].pids("keepalived")[:1]

    def resume(self, node):
        self.lab("start", node)

    boot = first_start = resume

    def leave(self, node):
        self.terminate(node, "keepalived", self.parent(node))

    stop = leave

    def reload(self, node):
        self.signal(node, "HUP", self.parent(node))

    def is_idle(self):
        return True


class Holdfast(Site):
    name, lab_options = "holdfast", ("--arbiter", "--token", "1000", "--lease", "600" if PATIENCE == 1 else "1200")
    DAEMONS = ("holdfastd", "holdfast-runner", "holdfast-guard")  # in the order in which systemd stops them

    def holdfast(self, node, *arguments, check=True):
        return self.lab("exec", node, "holdfast", *arguments, check=check)

    def build(self):
        super().build()
        self.report = None
        self.lab("start", "arb")
        for node in NODES:
            self.lab("start", node)
        wait_for("both nodes to join", lambda: self.holdfast("n1", "node", "standby", "n2", check=False).returncode == 0)

    def run_import(self, *options):
        for node in NODES:
            self.nodes["n1"].write(f"/root/{node}.conf", self.case.confs[node].text())
        self.report = self.holdfast("n1", *options, "import", "/root/n1.conf", "--peer", "/root/n2.conf", "--apply", check=False)

    def first_start(self, node):
        if node == "n1":
            self.run_import()
        else:
            self.resume(node)

    def boot(self, node):
        self.lab("start", node)
        self.holdfast(node, "cluster", "wait_for_startup", str(30 * PATIENCE))

    def leave(self, node):
        self.holdfast(node, "node", "standby", node)

    def resume(self, node):
        self.holdfast(node, "node", "online", node)

    def reload(self, node):
        if node == "n1":
            self.run_import("--force")
        self.signal(node, "HUP", self.nodes[node].pids("holdfast-guard"))

    def stop(self, node):
        for daemon in self.DAEMONS:
            self.terminate(node, daemon)

    def power_off(self, node):
        # One of two nodes can continue alone only after the arbiter has stored a copy of the configuration.
        copies = Path(f"/proc/{self.pid('arb')}/root/var/lib/holdfast-arbiter")
        wait_for("the arbiter's copy", lambda: any(copy.stat().st_size > 100 for copy in copies.rglob("lab.copy")))
        super().power_off(node)

    def is_idle(self):
        running = [name for name, node in self.nodes.items() if node.pids("holdfastd")]
        return len(running) < 2 or self.holdfast(running[0], "--wait=1", "cluster", "settle", check=False).returncode == 0


class Control(Keepalived):
    """keepalived in Holdfast's place.  Any difference is then a race in keepalived or a fault of the comparison."""

    name = "control"
    report = subprocess.CompletedProcess([], 0, "")
