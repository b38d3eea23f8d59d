/* start_records.c - records how each local resource was started, for as long as any of it may remain on the
 * machine.
 *
 * A stop undoes a start, so it uses that start's agent and parameters even if the configuration has changed.
 * So do monitors, notifications and role changes.  Only the operation's own settings (CRM_meta_* and its
 * attributes) come from the current configuration.
 *
 * The records are not in the CIB, because they contain secrets and no other node needs them.  They are not in
 * the agent runner, which may die.  The shell writes them to disk before the agent starts (NODE_KEEP), and
 * passes them to the next daemon.  A record is dropped after a successful stop, or when a probe with its
 * parameters finds nothing.  That probe is then repeated with the configured parameters.
 *
 * A "search" is a probe for a recorded resource that is neither configured nor in the history.  It runs after
 * a boot, after a cleanup, and periodically while the agent is not installed.  A configured resource whose
 * stop failed for lack of its agent is also searched for, so that its state is known once the agent is
 * back.
 *
 * A deleted resource that was started in this boot may be running even though its agent is missing.  Its
 * search is then recorded as a failure, until the agent is back or the administrator confirms the stop. */
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/node/local/strays.h"
#include "daemon/sched/history.h"

/* A parameter in the record: the start failed or was interrupted, and no stop has been run since. */
#define NEEDS_STOP "CRM_meta_needs_stop"

enum { RECORD_VERSION = 1, SEARCH_TIMEOUT_MS = 60000, SEARCH_AGAIN_MS = 30000 };

struct started {
    struct started *next, **link; /* link: what points to this one */
    struct operation start;       /* on disk: its resource, agent, call id and parameters */
    struct operation reload;      /* a running reload, if params is set; only params are on disk */
    uint64_t ending;              /* the call id of a stop or demotion that is under way, or 0 */
    bool is_confirmed_stopped;    /* by the administrator; this holds for the next search */
};

/* A probe that is under way. */
struct looking {
    bool overtaken; /* a start has been ordered since, so the result says nothing about the record */
    struct looking *next;
    uint64_t call_id;
    struct operation *action; /* as it was asked for */
    bool recorded;            /* it uses a record that differs from the configuration */
    bool search, silent;      /* search: started by this file; silent: not recorded in the CIB */
    bool has_history;         /* a search whose resource has a failed stop in the history */
    bool is_recheck;          /* a silent probe for failed_stops.c */
    bool repeated;            /* the first probe found a second instance, which was then stopped */
};

static struct started *find(const struct node *node, const char *resource)
{
    return xmlHashLookup(node->local->started_by_name, BAD_CAST resource);
}

static void attach(struct node *node, struct started *started)
{
    started->next = node->local->started;
    started->link = &node->local->started;
    if (started->next != NULL)
        started->next->link = &started->next;
    node->local->started = started;
    xmlHashAddEntry(node->local->started_by_name, BAD_CAST started->start.resource, started);
}

/* --- storing records --- */

static void put_record(struct hf_buf *out, const struct started *started)
{
    hf_put_u8(out, RECORD_VERSION);
    hf_put_string(out, started->start.resource);
    hf_put_string(out, started->start.class);
    hf_put_string(out, started->start.provider);
    hf_put_string(out, started->start.type);
    hf_put_u64(out, started->start.call_id);
    operation_put_params(out, &started->start);
    operation_put_params(out, &started->reload);
}

static void free_record(struct started *started)
{
    if (started == NULL)
        return;
    operation_clear(&started->start);
    operation_clear(&started->reload);
    free(started);
}

static struct started *get_record(const struct node_kept *kept)
{
    struct hf_reader in = hf_reader(kept->bytes, kept->length);
    struct started *started = hf_calloc(1, sizeof(*started));
    uint8_t version = hf_get_u8(&in);

    started->start.resource = hf_get_string(&in);
    started->start.class = hf_get_string(&in);
    started->start.provider = hf_get_string(&in);
    started->start.type = hf_get_string(&in);
    started->start.call_id = hf_get_u64(&in);
    operation_get_params(&in, &started->start);
    operation_get_params(&in, &started->reload);
    if (version == RECORD_VERSION && hf_reader_done(&in))
        return started;
    free_record(started);
    return NULL;
}

