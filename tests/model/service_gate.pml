/* service_gate.pml - a model of the service gate for spin.
 *
 * Two nodes compete for the lock of one gated resource.  The lock servers appear as a single server, because lease.pml
 * shows that they act as one: the lock has one holder, its tokens increase, and a node's deadline never exceeds the lease.
 *
 * Each step of the guard, the daemon and the agent is separate, and time may pass between any two.  This covers a frozen
 * process, a frozen machine and a lost message.  Nothing forces a node to stop its instance, and a node may start one at
 * any time with the last token that it has seen.  This covers a takeover that waits for nothing but the lock, and a
 * successor that carries out a stale order.  For a promotable clone, read "promote" for "start" and "demote" for "stop".
 *
 * Safety: at most one instance can reach the network, and an instance never reaches it again after a newer one has.
 *
 * These variants look for a state that must be reachable, and report it as a violation:
 *
 *   -DREACH_TAKEOVER   the successor answers while the old instance still runs
 *   -DREACH_RESTART    an instance still answers after a restarted guard has won a new token
 *
 * Spin must reject these broken variants:
 *
 *   -DBROKEN_DEADLINE  the gate ignores the deadline
 *   -DBROKEN_REOPEN    the gate reopens for an old instance when the node wins the lock again
 *   -DBROKEN_RELEASE   the guard releases the lock before it closes the gate
 *   -DBROKEN_REBIND    a start binds an instance that is already running to the current token
 *   -DBROKEN_LATE      the gate is bound after the agent has run
 *   -DBROKEN_VERIFY    the successor does not wait for an instance whose gate no monitor has verified
 *   -DBROKEN_UNBIND    the gate is unbound before the demotion has succeeded */
#ifndef TOKENS
#define TOKENS 3
#endif

#define NODES 2
#define NOBODY NODES
#define LEASE 2 /* ticks */
#define UNBOUND 0

/* the lock server */
byte holder = NOBODY, term, left;

/* the guards: a grant that is on its way or not yet written to the map, and the token that the guard owns (0: none) */
byte grant[NODES], grant_left[NODES], owned[NODES];
bool releasing[NODES];

/* the entry in each kernel's map */
byte deadline[NODES], since[NODES];

/* the daemons: the last token that the guard reported */
byte told[NODES];

/* the instances */
mtype = { stopped, starting, running, stopping };
mtype state[NODES] = stopped;
byte bound[NODES];      /* the token that the gate is bound to */
bool outside[NODES];    /* a process is outside the cgroup */
bool verified[NODES];   /* a monitor has found all processes inside the cgroup */
bool answered[NODES];   /* the instance has answered a client */
bool superseded[NODES]; /* the other node's instance has answered since then */

#define SERVES(n) (state[n] == running || state[n] == stopping)

#ifdef BROKEN_DEADLINE
#define IN_TIME(n) (since[n] != 0)
#else
#define IN_TIME(n) (deadline[n] > 0)
#endif
#ifdef BROKEN_REOPEN
#define SAME_TENURE(n) true
#else
#define SAME_TENURE(n) (since[n] <= bound[n])
#endif

/* An unbound gate passes everything, because a replica needs the network. */
#define PASSES(n) (outside[n] || bound[n] == UNBOUND || (IN_TIME(n) && SAME_TENURE(n)))
#define REACHES(n) (SERVES(n) && PASSES(n))

/* --- the lock and the guard --- */

inline bid(n)
{
    term < TOKENS && owned[n] == 0 && !releasing[n] && (left == 0 || holder == n);
    term++;
    holder = n;
    left = LEASE;
    grant[n] = term;
    grant_left[n] = LEASE
}

inline renew(n)
{
    owned[n] == term && holder == n;
    left = LEASE;
    grant[n] = term;
    grant_left[n] = LEASE
}

/* This is service_lease_renew().  A grant that arrives after the deadline begins a new tenure. */
inline write_entry(n)
{
    grant_left[n] > 0;
    if
    :: deadline[n] == 0 -> since[n] = grant[n]
    :: else
    fi;
    owned[n] = grant[n];
    deadline[n] = grant_left[n];
    grant[n] = 0;
    grant_left[n] = 0
}

