/* executor.c - carries out actions on this node and keeps its part of the CIB's status true.
 *
 * Agents run in the agent runner, which outlives the daemon and remembers what ran last.  So this node's
 * status can be written anew whenever it is lost: after a restart of the daemon, and when another member's
 * state was taken over.  Everything that the status must say about an operation and that the runner does not
 * know by itself travels with the call (userdata.h). */
#include <stdio.h>

#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/node/local/strays.h"
#include "daemon/node/local/userdata.h"
#include "daemon/sched/digest.h"
#include "daemon/sched/history.h"
#include "lib/xml_copy.h"
#include "proto/phrases.h"
#include "proto/runner/gate.h"

static const xmlNode *own_state(const struct node *node)
{
    char id[12];

    return cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));
}

const xmlNode *executor_history_of(const struct node *node, const char *resource)
{
    char id[12];

    return cib_document_history(cib_replica_document(node->replica), node_id_text(node->self, id), resource);
}

/* --- digests --- */

static void set_digest(const char **member, const struct operation *of, const char *list, bool keep)
{
    char digest[SCHED_DIGEST_SIZE];

    sched_digest_operation(of, list, keep, digest);
    operation_set(member, digest);
}

/* A change of role leaves a resource with the parameters of its last <lrm_rsc_op>. */
static void keep_digests(struct operation *op, const xmlNode *last)
{
    operation_set(&op->digests.all, hf_xml_get(last, "op-digest"));
    operation_set(&op->digests.restart_list, hf_xml_get(last, "op-force-restart"));
    operation_set(&op->digests.restart, hf_xml_get(last, "op-restart-digest"));
    operation_set(&op->digests.secure_list, hf_xml_get(last, "op-secure-params"));
    operation_set(&op->digests.secure, hf_xml_get(last, "op-secure-digest"));
    op->digests.of_start = true;
}

/* What is learned of an agent comes beside its first operation, and may come after that was called: so this
 * is done to calls, and again to results. */
static void add_restart_digest(struct node *node, struct operation *op, const struct operation *of)
{
    const char *list = agents_get(&node->local->executor.agents, op)->restart_list;

    if (op->interval_ms > 0 || list == NULL || of == NULL || op->digests.all == NULL ||
        op->digests.restart_list != NULL)
        return;
    operation_set(&op->digests.restart_list, list);
    set_digest(&op->digests.restart, of, list, true);
}

/* Gives op the digests of the parameters that `of' has, as the scheduler will want to compare them. */
static void add_digests(struct node *node, struct operation *op, const struct operation *of)
{
    bool changes_role = strcmp(op->task, "promote") == 0 || strcmp(op->task, "demote") == 0;
    const xmlNode *last = changes_role ? history_last(executor_history_of(node, op->resource)) : NULL;

    if (hf_xml_get(last, "op-digest") != NULL) {
        keep_digests(op, last);
        return;
    }
    set_digest(&op->digests.all, of, NULL, false);
    add_restart_digest(node, op, of);
    operation_set(&op->digests.secure_list, agents_get(&node->local->executor.agents, of)->secure_list);
    if (op->digests.secure_list != NULL)
        set_digest(&op->digests.secure, of, op->digests.secure_list, false);
}

/* --- results into the status --- */

/* A scratch <cib> with an empty <status>, where the scheduler's history code works. */
static xmlDoc *scratch_new(void)
{
    xmlDoc *scratch = xmlNewDoc((const xmlChar *)"1.0");

    xmlDocSetRootElement(scratch, xmlNewNode(NULL, (const xmlChar *)"cib"));
    hf_xml_add(xmlDocGetRootElement(scratch), "status");
    return scratch;
}

/* The scheduler orders the entries of one recurring operation by the second in which their result changed.
 * A failure in the same second as the success before it must still come after it. */
static int64_t failed_at(const struct node *node, const struct operation_result *result)
{
    const struct operation *op = &result->op;
    const xmlNode *entry = executor_history_of(node, op->resource);
    HF_CLEANUP(hf_freep) char *id = hf_asprintf("%s_%s_%" PRIu32, op->resource, op->task, op->interval_ms);
    int64_t before = 0;

    hf_parse_int64(hf_xml_get(hf_xml_child_by_id(entry, "lrm_rsc_op", id), "last-rc-change"), &before);
    return result->rc_change_time > before ? result->rc_change_time : before + 1;
}

/* resources may be NULL; see struct history_place. */
static void record(struct node *node, xmlDoc *scratch, xmlHashTable *resources,
                   const struct operation_result *result)
{
    char id[12];
    const struct operation *op = &result->op;
    struct operation_result entry = *result;
    struct history_place place = {
        .node_name = node_name(node, node->self),
        .node_id = node_id_text(node->self, id),
        .feature_set = NODE_FEATURE_SET,
        .resources = resources,
    };

    if (op->interval_ms == 0)
        vip_recorded(node, op->resource, op->call_id);
    else if (result->status > RUNNER_DONE || (result->status == RUNNER_DONE && result->rc != op->target_rc))
        entry.rc_change_time = failed_at(node, result);
    entry.term = vip_term(node, result);
    history_record(xmlDocGetRootElement(scratch), &place, &entry);
}

static bool is_reload(const struct operation_result *result)
{
    return strncmp(result->op.task, "reload", strlen("reload")) == 0;
}

