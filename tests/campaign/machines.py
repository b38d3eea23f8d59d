"""The machines of the campaign's lab: commands in them, their power, and their files."""
import os
import signal
import socket
import subprocess
import threading
import typing
from pathlib import Path

from .report import CampaignError

LAB = Path(__file__).resolve().parent.parent / "lab/lab"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
DISK_MB = 256
EXTRA_DRAIN_MS = 4000  # longer than the slowest stop of the campaign's agent
MAX_HOLD_S = 20  # enough for the node lease; a wiped lock server waits for this long


class Result(typing.NamedTuple):
    status: int | None  # None if the machine was off, or the command was killed or timed out
    output: str


def execute(command, timeout, text=None):
    with subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE if text else subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", start_new_session=True) as child:
        try:
            output, _ = child.communicate(text, timeout=timeout)
        except subprocess.TimeoutExpired:
            os.killpg(child.pid, signal.SIGKILL)
            return Result(None, f"timed out after {timeout} s")
    return Result(child.returncode if child.returncode >= 0 else None, output)


def processes(init):
    """Yields the /proc directory, the name and the fields of `stat` after the name, for each process of a machine."""
    for directory in Path(f"/proc/{init}/root/proc").glob("[0-9]*"):
        try:
            head, _, fields = (directory / "stat").read_text().rpartition(")")
        except (FileNotFoundError, ProcessLookupError):
            continue
        yield directory, head.partition("(")[2], fields.split()


class Machines:
    def __init__(self, options):
        self.options = options
        self.name = f"campaign-{os.getpid()}"
        self.directory = Path(os.environ.get("HOLDFAST_LAB_DIR", "/tmp/holdfast-lab"), self.name)
        self.share = self.directory / "share"  # /mnt on every machine
        self.nodes = [f"n{number + 1}" for number in range(options.nodes)]
        self.servers = self.nodes + (["arb"] if options.locks else [])  # all machines except the client
        self.power_locks = {machine: threading.RLock() for machine in self.servers}
        self.held_off = set()  # machines that a fault keeps without power

    def lab(self, *arguments, timeout=120):
        return execute([LAB, "--name", self.name, *arguments], timeout)

    def up(self):
        options = self.options
        arguments = ["--nodes", options.nodes, "--token", options.token, "--lease", options.lease, "--disk", DISK_MB,
                     "--respawn", "--hours", 24, "--owner", os.getpid(), "--peer", options.peer, "--max-hold", MAX_HOLD_S * 1000]
        if options.health:
            arguments += ["--systemd", "--arbiter"] if options.locks else ["--systemd"]
        elif options.gated and not options.no_gate:
            arguments.append("--arbiter")  # A drain time would delay the takeover.
        elif options.holdfast:
            arguments += ["--drain", options.lease + EXTRA_DRAIN_MS, "--arbiter"] if options.locks else ["--guard"]
        if options.fence:
            arguments.append("--fence")
        result = self.lab("up", *arguments, timeout=600)
        if result.status != 0:
            raise CampaignError("the lab did not come up: " + result.output)

    def down(self):
        self.lab("down")

    def pid(self, machine):
        """The host's process ID of the machine's init, or None if the machine is off."""
        try:
            pid = int((self.directory / machine / "pid").read_text())
            os.kill(pid, 0)
        except (OSError, ValueError):
            return None
        return pid

    def switch_pid(self):
        return int((self.directory / "switch.pid").read_text())

    def process_state(self, machine, program):
        """The program's state as ps shows it, such as "T" for a stopped process, or None if the program does not run."""
        init = self.pid(machine)
        return init and next((fields[0] for _, name, fields in processes(init) if name == program[:15] and fields[0] != "Z"), None)

    def log_directory(self, machine):
        """The machine's /var/log.  Its disk is mounted only in the namespace of the lab's switch."""
        return Path(f"/proc/{self.switch_pid()}/root{self.directory}/{machine}/disk/log")

    # --- commands ---

    def run(self, machine, *command, timeout=20, text=None):
        """Like `lab exec`, without the cost of a shell."""
        pid = self.pid(machine)
        if pid is None:
            return Result(None, f"{machine} is off")
        return execute(["nsenter", "-t", pid, "-m", "-p", "-u", "-i", "-n", "--", "env", "-i", "HOME=/root", "LANG=C.UTF-8",
                        f"PATH={PATH}", f"HOLDFAST_LEASE_MS={self.options.lease}", *command], timeout, text)

    def must_run(self, machine, *command, text=None):
        result = self.run(machine, *command, timeout=120, text=text)
        if result.status != 0:
            raise CampaignError(f"{command[0]} on {machine} ended with status {result.status}: {result.output}")
        return result.output

    def accepts(self, *command):
        """Tries a holdfast command on one node after the other."""
        return any(self.run(node, "holdfast", *command, timeout=10).status == 0 for node in self.nodes)

    def filter_in_switch(self, rules):
        result = execute(["nsenter", "-t", self.switch_pid(), "-n", "--", "env", f"PATH={PATH}", "nft", "-f", "-"], 120, rules)
        if result.status != 0:
            raise CampaignError("the switch refused the rules: " + result.output)

    def put(self, machine, path, text, mode="644"):
        self.must_run(machine, "install", "-D", "-m", mode, "/dev/stdin", path, text=text)

    def signal(self, machine, program, name):
        self.run(machine, "pkill", "-" + name, "-x", program[:15])  # The kernel keeps 15 characters of a name.

    def has_joined(self, node, timeout=5):
        """Whether the node is in sync and sees all members."""
        status, output = self.run(node, "holdfast", "cluster", "status", timeout=timeout)
        return status == 0 and "Joined: yes" in output and output.count("\nMember: ") == len(self.nodes)

    # --- power ---

    def ask_power_switch(self, verb, machine):
        """The fence agent uses this switch too.  It serializes the requests, so that a machine cannot boot twice."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as switch:
            switch.settimeout(120)
            switch.connect(str(self.share / "power.sock"))
            switch.sendall(f"{verb} {machine}\n".encode())
            switch.recv(4096)

    def power_off(self, machine):
        with self.power_locks[machine]:
            if self.options.fence:
                self.ask_power_switch("off", machine)
            elif self.pid(machine) is not None:
                self.lab("off", machine)

    def power_on(self, machine):
        with self.power_locks[machine]:
            if self.options.fence:
                self.ask_power_switch("on", machine)
            elif self.pid(machine) is None and self.lab("on", machine).status != 0:
                self.power_off(machine)  # A machine that booted halfway has no network cable.

    def hold_off(self, machine):
        self.held_off.add(machine)
        self.power_off(machine)

    def release(self, machine):
        self.held_off.discard(machine)
        self.power_on(machine)

    def restore_power(self):
        """Switches on the machines that are off although no fault keeps them off.

        A node that fences another may die between the two halves of the reboot, and a machine with a full disk cannot boot.
        """
        for machine in self.servers:
            if machine not in self.held_off and self.pid(machine) is None:
                self.power_on(machine)
