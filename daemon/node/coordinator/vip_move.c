/* vip_move.c - `resource move` for a VIP, which hands over the promoted role without leaving a constraint.
 *
 * The coordinator sets the transient attribute HISTORY_PLACED on the target node.  The scheduler treats it
 * like a location constraint, and moves the VIP with its colocated resources.  The target node removes the
 * attribute once the VIP has left again for any reason, or has not arrived in time (local/vip_placement.c).
 * It also does so when a tracked item with a weight fails there.  Until then the VIP stays, even if the
 * scores prefer another node.
 *
 * A coordinator of an earlier version does not answer, and the client falls back on a constraint. */
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"
#include "daemon/sched/history.h"
#include "proto/guard/track.h"

static const char *attribute_of(const struct node *node, const char *id, const char *prefix,
                                const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", prefix, resource);
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), id);

    return cib_transient(state, name);
}

static struct hf_error *refuse(struct node *node, uint32_t to, const char *resource)
{
    char id[12];
    const char *unfit = attribute_of(node, node_id_text(to, id), HISTORY_UNFIT, resource);
    const xmlNode *vip = cib_document_find(cib_replica_document(node->replica), resource);
    HF_CLEANUP(hf_freep) char *fault = NULL;

    if (!node_is_member(node, to))
        return hf_error_new(HF_REFUSED, "node '%s' is not a member of the cluster now", node_name(node, to));
    if (unfit == NULL)
        return NULL;
    unfit += strcspn(unfit, " ");
    fault = track_explain_fault(unfit + strspn(unfit, " "), cib_parameter(vip, "track_script"),
                                cib_parameter(vip, "track_check"));
    return hf_error_new(HF_REFUSED, "%s cannot serve %s now: %s", node_name(node, to), resource, fault);
}

/* Sets the placement on one node and removes it from all others. */
static void place(const struct node *node, const char *resource, uint32_t at, uint64_t number,
                  struct hf_buf *update)
{
    const xmlNode *status = cib_document_status(cib_replica_document(node->replica));
    HF_CLEANUP(hf_freep) char *name = hf_asprintf(HISTORY_PLACED "%s", resource);
    HF_CLEANUP(hf_freep) char *value = hf_asprintf("%" PRId64 ".%" PRIu64, node->wall, number);
    char id[12];

    node_id_text(at, id);
    HF_XML_EACH (state, status, "node_state") {
        const char *other = hf_xml_get_or(state, "id", "");

        if (strcmp(other, id) != 0 && attribute_of(node, other, HISTORY_PLACED, resource) != NULL)
            cib_status_set_attribute(update, other, name, NULL);
    }
    if (at != 0)
        cib_status_set_attribute(update, id, name, value);
}

void vip_move_asked(struct node *node, uint32_t from, const struct node_message *message)
{
    struct node_message answer = {.kind = NODE_MESSAGE_SETTLED, .to = from, .ticket = message->ticket};
    uint32_t to = message->key[0] == '\0' ? 0 : node_id_by_name(node, message->key);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct hf_buf update = {0};

    if (node->controller == NULL)
        return;
    if (message->key[0] != '\0')
        error = refuse(node, to, message->text);
    if (error == NULL) {
        place(node, message->text, to, message->ticket, &update);
        node_status_update(node, &update, 0);
    } else {
        answer.rc = HF_REFUSED;
    }
    answer.text = (char *)hf_error_text(error);
    node_send(node, &answer);
}
