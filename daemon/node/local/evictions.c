/* evictions.c - takes a resource that belongs with a VIP off this node, when restarts do not help it.
 *
 * By default, a failed monitor leads to a restart in place, however often it fails.  Clients of the VIP would
 * then wait for ever on a node where the service exits right after each start.  Such a failure therefore
 * counts like a failed start, with an infinite failcount, which every coordinator understands.  With
 * migration-threshold, the administrator has chosen how often a failed monitor leads to a restart.  An
 * instance that never serves or cannot be stopped still moves at once. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"

enum {
    ROAM_S = 60,
    OUTAGE_S = 10,    /* an older failure on another node says nothing about this outage */
    RELAPSE_S = 10,   /* an instance that fails so soon after its start has not recovered */
    UNSTABLE_S = 120, /* a third failure counts like a relapse if it comes this soon after the start */
    LAST_CHANCES = 3, /* restarts on a node that has no replacement, before they are spaced out */
};

static int64_t evictions_number(const xmlNode *op, const char *name)
{
    int64_t value = 0;

    hf_parse_int64(hf_xml_get(op, name), &value);
    return value;
}

static char *evictions_count_name(const struct operation *op)
{
    return hf_asprintf("fail-count-%s#%s_%" PRIu32, op->resource, op->task, op->interval_ms);
}

bool evictions_is_cloned(const struct node *node, const char *resource)
{
    const xmlNode *element = cib_document_find(cib_replica_document(node->replica), resource);

    while (element != NULL && !hf_xml_is(element, "clone"))
        element = element->parent;
    return element != NULL;
}

bool evictions_has_threshold(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);

    return primitive != NULL && cib_meta(primitive, "migration-threshold") != NULL;
}

bool evictions_leaves_at_once(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    int64_t threshold = 0;

    return primitive != NULL && !evictions_is_cloned(node, resource) &&
           hf_parse_int64(cib_meta(primitive, "migration-threshold"), &threshold) && threshold == 1;
}

static bool evictions_belongs_with_vip(const struct node *node, struct colocated *sets, const char *resource)
{
    size_t at = 0;

    for (const char *vip; (vip = vip_next_started(node, &at)) != NULL;)
        if (colocated_with(sets, resource, vip))
            return true;
    return false;
}

/* Whether a mandatory order restarts a VIP or one of its services whenever the resource is restarted. */
static bool evictions_precedes_vip(const struct node *node, struct colocated *sets, const char *resource)
{
    HF_XML_EACH (order, cib_section(node_cib(node), "constraints"), "rsc_order")
        if (strcmp(hf_xml_get_or(order, "kind", "Mandatory"), "Mandatory") == 0 &&
            strcmp(hf_xml_get_or(order, "score", ""), "0") != 0 &&
            colocated_with(sets, resource, hf_xml_get_or(order, "first", "")) &&
            evictions_belongs_with_vip(node, sets, hf_xml_get_or(order, "then", "")))
            return true;
    return false;
}

/* With `by_order', it is enough that its restarts interrupt a VIP's clients. */
static bool evictions_apply(const struct node *node, const char *resource, bool by_order)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    int64_t threshold = 1;

    if (primitive != NULL)
        hf_parse_int64(cib_meta(primitive, "migration-threshold"), &threshold);
    if (primitive == NULL || threshold <= 0 || cib_is_promotable(primitive->parent) ||
        cib_is_promotable(primitive->parent->parent) || modes_is_unmanaged(node, primitive))
        return false;
    sets = colocated_new(node_cib(node));
    return evictions_belongs_with_vip(node, sets, resource) ||
           (by_order && evictions_precedes_vip(node, sets, resource));
}

bool evictions_has_failed_on(const struct node *node, uint32_t member, const char *resource, int64_t since)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("fail-count-%s#", resource);
    HF_CLEANUP(hf_freep) char *mark = hf_asprintf(HISTORY_UNTRIED "%s", resource);
    int64_t untried = 0;
    char id[12];
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(member, id));

    hf_parse_int64(cib_transient(state, mark), &untried);
    CIB_EACH_TRANSIENT (pair, state, prefix) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf("last-failure-%s#%s", resource, pair.suffix);
        int64_t time = node->wall;

        hf_parse_int64(cib_transient(state, name), &time);
        if (strcmp(pair.value, "INFINITY") == 0 && time >= since &&
            (since == 0 || time > untried + HISTORY_UNTRIED_S))
            return true;
    }
    return false;
}

bool evictions_has_just_left(const struct node *node, const char *resource)
{
    for (size_t i = 0; i < node->n_members && !evictions_is_cloned(node, resource); i++)
        if (evictions_has_failed_on(node, node->members[i].id, resource, node->wall - OUTAGE_S))
            return true;
    return false;
}

static bool evictions_lacks_servers(const struct node *node, uint32_t member, const char *proxy)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_CONDITION "%s", proxy);
    struct condition its = condition_parse(cib_transient(node_cib_state(node, member), name));

    return its.lacks_all_servers || conditions_has_been_better(node, proxy, its.empty);
}

