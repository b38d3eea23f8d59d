/* condition.h - what a node has observed about a running resource, beyond the results of its monitor.
 *
 * The node publishes this in the transient attribute HISTORY_CONDITION (daemon/node/local/conditions.c).  The
 * scheduler uses it to choose the owner of a VIP (vip_company.c). */
#ifndef HF_SCHED_CONDITION_H
#define HF_SCHED_CONDITION_H

#include <stdbool.h>

#include "lib/buf.h"

enum condition_state {
    CONDITION_UNKNOWN,
    CONDITION_UP,
    CONDITION_UNPROVEN, /* it may serve, but that is not certain enough to move a VIP there */
    CONDITION_DOWN,
};

/* What a proxy lacks is counted in points. */
enum {
    CONDITION_BACKEND = 4,                      /* for a backend without a working server */
    CONDITION_UNBOUND = 10 * CONDITION_BACKEND, /* for a VIP without a frontend that leads to a backend */
    CONDITION_ALL = 9999,                       /* the largest number that is told apart */
};

struct condition {
    enum condition_state state;
    int empty;              /* the points for what a proxy is known to lack */
    int doubtful;           /* those, and the points for what it may lack */
    bool has_relapsed;      /* it was down more than once, and has not been up for long */
    int bare;               /* backends without a server line or an enabled server, which may be intended */
    int stripped;           /* those of them that have or had servers */
    int backends;           /* all that have or had servers */
    bool lacks_all_servers; /* it has empty backends, and no other */
    bool is_unbound;        /* no frontend listens for the VIP */
    int paused;             /* frontends that accept no clients */
    bool has_worsened;      /* it has lost something while it had a VIP, and has not regained it */
    bool is_restarting;     /* it has just exited, and a restart is likely to end its outage */
    bool fails_only_check;  /* the proxy is down only by its check, so it may serve some clients */
};

/* Returns how many backends have lost their servers, or had them disabled, on one node but not on the other.
 */
int condition_count_stripped(struct condition own, struct condition other);

/* Whether the VIP's frontends on one node lead to no server, as if only a redirection is left, while those on
 * the other node do. */
bool condition_lacks_route(struct condition own, struct condition other);

/* Prints nothing if there is nothing to publish. */
void condition_print(struct hf_buf *text, struct condition condition);
/* Appends how a proxy looks to the clients of one VIP, if that differs from the whole. */
void condition_print_view(struct hf_buf *text, struct condition whole, const char *vip,
                          struct condition view);
/* NULL or a text in an unknown format gives CONDITION_UNKNOWN, with all backends in doubt. */
struct condition condition_parse(const char *text);
/* Likewise for the clients of the VIP with this primitive. */
struct condition condition_parse_view(const char *text, const char *vip);

#endif
