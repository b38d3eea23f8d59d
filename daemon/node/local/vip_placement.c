/* vip_placement.c - ends the placement of a VIP on this node, which coordinator/vip_move.c began. */
#include "daemon/node/local/private.h"

#include "daemon/cib/query.h"

enum { ARRIVE_MS = 60000 };

/* A placement on this node. */
struct placed {
    char *resource;
    char *value;   /* of the attribute; each move has a new value */
    bool used;     /* the VIP arrived or timed out; remove the placement when the VIP is not here */
    bool is_void;  /* a tracked item has failed since; remove the placement in any case */
    int64_t until; /* ms: the deadline for its arrival; 0: none */
};

struct placements {
    struct placed *list;
    size_t n, capacity;
    bool looked; /* the placements from before this daemon started have been read */
};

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
    struct placed *placed = ensure(node->local->placements, resource);

    if (placed->value == NULL || strcmp(placed->value, value) != 0) {
        free(placed->value);
        placed->value = hf_strdup(value);
        placed->used = !node->local->placements->looked;
        placed->is_void = false;
        placed->until = node->now + ARRIVE_MS;
    }
    if (placed->is_void)
        return true;
    if (!vip_is_promoted(node, resource))
        return placed->used;
    placed->used = true;
    return false;
}

void vip_placement_end(struct node *node, const char *resource)
{
    struct placements *placements = node->local->placements;

    for (size_t i = 0; i < placements->n; i++)
        if (strcmp(placements->list[i].resource, resource) == 0)
            placements->list[i].is_void = true;
}

bool vip_placement_due(struct node *node)
{
    bool due = false;

    for (size_t i = 0; i < node->local->placements->n; i++) {
        struct placed *placed = &node->local->placements->list[i];

        if (placed->until == 0 || placed->until > node->now)
            continue;
        placed->until = 0;
        placed->used = due = true;
    }
    return due;
}

void vip_placement_run(struct node *node)
{
    const xmlNode *state;
    struct hf_buf update = {0};
    char id[12];

    state = cib_document_node_state(cib_replica_document(node->replica), node_id_text(node->self, id));
    CIB_EACH_TRANSIENT (pair, state, HISTORY_PLACED)
        if (is_over(node, pair.suffix, pair.value))
            cib_status_set_attribute(&update, id, pair.name, NULL);
    node->local->placements->looked = true;
    node_status_update(node, &update, 0);
}

/* The daemon may have been alone when it first looked. */
void vip_placement_replaced(struct node *node)
{
    node->local->placements->looked = false;
}

int64_t vip_placement_deadline(const struct node *node)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < node->local->placements->n; i++) {
        int64_t until = node->local->placements->list[i].until;

        if (until != 0 && until < deadline)
            deadline = until;
    }
    return deadline;
}

void vip_placement_init(struct node *node)
{
    node->local->placements = hf_calloc(1, sizeof(*node->local->placements));
}

void vip_placement_free(struct node *node)
{
    for (size_t i = 0; i < node->local->placements->n; i++) {
        free(node->local->placements->list[i].resource);
        free(node->local->placements->list[i].value);
    }
    free(node->local->placements->list);
    free(node->local->placements);
}
