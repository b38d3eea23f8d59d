/* deferred.c - returns actions to the coordinator, after a pause, while the agent runner is missing.
 *
 * A recorded failure would make the resource count as active here, so the scheduler would stop it on a
 * healthy node too.  A returned action leaves no trace, and is planned again. */
#include "daemon/node/local/private.h"

enum {
    PAUSE_MS = 1000,
    RESTART_MS = 2000, /* a runner that has crashed is back by then */
};

void deferred_begin(struct node *node)
{
    node->local->deferred.runner_lost_at = node->now;
}

/* If the runner stays away, failures move resources off this node or get it fenced.  Without fencing, a
 * failed probe achieves neither. */
static bool deferred_applies(const struct node *node, const struct operation *action)
{
    return node->now < node->local->deferred.runner_lost_at + RESTART_MS ||
           (strcmp(action->task, "monitor") == 0 && action->interval_ms == 0 && !node_fencing_enabled(node));
}

bool deferred_take(struct node *node, const struct operation *action)
{
    struct deferred *deferred = &node->local->deferred;

    if (!deferred_applies(node, action) && !vip_may_arrive(node, action))
        return false;
    if (deferred->count == 0)
        deferred->due = node->now + PAUSE_MS;
    hf_grow(&deferred->keys, &deferred->capacity, deferred->count + 1, sizeof(*deferred->keys));
    deferred->keys[deferred->count++] = hf_strdup(action->transition_key);
    return true;
}

void deferred_settle(struct node *node)
{
    struct deferred *deferred = &node->local->deferred;

    while (deferred->count > 0 && (deferred->due <= node->now || executor_is_attached(node))) {
        HF_CLEANUP(hf_freep) char *key = deferred->keys[--deferred->count];

        executor_done(node, key, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED, "the agent runner is not running");
    }
}

int64_t deferred_deadline(const struct node *node)
{
    return node->local->deferred.count > 0 ? node->local->deferred.due : INT64_MAX;
}

void deferred_clear(struct deferred *deferred)
{
    while (deferred->count > 0)
        free(deferred->keys[--deferred->count]);
    free(deferred->keys);
}