/* An agent whose meta-data promises more than it does. */
static bool is_refused_reload(const struct operation_result *result)
{
    return is_reload(result) && result->status == RUNNER_DONE && result->rc == RUNNER_OCF_UNIMPLEMENTED;
}

/* What died with its runner is no failure of the resource, and nobody knows what became of it: this node's
 * state is published again without it, so that the coordinator looks and decides again. */
bool executor_records(const struct operation_result *result)
{
    if (is_refused_reload(result) || result->status == RUNNER_NOT_CONNECTED)
        return false;
    /* A pending reload would replace the start in the history, and the resource would appear to be stopped.
     */
    if (is_reload(result) && result->status == RUNNER_PENDING)
        return false;
    if (result->status == RUNNER_PENDING && stray_is_stop(&result->op))
        return false;
    return result->op.transition_key != NULL && !result->op.no_record &&
           strcmp(result->op.task, "notify") != 0 && strcmp(result->op.task, "meta-data") != 0 &&
           result->status != RUNNER_CANCELLED;
}

static void put_entry(const struct node *node, const xmlNode *lrm_resource, const xmlNode *op,
                      struct hf_buf *update)
{
    char id[12];
    struct cib_history_resource resource = {
        .id = hf_xml_get(lrm_resource, "id"),
        .class = hf_xml_get(lrm_resource, "class"),
        .provider = hf_xml_get(lrm_resource, "provider"),
        .type = hf_xml_get(lrm_resource, "type"),
    };

    cib_status_put_history(update, node_id_text(node->self, id), &resource, op);
}

/* Brings a result to the group; the runner is told when it has arrived. */
static void publish_result(struct node *node, const struct operation_result *result)
{
    uint64_t client = result->sequence == 0 ? 0 : TICKET_RESULT | result->sequence;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *scratch = scratch_new();
    const xmlNode *status = hf_xml_child(xmlDocGetRootElement(scratch), "status"), *entries;
    struct hf_buf update = {0};

    record(node, scratch, NULL, result);
    entries = history_resource(hf_xml_child(status, "node_state"), result->op.resource);
    HF_XML_EACH (op, entries, "lrm_rsc_op")
        put_entry(node, entries, op, &update);
    gate_marks_note(node, result, &update);
    node_status_update_within(node, &update, client, batching_delay(&node->local->executor.batching, result));
}

void executor_record_term(struct node *node, const xmlNode *lrm_resource, const xmlNode *last, uint64_t term)
{
    struct hf_buf update = {0};
    xmlNode *op = hf_xml_copy(last, NULL);

    hf_xml_setf(op, HISTORY_TERM, "%" PRIu64, term);
    put_entry(node, lrm_resource, op, &update);
    xmlFreeNode(op);
    node_status_update(node, &update, 0);
}

/* Without this, a failure from before the start would look current again once the role changes.  The probe of
 * a deleted resource needs it too, because only the order of the starts says which resource must stop first.
 */
static void add_start_call(const struct node *node, struct operation *op)
{
    const struct operation *start = started_with(node, op->resource);
    HF_CLEANUP(hf_freep) char *call = NULL;

    if (start == NULL || (strcmp(op->task, "promote") != 0 && strcmp(op->task, "demote") != 0 &&
                          strcmp(op->task, "stop") != 0 && !started_is_orphan_probe(node, op)))
        return;
    call = hf_asprintf("%" PRIu64, start->call_id);
    operation_add_param(op, RUNNER_START_CALL_PARAM, call);
}

/* The success of an operation that no transition ordered and no agent did; the caller clears it. */
static struct operation_result own_result(struct node *node, const struct operation *op)
{
    struct operation_result result = {.start_time = node->wall, .rc_change_time = node->wall};

    operation_copy(&result.op, op);
    result.op.call_id = ++node->local->executor.calls;
    result.op.transition_key = node_key_make(0, -1, RUNNER_OCF_OK, node->config.uuid);
    return result;
}

void executor_record_move(struct node *node, const xmlNode *lrm_resource, const xmlNode *last,
                          const char *task, xmlDoc *scratch)
{
    struct operation move = {
        .resource = hf_xml_get(lrm_resource, "id"),
        .task = task,
        .class = hf_xml_get(lrm_resource, "class"),
        .provider = hf_xml_get(lrm_resource, "provider"),
        .type = hf_xml_get(lrm_resource, "type"),
    };
    HF_CLEANUP(operation_result_clear) struct operation_result result = own_result(node, &move);

    keep_digests(&result.op, last);
    add_start_call(node, &result.op);
    result.moved = true;
    if (scratch != NULL)
        record(node, scratch, NULL, &result);
    else
        publish_result(node, &result);
}

void executor_record_start(struct node *node, const struct operation *op)
{
    const struct operation *started = started_with(node, op->resource);
    struct operation start = {.resource = op->resource,
                              .task = "start",
                              .class = op->class,
                              .provider = op->provider,
                              .type = op->type};
    HF_CLEANUP(operation_result_clear) struct operation_result result = own_result(node, &start);

    if (started != NULL)
        set_digest(&result.op.digests.all, started, NULL, false);
    publish_result(node, &result);
}

static void remember_call_id(struct node *node, uint64_t call_id)
{
    if (call_id > node->local->executor.calls)
        node->local->executor.calls = call_id;
}

