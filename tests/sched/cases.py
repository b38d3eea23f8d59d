"""Finds Pacemaker's scheduler regression cases, runs hf-simulate on them, and counts the results.

The cases are not part of this tree.  HOLDFAST_SCHEDULER_CASES names the directory cts/scheduler of a Pacemaker checkout,
and defaults to $HOLDFAST_SHARED/scheduler-cases.

The file `passing` lists the cases that Holdfast passes, each with digests of the version that it was verified against.
A checkout may have other cases, which are not run, and other versions of these.  Another version is run too, but if its
result differs it counts as skipped, because Pacemaker's policy and wording change between releases.
"""
import argparse
import collections
import concurrent.futures
import difflib
import hashlib
import os
import subprocess
import sys
from pathlib import Path

PASSING = Path(__file__).with_name("passing")
KINDS = "xml", "summary", "exp", "scores"
EXIT_SKIPPED = 77
# These cases depend on the date, which Pacemaker's test driver passes on the command line.
DATES = {"date-1": "2005-020", "date-2": "2005-020T12:30", "date-3": "2005-020T11:30", "origin": "2014-05-07 00:28:00"}


class Case:
    def __init__(self, directory, name, digests):
        self.directory, self.name, self.digests = directory, name, dict(zip(KINDS, digests))

    def path(self, kind):
        return self.directory / kind / f"{self.name}.{kind}"

    def text(self, kind):
        return self.path(kind).read_text(encoding="utf-8", errors="replace")

    def digest(self, kind):
        return hashlib.sha256(self.path(kind).read_bytes()).hexdigest()[:8]

    def has(self, *kinds):
        return all(self.path(kind).is_file() for kind in kinds)

    def is_verified(self, *kinds):
        return self.has(*kinds) and all(self.digest(kind) == self.digests[kind] for kind in kinds)

    def simulate(self, program, *options):
        date = ["-t", DATES[self.name]] if self.name in DATES else []
        return subprocess.run([program, "-x", self.path("xml"), *options, *date], stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", errors="replace", env=dict(os.environ, LC_ALL="C", TZ="UTC"), timeout=120,
                              check=True).stdout


def directory():
    """Returns the directory of the cases, or None if the environment names none."""
    if os.environ.get("HOLDFAST_SCHEDULER_CASES"):
        return Path(os.environ["HOLDFAST_SCHEDULER_CASES"])
    if os.environ.get("HOLDFAST_SHARED"):
        shared = Path(os.environ["HOLDFAST_SHARED"], "scheduler-cases")
        return shared if shared.is_dir() else None
    return None


def load():
    """Returns the listed cases.  Without a directory of cases, it ends the program as skipped."""
    found = directory()
    if found is None:
        print("0 passed, 0 failed, 1 skipped")
        print("needs Pacemaker's scheduler cases: clone https://github.com/ClusterLabs/pacemaker "
              "and set HOLDFAST_SCHEDULER_CASES to its directory cts/scheduler")
        sys.exit(EXIT_SKIPPED)
    rows = (line.split() for line in PASSING.read_text().splitlines() if not line.startswith("#"))
    listed = [Case(found, name, digests) for name, *digests in rows]
    if not any(case.has("xml") for case in listed):
        sys.exit(f"{found}/xml has none of the cases in {PASSING}\n"
                 "hint: set HOLDFAST_SCHEDULER_CASES to the absolute path of cts/scheduler in a Pacemaker checkout")
    return listed


def finish(passed, failed, skipped):
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    sys.exit(1 if failed else 0 if passed else EXIT_SKIPPED)


def difference(recorded, ours):
    return list(difflib.unified_diff(recorded, ours, "recorded", "ours", lineterm=""))


def judge(case, kinds, compare, program):
    """Returns "passed", "failed" or "skipped", and the lines that say why."""
    if not case.has(*kinds):
        return "skipped", ["the checkout does not have this case"]
    try:
        lines = compare(program, case)
    except subprocess.TimeoutExpired as error:
        return "failed", [str(error)]
    except subprocess.CalledProcessError as error:
        lines = [str(error), *error.stderr.splitlines()]
        if error.returncode < 0:
            return "failed", lines
    if not lines:
        return "passed", []
    if case.is_verified(*kinds):
        return "failed", ["the result differs", *lines]
    return "skipped", ["the result differs, but this is not the verified version of the case", *lines]


def main(description, recorded_kinds, compare):
    """Runs a test in which compare(program, case) returns the lines that differ from the recorded files."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--cmd", default=os.path.join(os.environ.get("HOLDFAST_BUILD", "."), "hf-simulate"))
    parser.add_argument("--show", metavar="CASE", help="run only this case, and print how it differs")
    options = parser.parse_args()
    chosen = [case for case in load() if options.show in (None, case.name)]
    if not chosen:
        parser.error(f"{PASSING} does not list {options.show}")
    counts = collections.Counter()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(lambda case: judge(case, ("xml", *recorded_kinds), compare, options.cmd), chosen)
        for case, (verdict, lines) in zip(chosen, results):
            counts[verdict] += 1
            if lines:
                reason = "\n".join(lines) if options.show else lines[0]
                print("FAILED " if verdict == "failed" else verdict, f"{case.name}: {reason}")
    finish(counts["passed"], counts["failed"], counts["skipped"])


if __name__ == "__main__":
    # Prints a new list for `passing`, after the tests have been verified against another version of the cases.
    print(f"# Case, and the start of the SHA-256 digests of its files: {', '.join(KINDS)}.  Printed by `python3 cases.py`.")
    for each in load():
        print(each.name, *map(each.digest, KINDS))
