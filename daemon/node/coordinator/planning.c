/* planning.c - runs the scheduler for the coordinator in the background (planner.h), and adopts its plans. */
#include "daemon/node/coordinator/private.h"

#include "daemon/cib/query.h"
#include "daemon/node/coordinator/rename.h"
#include "lib/xml_copy.h"
#include "proto/transition_log.h"

enum {
    PATIENCE = 3,    /* consecutive outdated plans before one is made synchronously */
    AGENTS_MAX = 48, /* concurrent agent processes on one node */
    JOURNAL_MAX = 4 * 1024 * 1024,
    JOURNAL_IDLE_MAX = 64 * 1024,
    RECHECK_MS = 15 * 60 * 1000, /* cluster-recheck-interval */
};

void planning_drop(struct controller *controller)
{
    transition_free(controller->walk);
    controller->walk = NULL;
    sched_output_free(controller->plan);
    controller->plan = NULL;
    free(HF_STEAL(controller->handed));
    controller->stale_since = 0;
    controller->n_reserving = 0;
    controller->awaits_takeover = false;
    controller->acted = controller->progressed = controller->gave_up = controller->drained = false;
    pending_ops_forget(controller);
}

/* A plan is as large as the CIB.  After its walk, it is consulted only without quorum or about lost nodes. */
void planning_release(struct node *node)
{
    struct controller *controller = node->controller;

    if (controller->plan != NULL && controller->walk == NULL && sched_status(controller->plan)->have_quorum &&
        !lost_awaited(node))
        sched_output_free(HF_STEAL(controller->plan));
}

static void log_warnings(struct node *node)
{
    struct controller *controller = node->controller;
    struct hf_buf all = {0};
    int count;
    const char *const *warnings = sched_warnings(controller->plan, &count);

    for (int i = 0; i < count; i++)
        hf_buf_printf(&all, "%s\n", warnings[i]);
    if (controller->warned == NULL || strcmp(controller->warned, hf_buf_text(&all)) != 0)
        for (int i = 0; i < count; i++) {
            node_log(node, LOG_WARNING, "configuration: %s", warnings[i]);
            node_record(node, (struct event_record){.kind = RECORD_DETAIL});
        }
    free(controller->warned);
    controller->warned = hf_buf_take(&all);
}

/* When to run again without an event: at the time that the scheduler requests, and periodically for date
 * specifications and abandoned fencing. */
static int64_t next_recheck(const struct node *node)
{
    int64_t said = sched_next_recheck(node->controller->plan), interval = RECHECK_MS, regular;
    const char *given = node_property(node, "cluster-recheck-interval", NULL);

    if (given != NULL && !sched_parse_interval(given, &interval))
        interval = RECHECK_MS;
    regular = interval <= 0 ? 0 : node->wall + (interval + 999) / 1000;
    return said == 0 || (regular != 0 && regular < said) ? regular : said;
}

/* Resources that only old failures block are retried automatically (recovery.h). */
static void note_failures(struct node *node)
{
    struct controller *controller = node->controller;
    int count;
    const struct sched_barred *barred = sched_barred(controller->plan, &count);

    recovery_planned(controller->recovery, barred, count, node->now, node->wall);
}

/* A retry erases the failures from the CIB.  This note keeps it from looking like an ordinary start. */
static void note_retry(struct node *node, const char *resource, bool active)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_RETRY_TROUBLE "%s", resource);
    HF_CLEANUP(hf_freep)
    char *text = active ? hf_asprintf("%s has failed and is being retried", resource) : NULL;

    problems_set(node, name, text);
    problems_publish(node);
}

static void clear_failures(struct node *node, const struct recovery_due *due)
{
    note_retry(node, due->resource, true);
    node_send(node, &(struct node_message){
                        .kind = NODE_MESSAGE_CLEANUP,
                        .to = due->node == NULL ? 0 : node_id_by_name(node, due->node),
                        .text = (char *)due->resource,
                    });
}

void planning_forget_failures(struct node *node)
{
    struct recovery_due due;
    const char *recovered;

    while ((recovered = recovery_next_recovered(node->controller->recovery)) != NULL)
        note_retry(node, recovered, false);
    while (recovery_next(node->controller->recovery, node->now, &due))
        clear_failures(node, &due);
}

void planning_try_other_nodes(struct node *node)
{
    struct recovery_due due;

    while (recovery_next_urgent(node->controller->recovery, node->now, &due))
        clear_failures(node, &due);
}

/* Takes a plan over and begins to walk it. */
static void adopt(struct node *node, struct sched_output *plan, struct hf_error *error)
{
    struct controller *controller = node->controller;
    struct transition_event start = {.type = TRANSITION_START, .now = node->now};

    if (error == NULL && reprobe_outdates(node, plan)) {
        sched_output_free(plan);
        controller_want(node, "some resources must be probed again");
        return;
    }
    planning_drop(controller);
    controller->plan = plan;
    controller->discarded = 0;
    if (error != NULL) {
        node_log(node, LOG_CRIT, "the scheduler refuses the CIB: %s", hf_error_text(error));
        hf_error_free(error);
        controller->recheck_at = 0;
        controller->succession.pending = false;
        return;
    }
    log_warnings(node);
    controller->starts_may_fail = strcmp(sched_graph(plan)->failed_start_offset, "INFINITY") != 0;
    controller->recheck_at = next_recheck(node);
    controller->recheck_by = node->now + (controller->recheck_at - node->wall) * 1000;
    node_log(node, LOG_INFO, TRANSITION_LOG_PREFIX "%d actions, because %s", node->coordinator->transition,
             sched_graph(controller->plan)->n_actions,
             controller->why == NULL ? "the previous transition was aborted" : controller->why);
    free(HF_STEAL(controller->why));
    note_failures(node);
    deletions_planned(controller);
    lost_planned(node, controller->plan);
    controller->awaits_takeover = lost_awaited(node) || sched_awaits_proxy(controller->plan);
    vip_distribute(node, controller->plan);
    vip_calls_planned(node, controller->plan);
    lease_terms_distribute(node, controller->plan);
    succession_planned(node);
    controller->walk = transition_new(sched_graph(controller->plan));
    /* Without quorum, all stops run at once, because the other partition allows no time for queueing. */
    if (sched_status(plan)->have_quorum)
        transition_limit_nodes(controller->walk, AGENTS_MAX);
    pending_ops_take_over(node);
    controller_walk(node, &start);
}

