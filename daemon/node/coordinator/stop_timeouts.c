/* stop_timeouts.c - preserves the stop timeouts of resources that are deleted or renamed while they run.
 *
 * The coordinator remembers the timeouts of its last plan.  Before it plans without a resource, it copies
 * that timeout into the status (HISTORY_STOP_TIMEOUTS).  The scheduler finds it there, on whichever node
 * coordinates next, and uses it for the stop and for the hold time. */
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"

enum { RECORD_BYTES_MAX = 16 * 1024 }; /* further resources get the default timeout */

void stop_timeouts_planned(struct controller *controller)
{
    free(controller->stop_timeouts);
    controller->stop_timeouts = sched_stop_timeouts(controller->plan);
    controller->stop_timeouts_due = true;
}

static void stop_timeouts_of_deleted(const struct node *node, struct hf_buf *record)
{
    for (const char *entry = node->controller->stop_timeouts;
         *entry != '\0' && record->length < RECORD_BYTES_MAX; entry += strspn(entry, " ")) {
        HF_CLEANUP(hf_freep) char *id = hf_strndup(entry, strcspn(entry, "="));
        const xmlNode *configured = cib_document_find(cib_replica_document(node->replica), id);
        int length = (int)strcspn(entry, " ");

        if (configured == NULL || !hf_xml_is(configured, "primitive"))
            hf_buf_printf(record, "%s%.*s", record->length > 0 ? " " : "", length, entry);
        entry += length;
    }
}

void stop_timeouts_mark(struct node *node, struct hf_buf *update)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf record = {0};
    char id[12];

    if (!node->controller->stop_timeouts_due || node->controller->stop_timeouts == NULL)
        return;
    node->controller->stop_timeouts_due = false;
    stop_timeouts_of_deleted(node, &record);
    for (size_t i = 0; i < node->n_members; i++) {
        const xmlNode *state = node_cib_state(node, node->members[i].id);
        const char *present = cib_transient(state, HISTORY_STOP_TIMEOUTS);

        if (state != NULL && strcmp(present != NULL ? present : "", hf_buf_text(&record)) != 0)
            cib_status_set_attribute(update, node_id_text(node->members[i].id, id), HISTORY_STOP_TIMEOUTS,
                                     record.length > 0 ? hf_buf_text(&record) : NULL);
    }
}
