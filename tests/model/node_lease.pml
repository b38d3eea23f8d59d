/* node_lease.pml - a model of the node lease (doc/node-lease.md) for spin.
 *
 * The lock servers appear as one server, because lease.pml shows that they act as one.  Any set of nodes may form a
 * view at any time, so the model has no quorum, no lock `cluster' and no corosync timeouts.  No step is ever forced,
 * except the passing of time and the watchdog's reset.  This covers dead and hung daemons, a hung corosync, and stops
 * that fail.
 *
 * With -DSWITCH, node 0 begins without a lease, as after an upgrade, and may take and drop it while the resource runs.
 * The timed wait for a node without a claim is assumed to be right, because nothing can show that it is.
 *
 * With three nodes, each view starts the resource on only one of its members, which keeps the search small.
 *
 * The model assumes exact clocks, truthful agents, and that every coordinator knows the committed parking records.
 * copies.pml covers the last of these.
 *
 * Safety: the resource runs on at most one node.  On a node with a claim, it runs only under that node's lock or while
 * it is parked. */
#ifndef N
#define N 3
#endif
#ifndef VIEWS
#define VIEWS 2
#endif
#ifdef BROKEN_HOLD
#define HOLD 1
#else
#define HOLD 2 /* how long the servers hold a lock; the lease and the watchdog's timeout are 1 */
#endif
#define BIT(i) (1 << (i))
#define ALL (BIT(N) - 1)
#define HAS(set, i) (((set) & BIT(i)) != 0)
#ifdef BROKEN_ARM
#define IS_ARMED(i) true
#else
#define IS_ARMED(i) HAS(armed, i)
#endif
#ifdef BROKEN_VIEW
#define IS_AT(i, v) true
#else
#define IS_AT(i, v) at[i] == v
#endif

byte held[N];   /* how long the servers still hold node/i for node i */
byte valid;     /* the nodes whose lease is valid */
byte armed;     /* their watchdogs expire with the next tick */
byte runs, parked;
byte leased = ALL;  /* the nodes that obey the rules */
byte claimed = ALL; /* the nodes whose last report says so */
byte at[N];         /* the view that a node is in */
byte views;
byte members[VIEWS + 1];
byte targets[VIEWS + 1];   /* the members that may be told to start the resource */
byte clear[VIEWS + 1];     /* members that have reported in this view that they do not run the resource */
byte confirmed[VIEWS + 1]; /* members whose present token all members have acknowledged */
byte order[VIEWS + 1];     /* start orders on their way, with the node's present token */
byte seen[VIEWS + 1];      /* members whose token was known to a plan that saw the resource running on a member */

inline lose_token(n) {
    for (k : 1 .. VIEWS) {
#ifndef BROKEN_NEW_TOKEN
        confirmed[k] = confirmed[k] & ~BIT(n);
#endif
#ifndef BROKEN_TOKEN
        order[k] = order[k] & ~BIT(n);
#endif
#ifndef BROKEN_OLD_PLAN
        seen[k] = seen[k] & ~BIT(n);
#endif
    }
    valid = valid & ~BIT(n)
}

/* The servers still hold the lock for the node's previous boot. */
inline reset(n) { runs = runs & ~BIT(n); armed = armed & ~BIT(n); lose_token(n) }

/* Sets others to the nodes that the coordinator of view v may rule out now, for a start on node i. */
inline rule_out(v, i) {
    others = clear[v];
    for (k : 0 .. N - 1) {
        if
        :: HAS(members[v], k)
        :: !HAS(members[v], k) && HAS(seen[v], i) -> others = others | BIT(k)
        :: else ->
           if
#ifdef BROKEN_UNCLAIMED
           :: held[k] == 0 && !HAS(parked, k) -> others = others | BIT(k)
#elif defined(BROKEN_PARKED)
           :: held[k] == 0 -> others = others | BIT(k)
#else
           :: held[k] == 0 && !HAS(parked, k) && (HAS(claimed, k) || !HAS(runs, k)) -> others = others | BIT(k)
#endif
           :: else
           fi
        fi
    }
}

