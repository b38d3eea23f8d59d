/* membership.c - the configured nodes, the reachable machines and the group's members. */
#include "daemon/node/base/base.h"

const char *node_id_text(uint32_t id, char text[12])
{
    size_t length = 1;

    /* Every step looks members up by this, and printf() would cost more than the search. */
    for (uint32_t rest = id / 10; rest > 0; rest /= 10)
        length++;
    for (text[length] = '\0'; length > 0; id /= 10)
        text[--length] = (char)('0' + id % 10);
    return text;
}

const char *node_name(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id == id)
            return node->names[i].name;
    return "(unknown node)";
}

uint32_t node_id_by_name(const struct node *node, const char *name)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (strcmp(node->names[i].name, name) == 0)
            return node->names[i].id;
    return 0;
}

bool node_is_configured(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id == id)
            return true;
    return false;
}

bool node_is_heard(const struct node *node, uint32_t id)
{
    for (int i = 0; i < node->machines; i++)
        if (node->heard[i] == id)
            return true;
    return node_is_member(node, id);
}

bool node_is_member(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id == id)
            return true;
    return false;
}

bool node_is_late(const struct node *node, uint32_t id)
{
    for (size_t i = 0; i < node->n_members; i++)
        if (node->members[i].id == id)
            return cib_replica_member_is_late(node->replica, cib_member_make(id, node->members[i].pid),
                                              node->now);
    return false;
}

bool node_left_cleanly(const struct node *node, uint32_t id)
{
    char text[12];
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(id, text));

    return strcmp(hf_xml_get_or(state, "expected", ""), "down") == 0;
}

static bool is_expelled(const struct node *node, cib_member member)
{
    for (size_t i = 0; i < node->n_expelled; i++)
        if (node->expelled[i] == member)
            return true;
    return false;
}

static void drop_expelled(struct node *node)
{
    size_t kept = 0;

    for (size_t i = 0; i < node->n_members; i++)
        if (!is_expelled(node, cib_member_make(node->members[i].id, node->members[i].pid)))
            node->members[kept++] = node->members[i];
    node->n_members = kept;
}

/* A member that was cut off before learning of its expulsion returns as an ordinary member. */
void node_keep_expelled(struct node *node, const cib_member *members, size_t count)
{
    size_t kept = 0;

    for (size_t i = 0; i < node->n_expelled; i++)
        for (size_t k = 0; k < count; k++)
            if (members[k] == node->expelled[i]) {
                node->expelled[kept++] = members[k];
                break;
            }
    node->n_expelled = kept;
    drop_expelled(node);
}

void node_expel(struct node *node, cib_member member)
{
    hf_grow(&node->expelled, &node->expelled_capacity, node->n_expelled + 1, sizeof(*node->expelled));
    node->expelled[node->n_expelled++] = member;
    drop_expelled(node);
}
