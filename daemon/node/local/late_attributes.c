/* late_attributes.c - preserves changes to this node's transient attributes that arrive while it joins.
 *
 * The state that a node publishes includes the attributes that it had before it was lost.  It would undo a
 * deletion that precedes it, and any change that overtakes it. */
#include "daemon/node/local/private.h"

bool late_attributes_are_possible(const struct node *node)
{
    return !node->local->executor.published || !node->local->executor.known;
}

/* Repeating a change could undo a newer one if an agent or a daemon sets the attribute.  Those set their
 * attributes again anyway. */
static bool late_attribute_is_mode(const char *name)
{
    return strcmp(name, "standby") == 0 || strcmp(name, "maintenance") == 0;
}

static void late_attribute_note(void *context, const struct cib_status_seen *seen)
{
    struct node *node = context;
    struct executor *executor = &node->local->executor;
    const char *value;
    char id[12];

    if (seen->kind != CIB_STATUS_ATTRIBUTE || strcmp(seen->node_id, node_id_text(node->self, id)) != 0)
        return;
    value = cib_document_attribute(cib_replica_document(node->replica), id, seen->name);
    if (value == NULL)
        executor_forget_attribute(node, seen->name);
    if (executor->published && late_attribute_is_mode(seen->name))
        cib_status_set_attribute(&executor->overtaken, id, seen->name, value);
}

void late_attributes_note(struct node *node, const struct hf_buf *update)
{
    cib_status_update_each(update->data, update->length, late_attribute_note, node);
}

void late_attributes_repeat(struct node *node)
{
    struct hf_buf update = node->local->executor.overtaken;

    node->local->executor.overtaken = (struct hf_buf){0};
    if (update.length > 0)
        node_status_update(node, &update, 0);
}