void executor_done(struct node *node, const char *key, int rc, int status, const char *reason)
{
    cib_member dc = cib_replica_dc(node->replica);
    struct node_message message = {
        .kind = NODE_MESSAGE_DONE,
        .to = cib_member_node(dc),
        .key = (char *)key,
        .rc = rc,
        .status = status,
        .text = (char *)(reason == NULL ? "" : reason),
    };

    if (dc != 0)
        node_send(node, &message);
}

static void forget_recurring(const struct node *node, const struct operation *op, struct hf_buf *update)
{
    HF_CLEANUP(hf_freep) char *entry = hf_asprintf("%s_%s_%" PRIu32, op->resource, op->task, op->interval_ms);
    char id[12];

    cib_status_remove_history(update, node_id_text(node->self, id), op->resource, entry);
}

/* A recurring operation ended because it was asked to: its entry goes, and whoever asked is told. */
static void cancelled(struct node *node, const struct operation_result *result)
{
    struct executor *executor = &node->local->executor;
    struct hf_buf update = {0};

    forget_recurring(node, &result->op, &update);
    gate_marks_note(node, result, &update);
    node_status_update(node, &update, result->sequence == 0 ? 0 : TICKET_RESULT | result->sequence);
    for (size_t i = executor->n_cancelling; i-- > 0;) { /* an earlier request may have had no answer */
        struct operation *wanted = &executor->cancelling[i];

        if (!operation_same(wanted, &result->op))
            continue;
        executor_done(node, wanted->transition_key, 0, RUNNER_DONE, NULL);
        operation_clear(wanted);
        *wanted = executor->cancelling[--executor->n_cancelling];
    }
}

/* normal: the agent reported a state, and not an error.  That is all that a probe is asked for. */
static struct event_record record_of(const struct operation_result *result, bool normal)
{
    struct event_record record = {
        .kind = RECORD_DONE, .subject = result->op.resource, .task = result->op.task, .ms = result->exec_ms};
    bool probe = result->op.interval_ms == 0 && strcmp(result->op.task, "monitor") == 0;

    if (normal ? probe || result->rc == result->op.target_rc
               : result->status == RUNNER_DONE && !operation_result_failed(result)) /* degraded */
        return record;
    /* A monitor that was lost with the runner has found nothing wrong. */
    if (result->status == RUNNER_NOT_CONNECTED && strcmp(result->op.task, "monitor") == 0)
        return (struct event_record){.kind = RECORD_DETAIL};
    record.kind = RECORD_FAILED;
    record.reason = result->reason[0] != '\0'       ? result->reason
                    : result->status != RUNNER_DONE ? runner_status_text(result->status)
                                                    : runner_ocf_text(result->rc);
    return record;
}

static void log_result(struct node *node, const struct operation_result *result)
{
    int level = result->status == RUNNER_DONE && (result->rc == 0 || result->rc == 7 || result->rc == 8)
                    ? LOG_INFO
                    : LOG_WARNING;
    struct event_record record = record_of(result, level == LOG_INFO);

    if (record.kind == RECORD_DONE && strcmp(result->op.task, "stop") == 0 && abandoned_has(node, result->op.resource))
        record.reason = "its service gate is closed";
    node_log(node, level, "%s of %s: %s, exit code %d (%s)%s%s, %" PRIu32 " ms", result->op.task,
             result->op.resource, runner_status_text(result->status), result->rc, runner_ocf_text(result->rc),
             result->reason[0] != '\0' ? ": " : "", result->reason, result->exec_ms);
    node_record(node, record);
}

/* What was carried out, and leaves no result in the CIB. */
static void end_unrecorded(struct node *node, const struct operation_result *result, int rc,
                           enum runner_status status)
{
    leases_result(node, result);
    if (is_refused_reload(result))
        metadata_restart(node, &result->op);
    /* Nothing recovers from a failed notification, so it would be repeated for ever, and block what follows
     * it. */
    if (strcmp(result->op.task, "notify") == 0 && status != RUNNER_NOT_CONNECTED &&
        status != RUNNER_CANCELLED) {
        rc = RUNNER_OCF_OK;
        status = RUNNER_DONE;
    }
    if (result->op.transition_key != NULL)
        executor_done(node, result->op.transition_key, rc, status, result->reason);
    if (result->sequence != 0)
        node_effect_add(node, NODE_ACK)->ticket = result->sequence;
}

/* It would take the place of a start that is pending behind it, and say that nothing runs here.  A reload
 * would take the place of a pending stop, which would then be ordered a second time. */
static bool is_overtaken(const struct node *node, const struct operation_result *result)
{
    const struct operation *op = &result->op;

    if (is_reload(result) && leases_is_followed(node, op))
        return true;
    return op->interval_ms == 0 && result->status == RUNNER_DONE && result->rc == op->target_rc &&
           !vip_is(op->class, op->provider, op->type) && leases_gains_after(node, op);
}

static void end_result(struct node *node, const struct operation_result *result)
{
    log_result(node, result);
    if (stray_is_stop(&result->op))
        units_stopping(node, result->op.resource, false);
    units_result(node, result);
    node_hurry_group(node, result);
    if (!executor_records(result) || is_overtaken(node, result)) {
        end_unrecorded(node, result, result->rc, result->status);
        if (result->status == RUNNER_NOT_CONNECTED &&
            result->sequence != 0) /* the runner found no node lease */
            executor_publish_again(node);
        return;
    }
    leases_result(node, result);
    failed_stops_note(node, result);
    evictions_note(node, result);
    publish_result(node, result);
    cleanup_note_result(node, result);
}

