/* agents.c - see agents.h. */
#include "tests/sim/agents.h"

#include <string.h>

#include "lib/alloc.h"

enum { LONGEST_MS = 30, AGAIN_MS = 3, WALL = 1700000000 };

struct resource {
    struct resource *next;
    char *id;
    enum sim_state state;
    bool sick;
    int64_t busy_until; /* of the operation under way */
    char *runs_with;    /* see agents.h */
    char *slow;         /* this operation takes slow_ms longer; NULL: none */
    int64_t slow_ms;
};

/* One operation: waiting or running (not done), or recurring between two runs. */
struct job {
    struct job *next;
    struct operation call;
    int64_t due;    /* when it ends, or runs next */
    int64_t end;    /* when it is late; 0: never */
    bool recurring; /* has run at least once */
    int32_t last_rc;
};

/* One result: in the history, and to be told until it is acknowledged. */
struct told {
    struct told *next;
    struct operation_result result;
    bool told, acked, history, failure;
};

struct sim_agents {
    uint64_t random, sequence;
    int64_t now; /* of the last call that said */
    unsigned start_percent, stop_percent;
    unsigned left_behind;
    sim_agent *agent;
    void *context;
    struct resource *resources;
    struct job *operations;
    struct told *results, **results_end;
};

struct sim_agents *sim_agents_new(uint64_t seed)
{
    struct sim_agents *agents = hf_calloc(1, sizeof(*agents));

    agents->random = seed * UINT64_C(0x9e3779b97f4a7c15) + 1;
    agents->results_end = &agents->results;
    return agents;
}

void sim_agents_hook(struct sim_agents *agents, sim_agent *agent, void *context)
{
    agents->agent = agent;
    agents->context = context;
}

static uint64_t below(struct sim_agents *agents, uint64_t limit)
{
    agents->random ^= agents->random << 13;
    agents->random ^= agents->random >> 7;
    agents->random ^= agents->random << 17;
    return agents->random % limit;
}

void sim_agents_forget_all(struct sim_agents *agents)
{
    for (struct job *operation; (operation = agents->operations) != NULL;) {
        agents->operations = operation->next;
        operation_clear(&operation->call);
        free(operation);
    }
    for (struct told *told; (told = agents->results) != NULL;) {
        agents->results = told->next;
        operation_result_clear(&told->result);
        free(told);
    }
    agents->results_end = &agents->results;
}

void sim_agents_free(struct sim_agents *agents)
{
    if (agents == NULL)
        return;
    sim_agents_forget_all(agents);
    for (struct resource *resource; (resource = agents->resources) != NULL;) {
        agents->resources = resource->next;
        free(resource->id);
        free(resource->runs_with);
        free(resource->slow);
        free(resource);
    }
    free(agents);
}

static struct resource *known(const struct sim_agents *agents, const char *id)
{
    struct resource *resource = agents == NULL ? NULL : agents->resources;

    while (resource != NULL && strcmp(resource->id, id) != 0)
        resource = resource->next;
    return resource;
}

static struct resource *find(struct sim_agents *agents, const char *id)
{
    struct resource *resource = known(agents, id);

    if (resource != NULL)
        return resource;
    resource = hf_calloc(1, sizeof(*resource));
    resource->id = hf_strdup(id);
    resource->next = agents->resources;
    agents->resources = resource;
    return resource;
}

enum sim_state sim_agents_state(const struct sim_agents *agents, const char *id)
{
    const struct resource *resource = known(agents, id);

    return resource == NULL ? SIM_STOPPED : resource->state;
}

const char *sim_agents_runs_with(const struct sim_agents *agents, const char *id)
{
    const struct resource *resource = known(agents, id);

    return resource == NULL ? NULL : resource->runs_with;
}

void sim_agents_break(struct sim_agents *agents, const char *id)
{
    find(agents, id)->state = SIM_STOPPED;
}

void sim_agents_sicken(struct sim_agents *agents, const char *id)
{
    find(agents, id)->sick = true;
}

void sim_agents_slow(struct sim_agents *agents, const char *id, const char *operation, int64_t ms)
{
    struct resource *resource = find(agents, id);

    free(resource->slow);
    resource->slow = ms == 0 ? NULL : hf_strdup(operation);
    resource->slow_ms = ms;
}

