/* gate.c - simulates holdfast-gate and the kernel's part of the service gate: the counterpart of daemon/gate.
 *
 * The product's own functions choose the step, update the map and decide whether a packet passes. */
#include "proto/runner/gate.h"

#include <string.h>

#include "proto/guard/service_map.h"
#include "tests/sim/judge.h"

/* --- the kernel --- */

void sim_gate_set_lease(struct machine *machine, const char *lock, int64_t until, uint64_t token)
{
    struct service *service = service_get(machine, lock + strlen(SERVICE_LOCK_PREFIX));
    struct service_lease *lease = &service->gate.lease;

    if (until == 0)
        *lease = (struct service_lease){0};
    else if (!machine->ailments.gates_stuck) /* removing an entry from a map cannot fail */
        *lease = service_lease_renew(*lease, (uint64_t)until, token, (uint64_t)machine_now(machine));
    owners_gated(machine, service);
}

static bool gate_admits(const struct machine *machine, const struct service *service, uint64_t token)
{
    return service_lease_admits(&service->gate.lease, token, (uint64_t)machine_now(machine));
}

bool sim_gate_passes(const struct machine *machine, const struct service *service)
{
    return service->gate.leaks || service->gate.token == 0 ||
           gate_admits(machine, service, service->gate.token);
}

/* --- holdfast-gate --- */

static uint64_t gate_token_of(const struct operation *operation)
{
    return strtoull(agent_param(operation, GATE_TOKEN_PARAM), NULL, 10);
}

const char *sim_gate_before(struct machine *machine, struct service *service,
                            const struct operation *operation)
{
    struct service_gate *gate = &service->gate;
    enum gate_step step = gate_step_for(operation, gate->installed);
    bool binds = step == GATE_START || step == GATE_PROMOTE;

    if (!binds && step != GATE_START_REPLICA)
        return NULL;
    if (gate->token != 0 && service->state != SERVICE_STOPPED &&
        (!binds || !gate_admits(machine, service, gate->token)))
        return "an earlier instance is still running";
    if (binds && !gate_admits(machine, service, gate_token_of(operation)))
        return "the kernel has no lease for the resource";
    gate->installed = true;
    gate->role = step == GATE_START ? SERVICE_STARTED : SERVICE_PROMOTED;
    gate->token = binds ? gate_token_of(operation) : 0;
    if (service->state == SERVICE_STOPPED)
        gate->leaks = machine->ailments.leaks;
    if (service->state < gate->role)
        gate->superseded = false;
    return NULL;
}

static int gate_monitor(const struct machine *machine, const struct service *service, int rc,
                        const char **reason)
{
    const struct service_gate *gate = &service->gate;
    bool promoted = rc == RUNNER_OCF_RUNNING_PROMOTED;

    if (gate->token != 0 && !gate_admits(machine, service, gate->token)) {
        *reason = GATE_INTERRUPTED;
        return promoted ? RUNNER_OCF_FAILED_PROMOTED : RUNNER_OCF_ERROR;
    }
    if (gate->token == 0 || gate->leaks || service->state == SERVICE_STOPPED) {
        *reason = "the resource is not gated";
        return promoted ? RUNNER_OCF_DEGRADED_PROMOTED : RUNNER_OCF_DEGRADED;
    }
    *reason = GATE_VERIFIED;
    return rc;
}

int sim_gate_after(struct machine *machine, struct service *service, const struct operation *operation,
                   int rc, const char **reason)
{
    struct service_gate *gate = &service->gate;
    enum gate_step step = gate_step_for(operation, gate->installed);

    if ((step == GATE_MONITOR && rc == RUNNER_OCF_OK) ||
        (step == GATE_MONITOR_PROMOTABLE && rc == RUNNER_OCF_RUNNING_PROMOTED))
        return gate_monitor(machine, service, rc, reason);
    if (step == GATE_DEMOTE && rc == RUNNER_OCF_OK)
        gate->token = 0;
    if ((step == GATE_STOP && rc == RUNNER_OCF_OK) || (step == GATE_PROBE && rc == RUNNER_OCF_NOT_RUNNING))
        *gate = (struct service_gate){.lease = gate->lease};
    owners_gated(machine, service);
    return rc;
}
