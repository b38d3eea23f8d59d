/* agents.c - resource agents and the services that they look after.  They are slow, fail and lie.
 *
 * A start lies by starting nothing, a recurring monitor by any answer.  A stop or a probe that lies makes two
 * owners under any cluster manager, and is left out. */
#include <string.h>

#include "fence/device.h"
#include "lib/xml.h"
#include "tests/sim/judge.h"

#define AGENT_MOST (30 * SIM_MS)
#define AGENT_AGAIN (50 * SIM_MS) /* holdfast-vip tries to reach its guard */

enum { SLOW_MOST_MS = 25000 }; /* replaces the very long timeout of monitors as the measure of a slow probe */

/* --- services --- */

struct service *service_find(const struct machine *machine, const char *id)
{
    struct service *service = machine->services;

    while (service != NULL && strcmp(service->id, id) != 0)
        service = service->next;
    return service;
}

struct service *service_get(struct machine *machine, const char *id)
{
    struct service *service = service_find(machine, id);

    if (service != NULL)
        return service;
    service = hf_calloc(1, sizeof(*service));
    service->id = hf_strdup(id);
    service->next = machine->services;
    machine->services = service;
    return service;
}

void services_free(struct service *services)
{
    for (struct service *service; (service = services) != NULL;) {
        services = service->next;
        free(service->id);
        free(service->runs_with);
        free(service->slow);
        free(service);
    }
}

void cluster_break(struct cluster *cluster, unsigned node, const char *resource)
{
    struct service *service = service_find(&cluster->machines[node], resource);

    if (service != NULL && service->state != SERVICE_STOPPED)
        service->state = service->claim = SERVICE_STOPPED;
}

void cluster_sicken(struct cluster *cluster, unsigned node, const char *resource)
{
    if (cluster->machines[node].kernel.runs)
        service_get(&cluster->machines[node], resource)->sick = true;
}

void cluster_slow(struct cluster *cluster, unsigned node, const char *resource, const char *operation,
                  int64_t ms)
{
    struct service *service = service_get(&cluster->machines[node], resource);

    free(service->slow);
    service->slow = ms == 0 ? NULL : hf_strdup(operation);
    service->slow_ms = ms;
}

/* --- agents --- */

static bool is(const struct operation *operation, const char *task)
{
    return strcmp(operation->task, task) == 0;
}

const char *agent_param(const struct operation *operation, const char *name)
{
    for (size_t i = 0; i < operation->n_params; i++)
        if (strcmp(operation->params[i].name, name) == 0)
            return operation->params[i].value;
    return "";
}

enum agent_work agent_work(const struct operation *operation)
{
    static const struct {
        const char *task;
        enum agent_work work;
    } works[] = {{"start", WORK_START},        {"promote", WORK_START},       {"stop", WORK_STOP},
                 {"demote", WORK_STOP},        {"monitor", WORK_PROBE},       {"reload-agent", WORK_RELOAD},
                 {"notify", WORK_NOTIFY},      {"migrate_to", WORK_MIGRATE},  {"migrate_from", WORK_MIGRATE}};

    if (operation->interval_ms > 0 || strcmp(operation->type, "VIP") == 0)
        return WORK_OTHER;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(works); i++)
        if (is(operation, works[i].task))
            return works[i].work;
    return WORK_OTHER;
}

/* As with ocf:pacemaker:Dummy, migrate_to ends the service on the source, and migrate_from resumes it. */
static bool is_start(const struct operation *operation)
{
    return is(operation, "start") || is(operation, "migrate_from");
}

/* An agent finds its service by its parameter: of what was started with another one it sees nothing, stops
 * nothing, and leaves it behind when it starts. */
static bool is_blind(const struct service *service, const struct operation *operation)
{
    return service->state != SERVICE_STOPPED && service->runs_with != NULL &&
           strcmp(service->runs_with, agent_param(operation, SIM_PARAMETER)) != 0;
}

