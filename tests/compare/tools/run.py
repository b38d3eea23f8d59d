"""Runs the cases in both labs and reports each step."""
import argparse
import difflib
from concurrent.futures import ThreadPoolExecutor

from . import lists, output
from .labs import Broken, Holdfast, Pacemaker, Result, attempts
from .lists import Case, Step

REPORT_LINES = 20


def difference(what: str, theirs: list[str], ours: list[str]) -> list[str]:
    changes = list(difflib.unified_diff(theirs, ours, n=1, lineterm=""))[3:]
    return [f"{what} (- Pacemaker, + Holdfast):", *changes] if changes else []


def compare_results(step: Step, theirs: Result, ours: Result) -> list[str]:
    problems = output.schema_errors(ours.stdout)
    if problems and output.schema_errors(theirs.stdout):
        problems = []
    if "differs" in step.marks:
        return problems + ([] if 0 <= ours.returncode <= 124 else [f"Holdfast exits with {ours.returncode}"])
    if theirs.returncode != ours.returncode or ours.returncode == 127:
        problems.append(f"exit status: Pacemaker {theirs.returncode}, Holdfast {ours.returncode}")
    elif ours.returncode != 0 and theirs.stderr and not ours.stderr + ours.stdout:
        problems.append("Holdfast fails without a message")
    if "status" not in step.marks:
        problems += difference("output", *(output.lines(each.stdout, "sorted" in step.marks) for each in (theirs, ours)))
    if problems:
        problems += [f"Pacemaker: {line}" for line in theirs.stderr.splitlines()[:3]]
        problems += [f"Holdfast: {line}" for line in ours.stderr.splitlines()[:3]]
    return problems


class Comparison:
    def __init__(self, keep: bool, verbose: bool):
        self.pacemaker, self.holdfast = Pacemaker(keep), Holdfast(keep)
        self.verbose = verbose
        self.passed = self.failed = 0
        self.diverged = False  # the configurations differ, so later steps of the case cannot compare them

    def both(self, action) -> list:
        with ThreadPoolExecutor(2) as pool:
            return list(pool.map(action, (self.pacemaker, self.holdfast)))

    def report(self, claim: str, problems: list[str]) -> None:
        self.passed += not problems
        self.failed += bool(problems)
        print("FAILED " if problems else "ok     ", claim, flush=True)
        for line in problems[:REPORT_LINES]:
            print("        |", line, flush=True)

    def refusal(self, step: Step, node: str) -> list[str]:
        before = self.holdfast.configuration()
        result = self.holdfast.run(step.command, node)
        if not 0 < result.returncode < 124 or not result.stderr + result.stdout:
            return [f"Holdfast must fail with a message, but exits with {result.returncode}", result.stderr]
        return [] if self.holdfast.configuration() == before else ["Holdfast changed the configuration"]

    def compare(self, step: Step, node: str) -> list[str]:
        for _ in attempts():
            results = self.both(lambda lab: lab.run(step.command, node))
            problems = compare_results(step, *results)
            if not problems or "eventually" not in step.marks:
                break
        if self.verbose:
            for product, result in zip(("Pacemaker", "Holdfast"), results):
                print(f"{product} exits with {result.returncode}\n{result.stdout}{result.stderr}")
        if self.diverged:
            return problems
        changes = difference("configuration", *map(output.configuration_lines, self.both(lambda lab: lab.configuration())))
        self.diverged = bool(changes)
        return problems if "differs" in step.marks else problems + changes

    def run_step(self, step: Step) -> None:
        node = "n2" if "n2" in step.marks else "n1"
        if "given" in step.marks:
            self.both(lambda lab: lab.must(lab.run(step.command, node)))
        elif "until" in step.marks:
            self.both(lambda lab: lab.until(step.command, node))
        else:
            check = self.refusal if "refused" in step.marks else self.compare
            self.report(f"{step.place}: {step.command}", check(step, node))

    def run_case(self, case: Case) -> None:
        print(f"--- {case.tool}: {case.title}")
        doing = "preparing the cluster"
        self.diverged = False
        try:
            self.both(lambda lab: lab.begin_case("file" in case.marks))
            for step in case.steps:
                if lists.applies(step, self.pacemaker.version):
                    doing = f"{step.place}: {step.command}"
                    self.run_step(step)
        except Broken as error:
            self.report(doing, str(error).splitlines())

    def run(self, cases: list[Case]) -> None:
        try:
            self.both(lambda lab: lab.up())
        except Broken as error:
            self.report("the labs start", str(error).splitlines())
            return
        # The cases that need no cluster run while Pacemaker elects its DC.
        for case in sorted(cases, key=lambda case: "file" not in case.marks):
            if lists.applies(case, self.pacemaker.version):
                self.run_case(case)


def main() -> int:
    parser = argparse.ArgumentParser(description="Compares Holdfast's versions of Pacemaker's tools with the originals.")
    parser.add_argument("tools", nargs="*", metavar="TOOL", help="run only commands/TOOL.list")
    parser.add_argument("-k", action="append", metavar="TEXT", help="run only the cases whose title contains TEXT")
    parser.add_argument("--short", action="store_true", help="run only the cases that are marked 'short'")
    parser.add_argument("--keep", action="store_true", help="leave the labs running, and reuse them")
    parser.add_argument("--down", action="store_true", help="remove the labs that --keep left")
    parser.add_argument("--verbose", action="store_true", help="print the output of each command")
    options = parser.parse_args()
    comparison = Comparison(options.keep, options.verbose)
    if options.down:
        comparison.both(lambda lab: lab.down())
        return 0

    known = lists.read_all()
    for tool in set(options.tools) - {case.tool for case in known}:
        parser.error(f"there is no list for {tool}")
    cases = [case for case in known
             if case.tool in (options.tools or [case.tool]) and ("short" in case.marks or not options.short)
             and any(text.lower() in case.title.lower() for text in options.k or [""])]
    if not cases:
        parser.error("no case matches")
    comparison.report("the manual lists the intended differences", lists.table_problems(known))
    try:
        comparison.run(cases)
    finally:
        if not options.keep:
            comparison.both(lambda lab: lab.down())
    print(f"{comparison.passed} passed, {comparison.failed} failed")
    return 1 if comparison.failed else 0
