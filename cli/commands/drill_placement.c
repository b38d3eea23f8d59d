/* drill_placement.c - see drill_placement.h. */
#include "cli/commands/drill_placement.h"

#include <string.h>

#include "cli/session/snapshot.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"

/* A NULL node clears the placement. Unlike `resource move', this leaves the constraints alone. */
static struct hf_error *drill_place(struct session *session, const char *id, const char *node,
                                    int64_t wait_ms)
{
    struct hf_error *error = session_place(session, id, node);

    return error != NULL ? error : session_settle(session, wait_ms);
}

static bool drill_has_owner(const struct status_report *report, const char *id, const char *node)
{
    const struct status_vip *vip = status_vips_find(&report->vips, id);

    return vip != NULL && vip->owner != NULL && strcmp(vip->owner->node, node) == 0;
}

static bool drill_is_placed(const struct status_report *report, const char *id, const char *node)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_PLACED "%s", id);

    return cib_transient(cib_node_state(report->root, node), name) != NULL;
}

struct hf_error *drill_restore_placement(struct session *session, const struct status_report *before,
                                         const struct status_vip *vip, int64_t wait_ms)
{
    HF_CLEANUP(snapshot_clear) struct snapshot now = {0};
    const char *home = vip->owner->node;
    struct hf_error *error = snapshot_take(session, &now);
    bool is_away = error == NULL && !drill_has_owner(now.report, vip->id, home);

    if (is_away)
        error = drill_place(session, vip->id, home, wait_ms);
    /* A node drops a manual placement when the VIP leaves. */
    CIB_EACH_TRANSIENT (pair, cib_node_state(before->root, home), HISTORY_PLACED)
        if (error == NULL && !drill_is_placed(now.report, pair.suffix, home))
            error = drill_place(session, pair.suffix, home, wait_ms);
    if (error == NULL && is_away && !drill_is_placed(before, vip->id, home))
        error = drill_place(session, vip->id, NULL, wait_ms);
    return error;
}

/* Appends a line for each active primitive and node. */
static void drill_list_placement(const struct status_resource *resources, int count, struct hf_buf *list)
{
    for (const struct status_resource *resource = resources; resource < resources + count; resource++) {
        for (int i = 0; i < resource->n_nodes && resource->agent != NULL; i++)
            hf_buf_printf(list, "\n%s was %s on %s\n", resource->id, resource->state, resource->nodes[i]);
        if (resource->n_children > 0)
            drill_list_placement(resource->children, resource->n_children, list);
    }
}

struct hf_error *drill_compare_placement(const struct status_report *before,
                                         const struct status_report *after)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf old = {0}, new = {0};
    char *rest;

    drill_list_placement(before->model->resources, before->model->n_resources, &old);
    drill_list_placement(after->model->resources, after->model->n_resources, &new);
    rest = old.data;
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
        HF_CLEANUP(hf_freep) char *whole = hf_asprintf("\n%s\n", line);

        if (*line != '\0' && strstr(hf_buf_text(&new), whole) == NULL)
            return hf_error_new(HF_FAILED, "%s before the drill, but is not now\nhint: see 'holdfast status'",
                                line);
    }
    return NULL;
}
