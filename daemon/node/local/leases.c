/* leases.c - what runs here, which of it has a lock of its own, and what must not outlive a lock.
 *
 * A resource with `requires=lease' has the lock rsc/ID.  It is started (in a promotable clone: promoted) once
 * this node owns the lock, and its agent gets the lock's token; it is stopped (demoted) at once when the lock
 * is lost, whatever the coordinator does; and the lock is given up when it has stopped.  The guard keeps the
 * orders and the agent runner the histories, so that a restarted daemon finds out what it had: nothing is
 * stopped because this process ended.
 *
 * After each event the state is compared with what it should be (leases_settle()); nothing depends on the
 * order in which the guard, the runner and the coordinator speak. */
#include "proto/lock/frame.h"
#include "proto/runner/gate.h"
#include "daemon/node/local/private.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/strays.h"
#include "daemon/sched/history.h"
#include "daemon/node/local/userdata.h"

#define LOCK_PREFIX "rsc/"
#define TIMEOUT_PARAM "CRM_meta_timeout"

enum {
    STOP_AT_LEAST_MS = 60000,     /* for a stop that no transition has given a timeout */
    ADOPTION_MS = 1000,           /* in addition to one lease, for which an older guard does not request a released lock */
    PARAMS_BYTES_MAX = 12 * 1024, /* they travel with each call, within the runner's limit */
};

/* A resource that was seen here. */
struct tenant {
    struct tenant *next;
    struct tenant *next_leased;
    bool is_listed, is_counted; /* in leased, in n_bound */
    bool is_ungated; /* in n_ungated */
    struct operation last; /* that was done once: how it stands to its lock, and what a stop needs */
    uint64_t ordered_id; /* the last call that the runner got */
    uint64_t state_id;   /* the last of those that say or change whether it is active */
    uint64_t gain_id;    /* the last start or promotion among them */
    uint64_t yield_id;   /* the last stop or demotion for lack of the lock */
    bool active;         /* it runs here, or may */
    bool was_inactive;   /* an operation has shown that at least once */
    bool using;                  /* what its lock is for runs here, or may */
    bool ordered;                /* the guard was told to get the lock */
    bool reserved;               /* the node stands by for it, and so bids for the lock */
    bool ordered_in_reserve;     /* ... and the guard was told that nothing runs under the lock */
    bool serving;                /* the operation that needs the lock has succeeded, and none followed */
    bool paused;                 /* it stopped while unmanaged, and keeps its lock for a start by hand */
    bool yielding;               /* it was told to stop because the lock was lost */
    bool has_gate;               /* it runs behind the service gate, whatever the configuration says now */
    bool interrupted;            /* its gate has closed for good, and nothing was ordered since */
    bool unobserved;             /* an earlier daemon ordered all its operations, so the lock may have lapsed */
    struct operation *waiting;   /* to be run once the lock is owned */
    int64_t wait_until;
    bool awaits_lost_node;       /* such a node has held the lock during that wait */
    char *published_wait;        /* the value of HISTORY_LOCK_AWAITED, or NULL */
    int64_t adopt_until;         /* ms: it was found running without its lock, which is awaited; or 0 */
    bool adopting;               /* ... and the lock was not there at once */
    int64_t claim_until;         /* ms: it was started by hand, and the next probe needs its lock; or 0 */
};

struct own_lock {
    char *name, *holder;
    bool owned, dismissed;
    uint64_t token;
};

struct leases {
    struct tenant *tenants;
    xmlHashTable *by_name;
    struct tenant *leased; /* those that have, or had, a lock */
    size_t n_bound;        /* of those that must_not_stay() */
    size_t n_ungated;      /* of those that runs_ungated() */
    struct own_lock *locks; /* as the guard said last */
    size_t n_locks;
    bool known;       /* the guard has spoken, or what it owned has run out since */
    int64_t resume_until; /* ms: a new guard may still be renewing the locks that it has inherited */
    bool surveyed;    /* the runner's history was seen */
};

static struct tenant *find(const struct node *node, const char *resource)
{
    return xmlHashLookup(node->local->leases->by_name, BAD_CAST resource);
}

static struct tenant *get(struct node *node, const struct operation *op)
{
    struct tenant *tenant = find(node, op->resource);

    if (tenant != NULL)
        return tenant;
    tenant = hf_calloc(1, sizeof(*tenant));
    operation_copy(&tenant->last, &(struct operation){.resource = op->resource,
                                                      .class = op->class,
                                                      .provider = op->provider,
                                                      .type = op->type});
    tenant->next = node->local->leases->tenants;
    node->local->leases->tenants = tenant;
    xmlHashAddEntry(node->local->leases->by_name, BAD_CAST op->resource, tenant);
    return tenant;
}

