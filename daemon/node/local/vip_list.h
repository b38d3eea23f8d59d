/* vip_list.h - what this node knows about each of its VIPs; shared by vip.c, vip_orders.c and vip_answers.c.
 */
#ifndef HF_NODE_LOCAL_VIP_LIST_H
#define HF_NODE_LOCAL_VIP_LIST_H

#include "daemon/node/local/private.h"

enum { LOOKED_AT_PER_MS = 10 }; /* VIPs: a look at a thousand is followed by 100 ms without one */

struct vip {
    char *resource;
    bool there;                    /* the guard has it */
    bool listed;                   /* ... in the news being read */
    bool promoted;                 /* the guard's word */
    bool has_lapsed;               /* its lock is taken to have run out, because the guard is silent */
    bool taken;                    /* another node is known to have it */
    uint64_t token;                /* of the lock, 0 without one */
    char lock[GUARD_NAME_MAX + 1]; /* each lock has its own tokens */
    uint64_t promotions;           /* the guard's count */
    uint64_t own_term;             /* of the present promotion without a lock; 0: it has none yet */
    uint64_t term_said;            /* the last that was added to a promotion */
    uint64_t last_call;            /* of the operation that was recorded last */
    int64_t settle_at;             /* ms */
    int priority;                  /* as the coordinator said; -1: it has not */
    int rank;
    unsigned flags;     /* enum vip_priority_flag */
    int64_t release_at; /* ms: it should have been demoted by then; 0: no demotion is under way */
    int64_t arrive_by;  /* ms: a promotion without a runner waits for the guard until then; 0: none waits */
    bool bids_last;     /* see VIP_BIDS_LAST */
    bool abstains;      /* it is deleted and not owned, so the guard has priority 0 instead */
    bool awaits_start;  /* its tracked items may have no result yet, so the guard gets no priority above 0 */
    int track_weight;
    bool is_lowered;    /* a tracked item with a weight is down */
    uint64_t contested; /* the guard's counter */
    int64_t contested_until;
    char *line;                   /* what status shows of it, as the guard says */
    char *unfit;                  /* that, and why, the guard here cannot serve it; NULL: it can */
    char *line_said, *unfit_said; /* what of these is in the CIB; NULL: nothing, unsaid: not known */
    char *ready_said;
    uint32_t delay_ms;     /* its preempt_delay */
    int64_t fit_since;     /* ms: when that delay began */
    unsigned relapses;     /* faults in a row for which it has left this node */
    int64_t ailed_at;      /* ms: when it last had a fault, or a tracked item that was down */
    int64_t failed_at;     /* ms: when it became unfit, or 0 if it was not served here then */
    int64_t ready_at;      /* ms: when it ends; 0 if it is not running */
    bool rescore;          /* its promotion score is out of date */
    int64_t rescore_after; /* ms: no monitor is hurried for that until then; 0: at any time */
};

/* A monitor's result that speaks of another role than the guard: one of the two is late. */
struct doubt {
    int64_t until;
    struct operation_result result;
};

struct vips {
    bool expected; /* this node should have a guard */
    bool attached;
    bool silent;
    bool has_last_bids;    /* some VIP may have bids_last */
    int64_t resumes_until; /* ms: a guard that has just started may not have its locks again before then */
    int64_t wait_until;    /* ms: until then the guard is waited for; 0: it is not waited for any more */
    bool look;             /* something changed: guard and history have to be compared */
    int64_t look_at;       /* ms: but not before, where there are many */
    struct vip *list;      /* sorted */
    size_t n, capacity;
    struct doubt *doubts;
    size_t n_doubts, doubts_capacity;
    char *attributes;        /* of this node, as they were last; NULL: not known yet */
    struct cib_digest state; /* of its node_state: what changes in those of others needs no look */
};

/* vip.c */
struct vip *vip_find(const struct node *node, const char *resource);
struct vip *vip_ensure(struct node *node, const char *resource);

/* vip_orders.c */
void vip_order_priority(struct node *node, const struct vip *vip);
void vip_abstain_if_deleted(struct node *node, struct vip *vip);
void vip_release_if_overdue(struct node *node, struct vip *vip);
void vip_order_last_bids(struct node *node);

#endif
