/* copies.pml - the copies of the configuration as a model for spin: doc/internals/cib.md, "Continuing without a node".
 *
 * There are two nodes with a disk each, and three lock servers that keep a copy.  lease.pml models the lock itself.
 * Here a node may win it at any time with a higher term, and the previous owner may notice late.  Any step may happen
 * at any time or never, so cut or slow links, paused processes and power cuts need no state of their own.  A node
 * that returns restarts from its disk.
 *
 * A configuration is the term and count of its generation and the changes in it.  Safety: a node that decides with the newest
 * lock starts from all that was acknowledged.  One of the servers may lose its disk (WIPES).  tests/model/run checks that,
 * and that spin rejects each variant without one rule:
 *
 *   -DBROKEN_ALONE   acknowledges without the servers while a node is missing
 *   -DBROKEN_KEPT    acknowledges what one server keeps     -DBROKEN_FEW     reads one server
 *   -DBROKEN_UNREAD  decides before the copy is read        -DBROKEN_WRITER  an earlier writer is not refused
 *   -DBROKEN_TERM    two openings at one term are alike
 *   -DBROKEN_BLANK   a server that lost its disk answers as if nothing had been there
 *   -DBROKEN_WAIT    ... takes part while an opening that began before goes on
 *   -DBROKEN_REFILL  ... is given a copy by a node that may have been refused since */
#ifndef TERMS
#define TERMS 2
#endif
#ifndef CHANGES
#define CHANGES 1 /* 2 at most */
#endif
#ifndef WIPES
#define WIPES 0
#endif
#ifndef MEETINGS
#define MEETINGS 0 /* after the first time together */
#endif

#define NODES 2
#define SERVERS 3

/* a configuration: term << 5 | count << 2 | changes, so that the better lineage is the greater number */
#define CHANGES_IN(c) ((c) & 3)
#define TERM_OF(c) ((c) >> 5)
#define MORE(a, b) ((a) > (b) -> (a) : (b))

/* a set of servers: a bit for each */
#define BIT(s) (1 << (s))
#define HAS(set, s) (((set) & BIT(s)) != 0)
#define MAJORITY(set) ((set) == 3 || (set) >= 5)

/* For each node: the configuration on its disk, the term at which it believes that it holds the lock, whether
 * it is in one group with the other or has noticed that it is alone, and whether it is quorate. */
byte disk[NODES], term[NODES];
bool together = true, alone[NODES], decides[NODES];

/* The state of holdfast-copy: the number of its opening (0: closed); the servers that answered, that were
 * blank, that have confirmed since, and that store the current configuration; and the best copy seen so
 * far. */
byte opening[NODES], heard[NODES], lost[NODES], sure[NODES], kept[NODES], best[NODES];
bool read[NODES];

/* servers: the copy, the highest opening, and whether there may have been a copy before */
byte copy[SERVERS], promised[SERVERS];
bool blank[SERVERS];

byte top, changes, acknowledged, wipes = WIPES, meetings = MEETINGS;

/* --- nodes --- */

#define EXPECT_ALL(n) assert(t != top || (acknowledged & ~CHANGES_IN(disk[n])) == 0)

inline decide(n, with) /* at term t */
{
    decides[n] = true;
    decides[with] = true;
    if
    :: t > TERM_OF(disk[n]) -> disk[n] = t << 5 | 4 | CHANGES_IN(disk[n])
    :: else ->
        assert((disk[n] & 28) != 28);
        disk[n] = disk[n] + 4
    fi;
    disk[with] = disk[n];
    EXPECT_ALL(n);
    t = 0
}

inline shut(n)
{
    opening[n] = 0;
    heard[n] = 0;
    lost[n] = 0;
    sure[n] = 0;
    kept[n] = 0;
    best[n] = 0;
    read[n] = false
}

/* The nodes are symmetric, so node 0 can be the first owner. */
inline win_lock(n)
{
    top < TERMS && (n == 0 || top > 0);
    top++;
    term[n] = top;
    decides[n] = false;
    if
    :: together -> decides[1 - n] = false
    :: else -> shut(n)
    fi
}

inline part()
{
    together;
    together = false
}

inline notice(n)
{
    !together && !alone[n];
    alone[n] = true;
    decides[n] = false;
    shut(n)
}

inline meet()
{
    !together && meetings > 0;
    meetings--;
    together = true;
    alone[0] = false;
    alone[1] = false;
    decides[0] = false;
    decides[1] = false;
    shut(0);
    shut(1);
    disk[0] = MORE(disk[0], disk[1]);
    disk[1] = disk[0]
}