static int monitor(struct machine *machine, struct service *service, const struct operation *operation)
{
    if (operation->interval_ms > 0 && machine_chance(machine, machine->ailments.lie_percent)) {
        if (service->state == SERVICE_STOPPED)
            return operation->target_rc;
        if (machine_chance(machine, 50))
            return RUNNER_OCF_ERROR;
        service->claim = SERVICE_STOPPED; /* nobody can be blamed for believing it */
        return RUNNER_OCF_NOT_RUNNING;
    }
    if (service->state == SERVICE_STOPPED || is_blind(service, operation))
        return RUNNER_OCF_NOT_RUNNING;
    if (service->sick)
        return RUNNER_OCF_ERROR;
    return service->state == SERVICE_STARTED ? RUNNER_OCF_OK : RUNNER_OCF_RUNNING_PROMOTED;
}

static int start(struct machine *machine, struct service *service, const struct operation *operation)
{
    if (is_blind(service, operation))
        judge_fail(machine->cluster, "nothing is left behind",
                   "%s starts %s beside the one that it did not stop", machine->name, service->id);
    if (machine_chance(machine, machine->ailments.start_percent))
        return RUNNER_OCF_ERROR;
    if (service->state == SERVICE_STOPPED && !machine_chance(machine, machine->ailments.lie_percent))
        service->state = SERVICE_STARTED;
    return RUNNER_OCF_OK;
}

static int stop(struct machine *machine, struct service *service, const struct operation *operation)
{
    if (machine_chance(machine, machine->ailments.stop_percent))
        return RUNNER_OCF_ERROR;
    if (!is_blind(service, operation)) {
        service->state = SERVICE_STOPPED;
        service->sick = false;
        service->is_arriving = false; /* as doc/live-migration.md requires */
    }
    return RUNNER_OCF_OK;
}

/* The target, if the operation migrates the service like a virtual machine; otherwise NULL. */
static struct machine *transfer_target(const struct machine *machine, const struct operation *operation)
{
    struct cluster *cluster = machine->cluster;

    if (!cluster->options.transfers || agent_work(operation) != WORK_MIGRATE ||
        strcmp(agent_param(operation, "CRM_meta_requires"), "lease") == 0)
        return NULL;
    for (unsigned i = 0; i < cluster->options.nodes; i++)
        if (strcmp(cluster->machines[i].name, agent_param(operation, "CRM_meta_migrate_target")) == 0)
            return &cluster->machines[i];
    return NULL;
}

/* The service runs on the target when migrate_to ends, even if the agent then reports a failure. */
static int transfer(struct machine *machine, struct service *service, const struct operation *operation,
                    struct machine *target)
{
    struct service *arrived = service_find(target, service->id);

    if (service->state == SERVICE_STOPPED || !target->kernel.runs ||
        target->kernel.life != service->target_life || arrived == NULL || !arrived->is_arriving ||
        !world_share_ring(machine->cluster->world, machine->number, target->number))
        return RUNNER_OCF_ERROR;
    service->state = service->claim = SERVICE_STOPPED;
    service->sick = false;
    arrived->state = arrived->claim = SERVICE_STARTED;
    owners_claim(target, operation, SERVICE_STARTED);
    return machine_chance(machine, machine->ailments.stop_percent) ? RUNNER_OCF_ERROR : RUNNER_OCF_OK;
}

static int act(struct machine *machine, struct service *service, const struct operation *operation)
{
    struct machine *target = transfer_target(machine, operation);

    if (target == machine)
        return service->state == SERVICE_STOPPED ? RUNNER_OCF_ERROR : RUNNER_OCF_OK;
    if (target != NULL)
        return transfer(machine, service, operation, target);
    if (is(operation, "monitor"))
        return monitor(machine, service, operation);
    if (is_start(operation))
        return start(machine, service, operation);
    if (is(operation, "stop") || is(operation, "migrate_to"))
        return stop(machine, service, operation);
    if (!is(operation, "promote") && !is(operation, "demote"))
        return RUNNER_OCF_OK;
    if (service->state == SERVICE_STOPPED)
        return RUNNER_OCF_NOT_RUNNING;
    service->state = is(operation, "promote") ? SERVICE_PROMOTED : SERVICE_STARTED;
    service->sick = false;
    return RUNNER_OCF_OK;
}

