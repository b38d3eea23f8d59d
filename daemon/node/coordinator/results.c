/* results.c - the coordinator's handling of results and other status changes.  They advance the transition,
 * update failcounts, and trigger the scheduler. */
#include <stdio.h>

#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"
#include "daemon/sched/history.h"
#include "proto/facts/facts.h"
#include "proto/phrases.h"

enum { LARGE_TRANSITION = 500 /* actions still to do */, RESCORE_MS = 2000 };

enum { INFINITY_SCORE = 1000000 };

static int64_t failcount_now(const xmlNode *state, const char *name)
{
    const char *count = cib_transient(state, name);
    int64_t value = 0;

    if (count != NULL && strcmp(count, "INFINITY") == 0)
        return INFINITY_SCORE;
    hf_parse_int64(count, &value);
    return value;
}

/* The failcount after one more failure of this operation; Pacemaker's rule: a failed stop, and by default a
 * failed start, counts as infinitely many; a failed probe or notification does not count. */
static bool next_failcount(const struct node *node, const char *task, int64_t interval, int64_t now,
                           int64_t *next)
{
    bool is_fatal = false;

    if (interval == 0 && strcmp(task, "start") == 0)
        is_fatal = !node->controller->starts_may_fail;
    else if (interval == 0 && strcmp(task, "stop") == 0)
        is_fatal = true;
    else if (interval == 0 && strcmp(task, "promote") != 0 && strcmp(task, "demote") != 0)
        return false;
    *next = is_fatal ? INFINITY_SCORE : now + 1;
    if (*next > INFINITY_SCORE)
        *next = INFINITY_SCORE;
    return true;
}

/* An instance of an anonymous clone is counted under the clone's resource, as it is recorded. */
static void count_failure(struct node *node, const char *node_id, const char *resource, const xmlNode *op)
{
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), node_id);
    const char *task = hf_xml_get_or(op, "operation", "");
    struct hf_buf update = {0};
    int64_t interval = 0, next;
    HF_CLEANUP(hf_freep) char *when = hf_asprintf("%" PRId64, node->wall);
    HF_CLEANUP(hf_freep) char *count_name = NULL;
    HF_CLEANUP(hf_freep) char *last_name = NULL;
    HF_CLEANUP(hf_freep) char *value = NULL;

    hf_parse_int64(hf_xml_get(op, "interval"), &interval);
    count_name = hf_asprintf("fail-count-%s#%s_%" PRId64, resource, task, interval);
    last_name = hf_asprintf("last-failure-%s#%s_%" PRId64, resource, task, interval);
    if (!next_failcount(node, task, interval, failcount_now(state, count_name), &next))
        return;
    value = next == INFINITY_SCORE ? hf_strdup("INFINITY") : hf_asprintf("%" PRId64, next);
    cib_status_set_attribute(&update, node_id, count_name, value);
    cib_status_set_attribute(&update, node_id, last_name, when);
    node_status_update(node, &update, 0);
}

/* Whether the operation with this key is a step of the present transition that is awaited; key->action is its
 * number there. */
static bool is_mine(const struct node *node, const char *text, const char *resource, struct node_key *key)
{
    const struct controller *controller = node->controller;

    if (pending_ops_action(node, text, resource, &key->action))
        return true;
    return controller->walk != NULL && strcmp(key->uuid, node->config.uuid) == 0 &&
           key->transition == sched_graph(controller->plan)->id &&
           transition_state(controller->walk, key->action) == TRANSITION_EXECUTING;
}

/* A failure caused by a missing runner gets no failcount, which would remain until an administrator cleared
 * it.  It counts only while it is in the history, which the node republishes when the runner is back.  A
 * demotion is the exception: after the stop has failed too, only its failcount shows that the instance may
 * still be promoted. */
static bool is_untried(const xmlNode *op, int64_t status)
{
    return status == RUNNER_ERROR && strcmp(hf_xml_get_or(op, "operation", ""), "demote") != 0 &&
           phrase_decode(PHRASE_IN_EXIT_REASON, hf_xml_get_or(op, "exit-reason", "")).code ==
               PHRASE_NO_RUNNER;
}

static void operation_seen(struct node *node, const char *node_id, const char *resource, const xmlNode *op)
{
    struct node_key key;
    int64_t rc = 0, status = 0;

    if (!node_key_parse(hf_xml_get(op, "transition-key"), &key) ||
        !hf_parse_int64(hf_xml_get(op, "rc-code"), &rc) ||
        !hf_parse_int64(hf_xml_get(op, "op-status"), &status) || status == RUNNER_PENDING)
        return;
    vip_failover_seen(node, resource, op);
    if ((status > 0 || !operation_accepts(&(struct operation){.target_rc = key.target_rc}, (int)rc)) &&
        !is_untried(op, status))
        count_failure(node, node_id, resource, op);
    if (!is_mine(node, hf_xml_get(op, "transition-key"), resource, &key)) {
        controller_want(node, "an operation outside the current transition finished");
        return;
    }
    if (reservation_ended(node, &key, (int)rc, (int)status))
        return;

    struct transition_event event = {.type = TRANSITION_RESULT,
                                     .now = node->now,
                                     .action = key.action,
                                     .rc = (int)rc,
                                     .status = (int)status};

    controller_walk(node, &event);
}

