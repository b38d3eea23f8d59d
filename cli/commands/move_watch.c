/* move_watch.c - see move_watch.h. */
#include "cli/commands/move_watch.h"

#include <string.h>
#include <time.h>

#include "cli/config/resources.h"
#include "daemon/sched/sched.h"
#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/xml.h"
#include "status/render/status.h"

enum { LOOK_MS = 1000 };

static struct hf_error *watch_read_status(const xmlDoc *cib, struct sched_output **output)
{
    return sched_run(cib, &(struct sched_input){.now = time(NULL), .status_only = true}, output);
}

static bool watch_is_old(const struct status_model *before, const struct status_failure *failure)
{
    for (const struct status_failure *old = before->failures; old < before->failures + before->n_failures;
         old++)
        if (strcmp(old->resource, failure->resource) == 0 && strcmp(old->node, failure->node) == 0 &&
            old->call_id == failure->call_id && old->last_change == failure->last_change)
            return true;
    return false;
}

/* Whether the resource served before the move, but not on the target node. */
static bool watch_came_along(const xmlDoc *before, const char *id, const char *target)
{
    bool promoted = resource_promotable(resource_in(before, id)) != NULL, was_there = false;
    HF_CLEANUP(hf_freep) char **nodes = NULL;
    int count = 0;

    hf_error_free(status_locate(before, id, promoted, &nodes, &count));
    for (int i = 0; i < count; i++) {
        was_there = was_there || strcmp(nodes[i], target) == 0;
        free(nodes[i]);
    }
    return count == 1 && !was_there;
}

static bool watch_is_caused_by(const xmlDoc *before, const struct move *move,
                               const struct status_failure *failure)
{
    const xmlNode *moved = resource_in(before, move->id);
    bool promotion = strcmp(failure->operation, "promote") == 0;

    if (strcmp(failure->node, move->node) != 0 || (!promotion && strcmp(failure->operation, "start") != 0))
        return false;
    return (moved != NULL && resource_covers(moved, failure->resource)) ||
           watch_came_along(before, failure->resource, move->node);
}

static struct hf_error *watch_describe(const struct status_failure *failure)
{
    const char *reason = *failure->exit_reason != '\0' ? failure->exit_reason
                         : failure->status > 0         ? failure->status_text
                                                       : failure->rc_text;

    return hf_error_new(HF_FAILED,
                        "'%s': %s failed on %s: %.*s\n"
                        "hint: after fixing the cause, run 'holdfast resource cleanup %s'",
                        failure->resource, failure->operation, failure->node, hf_length_before_hint(reason),
                        reason, failure->resource);
}

static struct hf_error *watch_look(struct session *session, const xmlDoc *before,
                                   const struct status_model *then, const struct move *move, bool *failed)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct sched_output *output = NULL;
    struct hf_error *error = session_fresh(session, &cib);

    if (error == NULL)
        error = watch_read_status(cib, &output);
    for (int i = 0; error == NULL && i < sched_status(output)->n_failures; i++) {
        const struct status_failure *failure = &sched_status(output)->failures[i];

        *failed = !watch_is_old(then, failure) && watch_is_caused_by(before, move, failure);
        if (*failed)
            error = watch_describe(failure);
    }
    sched_output_free(output);
    return error;
}

static struct hf_error *watch_until(struct session *session, const xmlDoc *before,
                                    const struct status_model *then, const struct move *move, bool *failed)
{
    int64_t end = hf_monotonic_ms() + session->wait_ms;

    for (;;) {
        int64_t left = end - hf_monotonic_ms();
        HF_CLEANUP(hf_error_freep)
        struct hf_error *busy = session_settle(session, left > LOOK_MS ? LOOK_MS : left > 0 ? left : 0);
        struct hf_error *error;

        if (busy != NULL && hf_error_kind(busy) != HF_TIMED_OUT)
            return HF_STEAL(busy);
        error = move->away ? NULL : watch_look(session, before, then, move, failed);
        if (error != NULL)
            return error;
        if (busy == NULL || hf_monotonic_ms() >= end)
            return HF_STEAL(busy);
    }
}

struct hf_error *move_watch(struct session *session, const xmlDoc *before, const struct move *move,
                            bool *failed)
{
    struct sched_output *then = NULL;
    struct hf_error *error = watch_read_status(before, &then);

    *failed = false;
    if (error == NULL)
        error = watch_until(session, before, sched_status(then), move, failed);
    sched_output_free(then);
    return error;
}