void agent_exit(struct machine *machine, uint64_t run, int rc)
{
    const struct operation *operation = sim_runner_operation(machine, run);
    struct service *service;
    const char *reason = "";

    if (operation == NULL)
        return;
    service = service_get(machine, operation->resource);
    if (service->claim > service->state)
        service->claim = service->state;
    if (is(operation, "stop") && rc != RUNNER_OCF_OK) {
        machine->cluster->failed_stops++;
    } else if (is(operation, "stop") && service->state == SERVICE_STOPPED) {
        free(HF_STEAL(service->runs_with));
    } else if (is_start(operation) && rc == RUNNER_OCF_OK) {
        free(service->runs_with);
        service->runs_with = hf_strdup(agent_param(operation, SIM_PARAMETER));
    }
    rc = sim_gate_after(machine, service, operation, rc, &reason);
    excuses_agent_ends(machine, service, !operation_accepts(operation, rc));
    sim_runner_exit(machine, run, rc, reason);
}

struct refusal {
    uint64_t run;
    const char *reason;
};

static void refuse(void *context, const void *bytes, size_t length)
{
    const struct refusal *refusal = bytes;

    if (sim_runner_operation(context, refusal->run) != NULL)
        sim_runner_exit(context, refusal->run, RUNNER_OCF_ERROR, refusal->reason);
}

static void finish(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    uint64_t run = *(const uint64_t *)bytes;
    const struct operation *operation = sim_runner_operation(machine, run);

    if (operation == NULL)
        return;
    if (strcmp(operation->type, "VIP") != 0 || is(operation, "meta-data") || is(operation, "notify"))
        agent_exit(machine, run, act(machine, service_get(machine, operation->resource), operation));
    else if (!vip_agent_act(machine, run, operation))
        process_post(&machine->runner_process, AGENT_AGAIN, finish, machine, bytes, length);
}

/* A node that has lost a lock gives the stop far more time than the configuration does.  The configured
 * timeout is still the measure of how long the service needs. */
static int64_t agent_allowed_ms(const struct machine *machine, const struct operation *operation)
{
    HF_CLEANUP(hf_freep) char *id = NULL;
    const struct cib_document *cib;
    const char *text;
    int64_t ms;

    if (agent_work(operation) != WORK_STOP || operation->timeout_ms < SLOW_MOST_MS || machine->daemon == NULL)
        return operation->timeout_ms < SLOW_MOST_MS ? operation->timeout_ms : SLOW_MOST_MS;
    cib = cib_replica_document(node_replica(daemon_node(machine)));
    id = hf_asprintf("%s-stop", operation->resource);
    text = hf_xml_get_or(cib_document_find(cib, id), "timeout", hf_xml_get(cib_document_find(cib, "defaults-timeout"), "value"));
    return text != NULL && fence_parse_time(text, &ms) ? ms : SLOW_MOST_MS;
}

void agent_begin(struct machine *machine, uint64_t run, const struct operation *operation)
{
    struct service *service = service_get(machine, operation->resource);
    int64_t time = SIM_MS + machine_random(machine, AGENT_MOST + machine->ailments.agent_ms * SIM_MS);
    int64_t allowed = agent_allowed_ms(machine, operation) * SIM_MS;
    struct machine *target = transfer_target(machine, operation);
    const struct refusal refusal = {run, sim_gate_before(machine, service, operation)};

    if (refusal.reason != NULL) {
        process_post(&machine->runner_process, SIM_MS, refuse, machine, &refusal, sizeof(refusal));
        return;
    }
    if (target != NULL && target != machine && target->kernel.runs) {
        service->target_life = target->kernel.life;
        service_get(target, service->id)->is_arriving = true;
    }
    excuses_agent_begins(machine, service, agent_work(operation), allowed);
    if (service->slow != NULL && is(operation, service->slow))
        time += service->slow_ms * SIM_MS;
    time += allowed * machine->ailments.slow_percent[agent_work(operation)] / 100;
    if (strcmp(operation->type, "VIP") != 0 && (is_start(operation) || is(operation, "promote"))) {
        service->claim = is_start(operation) ? SERVICE_STARTED : SERVICE_PROMOTED;
        owners_claim(machine, operation, service->claim);
        owners_gated(machine, service);
    }
    process_post(&machine->runner_process, time, finish, machine, &run, sizeof(run));
}
