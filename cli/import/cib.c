/* cib.c - fits another cluster's CIB to the nodes of this cluster.
 *
 * Old and new nodes are never paired by guessing.  With a wrong pair, a fence device would report success
 * after switching off the wrong machine. */
#include <string.h>
#include <strings.h>

#include "cli/import/nodes.h"
#include "cli/import/work.h"
#include "daemon/cib/query.h"
#include "daemon/cib/support.h"
#include "fence/unusable.h"
#include "lib/xml.h"

struct fitting {
    struct import *import;
    xmlNode *configuration;
    const xmlNode *members; /* <nodes> of this cluster, or NULL */
    xmlHashTable *named;    /* the node names that the file refers to, in lower case */
    bool changed;
};

static void look(void *context, const xmlNode *element, const char *text)
{
    struct import *import = context;
    const struct import_item like = {.file = import->root->file,
                                     .line = (int)xmlGetLineNo(element),
                                     .text = hf_arena_strdup(import->arena, (const char *)element->name),
                                     .fate = IMPORT_DONE};

    import_look(import, import_item_add(import->arena, import->root, &like), "%s", text);
}

static void look_at_unsupported(void *context, const struct cib_unsupported_use *use)
{
    look(context, use->element, use->message);
}

static void refuse_remote(void *context, const struct cib_unsupported_use *use)
{
    struct hf_error **error = context;

    if (*error == NULL && use->feature->hosts_resources)
        *error = hf_error_new(HF_REFUSED,
                              "line %ld: %s\nhint: remove it from the file, or stop the resources that run "
                              "there and add --force",
                              xmlGetLineNo(use->element), use->message);
}

static const char *name_of(const xmlNode *node)
{
    return hf_xml_get_or(node, "uname", "");
}

static const xmlNode *find_node(const xmlNode *nodes, const char *attribute, const char *value)
{
    HF_XML_EACH (node, nodes, "node")
        if (strcasecmp(hf_xml_get_or(node, attribute, ""), value) == 0)
            return node;
    return NULL;
}

static const xmlChar *key_of(struct fitting *fitting, const char *name)
{
    char *key = hf_arena_strdup(fitting->import->arena, name);

    for (char *at = key; *at != '\0'; at++)
        *at = (char)(*at >= 'A' && *at <= 'Z' ? *at - 'A' + 'a' : *at);
    return (const xmlChar *)key;
}

static const char *note_name(void *context, const char *name)
{
    struct fitting *fitting = context;

    xmlHashAddEntry(fitting->named, key_of(fitting, name), fitting);
    return NULL;
}

static bool is_named(struct fitting *fitting, const char *name)
{
    return xmlHashLookup(fitting->named, key_of(fitting, name)) != NULL;
}

/* A misspelt name would silently leave a node unmapped. */
static struct hf_error *check_map(struct fitting *fitting, const char *whole)
{
    struct hf_arena *arena = fitting->import->arena;
    const xmlNode *nodes = hf_xml_child(fitting->configuration, "nodes");

    for (const char *map = whole, *from, *to; node_map_next(arena, &map, &from, &to);) {
        if (find_node(nodes, "uname", from) == NULL && !is_named(fitting, from))
            return hf_error_new(HF_REFUSED, "--map-node: %s has no node %s", fitting->import->root->file,
                                from);
        if (hf_xml_child(fitting->members, "node") != NULL &&
            find_node(fitting->members, "uname", to) == NULL)
            return hf_error_new(HF_REFUSED, "--map-node: this cluster has no node %s", to);
        if (find_node(nodes, "uname", to) != NULL && node_map_find(arena, whole, to) == NULL)
            return hf_error_new(HF_REFUSED, "--map-node: %s already has a node %s",
                                fitting->import->root->file, to);
    }
    return NULL;
}

/* Whether the file comes from this cluster, whose other nodes may still be about to join. */
static bool is_own_cluster(const struct fitting *fitting)
{
    HF_XML_EACH (node, hf_xml_child(fitting->configuration, "nodes"), "node")
        if (find_node(fitting->members, "uname", name_of(node)) != NULL)
            return fitting->import->input->node_map == NULL;
    return hf_xml_child(fitting->members, "node") == NULL;
}

static void leave_out(struct fitting *fitting, xmlNode *node, struct hf_buf *missed)
{
    bool used = is_named(fitting, name_of(node)) || hf_xml_child(hf_xml_child(node, NULL), NULL) != NULL;

    look(fitting->import, node,
         hf_arena_printf(fitting->import->arena, "node %s is not in this cluster and is left out%s",
                         name_of(node),
                         used ? "; its attributes, constraints and fencing need --map-node" : ""));
    if (used)
        hf_buf_printf(missed, "%s%s=NODE", missed->length > 0 ? "," : "", name_of(node));
    hf_xml_remove(node);
    fitting->changed = true;
}