void sim_agents_failures(struct sim_agents *agents, unsigned start_percent, unsigned stop_percent)
{
    agents->start_percent = start_percent;
    agents->stop_percent = stop_percent;
}

/* --- results --- */

static bool same_place(const struct operation_result *one, const struct operation_result *other)
{
    return strcmp(one->op.resource, other->op.resource) == 0 &&
           one->op.interval_ms == other->op.interval_ms && strcmp(one->op.task, other->op.task) == 0;
}

static bool is_failure(const struct operation_result *result)
{
    return result->status > RUNNER_DONE ||
           (result->status == RUNNER_DONE && result->rc != result->op.target_rc);
}

/* The runner keeps the last result of each operation, and each resource's last failure. */
static void add_result(struct sim_agents *agents, const struct operation *call, int32_t rc,
                       enum runner_status status)
{
    struct told *told = hf_calloc(1, sizeof(*told));
    struct operation_result result = operation_result_of(call, rc, status, WALL + agents->now / 1000);

    result.sequence = ++agents->sequence;
    operation_result_copy(&told->result, &result);
    told->history = status == RUNNER_DONE && strcmp(call->task, "meta-data") != 0;
    told->failure = told->history && is_failure(&result);
    for (struct told *old = agents->results; told->history && old != NULL; old = old->next) {
        if (same_place(&old->result, &told->result))
            old->history = false;
        if (told->failure && strcmp(old->result.op.resource, told->result.op.resource) == 0)
            old->failure = false;
    }
    *agents->results_end = told;
    agents->results_end = &told->next;
}

void sim_agents_lose(struct sim_agents *agents)
{
    struct job *lost = agents->operations;

    agents->operations = NULL;
    sim_agents_forget_all(agents);
    for (struct job *next; lost != NULL; lost = next) {
        next = lost->next;
        if (!lost->recurring)
            add_result(agents, &lost->call, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED);
        operation_clear(&lost->call);
        free(lost);
    }
}

void sim_agents_ack(struct sim_agents *agents, uint64_t sequence)
{
    for (struct told *told = agents->results; told != NULL; told = told->next)
        if (told->result.sequence <= sequence)
            told->acked = true;
}

void sim_agents_attach(struct sim_agents *agents)
{
    for (struct told *told = agents->results; told != NULL; told = told->next)
        told->told = told->acked;
}

/* What is under way is part of the history, too. */
static struct operation_result pending_result(const struct job *operation, int64_t now)
{
    struct operation_result result =
        operation_result_of(&operation->call, RUNNER_OCF_PENDING, RUNNER_PENDING, WALL + now / 1000);

    result.history = RUNNER_INFLIGHT;
    return result;
}

struct operation_result *sim_agents_history(struct sim_agents *agents, size_t *count)
{
    struct operation_result *list = NULL;
    size_t capacity = 0;

    *count = 0;
    for (struct told *told = agents->results; told != NULL; told = told->next) {
        if (!told->history)
            continue;
        hf_grow(&list, &capacity, *count + 1, sizeof(*list));
        list[(*count)++] = told->result;
    }
    for (struct told *told = agents->results; told != NULL; told = told->next) {
        if (!told->failure)
            continue;
        hf_grow(&list, &capacity, *count + 1, sizeof(*list));
        list[*count] = told->result;
        list[(*count)++].history = RUNNER_FAILURE;
    }
    for (struct job *at = agents->operations; at != NULL; at = at->next) {
        if (at->recurring || strcmp(at->call.task, "meta-data") == 0)
            continue;
        hf_grow(&list, &capacity, *count + 1, sizeof(*list));
        list[(*count)++] = pending_result(at, agents->now);
    }
    return list;
}

/* --- operations --- */

static void drop_operation(struct sim_agents *agents, struct job *operation)
{
    for (struct job **at = &agents->operations; *at != NULL; at = &(*at)->next) {
        if (*at == operation) {
            *at = operation->next;
            break;
        }
    }
    operation_clear(&operation->call);
    free(operation);
}