active proctype world()
{
    byte i, k, v, others;

#ifdef SWITCH
    leased = ALL & ~1; claimed = leased;
    if :: runs = 1 :: skip fi;
#endif
    do
    :: d_step { /* time passes */
           for (i : 0 .. N - 1) {
               if :: HAS(armed, i) && !HAS(valid, i) -> reset(i) :: else fi;
               if :: held[i] == 1 -> lose_token(i) :: else fi;
               if :: held[i] > 0 -> held[i]-- :: else fi;
               assert(!HAS(runs & claimed, i) || held[i] > 0 || HAS(parked, i))
           }
           valid = 0; i = 0; k = 0 }
    :: atomic { views < VIEWS -> /* any nodes form a view */
           select (others : 1 .. ALL);
#ifndef SWITCH
           if :: views == 0 -> others = (BIT(others % N + 1)) - 1 :: else fi; /* the nodes are alike, so only the size matters */
#endif
           views++; members[views] = others; targets[views] = others;
#if N > 2
           select (i : 0 .. N - 1);
           targets[views] = others & BIT(i);
           if :: targets[views] == 0 -> targets[views] = others & ~(others - 1) :: else fi;
#endif
           others = 0; i = 0 }
    :: atomic { select (i : 0 .. N - 1); /* the steps of one node */
           if
           :: HAS(leased, i) -> held[i] = HOLD; valid = valid | BIT(i) /* it acquires or renews its lock */
           :: HAS(valid, i) -> armed = armed | BIT(i)
           :: runs = runs & ~BIT(i) /* a stop succeeds */
           :: reset(i) /* it loses power */
#ifdef BROKEN_DISARM
           :: armed = armed & ~BIT(i)
#endif
           :: !HAS(runs, i) || HAS(parked, i) -> armed = armed & ~BIT(i)
           :: !HAS(runs, i) || HAS(parked, i) -> armed = armed & ~BIT(i); held[i] = 0; lose_token(i) /* it releases */
#ifdef PARKING
           :: HAS(valid & runs, i) -> parked = parked | BIT(i)
           :: HAS(valid & armed, i) || !HAS(runs, i) -> parked = parked & ~BIT(i)
#endif
#ifdef BROKEN_UNPARK
           :: parked = parked & ~BIT(i)
#endif
#ifdef SWITCH
           :: i == 0 -> leased = ALL
           :: i == 0 && HAS(valid, i) && (HAS(armed, i) || !HAS(runs, i)) -> claimed = ALL
           :: i == 0 && HAS(valid, i) -> claimed = ALL & ~1
           :: i == 0 && !HAS(claimed, i) -> leased = claimed; armed = armed & ~1; held[0] = 0; lose_token(0)
#endif
#ifdef BROKEN_CLAIM
           :: i == 0 && HAS(valid, i) -> claimed = ALL
#endif
#ifdef BROKEN_WITHDRAW
           :: i == 0 -> armed = armed & ~1; held[0] = 0; lose_token(0)
#endif
           fi;
           i = 0; k = 0 }
    :: atomic { views > 0 -> select (i : 0 .. N - 1); select (v : 1 .. views); /* the steps of a view */
           if
           :: HAS(members[v], i) && at[i] < v ->
#ifndef BROKEN_VIEW
              for (k : 1 .. v - 1) { /* it will obey no order of an earlier view */
                  confirmed[k] = confirmed[k] & ~BIT(i); seen[k] = seen[k] & ~BIT(i)
              }
#endif
              at[i] = v
           :: at[i] == v && !HAS(runs | order[v], i) -> /* a member reports that it is idle */
              clear[v] = clear[v] | BIT(i)
           :: at[i] == v && HAS(runs & valid & claimed, i) && !HAS(parked, i) -> seen[v] = targets[v] & valid
           :: at[i] == v && HAS(targets[v] & valid, i) -> /* all members acknowledge its token */
              others = BIT(i);
              for (k : 0 .. N - 1) {
#ifdef BROKEN_ACKNOWLEDGE
                  others = others | BIT(k)
#else
                  if :: at[k] == v -> others = others | BIT(k) :: else fi
#endif
              }
              if :: (members[v] & ~others) == 0 -> confirmed[v] = confirmed[v] | BIT(i) :: else fi
           :: HAS(targets[v] & valid, i) -> /* the coordinator orders a start */
              rule_out(v, i);
              if :: others == ALL -> order[v] = order[v] | BIT(i); clear[v] = clear[v] & ~BIT(i) :: else fi
           :: HAS(order[v] & confirmed[v] & valid, i) && IS_ARMED(i) && IS_AT(i, v) -> /* the runner admits the start */
              order[v] = order[v] & ~BIT(i);
              assert((runs & ~BIT(i)) == 0);
#ifdef REACH_TAKEOVER
              assert(members[v] == ALL);
#endif
#ifdef REACH_SWITCH
              assert(HAS(members[v], 0) || !HAS(claimed, 0));
#endif
              runs = runs | BIT(i)
           :: else
           fi;
           i = 0; k = 0; v = 0; others = 0 }
    od
}
