"""The faults of the sickness campaign, as a product of what is sick, how, where and when.  Pure."""
import itertools
import typing

DAEMONS = ["holdfastd", "holdfast-guard", "holdfast-runner", "holdfast-arbiterd", "corosync"]
HELPERS = {"proxy": ["holdfast-tickle", "holdfast-copy", "dbus-daemon"],
           "service": ["holdfast-tickle", "holdfast-copy", "dbus-daemon", "holdfast-units", "holdfast-checkd", "holdfast-probe"]}
ON_ARBITER = {"holdfast-arbiterd", "systemd", "dbus-daemon", "machine"}
OF_PROCESSES = ["killed", "hung", "slow", "looping"]
OF_MACHINES = ["no-dns", "full-disk", "read-only-disk", "slow-disk", "no-memory", "no-descriptors", "small-mtu", "packet-loss", "one-way"]
START_TIMEOUT_S = 20
BUS_TIMEOUT_S = 90


class Case(typing.NamedTuple):
    what: str  # a process, "service" for the proxy or the service, "servers" for those behind the proxy, or "machine"
    how: str
    where: str  # owner, backup, arbiter or all
    when: str  # running or boot

    def __str__(self):
        return ":".join(self)


def exists(case):
    if case.where == "arbiter" and case.what not in ON_ARBITER:
        return False
    if case.what == "systemd":  # The kernel protects it from signals other than the host's, and a machine ends with it.
        return case.when == "running" and case.how in ("hung", "slow")
    return True


def cases(workload):
    processes = ["service", *DAEMONS, "systemd", *HELPERS[workload]]
    faults = [*itertools.product(processes, OF_PROCESSES), *(("machine", how) for how in OF_MACHINES), ("service", "broken")]
    faults += [("servers", "refused"), ("servers", "dropped")] * (workload == "proxy")
    product = itertools.product(faults, ["owner", "backup", "arbiter", "all"], ["running", "boot"])
    return [case for fault, where, when in product if exists(case := Case(*fault, where, when))]


def target(case, challenged):
    """The longest wait of clients that the manual promises, in seconds.  In a challenged case, the service has failed too."""
    if case == ("dbus-daemon", "hung", "all", "boot"):
        return 45 + BUS_TIMEOUT_S  # systemd may wait for the bus after it has started corosync, and before it starts holdfastd.
    if case.when == "boot":
        return 45
    if case.what == "service" and case.where == "all" and case.how in ("killed", "hung"):
        return 10 + (START_TIMEOUT_S if case.how == "hung" else 0)  # The next instance is hit too, as soon as it starts.
    if case.what == "service" and case.how in ("killed", "broken"):
        return 2
    if case.what in ("service", "servers"):
        return 5
    if challenged and case.how in ("no-memory", "no-descriptors"):
        return 40  # The daemons crash one after the other, and a guard that has restarted counts the absence of holdfastd anew.
    if challenged and case.how == "packet-loss":
        return 40  # corosync may lose its token, and form a new ring.
    return 15 if challenged or case.where in ("owner", "all") else 2
