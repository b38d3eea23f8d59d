/* group.c - see group.h.  Each round takes a millisecond, in which every node ends one operation. */
#include "tests/cost/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cib/schema.h"
#include "daemon/node/coordinator/planner.h"
#include "daemon/node/node.h"

enum { SETTLE_MS = 120 * 1000, PID = 100 };

/* An event that a node is owed, with the memory that it points to. */
struct delivery {
    struct delivery *next;
    struct node_event event;
    void *bytes;
    struct planner_job *job;
    struct operation *call;
};

struct queue {
    struct delivery *first, *last;
};

struct member {
    struct node *node;
    struct planner *planner;
    struct queue events, calls;
    uint64_t results;
};

struct group {
    struct cib_schema *schema;
    struct member members[GROUP_NODES];
    int64_t now;
    struct group_counts counts;
    bool answered;
    group_hook *around_scheduler;
};

static const struct node_name names[GROUP_NODES] = {{1, "n1"}, {2, "n2"}, {3, "n3"}};

static void push(struct queue *queue, struct delivery delivery)
{
    struct delivery *added = hf_memdup(&delivery, sizeof(delivery));

    *(queue->first == NULL ? &queue->first : &queue->last->next) = added;
    queue->last = added;
}

static struct delivery *shift(struct queue *queue)
{
    struct delivery *first = queue->first;

    if (first != NULL)
        queue->first = first->next;
    return first;
}

static void delivery_free(struct delivery *delivery)
{
    free(delivery->bytes);
    planner_job_free(delivery->job);
    operation_free(delivery->call);
    free(delivery);
}

static void multicast(struct group *group, const struct member *from, const struct node_effect *effect)
{
    uint32_t id = names[from - group->members].id;

    group->counts.messages++;
    group->counts.bytes += effect->length;
    for (struct member *to = group->members; to < group->members + GROUP_NODES; to++) {
        void *bytes = hf_memdup(effect->bytes, effect->length);

        push(&to->events, (struct delivery){
                              .event = {.type = NODE_MESSAGE, .message = {id, PID, bytes, effect->length}},
                              .bytes = bytes,
                          });
    }
}

static void perform(struct group *group, struct member *member, const struct node_effect *effect)
{
    switch (effect->type) {
    case NODE_SEND:
        multicast(group, member, effect);
        break;
    case NODE_STORE:
        group->counts.stored += effect->length;
        push(&member->events,
             (struct delivery){.event = {.type = NODE_STORED, .stored = {.ticket = effect->ticket}}});
        break;
    case NODE_LIST: /* Only a new daemon needs the answer, and its history is empty. */
        push(&member->events, (struct delivery){.event.type = NODE_RUNNER_HISTORY});
        break;
    case NODE_PLAN:
        push(&member->events,
             (struct delivery){.event.type = NODE_PLANNED, .job = planner_job_take(effect->job)});
        break;
    case NODE_RUN:
        push(&member->calls, (struct delivery){.call = operation_dup(effect->call)});
        break;
    case NODE_REPLY:
        group->answered = true;
        break;
    default:
        break;
    }
}

static void step(struct group *group, struct member *member, struct node_event event)
{
    const struct node_effect *effects;
    size_t count;

    event.now = group->now;
    event.wall = 1800000000 + group->now / 1000;
    effects = node_step(member->node, &event, &count);
    for (size_t i = 0; i < count; i++)
        perform(group, member, &effects[i]);
}

static void deliver(struct group *group, struct member *member, struct delivery *delivery)
{
    struct planner_result result;

    if (delivery->job != NULL) {
        group->around_scheduler(true);
        planner_run(member->planner, delivery->job, &result);
        group->around_scheduler(false);
        delivery->event.planned = &result;
    }
    step(group, member, delivery->event);
    delivery_free(delivery);
}