/* With other digests, the scheduler would take the failure for that of an earlier configuration, and clear
 * it. */
void executor_record_failure(struct node *node, const struct operation *monitor, const xmlNode *entry,
                             const char *reason)
{
    HF_CLEANUP(operation_result_clear) struct operation_result result = own_result(node, monitor);

    keep_digests(&result.op, entry);
    result.op.digests.of_start = false;
    result.rc = RUNNER_OCF_ERROR;
    result.reason = hf_strdup(reason);
    end_result(node, &result);
}

/* A monitor that was started for a role which the VIP has no more. */
static void outdated(struct node *node, const struct operation_result *result)
{
    if (!vip_monitors_anew(node, result))
        executor_cancel(node, &result->op);
    node_log(node, LOG_INFO, "%s of %s every %" PRIu32 " ms belongs to the previous role and is cancelled",
             result->op.task, result->op.resource, result->op.interval_ms);
    end_unrecorded(node, result, result->op.target_rc, RUNNER_DONE);
}

/* The coordinator learns that the promotion did not happen; it is no failure of the resource. */
static void lost_race(struct node *node, const struct operation_result *result)
{
    node_log(node, LOG_NOTICE,
             "%s of %s did not take place: another node owns the VIP, or this node has a fault",
             result->op.task, result->op.resource);
    end_unrecorded(node, result, result->rc, result->status);
    executor_forget(node, result->op.resource); /* the runner's history would bring it back as a failure */
}

void executor_judged(struct node *node, const struct operation_result *result)
{
    if (vip_judge(node, result, true) == VIP_OUTDATED)
        outdated(node, result);
    else
        end_result(node, result);
}

/* A probe's result waits for the agent's meta-data, so that the start after it knows which parameters are
 * secret and which can be reloaded.  Later results of the resource must not overtake it. */
static bool waits_for_metadata(struct node *node, const struct operation *op)
{
    if (metadata_is(op->resource) || !metadata_awaited(node, op))
        return false;
    if (op->interval_ms == 0 && strcmp(op->task, "monitor") == 0)
        return true;
    for (size_t i = 0; i < node->local->executor.n_late; i++)
        if (strcmp(node->local->executor.late[i].op.resource, op->resource) == 0)
            return true;
    return false;
}

/* The runner's answer to the withdrawal of an operation that had already begun or ended. */
static bool is_futile_cancel(const struct operation_result *result)
{
    return result->op.interval_ms == 0 && result->op.call_id == 0;
}

static void take_late(struct node *node);

/* The result owns its texts, and its userdata is unpacked. */
static void take_result(struct node *node, struct operation_result *result)
{
    struct executor *executor = &node->local->executor;

    if ((executor->listing && !abandoned_is_recording(node, result->op.resource)) ||
        waits_for_metadata(node, &result->op) ||
        (vip_guard_awaited(node) && vip_is(result->op.class, result->op.provider, result->op.type))) {
        hf_grow(&executor->late, &executor->late_capacity, executor->n_late + 1, sizeof(*executor->late));
        operation_result_copy(&executor->late[executor->n_late++], result);
        return;
    }
    remember_call_id(node, result->op.call_id);
    if (!vip_is(result->op.class, result->op.provider, result->op.type))
        own_lease_stir(node);
    if (metadata_is(result->op.resource)) {
        metadata_result(node, result);
        take_late(node);
        return;
    }
    if (result->op.interval_ms > 0 && result->status == RUNNER_CANCELLED) {
        cancelled(node, result);
        return;
    }
    if (forgotten_has_cancelled(node, &result->op)) {
        end_unrecorded(node, result, result->op.target_rc, RUNNER_DONE);
        return;
    }
    if (is_futile_cancel(result) || started_result(node, result)) {
        if (result->sequence != 0)
            node_effect_add(node, NODE_ACK)->ticket = result->sequence;
        return;
    }
    add_restart_digest(node, &result->op, started_with(node, result->op.resource));
    vip_amend_probe(node, result);
    switch (vip_judge(node, result, false)) {
    case VIP_RECORD:
        end_result(node, result);
        break;
    case VIP_OUTDATED:
        outdated(node, result);
        break;
    case VIP_LOST_RACE:
        lost_race(node, result);
        break;
    case VIP_WAIT:
        break;
    }
}

/* Copies a result of the runner, and decodes what the runner has only passed on. */
static void unpack_result(const struct node *node, struct operation_result *own,
                          const struct operation_result *result)
{
    operation_result_copy(own, result);
    userdata_unpack(&own->op);
    own->gated = own->status == RUNNER_DONE && own->reason != NULL && strcmp(own->reason, GATE_VERIFIED) == 0;
    if (own->gated)
        operation_set(&own->reason, "");
    started_amend_probe(node, own);
    abandoned_amend(node, own);
}

void executor_result(struct node *node, const struct operation_result *result)
{
    HF_CLEANUP(operation_result_clear) struct operation_result own;

    batching_ended(&node->local->executor.batching, result->op.call_id);
    abandoned_note_result(node, result);
    unpack_result(node, &own, result);
    take_result(node, &own);
}