static void history_seen(struct node *node, const struct cib_status_seen *seen)
{
    size_t length = strlen(seen->name);
    static const char copy[] = "_last_failure_0";

    /* A failed one-time operation is recorded twice; the copy says nothing new. */
    if (length > sizeof(copy) - 1 && strcmp(seen->name + length - (sizeof(copy) - 1), copy) == 0 &&
        strcmp(hf_xml_get_or(seen->entry, "interval", "0"), "0") == 0)
        return;
    operation_seen(node, seen->node_id, seen->resource, seen->entry);
}

/* Every start of a promotable resource sets a score.  If each of them aborted a large transition, the
 * scheduler would run more than the agents.  A score that cannot affect a planned promotion therefore waits a
 * little. */
static bool score_can_wait(const struct controller *controller, const char *attribute)
{
    const char *resource = attribute + strlen("master-");
    struct transition_counts counts;
    size_t length;

    if (controller->walk == NULL || strncmp(attribute, "master-", strlen("master-")) != 0)
        return false;
    counts = transition_counts(controller->walk);
    if (counts.total - counts.confirmed < LARGE_TRANSITION)
        return false;
    length = strcspn(resource, ":");
    for (int i = 0; i < sched_graph(controller->plan)->n_actions; i++) {
        const struct operation *op = &sched_graph(controller->plan)->actions[i].op;

        if (op->resource != NULL && strcmp(op->task, "promote") == 0 &&
            strcspn(op->resource, ":") == length && strncmp(op->resource, resource, length) == 0)
            return vip_is(op->class, op->provider, op->type); /* Its guard weighs the faults itself. */
    }
    return true;
}

static void status_seen(void *context, const struct cib_status_seen *seen)
{
    struct node *node = context;

    switch (seen->kind) {
    case CIB_STATUS_HISTORY:
        if (seen->name != NULL)
            history_seen(node, seen);
        break;
    case CIB_STATUS_HISTORY_REMOVED:
        /* A single operation is removed when it is cancelled, which a transition has already planned. */
        if (seen->name == NULL)
            controller_want(node, "the history of a resource was removed");
        break;
    case CIB_STATUS_NODE:
        if (seen->name != NULL && strcmp(seen->name, NODE_LEASE_HOLD) == 0)
            break; /* it matters only once the node is lost */
        if (seen->name == NULL) {
            members_renewed(node, seen->node_id);
            vip_priorities_repeat(node->controller, seen->node_id);
        }
        if (seen->name == NULL || strcmp(seen->name, NODE_LEASE_TOKEN) == 0)
            lease_terms_repeat(node->controller, seen->node_id);
        controller_want(node, "the state of a node changed");
        node->controller->check = true;
        break;
    case CIB_STATUS_ATTRIBUTE:
        if (strcmp(seen->name, HISTORY_LEASE_AWAITED) == 0 || strcmp(seen->name, HISTORY_PARKED_AT_LOSS) == 0)
            controller_want(node, "the node lease of an absent node changed");
        if (strcmp(seen->name, HISTORY_SEARCHING) == 0)
            controller_want(node, "a search for deleted resources began or ended");
        if (strncmp(seen->name, HISTORY_CONDITION, strlen(HISTORY_CONDITION)) == 0)
            controller_want(node, "the condition of a resource changed");
        if (strcmp(seen->name, facts_attribute(FACTS_MACHINE)) == 0)
            controller_want(node, "the programs or settings of a node changed");
        if (strcmp(seen->name, facts_attribute(FACTS_RUNNER)) == 0 ||
            (node->controller->awaits_daemon && (strcmp(seen->name, facts_attribute(FACTS_GUARD)) == 0 ||
                                                 strcmp(seen->name, facts_attribute(FACTS_DAEMONS)) == 0)))
            controller_want(node, "the state of a guard or runner changed");
        if (hidden_attr_is(seen->name) ||
            strncmp(seen->name, NODE_VIP_ATTRIBUTE, strlen(NODE_VIP_ATTRIBUTE)) == 0 ||
            (strncmp(seen->name, NODE_TROUBLE_ATTRIBUTE, strlen(NODE_TROUBLE_ATTRIBUTE)) == 0 &&
             strcmp(seen->name, NODE_TROUBLE_ATTRIBUTE NODE_ALONE_TROUBLE) != 0))
            break; /* the scheduler does not use these */
        if (!score_can_wait(node->controller, seen->name))
            controller_want(node, "an attribute of a node changed");
        else if (node->controller->rescore_by == 0)
            node->controller->rescore_by = node->now + RESCORE_MS;
        break;
    case CIB_STATUS_TICKET:
        controller_want(node, "a ticket changed");
        break;
    case CIB_STATUS_FENCING: /* informational; the effect of fencing is in the node's state */
        break;
    }
}

void controller_status_applied(struct node *node, const void *update, size_t length)
{
    if (node->controller == NULL)
        return;
    node->controller->check = false;
    cib_status_update_each(update, length, status_seen, node);
    if (node->controller->check)
        pending_ops_check(node);
}

void controller_done(struct node *node, const struct node_message *message)
{
    struct node_key key;

    if (node->controller == NULL || !node_key_parse(message->key, &key) ||
        !is_mine(node, message->key, NULL, &key) ||
        reservation_ended(node, &key, message->rc, message->status))
        return;

    struct transition_event event = {.type = TRANSITION_RESULT,
                                     .now = node->now,
                                     .action = key.action,
                                     .rc = message->rc,
                                     .status = message->status};

    controller_walk(node, &event);
}