static void keep(struct node *node, const struct started *started)
{
    struct hf_buf bytes = {0};
    struct node_effect *effect = node_effect_add(node, NODE_KEEP);

    put_record(&bytes, started);
    effect->resource = hf_strdup(started->start.resource);
    effect->length = bytes.length;
    effect->bytes = hf_buf_take(&bytes);
}

static struct started *detach(struct node *node, const char *resource)
{
    struct started *started = find(node, resource);

    if (started == NULL)
        return NULL;
    *started->link = started->next;
    if (started->next != NULL)
        started->next->link = started->link;
    xmlHashRemoveEntry(node->local->started_by_name, BAD_CAST resource, NULL);
    return started;
}

/* Deletes the record of a resource that has left nothing on the machine. */
static void drop(struct node *node, const char *resource)
{
    struct started *started = detach(node, resource);

    if (started == NULL)
        return;
    node_effect_add(node, NODE_KEEP)->resource = hf_strdup(resource);
    free_record(started);
}

void started_load(struct node *node, const struct node_kept *kept, size_t count)
{
    node->local->started_by_name = xmlHashCreate(32);
    this_boot_load(node, kept, count);
    for (size_t i = 0; i < count; i++) {
        struct started *started = get_record(&kept[i]);

        if (started == NULL)
            continue;
        attach(node, started);
        /* Continue the call numbering, so that calls before and after a start can be distinguished. */
        if (started->start.call_id > node->local->executor.calls)
            node->local->executor.calls = started->start.call_id;
    }
}

const struct operation *started_with(const struct node *node, const char *resource)
{
    const struct started *started = find(node, resource);

    return started == NULL ? NULL : &started->start;
}

bool started_is_ending(const struct node *node, const char *resource)
{
    const struct started *started = find(node, resource);

    return started != NULL && started->ending != 0;
}

bool started_keeps_role(const struct node *node, const char *resource)
{
    const struct started *started = find(node, resource);

    return started != NULL ? started->ending == 0 : leases_is_active(node, resource);
}

/* --- what an operation is called with --- */

/* The parameters to record.  They include the clone settings, which a stop needs even if the clone is
 * gone. */
static bool is_of_start(const char *name)
{
    static const char *const kept[] = {"clone",           "clone_max",  "clone_node_max",
                                       "promoted_max",    "master_max", "promoted_node_max",
                                       "master_node_max", "notify",     "globally_unique"};

    if (!operation_is_meta(name))
        return true;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(kept); i++)
        if (strcmp(name + strlen("CRM_meta_"), kept[i]) == 0)
            return true;
    return false;
}

static bool operation_has(const xmlNode *resource, const char *task, const char *name)
{
    HF_XML_EACH (op, hf_xml_child(resource, "operations"), "op") {
        if (strcmp(hf_xml_get_or(op, "name", ""), task) != 0)
            continue;
        CIB_EACH_PAIR (pair, op, CIB_PARAMETERS)
            if (strcmp(pair.name, name) == 0)
                return true;
    }
    return false;
}

/* Whether the configuration gives this attribute to the operation and not to the resource. */
static bool is_in_operation(const struct node *node, const struct operation *action, const char *name)
{
    const struct cib_document *cib = cib_replica_document(node->replica);
    const xmlNode *resource = cib_document_find(cib, action->resource);
    const char *template = resource == NULL ? NULL : hf_xml_get(resource, "template");

    return operation_has(resource, action->task, name) ||
           (template != NULL && operation_has(cib_document_find(cib, template), action->task, name));
}

static bool is_of_operation(const struct node *node, const struct operation *action, const char *name)
{
    static const char *const others[] = {"crm_feature_set", "pcmk_external_ip", "OCF_CHECK_LEVEL"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(name, others[i]) == 0)
            return true;
    return operation_is_meta(name) || is_in_operation(node, action, name);
}

static bool starts(const char *task)
{
    return strcmp(task, "start") == 0 || strcmp(task, "migrate_from") == 0;
}

static bool reloads(const char *task)
{
    return strcmp(task, "reload") == 0 || strcmp(task, "reload-agent") == 0;
}