static struct own_lock *lock_of(const struct node *node, const char *resource)
{
    for (size_t i = 0; i < node->local->leases->n_locks; i++)
        if (strcmp(node->local->leases->locks[i].name + strlen(LOCK_PREFIX), resource) == 0)
            return &node->local->leases->locks[i];
    return NULL;
}

static bool owns(const struct node *node, const struct tenant *tenant)
{
    const struct own_lock *lock = lock_of(node, tenant->last.resource);

    return lock != NULL && lock->owned;
}

/* --- terms --- */

static const char *param(const struct operation *action, const char *name)
{
    const char *value = operation_param(action, name);

    return value == NULL ? "" : value;
}

static bool is_param_true(const struct operation *action, const char *name)
{
    bool value = false;

    hf_parse_bool(param(action, name), &value);
    return value;
}

void leases_classify(struct operation *op)
{
    op->leased = strcmp(param(op, "CRM_meta_requires"), "lease") == 0;
    op->promotable = *param(op, "CRM_meta_promoted_max") != '\0';
    op->everywhere = *param(op, "CRM_meta_clone_max") != '\0' && !op->promotable &&
                     !is_param_true(op, "CRM_meta_globally_unique");
}

static bool learns(const char *name)
{
    return userdata_keeps(name) && strcmp(name, HISTORY_RELOADS_PROMOTED) != 0 &&
           strcmp(name, HISTORY_STOPS_PROMOTED) != 0 && strcmp(name, RUNNER_START_CALL_PARAM) != 0;
}

/* A recurring operation does not say the parameters, so it teaches nothing new. */
static void learn(struct tenant *tenant, const struct operation *op)
{
    if (op->interval_ms > 0 || ((tenant->using || tenant->waiting != NULL) && tenant->last.leased && !op->leased))
        return;
    operation_clear(&tenant->last);
    operation_copy_with(&tenant->last, op, learns);
}

/* --- what runs here --- */

static bool starts(const char *operation)
{
    return strcmp(operation, "start") == 0 || strcmp(operation, "migrate_from") == 0;
}

/* The operation by which a resource comes to need its lock. */
static bool gains(const struct operation *op, const char *operation)
{
    return op->promotable ? strcmp(operation, "promote") == 0 : starts(operation);
}

bool leases_is_gain(const struct operation *op)
{
    return op->interval_ms == 0 && gains(op, op->task);
}

/* A new runner knows nothing until the resource is probed again. */
bool leases_may_be_promoted(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant == NULL || tenant->using || !tenant->active;
}

/* If the probe of a recorded resource has failed, its role is unknown. */
bool leases_stops_promoted(const struct node *node, const struct operation *op)
{
    const struct tenant *tenant = find(node, op->resource);

    if (!op->promotable || strcmp(op->task, "stop") != 0)
        return false;
    if (tenant != NULL && (tenant->active || tenant->was_inactive))
        return tenant->using;
    return started_with(node, op->resource) != NULL;
}

static bool changes_state(const char *operation, uint32_t interval_ms)
{
    static const char *const others[] = {"notify", "meta-data", "validate-all", "reload", "reload-agent"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(operation, others[i]) == 0)
            return false;
    return interval_ms == 0;
}

static void note_order(struct tenant *tenant, const struct operation *op)
{
    const char *operation = op->task;

    tenant->serving = tenant->paused = tenant->interrupted = false;
    tenant->has_gate = tenant->has_gate || (starts(operation) && operation_param(op, GATE_PARAM) != NULL);
    if (starts(operation) || strcmp(operation, "promote") == 0)
        tenant->gain_id = tenant->state_id;
    tenant->active = tenant->active || starts(operation) || strcmp(operation, "promote") == 0 ||
                     operation_is_reservation(op);
    tenant->using = tenant->using || gains(&tenant->last, operation);
}

static void note_inactive(struct tenant *tenant)
{
    tenant->active = tenant->using = tenant->yielding = tenant->serving = tenant->paused = false;
    tenant->has_gate = false;
    tenant->was_inactive = true;
}