/* Has the shell bring the planner's copy up to date in the background (planner.h).  Returns the job. */
static struct planner_job *order_job(struct node *node)
{
    struct planner_job *job = hf_calloc(1, sizeof(*job));
    const struct cib_document *document = cib_replica_document(node->replica);

    if (node->coordinator->mirrored)
        planner_journal_root(&node->coordinator->journal, node_cib(node));
    else
        job->whole = hf_xml_copy_as_packed_document(node_cib(node));
    node->coordinator->mirrored = true;
    job->configuration = cib_document_configuration_digest(document);
    job->status = cib_document_status_digest(document);
    job->journal = node->coordinator->journal;
    node->coordinator->journal = (struct hf_buf){0};
    node_effect_add(node, NODE_PLAN)->job = job;
    return job;
}

static void order_plan(struct node *node, const struct sched_input *input)
{
    struct planner_job *job = order_job(node);

    node->controller->planning = true;
    node->controller->outdated = false;
    job->number = (uint64_t)node->coordinator->transition;
    job->input = *input;
}

/* The next plan may be a failover, which should not wait for the results of a large transition to be copied.
 */
void planning_catch_up(struct node *node)
{
    const struct controller *controller = node->controller;

    if (controller->walk == NULL && !controller->planning && !controller->wanted &&
        controller->last_run != 0 &&
        (!node->coordinator->mirrored || node->coordinator->journal.length > JOURNAL_IDLE_MAX))
        order_job(node)->number = PLANNER_NO_PLAN;
}

static bool is_any_node_powerless(const struct node *node)
{
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state")
        if (sched_lacks_guard(state) || sched_lacks_lock_servers(state) || sched_lacks_runner(state))
            return true;
    return false;
}

/* If changes arrive faster than plans, every background plan is outdated.  A plan is then made
 * synchronously. */
void planning_run(struct node *node)
{
    struct controller *controller = node->controller;
    struct sched_input input = {
        .now = node->wall,
        .utc_offset = node->utc_offset,
        .transition_id = ++node->coordinator->transition,
        .executes = true,
        .under_way = true,
        .probes_first = true,
        .lease_terms = own_lease_applies(node),
        .frozen = quorum_is_frozen(node),
        .steady = recovery_trying(controller->recovery),
    };
    struct sched_output *plan = NULL;
    struct hf_error *error;

    lost_tell(node, &input);
    members_tell_silent(node, &input);
    controller->awaits_daemon = is_any_node_powerless(node);
    controller->wanted = false;
    controller->rescore_by = 0;
    controller->last_run = node->now;
    if (controller->discarded < PATIENCE) {
        order_plan(node, &input);
        return;
    }
    error = sched_run(node_cib(node)->doc, &input, &plan);
    adopt(node, plan, error);
}

void controller_planned(struct node *node, struct planner_result *result)
{
    struct controller *controller = node->controller;

    if (controller == NULL || !controller->planning ||
        result->number != (uint64_t)node->coordinator->transition) {
        planner_result_clear(result); /* this node stopped coordinating in between */
        return;
    }
    controller->planning = false;
    if (result->lost) {
        node_log(node, LOG_ERR, "the scheduler's copy of the CIB is out of sync; sending a new one");
        node->coordinator->mirrored = false;
        controller_want(node, "the scheduler had no copy of the CIB");
    } else if (controller->outdated || members_awaited(node)) {
        planner_result_clear(result);
        controller->discarded++;
        controller_want(node, "the cluster changed while the scheduler ran");
    } else {
        adopt(node, HF_STEAL(result->plan), HF_STEAL(result->error));
    }
}

static void planning_journal(struct node *node, const struct cib_update *update)
{
    if (!node->coordinator->mirrored)
        return;
    if (update->configuration)
        planner_journal_change(&node->coordinator->journal, update->bytes.data, update->bytes.length);
    else
        planner_journal_status(&node->coordinator->journal, update->bytes.data, update->bytes.length);
    if (node->coordinator->journal.length > JOURNAL_MAX)
        controller_replaced(node);
}

void controller_applied(struct node *node, const struct cib_update *update)
{
    struct controller *controller = node->controller;

    planning_journal(node, update);
    if (controller == NULL)
        return;
    if (update->configuration &&
        (node_list_is_incomplete(node) ||
         rename_wanted(cib_document_configuration(cib_replica_document(node->replica)), node->names,
                       node->n_names)))
        controller->nodes_written = false;
    if (update->configuration) {
        recovery_changed(controller->recovery, node->now);
        controller->deletions.is_due = true;
    }
}

void controller_replaced(struct node *node)
{
    node->coordinator->mirrored = false;
    hf_buf_free(&node->coordinator->journal);
}
