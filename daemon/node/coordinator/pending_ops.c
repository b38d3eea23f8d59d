/* pending_ops.c - lets a transition begin while operations of an earlier one are still running.
 *
 * A slow operation must not delay unrelated resources, so an aborted transition does not wait for its agents.
 * The CIB lists their operations as pending.  The scheduler plans such an operation again, so that dependent
 * actions wait for it.  This file looks for it in the new graph.  If it is also the next step there, the
 * transition adopts it and waits for its result.  Otherwise all actions of that resource on that node are
 * held until the operation ends, which triggers a new plan. */
#include "daemon/node/coordinator/private.h"

enum { STEP_START = 1, STEP_STOP = 2, STEP_PROMOTE = 4, STEP_DEMOTE = 8, STEP_RELOAD = 16 };

/* A pending operation.  The strings are borrowed from the CIB. */
struct pending {
    const char *resource, *node, *task, *key;
    int64_t interval_ms, since; /* epoch seconds */
    unsigned steps;             /* the graph's STEP_* for this resource on this node */
    const struct graph_action *same;
};

struct pendings {
    struct pending *list;
    size_t count, capacity;
};

static int by_place(const void *a, const void *b)
{
    const struct pending *x = a, *y = b;
    int order = strcmp(x->resource, y->resource);

    return order != 0 ? order : strcmp(x->node, y->node);
}

static void add_pending(const xmlNode *resource, const char *node, struct pendings *all)
{
    HF_XML_EACH (op, resource, "lrm_rsc_op") {
        struct pending *one;

        if (strcmp(hf_xml_get_or(op, "op-status", ""), "-1") != 0)
            continue;
        hf_grow(&all->list, &all->capacity, all->count + 1, sizeof(*all->list));
        one = &all->list[all->count++];
        *one = (struct pending){
            .resource = hf_xml_get_or(resource, "id", ""),
            .node = node,
            .task = hf_xml_get_or(op, "operation", ""),
            .key = hf_xml_get_or(op, "transition-key", ""),
        };
        hf_parse_int64(hf_xml_get(op, "interval"), &one->interval_ms);
        hf_parse_int64(hf_xml_get(op, "last-rc-change"), &one->since);
    }
}

static int by_address(const void *a, const void *b)
{
    const xmlNode *const *left = a, *const *right = b;
    uintptr_t x = (uintptr_t)*left, y = (uintptr_t)*right;

    return (x > y) - (x < y);
}

/* Considers only members, because no results arrive from other nodes. */
static const xmlNode *history_of(const struct node *node, const struct graph_action *action)
{
    int64_t id;

    if (action->op.resource == NULL || !hf_parse_int64(action->node_id, &id) ||
        !node_is_member(node, (uint32_t)id))
        return NULL;
    return cib_document_history(cib_replica_document(node->replica), action->node_id, action->op.resource);
}

/* The pending operations of the resources and nodes that the graph has actions for. */
static struct pendings find_pending(const struct node *node, const struct sched_graph *graph)
{
    HF_CLEANUP(hf_freep)
    const xmlNode **histories = hf_calloc((size_t)graph->n_actions + 1, sizeof(xmlNode *));
    struct pendings all = {0};
    size_t count = 0;

    for (int i = 0; i < graph->n_actions; i++) {
        histories[count] = history_of(node, &graph->actions[i]);
        count += histories[count] != NULL;
    }
    qsort(histories, count, sizeof(xmlNode *), by_address);
    for (size_t i = 0; i < count; i++) {
        const xmlNode *state = histories[i];

        while (!hf_xml_is(state, "node_state"))
            state = state->parent;
        if (i == 0 || histories[i] != histories[i - 1])
            add_pending(histories[i], hf_xml_get_or(state, "id", ""), &all);
    }
    if (all.count > 0)
        qsort(all.list, all.count, sizeof(*all.list), by_place);
    return all;
}

