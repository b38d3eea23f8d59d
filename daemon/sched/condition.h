/* condition.h - what a node has observed about a running resource, beyond the results of its monitor.
 *
 * The node publishes this in the transient attribute HISTORY_CONDITION (daemon/node/local/conditions.c).  The
 * scheduler uses it to choose the owner of a VIP (vip_company.c). */
#ifndef HF_SCHED_CONDITION_H
#define HF_SCHED_CONDITION_H

#include <stdbool.h>

enum condition_state {
    CONDITION_UNKNOWN,
    CONDITION_UP,
    CONDITION_UNPROVEN, /* it may serve, but that is not certain enough to move a VIP there */
    CONDITION_DOWN,
};

enum { CONDITION_ALL = 999 }; /* the largest number of backends that is told apart */

struct condition {
    enum condition_state state;
    int empty;         /* backends of a proxy that have no working server */
    int doubtful;      /* those, and the backends whose servers have all failed or missed their last check */
    bool has_relapsed; /* it was down more than once, and has not been up for long */
    int bare;          /* backends without any server line, which may be intended */
    int stripped;      /* those of them that had servers earlier */
    int backends;      /* those that have servers, or had them */
    bool lacks_all_servers; /* it has empty backends, and no other */
    int unbound;            /* VIPs that it does not listen for, which count as empty backends */
};

/* Returns NULL if there is nothing to publish.  The caller frees the result. */
char *condition_text(struct condition condition);
/* NULL or a text in an unknown format gives CONDITION_UNKNOWN, with all backends in doubt. */
struct condition condition_parse(const char *text);

#endif
