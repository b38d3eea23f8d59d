/* kept_vips.c - keeps clients from taking a VIP's lock out of the configuration while a node that runs the
 * VIP cannot react.
 *
 * The lock is named after the VIP or its sync group.  A node that is in maintenance, or has only its guard,
 * keeps the address under the old name, or takes it over when the owner releases it.  Another node could then
 * take the same address under a new name. */
#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/node/private.h"
#include "daemon/sched/history.h"

/* A node that has failed is not waited for. */
static bool kept_is_stuck(const struct node *node, uint32_t id)
{
    if (node_is_member(node, id))
        return modes_in_maintenance(node, id);
    return node_is_heard(node, id) || node_left_cleanly(node, id);
}

static bool kept_is_running_vip(const xmlNode *history)
{
    enum operation_state state = history_shown_state(history_last(history));

    return vip_is(hf_xml_get_or(history, "class", ""), hf_xml_get(history, "provider"),
                  hf_xml_get_or(history, "type", "")) &&
           (state == OPERATION_RUNNING || state == OPERATION_PROMOTED);
}

static bool kept_has_member_as_owner(const struct node *node, const char *vip)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (history_shown_state(history_last(
                history_resource(node_cib_state(node, node->members[i].id), vip))) == OPERATION_PROMOTED)
            return true;
    return vip_is_promoted(node, vip);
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

static void kept_add_from_history(const struct node *node, uint32_t id, struct hf_buf *stuck)
{
    const xmlNode *lrm = hf_xml_child(node_cib_state(node, id), "lrm");

    HF_XML_EACH (history, hf_xml_child(lrm, "lrm_resources"), "lrm_resource")
        if (kept_is_running_vip(history))
            hf_buf_printf(stuck, "%s ", hf_xml_get_or(history, "id", ""));
}

/* Each id is followed by a space.  This node's guard also knows of an owner that is missing from the status.
 */
static void kept_list_stuck(const struct node *node, struct hf_buf *stuck)
{
    size_t at = 0;

    for (const char *vip; node->n_members < node->n_names && (vip = vip_next_owned(node, &at)) != NULL;)
        if (!kept_has_member_as_owner(node, vip))
            hf_buf_printf(stuck, "%s ", vip);
    for (size_t i = 0; i < node->n_names; i++)
        if (kept_is_stuck(node, node->names[i].id))
            kept_add_from_history(node, node->names[i].id, stuck);
}

static struct hf_error *kept_refusal(const char *vip)
{
    return hf_error_new(
        HF_REFUSED,
        "VIP %s cannot be deleted, renamed or given another lock, because a node that runs it is "
        "in maintenance or offline and would keep the address\nhint: end that node's "
        "maintenance or start it; if it is off, run 'holdfast fence confirm NODE'",
        vip);
}

struct hf_error *kept_vips_check(const struct node *node, const xmlNode *change)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf stuck = {0};
    struct hf_error *error;

    if (quorum_own_lock(node)->configured)
        kept_list_stuck(node, &stuck);
    if (stuck.length == 0)
        return NULL;
    error = access_copy_cib(node, &after);
    if (error != NULL)
        return error;
    invalid = cib_document_change(after, change);
    if (invalid != NULL)
        return NULL; /* The replica refuses it too. */
    for (char *rest = stuck.data; *rest != '\0';) {
        const char *vip = strsep(&rest, " ");

        if (kept_loses_lock(cib_replica_document(node->replica), after, vip))
            return kept_refusal(vip);
    }
    return NULL;
}
