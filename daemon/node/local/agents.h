/* agents.h - what this node knows of its resource agents from their meta-data.
 *
 * Pure.  A changed parameter means a reload where the agent can reload it, a restart otherwise; and some
 * parameters are secret.  Which is which, only the agent's meta-data says (OCF resource agent API 1.1,
 * "reloadable", action reload-agent; before 1.1: "unique", action reload).  It is recorded with each start,
 * so that the scheduler need not know agents. */
#ifndef HF_NODE_AGENTS_H
#define HF_NODE_AGENTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/operation/operation.h"

struct agent_info {
    char *class_, *provider, *type;
    bool asked; /* for its meta-data, last at asked_at (ms) */
    bool known; /* there was an answer */
    int64_t asked_at;
    const char *reload; /* the action that reloads changed parameters; NULL: the agent cannot */
    char *restart_list; /* " a b ": parameters whose change needs a restart; NULL: the agent cannot reload */
    char *secure_list;  /* " a b ": secret parameters; NULL: none */
};

struct agents {
    struct agent_info *list;
    size_t count, capacity;
};

/* The entry of an operation's agent, made if there is none; valid until the next call. */
struct agent_info *agents_get(struct agents *agents, const struct operation *op);
/* Reads meta-data into info; false, and nothing is changed, if it is no meta-data. */
bool agent_info_read(struct agent_info *info, const char *text, size_t length);
void agents_free(struct agents *agents);

#endif