void sim_agents_cancel(struct sim_agents *agents, const char *resource, const char *operation,
                       uint32_t interval_ms, int64_t now)
{
    struct operation nothing = {.resource = (char *)resource,
                                .task = (char *)operation,
                                .interval_ms = interval_ms,
                                .class = "",
                                .provider = "",
                                .type = ""};

    for (struct job *at = agents->operations; at != NULL; at = at->next) {
        if (at->call.interval_ms != interval_ms || strcmp(at->call.resource, resource) != 0 ||
            strcmp(at->call.task, operation) != 0)
            continue;
        add_result(agents, &at->call, 0, RUNNER_CANCELLED);
        for (struct told *old = agents->results; old != NULL; old = old->next)
            if (old->result.op.interval_ms == interval_ms && strcmp(old->result.op.resource, resource) == 0)
                old->history = false;
        drop_operation(agents, at);
        return;
    }
    add_result(agents, &nothing, 0, RUNNER_CANCELLED);
}

void sim_agents_forget(struct sim_agents *agents, const char *resource)
{
    for (struct job *at = agents->operations, *next; at != NULL; at = next) {
        next = at->next;
        if (at->call.interval_ms > 0 && strcmp(at->call.resource, resource) == 0)
            drop_operation(agents, at);
    }
    for (struct told *told = agents->results; told != NULL; told = told->next)
        if (strcmp(told->result.op.resource, resource) == 0)
            told->history = told->failure = false;
}

void sim_agents_hurry(struct sim_agents *agents, const char *resource, int64_t now)
{
    for (struct job *at = agents->operations; at != NULL; at = at->next)
        if (at->recurring && strcmp(at->call.resource, resource) == 0)
            at->due = now;
}

static bool changes_state(const struct operation *call)
{
    return call->interval_ms == 0 && strcmp(call->task, "monitor") != 0 &&
           strcmp(call->task, "notify") != 0 && strcmp(call->task, "meta-data") != 0;
}

/* When what was ordered once of the resource has ended: a monitor that is under way is ended for the next order. */
static int64_t busy_with(const struct sim_agents *agents, const char *resource, int64_t now)
{
    int64_t until = now;

    for (const struct job *at = agents->operations; at != NULL; at = at->next)
        if (at->call.interval_ms == 0 && at->due > until && strcmp(at->call.resource, resource) == 0)
            until = at->due;
    return until;
}

void sim_agents_run(struct sim_agents *agents, const struct operation *call, int64_t now)
{
    struct job *operation = hf_calloc(1, sizeof(*operation));
    struct resource *resource = find(agents, call->resource);

    for (struct job *at = agents->operations, *next; changes_state(call) && at != NULL; at = next) {
        next = at->next;
        if (at->call.interval_ms > 0 && strcmp(at->call.resource, call->resource) == 0)
            sim_agents_cancel(agents, call->resource, at->call.task, at->call.interval_ms, now);
    }
    if (resource->busy_until < now || changes_state(call))
        resource->busy_until = busy_with(agents, call->resource, now);
    resource->busy_until += 1 + (int64_t)below(agents, LONGEST_MS);
    if (resource->slow != NULL && strcmp(resource->slow, call->task) == 0)
        resource->busy_until += resource->slow_ms;
    operation_copy(&operation->call, call);
    operation->due = resource->busy_until;
    operation->end = call->timeout_ms == 0 ? 0 : operation->due + call->timeout_ms;
    operation->next = agents->operations;
    agents->operations = operation;
}

static int32_t monitor_rc(const struct resource *resource)
{
    return resource->state == SIM_STOPPED   ? RUNNER_OCF_NOT_RUNNING
           : resource->sick                 ? RUNNER_OCF_ERROR
           : resource->state == SIM_STARTED ? RUNNER_OCF_OK
                                            : RUNNER_OCF_RUNNING_PROMOTED;
}

/* What the agent does and answers. */
static int32_t act(struct sim_agents *agents, struct resource *resource, const char *operation)
{
    if (strcmp(operation, "start") == 0) {
        if (below(agents, 100) < agents->start_percent)
            return RUNNER_OCF_ERROR;
        if (resource->state == SIM_STOPPED)
            resource->state = SIM_STARTED;
    } else if (strcmp(operation, "stop") == 0) {
        if (below(agents, 100) < agents->stop_percent)
            return RUNNER_OCF_ERROR;
        resource->state = SIM_STOPPED;
        resource->sick = false;
    } else if (strcmp(operation, "promote") == 0) {
        resource->state = SIM_PROMOTED;
    } else if (strcmp(operation, "demote") == 0) {
        resource->state = SIM_STARTED;
        resource->sick = false;
    } else if (strcmp(operation, "monitor") == 0) {
        return monitor_rc(resource);
    }
    return RUNNER_OCF_OK;
}