/* --- the whole status --- */

static void results_free(struct operation_result *results, size_t count)
{
    for (size_t i = 0; i < count; i++)
        operation_result_clear(&results[i]);
    free(results);
}

static void end_listing(struct executor *executor)
{
    executor->listing = false;
    results_free(HF_STEAL(executor->unlisted), executor->n_unlisted);
    executor->n_unlisted = executor->unlisted_capacity = 0;
}

/* A slow runner's history can be much older than the status that it replaces.  A start that is missing from
 * it would be ordered again, on another node. */
static void note_unlisted(struct node *node, const struct operation *call)
{
    struct executor *executor = &node->local->executor;
    struct operation_result pending =
        operation_result_of(call, RUNNER_OCF_PENDING, RUNNER_PENDING, node->wall);

    if (!executor->listing)
        return;
    pending.history = RUNNER_INFLIGHT;
    hf_grow(&executor->unlisted, &executor->unlisted_capacity, executor->n_unlisted + 1, sizeof(pending));
    operation_result_copy(&executor->unlisted[executor->n_unlisted++], &pending);
}

void executor_ask_history(struct node *node)
{
    struct executor *executor = &node->local->executor;

    if (executor->listing || !executor->attached)
        return;
    executor->listing = true;
    node_effect_add(node, NODE_LIST);
}

void executor_attached(struct node *node)
{
    node_log(node, LOG_INFO, "connected to the agent runner");
    node->local->executor.attached = true;
    node->local->executor.published = false;
    end_listing(&node->local->executor);
    metadata_forget_questions(node);
    forgotten_clear(&node->local->executor); /* the orders may have been lost with the connection */
    executor_ask_history(node);
}

void executor_detached(struct node *node)
{
    node_log(node, LOG_WARNING,
             "the connection to the agent runner was lost; operations cannot run until it is restored");
    node->local->executor.attached = false;
    deferred_begin(node);
    batching_clear(&node->local->executor.batching);
}

void executor_publish(struct node *node)
{
    struct executor *executor = &node->local->executor;

    if (executor->published || node->farewell || vip_guard_awaited(node) || node->n_names == 0 ||
        !cib_replica_in_sync(node->replica))
        return;
    executor_ask_history(node);
}

void executor_publish_again(struct node *node)
{
    node->local->executor.published = false;
    executor_publish(node);
}

void executor_state_delivered(struct node *node)
{
    node->local->executor.known = true;
    late_attributes_repeat(node);
}

void executor_state_lost(struct node *node)
{
    node->local->executor.published = node->local->executor.known = false;
}

bool executor_is_published(const struct node *node)
{
    return node->local->executor.published;
}

bool executor_is_known(const struct node *node)
{
    return node->local->executor.known && !node->farewell && cib_replica_in_sync(node->replica);
}

bool executor_is_attached(const struct node *node)
{
    return node->local->executor.attached;
}

static void describe_self(struct node *node, xmlNode *state)
{
    hf_xml_set(state, "uname", node_name(node, node->self));
    hf_xml_set(state, "in_ccm", "true");
    hf_xml_set(state, "crmd", "online");
    hf_xml_set(state, "join", "member");
    hf_xml_set(state, "expected", "member");
    hf_xml_set(state, NODE_STANDS_BY, "true");
    hf_xml_setf(state, NODE_NOTICE, "%" PRId64, node->notice_ms);
    watchdog_describe(node, state);
    own_lease_describe(node, state);
}

static int by_call(const void *one, const void *other)
{
    const struct operation_result *a = one, *b = other;

    return (a->op.call_id > b->op.call_id) - (a->op.call_id < b->op.call_id);
}

/* The runner's entries and the unlisted calls, in the order in which they were made: a resource's last
 * failure comes behind what was done since. They are unpacked copies, the caller's. */
static struct operation_result *in_order(const struct node *node, const struct operation_result *entries,
                                         size_t *count)
{
    const struct executor *executor = &node->local->executor;
    struct operation_result *order = hf_calloc(*count + executor->n_unlisted + 1, sizeof(*order));

    for (size_t i = 0; i < *count; i++)
        unpack_result(node, &order[i], &entries[i]);
    for (size_t i = 0; i < executor->n_unlisted; i++)
        operation_result_copy(&order[(*count)++], &executor->unlisted[i]);
    qsort(order, *count, sizeof(*order), by_call);
    return order;
}

/* --- transient attributes --- */

/* The daemon may crash while nobody else has them: the shell keeps them for its next incarnation. */
static void keep(struct node *node, const xmlNode *attributes)
{
    struct executor *executor = &node->local->executor;
    char *text = attributes == NULL ? hf_strdup("") : hf_xml_text(attributes, false);
    struct node_effect *effect;

    if (executor->kept != NULL && strcmp(executor->kept, text) == 0) {
        free(text);
        return;
    }
    free(executor->kept);
    executor->kept = text;
    effect = node_effect_add(node, NODE_REMEMBER);
    effect->bytes = hf_strdup(text);
    effect->length = strlen(text);
}

void executor_take_attributes(struct node *node, xmlDoc *attributes)
{
    xmlNode *root = attributes == NULL ? NULL : xmlDocGetRootElement(attributes);

    if (root != NULL && hf_xml_is(root, "transient_attributes"))
        node->local->executor.kept = hf_xml_text(root, false);
    xmlFreeDoc(attributes);
}

