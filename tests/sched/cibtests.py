"""The unit tests that check a property of every CIB that they are given: the schema, the crm language, and changes."""
import os
import subprocess

import cases


def run(paths, most_xml, skipped):
    """Runs the programs of $HOLDFAST_BUILD or of the current directory, prints the totals, and exits.

    most_xml is the number of objects in all files that the crm language may be unable to express except as XML.
    """
    directory = os.path.join(os.environ.get("HOLDFAST_BUILD", "."), "tests/unit")
    programs = {"test_schema": [], "test_cli_roundtrip": [str(most_xml)], "test_cli_changes": []}
    failed = sum(subprocess.run([os.path.join(directory, program), *options, *paths], check=False).returncode != 0
                 for program, options in programs.items())
    cases.finish(len(programs) - failed, failed, skipped)
