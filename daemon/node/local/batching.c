/* batching.c - see batching.h. */
#include "daemon/node/local/batching.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/node/local/local.h"

enum {
    BUSY_CALLS = 16, /* batching begins when so many run, */
    FEW_CALLS = 4,   /* and ends below this number */
    DELAY_MS = 50,
    PROBE_DELAY_MS = 1000, /* A resource waits for its probes on all nodes anyway. */
};

void batching_began(struct batching *batching, uint64_t call_id)
{
    hf_grow(&batching->running, &batching->capacity, batching->n_running + 1, sizeof(call_id));
    batching->running[batching->n_running++] = call_id;
    batching->busy = batching->busy || batching->n_running >= BUSY_CALLS;
}

void batching_ended(struct batching *batching, uint64_t call_id)
{
    for (size_t i = 0; i < batching->n_running; i++)
        if (batching->running[i] == call_id)
            batching->running[i] = batching->running[--batching->n_running];
    batching->busy = batching->busy && batching->n_running >= FEW_CALLS;
}

/* Failures and VIPs never wait, nor does a pending operation whose agent waits for its record (witness.c). */
static bool may_wait(const struct batching *batching, const struct operation_result *result)
{
    const struct operation *op = &result->op;

    if (!batching->busy || vip_is(op->class, op->provider, op->type))
        return false;
    if (result->status == RUNNER_PENDING)
        return batching->running[batching->n_running - 1] == op->call_id;
    return !operation_result_failed(result) && batching->n_deferred + 1 < batching->n_running;
}

int64_t batching_delay(struct batching *batching, const struct operation_result *result)
{
    if (!may_wait(batching, result)) {
        batching->n_deferred = 0;
        return 0;
    }
    if (result->status == RUNNER_PENDING)
        return DELAY_MS;
    batching->n_deferred++;
    return result->op.interval_ms == 0 && strcmp(result->op.task, "monitor") == 0 ? PROBE_DELAY_MS : DELAY_MS;
}

void batching_clear(struct batching *batching)
{
    free(batching->running);
    *batching = (struct batching){0};
}
