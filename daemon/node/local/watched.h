/* watched.h - a proxy or a checked resource, as conditions.c and the files about proxies know it. */
#ifndef HF_NODE_WATCHED_H
#define HF_NODE_WATCHED_H

#include "daemon/node/local/private.h"
#include "proto/checkd/flapping.h"
#include "proto/haproxy/health.h"

enum { PROXY_PAUSE_MS = 3000 }; /* HAProxy pauses for 2 s during a reload that cannot bind a port */

struct watched {
    struct watched *next;
    char *resource;
    bool is_proxy;     /* ocf:holdfast:haproxy or nginx */
    bool has_backends; /* HAProxy */
    struct condition condition;
    bool is_dirty; /* an update is on its way, so the CIB does not show what was last published */

    bool is_inherited;       /* it may be running from before this daemon, and has not answered yet */
    bool is_ill, has_failed; /* the latter: since the last look */
    int64_t ill_at;          /* ms: when it was last down or had lost a backend, or 0 */
    int64_t trusted_at;      /* ms: when its trial after a relapse ends */
    int64_t restart_by;      /* ms: until then, a restart is likely to end its outage; or 0 */
    bool has_exited;         /* that outage began with the exit of an HAProxy, and not with a hang */
    int64_t steady_at;       /* ms: when the relapse is forgotten */

    /* The rest is about proxies. */
    enum node_proxy_state state; /* at the last look */
    bool has_ready_workers, is_master_stopped;
    struct condition best;   /* of this instance with its present backends, or CONDITION_UNKNOWN */
    bool is_worse;           /* it is known to lack more than that */
    bool has_failed_clients; /* it became so while it had a VIP, and is not known to have recovered */
    struct proxy_view *views;
    char *paused;           /* the names of such frontends, or NULL */
    char *rivals;           /* as in the last look, or NULL */
    bool was_useless;       /* its configuration could serve no client */
    int64_t useful_at;      /* ms: that has ended, but it attracts no VIP until then */
    int64_t resumes_at;     /* ms: orders that were given during a maintenance have reached it by then */
    struct flapping stalls; /* the times that it has been stuck */
    int64_t stuck_at;       /* ms: when the look becomes conclusive */
    int64_t busy_at;        /* ms: likewise for an HAProxy that only runs */
    int64_t late_at;        /* ms: a start that is under way counts as an outage then; or 0 */
    bool is_late;           /* it has kept a VIP waiting for that long */
    int64_t stop_by;        /* ms: it is down, and should have been told to stop by then; or 0 */
    int64_t leave_at;       /* ms: it is down, and its VIPs should have left by then; or 0 */
    bool is_hung;           /* that has been recorded as a failure */
    bool is_down;           /* by its own looks, whatever its check says */

    int64_t out_until;    /* ms: it was down during a maintenance, and counts as down until then */
    int64_t blamed_until; /* ms: only its check counts against it until then */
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
/* Likewise, but the VIP may be on another node. */
bool proxy_health_is_wanted(const struct node *node, const struct watched *watched);

void proxy_views_take(const struct node *node, struct watched *watched, const struct node_proxy *look);
void proxy_views_forget_pauses(struct watched *watched);
void proxy_views_free(struct proxy_view *views);
/* These three set the condition of each view: from the last look, for a proxy that does not answer, and for
 * one that does not run.  The result is that of the whole proxy. */
struct condition proxy_views_judge(struct node *node, struct watched *watched);
struct condition proxy_views_keep(struct watched *watched);
void proxy_views_suspend(struct watched *watched);
void proxy_views_print(const struct watched *watched, struct hf_buf *text);
bool proxy_views_serve_nobody(const struct watched *watched, const char *vip);
/* Whether all frontends are paused, or all of a VIP that this node owns. */
bool proxy_views_are_shut(const struct node *node, const struct watched *watched);
/* Whether another process takes clients of one of its VIPs. */
bool proxy_views_have_rival(const struct watched *watched);

#endif