/* What a finished operation says; failures say nothing: the resource may be in any state. */
static void note_end(struct tenant *tenant, const struct operation_result *result)
{
    bool monitor = strcmp(result->op.task, "monitor") == 0;

    if (result->status != RUNNER_DONE || operation_is_reservation(&result->op))
        return;
    if (gains(&tenant->last, result->op.task))
        tenant->serving = result->rc == RUNNER_OCF_OK;
    if ((strcmp(result->op.task, "stop") == 0 && result->rc == RUNNER_OCF_OK) ||
        (monitor && result->rc == RUNNER_OCF_NOT_RUNNING)) {
        note_inactive(tenant);
    } else if (strcmp(result->op.task, "demote") == 0 && result->rc == RUNNER_OCF_OK) {
        if (tenant->last.promotable)
            tenant->using = tenant->yielding = false;
    } else if (monitor && (result->rc == RUNNER_OCF_OK || result->rc == RUNNER_OCF_DEGRADED)) {
        tenant->active = true;
        tenant->using = !tenant->last.promotable;
    } else if (monitor &&
               (result->rc == RUNNER_OCF_RUNNING_PROMOTED || result->rc == RUNNER_OCF_FAILED_PROMOTED ||
                result->rc == RUNNER_OCF_DEGRADED_PROMOTED)) {
        tenant->active = tenant->using = true;
    }
}

static bool is_unmanaged(const struct node *node, const struct tenant *tenant)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), tenant->last.resource);

    return hf_xml_is(primitive, "primitive") && modes_is_unmanaged(node, primitive);
}

static bool shows_interruption(const struct operation_result *result)
{
    return result->reason != NULL && strstr(result->reason, GATE_INTERRUPTED) != NULL;
}

static void note(const struct node *node, struct tenant *tenant, const struct operation_result *result)
{
    if (result->op.call_id < tenant->state_id)
        return; /* overtaken by a later order */
    tenant->has_gate = tenant->has_gate || result->gated;
    if (result->op.interval_ms > 0 && result->status == RUNNER_DONE) {
        tenant->interrupted = shows_interruption(result);
        tenant->paused = result->rc == RUNNER_OCF_NOT_RUNNING && tenant->last.leased && tenant->using &&
                         is_unmanaged(node, tenant);
        if (tenant->paused)
            return;
    }
    if (changes_state(result->op.task, result->op.interval_ms)) {
        tenant->state_id = result->op.call_id;
        note_order(tenant, &result->op);
        tenant->interrupted = shows_interruption(result) && is_unmanaged(node, tenant);
    }
    note_end(tenant, result);
}

/* An address that the guard's gate shuts by itself may stay. */
static bool runs_ungated(const struct tenant *tenant)
{
    bool gated = vip_is(tenant->last.class, tenant->last.provider, tenant->last.type);

    return tenant->active && !gated && strcmp(tenant->last.class, "stonith") != 0;
}

/* So may what runs on all nodes, unless the others are going to take this one for fenced. */
static bool must_not_stay(const struct tenant *tenant)
{
    return runs_ungated(tenant) && !tenant->last.everywhere;
}

/* After each change of a tenant, so that no step has to look at all of them. */
static void file(struct leases *leases, struct tenant *tenant)
{
    leases->n_bound -= tenant->is_counted;
    tenant->is_counted = must_not_stay(tenant);
    leases->n_bound += tenant->is_counted;
    leases->n_ungated -= tenant->is_ungated;
    tenant->is_ungated = runs_ungated(tenant);
    leases->n_ungated += tenant->is_ungated;
    if (tenant->is_listed || !tenant->last.leased)
        return;
    tenant->is_listed = true;
    tenant->next_leased = leases->leased;
    leases->leased = tenant;
}

static void begin_adoption(const struct node *node, struct tenant *tenant)
{
    tenant->adopt_until = node->now + quorum_own_lock(node)->lease_ms + ADOPTION_MS;
}

/* A probe that someone else has ordered may find the unit before the lock is granted. */
static void end_claim(const struct node *node, struct tenant *tenant)
{
    tenant->claim_until = 0;
    if (!tenant->using)
        begin_adoption(node, tenant);
}

void leases_result(struct node *node, const struct operation_result *result)
{
    struct tenant *tenant = find(node, result->op.resource);

    if (tenant == NULL || result->op.call_id > tenant->ordered_id)
        return; /* it never ran */
    learn(tenant, &result->op);
    if (tenant->claim_until == INT64_MAX && result->op.call_id >= tenant->state_id)
        end_claim(node, tenant);
    note(node, tenant, result);
    file(node->local->leases, tenant);
    leases_settle(node);
}

void leases_history(struct node *node, const struct operation_result *entry)
{
    struct tenant *tenant = get(node, &entry->op);

    if (entry->op.call_id > tenant->ordered_id) {
        tenant->ordered_id = entry->op.call_id;
        tenant->unobserved = true;
    }
    if (entry->op.call_id >= tenant->state_id) /* an older call may date from another configuration */
        learn(tenant, &entry->op);
    note(node, tenant, entry);
    file(node->local->leases, tenant);
}