/* If no node is missing, the nodes do not wait for the servers.  The lease's timing ensures that the previous
 * owner has let go before it can hear of the next one. */
inline decide_together()
{
    together && !decides[0] && MORE(term[0], term[1]) > 0;
    t = MORE(term[0], term[1]);
    if
    :: term[0] < t -> term[0] = 0
    :: term[1] < t -> term[1] = 0
    :: else
    fi;
    decide(0, 1)
}

inline change_together()
{
    together && decides[0] && changes < CHANGES;
    disk[0] = disk[0] | BIT(changes);
    disk[1] = disk[0];
    changes++;
    acknowledged = acknowledged | CHANGES_IN(disk[0])
}

inline change(n)
{
    alone[n] && decides[n] && changes < CHANGES;
    disk[n] = disk[n] | BIT(changes);
    changes++;
    kept[n] = 0;
#ifdef BROKEN_ALONE
    acknowledged = acknowledged | CHANGES_IN(disk[n])
#endif
}

/* --- the copy --- */

/* Node 1 coordinates when both are present, so that the coordinator need not own the lock. */
#define TERM_HERE(n) (alone[n] -> term[n] : MORE(term[0], term[1]))
#define MAY_OPEN(n) (TERM_HERE(n) > 0 && (alone[n] || n == 1))
#ifdef BROKEN_TERM
#define NUMBER(n, round) (TERM_HERE(n) << 2)
#else
#define NUMBER(n, round) (TERM_HERE(n) << 2 | round << 1 | n)
#endif

inline open(n)
{
    opening[n] == 0 && MAY_OPEN(n);
    opening[n] = NUMBER(n, 0);
#ifdef BROKEN_UNREAD
    if
    :: alone[n] && !decides[n] -> t = term[n]; decide(n, n)
    :: else
    fi
#endif
}

#define IS_REFUSED(n) (promised[0] > opening[n] || promised[1] > opening[n] || promised[2] > opening[n])

inline open_again(n)
{
    opening[n] != 0 && IS_REFUSED(n) && opening[n] != NUMBER(n, 1);
    shut(n);
    opening[n] = NUMBER(n, 1)
}

#ifdef BROKEN_BLANK
#define KNOWING(n) heard[n]
#else
#define KNOWING(n) (heard[n] & ~lost[n])
#endif
#ifdef BROKEN_FEW
#define IS_READ(n) (KNOWING(n) != 0)
#else
#define IS_READ(n) (MAJORITY(KNOWING(n)) || heard[n] == 7)
#endif

inline learn(n)
{
    read[n] = true;
    disk[n] = MORE(disk[n], best[n]);
    best[n] = 0;
    if
    :: together -> disk[1 - n] = disk[n]
    :: else
    fi;
    if
    :: alone[n] && !decides[n] -> t = term[n]; decide(n, n)
    :: else
    fi
}

#ifdef BROKEN_TERM /* the last node to ask then writes, and a refused node does not retry */
byte writer[SERVERS];
#define WRITES(n, s) writer[s] = n
#define IS_WRITER(n, s) (promised[s] == opening[n] && writer[s] == n)
#elif defined(BROKEN_WRITER)
#define WRITES(n, s) skip
#define IS_WRITER(n, s) true
#else
#define WRITES(n, s) skip
#define IS_WRITER(n, s) (promised[s] == opening[n])
#endif

/* A server is asked again after another one turned out to be blank. */
inline ask(n, s)
{
    opening[n] != 0 && opening[n] >= promised[s] &&
        (!HAS(heard[n], s) || (lost[n] != 0 && !HAS(sure[n] | lost[n], s)));
    promised[s] = opening[n];
    WRITES(n, s);
    heard[n] = heard[n] | BIT(s);
    if
    :: !read[n] -> best[n] = MORE(best[n], copy[s])
    :: else
    fi;
    if
    :: blank[s] -> lost[n] = BIT(s); sure[n] = 0
    :: !blank[s] && lost[n] != 0 -> sure[n] = sure[n] | BIT(s)
    :: else
    fi;
    if
    :: !read[n] && IS_READ(n) -> learn(n)
    :: else
    fi
}

#ifdef BROKEN_REFILL
#define MAY_FILL(n, s) true
#else
#define MAY_FILL(n, s) (!HAS(lost[n], s) || MAJORITY(sure[n]))
#endif
#ifdef BROKEN_KEPT
#define IS_KEPT(n) true
#else
#define IS_KEPT(n) MAJORITY(kept[n])
#endif

