/* guard.c - see guard.h. */
#include "proto/facts/guard.h"

#include "proto/facts/facts.h"
#include "proto/guard/client.h"
#include "proto/lock/fault.h"

void facts_of_lock_servers(const struct guard_status *status, struct hf_buf *text)
{
    size_t usable = 0;

    for (size_t i = 0; i < status->server_count; i++) {
        const struct guard_server *server = &status->servers[i];

        if (server->up && server->reason[0] == '\0')
            usable++;
        else
            FACT_WRITE(text, FACT_LOCK_SERVER, server->name,
                       server->reason[0] != '\0' ? server->reason : "no response",
                       server->up ? "refusing" : "unreachable");
        if (status->link_faults[i] == LOCK_FAULT_OVERLOADED)
            FACT_WRITE(text, FACT_LOCK_OVERLOAD, server->name);
        if (status->link_faults[i] == LOCK_FAULT_DISK)
            FACT_WRITE(text, FACT_LOCK_DISK, server->name);
    }
    if (status->server_count > 0 && 2 * usable <= status->server_count)
        FACT_WRITE(text, FACT_LOCK_MINORITY, "servers");
}

int64_t facts_short_hold_ms(const struct guard_status *status)
{
    const struct node_lease *lease = &status->node_lease;

    if (status->attached && lease->is_impossible)
        return 0;
    return status->attached && lease->token != 0 && !lease->is_sufficient ? (int64_t)lease->hold_ms : -1;
}

void facts_of_steps(const struct guard_status *status, struct hf_buf *text)
{
    for (size_t i = 0; i < status->steps_count; i++) {
        const struct guard_steps *steps = &status->steps[i];

        if (steps->phase == STEP_PHASE_PREPARING)
            FACT_WRITE(text, FACT_STEP, steps->id, step_kind_name(STEP_PREPARE), "running");
        if (steps->phase == STEP_PHASE_SERVING && steps->outcomes[STEP_ANNOUNCE] == STEP_NO_RESULT)
            FACT_WRITE(text, FACT_STEP, steps->id, step_kind_name(STEP_ANNOUNCE), "running");
        for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
            if (steps->outcomes[kind] == STEP_FAILED || steps->outcomes[kind] == STEP_LAPSED)
                FACT_WRITE(text, FACT_STEP, steps->id, step_kind_name(kind),
                           step_outcome_name(steps->outcomes[kind]), steps->reasons[kind]);
    }
}

void facts_of_lock_paths(const struct guard_status *status, struct hf_buf *text)
{
    for (size_t i = 0; i < status->path_count; i++) {
        const struct guard_path *path = &status->paths[i];

        if (!path->up && status->servers[path->server].up)
            FACT_WRITE(text, FACT_LOCK_PATH, status->servers[path->server].name, path->address, path->reason);
    }
}
