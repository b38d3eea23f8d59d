/* stranded.c - lets gated services follow a VIP that has left a node without a daemon.
 *
 * Nothing can stop a service there, so the node is left alone (members.c).  Its guard, however, gives up the
 * locks of gated services once another node has taken their VIP (VIP_TAKES_LOCKS).  The coordinator then
 * records those instances as stopped.  This is safe whatever that guard does, because their start waits for
 * the lock. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/cib/shared_storage.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/coordinator/private.h"
#include "daemon/sched/history.h"

static bool stranded_has_vip_on(struct colocated *sets, const char *resource, const xmlNode *state)
{
    HF_XML_EACH (each, hf_xml_child(hf_xml_child(state, "lrm"), "lrm_resources"), "lrm_resource")
        if (vip_is(hf_xml_get_or(each, "class", ""), hf_xml_get(each, "provider"),
                   hf_xml_get_or(each, "type", "")) &&
            history_shown_state(history_last(each)) == OPERATION_PROMOTED &&
            colocated_with(sets, resource, hf_xml_get_or(each, "id", "")))
            return true;
    return false;
}

static bool stranded_has_moved(const struct node *node, const char *vip)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (history_shown_state(history_last(
                history_resource(node_cib_state(node, node->members[i].id), vip))) == OPERATION_PROMOTED)
            return true;
    return false;
}

static bool stranded_is(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    if (!hf_xml_is(primitive, "primitive") || !hf_xml_is(primitive->parent, "resources") ||
        modes_is_unmanaged(node, primitive) || shared_storage_of(primitive->parent->parent, resource) != NULL)
        return false;
    sets = colocated_new(primitive);
    for (size_t i = 0; i < node->n_members; i++)
        if (stranded_has_vip_on(sets, resource, node_cib_state(node, node->members[i].id)))
            return true;
    return false;
}

/* Without any history, the scheduler might assume that the resource still runs there. */
static void stranded_record_stop(const struct node *node, const xmlNode *state, const xmlNode *history,
                                 struct hf_buf *update)
{
    const struct history_place place = {.node_name = hf_xml_get(state, "uname"),
                                        .node_id = hf_xml_get(state, "id"),
                                        .feature_set = NODE_FEATURE_SET};
    const struct cib_history_resource resource = {.id = hf_xml_get(history, "id"),
                                                  .class = hf_xml_get(history, "class"),
                                                  .provider = hf_xml_get(history, "provider"),
                                                  .type = hf_xml_get(history, "type")};
    const struct operation stop = {.resource = resource.id,
                                   .task = "stop",
                                   .class = resource.class,
                                   .provider = resource.provider,
                                   .type = resource.type};
    const struct operation_result result = operation_result_of(&stop, RUNNER_OCF_OK, RUNNER_DONE, node->wall);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *scratch = xmlNewDoc(BAD_CAST "1.0");

    xmlDocSetRootElement(scratch, xmlNewNode(NULL, BAD_CAST "cib"));
    hf_xml_add(xmlDocGetRootElement(scratch), "status");
    cib_status_remove_history(update, place.node_id, resource.id, NULL);
    cib_status_put_history(update, place.node_id, &resource,
                           history_record(xmlDocGetRootElement(scratch), &place, &result));
}

void stranded_release(struct node *node, const xmlNode *state, struct hf_buf *update)
{
    /* The node would end an earlier move itself, but only after its return had called the VIP back. */
    CIB_EACH_TRANSIENT (placed, state, HISTORY_PLACED)
        if (stranded_has_moved(node, placed.suffix))
            cib_status_set_attribute(update, hf_xml_get(state, "id"), placed.name, NULL);
    CIB_EACH_TRANSIENT (mark, state, HISTORY_GATED) {
        const xmlNode *history = history_resource(state, mark.suffix);

        if (history == NULL || !stranded_is(node, mark.suffix))
            continue;
        node_log(node, LOG_WARNING, "%s follows its VIP away from %s, where holdfastd is not running",
                 mark.suffix, hf_xml_get_or(state, "uname", "?"));
        stranded_record_stop(node, state, history, update);
        cib_status_set_attribute(update, hf_xml_get(state, "id"), mark.name, NULL);
    }
}