void leases_surveyed(struct node *node)
{
    node->local->leases->surveyed = true;
    leases_settle(node);
}

bool leases_is_active(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->active;
}

bool leases_is_inactive(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->was_inactive && !tenant->active;
}

bool leases_is_promoted(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->last.promotable && tenant->using;
}

bool node_runs_something(const struct node *node)
{
    for (const struct tenant *tenant = node->local->leases->tenants; tenant != NULL; tenant = tenant->next)
        if (tenant->active && strcmp(tenant->last.class, "stonith") != 0)
            return true;
    return !node->local->leases->surveyed;
}

void leases_ran(struct node *node, const struct operation *call)
{
    struct tenant *tenant = get(node, call);

    /* A resource that has come to require a lock while it runs has not lost one. */
    if (tenant->using && !tenant->last.leased && call->leased && call->interval_ms == 0)
        begin_adoption(node, tenant);
    learn(tenant, call);
    tenant->ordered_id = call->call_id;
    tenant->unobserved = false;
    if (changes_state(call->task, call->interval_ms)) {
        tenant->state_id = call->call_id;
        note_order(tenant, call);
        if (tenant->claim_until != 0) /* the claim now ends with this operation's result */
            tenant->claim_until = INT64_MAX;
    }
    file(node->local->leases, tenant);
}

/* --- waiting for a lock --- */

static struct operation *stop_waiting(struct tenant *tenant)
{
    struct operation *action = tenant->waiting;

    tenant->waiting = NULL;
    return action;
}

/* Why such a resource cannot have a lock, the caller's; NULL if it can. */
static char *obstacle(const struct node *node, const struct operation *action)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(LOCK_PREFIX "%s", action->resource);
    size_t size = 0;

    for (size_t i = 0; i < action->n_params; i++)
        if (userdata_keeps(action->params[i].name))
            size += strlen(action->params[i].name) + strlen(action->params[i].value) + 8;
    if (!quorum_own_lock(node)->configured)
        return hf_asprintf(
            "requires=lease is set, but this node uses no lock servers; "
            "hint: see holdfast-guard(8)");
    if (action->everywhere)
        return hf_asprintf("requires=lease is not supported for a clone unless it is promotable or globally "
                           "unique");
    if (!frame_name_ok(name))
        return hf_asprintf(
            "requires=lease limits the resource id to at most %zu letters, digits and . _ - : @ /",
            FRAME_NAME_MAX - strlen(LOCK_PREFIX));
    if (size > PARAMS_BYTES_MAX)
        return hf_asprintf("the parameters are %zu bytes, but requires=lease allows at most %d",
                           size, PARAMS_BYTES_MAX);
    return NULL;
}

static void give_up_waiting(struct node *node, struct tenant *tenant, const char *why)
{
    struct operation *action = stop_waiting(tenant);
    const struct own_lock *lock = lock_of(node, tenant->last.resource);
    HF_CLEANUP(hf_freep)
    char *reason = hf_asprintf(
        "it was not run, because this node does not own the lock " LOCK_PREFIX "%s: %s%s%s",
        tenant->last.resource, why, lock != NULL && lock->holder[0] != '\0' ? ", and it is held by " : "",
        lock != NULL ? lock->holder : "");

    executor_fail(node, action, reason);
    operation_free(action);
}

/* No failure is recorded, so the coordinator can order the operation again. */
static void refuse_waiting(struct node *node, struct tenant *tenant, const char *why)
{
    struct operation *action = stop_waiting(tenant);

    executor_done(node, action->transition_key, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED, why);
    executor_publish_again(node);
    operation_free(action);
}

void leases_refuse_waiting(struct node *node)
{
    for (struct tenant *tenant = node->local->leases->leased; tenant != NULL; tenant = tenant->next_leased)
        if (tenant->waiting != NULL)
            refuse_waiting(node, tenant, "the node lease has lapsed");
    leases_settle(node);
}

/* A lost node keeps the lock until it has stopped the resource, which can take longer than a start may. */
static void end_wait(struct node *node, struct tenant *tenant)
{
    if (tenant->awaits_lost_node)
        refuse_waiting(node, tenant, "a lost node still holds the lock");
    else
        give_up_waiting(node, tenant, "it was not granted within the operation's timeout");
}

static bool is_held_by_lost_node(const struct node *node, const struct tenant *tenant)
{
    const struct own_lock *lock = lock_of(node, tenant->last.resource);
    uint32_t holder = lock != NULL ? node_id_by_name(node, lock->holder) : 0;

    return holder != 0 && !node_is_member(node, holder);
}