void executor_forget_attributes(struct node *node)
{
    keep(node, NULL);
}

void executor_forget_attribute(struct node *node, const char *name)
{
    const char *kept = node->local->executor.kept;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *remembered = NULL;

    if (kept == NULL || *kept == '\0')
        return;
    hf_error_free(hf_xml_parse(kept, strlen(kept), "attributes", &remembered));
    CIB_EACH_PAIR (pair, xmlDocGetRootElement(remembered), CIB_ATTRIBUTES) {
        if (strcmp(pair.name, name) != 0)
            continue;
        xmlUnlinkNode((xmlNode *)pair.element);
        xmlFreeNode((xmlNode *)pair.element);
        keep(node, xmlDocGetRootElement(remembered));
        node->local->executor.attributes_digest = (struct cib_digest){0};
        return;
    }
}

/* Who lost this node forgets its transient attributes, such as the promotion scores that its agents gave.
 * They end with the node, and it has not ended: it remembers them, and says them again when it is back. */
void executor_status_applied(struct node *node)
{
    struct executor *executor = &node->local->executor;
    const xmlNode *state = own_state(node), *attributes = hf_xml_child(state, "transient_attributes");
    struct cib_digest digest = cib_document_element_digest(attributes);

    if (!executor->published || strcmp(hf_xml_get_or(state, "join", ""), "member") != 0)
        return; /* what stands there is another's opinion */
    if (executor->kept != NULL && cib_digest_equal(digest, executor->attributes_digest))
        return;
    executor->attributes_digest = digest;
    if (!node->farewell)
        keep(node, attributes);
}

/* What the CIB says meanwhile is newer. */
static void put_remembered(struct node *node, struct hf_buf *update)
{
    const struct cib_document *document = cib_replica_document(node->replica);
    const char *kept = node->local->executor.kept;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *remembered = NULL;
    char id[12];

    if (kept == NULL || *kept == '\0')
        return;
    hf_error_free(hf_xml_parse(kept, strlen(kept), "attributes", &remembered));
    node_id_text(node->self, id);
    CIB_EACH_PAIR (pair, xmlDocGetRootElement(remembered), CIB_ATTRIBUTES) {
        const char *name = pair.name;

        if (cib_document_attribute(document, id, name) == NULL && !vip_is_own_attribute(name) &&
            strcmp(name, HISTORY_STANDBY) != 0 && strcmp(name, HISTORY_LEASE_AWAITED) != 0 &&
            strncmp(name, HISTORY_CLEARED, strlen(HISTORY_CLEARED)) != 0 &&
            strncmp(name, HISTORY_GATED, strlen(HISTORY_GATED)) != 0 &&
            strcmp(name, HISTORY_SEARCHING) != 0 &&
            strcmp(name, NODE_TROUBLE_ATTRIBUTE NODE_ALONE_TROUBLE) != 0)
            cib_status_set_attribute(update, id, name, pair.value);
    }
}

/* A node_state with everything that the runner knows; transient attributes stay as the CIB has them, or as
 * they were before this node was lost. */
static void put_state(struct node *node, struct operation_result *entries, size_t count,
                      struct hf_buf *update)
{
    static const char *const marks[] = HISTORY_ABSENCE_MARKS;
    char id[12];
    xmlDoc *scratch = scratch_new();
    xmlNode *root = xmlDocGetRootElement(scratch);
    xmlNode *state =
        history_node_state(root, node_id_text(node->self, id), node_name(node, node->self), false);
    xmlNode *attributes = hf_xml_child(own_state(node), "transient_attributes");
    xmlHashTable *resources = xmlHashCreate(0), *omitted = stray_find_in_history(node, entries, count);

    forgotten_drop_doubtful(node, entries, count, omitted);
    describe_self(node, state);
    for (size_t i = 0; i < count; i++) {
        add_restart_digest(node, &entries[i].op, started_with(node, entries[i].op.resource));
        if (executor_records(&entries[i]) && vip_judge_history(node, &entries[i]) &&
            xmlHashLookup(omitted, BAD_CAST entries[i].op.resource) == NULL)
            record(node, scratch, resources, &entries[i]);
    }
    xmlHashFree(resources, NULL);
    xmlHashFree(omitted, NULL);
    vip_adopt_into(node, scratch);
    if (attributes != NULL)
        xmlAddChild(state, hf_xml_copy(attributes, scratch));
    vip_publish_again(node);
    problems_publish_again(node);
    cib_status_replace_node(update, state);
    put_remembered(node, update);
    forgotten_publish(node, update);
    gate_marks_publish(node, entries, count, update);
    if (!node->leaving)
        cib_status_set_attribute(update, id, "shutdown", NULL);
    if (cib_transient(state, NODE_LEFT_ALONE) != NULL) {
        cib_status_set_attribute(update, id, "maintenance", NULL);
        cib_status_set_attribute(update, id, NODE_LEFT_ALONE, NULL);
    }
    if (cib_transient(state, HISTORY_STANDBY) != NULL)
        standby_publish_again(node->local->standby);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(marks); i++)
        if (cib_transient(state, marks[i]) != NULL)
            cib_status_set_attribute(update, id, marks[i], NULL);
    xmlFreeDoc(scratch);
}

