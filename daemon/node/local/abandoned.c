/* abandoned.c - lets a failed service move behind its closed gate, if this node cannot stop it.
 *
 * A stop needs the agent runner, systemd and a process that can exit.  If one of them is sick, clients would
 * wait for a stop that changes nothing for them.  An instance whose gate has been verified is therefore
 * recorded as stopped.  That releases its lock and closes the gate, as if the node had been cut off.  The
 * node keeps trying to stop the instance, and reports it until then.
 *
 * A service that was working gets the whole timeout of its stop first.  If an administrator has asked for
 * that stop itself, the failure stands for as long as the service is meant to be stopped.  A stop after the
 * loss of a lock is given up only while clients wait for it. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"
#include "lib/xml_table.h"

enum {
    GRACE_MS = 1500,
    SHORT_GRACE_MS = 700, /* for an instance that serves nobody */
    OWN_GRACE_MS = 5000,
    RETRY_MS = 10000, /* after a stop that has failed at once */
    WAITED_MS = 1000, /* a stop that has taken this long was waiting for the instance */
    NO_RUNNER_MS = 3000,
    LOOK_MS = 1000
};

struct abandoned {
    struct abandoned *next;
    struct operation *stop;
    bool is_given_up;  /* otherwise, the first stop is still within its grace time */
    bool is_ordered;   /* by the coordinator, so the runner has it or has refused it */
    bool is_own;       /* the node has begun it because it has lost a lock, and has not given it up yet */
    bool is_blocked;   /* its failure has been recorded, because no node is to start the service */
    bool has_hung;     /* before its planned stop, so nothing says that a new instance would fail here */
    bool owes_cleanup; /* one has had no effect, so it is repeated when the instance has ended */
    bool is_recording; /* the next result is this file's own */
    int64_t began;     /* ms: the last stop */
    int64_t due;       /* ms */
};

static struct abandoned **abandoned_find(const struct node *node, const char *resource)
{
    struct abandoned **link = &node->local->abandoned;

    while (*link != NULL && strcmp((*link)->stop->resource, resource) != 0)
        link = &(*link)->next;
    return link;
}

static void abandoned_report(struct node *node, const char *resource, const char *text)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_UNSTOPPED_TROUBLE "%s", resource);

    problems_take(node, name, text);
}

static void abandoned_remove(struct abandoned **link)
{
    struct abandoned *entry = *link;

    *link = entry->next;
    operation_free(entry->stop);
    free(entry);
}

static void abandoned_end(struct node *node, struct abandoned **link)
{
    if ((*link)->is_given_up)
        abandoned_report(node, (*link)->stop->resource, NULL);
    abandoned_remove(link);
}

static bool abandoned_may_be(const struct node *node, const char *resource)
{
    return xmlHashLookup(node->local->executor.gate_marks, BAD_CAST resource) != NULL &&
           shared_storage_of(cib_document_configuration(cib_replica_document(node->replica)), resource) ==
               NULL &&
           !failed_stops_are_left_to_operator(node, resource) && evictions_may_move(node, resource, true);
}

static bool abandoned_is_wanted(const struct node *node, const char *resource)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(node_cib(node));
    bool stops_all = false;
    size_t at = 0;

    for (const char *vip; (vip = vip_next_owned(node, &at)) != NULL;)
        if (modes_is_disabled(node, vip) && colocated_with(sets, resource, vip))
            return false;
    hf_parse_bool(node_property(node, "stop-all-resources", "false"), &stops_all);
    return !stops_all && !modes_is_to_stay_stopped(node, resource);
}

static void abandoned_add(struct node *node, const struct operation *stop, bool is_ordered, int64_t due)
{
    struct abandoned *entry = hf_calloc(1, sizeof(*entry));

    *entry = (struct abandoned){.next = node->local->abandoned,
                                .stop = operation_dup(stop),
                                .is_ordered = is_ordered,
                                .began = node->now,
                                .due = due};
    node->local->abandoned = entry;
}

static bool abandoned_lacks_runner(const struct node *node)
{
    return !executor_is_attached(node) || observations_runner_hangs(node);
}

/* The stop can overtake the record of the failure that has caused it. */
static bool abandoned_was_working(const struct node *node, const char *resource)
{
    return history_shows_serving(executor_history_of(node, resource), false) &&
           checks_failure(node, resource) == FAILURE_NONE && !units_is_down(node, resource);
}

static bool abandoned_serves_nobody(const struct node *node, const char *resource)
{
    return stop_limits_is_hung(node, resource) || units_is_down(node, resource);
}