/* The agent gets what is left of the time, unless a lost node has used it up. */
static void go(struct node *node, struct tenant *tenant)
{
    struct operation *action = stop_waiting(tenant);

    if (!tenant->awaits_lost_node && action->timeout_ms > tenant->wait_until - node->now)
        action->timeout_ms = (uint32_t)(tenant->wait_until - node->now);
    executor_run(node, action);
    operation_free(action);
}

bool leases_take(struct node *node, const struct operation *action)
{
    struct tenant *tenant = find(node, action->resource);
    struct operation op = *action;
    HF_CLEANUP(hf_freep) char *reason = NULL;

    if (action->interval_ms > 0)
        return false;
    if (tenant != NULL && tenant->waiting != NULL && changes_state(action->task, 0))
        give_up_waiting(node, tenant, "another operation superseded it");
    leases_classify(&op);
    if (!op.leased || !gains(&op, op.task))
        return false;
    reason = obstacle(node, &op);
    if (reason != NULL) {
        executor_fail(node, action, reason);
        return true;
    }
    tenant = get(node, action);
    if (owns(node, tenant))
        return false;
    learn(tenant, &op);
    file(node->local->leases, tenant);
    tenant->waiting = operation_dup(action);
    tenant->awaits_lost_node = false;
    /* The servers keep the lock of a lost owner for the drain time. */
    tenant->wait_until =
        action->timeout_ms == 0 ? INT64_MAX : node->now + action->timeout_ms + quorum_own_lock(node)->drain_ms;
    executor_announce(node, action);
    leases_settle(node);
    return true;
}

bool leases_is_followed(const struct node *node, const struct operation *op)
{
    const struct tenant *tenant = find(node, op->resource);

    return tenant != NULL && tenant->state_id > op->call_id;
}

bool leases_gains_after(const struct node *node, const struct operation *op)
{
    const struct tenant *tenant = find(node, op->resource);

    return tenant != NULL && tenant->gain_id > op->call_id;
}

bool leases_waits(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->waiting != NULL;
}

bool leases_token(const struct node *node, const char *resource, uint64_t *token)
{
    const struct tenant *tenant = find(node, resource);
    const struct own_lock *lock = lock_of(node, resource);

    if (tenant == NULL || !tenant->last.leased || lock == NULL || !lock->owned)
        return false;
    *token = lock->token;
    return true;
}

void leases_reserve(struct node *node, const struct operation *action, bool reserved)
{
    struct tenant *tenant = get(node, action);
    struct operation op = *action;

    leases_classify(&op);
    if (reserved)
        learn(tenant, &op);
    tenant->reserved = reserved;
    file(node->local->leases, tenant);
    leases_settle(node);
}

bool leases_claim(struct node *node, const char *resource, int64_t until)
{
    struct tenant *tenant = find(node, resource);

    if (tenant == NULL || !tenant->last.leased)
        return true;
    tenant->claim_until = until;
    leases_settle(node);
    return owns(node, tenant);
}

bool leases_is_serving(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->last.leased && tenant->serving;
}

bool leases_is_unobserved(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->unobserved;
}

/* --- losing it --- */

/* A start or promotion may still wait in the runner behind a slow operation, and must not begin now. */
static void withdraw(struct node *node, const struct tenant *tenant)
{
    static const char *const tasks[] = {"start", "migrate_from", "promote"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(tasks) && !tenant->serving; i++)
        if (gains(&tenant->last, tasks[i]))
            executor_cancel(node, &(struct operation){.resource = tenant->last.resource, .task = tasks[i]});
}

static bool is_kept_for_stop(const char *name)
{
    return learns(name) && strcmp(name, TIMEOUT_PARAM) != 0;
}

void leases_run_at_once(struct node *node, const struct operation *start, const char *task)
{
    HF_CLEANUP(hf_freep) char *key = node_key_make(0, 0, RUNNER_OCF_OK, node->config.uuid);
    HF_CLEANUP(operation_clear) struct operation action;
    uint32_t allowed_ms = own_lease_timeout_ms(node, start->resource, task);
    char text[12];

    operation_copy_with(&action, start, allowed_ms != 0 ? is_kept_for_stop : learns);
    operation_set(&action.task, task);
    operation_set(&action.transition_key, key);
    action.interval_ms = 0;
    action.target_rc = RUNNER_OCF_OK;
    action.start_delay_ms = 0;
    action.no_record = false;
    if (allowed_ms != 0) {
        action.timeout_ms = allowed_ms;
        snprintf(text, sizeof(text), "%" PRIu32, allowed_ms);
        operation_add_param(&action, TIMEOUT_PARAM, text);
    } else if (action.timeout_ms < STOP_AT_LEAST_MS) {
        action.timeout_ms = STOP_AT_LEAST_MS;
    }
    if (strcmp(task, "stop") == 0)
        abandoned_note_own_stop(node, &action);
    executor_run(node, &action);
}

