"""The two labs. Each has the nodes n1 and n2, and only its own product's tools."""
import os
import subprocess
import time
from pathlib import Path

from .lists import COMMANDS, TOP

PATIENCE = int(os.environ.get("HOLDFAST_PATIENCE", "1"))
COMMAND_SECONDS = 120 * PATIENCE
WAIT_SECONDS = 60 * PATIENCE
NODES = ("n1", "n2")
WORK, FILE, FUNCTIONS = "/mnt/case", "/mnt/case/cib.xml", "/mnt/functions.sh"  # both nodes see /mnt

Result = subprocess.CompletedProcess


class Broken(Exception):
    """A case cannot continue."""


def attempts():
    """Yields at growing intervals until the time for waiting is over."""
    end, pause = time.monotonic() + WAIT_SECONDS, 0.1
    while time.monotonic() < end:
        yield
        time.sleep(pause)
        pause = min(pause * 1.5, 2)


class Lab:
    product: str
    options: list[str]
    settle: str

    def __init__(self, keep: bool):
        self.keep = keep
        # A kept lab must be found again. Any other run may have a second one beside it.
        name = os.environ.get("LAB", "tools" if keep else f"tools-{os.getpid()}")
        self.command = [TOP / "tests/lab/lab", "--name", f"{name}-{self.product.lower()}"]
        self.on_file = False

    def lab(self, *words: str, stdin: bytes = b"") -> Result:
        result = subprocess.run([*self.command, *words], input=stdin, capture_output=True)
        result.stdout, result.stderr = result.stdout.decode(errors="replace"), result.stderr.decode(errors="replace")
        return result

    def must(self, result: Result) -> str:
        if result.returncode != 0:
            raise Broken(f"{self.product}: exit status {result.returncode}\n{result.stdout}{result.stderr}")
        return result.stdout

    def put(self, source: Path, path: str, node: str = "n1") -> None:
        self.must(self.lab("exec", node, "sh", "-c", f"cat >{path}.new && chmod 755 {path}.new && mv {path}.new {path}",
                           stdin=source.read_bytes()))

    def up(self) -> None:
        reused = self.keep and self.lab("exec", "n1", "true").returncode == 0
        if not reused:
            owner = [] if self.keep else ["--owner", str(os.getpid())]
            self.must(self.lab("up", "--nodes", "2", "--fence", "--token", "5000", *self.options, *owner))
        self.put(COMMANDS / "functions.sh", FUNCTIONS)
        self.install(reused)

    def install(self, reused: bool) -> None:
        """Provides the product's tools."""

    def down(self) -> None:
        self.lab("down")

    def run(self, command: str, node: str = "n1") -> Result:
        file = f"export CIB_file={FILE}" if self.on_file else ""
        script = f"cd {WORK} && . {FUNCTIONS} || exit\n{file}\n{command}"
        return self.lab("exec", node, "timeout", str(COMMAND_SECONDS), "bash", "-o", "pipefail", "-c", script)

    def until(self, command: str, node: str = "n1") -> None:
        for _ in attempts():
            if (result := self.run(command, node)).returncode == 0:
                break
        self.must(result)

    def configuration(self) -> str:
        return self.must(self.run(f"cat {FILE}" if self.on_file else "cibadmin --query --scope configuration"))

    def begin_case(self, on_file: bool) -> None:
        self.on_file = on_file
        self.must(self.lab("exec", "n1", "sh", "-c", f"rm -rf {WORK} && mkdir {WORK}"))
        if on_file:
            self.put(TOP / "tests/runner/compat.xml", FILE)
            return
        self.until(f"both_joined && clear_configuration && {self.settle} && {{ status_is_clear || {{ clear_status; false; }}; }}")


class Pacemaker(Lab):
    product = "Pacemaker"
    options = ["--peer", "pacemaker"]
    settle = "pacemaker_idle"

    def install(self, reused: bool) -> None:
        self.version = self.must(self.lab("exec", "n1", "pacemakerd", "--version")).split()[1].split(".")[0]


class Holdfast(Lab):
    product = "Holdfast"
    options = []
    settle = "holdfast cluster settle"

    def install(self, reused: bool) -> None:
        for node in NODES:
            if not reused:
                self.must(self.lab("exec", node, "bash", "-c", f". {FUNCTIONS}; remove_pacemaker && holdfast tools on"))
            elif build := os.environ.get("HOLDFAST_BUILD"):
                for program, name in ("holdfast", "holdfast"), ("holdfast-compat", "crm_mon"), ("holdfast-tools", "crm_diff"):
                    path = self.must(self.lab("exec", node, "sh", "-c", f"readlink -f $(command -v {name})"))
                    self.put(Path(build, program), path.strip(), node)