/* What runs here, in the order in which it came to that. */
static void survey(struct node *node, const struct operation_result *entries, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        remember_call_id(node, entries[i].op.call_id);
        if (!metadata_is(entries[i].op.resource))
            leases_history(node, &entries[i]);
        if (!leases_are_surveyed(node))
            failed_stops_note(node, &entries[i]);
    }
    leases_surveyed(node);
    own_lease_stir(node);
}

/* What came while the history was under way. */
static void take_late(struct node *node)
{
    struct executor *executor = &node->local->executor;
    struct operation_result *late = executor->late;
    size_t count = executor->n_late;

    executor->late = NULL;
    executor->n_late = executor->late_capacity = 0;
    for (size_t i = 0; i < count; i++)
        take_result(node, &late[i]);
    results_free(late, count);
}

void executor_history(struct node *node, const struct operation_result *listed, size_t count)
{
    struct operation_result *entries;
    struct executor *executor = &node->local->executor;
    struct hf_buf update = {0};

    if (!executor->listing)
        return;
    entries = in_order(node, listed, &count);
    end_listing(executor);
    survey(node, entries, count);
    if (cib_replica_in_sync(node->replica) && node->n_names > 0 && !node->farewell &&
        !vip_guard_awaited(node) && (!executor->published || audit_differs(node, entries, count))) {
        executor->published = true;
        executor->known = false;
        hf_buf_free(&executor->overtaken);
        put_state(node, entries, count, &update);
        node_status_update(node, &update, TICKET_OWN | OWN_STATE);
    }
    if (executor->published)
        started_search(node, entries, count);
    results_free(entries, count);
    take_late(node);
    executor_publish(node);
}

/* --- actions --- */

void executor_cancel(struct node *node, const struct operation *op)
{
    node_effect_add(node, NODE_CANCEL)->call = operation_dup(op);
}

/* A VIP's move must not wait for a runner that hangs.  The runner obeys in order, and a new one has no
 * monitors. */
static void cancel_unanswered(struct node *node, const struct operation *recurring)
{
    struct hf_buf update = {0};

    if (node->local->executor.attached)
        executor_cancel(node, recurring);
    forget_recurring(node, recurring, &update);
    node_status_update(node, &update, 0);
    executor_done(node, recurring->transition_key, 0, RUNNER_DONE, NULL);
}

static void cancel(struct node *node, const struct operation *action)
{
    struct executor *executor = &node->local->executor;
    struct operation recurring = {.resource = action->resource,
                                  .task = operation_param(action, "CRM_meta_operation"),
                                  .transition_key = action->transition_key};
    const char *interval = operation_param(action, "CRM_meta_interval");
    int64_t interval_ms = 0;

    if (recurring.task == NULL || !hf_parse_int64(interval, &interval_ms)) {
        executor_done(node, action->transition_key, RUNNER_OCF_ERROR, RUNNER_INVALID,
                      "a cancel request requires an operation and an interval");
        return;
    }
    recurring.interval_ms = (uint32_t)interval_ms;
    if (vip_is(action->class, action->provider, action->type)) {
        cancel_unanswered(node, &recurring);
        return;
    }
    hf_grow(&executor->cancelling, &executor->cancelling_capacity, executor->n_cancelling + 1,
            sizeof(*executor->cancelling));
    operation_copy(&executor->cancelling[executor->n_cancelling++], &recurring);
    executor_cancel(node, &recurring);
}

void executor_forget(struct node *node, const char *resource)
{
    struct hf_buf update = {0};
    char id[12];

    forgotten_order(node, resource);
    cib_status_remove_history(&update, node_id_text(node->self, id), resource, NULL);
    if (started_with(node, resource) != NULL)
        forgotten_publish(node, &update);
    node_status_update(node, &update, 0);
}

/* A copy of op with all that this node has to add; its digests are those of the parameters of `of'. */
static struct operation *complete(struct node *node, struct operation op, const struct operation *of)
{
    struct operation *call;

    memset(&op.digests, 0, sizeof(op.digests));
    call = operation_dup(&op);
    call->call_id = ++node->local->executor.calls;
    leases_classify(call);
    if (leases_stops_promoted(node, call))
        operation_add_param(call, HISTORY_STOPS_PROMOTED, "true");
    add_start_call(node, call);
    own_lease_limit_stop(node, call);
    stop_limits_add(node, call);
    conditions_note_call(node, call);
    add_digests(node, call, of);
    userdata_pack(call);
    return call;
}

static struct operation *make_call(struct node *node, const struct operation *asked)
{
    struct operation dressed = started_dress(node, asked);
    /* A recurring operation is known by what was asked for: it would be asked for again and again. */
    struct operation *call = complete(node, dressed, asked->interval_ms > 0 ? asked : &dressed);
    const struct agent_info *agent = agents_get(&node->local->executor.agents, call);
    uint64_t token;
    char text[24];

    free(dressed.params);
    if (agent->secure_list != NULL || (!agent->known && strcmp(call->class, "ocf") == 0))
        operation_add_param(call, RUNNER_PRIVATE_PARAM,
                            agent->known ? agent->secure_list : RUNNER_PRIVATE_UNKNOWN);
    if (vip_is_backstop(call))
        operation_add_param(call, RUNNER_BACKSTOP_PARAM, "true");
    if (leases_token(node, call->resource, &token)) {
        snprintf(text, sizeof(text), "%" PRIu64, token);
        operation_add_param(call, GATE_TOKEN_PARAM, text);
    }
    if (strcmp(call->task, "migrate_to") == 0) { /* the target may lose its reservation after this time */
        snprintf(text, sizeof(text), "%" PRId64, node->now + call->start_delay_ms + node->notice_ms / 2);
        operation_add_param(call, NODE_LEASE_BEGIN_BY_PARAM, text);
    }
    return call;
}