bool leases_is_yielding(const struct node *node, const char *resource)
{
    const struct tenant *tenant = find(node, resource);

    return tenant != NULL && tenant->yielding;
}

void leases_stop_again(struct node *node, const char *resource)
{
    leases_run_at_once(node, &find(node, resource)->last, "stop");
}

void leases_abandon(struct node *node, const char *resource)
{
    struct tenant *tenant = find(node, resource);

    if (tenant == NULL)
        return;
    note_inactive(tenant);
    file(node->local->leases, tenant);
    leases_settle(node);
}

/* Stops what the lock was for, now: not when the coordinator comes to it. */
static void yield(struct node *node, struct tenant *tenant, bool was_ordered)
{
    const char *id = tenant->last.resource, *step = tenant->last.promotable ? "demoting it" : "stopping it";

    if (owns(node, tenant))
        node_log(node, LOG_ERR, "%s: this node lost the lock " LOCK_PREFIX "%s for a while: %s at once", id,
                 id, step);
    else if (!was_ordered)
        node_log(node, LOG_WARNING, "%s: it was found running without the lock " LOCK_PREFIX "%s: %s at once", id, id, step);
    else
        node_log(node, LOG_ERR, "%s: this node does not own the lock " LOCK_PREFIX "%s any more: %s at once",
                 id, id, step);
    tenant->yielding = true;
    tenant->interrupted = false;
    withdraw(node, tenant);
    leases_run_at_once(node, &tenant->last, tenant->last.promotable ? "demote" : "stop");
    tenant->yield_id = tenant->state_id;
}

bool leases_has_outdated(const struct node *node, const struct operation *action)
{
    const struct tenant *tenant = find(node, action->resource);

    return tenant != NULL && tenant->yield_id != 0 && tenant->yield_id == tenant->state_id && action->interval_ms > 0 &&
           action->target_rc == (tenant->last.promotable ? RUNNER_OCF_RUNNING_PROMOTED : RUNNER_OCF_OK);
}

/* --- bringing all in line --- */

/* What was given up is not owned, whatever the guard said before it was told so. */
static void order_lock(struct node *node, const char *resource, bool wanted, bool in_reserve)
{
    struct own_lock *lock = lock_of(node, resource);

    if (lock != NULL && !wanted)
        lock->owned = false;
    struct node_effect *effect = node_effect_add(node, wanted ? NODE_WANT_LOCK : NODE_UNWANT_LOCK);

    effect->resource = hf_asprintf(LOCK_PREFIX "%s", resource);
    effect->level = in_reserve;
}

/* It was started here before the last probe, perhaps without requires=lease, and is parked or under the node lease. */
static bool runs_under_node_lease(const struct node *node, const struct tenant *tenant)
{
    const struct operation *start = started_with(node, tenant->last.resource);

    return start != NULL && start->call_id < tenant->state_id && !tenant->last.promotable &&
           node->local->leases->known && (own_lease_is_inherited(node) || parking_has(node, tenant->last.resource));
}

/* Such a resource, or an unmanaged one, that this node never had the lock for keeps running if the lock is free. */
static void adopt(struct node *node, struct tenant *tenant, bool own)
{
    if (own && tenant->adopting)
        units_lock_acquired(node, tenant->last.resource);
    if (own || !tenant->using || tenant->adopt_until <= node->now)
        tenant->adopt_until = 0;
    if (!own && tenant->using && !tenant->ordered && tenant->gain_id < tenant->state_id &&
        lock_of(node, tenant->last.resource) == NULL &&
        (is_unmanaged(node, tenant) || runs_under_node_lease(node, tenant)))
        begin_adoption(node, tenant);
    tenant->adopting = tenant->adopt_until != 0;
}

/* A resource that is parked only because its stop has failed is better ended by a reset. */
static bool is_parked_on_request(const struct node *node, const struct tenant *tenant)
{
    return own_lease_governs(node) && parking_has(node, tenant->last.resource) && is_unmanaged(node, tenant);
}

/* No other node starts a parked resource, unless its gate silences it here. */
static bool may_stay(const struct node *node, const struct tenant *tenant)
{
    return is_parked_on_request(node, tenant) && !tenant->interrupted && !tenant->has_gate &&
           !stray_is_gated(cib_document_find(cib_replica_document(node->replica), tenant->last.resource));
}