bool evictions_is_eligible(const struct node *node, uint32_t member)
{
    return !modes_in_standby(node, member) && !modes_in_maintenance(node, member) &&
           !sched_lacks_node_lease(node_cib_state(node, member)) &&
           !sched_lacks_runner(node_cib_state(node, member));
}

/* Whether that member could run the resource instead of this node.  Older failures there do not count. */
static bool evictions_is_replacement(const struct node *node, uint32_t member, const char *resource,
                                     int64_t since)
{
    return member != node->self && evictions_is_eligible(node, member) && !node_is_late(node, member) &&
           !evictions_has_failed_on(node, member, resource, since) &&
           !evictions_lacks_servers(node, member, resource);
}

static bool evictions_has_replacement(const struct node *node, const char *resource, int64_t since)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (evictions_is_replacement(node, node->members[i].id, resource, since))
            return true;
    return false;
}

bool evictions_is_movable(const struct node *node, const char *resource)
{
    return !evictions_is_cloned(node, resource) && evictions_apply(node, resource, false);
}

bool evictions_may_move(const struct node *node, const char *resource, bool may_have_failed)
{
    return evictions_is_movable(node, resource) &&
           evictions_has_replacement(node, resource, may_have_failed ? INT64_MAX : 0);
}

bool evictions_has_untried_node(const struct node *node, const char *resource, int64_t outage_at)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (evictions_is_replacement(node, node->members[i].id, resource, INT64_MAX) &&
            node_last_failure(node_cib_state(node, node->members[i].id), resource) < outage_at - OUTAGE_S)
            return evictions_may_move(node, resource, true);
    return false;
}

bool evictions_has_node_without_failed_start(const struct node *node, const char *resource)
{
    return evictions_is_movable(node, resource) && evictions_has_replacement(node, resource, 1);
}

static int evictions_count_obstacles_on(const struct node *node, const xmlNode *state)
{
    int count = sched_lacks_guard(state) + sched_lacks_lock_servers(state);

    CIB_EACH_TRANSIENT (pair, state, HISTORY_UNFIT)
        count++;
    CIB_EACH_TRANSIENT (pair, state, HISTORY_CONDITION) {
        struct condition condition = condition_parse(pair.value);

        if (evictions_is_cloned(node, pair.suffix))
            count += condition.empty + (condition.state != CONDITION_UP);
    }
    return count;
}

int evictions_count_obstacles(const struct node *node)
{
    int count = 0;

    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id != node->self)
            count += evictions_count_obstacles_on(node, node_cib_state(node, node->members[i].id));
    return count;
}

bool evictions_has_neighbour(const struct node *node, const char *resource)
{
    const xmlNode *histories =
        hf_xml_child(hf_xml_child(node_cib_state(node, node->self), "lrm"), "lrm_resources");
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(node_cib(node));

    HF_XML_EACH (history, histories, "lrm_resource") {
        const char *id = hf_xml_get_or(history, "id", "");

        if (strcmp(id, resource) != 0 && history_shown_state(history_last(history)) == OPERATION_RUNNING &&
            colocated_with(sets, id, resource))
            return true;
    }
    return false;
}

bool evictions_may_roam(const struct node *node, const char *resource)
{
    return evictions_has_replacement(node, resource, node->wall - ROAM_S) &&
           evictions_may_move(node, resource, true) && !evictions_has_neighbour(node, resource);
}

/* This must precede the operation's result, so that the first plan already moves the resource.  Without its
 * time, the failure would look like the oldest one, and be retried first. */
void evictions_evict(struct node *node, const struct operation *op)
{
    HF_CLEANUP(hf_freep) char *name = evictions_count_name(op), *time = hf_asprintf("%" PRId64, node->wall);
    HF_CLEANUP(hf_freep) char *last = hf_asprintf("last-failure-%s", name + strlen("fail-count-"));
    struct hf_buf update = {0};
    char id[12];

    cib_status_set_attribute(&update, node_id_text(node->self, id), name, "INFINITY");
    cib_status_set_attribute(&update, id, last, time);
    node_status_update(node, &update, 0);
}

void evictions_follow_neighbour(struct node *node, const char *resource)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(node_cib(node));
    const xmlNode *state = node_cib_state(node, node->self);
    bool has_left = false;

    CIB_EACH_TRANSIENT (pair, state, "fail-count-") {
        HF_CLEANUP(hf_freep) char *other = hf_strndup(pair.suffix, strcspn(pair.suffix, "#"));

        has_left |= strcmp(pair.value, "INFINITY") == 0 && strcmp(other, resource) != 0 &&
                    node_last_failure(state, other) >= node->wall - OUTAGE_S &&
                    colocated_with(sets, other, resource);
    }
    if (!has_left || !evictions_may_move(node, resource, true))
        return;
    node_log(node, LOG_WARNING, "%s has not passed its check since its start, which counts as a failed start",
             resource);
    evictions_evict(node, &(struct operation){.resource = resource, .task = "start"});
}

