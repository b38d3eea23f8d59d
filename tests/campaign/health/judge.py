"""Decides whether the verdicts are true.  This module is pure: all that it knows, including the time, comes from samples.

A phase lasts from one fault or repair to the next.  It ends when the samples have been stable and free of contradictions for some
seconds.  A contradiction is a violation only if it outlasts the grace period, because the cluster needs time to notice a change.
"""
import collections
import dataclasses
import enum
import typing

HEALTHY, DEGRADED, DOWN = VERDICTS = "healthy", "degraded", "down"
FLAP_DAMPING_S = 60  # The cluster delays the recovery alert of a problem that keeps recurring (doc/alerts.md).


class Promise(enum.Enum):
    OUTAGE = "if clients are not served, every reachable node says down"
    ALERT = "an alert reports each outage"
    RECOVERY_ALERT = "an alert reports each recovery"
    SERVICE = "if clients are served, no node with quorum says down"
    SURVIVAL = "a healthy cluster survives the loss of any machine, daemon or network"
    ATTENTION = "no node says healthy while a fault needs attention"
    RECOVERY = "after all repairs, every node says healthy"
    AGREEMENT = "all commands, and all nodes with quorum, give the same verdict"
    STABILITY = "the service and the verdicts become stable"


class Commands(typing.NamedTuple):
    nagios_status: int | None
    brief_word: str
    health_status: int | None


COMMANDS = {HEALTHY: Commands(0, "Well", 0), DEGRADED: Commands(1, "TROUBLE", 1), DOWN: Commands(2, "TROUBLE", 1)}


@dataclasses.dataclass(frozen=True)
class Answer:
    verdict: str | None  # None if the node's daemons run, but status gave no verdict
    quorum: bool
    can_alert: bool = True
    commands: Commands | None = dataclasses.field(default=None, compare=False)
    findings: tuple = dataclasses.field(default=(), compare=False)


@dataclasses.dataclass(frozen=True)
class Sample:
    at: float
    served: bool | None  # None if only some requests succeeded since the previous sample
    answers: dict  # reachable node -> Answer
    alerts: tuple = ()  # the verdicts of the alerts that arrived since the previous sample
    defects: tuple = ()  # the present faults that need attention

    def saying(self, verdict):
        return [node for node, answer in self.answers.items() if answer.verdict == verdict]


class Limits(typing.NamedTuple):
    """All limits are in seconds."""
    effect: float  # A fault may take this long to have any effect.
    stable: float  # The samples must not change for this long.
    grace: float  # A verdict or an alert may lag behind by this much.
    recovery: float  # A failover or a recovery may take this long.


class Change(enum.Enum):
    """What starts a phase."""
    SINGLE_FAILURE = enum.auto()  # the loss of one machine, daemon or network
    LAST_REPAIR = enum.auto()
    OTHER = enum.auto()


class Contradiction(typing.NamedTuple):
    promise: Promise
    text: str
    false_verdict: str | None = None


def is_blind_guess(sample, answer):
    """A node without quorum cannot see whether the other partition serves.  Its wrong verdicts are counted, not failed."""
    if answer.quorum or sample.served is None:
        return False
    if sample.served:
        return answer.verdict == DOWN
    return answer.verdict == DEGRADED and any(other.quorum for other in sample.answers.values())


def service_contradictions(sample):
    for node, answer in sample.answers.items():
        if is_blind_guess(sample, answer):
            continue
        if sample.served is False and answer.verdict != DOWN:
            yield Contradiction(Promise.OUTAGE, f"clients are not served, but {node} says {answer.verdict}", answer.verdict)
        elif sample.served and answer.quorum and answer.verdict == DOWN:
            yield Contradiction(Promise.SERVICE, f"clients are served, but {node} has quorum and says down", DOWN)
        elif sample.defects and answer.verdict == HEALTHY:
            yield Contradiction(Promise.ATTENTION, f"{node} says healthy despite {', '.join(sample.defects)}", HEALTHY)


def disagreements(sample):
    for node, answer in sample.answers.items():
        if answer.verdict not in VERDICTS:
            yield Contradiction(Promise.AGREEMENT, f"the daemons run on {node}, but status gives no verdict")
        elif answer.commands not in (None, COMMANDS[answer.verdict]):
            yield Contradiction(Promise.AGREEMENT, f"{node} says {answer.verdict}, but also {answer.commands}")
    with_quorum = {node: answer.verdict for node, answer in sample.answers.items() if answer.quorum}
    if len(set(with_quorum.values())) > 1:
        yield Contradiction(Promise.AGREEMENT, f"the nodes with quorum disagree: {with_quorum}")


