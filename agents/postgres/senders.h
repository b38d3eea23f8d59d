/* senders.h - the primary's view of the servers that stream from it. */
#ifndef HF_AGENTS_POSTGRES_SENDERS_H
#define HF_AGENTS_POSTGRES_SENDERS_H

#include "agents/postgres/copy.h"
#include "agents/postgres/sql.h"

struct sender {
    int count; /* of the servers that use the node's name; the other members describe the most advanced one */
    const char *pid, *state;
    const char *addresses; /* of all those servers */
    bool is_streaming, is_synchronous;
    uint64_t flushed, replayed;
};

struct senders {
    struct sender of[INSTANCE_NODES_MAX]; /* in the order of pg->nodes */
    const char *setting;                  /* synchronous_standby_names, as it is in effect */
    uint64_t flushed;                     /* by the primary */
    int64_t uptime_ms;                    /* since the start or the last crash */
    int64_t stalled_ms;                   /* for how long processes have waited in vain to write WAL */
    int64_t waited_ms;                    /* for how long one commit has waited for a standby */
};

/* Returns false if the server does not answer or is no primary. */
bool senders_read(struct sql *sql, struct senders *senders);
/* Whether commits wait for the successor, and no other server can confirm them.  True if there is no
 * successor. */
bool senders_protect_successor(const struct instance *pg, const struct senders *senders,
                               const struct copy *copy);
/* Records how far the primary has written and acknowledged. */
void senders_record(const struct instance *pg, const struct senders *senders, struct copy *copy);

#endif
