/* deletions.c - preserves how resources are to be stopped if they are deleted or renamed while they run.
 *
 * The coordinator remembers the stop timeouts and the stop order of its last plan.  Before it plans without a
 * resource, it copies the entries that name this resource into the status.  The scheduler finds them there,
 * on whichever node coordinates next. */
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"

enum { RECORD_BYTES_MAX = 16 * 1024 }; /* further entries are left out */

void deletions_planned(struct controller *controller)
{
    struct deletions *deletions = &controller->deletions;

    /* An earlier coordinator may have left a record. */
    deletions->is_due = deletions->is_due || deletions->is_recorded || deletions->timeouts == NULL;
    deletions_free(deletions);
    deletions->timeouts = sched_stop_timeouts(controller->plan);
    deletions->order = sched_stop_order(controller->plan);
}

void deletions_free(struct deletions *deletions)
{
    free(deletions->timeouts);
    free(deletions->order);
}

static bool deletions_is_gone(const struct node *node, const char *id)
{
    return !hf_xml_is(cib_document_find(cib_replica_document(node->replica), id), "primitive");
}

/* An entry is ID=MS or ID>ID. */
static void deletions_select(const struct node *node, const char *entries, struct hf_buf *record)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(entries);

    for (char *rest = copy; rest != NULL && record->length < RECORD_BYTES_MAX;) {
        char *value = strsep(&rest, " ");
        const char *id = strsep(&value, "=>");

        if (value == NULL)
            continue;

        char separator = entries[value - 1 - copy];

        if (deletions_is_gone(node, id) || (separator == '>' && deletions_is_gone(node, value)))
            hf_buf_printf(record, "%s%s%c%s", record->length > 0 ? " " : "", id, separator, value);
    }
}

/* Returns whether the record has entries. */
static bool deletions_record(struct node *node, const char *name, const char *entries, struct hf_buf *update)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf record = {0};
    char id[12];

    deletions_select(node, entries, &record);
    for (size_t i = 0; i < node->n_members; i++) {
        const xmlNode *state = node_cib_state(node, node->members[i].id);
        const char *present = cib_transient(state, name);

        if (state != NULL && strcmp(present != NULL ? present : "", hf_buf_text(&record)) != 0)
            cib_status_set_attribute(update, node_id_text(node->members[i].id, id), name,
                                     record.length > 0 ? hf_buf_text(&record) : NULL);
    }
    return record.length > 0;
}

void deletions_mark(struct node *node, struct hf_buf *update)
{
    struct deletions *deletions = &node->controller->deletions;
    bool has_timeouts;

    if (!deletions->is_due || deletions->timeouts == NULL)
        return;
    deletions->is_due = false;
    has_timeouts = deletions_record(node, HISTORY_STOP_TIMEOUTS, deletions->timeouts, update);
    deletions->is_recorded =
        deletions_record(node, HISTORY_STOP_ORDER, deletions->order, update) || has_timeouts;
}