/* Members get the ids that corosync gave them here.  missed: a map for the nodes that are left out although
 * the file has settings for them. */
static void fit_nodes(struct fitting *fitting, struct hf_buf *missed)
{
    bool own = is_own_cluster(fitting);

    for (xmlNode *node = hf_xml_child(hf_xml_child(fitting->configuration, "nodes"), "node"), *next;
         node != NULL; node = next) {
        const xmlNode *member = find_node(fitting->members, "uname", name_of(node));
        const xmlNode *holder = find_node(fitting->members, "id", hf_xml_get_or(node, "id", ""));

        next = hf_xml_next(node, "node");
        if (member != NULL && (member != holder || strcmp(name_of(member), name_of(node)) != 0)) {
            hf_xml_set(node, "id", hf_xml_get(member, "id"));
            hf_xml_set(node, "uname", name_of(member));
            fitting->changed = true;
        } else if (member == NULL && (holder != NULL || !own) &&
                   strcmp(hf_xml_get_or(node, "type", ""), "remote") != 0) {
            leave_out(fitting, node, missed);
        }
    }
}

/* The name must be the one in this cluster's corosync.conf. */
static void leave_out_cluster_name(struct fitting *fitting)
{
    CIB_EACH_PAIR (pair, hf_xml_child(fitting->configuration, "crm_config"), CIB_PROPERTIES) {
        if (strcmp(pair.name, "cluster-name") != 0)
            continue;
        hf_xml_remove(pair.element);
        fitting->changed = true;
    }
}

static struct hf_error *refuse_missed(const struct fitting *fitting, const char *missed)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf members = {0};

    HF_XML_EACH (node, fitting->members, "node")
        hf_buf_printf(&members, "%s%s", members.length > 0 ? ", " : "", name_of(node));
    return hf_error_new(HF_REFUSED,
                        "%s has settings for nodes that are not in this cluster (%s)\n"
                        "hint: map the nodes with --map-node %s, or use --force to leave them out",
                        fitting->import->root->file, hf_buf_text(&members), missed);
}

static struct hf_error *fit(struct fitting *fitting, const struct import_policy *policy)
{
    struct import *import = fitting->import;
    const char *map = import->input->node_map;
    HF_CLEANUP(hf_buf_free) struct hf_buf missed = {0};
    struct hf_error *error = NULL;

    if (policy->refuses_remote)
        cib_each_unsupported(fitting->configuration, refuse_remote, &error);
    if (error != NULL)
        return hf_error_wrap(error, "%s", import->root->file);
    cib_each_unsupported(fitting->configuration, look_at_unsupported, import);
    fence_each_unusable(fitting->configuration, look_at_unsupported, import);
    nodes_visit(fitting->configuration, note_name, fitting);
    error = check_map(fitting, map);
    if (error != NULL)
        return error;
    nodes_rename(fitting->configuration, map, look, import);
    fit_nodes(fitting, &missed);
    leave_out_cluster_name(fitting);
    return policy->refuses_unmapped && missed.length > 0 ? refuse_missed(fitting, hf_buf_text(&missed))
                                                         : NULL;
}

struct hf_error *import_cib(const struct import_input *input, const struct import_policy *policy,
                            struct import **import)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error =
        hf_xml_parse(input->own.text, strlen(input->own.text), input->own.file, &document);

    *import = NULL;
    if (error != NULL)
        return error;

    xmlNode *root = xmlDocGetRootElement(document), *configuration = hf_xml_child(root, "configuration");
    struct fitting fitting = {.import = import_begin(input),
                              .configuration = configuration != NULL ? configuration : root,
                              .members = input->members,
                              .named = xmlHashCreate(0),
                              .changed = input->node_map != NULL};

    fitting.import->root->file = hf_arena_strdup(fitting.import->arena, input->own.file);
    error = fit(&fitting, policy);
    xmlHashFree(fitting.named, NULL);
    if (error != NULL) {
        import_free(fitting.import);
        return error;
    }
    /* An unchanged file keeps its text, so that later errors name its own lines. */
    if (fitting.changed) {
        for (xmlNode *state; (state = hf_xml_child(hf_xml_child(root, "status"), NULL)) != NULL;)
            hf_xml_remove(state);
        text = hf_xml_text(root, true);
    }
    *import = import_end(fitting.import);
    hf_buf_puts(&(*import)->resources, text != NULL ? text : input->own.text);
    return NULL;
}
