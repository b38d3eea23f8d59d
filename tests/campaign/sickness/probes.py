"""Finds out which nodes could serve, and reads what the client has seen."""
import concurrent.futures
import os

from ..report import now
from ..scenario import PROGRAMS
from . import site
from .judge import Look

NEEDED_FOR_CHANGES = {"holdfastd", "holdfast-runner", "systemd"}  # An owner can keep serving without them.


class Probes:
    def __init__(self, machines, workload):
        self.machines, self.workload = machines, workload
        self.pool = concurrent.futures.ThreadPoolExecutor()
        self.nodes_by_mac = {machines.must_run(node, "cat", "/sys/class/net/eth0/address").strip(): node for node in machines.nodes}
        self.complaints = {}  # of the last look, by node

    def lines(self, name):
        with open(self.machines.share / name) as log:
            log.seek(max(0, os.fstat(log.fileno()).st_size - 100_000))
            return [line.split() for line in log.readlines()[1:] if line.endswith("\n")]

    def visits(self):
        return sorted(float(words[0]) for words in self.lines("visits.log"))

    def owners(self):
        """Pairs of a time and the node that answered for the VIP then."""
        return [(float(words[0]), self.nodes_by_mac[words[3]]) for words in self.lines("arp.log") if len(words) == 4]

    def moves(self, since):
        owners = self.owners()
        return [(time, former) for (_, former), (time, owner) in zip(owners, owners[1:]) if time > since and owner != former]

    def grants_locks(self, machine):
        return (self.machines.process_state(machine, "holdfast-arbiterd") in ("R", "S") and
                self.machines.run(machine, "test", "-w", "/var/lib/holdfast-arbiter/").status == 0)

    def examine(self, node, granting):
        status, output = self.machines.run(node, f"{PROGRAMS}/examine", self.workload, timeout=5)
        lines = set(output.splitlines())
        servers = sum(f"reaches {site.MACHINES[machine]}" in lines for machine, answer in granting.items() if answer.result())
        complaints = {line for line in lines if not line.startswith("reaches ")} if status == 0 else {"off"}
        return complaints | ({"locks"} if servers < 2 else set())

    def look(self):
        time, granting = now(), {machine: self.pool.submit(self.grants_locks, machine) for machine in self.machines.servers}
        self.complaints = dict(zip(self.machines.nodes, self.pool.map(lambda node: self.examine(node, granting), self.machines.nodes)))
        owner = self.owners()[-1][1]
        return Look(time, able=frozenset(node for node, found in self.complaints.items()
                                         if found <= {"unwell"} or (node == owner and found <= NEEDED_FOR_CHANGES)),
                    well=frozenset(node for node, found in self.complaints.items() if not found))
