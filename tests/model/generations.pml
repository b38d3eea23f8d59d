/* generations.pml - how views number their generations, as a model for spin: doc/internals/cib.md, "Why nothing acknowledged is lost".
 *
 * There are three stores.  Any two form a view, which begins with the better of their states.  Each store writes the
 * view's state at any time, the view may end at any step, and the lock's term may rise at any time.  copies.pml shows
 * that a view stops writing once it has ended.
 *
 * Safety: each view begins with all that was acknowledged.  Variants without one rule:
 *
 *   -DBROKEN_BASE   the generation begins before both have what it begins with
 *   -DBROKEN_OPEN   changes begin before both have the generation
 *   -DBROKEN_COUNT  each term counts from 1 */
#define VIEWS 5
#define TERMS 2
#define CHANGES 3

/* a state: term << 8 | count << 5 | epoch << 3 | a bit for each change in it */
#define LINEAGE(s) ((s) >> 3)
#define CHANGES_IN(s) ((s) & 7)
#define TERM_OF(s) ((s) >> 8)
#define EVERYWHERE (disk[one] == now && disk[other] == now)

mtype = {ENDED, QUORATE, BEGUN, OPEN};

short disk[3], now;
mtype phase = ENDED;
byte one, other, term, views, changes, acknowledged;

/* If the lineages are equal, either may win. */
inline meet(winner, loser)
{
    views < VIEWS && LINEAGE(disk[winner]) >= LINEAGE(disk[loser]);
    views++;
    one = winner;
    other = loser;
    now = disk[winner];
    phase = QUORATE;
    assert((acknowledged & ~CHANGES_IN(now)) == 0)
}

inline next_term()
{
    phase != ENDED && term + 1 < TERMS;
    term++;
    phase = QUORATE
}

inline begin()
{
#ifdef BROKEN_BASE
    phase == QUORATE;
#else
    phase == QUORATE && EVERYWHERE;
#endif
#ifdef BROKEN_COUNT
    now = (term > TERM_OF(now) -> now & 31 : now);
#endif
    now = (term << 8 | now & 255) + 32;
    phase = BEGUN
}

inline open()
{
#ifdef BROKEN_OPEN
    phase == BEGUN;
#else
    phase == BEGUN && EVERYWHERE;
#endif
    phase = OPEN
}

inline change()
{
    phase == OPEN && changes < CHANGES;
    now = (now + 8) | 1 << changes;
    changes++
}

inline acknowledge()
{
    phase == OPEN;
    acknowledged = acknowledged | CHANGES_IN(disk[one] & disk[other])
}

active proctype world()
{
    do
    :: d_step { meet(0, 1) } :: d_step { meet(0, 2) } :: d_step { meet(1, 2) }
    :: d_step { meet(1, 0) } :: d_step { meet(2, 0) } :: d_step { meet(2, 1) }
    :: d_step { phase != ENDED; disk[one] = now }
    :: d_step { phase != ENDED; disk[other] = now }
    :: d_step { next_term() }
    :: d_step { begin() }
    :: d_step { open() }
    :: d_step { change() }
    :: d_step { acknowledge() }
    od
}
