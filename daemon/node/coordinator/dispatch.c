/* dispatch.c - sends each action of a transition to the node or module that performs it. */
#include "daemon/node/coordinator/private.h"

#include "daemon/cib/query.h"

enum { FENCE_ATTEMPTS = 10 }; /* stonith-max-attempts */

static void finish(struct node *node, const struct graph_action *action, int rc, int status)
{
    struct transition_event event = {
        .type = TRANSITION_RESULT, .now = node->now, .action = action->id, .rc = rc, .status = status};

    controller_walk(node, &event);
}

static void send_action(struct node *node, const struct graph_action *action, uint32_t to)
{
    struct node_message message = {.kind = NODE_MESSAGE_ACTION, .to = to};

    operation_copy(&message.action, &action->op);
    message.action.transition_key = node_key_make(action->id, sched_graph(node->controller->plan)->id,
                                                  action->op.target_rc, node->config.uuid);
    handover_complete(node, action, &message.action);
    if (action->kind == GRAPH_RSC_OP && !absent_authorize(node, to, &message.action)) {
        operation_clear(&message.action);
        finish(node, action, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED);
        return;
    }
    node_log(node, LOG_INFO, "%s on %s", action->op.key, action->node_name);
    node_record(node, (struct event_record){.kind = RECORD_ORDERED,
                                            .subject = action->op.resource,
                                            .task = action->op.task,
                                            .node = action->node_name});
    if (to == node->self)
        executor_perform(node, &message.action);
    else
        node_send(node, &message);
    operation_clear(&message.action);
}

static void clear_failcount(struct node *node, const struct graph_action *action)
{
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), action->node_id);
    struct hf_buf update = {0}, entry = {0};
    size_t length = strlen(action->op.resource);

    CIB_EACH_TRANSIENT (pair, state, "") {
        const char *name = pair.name;
        size_t prefix = strncmp(name, "fail-count-", 11) == 0     ? 11
                        : strncmp(name, "last-failure-", 13) == 0 ? 13
                                                                  : 0;

        if (prefix > 0 && strncmp(name + prefix, action->op.resource, length) == 0 &&
            name[prefix + length] == '#')
            cib_status_set_attribute(&update, action->node_id, name, NULL);
    }
    hf_buf_printf(&entry, "%s_last_failure_0", action->op.resource);
    cib_status_remove_history(&update, action->node_id, action->op.resource, hf_buf_text(&entry));
    hf_buf_free(&entry);
    node_status_update(node, &update, 0);
    finish(node, action, 0, RUNNER_DONE);
}

/* Whether a probe on the node is planned or running. */
static bool is_probed(const struct node *node, const char *id)
{
    const struct sched_graph *graph = sched_graph(node->controller->plan);
    const xmlNode *lrm =
        hf_xml_child(cib_document_node_state(cib_replica_document(node->replica), id), "lrm");

    if (cib_document_attribute(cib_replica_document(node->replica), id, HISTORY_SEARCHING) != NULL)
        return true;
    for (const struct graph_action *at = graph->actions; at < graph->actions + graph->n_actions; at++)
        if (at->kind == GRAPH_RSC_OP && strcmp(at->op.task, "monitor") == 0 && at->op.interval_ms == 0 &&
            at->node_id != NULL && strcmp(at->node_id, id) == 0)
            return true;
    HF_XML_EACH (resource, hf_xml_child(lrm, "lrm_resources"), "lrm_resource")
        HF_XML_EACH (op, resource, "lrm_rsc_op")
            if (strcmp(hf_xml_get_or(op, "op-status", ""), "-1") == 0 &&
                strcmp(hf_xml_get_or(op, "operation", ""), "monitor") == 0 &&
                strcmp(hf_xml_get_or(op, "interval", ""), "0") == 0)
                return true;
    return false;
}

static void perform_event(struct node *node, const struct graph_action *action, uint32_t to)
{
    struct node_message message = {.kind = NODE_MESSAGE_EXIT, .to = to};

    if (strcmp(action->op.task, "clear_failcount") == 0) {
        clear_failcount(node, action);
    } else if (strcmp(action->op.task, "lrm_delete") == 0) {
        send_action(node, action, to);
    } else if (strcmp(action->op.task, "do_shutdown") == 0 && is_probed(node, action->node_id)) {
        /* What a probe finds has to be stopped first: a later plan lets the node go. */
        node->controller->recheck_at = node->wall + 1;
        node->controller->recheck_by = node->now + 1000;
        finish(node, action, 0, RUNNER_DONE);
    } else if (strcmp(action->op.task, "do_shutdown") == 0) {
        /* The node's own good-bye changes its state, which ends this transition. */
        node_send(node, &message);
        finish(node, action, 0, RUNNER_DONE);
    } else {
        node_log(node, LOG_WARNING, "the transition contains the unsupported action '%s'", action->op.task);
        finish(node, action, 0, RUNNER_DONE);
    }
}