/* Whether the task acts on the running resource, and so uses the parameters of its start. */
static bool follows_start(const char *task)
{
    static const char *const others[] = {"meta-data", "validate-all"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(others); i++)
        if (strcmp(task, others[i]) == 0)
            return false;
    return !starts(task) && !reloads(task);
}

struct operation started_dress(const struct node *node, const struct operation *action)
{
    const struct started *started = follows_start(action->task) ? find(node, action->resource) : NULL;
    size_t most = action->n_params + (started == NULL ? 0 : started->start.n_params);
    struct operation dressed = *action;

    dressed.params = hf_calloc(most, sizeof(*dressed.params));
    dressed.n_params = 0;
    for (size_t i = 0; i < action->n_params; i++)
        if (started == NULL || is_of_operation(node, action, action->params[i].name))
            dressed.params[dressed.n_params++] = action->params[i];
    if (started == NULL)
        return dressed;
    dressed.class = started->start.class;
    dressed.provider = started->start.provider;
    dressed.type = started->start.type;
    for (size_t i = 0; i < started->start.n_params; i++)
        if (operation_param(&dressed, started->start.params[i].name) == NULL)
            dressed.params[dressed.n_params++] = started->start.params[i];
    return dressed;
}

/* --- starts, reloads and probes --- */

/* From now on the machine may have something that was made with these parameters. */
static void note_start(struct node *node, const struct operation *action, uint64_t call_id)
{
    struct started *started = hf_calloc(1, sizeof(*started));

    for (struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (strcmp(looking->action->resource, action->resource) == 0)
            looking->overtaken = true;
    free_record(detach(node, action->resource));
    operation_copy_with(&started->start, action, is_of_start);
    started->start.call_id = call_id;
    attach(node, started);
    this_boot_add(node, call_id);
    keep(node, started);
}

static bool needs_stop(const struct started *started)
{
    return operation_param(&started->start, NEEDS_STOP) != NULL;
}

static void set_needs_stop(struct node *node, struct started *started, bool needed)
{
    struct operation start;

    if (needed == needs_stop(started))
        return;
    operation_copy_with(&start, &started->start, is_of_start);
    if (needed)
        operation_add_param(&start, NEEDS_STOP, "true");
    operation_clear(&started->start);
    started->start = start;
    keep(node, started);
}

/* The record may date from an earlier boot or version. */
static void note_running(struct node *node, struct started *started, uint64_t call_id)
{
    set_needs_stop(node, started, false);
    if (this_boot_has(node, started->start.call_id))
        return;
    started->start.call_id = call_id;
    this_boot_add(node, call_id);
    keep(node, started);
}

static void note_reload(struct node *node, const struct operation *action)
{
    struct started *started = find(node, action->resource);

    if (started == NULL)
        return;
    operation_clear(&started->reload);
    operation_copy_with(&started->reload, action, is_of_start);
    keep(node, started);
}

/* Whether the configured agent and parameters match the record. */
static bool is_as_started(const struct node *node, const struct operation *action,
                          const struct started *started)
{
    uint32_t mine = 0, its = 0;

    if (strcmp(action->class, started->start.class) != 0 ||
        strcmp(action->provider, started->start.provider) != 0 ||
        strcmp(action->type, started->start.type) != 0)
        return false;
    for (size_t i = 0; i < started->start.n_params; i++)
        its += !is_of_operation(node, action, started->start.params[i].name);
    for (size_t i = 0; i < action->n_params; i++) {
        const struct operation_param *pair = &action->params[i];
        const char *was = operation_param(&started->start, pair->name);

        if (is_of_operation(node, action, pair->name))
            continue;
        if (was == NULL || strcmp(was, pair->value) != 0)
            return false;
        mine++;
    }
    return mine == its;
}

static void note_probe(struct node *node, const struct operation *action, uint64_t call_id)
{
    const struct started *started = find(node, action->resource);
    struct looking *looking = hf_calloc(1, sizeof(*looking));

    looking->call_id = call_id;
    looking->action = operation_dup(action);
    looking->recorded = started != NULL && !is_as_started(node, action, started);
    looking->next = node->local->looking;
    node->local->looking = looking;
}

void started_ran(struct node *node, const struct operation *action, uint64_t call_id)
{
    struct started *started = find(node, action->resource);

    if (started != NULL && (strcmp(action->task, "stop") == 0 || strcmp(action->task, "demote") == 0))
        started->ending = call_id;
    if (starts(action->task) || operation_is_reservation(action))
        note_start(node, action, call_id);
    else if (reloads(action->task))
        note_reload(node, action);
    else if (strcmp(action->task, "monitor") == 0 && action->interval_ms == 0)
        note_probe(node, action, call_id);
}

/* --- results --- */

static void free_looking(struct looking *looking)
{
    operation_free(looking->action);
    free(looking);
}

static struct looking *take_looking(struct node *node, uint64_t call_id)
{
    for (struct looking **link = &node->local->looking; *link != NULL; link = &(*link)->next) {
        struct looking *looking = *link;

        if (looking->call_id != call_id)
            continue;
        *link = looking->next;
        return looking;
    }
    return NULL;
}

static bool has_no_agent(const struct operation_result *result)
{
    return result->status == RUNNER_NOT_INSTALLED ||
           (result->status == RUNNER_DONE && result->rc == RUNNER_OCF_NOT_INSTALLED);
}

static bool refuses_parameters(const struct operation_result *result)
{
    return result->status == RUNNER_DONE && result->rc == RUNNER_OCF_INVALID_PARAM;
}

/* Nothing is there, or nothing that could be stopped. */
static bool found_nothing(const struct operation_result *result)
{
    return has_no_agent(result) || (result->status == RUNNER_DONE && result->rc == RUNNER_OCF_NOT_RUNNING);
}

static bool found_something(const struct operation_result *result)
{
    static const int codes[] = {RUNNER_OCF_OK,
                                RUNNER_OCF_ERROR,
                                RUNNER_OCF_RUNNING_PROMOTED,
                                RUNNER_OCF_FAILED_PROMOTED,
                                RUNNER_OCF_DEGRADED,
                                RUNNER_OCF_DEGRADED_PROMOTED};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(codes); i++)
        if (result->status == RUNNER_DONE && result->rc == codes[i])
            return true;
    return false;
}