inline put(n, s)
{
    read[n] && HAS(heard[n], s) && !HAS(kept[n], s) && MAY_FILL(n, s) && IS_WRITER(n, s);
    copy[s] = disk[n];
    blank[s] = false;
    lost[n] = lost[n] & ~BIT(s);
    if
    :: lost[n] == 0 -> sure[n] = 0
    :: else
    fi;
    if
    :: alone[n] -> kept[n] = kept[n] | BIT(s)
    :: else
    fi;
    if
    :: alone[n] && decides[n] && IS_KEPT(n) -> acknowledged = acknowledged | CHANGES_IN(disk[n])
    :: else
    fi
}

/* --- a lost disk --- */

/* The server stays out for max-hold, which is longer than any opening lasts. */
inline forget(n, s)
{
#ifdef BROKEN_WAIT
    skip
#else
    if
    :: !read[n] ->
        heard[n] = heard[n] & ~BIT(s);
        lost[n] = lost[n] & ~BIT(s);
        sure[n] = sure[n] & ~BIT(s)
    :: else
    fi
#endif
}

inline lose_disk(s)
{
    wipes > 0;
    wipes--;
    copy[s] = 0;
    promised[s] = 0;
    blank[s] = true;
    forget(0, s);
    forget(1, s)
}

/* --- merging equivalent states --- */

/* Once an opening has been read, a server that refuses it will always refuse it. */
inline forget_refusing(n)
{
    k = 0;
    do
    :: k < SERVERS ->
        if
        :: read[n] && lost[n] == 0 && promised[k] > opening[n] -> heard[n] = heard[n] & ~BIT(k)
        :: else
        fi;
        k++
    :: else -> break
    od;
    k = 0
}

/* The servers are symmetric, so one ordering of them is enough (see lease.pml). */
hidden int key[SERVERS], other;
#define BITS(n, s)                                                                                         \
    ((heard[n] >> s & 1) | (lost[n] >> s & 1) << 1 | (sure[n] >> s & 1) << 2 | (kept[n] >> s & 1) << 3)
#define KEY(s) (copy[s] << 13 | promised[s] << 9 | blank[s] << 8 | BITS(0, s) << 4 | BITS(1, s))

#define EXCHANGE(array, a, b)                                                                              \
    other = array[a];                                                                                      \
    array[a] = array[b];                                                                                   \
    array[b] = other
#define EXCHANGE_BITS(set, a, b)                                                                           \
    other = (set >> a ^ set >> b) & 1;                                                                     \
    set = set ^ (other << a | other << b)

inline exchange_bits(n, a, b)
{
    EXCHANGE_BITS(heard[n], a, b);
    EXCHANGE_BITS(lost[n], a, b);
    EXCHANGE_BITS(sure[n], a, b);
    EXCHANGE_BITS(kept[n], a, b)
}

inline order(a, b)
{
    if
    :: key[a] < key[b] ->
        EXCHANGE(key, a, b);
        EXCHANGE(copy, a, b);
        EXCHANGE(promised, a, b);
        EXCHANGE(blank, a, b);
#ifdef BROKEN_TERM
        EXCHANGE(writer, a, b);
#endif
        exchange_bits(0, a, b);
        exchange_bits(1, a, b)
    :: else
    fi
}

inline merge()
{
#if !defined(BROKEN_WRITER) && !defined(BROKEN_TERM)
    forget_refusing(0);
    forget_refusing(1);
#endif
    key[0] = KEY(0);
    key[1] = KEY(1);
    key[2] = KEY(2);
    order(0, 1);
    order(1, 2);
    order(0, 1)
}

#define EACH_NODE(action) :: d_step { action(0) } :: d_step { action(1) }
#define EACH_SERVER(action) :: d_step { action(0) } :: d_step { action(1) } :: d_step { action(2) }
#define EACH_PAIR(action)                                                                                  \
    :: d_step { action(0, 0) } :: d_step { action(0, 1) } :: d_step { action(0, 2) }                       \
    :: d_step { action(1, 0) } :: d_step { action(1, 1) } :: d_step { action(1, 2) }

active proctype world()
{
    byte k, t; /* 0 between steps */

    do
    :: atomic {
        if
        EACH_NODE(win_lock)
        :: d_step { part() }
        EACH_NODE(notice)
        :: d_step { meet() }
        :: d_step { decide_together() }
        :: d_step { change_together() }
        EACH_NODE(change)
        EACH_NODE(open)
        EACH_NODE(open_again)
        EACH_PAIR(ask)
        EACH_PAIR(put)
        EACH_SERVER(lose_disk)
        fi;
        d_step { merge() }
    }
    od
}
