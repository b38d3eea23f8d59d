/* kept_nodes.c - keeps clients from changing what the node lease has recorded about the nodes.
 *
 * A parking record is part of the configuration only so that it is on disk.  A rollback, a restore or a
 * loaded file would replace it with an old one, or delete its node.  The other nodes would then start
 * resources that may still be running there. */
#include "daemon/cib/pairs.h"
#include "daemon/node/private.h"
#include "daemon/sched/history.h"

static const xmlNode *kept_nodes_of(const struct cib_document *document)
{
    return hf_xml_child(cib_document_configuration(document), "nodes");
}

static struct cib_pair_place kept_place(const xmlNode *element)
{
    return (struct cib_pair_place){.owner = element,
                                   .owner_id = hf_xml_get(element, "id"),
                                   .kind = CIB_ATTRIBUTES,
                                   .name = HISTORY_PARKED};
}

static const char *kept_record(const xmlNode *element)
{
    const struct cib_pair_place place = kept_place(element);

    return element == NULL ? NULL : hf_xml_get(cib_pair_find(&place), "value");
}

static bool kept_may_run_resources(const struct node *node, const xmlNode *element)
{
    const xmlNode *state =
        cib_document_node_state(cib_replica_document(node->replica), hf_xml_get_or(element, "id", ""));

    return kept_record(element) != NULL || cib_transient(state, HISTORY_LEASE_AWAITED) != NULL;
}

static bool kept_is_concerned(const struct node *node, const char *text, size_t length)
{
    HF_XML_EACH (element, kept_nodes_of(cib_replica_document(node->replica)), "node")
        if (kept_may_run_resources(node, element))
            return true;
    return memmem(text, length, HISTORY_PARKED, strlen(HISTORY_PARKED)) != NULL;
}

/* Appends the operations of a <change>, and frees it. */
static void kept_append(struct hf_buf *operations, char *change)
{
    const char *first = strchr(change, '>') + 1;

    hf_buf_printf(operations, "%.*s", (int)(strrchr(change, '<') - first), first);
    free(change);
}

static void kept_restore_record(const xmlNode *changed, const char *record, struct hf_buf *operations)
{
    struct cib_pair_place place = kept_place(changed);
    HF_CLEANUP(hf_freep) char *set = hf_asprintf(HISTORY_PARKED_SET "%s", place.owner_id);
    const char *found = kept_record(changed);

    if (found == NULL ? record == NULL : record != NULL && strcmp(found, record) == 0)
        return;
    place.new_set = set;
    place.set = found == NULL ? set : NULL;
    kept_append(operations, parking_change(&place, record));
}

/* A loaded file often omits the nodes.  The coordinator would add a member again, but without its record. */
static struct hf_error *kept_restore_node(const struct node *node, const xmlNode *element,
                                          struct hf_buf *operations)
{
    const char *id = hf_xml_get_or(element, "id", ""), *name = hf_xml_get_or(element, "uname", "");
    HF_CLEANUP(hf_freep) char *set = hf_asprintf(HISTORY_PARKED_SET "%s", id);

    if (!node_is_member(node, (uint32_t)strtoul(id, NULL, 10)))
        return hf_error_new(HF_REFUSED,
                            "node %s cannot be removed, because it may still be running resources\n"
                            "hint: to remove it permanently, power it off, then run 'holdfast fence confirm "
                            "%s' and 'holdfast leave %s'; confirming a running node can corrupt data",
                            name, name, name);
    if (kept_record(element) == NULL)
        return NULL;
    hf_buf_printf(operations, "<create into=\"nodes\"><node id=\"%s\" uname=\"", id);
    hf_buf_xml(operations, name);
    hf_buf_printf(operations, "\"><" CIB_ATTRIBUTES " id=\"%s\">", set);
    cib_pair_print(operations, set, HISTORY_PARKED, kept_record(element));
    hf_buf_puts(operations, "</" CIB_ATTRIBUTES "></node></create>");
    return NULL;
}

static struct hf_error *kept_compare(const struct node *node, const xmlNode *after, struct hf_buf *operations)
{
    const xmlNode *before = kept_nodes_of(cib_replica_document(node->replica));
    struct hf_error *error = NULL;

    HF_XML_EACH (element, after, "node")
        kept_restore_record(element,
                            kept_record(hf_xml_child_by_id(before, "node", hf_xml_get_or(element, "id", ""))),
                            operations);
    HF_XML_EACH (element, before, "node")
        if (error == NULL && kept_may_run_resources(node, element) &&
            hf_xml_child_by_id(after, "node", hf_xml_get_or(element, "id", "")) == NULL)
            error = kept_restore_node(node, element, operations);
    return error;
}

struct hf_error *kept_nodes_amend(const struct node *node, const xmlNode *change, char **text)
{
    HF_CLEANUP(cib_document_freep) struct cib_document *after = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf operations = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *invalid = NULL;
    HF_CLEANUP(hf_freep) char *plain = NULL;
    struct hf_error *error;

    if (!kept_is_concerned(node, *text, strlen(*text)))
        return NULL;
    error = access_copy_cib(node, &after);
    if (error != NULL)
        return error;
    invalid = cib_document_change(after, change);
    if (invalid != NULL)
        return NULL; /* The replica refuses it too. */
    error = kept_compare(node, kept_nodes_of(after), &operations);
    if (error != NULL || operations.length == 0)
        return error;
    plain = HF_STEAL(*text);
    *text = hf_asprintf("%.*s%s</change>", (int)(strrchr(plain, '<') - plain), plain, operations.data);
    return NULL;
}