/* A working service gets its time to stop, unless nothing can stop it. */
void abandoned_note_action(struct node *node, const struct operation *action)
{
    struct abandoned **link = abandoned_find(node, action->resource);
    bool is_stop = strcmp(action->task, "stop") == 0, was_given_up = *link != NULL && (*link)->is_given_up;
    bool is_patient;
    int64_t grace;

    if (*link != NULL && (is_stop || leases_is_gain(action)))
        abandoned_end(node, link);
    if (!is_stop || (!was_given_up && !abandoned_may_be(node, action->resource)))
        return;
    is_patient =
        !was_given_up && !abandoned_lacks_runner(node) && abandoned_was_working(node, action->resource);
    grace = abandoned_serves_nobody(node, action->resource) ? SHORT_GRACE_MS : GRACE_MS;
    abandoned_add(node, action, true, is_patient ? INT64_MAX : node->now + grace);
}

void abandoned_note_hang(struct node *node, const char *resource)
{
    struct abandoned *entry = *abandoned_find(node, resource);

    if (entry == NULL || entry->due != INT64_MAX || entry->is_given_up || entry->is_blocked ||
        !abandoned_is_wanted(node, resource))
        return;
    entry->due = node->now + GRACE_MS;
    entry->has_hung = true;
    stop_limits_kill_soon(entry->stop);
}

void abandoned_note_own_stop(struct node *node, const struct operation *stop)
{
    if (*abandoned_find(node, stop->resource) != NULL)
        return;
    abandoned_add(node, stop, true, node->now + OWN_GRACE_MS);
    node->local->abandoned->is_own = true;
}

/* A real probe would wait for the old instance, and with it every decision about the service.  The cleanup
 * that has caused the probe must not attract the service, because it could not start here yet.  A probe also
 * follows a restart of the runner, which erases no failure. */
bool abandoned_take_probe(struct node *node, const struct operation *action)
{
    struct abandoned *entry = *abandoned_find(node, action->resource);

    if (entry == NULL || !entry->is_given_up || action->interval_ms > 0 ||
        strcmp(action->task, "monitor") != 0)
        return false;
    entry->owes_cleanup |= !evictions_has_failed_on(node, node->self, action->resource, 0);
    evictions_evict(node, entry->stop);
    executor_answer(node, action, RUNNER_OCF_NOT_RUNNING);
    return true;
}

/* Without a working runner, no monitor reports the failure, and the coordinator may be waiting for probes. */
static void abandoned_look_at(void *payload, void *data, const xmlChar *name)
{
    struct node *node = data;
    const char *resource = (const char *)name;
    const struct operation *start = started_with(node, resource);
    HF_CLEANUP(hf_freep) char *key = NULL;
    struct operation stop;

    if (start == NULL || *abandoned_find(node, resource) != NULL ||
        !(units_is_down(node, resource) || checks_fails(node, resource)) || !abandoned_may_be(node, resource))
        return;
    stop = *start;
    stop.task = "stop";
    key = node_key_make(0, 0, RUNNER_OCF_OK, node->config.uuid);
    stop.transition_key = key;
    stop.target_rc = RUNNER_OCF_OK;
    stop.timeout_ms = RETRY_MS;
    if (units_is_down(node, resource)) {
        node_log(node, LOG_WARNING, "%s has ended, and the agent runner cannot restart it", resource);
        node_record(node,
                    (struct event_record){.kind = RECORD_FAILED,
                                          .subject = resource,
                                          .task = "monitor",
                                          .reason = "its unit has ended while holdfast-runner did not work"});
    }
    abandoned_add(node, &stop, false, node->now);
    vip_leave(node, resource);
}

static int64_t abandoned_next_look(const struct node *node)
{
    int64_t first = node->local->deferred.runner_lost_at + NO_RUNNER_MS;

    if (!abandoned_lacks_runner(node) || !executor_is_known(node) ||
        xmlHashSize(node->local->executor.gate_marks) <= 0)
        return INT64_MAX;
    return first > node->local->abandoned_look_at ? first : node->local->abandoned_look_at;
}

static void abandoned_give_up(struct node *node, struct abandoned *entry)
{
    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("%s could not be stopped yet; its service gate is closed, so that it "
                             "can run on another node\nhint: look at the service and at systemd on that node",
                             entry->stop->resource);

    entry->is_given_up = true;
    entry->is_blocked = entry->is_own = false;
    abandoned_report(node, entry->stop->resource, text);
    if (entry->has_hung)
        evictions_note_untried(node, entry->stop->resource);
    evictions_evict(node, entry->stop);
    leases_abandon(node, entry->stop->resource);
}

