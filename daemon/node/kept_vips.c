/* kept_vips.c - keeps clients from taking a VIP's lock out of the configuration while its owner cannot react.
 *
 * The lock is named after the VIP or its sync group.  An owner that is in maintenance, or has only its guard,
 * keeps the address under the old name.  Another node could then take the same address under a new one. */
#include "daemon/cib/query.h"
#include "daemon/node/local/strays.h"
#include "daemon/node/private.h"
#include "daemon/sched/history.h"

static bool kept_can_react(const struct node *node, uint32_t id)
{
    return node_is_member(node, id) && !stray_node_is_in_maintenance(node, id);
}

static bool kept_can_all_react(const struct node *node)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (!kept_can_react(node, node->names[i].id))
            return false;
    return true;
}

static bool kept_owner_can_react(const struct node *node, const char *vip)
{
    if (vip_is_promoted(node, vip))
        return kept_can_react(node, node->self);
    for (size_t i = 0; i < node->n_members; i++) {
        const xmlNode *lrm = hf_xml_child(node_cib_state(node, node->members[i].id), "lrm");
        const xmlNode *history = hf_xml_child_by_id(hf_xml_child(lrm, "lrm_resources"), "lrm_resource", vip);

        if (history_shown_state(history_last(history)) == OPERATION_PROMOTED)
            return kept_can_react(node, node->members[i].id);
    }
    return false;
}

/* NULL if the VIP is not configured, or has no lock. */
static const char *kept_lock_of(const struct cib_document *document, const char *vip)
{
    const xmlNode *primitive = cib_document_find(document, vip);
    const char *group, *lock;

    if (primitive == NULL)
        return NULL;
    lock = cib_parameter(primitive, "lock");
    if (lock != NULL && strcmp(lock, "none") == 0)
        return NULL;
    group = cib_parameter(primitive, "sync_group");
    return group != NULL ? group : vip;
}

static bool kept_loses_lock(const struct cib_document *before, const struct cib_document *after,
                            const char *vip)
{
    const char *was = kept_lock_of(before, vip), *is = kept_lock_of(after, vip);

    return was != NULL && (is == NULL || strcmp(was, is) != 0);
}

static const char *kept_next_stuck(const struct node *node, size_t *at)
{
    const char *vip;

    do
        vip = vip_next_owned(node, at);
    while (vip != NULL && kept_owner_can_react(node, vip));
    return vip;
}

struct hf_error *kept_vips_check(const struct node *node, const xmlNode *change)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL;
    struct hf_error *error;
    const char *vip;
    size_t at = 0;

    if (!quorum_own_lock(node)->configured || kept_can_all_react(node))
        return NULL;
    vip = kept_next_stuck(node, &at);
    if (vip == NULL)
        return NULL;
    error = access_copy_cib(node, &after);
    if (error != NULL)
        return error;
    invalid = cib_document_change(after, change);
    for (; invalid == NULL && vip != NULL; vip = kept_next_stuck(node, &at))
        if (kept_loses_lock(cib_replica_document(node->replica), after, vip))
            return hf_error_new(HF_REFUSED,
                                "VIP %s cannot be deleted, renamed or given another lock, because its owner "
                                "is in maintenance or offline "
                                "and would keep the address\nhint: end that node's maintenance, start "
                                "holdfastd there, or power it off",
                                vip);
    return NULL; /* The replica refuses an invalid change. */
}
