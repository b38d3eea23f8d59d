/* paths.pml - several paths to one lock server are one vote, as a model for spin: doc/internals/protocol.md, "One vote for
 * each server".  lease.pml covers terms, clocks and disks; this model covers only how grants are counted.
 *
 * Two nodes want one lock on three servers.  Node 1 has one path to each server.  Node 0 has two paths to server 0:
 *
 *   by default  both belong to one entry of its configuration
 *   -DALIAS     they are two entries, because the name that should lead to server 2 leads to server 0
 *
 * A grant is over at the node before it is over at the server.  A server may restart with its record and a new
 * incarnation.  The node may hear of a connection or a grant late, or never.
 *
 * Safety: never two owners.  -DREACH looks for node 0 owning by its second path.  Variants that must fail:
 *
 *   -DBROKEN_TWICE    each path (with -DALIAS: each entry) has a vote
 *   -DBROKEN_RESTART  with -DALIAS: different incarnations are taken for different servers */
#ifndef RESTARTS
#define RESTARTS 1
#endif
#define NOBODY 2

/* Node 0's paths. Path 3 is the second path to server 0. With -DALIAS it replaces path 2. */
#define SERVER_OF(p) (p % 3)
#if defined(ALIAS)
#define EXISTS(p) (p != 2)
#define ENTRY_OF(p) (p == 3 -> 2 : p)
#elif defined(BROKEN_TWICE)
#define EXISTS(p) true
#define ENTRY_OF(p) p
#else
#define EXISTS(p) true
#define ENTRY_OF(p) (p % 3)
#endif
#define INCARNATION(s) (1 + s + 3 * life[s])
#define BIT(e) (1 << (e))

byte holder[3] = NOBODY, life[3], restarts;

/* Node 1: a bit for each server whose grant counts. */
byte other;

/* Node 0, by entry: the incarnation of its connection, the path, and a WELCOME that is under way. */
byte incarnation[4], path[4], welcome[4];
bool grant[4];
/* By entry, a bit for each other entry that was known when the last request was sent / when the last answered one was. */
byte asked_after[4], answered_after[4], distinct[4];
bool asking[4], answer[4], granted[4];

#ifdef BROKEN_TWICE
#define VOTES(a, b) (grant[a] && grant[b])
#else
#define VOTES(a, b) (grant[a] && grant[b] && (distinct[a] & BIT(b)) != 0)
#endif
#define OWNS_0 (VOTES(0, 1) || VOTES(0, 2) || VOTES(1, 2) || VOTES(0, 3) || VOTES(1, 3) || VOTES(2, 3))
#define OWNS_1 (other != 0 && other != 1 && other != 2 && other != 4)
#define USES(s) (grant[ENTRY_OF(s)] && EXISTS(s) || granted[ENTRY_OF(s)] && EXISTS(s) || \
                 s == 0 && (grant[ENTRY_OF(3)] || granted[ENTRY_OF(3)]))

inline judge()
{
    assert(!(OWNS_0 && OWNS_1));
#ifdef REACH
    assert(!(OWNS_0 && grant[ENTRY_OF(3)] && path[ENTRY_OF(3)] == 3))
#endif
}

/* A new connection ends the entry's session, but its grant goes on. */
inline connect(p)
{
    EXISTS(p);
    e = ENTRY_OF(p);
    path[e] = p;
    welcome[e] = INCARNATION(SERVER_OF(p));
    asking[e] = false;
    answer[e] = false;
    granted[e] = false;
    asked_after[e] = 0;
    e = 0
}

inline take_welcome(n)
{
    welcome[n] != 0;
    for (e : 0 .. 3) {
        if
        :: incarnation[n] != welcome[n] ->
            asked_after[e] = asked_after[e] & ~BIT(n);
            answered_after[e] = answered_after[e] & ~BIT(n);
            answered_after[n] = 0
        :: else
        fi;
        if
        :: incarnation[e] == welcome[n] ->
            distinct[n] = distinct[n] & ~BIT(e);
            distinct[e] = distinct[e] & ~BIT(n)
        :: else
        fi
    }
    incarnation[n] = welcome[n];
    welcome[n] = 0;
    e = 0
}

inline ask(n)
{
    incarnation[n] != 0 && welcome[n] == 0 && !asking[n] && !answer[n];
    asking[n] = true;
    for (e : 0 .. 3) {
        asked_after[n] = asked_after[n] | (e != n && incarnation[e] != 0 -> BIT(e) : 0)
    }
    e = 0
}

/* A connection does not outlive its server's process. */
inline serve(n)
{
    asking[n] && incarnation[n] == INCARNATION(SERVER_OF(path[n]));
    asking[n] = false;
    answer[n] = true;
    granted[n] = holder[SERVER_OF(path[n])] != 1;
    holder[SERVER_OF(path[n])] = (granted[n] -> 0 : 1)
}

#ifdef BROKEN_RESTART
#define OVERLAP(a, b) (incarnation[b] != 0)
#else
#define OVERLAP(a, b) ((answered_after[a] & BIT(b)) != 0 && (answered_after[b] & BIT(a)) != 0)
#endif

inline take_answer(n)
{
    answer[n];
    grant[n] = grant[n] || granted[n];
    answered_after[n] = answered_after[n] | asked_after[n];
    answer[n] = false;
    granted[n] = false;
    asked_after[n] = 0;
    for (e : 0 .. 3) {
        if
        :: incarnation[e] != incarnation[n] && OVERLAP(n, e) ->
            distinct[n] = distinct[n] | BIT(e);
            distinct[e] = distinct[e] | BIT(n)
        :: else
        fi
    }
    e = 0;
    judge()
}

inline grant_other(s)
{
    holder[s] != 0;
    holder[s] = 1;
    other = other | BIT(s);
    judge()
}

/* Only server 0 restarts, since only it can be taken for two. */
active proctype world()
{
    byte e;

    do
#define ENTRY(n) \
    :: d_step { connect(n) } :: d_step { take_welcome(n) } :: d_step { ask(n) } :: d_step { serve(n) } \
    :: d_step { take_answer(n) } :: d_step { grant[n]; grant[n] = false }
#define SERVER(s) \
    :: d_step { grant_other(s) } :: d_step { other = other & ~BIT(s) } \
    :: d_step { holder[s] == 0 && !(USES(s)) || holder[s] == 1 && (other & BIT(s)) == 0; holder[s] = NOBODY }
    ENTRY(0) ENTRY(1) ENTRY(2) ENTRY(3)
    SERVER(0) SERVER(1) SERVER(2)
    :: d_step { restarts < RESTARTS; restarts++; life[0]++ }
    od
}