/* The first operation of the action's resource on its node; the others follow it. */
static struct pending *find_first(const struct pendings *all, const struct graph_action *action)
{
    struct pending wanted = {0}, *found;

    if (all->count == 0 || action->op.resource == NULL || action->node_id == NULL)
        return NULL;
    wanted.resource = action->op.resource;
    wanted.node = action->node_id;
    found = bsearch(&wanted, all->list, all->count, sizeof(*all->list), by_place);
    while (found != NULL && found > all->list && by_place(found - 1, &wanted) == 0)
        found--;
    return found;
}

static struct pending *next_of(const struct pendings *all, struct pending *one)
{
    return one + 1 < all->list + all->count && by_place(one, one + 1) == 0 ? one + 1 : NULL;
}

static unsigned step_of(const char *task)
{
    static const struct {
        const char *task;
        unsigned step;
    } steps[] = {{"start", STEP_START},   {"stop", STEP_STOP},     {"promote", STEP_PROMOTE},
                 {"demote", STEP_DEMOTE}, {"reload", STEP_RELOAD}, {"reload-agent", STEP_RELOAD}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(steps); i++)
        if (strcmp(task, steps[i].task) == 0)
            return steps[i].step;
    return 0;
}

/* Whether the graph, too, has this operation, and nothing that must come before it. */
static bool is_next(const struct pending *one)
{
    if (one->same == NULL)
        return false;
    switch (step_of(one->task)) {
    case STEP_START:
        return (one->steps & (STEP_STOP | STEP_DEMOTE)) == 0;
    case STEP_STOP:
        return (one->steps & STEP_DEMOTE) == 0;
    case STEP_PROMOTE:
        return (one->steps & (STEP_START | STEP_STOP | STEP_DEMOTE)) == 0;
    case STEP_DEMOTE:
        return true;
    default:
        return strcmp(one->task, "monitor") == 0 &&
               (one->steps & (one->interval_ms == 0 ? STEP_STOP | STEP_DEMOTE : ~0U)) == 0;
    }
}

static void compare(const struct pendings *all, const struct graph_action *action)
{
    for (struct pending *one = find_first(all, action); one != NULL; one = next_of(all, one)) {
        one->steps |= step_of(action->op.task);
        if (action->op.interval_ms == one->interval_ms && strcmp(action->op.task, one->task) == 0)
            one->same = action;
    }
}

/* An operation whose result is long overdue is run again. */
static bool is_lost(const struct node *node, const struct pending *one, const struct graph_action *action)
{
    int64_t limit = action->op.timeout_ms + sched_graph(node->controller->plan)->cluster_delay_ms;

    return one->since > 0 && (node->wall - one->since) * 1000 > limit;
}

static void await(struct node *node, const struct pending *one)
{
    struct controller *controller = node->controller;

    transition_adopt(controller->walk, one->same->id, node->now);
    hf_grow(&controller->adopted, &controller->adopted_capacity, controller->n_adopted + 1,
            sizeof(*controller->adopted));
    controller->adopted[controller->n_adopted++] =
        (struct adopted){hf_strdup(one->key), hf_strdup(one->resource), one->same->id};
}

/* A migration does not begin while its target is busy with the resource. */
static void place_migration(struct node *node, const struct pendings *all, const struct graph_action *action)
{
    const struct graph_action *arrival = reservation_target(node, action);

    if (arrival == NULL)
        return;
    for (struct pending *one = find_first(all, arrival); one != NULL; one = next_of(all, one))
        if (!is_lost(node, one, arrival) && !is_next(one) && one->interval_ms == 0)
            transition_hold(node->controller->walk, action->id);
}

static void place(struct node *node, const struct pendings *all, const struct graph_action *action)
{
    place_migration(node, all, action);
    for (struct pending *one = find_first(all, action); one != NULL; one = next_of(all, one)) {
        if (is_lost(node, one, action))
            continue;
        if (is_next(one) && one->same == action) {
            await(node, one);
        } else if (!is_next(one) && one->interval_ms == 0 && strcmp(action->op.task, "notify") != 0) {
            transition_hold(node->controller->walk, action->id);
            node->controller->held = true;
        }
    }
}