/* Every operation has its expected result. */
static void end_operation(struct group *group, struct member *member, struct delivery *delivery)
{
    const struct operation *call = delivery->call;
    struct operation_result result =
        operation_result_of(call, call->target_rc, RUNNER_DONE, 1800000000 + group->now / 1000);

    group->counts.operations++;
    group->counts.running += strcmp(call->task, "start") == 0;
    group->counts.running -= strcmp(call->task, "stop") == 0;
    result.sequence = ++member->results;
    step(group, member, (struct node_event){.type = NODE_RESULT, .result = &result});
    delivery_free(delivery);
}

/* Returns whether anything is left to do. */
static bool run_round(struct group *group)
{
    bool busy = false;

    group->now++;
    for (struct member *member = group->members; member < group->members + GROUP_NODES; member++) {
        struct delivery *delivery = shift(&member->calls);

        if (delivery != NULL)
            end_operation(group, member, delivery);
        while ((delivery = shift(&member->events)) != NULL)
            deliver(group, member, delivery);
        if (node_deadline(member->node) <= group->now)
            step(group, member, (struct node_event){.type = NODE_TICK});
    }
    for (struct member *member = group->members; member < group->members + GROUP_NODES; member++)
        busy = busy || member->calls.first != NULL || member->events.first != NULL;
    return busy;
}

static bool is_settled(const struct group *group)
{
    for (const struct member *member = group->members; member < group->members + GROUP_NODES; member++)
        if (node_settled(member->node))
            return group->answered;
    return false;
}

static void settle(struct group *group)
{
    for (int64_t end = group->now + SETTLE_MS; group->now < end;)
        if (!run_round(group) && is_settled(group))
            return;
    fputs("the cluster has not settled\n", stderr);
    exit(1);
}

static void start_member(struct group *group, size_t index)
{
    struct member *member = &group->members[index];
    struct node_config config = {.self = names[index].id, .pid = PID, .name = names[index].name};
    struct cib_saved saved = {.document = cib_document_new(group->schema)};

    snprintf(config.uuid, sizeof(config.uuid), "00000000-0000-0000-0000-%012zu", index);
    member->node = node_new(&config, &saved);
    member->planner = planner_new();
    step(group, member, (struct node_event){.type = NODE_NAMES, .names = {names, GROUP_NODES, "cost", 3000}});
    step(group, member, (struct node_event){.type = NODE_RUNNER_THERE});
}

struct group *group_new(group_hook *around_scheduler)
{
    static const struct node_member members[GROUP_NODES] = {
        {1, PID, false}, {2, PID, false}, {3, PID, false}};
    static const uint32_t heard[GROUP_NODES] = {1, 2, 3};
    const struct node_event view = {.type = NODE_VIEW,
                                    .view = {.members = members,
                                             .n_members = GROUP_NODES,
                                             .joined = members,
                                             .n_joined = GROUP_NODES,
                                             .heard = heard,
                                             .machines = GROUP_NODES,
                                             .notice_ms = 3000,
                                             .quorate = true,
                                             .ring = 1}};
    struct group *group = hf_calloc(1, sizeof(*group));

    *group = (struct group){
        .schema = cib_schema_new(), .now = 1000, .answered = true, .around_scheduler = around_scheduler};
    for (size_t i = 0; i < GROUP_NODES; i++)
        start_member(group, i);
    for (size_t i = 0; i < GROUP_NODES; i++)
        step(group, &group->members[i], view);
    settle(group);
    return group;
}

void group_change(struct group *group, const char *change)
{
    group->answered = false;
    step(group, &group->members[0],
         (struct node_event){.type = NODE_REQUEST,
                             .request = {.client = 1, .text = change, .length = strlen(change)}});
    settle(group);
}

void group_rest(struct group *group, int ms)
{
    for (int i = 0; i < ms; i++)
        run_round(group);
}

struct group_counts group_counts(const struct group *group)
{
    return group->counts;
}

void group_free(struct group *group)
{
    for (struct member *member = group->members; member < group->members + GROUP_NODES; member++) {
        for (struct delivery *delivery; (delivery = shift(&member->events)) != NULL;)
            delivery_free(delivery);
        node_free(member->node);
        planner_free(member->planner);
    }
    cib_schema_free(group->schema);
    free(group);
}
