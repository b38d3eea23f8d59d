"""Judges one case by what clients got, and by what probes of the machines showed.  Pure."""
import bisect
import dataclasses
import itertools

SERVED, STAYS = "clients are served in time if a node could serve them", "the VIP moves only for a gain"
PROMISES = [SERVED, STAYS]


@dataclasses.dataclass(frozen=True)
class Look:
    """One probe of all machines."""
    time: float
    able: frozenset  # the nodes that could serve clients
    well: frozenset  # those of them that have nothing wrong at all, including the service if they run it


def able_since(looks, time):
    """Since when one node has been able to serve, without interruption until this time.  None if none is."""
    able, since = None, None
    for look in reversed([look for look in looks if look.time <= time]):
        able = look.able if able is None else able & look.able
        if not able:
            break
        since = look.time
    return since


def longest_wait(visits, looks, begin, end):
    """The longest time without a page during which one and the same node could have served."""
    times = [begin, *visits[bisect.bisect(visits, begin):bisect.bisect(visits, end)], end]
    longest = 0
    for last, following in itertools.pairwise(times):
        for time in [*(look.time for look in looks if last < look.time < following), following] if following - last > longest else []:
            if (since := able_since(looks, time)) is not None:
                longest = max(longest, time - (last if since == looks[0].time else max(last, since)))
    return longest


def idle_moves(moves, visits, looks, begin, preferred=None):
    """The moves, as pairs of a time and the former owner, away from a node that has been well and has served since it got the VIP.

    If the first move has left the preferred node, the second one is the failback that the administrator has asked for.
    """
    idle = []
    failback = moves[1:2] if moves and moves[0][1] == preferred else []
    for time, former in moves:
        seen = [look for look in looks if begin <= look.time <= time + 1]
        pages = [begin, *(visit for visit in visits if begin < visit < time), time]
        has_served = all(later - earlier < 1 for earlier, later in itertools.pairwise(pages))
        if has_served and all(former in look.well for look in seen) and (time, former) not in failback:
            idle.append((time, former))
        begin = time
    return idle


def futile_moves(moves, visits, looks):
    """The moves while no node could serve, and those that brought no page before the next.  Two may be needed to find that out."""
    fruitless = [move for move, following in itertools.pairwise(moves) if not any(move[0] < visit < following[0] for visit in visits)]
    return [move for move in moves if move in fruitless or not any(look.able for look in looks if abs(look.time - move[0]) < 2)][2:]
