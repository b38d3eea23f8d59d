/* stuck.c - see stuck.h. */
#include "cli/session/stuck.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/sched/services.h"
#include "lib/alloc.h"

/* The state before or after the change. */
struct side {
    struct sched_output *output;
    const struct status_model *model;
};

typedef bool stuck_test(const struct status_resource *resource, const void *context);

static const struct status_resource *stuck_find_in(const struct status_resource *list, int count,
                                                   stuck_test *test, const void *context)
{
    for (int i = 0; i < count; i++) {
        const struct status_resource *found =
            stuck_find_in(list[i].children, list[i].n_children, test, context);

        if (found != NULL)
            return found;
        if (list[i].kind == STATUS_PRIMITIVE && list[i].n_nodes > 0 && test(&list[i], context))
            return &list[i];
    }
    return NULL;
}

/* Returns the first active primitive that passes the test, or NULL. */
static const struct status_resource *stuck_find(const struct side *side, stuck_test *test,
                                                const void *context)
{
    return stuck_find_in(side->model->resources, side->model->n_resources, test, context);
}

/* --- resources that have not stopped --- */

static bool stuck_has_failed(const struct status_resource *resource, const void *context)
{
    return resource->failed && resource->blocked;
}

static bool stuck_is_deleted(const struct status_resource *resource, const void *id)
{
    return resource->removed && strcmp(resource->id, id) == 0;
}

static bool stuck_is_newly_deleted(const struct status_resource *resource, const void *before)
{
    return resource->removed && stuck_has_failed(resource, NULL) &&
           stuck_find(before, stuck_is_deleted, resource->id) == NULL;
}

static bool stuck_is_in_standby(const struct side *side, const char *node)
{
    for (int i = 0; i < side->model->n_nodes; i++)
        if (strcmp(side->model->nodes[i].name, node) == 0)
            return side->model->nodes[i].standby;
    return false;
}

static bool stuck_is_out_of_reach(const struct status_resource *resource)
{
    return resource->waiting || resource->unmonitored;
}

/* sides has the state before the change, and then the state after it. */
static bool stuck_is_left_in_standby(const struct status_resource *resource, const void *context)
{
    const struct side *sides = context;

    return (stuck_has_failed(resource, NULL) || stuck_is_out_of_reach(resource)) &&
           !stuck_is_in_standby(&sides[0], resource->nodes[0]) &&
           stuck_is_in_standby(&sides[1], resource->nodes[0]);
}

static bool stuck_is_blocked_stop(const struct sched_change *change)
{
    return change->blocked && change->resource != NULL && change->from != NULL &&
           strcmp(change->what, "Promote") != 0;
}

static bool stuck_was_blocked(const struct side *before, const char *id)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(before->output, &count);

    for (int i = 0; i < count; i++)
        if (stuck_is_blocked_stop(&changes[i]) && strcmp(changes[i].resource, id) == 0)
            return true;
    return false;
}

/* Returns a stop, demotion or move that is blocked only since the change, or NULL. */
static const struct sched_change *stuck_blocked_stop(const struct side *before, const struct side *now)
{
    int count = 0;
    const struct sched_change *changes = sched_changes(now->output, &count);

    for (int i = 0; i < count; i++)
        if (stuck_is_blocked_stop(&changes[i]) && !stuck_was_blocked(before, changes[i].resource))
            return &changes[i];
    return NULL;
}

/* --- resources that are down --- */

static bool stuck_is_lost(const struct side *before, const struct sched_service *service)
{
    int count = 0;
    const struct sched_service *old = sched_services(before->output, &count);

    for (int i = 0; service->node == NULL && !service->is_disabled && i < count; i++)
        if (strcmp(old[i].id, service->id) == 0)
            return old[i].node != NULL;
    return false;
}

static bool stuck_describe_loss(const struct side *now, const char *id, bool is_blocked, struct hf_buf *text)
{
    int count = 0;
    HF_CLEANUP(hf_freep) struct sched_reason *reasons = sched_explain(now->output, id, NULL, &count);

    if (count == 0 || reasons[0].kind == SCHED_CAUSE_DISABLED ||
        !(is_blocked || reasons[0].kind == SCHED_CAUSE_FAILED || reasons[0].kind == SCHED_CAUSE_BLOCKED))
        return false;
    hf_buf_printf(text, "'%s' is down: %s\nhint: run 'holdfast explain %s'", id, reasons[0].cause, id);
    return true;
}

/* A resource that merely has no node left is not listed, because the administrator has asked for that. */
static bool stuck_describe_losses(const struct side *before, const struct side *now, bool is_blocked,
                                  struct hf_buf *text)
{
    int count = 0;
    const struct sched_service *services = sched_services(now->output, &count);

    for (int i = 0; i < count; i++)
        if (stuck_is_lost(before, &services[i]) && (is_blocked || !services[i].is_coming) &&
            stuck_describe_loss(now, services[i].id, is_blocked, text))
            return true;
    return false;
}

/* --- the description --- */

static void stuck_describe_failure(const struct status_resource *resource, struct hf_buf *text)
{
    if (stuck_is_out_of_reach(resource) && !resource->failed) {
        hf_buf_printf(
            text, "'%s' may still be running on %s, which is out of reach\nhint: run 'holdfast explain %s'",
            resource->id, resource->nodes[0], resource->id);
        return;
    }
    hf_buf_printf(text,
                  "%s'%s' has failed and may still be running on %s\n"
                  "hint: run 'holdfast status' to see the failure and how to fix it",
                  resource->removed ? "the deleted resource " : "", resource->id, resource->nodes[0]);
}

bool stuck_describe(struct sched_output *before, struct sched_output *now, struct hf_buf *text)
{
    const struct side sides[] = {{before, sched_status(before)}, {now, sched_status(now)}};
    const struct sched_change *stop = stuck_blocked_stop(&sides[0], &sides[1]);
    const struct status_resource *failed = stuck_find(&sides[1], stuck_is_newly_deleted, &sides[0]);

    if (failed == NULL)
        failed = stuck_find(&sides[1], stuck_is_left_in_standby, sides);
    if (failed == NULL && stop != NULL) {
        failed = stuck_find(&sides[1], stuck_has_failed, NULL);
        if (failed != NULL)
            hf_buf_printf(text, "'%s' cannot stop on %s\n", stop->resource, stop->from);
    }
    if (failed == NULL)
        return stuck_describe_losses(&sides[0], &sides[1], stop != NULL, text);
    stuck_describe_failure(failed, text);
    return true;
}
