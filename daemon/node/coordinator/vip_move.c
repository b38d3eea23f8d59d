/* vip_move.c - `resource move` for a VIP, which hands over the promoted role without leaving a constraint.
 *
 * The coordinator sets the transient attribute HISTORY_PLACED on the target node.  The scheduler treats it
 * like a location constraint, and moves the VIP with its colocated resources.  The target node removes the
 * attribute once the VIP has left again for any reason, or has not arrived within ARRIVE_MS.  Until then the
 * VIP stays, even if the scores prefer another node.
 *
 * A coordinator of an earlier version does not answer, and the client falls back on a constraint. */
#include "daemon/node/private.h"
#include "daemon/sched/history.h"

enum { ARRIVE_MS = 60000 };

/* A placement on this node. */
struct placed {
    char *resource;
    char *value;   /* of the attribute; each move has a new value */
    bool used;     /* the VIP arrived or timed out; remove the placement when the VIP is not here */
    int64_t until; /* ms: the deadline for its arrival; 0: none */
};

struct placements {
    struct placed *list;
    size_t n, capacity;
    bool looked; /* the placements from before this daemon started have been read */
};

/* --- the coordinator --- */

static const char *attribute_of(const struct node *node, const char *id, const char *prefix,
                                const char *resource)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s", prefix, resource);
    const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), id);

    return hf_xml_get(executor_attribute(hf_xml_child(state, "transient_attributes"), name), "value");
}

static struct hf_error *refuse(struct node *node, uint32_t to, const char *resource)
{
    char id[12];
    const char *unfit = attribute_of(node, node_id_text(to, id), HISTORY_UNFIT, resource);

    if (!node_is_member(node, to))
        return hf_error_new(HF_REFUSED, "node '%s' is not a member of the cluster now", node_name(node, to));
    if (unfit != NULL)
        return hf_error_new(HF_REFUSED, "%s cannot serve %s now:%s", node_name(node, to), resource,
                            unfit + strcspn(unfit, " "));
    return NULL;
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

/* --- the target node --- */

static struct placed *ensure(struct placements *placements, const char *resource)
{
    for (size_t i = 0; i < placements->n; i++)
        if (strcmp(placements->list[i].resource, resource) == 0)
            return &placements->list[i];
    hf_grow(&placements->list, &placements->capacity, placements->n + 1, sizeof(*placements->list));
    placements->list[placements->n] = (struct placed){.resource = hf_strdup(resource)};
    return &placements->list[placements->n++];
}

/* Whether the placement can be removed.  One inherited from an earlier daemon may be for a VIP that has
 * left. */
static bool is_over(struct node *node, const char *resource, const char *value)
{
    struct placed *placed = ensure(node->placements, resource);

    if (placed->value == NULL || strcmp(placed->value, value) != 0) {
        free(placed->value);
        placed->value = hf_strdup(value);
        placed->used = !node->placements->looked;
        placed->until = node->now + ARRIVE_MS;
    }
    if (!vip_is_promoted(node, resource))
        return placed->used;
    placed->used = true;
    return false;
}

bool vip_move_due(struct node *node)
{
    bool due = false;

    for (size_t i = 0; i < node->placements->n; i++) {
        struct placed *placed = &node->placements->list[i];

        if (placed->until == 0 || placed->until > node->now)
            continue;
        placed->until = 0;
        placed->used = due = true;
    }
    return due;
}

void vip_move_run(struct node *node)
{
    const xmlNode *state;
    struct hf_buf update = {0};
    char id[12];

    state = cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));
    HF_XML_EACH (set, hf_xml_child(state, "transient_attributes"), "instance_attributes") {
        HF_XML_EACH (pair, set, "nvpair") {
            const char *name = hf_xml_get_or(pair, "name", "");
            size_t length = strlen(HISTORY_PLACED);

            if (strncmp(name, HISTORY_PLACED, length) == 0 &&
                is_over(node, name + length, hf_xml_get_or(pair, "value", "")))
                cib_status_set_attribute(&update, id, name, NULL);
        }
    }
    node->placements->looked = true;
    node_status_update(node, &update, 0);
}

int64_t vip_move_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < node->placements->n; i++) {
        int64_t until = node->placements->list[i].until;

        if (until != 0 && until < deadline)
            deadline = until;
    }
    return deadline;
}

void vip_move_init(struct node *node)
{
    node->placements = hf_calloc(1, sizeof(*node->placements));
}

void vip_move_free(struct node *node)
{
    for (size_t i = 0; i < node->placements->n; i++) {
        free(node->placements->list[i].resource);
        free(node->placements->list[i].value);
    }
    free(node->placements->list);
    free(node->placements);
}