void pending_ops_take_over(struct node *node)
{
    const struct sched_graph *graph = sched_graph(node->controller->plan);
    struct pendings all = find_pending(node, graph);

    pending_ops_forget(node->controller);
    for (int i = 0; all.count > 0 && i < graph->n_actions; i++)
        compare(&all, &graph->actions[i]);
    for (int i = 0; all.count > 0 && i < graph->n_actions; i++)
        place(node, &all, &graph->actions[i]);
    free(all.list);
}

void pending_ops_forget(struct controller *controller)
{
    for (size_t i = 0; i < controller->n_adopted; i++) {
        free(controller->adopted[i].key);
        free(controller->adopted[i].resource);
    }
    controller->n_adopted = 0;
    controller->held = false;
}

/* Only the keys that a transition made are unique. */
static bool is_adopted(const struct adopted *adopted, const char *key, const char *resource)
{
    struct node_key parts;

    if (strcmp(adopted->key, key) != 0)
        return false;
    return resource != NULL ? strcmp(adopted->resource, resource) == 0
                            : node_key_parse(key, &parts) && parts.transition > 0;
}

bool pending_ops_action(const struct node *node, const char *key, const char *resource, int *action)
{
    const struct controller *controller = node->controller;

    for (size_t i = 0; controller->walk != NULL && i < controller->n_adopted; i++)
        if (is_adopted(&controller->adopted[i], key, resource) &&
            transition_state(controller->walk, controller->adopted[i].action) == TRANSITION_EXECUTING) {
            *action = controller->adopted[i].action;
            return true;
        }
    return false;
}

/* Whether the next plan will know about the action.  An action that is not recorded in the CIB must finish
 * first. */
static bool is_seen(const struct node *node, const struct graph_action *action)
{
    int64_t id = 0;

    if (action->kind != GRAPH_RSC_OP || action->op.interval_ms > 0 || !hf_parse_int64(action->node_id, &id) ||
        !node_is_member(node, (uint32_t)id) || reservation_is_awaited(node, action))
        return true;
    HF_XML_EACH (
        op, cib_document_history(cib_replica_document(node->replica), action->node_id, action->op.resource),
        "lrm_rsc_op")
        if (strcmp(hf_xml_get_or(op, "op-status", ""), "-1") == 0 &&
            strcmp(hf_xml_get_or(op, "interval", "0"), "0") == 0 &&
            strcmp(hf_xml_get_or(op, "operation", ""), action->op.task) == 0)
            return true;
    return false;
}

bool pending_ops_is_known(const struct node *node)
{
    const struct graph_action *action;
    bool known = true;

    for (int i = 0; known && (action = transition_under_way(node->controller->walk, i)) != NULL; i++)
        known = is_seen(node, action);
    return known;
}

static bool is_pending(const struct pendings *all, const struct adopted *adopted)
{
    for (size_t i = 0; i < all->count; i++)
        if (is_adopted(adopted, all->list[i].key, all->list[i].resource))
            return true;
    return false;
}

void pending_ops_check(struct node *node)
{
    struct controller *controller = node->controller;
    struct pendings all = {0};
    int action;

    if (controller->walk == NULL || controller->n_adopted == 0)
        return;
    all = find_pending(node, sched_graph(controller->plan));
    for (size_t i = 0; controller->walk != NULL && i < controller->n_adopted; i++) {
        const struct adopted *adopted = &controller->adopted[i];

        if (is_pending(&all, adopted) || !pending_ops_action(node, adopted->key, adopted->resource, &action))
            continue;
        controller_walk(node, &(struct transition_event){.type = TRANSITION_RESULT,
                                                         .now = node->now,
                                                         .action = action,
                                                         .rc = RUNNER_OCF_ERROR,
                                                         .status = RUNNER_NOT_CONNECTED});
    }
    free(all.list);
}