/* What was ordered for the same resource since waits, too. */
static void postpone(struct sim_agents *agents, struct job *operation)
{
    for (struct job *at = agents->operations; at != NULL; at = at->next)
        if (at->call.call_id >= operation->call.call_id &&
            strcmp(at->call.resource, operation->call.resource) == 0)
            at->due += AGAIN_MS;
    find(agents, operation->call.resource)->busy_until += AGAIN_MS;
}

static const char *parameter_of(const struct operation *call)
{
    for (size_t i = 0; i < call->n_params; i++)
        if (strcmp(call->params[i].name, SIM_PARAMETER) == 0)
            return call->params[i].value;
    return "";
}

static void remember_parameter(struct resource *resource, const struct operation *call)
{
    bool starts = strcmp(call->task, "start") == 0;

    if (!starts && strcmp(call->task, "stop") != 0)
        return;
    free(resource->runs_with);
    resource->runs_with = starts ? hf_strdup(parameter_of(call)) : NULL;
}

/* An agent finds what it is told of by its parameter: of what was started with another one it sees nothing,
 * stops nothing, and leaves it behind when it starts. */
static bool is_blind(struct sim_agents *agents, const struct resource *resource, const struct operation *call)
{
    bool other = resource->state != SIM_STOPPED && resource->runs_with != NULL &&
                 strcmp(resource->runs_with, parameter_of(call)) != 0;

    if (other && strcmp(call->task, "start") == 0)
        agents->left_behind++;
    return other && (strcmp(call->task, "stop") == 0 || strcmp(call->task, "monitor") == 0);
}

static int32_t blind_rc(const struct operation *call)
{
    return strcmp(call->task, "stop") == 0 ? RUNNER_OCF_OK : RUNNER_OCF_NOT_RUNNING;
}

unsigned sim_agents_left_behind(const struct sim_agents *agents)
{
    return agents == NULL ? 0 : agents->left_behind;
}

static void end_operation(struct sim_agents *agents, struct job *operation)
{
    enum runner_status status = RUNNER_DONE;
    int32_t rc = agents->agent == NULL ? SIM_AGENT_PLAIN
                                       : agents->agent(agents->context, &operation->call, operation->due);
    struct resource *resource = find(agents, operation->call.resource);
    bool blind = rc == SIM_AGENT_PLAIN && is_blind(agents, resource, &operation->call);

    if (rc == SIM_AGENT_LATER) {
        postpone(agents, operation);
        if (operation->end == 0 || operation->due < operation->end)
            return;
        rc = RUNNER_OCF_ERROR;
        status = RUNNER_TIMEOUT;
    } else if (rc == SIM_AGENT_PLAIN) {
        rc = blind ? blind_rc(&operation->call) : act(agents, resource, operation->call.task);
    }
    if (rc == RUNNER_OCF_OK && !blind)
        remember_parameter(resource, &operation->call);
    if (operation->call.interval_ms == 0) {
        add_result(agents, &operation->call, rc, status);
        drop_operation(agents, operation);
        return;
    }
    if (!operation->recurring || rc != operation->last_rc)
        add_result(agents, &operation->call, rc, RUNNER_DONE);
    operation->recurring = true;
    operation->last_rc = rc;
    operation->due += operation->call.interval_ms;
}

/* The operation that is due first: by time, then by call, so that the order is that of the orders. */
static struct job *first_due(const struct sim_agents *agents)
{
    struct job *first = NULL;

    for (struct job *at = agents->operations; at != NULL; at = at->next)
        if (first == NULL || at->due < first->due ||
            (at->due == first->due && at->call.call_id < first->call.call_id))
            first = at;
    return first;
}

const struct operation_result *sim_agents_next(struct sim_agents *agents, int64_t now)
{
    struct job *operation;

    agents->now = now;
    while ((operation = first_due(agents)) != NULL && operation->due <= now)
        end_operation(agents, operation);
    for (struct told *told = agents->results; told != NULL; told = told->next) {
        if (!told->told) {
            told->told = true;
            return &told->result;
        }
    }
    return NULL;
}

int64_t sim_agents_deadline(const struct sim_agents *agents)
{
    const struct job *operation = first_due(agents);

    for (const struct told *told = agents->results; told != NULL; told = told->next)
        if (!told->told)
            return 0;
    return operation == NULL ? INT64_MAX : operation->due;
}
