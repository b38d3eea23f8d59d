/* forgotten.c - tells the scheduler which resources this node has started, when their history is lost.
 *
 * That happens with a restart of the runner or a refresh.  The scheduler probes these resources even if
 * probes are turned off, and disturbs nothing until it has the results (daemon/sched/provisional.c). */
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

void forgotten_publish(struct node *node, struct hf_buf *update)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    char id[12];

    node_id_text(node->self, id);
    started_list(node, &list, HISTORY_STARTED_BYTES_MAX);
    if (list.length > 0)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE,
                                 list.length > HISTORY_STARTED_BYTES_MAX ? HISTORY_PARKED_ALL
                                                                         : hf_buf_text(&list));
    else if (cib_document_attribute(cib_replica_document(node->replica), id, HISTORY_STARTED_HERE) != NULL)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE, NULL);
}
