/* vip_answers.c - answers a VIP's operations from the guard's last report while its agent cannot do that,
 * because there is no runner or the guard hangs. */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/local/vip_list.h"
#include "proto/runner/protocol.h"

enum { ARRIVAL_MS = 2000 }; /* for the guard to take a lock that the last owner has handed to it */

bool vip_has_follower(const struct node *node, const char *resource)
{
    const xmlNode *vip = cib_document_find(cib_replica_document(node->replica), resource);

    HF_XML_EACH (colocation, cib_section(vip, "constraints"), "rsc_colocation")
        if (strcmp(hf_xml_get_or(colocation, "with-rsc", ""), hf_xml_get_or(vip->parent, "id", "?")) == 0)
            return true;
    return false;
}

/* Whether the VIP is all that has to change on its new node: nothing follows it, and it goes only with
 * clones. */
static bool moves_alone(const struct node *node, const char *resource)
{
    const xmlNode *primitive = cib_document_find(cib_replica_document(node->replica), resource);
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;

    if (primitive == NULL || vip_has_follower(node, resource))
        return false;
    sets = colocated_new(node_cib(node));
    HF_XML_EACH_ANY (top, cib_section(primitive, "resources")) {
        const xmlNode *first = hf_xml_is(top, "group") ? hf_xml_child(top, "primitive") : top;

        if (hf_xml_is(first, "primitive") && colocated_with(sets, hf_xml_get_or(first, "id", ""), resource))
            return false;
    }
    return true;
}

/* A recorded failure would take the VIP away again from a node that serves it. */
bool vip_answer_for_agent(struct node *node, const struct operation *action)
{
    struct vip *vip = vip_find(node, action->resource);
    int role;

    if (vip == NULL || !vip->there || !vip_guard_answers(node) || !moves_alone(node, vip->resource))
        return false;
    role = vip->promoted ? RUNNER_OCF_RUNNING_PROMOTED : RUNNER_OCF_OK;
    if (strcmp(action->task, "promote") == 0 && vip->promoted) {
        vip->arrive_by = 0;
        executor_answer(node, action, RUNNER_OCF_OK);
        return true;
    }
    if (strcmp(action->task, "monitor") != 0 || action->interval_ms == 0 || action->target_rc != role)
        return false;
    executor_answer(node, action, role);
    return true;
}

/* The agent would wait for the guard, and the VIP's promotion on another node would wait for the agent. */
bool vip_answer_for_guard(struct node *node, const struct operation *action)
{
    const struct vip *vip = vip_find(node, action->resource);

    if (vip == NULL || !vip->there || vip->promoted || !node->local->vips->silent ||
        strcmp(action->task, "monitor") != 0 || action->interval_ms != 0)
        return false;
    executor_answer(node, action, RUNNER_OCF_OK);
    return true;
}

bool vip_may_arrive(struct node *node, const struct operation *action)
{
    struct vip *vip = vip_find(node, action->resource);

    if (vip == NULL || !vip->there || strcmp(action->task, "promote") != 0 ||
        !moves_alone(node, vip->resource))
        return false;
    if (vip->arrive_by == 0)
        vip->arrive_by = node->now + ARRIVAL_MS;
    if (node->now < vip->arrive_by)
        return true;
    vip->arrive_by = 0;
    return false;
}
