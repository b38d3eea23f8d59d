/* parking.c - records the exclusive resources that this node keeps even without its lease
 * (doc/node-lease.md).
 *
 * The record is the node attribute HISTORY_PARKED in the configuration, so it is on the disks of the members
 * and on the lock servers.  A resource leaves the protection of the lease only after the record that names it
 * is committed, and it leaves the record only after the lease protects it again. */
#include "daemon/node/local/private.h"

#include "daemon/cib/pairs.h"

enum { RETRY_MS = 2000, FAREWELL_LIMIT_MS = 5000 };

struct parking {
    struct id_set planned;           /* by the coordinator's last plan */
    struct id_set strays;            /* units that someone else has started, which no plan shows */
    struct id_set wanted;            /* both together */
    struct id_set recorded;          /* in the local CIB */
    struct id_set committed;         /* what was recorded when the record was last known to be durable */
    struct cib_digest configuration; /* from which recorded was read */
    bool is_writing;
    uint64_t doubtful;  /* the generation in which a write has had no good answer yet, or 0 */
    int64_t retry_at;   /* ms */
    int64_t give_up_at; /* ms: a farewell waits for the record until then; 0: none waits */
};

struct parking *parking_new(void)
{
    return hf_calloc(1, sizeof(struct parking));
}

void parking_free(struct parking *parking)
{
    id_set_clear(&parking->planned);
    id_set_clear(&parking->strays);
    id_set_clear(&parking->wanted);
    id_set_clear(&parking->recorded);
    id_set_clear(&parking->committed);
    free(parking);
}

/* --- the record --- */

static struct cib_pair_place parking_place(const struct node *node, const char *id)
{
    const xmlNode *nodes =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "nodes");

    return (struct cib_pair_place){.owner = hf_xml_child_by_id(nodes, "node", id),
                                   .owner_id = id,
                                   .kind = CIB_ATTRIBUTES,
                                   .name = HISTORY_PARKED};
}

const char *parking_record_of(const struct node *node, uint32_t id)
{
    char text[12];
    const struct cib_pair_place place = parking_place(node, node_id_text(id, text));

    return place.owner == NULL ? NULL : hf_xml_get(cib_pair_find(&place), "value");
}

char *parking_change(const struct cib_pair_place *place, const char *ids)
{
    const xmlNode *set = hf_xml_child_by_id(place->owner, CIB_ATTRIBUTES, place->new_set);

    if (ids == NULL && set != NULL && hf_xml_next(hf_xml_child(set, NULL), NULL) == NULL)
        return hf_asprintf("<change origin=\"" CIB_ORIGIN_MEMBERS "\"><delete id=\"%s\"/></change>",
                           place->new_set);
    return cib_pair_change(place, ids, CIB_ORIGIN_MEMBERS);
}

bool parking_write_record(struct node *node, uint32_t id, const char *ids, uint64_t client)
{
    char text[12];
    struct cib_pair_place place = parking_place(node, node_id_text(id, text));
    HF_CLEANUP(hf_freep) char *set = hf_asprintf(HISTORY_PARKED_SET "%s", text);
    HF_CLEANUP(hf_freep) char *change = NULL;

    if (place.owner == NULL)
        return false;
    place.new_set = set;
    if (parking_record_of(node, id) == NULL)
        place.set = set;
    change = parking_change(&place, *ids == '\0' ? NULL : ids);
    if (change != NULL)
        node_change(node, client, change, strlen(change), CIB_ORIGIN_MEMBERS);
    return change != NULL;
}

/* --- this node --- */

void parking_wanted(struct node *node, const char *planned, const char *strays)
{
    struct parking *parking = node->local->parking;
    bool has_changed = id_set_assign(&parking->planned, planned);

    if (!id_set_assign(&parking->strays, strays) && !has_changed)
        return;
    id_set_assign(&parking->wanted, planned);
    id_set_add_all(&parking->wanted, &parking->strays);
    own_lease_stir(node);
}

bool parking_has(const struct node *node, const char *resource)
{
    const struct parking *parking = node->local->parking;

    return id_set_has(&parking->wanted, resource) && id_set_has(&parking->recorded, resource) &&
           id_set_has(&parking->committed, resource);
}

static bool parking_is_due(const struct node *node)
{
    const struct parking *parking = node->local->parking;
    bool is_known = own_lease_governs(node) || !own_lease_takes_part(node);

    return is_known && cib_replica_open(node->replica) && !quorum_is_blind(node) &&
           (strcmp(id_set_text(&parking->wanted), id_set_text(&parking->recorded)) != 0 ||
            (parking->doubtful != 0 && *id_set_text(&parking->wanted) != '\0'));
}

void parking_written(struct node *node, bool acknowledged)
{
    struct parking *parking = node->local->parking;

    parking->is_writing = false;
    if (acknowledged)
        parking->doubtful = 0;
    else
        parking->retry_at = node->now + RETRY_MS;
}

void parking_read(struct node *node)
{
    struct parking *parking = node->local->parking;
    struct cib_digest configuration = cib_document_configuration_digest(cib_replica_document(node->replica));

    if (!cib_digest_equal(configuration, parking->configuration) &&
        id_set_assign(&parking->recorded, parking_record_of(node, node->self)))
        own_lease_stir(node);
    parking->configuration = configuration;
    if (!cib_replica_open(node->replica) || parking->is_writing)
        return;
    if (parking->doubtful != cib_replica_generation(node->replica))
        parking->doubtful = 0;
    if (parking->doubtful == 0 && id_set_assign(&parking->committed, id_set_text(&parking->recorded)))
        own_lease_stir(node);
}

void parking_settle(struct node *node)
{
    struct parking *parking = node->local->parking;

    if (parking->is_writing || parking->retry_at > node->now || node->farewell || !parking_is_due(node))
        return;
    if (!id_set_includes(&parking->wanted, &parking->recorded) && !own_lease_protects_all(node))
        return;
    /* The other nodes may apply a removal that this node never sees. */
    id_set_intersect(&parking->committed, &parking->wanted);
    parking->is_writing = true;
    parking->doubtful = cib_replica_generation(node->replica);
    if (!parking_write_record(node, node->self, id_set_text(&parking->wanted), TICKET_OWN | OWN_PARKING))
        parking_written(node, false);
}

bool parking_delays_farewell(struct node *node)
{
    struct parking *parking = node->local->parking;

    if (parking->give_up_at == 0)
        parking->give_up_at = node->now + FAREWELL_LIMIT_MS;
    return parking->give_up_at > node->now &&
           (parking->is_writing || parking_is_due(node) || own_lease_awaits_release(node));
}

int64_t parking_deadline(const struct node *node)
{
    const struct parking *parking = node->local->parking;
    int64_t deadline = parking->retry_at > node->now ? parking->retry_at : INT64_MAX;

    return parking->give_up_at > node->now && parking->give_up_at < deadline ? parking->give_up_at : deadline;
}
