/* forgotten.c - asks for probes of the resources that this node has started, even if probes are turned off.
 *
 * The history is empty after a restart of the runner or a refresh.  With enable-startup-probes=false or
 * resource-discovery, the scheduler would take those resources for stopped, and start them elsewhere. */
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/history.h"

enum { LIST_BYTES_MAX = 4 * 1024 };

static bool forgotten_needs_list(const struct node *node)
{
    const xmlNode *configuration = cib_document_configuration(cib_replica_document(node->replica));

    HF_XML_EACH (location, hf_xml_child(configuration, "constraints"), "rsc_location")
        if (hf_xml_get(location, "resource-discovery") != NULL)
            return true;
    return cib_property(node_cib(node), "enable-startup-probes") != NULL;
}

void forgotten_publish(struct node *node, struct hf_buf *update)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    char id[12];

    node_id_text(node->self, id);
    if (forgotten_needs_list(node))
        started_list(node, &list, LIST_BYTES_MAX);
    if (list.length > 0)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE,
                                 list.length > LIST_BYTES_MAX ? HISTORY_PARKED_ALL : hf_buf_text(&list));
    else if (cib_document_attribute(cib_replica_document(node->replica), id, HISTORY_STARTED_HERE) != NULL)
        cib_status_set_attribute(update, id, HISTORY_STARTED_HERE, NULL);
}