void abandoned_note_result(struct node *node, const struct operation_result *result)
{
    struct abandoned **link = abandoned_find(node, result->op.resource), *entry = *link;

    if (entry == NULL || entry->is_recording || strcmp(result->op.task, "stop") != 0)
        return;
    if (entry->is_own || (result->status == RUNNER_DONE && result->rc == RUNNER_OCF_OK)) {
        if (entry->owes_cleanup) {
            abandoned_report(node, entry->stop->resource, NULL);
            entry->is_given_up = false;
            entry->due = node->now;
        } else {
            abandoned_end(node, link);
        }
        return;
    }
    if (!entry->is_given_up && entry->due == INT64_MAX && !abandoned_is_wanted(node, entry->stop->resource)) {
        entry->is_blocked = true;
        entry->is_ordered = false;
        return;
    }
    if (!entry->is_given_up)
        abandoned_give_up(node, entry);
    /* Only a stop notices that the instance has ended, and clients may be waiting for that. */
    entry->due = node->now + (node->now - entry->began >= WAITED_MS ? 0 : RETRY_MS);
}

/* The runner's history would replace the recorded result, so it must have arrived. */
static bool abandoned_is_awaited(const struct node *node, const char *resource)
{
    return executor_is_known(node) && !node->local->executor.listing &&
           !cleanup_finds_serving(node, resource) && abandoned_is_wanted(node, resource) &&
           abandoned_may_be(node, resource);
}

static int64_t abandoned_due(const struct node *node, const struct abandoned *entry)
{
    const char *resource = entry->stop->resource;

    if (entry->is_own)
        return abandoned_is_awaited(node, resource) ? entry->due : INT64_MAX;
    return entry->is_blocked && abandoned_is_wanted(node, resource) && abandoned_may_be(node, resource)
               ? node->now
               : entry->due;
}

void abandoned_amend(const struct node *node, struct operation_result *result)
{
    if (!abandoned_has(node, result->op.resource) || strcmp(result->op.task, "stop") != 0)
        return;
    result->status = RUNNER_DONE;
    result->rc = RUNNER_OCF_OK;
    operation_set(&result->reason, "the service gate is closed, and the node repeats the stop");
}

bool abandoned_has(const struct node *node, const char *resource)
{
    const struct abandoned *entry = *abandoned_find(node, resource);

    return entry != NULL && entry->is_given_up;
}

/* Such a result must not wait for the runner's history, because the runner may be what hangs. */
bool abandoned_is_recording(const struct node *node, const char *resource)
{
    const struct abandoned *entry = *abandoned_find(node, resource);

    return entry != NULL && entry->is_recording && executor_is_known(node);
}

static void abandoned_repeat_cleanups(struct node *node)
{
    for (struct abandoned **link = &node->local->abandoned; *link != NULL;) {
        HF_CLEANUP(hf_freep) char *resource = NULL;

        if (!(*link)->owes_cleanup || (*link)->is_given_up) {
            link = &(*link)->next;
            continue;
        }
        resource = hf_strdup((*link)->stop->resource);
        abandoned_remove(link);
        node_cleanup(node, resource, false, false);
    }
}

void abandoned_tick(struct node *node)
{
    abandoned_repeat_cleanups(node);
    if (abandoned_next_look(node) <= node->now) {
        node->local->abandoned_look_at = node->now + LOOK_MS;
        hf_xml_table_scan(node->local->executor.gate_marks, abandoned_look_at, node);
    }
    for (struct abandoned *entry = node->local->abandoned; entry != NULL; entry = entry->next) {
        if (abandoned_due(node, entry) > node->now)
            continue;
        entry->due = INT64_MAX;
        if (!entry->is_given_up) {
            abandoned_give_up(node, entry);
            entry->is_recording = true;
            executor_fail(node, entry->stop, "");
            entry->is_recording = false;
            if (!entry->is_ordered || !executor_is_attached(node))
                entry->due = node->now + (abandoned_lacks_runner(node) ? LOOK_MS : RETRY_MS);
        } else if (executor_is_attached(node)) {
            entry->stop->no_record = true;
            entry->began = node->now;
            executor_run(node, entry->stop);
        } else {
            entry->due = node->now + LOOK_MS;
        }
    }
}

int64_t abandoned_deadline(const struct node *node)
{
    int64_t deadline = abandoned_next_look(node);

    for (const struct abandoned *entry = node->local->abandoned; entry != NULL; entry = entry->next)
        if (abandoned_due(node, entry) < deadline)
            deadline = abandoned_due(node, entry);
    return deadline;
}

void abandoned_free(struct node *node)
{
    while (node->local->abandoned != NULL)
        abandoned_remove(&node->local->abandoned);
}