static void evictions_mark(struct node *node, const char *prefix, const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", prefix, resource);
    HF_CLEANUP(hf_freep) char *time = hf_asprintf("%" PRId64, node->wall);
    struct hf_buf update = {0};
    char id[12];

    cib_status_set_attribute(&update, node_id_text(node->self, id), name, time);
    node_status_update(node, &update, 0);
}

void evictions_note_untried(struct node *node, const char *resource)
{
    evictions_mark(node, HISTORY_UNTRIED, resource);
}

static int64_t evictions_count(const struct node *node, const struct operation *op)
{
    HF_CLEANUP(hf_freep) char *name = evictions_count_name(op);
    int64_t failures = 0;

    hf_parse_int64(cib_transient(node_cib_state(node, node->self), name), &failures);
    return failures;
}

static bool evictions_has_had_its_chances(const struct node *node, const char *resource, int64_t failures)
{
    return failures >= (evictions_has_replacement(node, resource, node->wall - OUTAGE_S) ? 1 : LAST_CHANCES);
}

/* With start-failure-is-fatal=false and no threshold, the scheduler would repeat the start here for ever. */
static void evictions_note_failed_start(struct node *node, const struct operation *start)
{
    if (evictions_has_had_its_chances(node, start->resource, evictions_count(node, start)) &&
        !evictions_has_threshold(node, start->resource) && evictions_apply(node, start->resource, true))
        evictions_evict(node, start);
}

/* An instance may also run for a while and then exit, without ever having served. */
static bool evictions_is_failed_start(const struct node *node, const char *resource, int64_t age_s,
                                      int64_t failures)
{
    if (age_s > RELAPSE_S && checks_failure(node, resource) != FAILURE_NONE)
        return false; /* the check has already decided whether it moves */
    if (age_s > RELAPSE_S && age_s <= UNSTABLE_S && failures >= 2)
        return evictions_has_replacement(node, resource, node->wall - UNSTABLE_S);
    if (age_s > RELAPSE_S)
        return checks_awaits_first_pass(node, resource) &&
               evictions_has_replacement(node, resource, INT64_MAX);
    if (failures == 0 && checks_awaits_first_pass(node, resource))
        failures = 1;
    return evictions_has_had_its_chances(node, resource, failures);
}

void evictions_note(struct node *node, const struct operation_result *result)
{
    const struct operation *monitor = &result->op;
    const xmlNode *start;
    int64_t started;

    if (strcmp(result->op.task, "start") == 0 && operation_result_failed(result))
        evictions_note_failed_start(node, &result->op);
    if (monitor->interval_ms == 0 || !operation_result_failed(result))
        return;
    conditions_note_failure(node, monitor->resource);
    start = history_last(executor_history_of(node, monitor->resource));
    started = evictions_number(start, "last-rc-change") + evictions_number(start, "exec-time") / 1000;
    if (node->wall - started >= RELAPSE_S &&
        (!checks_awaits_first_pass(node, monitor->resource) ||
         checks_follows_restart_by_hand(node, monitor->resource)) &&
        evictions_may_move(node, monitor->resource, true))
        evictions_mark(node, HISTORY_WORKED, monitor->resource);
    if (strcmp(hf_xml_get_or(start, "operation", ""), "start") != 0 ||
        !evictions_is_failed_start(node, monitor->resource, node->wall - started,
                                   evictions_count(node, monitor)) ||
        evictions_has_threshold(node, monitor->resource) || !evictions_apply(node, monitor->resource, true))
        return;
    node_log(node, LOG_WARNING, "%s has not recovered since its start, which counts as a failed start",
             monitor->resource);
    evictions_evict(node, monitor);
}

/* The recurring monitor that belongs to the running instance, or NULL. */
static const xmlNode *evictions_find_monitor(const xmlNode *history)
{
    int64_t since = evictions_number(history_last(history), "call-id");

    HF_XML_EACH (op, history, "lrm_rsc_op")
        if (evictions_number(op, "interval") > 0 && evictions_number(op, "call-id") > since)
            return op;
    return NULL;
}

bool evictions_fail_monitor(struct node *node, const char *resource, const char *reason, bool evicts)
{
    const xmlNode *history = executor_history_of(node, resource), *op = evictions_find_monitor(history);
    struct operation monitor = {.resource = resource,
                                .task = hf_xml_get(op, "operation"),
                                .class = hf_xml_get(history, "class"),
                                .provider = hf_xml_get_or(history, "provider", ""),
                                .type = hf_xml_get(history, "type"),
                                .interval_ms = (uint32_t)evictions_number(op, "interval")};

    if (op == NULL ||
        modes_is_unmanaged(node, cib_document_find(cib_replica_document(node->replica), resource)))
        return false;
    if (evicts)
        evictions_evict(node, &monitor);
    executor_record_failure(node, &monitor, op, reason);
    return true;
}
