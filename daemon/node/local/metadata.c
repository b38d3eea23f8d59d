/* metadata.c - fetches the meta-data of local resource agents, and performs reloads.
 *
 * A new agent is queried in parallel with its first operation.  That is nearly always a probe, and the
 * meta-data is not needed until the start.  Packages can be upgraded, so the agent is queried again at later
 * starts.  It is always queried before a reload, to learn whether it now supports `reload', `reload-agent' or
 * neither. */
#include "daemon/node/local/private.h"

#include "daemon/sched/history.h"

/* The agent runner queues calls by resource, so meta-data calls get a pseudo-resource. */
#define METADATA_RESOURCE "meta-data of "

enum { METADATA_TIMEOUT_MS = 30000, METADATA_GOOD_MS = 60000 };

/* A reload that waits for the agent's answer. */
struct reload {
    struct reload *next;
    struct operation *action;
};

bool metadata_is(const char *resource)
{
    return strncmp(resource, METADATA_RESOURCE, strlen(METADATA_RESOURCE)) == 0;
}

static void ask(struct node *node, struct agent_info *agent)
{
    struct operation *call = hf_calloc(1, sizeof(*call));

    agent->asked = true;
    agent->asked_at = node->now;
    call->call_id = ++node->local->executor.calls;
    call->resource = hf_asprintf(METADATA_RESOURCE "%s:%s:%s", agent->class_, agent->provider, agent->type);
    call->task = hf_strdup("meta-data");
    call->timeout_ms = METADATA_TIMEOUT_MS;
    call->class = hf_strdup(agent->class_);
    call->provider = hf_strdup(agent->provider);
    call->type = hf_strdup(agent->type);
    node_effect_add(node, NODE_RUN)->call = call;
}

void metadata_ask(struct node *node, const struct operation *action)
{
    struct agent_info *agent = agents_get(&node->local->executor.agents, action);
    bool old = strcmp(action->task, "start") == 0 && node->now - agent->asked_at >= METADATA_GOOD_MS;

    if (strcmp(action->class, "ocf") == 0 && (!agent->asked || old))
        ask(node, agent);
}

bool metadata_awaited(struct node *node, const struct operation *op)
{
    const struct agent_info *agent = agents_get(&node->local->executor.agents, op);

    return agent->asked && !agent->known;
}

void metadata_forget_questions(struct node *node)
{
    struct agents *agents = &node->local->executor.agents;

    for (size_t i = 0; i < agents->count; i++)
        agents->list[i].asked = agents->list[i].known;
}

/* --- reloads --- */

void metadata_reload(struct node *node, const struct operation *action)
{
    struct reload *reload = hf_calloc(1, sizeof(*reload));

    reload->action = operation_dup(action);
    reload->action->call_id = node->local->executor.calls;
    reload->next = node->local->reloads;
    node->local->reloads = reload;
    ask(node, agents_get(&node->local->executor.agents, action));
}

void metadata_restart(struct node *node, const struct operation *op)
{
    node_log(node, LOG_NOTICE, "%s: its agent cannot reload, so the resource will be restarted",
             op->resource);
    executor_record_start(node, op);
}

/* A reload is recorded as a start, but needs no lease.  It must therefore never follow a stop. */
static void run_reload(struct node *node, struct operation *action, const struct agent_info *agent)
{
    if (leases_is_followed(node, action) || !started_keeps_role(node, action->resource)) {
        executor_done(node, action->transition_key, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED,
                      "the state of the resource has changed since the reload was scheduled");
        return;
    }
    if (agent->reload == NULL) {
        metadata_restart(node, action);
        executor_done(node, action->transition_key, RUNNER_OCF_UNIMPLEMENTED, RUNNER_NOT_SUPPORTED,
                      "the agent cannot reload");
        return;
    }
    operation_set(&action->task, agent->reload);
    if (leases_is_promoted(node, action->resource))
        operation_add_param(action, HISTORY_RELOADS_PROMOTED, "true");
    executor_run(node, action);
}

static void run_reloads(struct node *node, const struct agent_info *agent)
{
    struct reload *waiting = node->local->reloads;

    node->local->reloads = NULL;
    for (struct reload *reload; (reload = waiting) != NULL;) {
        struct operation *action = reload->action;

        waiting = reload->next;
        if (strcmp(action->type, agent->type) != 0 || strcmp(action->provider, agent->provider) != 0 ||
            strcmp(action->class, agent->class_) != 0) {
            reload->next = node->local->reloads;
            node->local->reloads = reload;
            continue;
        }
        run_reload(node, action, agent);
        operation_free(action);
        free(reload);
    }
}

void metadata_result(struct node *node, const struct operation_result *result)
{
    struct agent_info *agent = agents_get(&node->local->executor.agents, &result->op);

    if (!agent_info_read(agent, result->output, strlen(result->output)) && !agent->known &&
        result->status != RUNNER_NOT_CONNECTED)
        node_log(node, LOG_WARNING,
                 "%s:%s:%s returned no valid meta-data; any parameter change will cause a restart",
                 result->op.class, result->op.provider, result->op.type);
    agent->known = true;
    forgotten_order(node, result->op.resource);
    if (result->sequence != 0)
        node_effect_add(node, NODE_ACK)->ticket = result->sequence;
    run_reloads(node, agent);
}

void metadata_free(struct node *node)
{
    for (struct reload *reload; (reload = node->local->reloads) != NULL;) {
        node->local->reloads = reload->next;
        operation_free(reload->action);
        free(reload);
    }
    agents_free(&node->local->executor.agents);
}