class Judge:
    def __init__(self, nodes, limits):
        self.nodes, self.limits = nodes, limits
        self.last = None  # the latest sample
        self.change, self.must_survive = Change.OTHER, False
        self.began = self.unchanged_since = 0
        self.open = {}  # contradiction -> when it appeared
        self.outage_alerted, self.last_alert = False, None
        self.compared, self.false = collections.Counter(), collections.Counter()
        self.blind = collections.Counter()
        self.outages = self.survived = 0

    def claims_health(self):
        return bool(self.last and self.last.saying(HEALTHY))

    def begin(self, at, change):
        self.change, self.must_survive = change, change is Change.SINGLE_FAILURE and self.claims_health()
        self.began = self.unchanged_since = at
        self.open = {}

    def contradictions(self, sample):
        yield from service_contradictions(sample)
        yield from disagreements(sample)
        if sample.served is False:
            if not self.outage_alerted and any(answer.can_alert for answer in sample.answers.values()):
                yield Contradiction(Promise.ALERT, "clients are not served, but no alert says down")
            if self.must_survive:
                yield Contradiction(Promise.SURVIVAL, "a node said healthy, but one failure stopped the service", HEALTHY)
        if self.change is Change.LAST_REPAIR:
            if others := [node for node in self.nodes if node not in sample.saying(HEALTHY)]:
                yield Contradiction(Promise.RECOVERY, "the verdict is not healthy on " + ", ".join(others))
            elif self.last_alert not in (None, HEALTHY):
                yield Contradiction(Promise.RECOVERY_ALERT, f"the cluster is healthy, but the last alert says {self.last_alert}")

    def is_stable(self, at):
        """A verdict of healthy after a fault may be out of date, so it counts only when the grace period is over."""
        wait = self.limits.grace if self.claims_health() else self.limits.effect
        return (at - self.unchanged_since >= self.limits.stable and
                (self.change is Change.LAST_REPAIR or at - self.began >= wait))

    def is_overdue(self, contradiction, at):
        longer = {Promise.SURVIVAL: self.limits.recovery, Promise.RECOVERY: self.limits.recovery,
                  Promise.RECOVERY_ALERT: self.limits.grace + FLAP_DAMPING_S}
        return at - self.open[contradiction] >= longer.get(contradiction.promise, self.limits.grace)

    def record(self, sample):
        for verdict in sample.alerts:
            self.last_alert = verdict
            self.outage_alerted = verdict == DOWN or (self.outage_alerted and verdict != HEALTHY)
        if sample.served is None or not self.last or (sample.served, sample.answers) != (self.last.served, self.last.answers):
            self.unchanged_since = sample.at
        self.last = sample
        self.open = {each: self.open.get(each, sample.at) for each in self.contradictions(sample)}

    def conclude(self, violations):
        sample = self.last
        self.compared.update(answer.verdict for answer in sample.answers.values())
        self.false.update(each.false_verdict for each in violations)
        self.blind.update(answer.verdict for answer in sample.answers.values() if is_blind_guess(sample, answer))
        self.outages += sample.served is False
        self.survived += bool(self.must_survive and sample.served)
        # The next outage needs an alert of its own, unless a node without quorum has already sent one and still says down.
        if sample.served and not sample.saying(DOWN):
            self.outage_alerted = False
        return violations

    def step(self, sample):
        """Returns None while the phase goes on, and the list of violations when it has ended."""
        self.record(sample)
        if overdue := [each for each in self.open if self.is_overdue(each, sample.at)]:
            return self.conclude(overdue)
        if not self.open and self.is_stable(sample.at):
            return self.conclude([])
        if sample.at - self.began >= 2 * self.limits.recovery:
            return self.conclude([Contradiction(Promise.STABILITY, f"still changing after {sample.at - self.began:.0f} s")])
        return None

    def summary(self):
        compared = ", ".join(f"{self.compared[verdict]} {verdict}" for verdict in VERDICTS)
        false = ", ".join(f'{self.false[verdict]} false "{verdict}"' for verdict in VERDICTS)
        return (f"verdicts: {self.compared.total()} compared ({compared}); {false}; {self.outages} stable outages; "
                f"{self.survived} failures survived by a healthy cluster; nodes without quorum said "
                f'"down" {self.blind[DOWN]} times while others served, and "degraded" {self.blind[DEGRADED]} times during an outage')
