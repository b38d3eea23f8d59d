/* stop_limits.c - shortens the stops that clients would have to wait for.
 *
 * A hung program would ignore its stop until the timeout.  A proxy that is restarted refuses new clients for
 * as long as it serves the old ones. */
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "proto/systemd/unit.h"

/* agents/proxy.sh closes the remaining connections after this time in ms. */
#define DRAIN_PARAM "CRM_meta_drain"

enum { DRAIN_MS = 1000, KILL_HUNG_MS = 300, KILL_FAILING_MS = 5000 };

static void stop_limits_set(struct operation *call, const char *name, uint32_t limit_ms)
{
    char text[12];

    snprintf(text, sizeof(text), "%" PRIu32, limit_ms);
    operation_add_param(call, name, text);
}

bool stop_limits_is_hung(const struct node *node, const char *resource)
{
    return conditions_is_hung(node, resource) || checks_failure(node, resource) == FAILURE_SILENCE;
}

void stop_limits_kill_soon(struct operation *stop)
{
    if (operation_param(stop, UNIT_KILL_PARAM) == NULL)
        stop_limits_set(stop, UNIT_KILL_PARAM, KILL_HUNG_MS);
}

/* A unit that someone is restarting may still be shutting down cleanly. */
void stop_limits_add(const struct node *node, struct operation *call)
{
    enum check_failure failure;

    if (strcmp(call->task, "stop") != 0 || operation_param(call, UNIT_KILL_PARAM) != NULL)
        return;
    if (call->provider != NULL && strcmp(call->provider, "holdfast") == 0 &&
        conditions_keeps_clients_waiting(node, call->resource))
        stop_limits_set(call, DRAIN_PARAM, DRAIN_MS);
    failure =
        stop_limits_is_hung(node, call->resource) ? FAILURE_SILENCE : checks_failure(node, call->resource);
    /* One timeout is less evidence than a verdict, so it counts only if clients are waiting for a move. */
    if (failure == FAILURE_NONE && checks_is_unanswered(node, call->resource) &&
        !modes_is_to_stay_stopped(node, call->resource) && evictions_may_move(node, call->resource, true))
        failure = FAILURE_ANSWER;
    if (failure != FAILURE_NONE)
        stop_limits_set(call, UNIT_KILL_PARAM,
                        failure == FAILURE_SILENCE  ? KILL_HUNG_MS
                        : failure == FAILURE_ANSWER ? KILL_FAILING_MS
                                                    : call->timeout_ms / 4 * 3);
}
