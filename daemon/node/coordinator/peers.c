/* peers.c - the other nodes that may be running resources: former members that were not seen to leave
 * cleanly.
 *
 * The CIB's status is lost when the last daemon exits, so this list is kept on disk.  It lets a new daemon
 * distinguish a machine whose daemon died from one that left or never joined.  These look the same to
 * corosync (lost_machines.c).
 *
 * A second list has the nodes that relied on the node lease when they or this node left cleanly.  This node
 * has not seen them fail, so their locks and parking records show what they may be running.
 *
 * A third list has the other node of a pair, if it claimed the node lease when it was last seen.  It cannot
 * withdraw that claim without quorum, and the lock servers' copy shows whether it has had quorum since.  A
 * node is also listed once the timed wait for it has ended. */
#include "daemon/node/coordinator/private.h"

#include "daemon/cib/query.h"
#include "daemon/node/base/modes.h"
#include "daemon/sched/history.h"

/* These are not valid resource names. */
#define PEERS_RECORD "#peers"
#define LEASED_RECORD "#leased-peers"
#define CLAIMS_RECORD "#claims"
enum { PEERS_VERSION = 128 }; /* differs from the record versions of start_records.c */

void peers_load(struct node *node, const struct node_kept *kept, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(kept[i].resource, PEERS_RECORD) == 0)
            hf_buf_add(&node->coordinator->peers, kept[i].bytes, kept[i].length);
        else if (strcmp(kept[i].resource, LEASED_RECORD) == 0)
            hf_buf_add(&node->coordinator->leased_peers, kept[i].bytes, kept[i].length);
        else if (strcmp(kept[i].resource, CLAIMS_RECORD) == 0)
            hf_buf_add(&node->coordinator->claims, kept[i].bytes, kept[i].length);
    }
}

static bool peers_record_has(const struct hf_buf *record, uint32_t id)
{
    struct hf_reader in = hf_reader(record->data, record->length);

    if (hf_get_u8(&in) != PEERS_VERSION)
        return false;
    while (in.left >= sizeof(id))
        if (hf_get_u32(&in) == id)
            return true;
    return false;
}

bool peers_has(const struct node *node, uint32_t id)
{
    return peers_record_has(&node->coordinator->peers, id);
}

bool peers_parted_under_lease(const struct node *node, uint32_t id)
{
    return peers_record_has(&node->coordinator->leased_peers, id);
}

/* With more nodes, the others could have seen a withdrawal while this node was away. */
bool peers_claim_stands(const struct node *node, uint32_t id)
{
    return node->n_names == 2 && !copies_others_decided(node) &&
           peers_record_has(&node->coordinator->claims, id);
}

/* A new mark may be on its way while the status still shows the end of an earlier wait. */
static bool peers_was_awaited(const struct node *node, uint32_t id)
{
    const char *mark = cib_transient(node_cib_state(node, id), HISTORY_LOST);

    return mark != NULL && strcmp(mark, HISTORY_LOST_OVER) == 0 && cib_replica_quorate(node->replica) &&
           node->controller != NULL && !node->controller->marking && !copies_others_decided(node);
}

static bool peers_claims(const struct node *node, uint32_t id)
{
    if (!node_is_member(node, id))
        return peers_claim_stands(node, id) || (node->n_names == 2 && peers_was_awaited(node, id));
    return node->n_names == 2 && hf_xml_get(node_cib_state(node, id), NODE_LEASE_HOLD) != NULL;
}

static bool peers_may_run(const struct node *node, uint32_t id)
{
    const struct cib_document *cib = cib_replica_document(node->replica);
    char text[12];
    const xmlNode *state = cib_document_node_state(cib, node_id_text(id, text));

    if (node_left_cleanly(node, id))
        return cib_transient(state, NODE_LEFT_ALONE) != NULL;
    /* The whole cluster is stopped: this node will not see the last of the others leave. */
    if (node->farewell && node_is_member(node, id) && cib_transient(state, "shutdown") != NULL)
        return modes_in_maintenance(node, id);
    return strcmp(hf_xml_get_or(state, "join", ""), "member") == 0 || lost_is_unattended(state) ||
           peers_has(node, id);
}

static bool peers_parts_under_lease(const struct node *node, uint32_t id)
{
    const xmlNode *state = node_cib_state(node, id);
    bool claims = hf_xml_get(state, NODE_LEASE_HOLD) != NULL;

    if (node_left_cleanly(node, id))
        return claims;
    if (node_is_member(node, id))
        return claims && node->farewell;
    return strcmp(hf_xml_get_or(state, "join", ""), "member") != 0 && peers_parted_under_lease(node, id);
}

static void peers_keep(struct node *node, const char *name, struct hf_buf *kept,
                       bool (*is_listed)(const struct node *node, uint32_t id))
{
    HF_CLEANUP(hf_buf_free) struct hf_buf record = {0};
    struct node_effect *effect;

    hf_put_u8(&record, PEERS_VERSION);
    for (size_t i = 0; i < node->n_names; i++)
        if (node->names[i].id != node->self && is_listed(node, node->names[i].id))
            hf_put_u32(&record, node->names[i].id);
    if (kept->length == 0
            ? record.length == 1
            : record.length == kept->length && memcmp(record.data, kept->data, record.length) == 0)
        return;
    hf_buf_free(kept);
    hf_buf_add(kept, record.data, record.length);
    effect = node_effect_add(node, NODE_KEEP);
    effect->resource = hf_strdup(name);
    effect->length = record.length;
    effect->bytes = hf_buf_take(&record);
}

void peers_status_applied(struct node *node)
{
    if (node->n_names == 0)
        return;
    peers_keep(node, PEERS_RECORD, &node->coordinator->peers, peers_may_run);
    peers_keep(node, LEASED_RECORD, &node->coordinator->leased_peers, peers_parts_under_lease);
    peers_keep(node, CLAIMS_RECORD, &node->coordinator->claims, peers_claims);
}
