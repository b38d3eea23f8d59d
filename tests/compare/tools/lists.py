"""Reads the lists of commands (see ../commands/README) and the keys of the intended differences."""
import re
from dataclasses import dataclass, field
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
COMMANDS = TOP / "tests/compare/commands"
MANUAL = TOP / "doc/man/holdfast-pacemaker.7"
VERSIONS = {"2", "3"}
CASE_MARKS = {"short", "file"} | VERSIONS
STEP_MARKS = {"given", "until", "eventually", "status", "sorted", "n2", "differs", "refused"} | VERSIONS


@dataclass
class Step:
    place: str
    command: str
    marks: dict[str, str]

    @property
    def key(self) -> str | None:
        return self.marks.get("differs", self.marks.get("refused"))


@dataclass
class Case:
    tool: str
    title: str
    marks: dict[str, str]
    steps: list[Step] = field(default_factory=list)


def applies(item: Case | Step, version: str) -> bool:
    return version in item.marks or not VERSIONS & item.marks.keys()


def parse_marks(text: str | None, known: set[str], place: str) -> dict[str, str]:
    marks = dict(word.partition("=")[::2] for word in (text or "").split())
    for name in marks.keys() - known:
        raise SystemExit(f"{place}: unknown mark '{name}'")
    return marks


def read(path: Path) -> list[Case]:
    cases = []
    for number, line in enumerate(path.read_text().splitlines(), 1):
        place = f"{path.name}:{number}"
        if not line.strip() or line.startswith("#"):
            continue
        if title := re.fullmatch(r"== (.*?)(?: \[([^]]*)\])?", line):
            cases.append(Case(path.stem, title[1], parse_marks(title[2], CASE_MARKS, place)))
        elif not cases:
            raise SystemExit(f"{place}: a step must follow a title")
        elif line[0].isspace():
            cases[-1].steps[-1].command += " " + line.strip()
        else:
            marks, command = re.fullmatch(r"(?:\[(\w[^]]*)\] )?(.*)", line).groups()
            cases[-1].steps.append(Step(place, command, parse_marks(marks, STEP_MARKS, place)))
    return cases


def read_all() -> list[Case]:
    return [case for path in sorted(COMMANDS.glob("*.list")) for case in read(path)]


def table_problems(cases: list[Case]) -> list[str]:
    """Each intended difference needs an entry in the man page, and each entry needs a step that shows it."""
    listed = set(re.findall(r'(?m)^\.\\" differs (\S+)$', MANUAL.read_text()))
    used = {step.key for case in cases for step in case.steps} - {None}
    return ([f"{MANUAL.name} has no entry '{key}'" for key in sorted(used - listed)] +
            [f"no step shows the difference '{key}'" for key in sorted(listed - used)])
