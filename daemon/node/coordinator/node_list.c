/* node_list.c - the coordinator keeps <nodes> complete. */
#include "daemon/cib/pairs.h"
#include "daemon/cib/query.h"
#include "daemon/node/coordinator/private.h"
#include "daemon/node/coordinator/rename.h"

enum { NODES_RETRY_MS = 2000 };

/* A loaded configuration may omit nodes.  An omitted node would count as gone, and its resources would be
 * started elsewhere.  So every node that is present, or may still run something, must be configured. */
static bool must_be_configured(const struct node *node, uint32_t id)
{
    char text[12];
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), node_id_text(id, text));

    return node_is_member(node, id) || strcmp(hf_xml_get_or(state, "in_ccm", ""), "true") == 0 ||
           (state != NULL && node_fencing_enabled(node) && !node_left_cleanly(node, id));
}

bool node_list_is_incomplete(const struct node *node)
{
    const xmlNode *nodes =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "nodes");
    char id[12];

    for (size_t i = 0; i < node->n_names; i++)
        if (hf_xml_child_by_id(nodes, "node", node_id_text(node->names[i].id, id)) == NULL &&
            must_be_configured(node, node->names[i].id))
            return true;
    return false;
}

static void put_property(struct hf_buf *change, const xmlNode *set, const char *name, const char *value)
{
    if (cib_pair_in(set, name) == NULL)
        cib_pair_print(change, "cib-bootstrap-options", name, value);
}

static void put_properties(struct node *node, const xmlNode *configuration, struct hf_buf *change)
{
    const xmlNode *set = hf_xml_child_by_id(hf_xml_child(configuration, "crm_config"), "cluster_property_set",
                                            "cib-bootstrap-options");
    struct hf_buf pairs = {0};

    if (set == NULL) {
        put_property(&pairs, set, "cluster-infrastructure", "corosync");
        put_property(&pairs, set, "cluster-name", node->cluster == NULL ? "" : node->cluster);
        hf_buf_printf(change,
                      "<create into=\"crm_config\"><cluster_property_set id=\"cib-bootstrap-options\">%s"
                      "</cluster_property_set></create>",
                      hf_buf_text(&pairs));
    }
    hf_buf_free(&pairs);
}

static void log_renamed(void *context, const char *from, const char *to)
{
    node_log(
        context, LOG_NOTICE,
        "renamed node %s to %s to match corosync.conf; pcmk_host_list and pcmk_host_map of fence devices are "
        "unchanged",
        from, to);
}

/* A node that runs publishes its state under the name that it knew at its start. */
static void rename_states(struct node *node)
{
    struct hf_buf update = {0};
    char id[12];

    for (size_t i = 0; i < node->n_names; i++) {
        const char *text = node_id_text(node->names[i].id, id);
        const xmlNode *state = cib_document_node_state(cib_replica_document(node->replica), text);

        if (state != NULL && strcmp(hf_xml_get_or(state, "uname", ""), node->names[i].name) != 0)
            cib_status_set_node(&update, text, "uname", node->names[i].name);
    }
    node_status_update(node, &update, 0);
}

static bool is_former_state(const struct node *node, const xmlNode *state)
{
    const xmlNode *nodes =
        hf_xml_child(cib_document_configuration(cib_replica_document(node->replica)), "nodes");
    const char *id = hf_xml_get_or(state, "id", "");
    bool has_successor = false;
    int64_t number;

    if (!hf_parse_int64(id, &number) || node_is_member(node, (uint32_t)number))
        return false;
    for (size_t i = 0; i < node->n_names; i++) {
        if (node->names[i].id == number)
            return false;
        has_successor |= strcmp(hf_xml_get_or(state, "uname", ""), node->names[i].name) == 0;
    }
    return has_successor && hf_xml_child_by_id(nodes, "node", id) == NULL;
}

/* States are also looked up by name, so the old one would hide what runs on the new node. */
void node_list_drop_former_states(const struct node *node, struct hf_buf *update)
{
    HF_XML_EACH (state, cib_document_status(cib_replica_document(node->replica)), "node_state")
        if (is_former_state(node, state))
            cib_status_remove_node(update, hf_xml_get(state, "id"));
}

/* Adds corosync's nodes to the configuration, even if they have never joined, so that constraints can name
 * them. */
void node_list_write(struct node *node)
{
    const xmlNode *configuration = cib_document_configuration(cib_replica_document(node->replica));
    const xmlNode *nodes = hf_xml_child(configuration, "nodes");
    struct hf_buf change = {0};
    char id[12];
    size_t head;

    if (version_bans_are_due(node))
        node->controller->nodes_written = false;
    if (node->controller->nodes_written || node->controller->nodes_retry > node->now ||
        !cib_replica_open(node->replica))
        return;
    hf_buf_puts(&change, "<change origin=\"members\">");
    head = change.length;
    put_properties(node, configuration, &change);
    for (size_t i = 0; i < node->n_names; i++) {
        const char *text = node_id_text(node->names[i].id, id);

        if (hf_xml_child_by_id(nodes, "node", text) != NULL)
            continue;
        hf_buf_printf(&change, "<create into=\"nodes\"><node id=\"%s\" uname=\"", text);
        hf_buf_xml(&change, node->names[i].name);
        hf_buf_puts(&change, "\"/></create>");
    }
    rename_change(configuration, node->names, node->n_names, &change, log_renamed, node);
    version_bans_put(node, &change);
    node->controller->nodes_written = true;
    if (change.length > head) {
        hf_buf_puts(&change, "</change>");
        node_change(node, TICKET_OWN | OWN_NODES, hf_buf_text(&change), change.length, CIB_ORIGIN_MEMBERS);
    }
    hf_buf_free(&change);
    rename_states(node);
}

void controller_names(struct node *node)
{
    if (node->controller != NULL)
        node->controller->nodes_written = false;
}

void controller_nodes_refused(struct node *node)
{
    if (node->controller == NULL)
        return;
    node->controller->nodes_written = false;
    node->controller->nodes_retry = node->now + NODES_RETRY_MS;
}