/* If the guard has restarted too, this daemon cannot tell how long the lock still lasts.  The node lease or the
 * gate protects the resource meanwhile. */
static bool is_being_resumed(const struct node *node, const struct tenant *tenant)
{
    const struct own_lock *lock = lock_of(node, tenant->last.resource);

    return node->now < node->local->leases->resume_until && lock != NULL && own_lease_is_inherited(node) &&
           (lock->holder[0] == '\0' || strcmp(lock->holder, node->config.name) == 0);
}

static bool is_overdue(const struct node *node, const struct tenant *tenant)
{
    return tenant->using && node->local->leases->known && !owns(node, tenant) && tenant->adopt_until == 0 &&
           !may_stay(node, tenant) && !is_being_resumed(node, tenant);
}

/* Only this node knows why its pending operation has not begun. */
static void publish_wait(struct node *node, struct tenant *tenant)
{
    const struct own_lock *lock = tenant->waiting != NULL ? lock_of(node, tenant->last.resource) : NULL;
    HF_CLEANUP(hf_freep) char *name = NULL, *value = NULL;
    struct hf_buf update = {0};
    char id[12];

    if (lock != NULL && lock->holder[0] != '\0' && strcmp(lock->holder, node->config.name) != 0)
        value = hf_asprintf("%s %s", tenant->waiting->transition_key, lock->holder);
    if (value == NULL ? tenant->published_wait == NULL
                      : tenant->published_wait != NULL && strcmp(value, tenant->published_wait) == 0)
        return;
    name = hf_asprintf(HISTORY_LOCK_AWAITED "%s", tenant->last.resource);
    cib_status_set_attribute(&update, node_id_text(node->self, id), name, value);
    free(tenant->published_wait);
    tenant->published_wait = HF_STEAL(value);
    node_status_update(node, &update, 0);
}

static void settle_tenant(struct node *node, struct tenant *tenant)
{
    bool own = owns(node, tenant), was_ordered = tenant->ordered;

    if (!tenant->last.leased && tenant->waiting == NULL && !tenant->ordered)
        return;
    if (tenant->paused && !is_unmanaged(node, tenant)) {
        note_inactive(tenant);
        file(node->local->leases, tenant);
    }
    if (tenant->waiting != NULL && is_held_by_lost_node(node, tenant))
        tenant->awaits_lost_node = true;
    if (tenant->waiting != NULL && own && node->local->executor.attached)
        go(node, tenant);
    else if (tenant->waiting != NULL && tenant->wait_until <= node->now)
        end_wait(node, tenant);
    publish_wait(node, tenant);
    adopt(node, tenant, own);
    if (tenant->claim_until <= node->now || node->leaving)
        tenant->claim_until = 0;

    bool needed = tenant->waiting != NULL || tenant->using || tenant->claim_until != 0;
    bool wanted = needed || tenant->reserved, in_reserve = wanted && !needed;

    if (wanted != tenant->ordered || in_reserve != tenant->ordered_in_reserve)
        order_lock(node, tenant->last.resource, wanted, in_reserve);
    tenant->ordered = wanted;
    tenant->ordered_in_reserve = in_reserve;
    if (own)
        tenant->yielding = false;
    /* If the guard has won the lock back while this daemon was away, only the gate knows of the loss. */
    if ((is_overdue(node, tenant) || (tenant->using && tenant->interrupted)) &&
        node->local->executor.attached && !tenant->yielding)
        yield(node, tenant, was_ordered);
}

static bool is_configured(const struct node *node, const char *resource)
{
    const xmlNode *resources =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "resources");
    size_t length = strcspn(resource, ":");

    for (const xmlNode *at = resources; at != NULL;) {
        const char *id = hf_xml_is(at, "primitive") ? hf_xml_get_or(at, "id", "") : "";

        if (strncmp(id, resource, length) == 0 && id[length] == '\0')
            return true;
        if (at->children != NULL) {
            at = at->children;
            continue;
        }
        while (at != resources && at->next == NULL)
            at = at->parent;
        at = at == resources ? NULL : at->next;
    }
    return false;
}

/* A lock that an earlier daemon ordered, for what is known not to run here any more, or to be no resource. */
static void dismiss(struct node *node, struct own_lock *lock)
{
    const char *resource = lock->name + strlen(LOCK_PREFIX);
    const struct tenant *tenant = find(node, resource);
    /* The runner also lists a probe that an earlier daemon has ordered, and that has shown nothing yet. */
    bool is_unknown = tenant == NULL || (!tenant->ordered && !tenant->active && !tenant->was_inactive);

    if (lock->dismissed || !node->local->leases->surveyed || !cib_replica_in_sync(node->replica) ||
        started_is_probed(node, resource) ||
        (is_unknown ? is_configured(node, resource) || started_with(node, resource) != NULL
                    : tenant->ordered || tenant->using))
        return;
    lock->dismissed = true;
    order_lock(node, resource, false, false);
}