/* Says in the CIB that the operation is under way, so that a new coordinator knows. */
static void record_pending(struct node *node, const struct operation *call)
{
    struct operation_result pending =
        operation_result_of(call, RUNNER_OCF_PENDING, RUNNER_PENDING, node->wall);

    if (executor_records(&pending))
        publish_result(node, &pending);
}

void executor_announce(struct node *node, const struct operation *action)
{
    struct operation *call = make_call(node, action);

    record_pending(node, call);
    operation_free(call);
}

void executor_run(struct node *node, const struct operation *action)
{
    struct operation *call;

    metadata_ask(node, action);
    call = make_call(node, action);
    started_ran(node, action, call->call_id);
    node_effect_add(node, NODE_RUN)->call = call;
    note_unlisted(node, call);
    batching_began(&node->local->executor.batching, call->call_id);
    leases_ran(node, call);
    if (!vip_is(call->class, call->provider, call->type))
        own_lease_stir(node);
    if (!started_probes_in_bulk(node, call->call_id))
        record_pending(node, call);
}

static void fail_with(struct node *node, const struct operation *action, int rc, enum runner_status status,
                      const char *reason)
{
    struct operation *call = complete(node, *action, action);
    struct operation_result result = operation_result_of(call, rc, status, node->wall);

    result.reason = reason;
    executor_result(node, &result);
    operation_free(call);
}

void executor_answer(struct node *node, const struct operation *action, int rc)
{
    fail_with(node, action, rc, RUNNER_DONE, "");
}

void executor_fail(struct node *node, const struct operation *action, const char *reason)
{
    fail_with(node, action, RUNNER_OCF_ERROR, RUNNER_ERROR, reason);
}

/* Without its role, a promoted instance would be stopped before the resources that need it. */
static void refuse_probe(struct node *node, const struct operation *action)
{
    static const char reason[] = "the node lease has lapsed, and a probe would delay the stops";

    if (leases_is_promoted(node, action->resource))
        fail_with(node, action, RUNNER_OCF_FAILED_PROMOTED, RUNNER_DONE, reason);
    else
        executor_fail(node, action, reason);
}

void executor_begin(struct node *node, const struct operation *action)
{
    if (leases_take(node, action))
        return;
    executor_run(node, action);
    leases_settle(node);
}

/* Whether this is the stop after a start that has never reached a runner. */
static bool undoes_nothing(const struct node *node, const struct operation *action)
{
    const xmlNode *last = history_last(executor_history_of(node, action->resource));

    return strcmp(action->task, "stop") == 0 && leases_is_inactive(node, action->resource) &&
           strcmp(hf_xml_get_or(last, "operation", ""), "start") == 0 &&
           history_shown_state(last) == OPERATION_UNKNOWN;
}

void executor_perform(struct node *node, const struct operation *action)
{
    if (strcmp(action->task, "lrm_delete") == 0 || strcmp(action->task, "delete") == 0) {
        executor_forget(node, action->resource);
        executor_done(node, action->transition_key, 0, RUNNER_DONE, NULL);
        return;
    }
    if (!node->local->executor.known) {
        executor_done(node, action->transition_key, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED,
                      "the action was scheduled before the state of this node was known");
        return;
    }
    vip_note_action(node, action);
    abandoned_note_action(node, action);
    if (abandoned_take_probe(node, action) || vip_answer_for_guard(node, action))
        return;
    if (strcmp(action->task, "cancel") == 0 && vip_is(action->class, action->provider, action->type)) {
        cancel(node, action);
        return;
    }
    if (!node->local->executor.attached) {
        if (undoes_nothing(node, action))
            executor_answer(node, action, RUNNER_OCF_OK);
        else if (!vip_answer_for_agent(node, action) && !deferred_take(node, action))
            executor_fail(node, action, WORDS_NO_RUNNER);
        return;
    }
    if (strcmp(action->task, "cancel") == 0) {
        cancel(node, action);
        return;
    }
    if (strcmp(action->task, "reload-agent") == 0) {
        metadata_reload(node, action);
        return;
    }
    if (own_lease_refuses_probe(node, action)) {
        refuse_probe(node, action);
        return;
    }
    if (own_lease_skips(node, action) || leases_has_outdated(node, action))
        executor_done(node, action->transition_key, RUNNER_OCF_OK, RUNNER_DONE, NULL);
    else if (!witness_take(node, action))
        executor_begin(node, action);
}

void executor_free(struct node *node)
{
    struct executor *executor = &node->local->executor;

    free(executor->kept);
    hf_buf_free(&executor->overtaken);
    xmlHashFree(executor->gate_marks, NULL);
    forgotten_clear(executor);
    batching_clear(&executor->batching);
    results_free(executor->late, executor->n_late);
    end_listing(executor);
    for (size_t i = 0; i < executor->n_cancelling; i++)
        operation_clear(&executor->cancelling[i]);
    free(executor->cancelling);
}