/* The guard notices that its lease has ended, or it restarts.  The map keeps its entry. */
inline forget_lock(n)
{
    owned[n] = 0;
    grant[n] = 0;
    grant_left[n] = 0
}

/* The guard may give up the lock while the instance runs, for example after a failed stop. */
inline close_gate(n)
{
    owned[n] != 0 && !outside[n];
#ifndef BROKEN_RELEASE
    deadline[n] = 0;
#endif
    releasing[n] = true;
    forget_lock(n)
}

inline release(n)
{
    releasing[n];
    releasing[n] = false;
    if
    :: holder == n -> holder = NOBODY; left = 0
    :: else
    fi
}

#define COUNT_DOWN(ticks) ticks = (ticks > 0 -> ticks - 1 : 0)

inline tick()
{
    COUNT_DOWN(left);
    COUNT_DOWN(deadline[0]);
    COUNT_DOWN(deadline[1]);
    COUNT_DOWN(grant_left[0]);
    COUNT_DOWN(grant_left[1])
}

/* --- the daemon and the agent --- */

inline report_token(n)
{
    owned[n] != 0;
    told[n] = owned[n]
}

/* The scheduler waits for the old instance to stop, unless a monitor has verified its gate. */
#ifdef BROKEN_VERIFY
#define MAY_START(n) true
#else
#define MAY_START(n) (state[1 - n] == stopped || verified[1 - n])
#endif

inline begin_start(n)
{
    state[n] == stopped && told[n] != 0 && MAY_START(n);
    state[n] = starting;
#ifndef BROKEN_LATE
    bound[n] = told[n]
#endif
}

inline end_start(n)
{
    state[n] == starting;
    state[n] = running
}

/* An instance with a process outside the cgroup is like any resource with requires=lease, so its start is safe only if
 * the other instance has stopped. */
inline end_start_outside(n)
{
    state[n] == starting && state[1 - n] == stopped;
    state[n] = running;
    outside[n] = true
}

/* The agent's start succeeds without doing anything if the instance is already running. */
inline start_again(n)
{
    state[n] == running;
#if defined(BROKEN_REBIND) || defined(BROKEN_LATE)
    bound[n] = told[n]
#endif
}

inline monitor(n)
{
    state[n] == running && !outside[n] && PASSES(n);
    verified[n] = true
}

inline begin_stop(n)
{
    state[n] == running;
    state[n] = stopping;
#ifdef BROKEN_UNBIND
    bound[n] = UNBOUND
#endif
}

inline end_stop(n)
{
    state[n] == stopping;
    state[n] = stopped;
    bound[n] = UNBOUND;
    outside[n] = false;
    verified[n] = false;
    answered[n] = false;
    superseded[n] = false
}

/* --- the client --- */

inline answer(n)
{
    REACHES(n);
    assert(!superseded[n]);
    answered[n] = true;
    superseded[1 - n] = answered[1 - n];
#ifdef REACH_TAKEOVER
    assert(!(state[1 - n] == running && answered[1 - n]));
#endif
#ifdef REACH_RESTART
    assert(outside[n] || owned[n] <= bound[n]);
#endif
}

#define EACH_NODE(action) :: d_step { action(0) } :: d_step { action(1) }

active proctype world()
{
    do
    :: atomic {
        if
        EACH_NODE(bid)
        EACH_NODE(renew)
        EACH_NODE(write_entry)
        EACH_NODE(forget_lock)
        EACH_NODE(close_gate)
        EACH_NODE(release)
        :: d_step { tick() }
        EACH_NODE(report_token)
        EACH_NODE(begin_start)
        EACH_NODE(end_start)
        EACH_NODE(end_start_outside)
        EACH_NODE(start_again)
        EACH_NODE(monitor)
        EACH_NODE(begin_stop)
        EACH_NODE(end_stop)
        EACH_NODE(answer)
        fi;
        assert(!(REACHES(0) && REACHES(1)))
    }
    od
}
