/* watched.h - a proxy or a checked resource, as conditions.c and proxy_health.c know it. */
#ifndef HF_NODE_WATCHED_H
#define HF_NODE_WATCHED_H

#include "daemon/node/local/private.h"

struct watched {
    struct watched *next;
    char *resource;
    bool is_proxy;     /* ocf:holdfast:haproxy or nginx */
    bool has_backends; /* HAProxy */
    struct condition condition;
    bool is_dirty; /* an update is on its way, so the CIB does not show what was last published */

    bool is_ill, has_failed; /* the latter: since the last look */
    int64_t ill_at;          /* ms: when it was last down or had an empty backend, or 0 */
    int64_t trusted_at;      /* ms: when its trial after a relapse ends */
    int64_t steady_at;       /* ms: when the relapse is forgotten */

    /* The rest is about proxies. */
    struct node_proxy look;     /* the last one, without its pointers */
    int64_t stuck_at, empty_at; /* ms: when the look becomes conclusive */
    int64_t paused_at;          /* ms: likewise for a paused frontend */
    int64_t doubt_until;        /* ms: the doubt about backends that were empty lasts until then */
    int64_t late_at;            /* ms: a start that is under way counts as an outage then; or 0 */
    int64_t leave_at;           /* ms: it is down, and its VIPs should have left by then; or 0 */
    int unbound, next_unbound;  /* the VIPs that it does not listen for; the same after a push */
    bool is_hung;               /* that has been recorded as a failure */
    bool is_pause_reported;
    const char *reported_outage;
};

/* Has the conditions examined again at that time, if it is in the future. */
void conditions_look_by(struct node *node, int64_t time);

void proxy_health_take(const struct node *node, struct watched *watched, const struct node_proxy *look);
/* Call this for each start and stop. */
void proxy_health_note_call(const struct node *node, struct watched *watched, bool is_start);
/* Also reports the proxy's problems, and records a hang as a failure. */
struct condition proxy_health_judge(struct node *node, struct watched *watched, bool is_left_alone);
/* Withdraws its problems. */
void proxy_health_withdraw(struct node *node, struct watched *watched);
/* Whether the proxy is meant to run, and a VIP on this node follows it. */
bool proxy_health_is_awaited(const struct node *node, const struct watched *watched);

#endif
