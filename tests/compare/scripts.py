"""Stand-ins for the scripts that a configuration names.  They record each run, and fail or hang on request.

The scripts, their flags and their logs are in the directory that all machines of a lab see as /mnt.
"""
from collections import namedtuple

from .topology import NODES

STAND_IN = """#!/bin/bash
name=${0##*/} result=passes arguments=
[ ! -e "/mnt/$HOSTNAME.$name" ] || read -r result <"/mnt/$HOSTNAME.$name"
for argument; do arguments+=" [$argument]"; done
echo "$$ $EPOCHREALTIME $name $result $EUID:${GROUPS[0]}$arguments" >>"/mnt/$HOSTNAME.log"
[ "$result" != hangs ] || exec sleep 20
[ "$result" = passes ]
"""

Run = namedtuple("Run", "pid time name result call")


class Scripts:
    def __init__(self, share, names):
        self.share = share
        self.logs = {}
        self.runs = {node: [] for node in NODES}
        share.chmod(0o755)
        for name in names:
            (share / name).write_text(STAND_IN)
            (share / name).chmod(0o755)
        for node in NODES:
            log = share / f"{node}.log"
            log.touch()
            log.chmod(0o666)
            self.logs[node] = log.open()

    def set_result(self, node, name, result):
        flag = self.share / "flag"
        flag.write_text(result + "\n")
        flag.chmod(0o644)
        flag.rename(self.share / f"{node}.{name}")

    def read(self):
        for node, log in self.logs.items():
            for line in log.readlines():
                pid, time, name, result, call = line.rstrip("\n").split(" ", 4)
                self.runs[node].append(Run(int(pid), float(time), name, result, call))

    def since(self, node, time):
        """The runs in the order in which they were started.  keepalived does not wait for one before it starts the next."""
        return sorted(run for run in self.runs[node] if run.time >= time)