void dispatch_order(struct node *node, const struct graph_action *action)
{
    const char *id = action->router_node != NULL ? NULL : action->node_id;
    struct controller *controller = node->controller;
    int64_t to = 0;

    if (action->kind == GRAPH_PSEUDO)
        return;
    if (action->router_node != NULL)
        to = node_id_by_name(node, action->router_node);
    else
        hf_parse_int64(id, &to);
    if (action->kind == GRAPH_FENCE) {
        controller->acted = true;
        fencing_request(node, action, (uint64_t)node->coordinator->transition << 32 | (uint32_t)action->id);
        return;
    }
    if (!node_is_member(node, (uint32_t)to) && strcmp(action->op.task, "cancel") == 0) {
        /* A failure would abort the other actions of each plan, for as long as the node is left alone. */
        finish(node, action, action->op.target_rc, RUNNER_DONE);
        return;
    }
    if (!node_is_member(node, (uint32_t)to)) {
        node_log(node, LOG_WARNING, "cannot run %s: %s is not a member", action->op.key, action->node_name);
        node_record(node, (struct event_record){.kind = RECORD_DETAIL});
        finish(node, action, RUNNER_OCF_ERROR, RUNNER_NOT_CONNECTED);
        return;
    }
    controller->acted = controller->progressed = true;
    if (action->kind == GRAPH_RSC_OP)
        send_action(node, action, (uint32_t)to);
    else
        perform_event(node, action, (uint32_t)to);
}

void dispatch_action(struct node *node, const struct graph_action *action)
{
    if (!reservation_begin(node, action))
        dispatch_order(node, action);
}

static bool too_many(const struct node *node, int failures)
{
    const char *given = node_property(node, "fencing-max-attempts", NULL);
    int64_t most = FENCE_ATTEMPTS;

    if (given == NULL)
        given = node_property(node, "stonith-max-attempts", NULL);
    if (given != NULL && strcmp(given, "INFINITY") == 0)
        return false;
    hf_parse_int64(given, &most);
    return failures >= most;
}

void controller_fenced(struct node *node, uint64_t request, bool done, int failures, int64_t retry_at)
{
    struct controller *controller = node->controller;
    struct transition_event event = {
        .type = TRANSITION_RESULT,
        .now = node->now,
        .action = (int)(request & UINT32_MAX),
        .rc = done ? 0 : 1,
        .status = done ? RUNNER_DONE : RUNNER_ERROR,
    };

    if (controller == NULL)
        return;
    if (retry_at <= node->now)
        retry_at = node->now + FENCE_BACKOFF_MS;
    /* If something else has happened meanwhile, the next run is due anyway, and finds the pause by itself. */
    if (!done && !controller->wanted &&
        (controller->not_before <= node->now || retry_at < controller->not_before))
        controller->not_before = retry_at;
    if (controller->walk == NULL || (request >> 32) != (uint32_t)node->coordinator->transition ||
        transition_state(controller->walk, event.action) != TRANSITION_EXECUTING)
        return;
    if (!done && too_many(node, failures)) {
        node_log(node, LOG_ERR,
                 "fencing failed %d times in a row (stonith-max-attempts); retrying after the next change or "
                 "cluster-recheck-interval",
                 failures);
        controller->gave_up = true;
    }
    controller_walk(node, &event);
}

void controller_confirm(struct node *node, uint32_t from, const struct node_message *message)
{
    struct node_message refusal = {
        .kind = NODE_MESSAGE_SETTLED,
        .to = from,
        .ticket = message->ticket,
        .rc = HF_REFUSED,
        .text = "the node is reachable, but its daemon is not running\nhint: start holdfastd on that node",
    };

    if (node->controller == NULL)
        return;
    if (node_is_heard(node, node_id_by_name(node, message->text))) {
        node_send(node, &refusal);
        return;
    }
    node->coordinator->confirming = (struct waiter){from, message->ticket};
    fencing_confirm(node, message->text);
}

void controller_shoot(struct node *node, uint32_t from, const struct node_message *message)
{
    if (node->controller == NULL)
        return;
    if (message->rc == FENCE_STATUS)
        fence_tests_asked(node, from, message);
    else
        fencing_shoot(node, from, message);
}
