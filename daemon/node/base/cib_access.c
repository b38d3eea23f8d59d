/* cib_access.c - reads this node's replica of the CIB, and submits events to it. */
#include "daemon/node/base/base.h"

#include "daemon/cib/query.h"

/* An event for the replica that came up while its updates were carried out. */
struct pending_event {
    struct pending_event *next;
    struct cib_event event;
    char bytes[];
};

const xmlNode *node_cib(const struct node *node)
{
    return cib_document_root(cib_replica_document(node->replica));
}

const xmlNode *node_cib_state(const struct node *node, uint32_t id)
{
    char text[12];

    return cib_document_node_state(cib_replica_document(node->replica), node_id_text(id, text));
}

const char *node_property(const struct node *node, const char *name, const char *missing)
{
    const xmlNode *options =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "crm_config");
    const char *value = cib_any_value(options, CIB_PROPERTIES, name);

    return value != NULL ? value : missing;
}

void node_read_properties(struct node *node)
{
    struct node_properties *properties = &node->cached;

    properties->configuration = cib_document_configuration_digest(cib_replica_document(node->replica));
    properties->fencing_enabled = true;
    hf_parse_bool(node_property(node, "stonith-enabled", NULL), &properties->fencing_enabled);
    hf_parse_bool(node_property(node, "fencing-enabled", NULL), &properties->fencing_enabled);
    properties->ignores_quorum = strcmp(node_property(node, "no-quorum-policy", "stop"), "ignore") == 0;
}

bool node_fencing_enabled(const struct node *node)
{
    return node->cached.fencing_enabled;
}

static void replica_step_now(struct node *node, struct cib_event *event)
{
    struct cib_updates updates = {0};

    event->now = node->now;
    cib_replica_step(node->replica, event, &updates);
    if (!cib_digest_equal(node->cached.configuration,
                          cib_document_configuration_digest(cib_replica_document(node->replica))))
        node_read_properties(node);
    for (size_t i = 0; i < updates.count; i++)
        node->on_update(node, &updates.list[i]);
    cib_updates_free(&updates);
}

static void replica_step_later(struct node *node, const struct cib_event *event)
{
    struct pending_event *pending = hf_calloc(1, sizeof(*pending) + event->length);

    pending->event = *event;
    if (event->length > 0)
        memcpy(pending->bytes, event->bytes, event->length);
    pending->event.bytes = pending->bytes;
    *node->waiting_end = pending;
    node->waiting_end = &pending->next;
}

/* Steps the replica.  Events that its updates cause are queued, so that they do not overtake later
 * updates. */
void node_replica_step(struct node *node, struct cib_event *event)
{
    struct pending_event *pending;

    if (node->stepping) {
        replica_step_later(node, event);
        return;
    }
    node->stepping = true;
    replica_step_now(node, event);
    while ((pending = node->waiting) != NULL) {
        node->waiting = pending->next;
        if (node->waiting == NULL)
            node->waiting_end = &node->waiting;
        replica_step_now(node, &pending->event);
        free(pending);
    }
    node->stepping = false;
}

void node_status_update_within(struct node *node, struct hf_buf *update, uint64_t client, int64_t ms)
{
    struct cib_event event = {
        .type = CIB_EVENT_STATUS,
        .bytes = update->data,
        .length = update->length,
        .client = client,
        .lasting = (client & (TICKET_OWN | TICKET_RESULT)) != 0,
        .defer_ms = ms,
    };

    if (update->length > 0)
        node_replica_step(node, &event);
    hf_buf_free(update);
}

void node_status_update(struct node *node, struct hf_buf *update, uint64_t client)
{
    node_status_update_within(node, update, client, 0);
}

void node_change(struct node *node, uint64_t client, const char *change, size_t length, const char *origin)
{
    struct cib_event event = {
        .type = CIB_EVENT_CHANGE,
        .bytes = change,
        .length = length,
        .client = client,
        .origin = origin,
        .user = node->asker == NULL ? "root" : node->asker,
        .time = node->wall,
    };

    measures_begin(&node->measures, client, node->now);
    node_replica_step(node, &event);
}

int64_t node_last_failure(const xmlNode *state, const char *resource)
{
    HF_CLEANUP(hf_freep) char *prefix = hf_asprintf("last-failure-%s#", resource);
    int64_t newest = 0, time;

    CIB_EACH_TRANSIENT (pair, state, prefix)
        if (hf_parse_int64(pair.value, &time) && time > newest)
            newest = time;
    return newest;
}
