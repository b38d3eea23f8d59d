"""Makes a machine sick.  Each function returns the function that cures it.  Except for those of systemd, faults outlast a reboot."""
import os
import signal
import threading

from ..health.faults import rule_numbers
from ..health.site import BACKENDS, add_unit
from ..report import in_background
from ..scenario import PROGRAMS
from . import matrix, site

READ_ONLY_UNIT = """[Service]
Type=oneshot
RemainAfterExit=yes
Environment="STATE=/var/lib/corosync /var/lib/holdfast /var/lib/holdfast-arbiter"
ExecStart=sh -ec "for each in $STATE; do mkdir -p $$each; mount -o bind,ro $$each $$each; done"
ExecStop=umount --lazy $STATE
[Unit]
Wants=network.target
Before=network.target
"""


def with_unit(machines, machine, text):
    add_unit(machines, machine, "campaign-fault", text)
    return lambda: machines.must_run(machine, "sh", "-c", "for _ in $(seq 120); do [ -S /run/systemd/private ] || sleep 0.5; done; "
                                     "systemctl disable --now campaign-fault && "
                                     "rm /etc/systemd/system/campaign-fault.service && systemctl daemon-reload")


def torment(machines, machine, how, programs):
    return with_unit(machines, machine, f"[Service]\nExecStart={PROGRAMS}/torment {how} {' '.join(programs)}\n"
                     "KillMode=mixed\n[Unit]\nBefore=network.target\n")


def with_file(machines, machine, path, *then):
    def run(command):
        machines.must_run(machine, command, path)
        if then:
            machines.run(machine, *then)
    run("touch")
    return lambda: run("rm")


def in_switch(machines, *matches):
    table = f"bridge fault{next(rule_numbers)}"
    rules = "".join(f"{match}\n" for match in matches)
    machines.filter_in_switch(f"table {table} {{\nchain pass {{\ntype filter hook forward priority 0;\n{rules}}}\n}}\n")
    return lambda: machines.filter_in_switch(f"delete table {table}\n")


def between_servers(machines, machine, condition, directions=("iifname", "oifname")):
    return in_switch(machines, *(f"iifname != client oifname != client {way} {machine} {condition} drop" for way in directions))


def lose_servers(machines, machine, how):
    servers = f"ip daddr {{ {', '.join(BACKENDS.values())} }}"
    if how == "dropped":
        return in_switch(machines, f"iifname {machine} {servers} drop")
    machines.must_run("client", "nft", f"add table ip refuse-{machine}; add chain ip refuse-{machine} in {{ type filter hook input priority 0; }}; "
                      f"add rule ip refuse-{machine} in ip saddr {site.MACHINES[machine]} {servers} tcp dport 80 reject with tcp reset")
    return lambda: machines.must_run("client", "nft", f"delete table ip refuse-{machine}")


def torment_systemd(machines, machine, how):
    cured, pid = threading.Event(), machines.pid(machine)

    def run():
        while not cured.is_set():
            os.kill(pid, signal.SIGSTOP)
            cured.wait(0.3 if how == "slow" else None)
            os.kill(pid, signal.SIGCONT)
            cured.wait(0.1)
    thread = in_background(run)
    return lambda: (cured.set(), thread.join())


def break_service(machines, machine, workload):
    machines.must_run(machine, "sh", "-c", f"touch {site.BROKEN}; pkill -KILL -f '^[^ ]*{site.PROGRAM[workload]} '; :")
    return lambda: machines.must_run(machine, "rm", "-f", site.BROKEN)


def start_corosync(machines, machine):
    """Nothing restarts a corosync that has died, or has not completed its start."""
    machines.run(machine, "sh", "-c", "systemctl is-active -q corosync || { pkill -KILL -x corosync; systemctl stop corosync; "
                 "systemctl reset-failed corosync; systemctl start corosync holdfastd; }")


def exhaust(machines, machine, how):
    """The limits are soft ones, and the cure lifts them."""
    cure, limit = torment(machines, machine, how, matrix.DAEMONS), "--as=unlimited:" if how == "no-memory" else "--nofile=1024:"
    lift = f"for pid in $(pgrep 'holdfast|corosync|haproxy'); do prlimit --pid $pid {limit}; done; :"
    return lambda: (cure(), machines.must_run(machine, "sh", "-c", lift))


def fill_disk(machines, machine):
    machines.lab("disk", machine, "full")
    return lambda: machines.lab("disk", machine, "free")


OF_MACHINES = {
    "no-dns": lambda machines, machine: with_file(machines, machine, site.NO_DNS, "systemctl", "start", "campaign-hosts"),
    "full-disk": fill_disk,
    "read-only-disk": lambda machines, machine: with_unit(machines, machine, READ_ONLY_UNIT),
    "slow-disk": lambda machines, machine: torment(machines, machine, "slow-disk", ["holdfastd", "holdfast-arbiterd"]),
    "no-memory": lambda machines, machine: exhaust(machines, machine, "no-memory"),
    "no-descriptors": lambda machines, machine: exhaust(machines, machine, "no-descriptors"),
    "small-mtu": lambda machines, machine: between_servers(machines, machine, "meta length gt 1300"),
    "packet-loss": lambda machines, machine: between_servers(machines, machine, "numgen random mod 100 < 10"),
    "one-way": lambda machines, machine: between_servers(machines, machine, "", ["iifname"]),
}


def inject(machines, machine, case, workload):
    if case.what == "machine":
        return OF_MACHINES[case.how](machines, machine)
    if case.what == "servers":
        return lose_servers(machines, machine, case.how)
    if case.what == "systemd":
        return torment_systemd(machines, machine, case.how)
    if case.how == "broken":
        return break_service(machines, machine, workload)
    return torment(machines, machine, case.how, [site.PROGRAM[workload] if case.what == "service" else case.what])