static void search(struct node *node, const struct started *started, bool silent);

static bool is_configured(const struct node *node, const char *resource)
{
    const xmlNode *configured = cib_document_find(cib_replica_document(node->replica), resource);

    return configured != NULL && hf_xml_is(configured, "primitive");
}

static void search_again(struct node *node)
{
    if (node->local->search_at == 0)
        node->local->search_at = node->now + SEARCH_AGAIN_MS;
}

static bool is_orphan_of_this_boot(const struct node *node, const struct started *started)
{
    HF_CLEANUP(hf_freep)
    char *id = hf_strndup(started->start.resource, strcspn(started->start.resource, ":"));

    return !is_configured(node, id) && this_boot_has(node, started->start.call_id) &&
           strcmp(started->start.class, "stonith") != 0;
}

/* The first search is silent, so that a failed stop stays in the history until there is a better result. */
static void searched(struct node *node, const struct looking *looking, const struct operation_result *result)
{
    struct started *started = find(node, result->op.resource);
    bool is_confirmed = started != NULL && started->is_confirmed_stopped;

    if (is_confirmed)
        started->is_confirmed_stopped = false;
    if (has_no_agent(result) && !is_confirmed) {
        if (started != NULL && !looking->has_history && is_orphan_of_this_boot(node, started))
            search(node, started, false);
        search_again(node);
        return;
    }
    executor_forget(node, result->op.resource);
    if (found_nothing(result)) {
        drop(node, result->op.resource);
        if (is_confirmed)
            leases_result(node, &(struct operation_result){
                                    .op = result->op, .status = RUNNER_DONE, .rc = RUNNER_OCF_NOT_RUNNING});
    } else if (started != NULL) {
        node_log(node, LOG_NOTICE,
                 is_configured(node, result->op.resource)
                     ? "%s: its agent is available again, and the resource is still present on this node"
                     : "%s is no longer configured but is still present on this node",
                 result->op.resource);
        search(node, started, false);
    }
}

