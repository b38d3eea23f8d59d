/* vip_ranking.h - ranks the nodes for a sync group of VIPs.  Only sync_group.c uses it. */
#ifndef HF_SCHED_VIP_RANKING_H
#define HF_SCHED_VIP_RANKING_H

#include "daemon/sched/model.h"

/* What one node offers to a group. */
struct candidate {
    int instances;   /* members that are assigned to the node */
    int scored;      /* those of them that have a promotion score */
    int64_t score;   /* the sum of their scores */
    int faults;      /* of all members; a member that runs only on other nodes counts as one */
    int flaps;       /* those of them that are tracked items which may be working */
    int order;       /* breaks ties: the position among the instances of the first member */
    bool unfit;      /* the guard cannot serve a member at all */
    bool lockless;   /* it could not get the lock */
    bool banned;     /* a member must not be promoted here */
    bool starting;   /* a member has not finished starting */
    bool unscored;   /* a member's agent has set no score yet, so only constraints speak for the node */
    bool untested;   /* its guard cannot have reported the faults of a member yet */
    bool promoted;   /* the history of a member says so, rightly or not */
    int64_t lost_at; /* when the guard has given up a member by itself, if that was a moment ago; or 0 */
    bool promoting;  /* a member's promotion is waiting for the lock */
    bool delayed;    /* a member's preempt_delay has not passed */
    bool relapsed;   /* a member has recently left it several times for a fault */
    bool lowered;    /* a tracked item with a weight is down */
    bool doubted;    /* it has the better score, but may be as sick as the owner */
    bool requested;  /* `resource move` has left a constraint for this node */
    bool owns;       /* the group is promoted here now */
    bool no_table;   /* the group is a gateway, and the node lacks its connection table */
    bool overruled;  /* more of the group's services can run on another node, whatever moves and scores say */
    bool strands;    /* the owner is sick, but has a working service that could not follow */
    bool useless;    /* it would serve no client, unlike a node whose only faults are tracked items */
    bool cut_off;    /* it has a fault other than a tracked item */
    bool unwatched;  /* it has no runner, so the tracked items may have failed unnoticed */
    bool steered;    /* another run has shown that more clients are served here (vip_search.c) */
    bool stays;      /* likewise, although this group is worse off */
    bool shunned;    /* that run had chosen this node */
    const struct resource *ailing; /* a proxy that has failed here or is still starting, or NULL */
    struct vip_placed placed;
    struct vip_company company;
    int lack; /* sc_vip_lack() */
};

struct sync_group {
    int number;
    bool is_named;            /* by the parameter sync_group */
    const char *gateway;      /* the group's name if conntrackd replicates its connections, or NULL */
    struct resources members; /* clones */
    struct colocations ties;  /* mandatory colocations between the promoted roles of members */
    struct candidate *nodes;  /* by node index; NULL until the ranking begins */
    const struct node *owner, *chosen;
    int64_t term;            /* of the owner's lock */
    struct resource *holder; /* the instance that has that term */
    bool gathering;
};

/* Fills in the group's candidates, and chooses the best one. */
void ranking_choose(struct run *run, struct sync_group *group);
/* Returns a negative number if a is the better owner. */
int ranking_compare(const struct candidate *a, const struct candidate *b);
bool ranking_is_eligible(const struct candidate *candidate);
bool ranking_is_moved_to(const struct candidate *candidate);
/* The backends without a server on the owner, as it has last reported them. */
int ranking_owners_empty(const struct sync_group *group);

#endif