/* The configuration may have dropped requires=lease since an earlier daemon started the resource.  Its gate still
 * closes when the lock is lost, so the lock applies until the resource stops. */
static void inherit(struct node *node, const struct own_lock *lock)
{
    struct tenant *tenant = find(node, lock->name + strlen(LOCK_PREFIX));

    if (tenant == NULL || tenant->is_listed || !tenant->using || tenant->gain_id != 0 || lock->dismissed)
        return;
    tenant->last.leased = true;
    file(node->local->leases, tenant);
}

void leases_settle(struct node *node)
{
    for (size_t i = 0; i < node->local->leases->n_locks; i++)
        inherit(node, &node->local->leases->locks[i]);
    for (struct tenant *tenant = node->local->leases->leased; tenant != NULL; tenant = tenant->next_leased)
        settle_tenant(node, tenant);
    for (size_t i = 0; i < node->local->leases->n_locks; i++)
        dismiss(node, &node->local->leases->locks[i]);
}

static void forget_locks(struct leases *leases)
{
    for (size_t i = 0; i < leases->n_locks; i++) {
        free(leases->locks[i].name);
        free(leases->locks[i].holder);
    }
    free(leases->locks);
    leases->locks = NULL;
    leases->n_locks = 0;
}

void leases_locks(struct node *node, const struct node_own_lock *locks, size_t count)
{
    struct leases *leases = node->local->leases;

    forget_locks(leases);
    if (!leases->known && count > 0)
        leases->resume_until = node->now + quorum_own_lock(node)->lease_ms;
    leases->known = true;
    leases->locks = hf_calloc(count, sizeof(*leases->locks));
    for (size_t i = 0; i < count; i++) {
        if (strncmp(locks[i].name, LOCK_PREFIX, strlen(LOCK_PREFIX)) != 0)
            continue;
        leases->locks[leases->n_locks++] = (struct own_lock){.name = hf_strdup(locks[i].name),
                                                             .holder = hf_strdup(locks[i].holder),
                                                             .owned = locks[i].owned,
                                                             .token = locks[i].token};
    }
    leases_settle(node);
}

int64_t leases_deadline(const struct node *node)
{
    int64_t deadline = node->now < node->local->leases->resume_until ? node->local->leases->resume_until : INT64_MAX;

    for (const struct tenant *tenant = node->local->leases->leased; tenant != NULL;
         tenant = tenant->next_leased) {
        if (tenant->waiting != NULL && tenant->wait_until < deadline)
            deadline = tenant->wait_until;
        if (tenant->adopt_until != 0 && tenant->adopt_until < deadline)
            deadline = tenant->adopt_until;
        if (tenant->claim_until != 0 && tenant->claim_until < deadline)
            deadline = tenant->claim_until;
    }
    return deadline;
}

/* --- what must not outlive a lock --- */

bool leases_are_surveyed(const struct node *node)
{
    return node->local->leases->surveyed;
}

size_t leases_count_active(const struct node *node, bool with_clones)
{
    return with_clones ? node->local->leases->n_ungated : node->local->leases->n_bound;
}

bool leases_any_waiting(const struct node *node)
{
    for (const struct tenant *tenant = node->local->leases->leased; tenant != NULL; tenant = tenant->next_leased)
        if (tenant->waiting != NULL)
            return true;
    return false;
}

bool leases_any_overdue(const struct node *node)
{
    const struct leases *leases = node->local->leases;

    for (const struct tenant *tenant = leases->leased; tenant != NULL; tenant = tenant->next_leased)
        if (tenant->last.leased && is_overdue(node, tenant) &&
            !is_parked_on_request(node, tenant))
            return true;
    return false;
}

/* --- life --- */

struct leases *leases_new(void)
{
    struct leases *leases = hf_calloc(1, sizeof(*leases));

    leases->by_name = xmlHashCreate(32);
    return leases;
}

void leases_free(struct leases *leases)
{
    for (struct tenant *tenant; (tenant = leases->tenants) != NULL;) {
        leases->tenants = tenant->next;
        operation_free(tenant->waiting);
        free(tenant->published_wait);
        operation_clear(&tenant->last);
        free(tenant);
    }
    forget_locks(leases);
    xmlHashFree(leases->by_name, NULL);
    free(leases);
}