/* Returns true if the result is internal and must not be reported. */
static bool looked(struct node *node, const struct looking *looking, const struct operation_result *result)
{
    if (looking->is_recheck) {
        if (found_nothing(result) && !has_no_agent(result) && !looking->overtaken)
            failed_stops_found_nothing(node, result->op.resource);
        return true;
    }
    if (looking->overtaken && found_nothing(result))
        return looking->search;
    if (looking->silent) {
        searched(node, looking, result);
        return true;
    }
    if (found_nothing(result) || (looking->recorded && !looking->overtaken && refuses_parameters(result))) {
        drop(node, result->op.resource);
        if (looking->search)
            executor_forget(node, result->op.resource);
        else if (looking->recorded)
            executor_run(node, looking->action); /* probe again with the configured parameters */
        return looking->search || looking->recorded;
    }
    if (!looking->search && !looking->repeated && !looking->recorded && found_something(result) &&
        stray_found_by_probe(node, result->op.resource)) {
        executor_run(node, looking->action);
        node->local->looking->repeated = true;
        return true;
    }
    if (looking->search || !found_something(result))
        return false;
    if (find(node, result->op.resource) == NULL)
        note_start(node, looking->action, result->op.call_id);
    else if (result->rc != RUNNER_OCF_ERROR)
        note_running(node, find(node, result->op.resource), result->op.call_id);
    return false;
}

