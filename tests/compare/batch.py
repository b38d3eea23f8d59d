"""Runs many comparisons side by side: our own files, published files, or random configurations."""
import argparse
import os
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .comparison import installed, run_counted
from .generator import generate

COMMAND = Path(__file__).with_name("keepalived")
SHORT_RUN = {"gateway.conf": "power,carrier:eth1", "hooks.conf": "move,fail", "routes.conf": "link:eth1", "ipv6.conf": "move"}


def parser_with_options(description, sample):
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--jobs", type=int, default=2 * os.cpu_count(), help="comparisons at a time (default: two for each processor)")
    parser.add_argument("--sample", type=int, default=sample, metavar="COUNT",
                        help=f"events for each configuration, between boot and stop (default: {sample})")
    parser.add_argument("--control", action="store_true", help="compare keepalived with itself")
    return parser


def run_all(runs, options):
    """runs maps a name to the arguments of one comparison.  Only the output of a comparison that fails is printed."""
    def run(arguments):
        return run_counted([COMMAND, "--sample", str(options.sample), *["--control"] * options.control, *arguments])

    failures = 0
    with installed(), ThreadPoolExecutor(options.jobs) as pool:
        for name, (output, passed, failed) in zip(runs, pool.map(run, runs.values())):
            if failed or not passed:
                failures += 1
                print(output, f"FAILED  {name}", sep="\n", flush=True)
            else:
                print(f"ok      {name}: {passed} steps", flush=True)
    print(f"{len(runs) - failures} passed, {failures} failed")
    return 1 if failures or not runs else 0


def own():
    parser = parser_with_options("Compares Holdfast with keepalived on the files in tests/compare/files.", 100)
    parser.add_argument("--short", action="store_true", help="only a few events for each file")
    options = parser.parse_args()
    directory = COMMAND.with_name("files")
    if options.short:
        return run_all({name: [directory / name, "--events", events] for name, events in SHORT_RUN.items()}, options)
    return run_all({path.name: [path] for path in sorted(directory.glob("*.conf"))}, options)


def published():
    parser = parser_with_options("Compares Holdfast with keepalived on the files in $HOLDFAST_SHARED/keepalived-cases.", 20)
    parser.add_argument("--no-balancer", action="store_true", help="do not compare the virtual servers")
    parser.add_argument("pattern", nargs="?", default="*.conf", help="only the files with such a name")
    options = parser.parse_args()
    directory = Path(os.environ.get("HOLDFAST_SHARED", "/nonexistent"), "keepalived-cases")
    if not directory.is_dir():
        print("skipped the published files (put them in $HOLDFAST_SHARED/keepalived-cases; see doc/internals/hacking.md)")
        print("0 passed, 0 failed, 1 skipped")
        return 77
    paths = [path for path in sorted(directory.glob(options.pattern)) if not options.no_balancer or b"vrrp_instance" in path.read_bytes()]
    return run_all({path.name: [path, "--may-be-invalid"] + ["--no-balancer"] * options.no_balancer for path in paths}, options)


def random():
    parser = parser_with_options("Compares Holdfast with keepalived on random configurations.", 3)
    parser.add_argument("count", type=int)
    parser.add_argument("first_seed", type=int)
    parser.add_argument("--keep", metavar="DIRECTORY", help="write the generated files there")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="holdfast-random.") as scratch:
        runs = {}
        for seed in range(options.first_seed, options.first_seed + options.count):
            paths = [Path(options.keep or scratch, name) for name in (f"{seed}.conf", f"{seed}.peer.conf")]
            for path, text in zip(paths, generate(seed)):
                path.write_text(text)
            runs[f"seed {seed}"] = ["--seed", str(seed), *paths]
        return run_all(runs, options)
