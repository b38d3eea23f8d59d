/* effects.h - predicts what a change does to the resources that are running.  This module is pure. */
#ifndef HF_CLI_SESSION_EFFECTS_H
#define HF_CLI_SESSION_EFFECTS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"

enum effect_kind { EFFECT_STOP, EFFECT_DEMOTE, EFFECT_RESTART, EFFECT_MOVE };

struct effect {
    enum effect_kind kind;
    char *resource;         /* a primitive */
    struct hf_buf from, to; /* lists of nodes */
    bool is_lost;           /* it serves now, and would serve nowhere */
    bool is_uncertain;      /* the agent decides */
};

/* A unit that runs outside the cluster's control, and that the change turns into a resource. */
struct running_unit {
    char *resource, *node;
};

struct effects {
    struct effect *at;
    size_t count, capacity;
    char **serving; /* the primitives that serve now */
    size_t serving_count, serving_capacity;
    bool restarts_vip; /* it then goes to the node that is ready first, whatever the plan says */
    bool may_move;     /* a renamed promotable clone has no scores yet, so the plan does not know its node */
    char *cycle;       /* describes a cycle of orders that the change creates, or NULL */
};

/* before and after are CIBs with the same status.  Whatever the cluster would do without the change is left
 * out. */
struct hf_error *effects_predict(struct effects *effects, const xmlDoc *before, const xmlDoc *after,
                                 const struct running_unit *units, size_t unit_count,
                                 int64_t now) HF_MUST_CHECK;
void effects_clear(struct effects *effects);

typedef bool effect_filter(const void *context, const struct effect *effect);

/* Appends one sentence per line, such as "This stops shop and cron on a." */
void effects_describe(const struct effects *effects, effect_filter *is_wanted, const void *context,
                      bool is_made, struct hf_buf *text);

#endif