static bool uses_outdated_record(const struct node *node, uint64_t call_id)
{
    for (const struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (looking->call_id == call_id)
            return looking->recorded;
    return false;
}

/* The scheduler would take these results for "stopped".  If the agent or the refused parameters have been
 * corrected since, looked() repeats the probe with the new ones. */
static const char *doubt_about(const struct node *node, const struct started *started,
                               const struct operation_result *result)
{
    if (has_no_agent(result))
        return "its agent or program is not installed, but it was started here and may still be running";
    if (refuses_parameters(result) && !uses_outdated_record(node, result->op.call_id))
        return "its agent rejects the parameters, but it was started here and may still be running";
    if (found_nothing(result) && needs_stop(started))
        return "its start failed or was interrupted, so it may be partly running";
    return NULL;
}

void started_amend_probe(const struct node *node, struct operation_result *result)
{
    const struct operation *op = &result->op;
    const struct started *started = find(node, op->resource);
    const xmlNode *configured = cib_document_find(cib_replica_document(node->replica), op->resource);
    const char *doubt = started == NULL ? NULL : doubt_about(node, started, result);

    if (doubt == NULL || strcmp(op->task, "monitor") != 0 || op->interval_ms > 0 || op->no_record ||
        started->start.call_id > op->call_id || !this_boot_has(node, started->start.call_id))
        return;
    if (strcmp(hf_xml_get_or(configured, "type", ""), started->start.type) != 0 &&
        !is_orphan_of_this_boot(node, started))
        return;
    result->status = RUNNER_DONE;
    result->rc = RUNNER_OCF_ERROR;
    operation_set(&result->reason, doubt);
}

static void reloaded(struct node *node, struct started *started, bool done)
{
    if (started->reload.params == NULL)
        return;
    if (done) {
        operation_clear_params(&started->start);
        for (size_t i = 0; i < started->reload.n_params; i++)
            operation_add_param(&started->start, started->reload.params[i].name,
                                started->reload.params[i].value);
    }
    operation_clear(&started->reload);
    keep(node, started);
}

/* Only the runner's own refusal has a sequence number.  VIPs and fence devices leave nothing behind. */
static bool may_have_started(const struct operation_result *result)
{
    const struct operation *op = &result->op;

    return starts(op->task) && !has_no_agent(result) && result->status != RUNNER_CANCELLED &&
           (result->status != RUNNER_NOT_CONNECTED || result->sequence == 0) &&
           strcmp(op->class, "stonith") != 0 && !vip_is(op->class, op->provider, op->type);
}

/* A probe that an earlier daemon began has no entry in `looking', but it used the record all the same. */
static bool is_probe_of_stopped(const struct operation_result *result)
{
    return strcmp(result->op.task, "monitor") == 0 && result->op.interval_ms == 0 && !result->op.no_record &&
           result->status == RUNNER_DONE && result->rc == RUNNER_OCF_NOT_RUNNING;
}

bool started_result(struct node *node, const struct operation_result *result)
{
    struct looking *looking = take_looking(node, result->op.call_id);
    struct started *started = find(node, result->op.resource);
    bool done = result->status == RUNNER_DONE && result->rc == RUNNER_OCF_OK;
    bool swallowed = false;

    if (started != NULL && result->op.call_id >= started->ending)
        started->ending = 0;
    if (started != NULL && result->op.call_id == started->start.call_id)
        set_needs_stop(node, started, !done && may_have_started(result));
    if (looking != NULL) {
        swallowed = looked(node, looking, result);
        free_looking(looking);
    } else if (started != NULL && result->op.call_id > started->start.call_id) {
        if ((done && strcmp(result->op.task, "stop") == 0) || is_probe_of_stopped(result))
            drop(node, result->op.resource);
        else if (has_no_agent(result) && strcmp(result->op.task, "stop") == 0)
            search_again(node);
        else if (strcmp(result->op.task, "stop") == 0 && result->status == RUNNER_DONE)
            set_needs_stop(node, started, false);
        else if (reloads(result->op.task))
            reloaded(node, started, done);
    }
    return swallowed;
}

/* --- resources that are no longer configured --- */

static bool is_searched(const struct node *node, const char *resource)
{
    for (const struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (looking->search && strcmp(looking->action->resource, resource) == 0)
            return true;
    return false;
}

static void search(struct node *node, const struct started *started, bool silent)
{
    HF_CLEANUP(hf_freep) char *key = node_key_make(0, -1, RUNNER_OCF_NOT_RUNNING, node->config.uuid);
    struct operation action = {
        .task = "monitor",
        .transition_key = key,
        .resource = started->start.resource,
        .class = started->start.class,
        .provider = started->start.provider,
        .type = started->start.type,
        .timeout_ms = SEARCH_TIMEOUT_MS,
        .target_rc = RUNNER_OCF_NOT_RUNNING,
        .no_record = silent,
    };

    executor_run(node, &action);
    node->local->looking->search = true;
    node->local->looking->silent = silent;
}

/* Nothing waits for this probe, so it does not count as a search. */
void started_recheck(struct node *node, const char *resource)
{
    search(node, find(node, resource), true);
    node->local->looking->search = false;
    node->local->looking->is_recheck = true;
}

/* A silent search of an earlier daemon does not count: nobody acts on what it found. */
static bool is_among(const struct node *node, const struct operation_result *entries, size_t count,
                     const struct started *started)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(entries[i].op.resource, started->start.resource) == 0 &&
            (executor_records(&entries[i]) ||
             (has_no_agent(&entries[i]) && !is_orphan_of_this_boot(node, started))))
            return true;
    return false;
}

bool started_probes_in_bulk(const struct node *node, uint64_t call_id)
{
    enum { FEW = 12 };
    const struct looking *looking = node->local->looking;

    if (looking == NULL || looking->call_id != call_id || find(node, looking->action->resource) != NULL)
        return false;
    for (int i = 0; i < FEW && looking != NULL; i++)
        looking = looking->next;
    return looking != NULL;
}

bool started_is_orphan_probe(const struct node *node, const struct operation *op)
{
    return strcmp(op->task, "monitor") == 0 && op->interval_ms == 0 && !is_configured(node, op->resource);
}

bool started_searching(const struct node *node)
{
    for (const struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (looking->search)
            return true;
    return false;
}

/* VIPs do not count because the guards move them, nor fence devices because they run nothing. */
bool started_any(const struct node *node)
{
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (strcmp(started->start.class, "stonith") != 0 &&
            !vip_is(started->start.class, started->start.provider, started->start.type))
            return true;
    return false;
}

bool started_any_such(const struct node *node, bool (*test)(const struct node *node, struct operation start))
{
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (test(node, started->start))
            return true;
    return false;
}

void started_each(struct node *node, void (*each)(struct node *node, const struct operation *start))
{
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        each(node, &started->start);
}

void started_list(const struct node *node, struct hf_buf *list, size_t limit)
{
    for (const struct started *at = node->local->started; at != NULL && list->length <= limit; at = at->next)
        hf_buf_printf(list, "%s%s", list->length > 0 ? " " : "", at->start.resource);
}

void started_each_probe(struct node *node, void (*each)(struct node *node, const struct operation *probe))
{
    for (const struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        each(node, looking->action);
}

bool started_has_orphans(const struct node *node)
{
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (!is_configured(node, started->start.resource))
            return true;
    return false;
}

void started_search(struct node *node, const struct operation_result *entries, size_t count)
{
    /* The stop may have failed under an earlier daemon, whose periodic search has ended with it. */
    for (size_t i = 0; i < count; i++)
        if (has_no_agent(&entries[i]) && find(node, entries[i].op.resource) != NULL)
            search_again(node);
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (!is_configured(node, started->start.resource) && !is_among(node, entries, count, started) &&
            !is_searched(node, started->start.resource))
            search(node, started, true);
}

void started_confirm_stopped(struct node *node, const char *resource)
{
    struct started *started = find(node, resource);

    if (started == NULL || !is_orphan_of_this_boot(node, started))
        return;
    node_log(node, LOG_WARNING, "%s: the administrator has confirmed that it has stopped", resource);
    started->is_confirmed_stopped = true;
}

void started_forgotten(struct node *node, const char *resource)
{
    struct started *started = find(node, resource);

    if (started != NULL)
        set_needs_stop(node, started, false);
    for (struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (strcmp(looking->action->resource, resource) == 0)
            looking->has_history = false;
    if (started != NULL && !is_configured(node, resource) && !is_searched(node, resource))
        search(node, started, true);
}

/* Whether the scheduler will ignore the resource: its stop found no agent, or it is neither configured nor in
 * the history. */
static bool is_given_up(const struct node *node, const char *resource)
{
    const xmlNode *last = history_last(executor_history_of(node, resource));
    int64_t rc = 0;

    if (last == NULL)
        return !is_configured(node, resource);
    return strcmp(hf_xml_get_or(last, "operation", ""), "stop") == 0 &&
           hf_parse_int64(hf_xml_get(last, "rc-code"), &rc) && rc == RUNNER_OCF_NOT_INSTALLED;
}

bool started_is_probed(const struct node *node, const char *resource)
{
    for (const struct looking *looking = node->local->looking; looking != NULL; looking = looking->next)
        if (strcmp(looking->action->resource, resource) == 0)
            return true;
    return false;
}

bool started_is_ignored(const struct node *node, const char *resource)
{
    HF_CLEANUP(hf_freep) char *id = hf_strndup(resource, strcspn(resource, ":"));

    /* The next probe puts a running resource into the history again. */
    if (executor_history_of(node, resource) == NULL &&
        (leases_is_active(node, resource) || started_is_probed(node, resource)))
        return false;
    return !is_configured(node, id) && is_given_up(node, resource);
}

void started_configured(struct node *node)
{
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (!is_configured(node, started->start.resource) && is_given_up(node, started->start.resource))
            node->local->search_at = node->now;
}

void started_tick(struct node *node)
{
    if (node->local->search_at == 0 || node->local->search_at > node->now)
        return;
    node->local->search_at = 0;
    if (!node->local->executor.attached || !node->local->executor.published) {
        search_again(node);
        return;
    }
    for (const struct started *started = node->local->started; started != NULL; started = started->next)
        if (!is_searched(node, started->start.resource) && is_given_up(node, started->start.resource)) {
            search(node, started, true);
            node->local->looking->has_history = executor_history_of(node, started->start.resource) != NULL;
        }
}

int64_t started_deadline(const struct node *node)
{
    return node->local->search_at == 0 ? INT64_MAX : node->local->search_at;
}

void started_free(struct node *node)
{
    xmlHashFree(node->local->started_by_name, NULL);
    for (struct started *started; (started = node->local->started) != NULL;) {
        node->local->started = started->next;
        free_record(started);
    }
    for (struct looking *looking; (looking = node->local->looking) != NULL;) {
        node->local->looking = looking->next;
        free_looking(looking);
    }
}
