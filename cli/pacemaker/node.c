/* node.c - crm_node, which shows the names and membership of nodes, and removes a node; see compat.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/pacemaker/arguments.h"
#include "cli/pacemaker/compat.h"

struct node_request {
    int command;
    const char *subject; /* the value of --name-for-id or --remove */
    bool force;
};

/* --- lists --- */

struct known_node {
    const char *id, *name;
    bool member;
};

static int by_name(const void *one, const void *other)
{
    return strverscmp(((const struct known_node *)one)->name, ((const struct known_node *)other)->name);
}

static void print_node(const struct compat *compat, const struct known_node *node, bool name_only)
{
    const char *state = node->member ? "member" : "lost";

    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(hf_xml_ensure(compat->result, "nodes"), "node");

        hf_xml_set(xml, "id", node->id);
        hf_xml_set(xml, "name", node->name);
        hf_xml_set(xml, "state", state);
    } else if (name_only) {
        printf("%s ", node->name);
    } else {
        printf("%s %s %s\n", node->id, node->name, state);
    }
}

/* Prints the members, and the other nodes in `configured` unless that is NULL. */
static int print_nodes(const struct compat *compat, xmlNode *self, xmlNode *configured)
{
    size_t most = xmlChildElementCount(self) + xmlChildElementCount(configured), count = 0;
    HF_CLEANUP(hf_freep) struct known_node *nodes = hf_calloc(most + 1, sizeof(*nodes));

    HF_XML_EACH (member, self, "member")
        nodes[count++] =
            (struct known_node){hf_xml_get_or(member, "id", ""), hf_xml_get_or(member, "name", ""), true};
    HF_XML_EACH (node, configured, "node")
        if (hf_xml_child_by_id(self, "member", hf_xml_get_or(node, "id", "")) == NULL)
            nodes[count++] =
                (struct known_node){hf_xml_get_or(node, "id", ""), hf_xml_get_or(node, "uname", ""), false};
    qsort(nodes, count, sizeof(*nodes), by_name);
    for (size_t i = 0; i < count; i++)
        print_node(compat, &nodes[i], configured == NULL);
    if (configured == NULL && compat->result == NULL)
        putchar('\n');
    return COMPAT_OK;
}

/* --- one node --- */

/* Prints the name, or the id if name is NULL. */
static int print_identity(const struct compat *compat, const char *id, const char *name)
{
    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "node-info");

        hf_xml_set(xml, "nodeid", id);
        hf_xml_set(xml, "uname", name);
    } else {
        puts(name != NULL ? name : id);
    }
    return COMPAT_OK;
}

static int print_quorum(const struct compat *compat, const char *quorate)
{
    if (compat->result != NULL)
        hf_xml_set(hf_xml_add(compat->result, "cluster-info"), "quorum", quorate);
    else
        printf("%d\n", strcmp(quorate, "true") == 0);
    return COMPAT_OK;
}

static int remove_node(struct compat *compat, const xmlNode *self, const xmlNode *node)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf change = {0};
    const char *id = hf_xml_get_or(node, "id", "");
    struct hf_error *error;

    if (hf_xml_child_by_id(self, "member", id) != NULL)
        return compat_fail(compat, COMPAT_UNSAFE,
                           "node '%s' is still a cluster member\nhint: stop holdfastd on that node first",
                           hf_xml_get_or(node, "uname", id));
    hf_buf_puts(&change, "<change origin=\"crm_node\"><delete id=\"");
    hf_buf_xml(&change, id);
    hf_buf_puts(&change, "\"/></change>");
    error = compat_call(compat, hf_buf_text(&change), NULL);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

/* Runs the commands that also concern nodes that are not members. */
static int answer_from_cib(struct compat *compat, xmlNode *self, const struct node_request *request)
{
    xmlNode *root, *node;
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return compat_fail_error(compat, error);
    if (request->command == 'l')
        return print_nodes(compat, self, cib_section(root, "nodes"));
    node = hf_xml_child_by_id(cib_section(root, "nodes"), "node", request->subject);
    if (request->command == 'R') {
        node = node != NULL ? node : cib_node(root, request->subject);
        return node == NULL ? COMPAT_OK : remove_node(compat, self, node);
    }
    if (node == NULL)
        return compat_fail(compat, COMPAT_NO_HOST, "no node has the id %s", request->subject);
    return print_identity(compat, request->subject, hf_xml_get_or(node, "uname", ""));
}

static int answer(struct compat *compat, xmlNode *self, const struct node_request *request)
{
    switch (request->command) {
    case 'n':
        return print_identity(compat, hf_xml_get_or(self, "id", ""), hf_xml_get_or(self, "name", ""));
    case 'i':
        return print_identity(compat, hf_xml_get_or(self, "id", ""), NULL);
    case 'q':
        return print_quorum(compat, hf_xml_get_or(self, "quorate", "false"));
    case 'p':
        return print_nodes(compat, self, NULL);
    default:
        return answer_from_cib(compat, self, request);
    }
}

static int take_option(struct compat *compat, void *context, int option)
{
    struct node_request *request = context;

    request->force = request->force || option == 'f';
    if (strchr("fQC", option) == NULL) {
        request->command = option;
        request->subject = optarg;
    }
    return COMPAT_OK;
}

int compat_run_node(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"name", no_argument, NULL, 'n'},
        {"cluster-id", no_argument, NULL, 'i'},
        {"list", no_argument, NULL, 'l'},
        {"partition", no_argument, NULL, 'p'},
        {"quorum", no_argument, NULL, 'q'},
        {"name-for-id", required_argument, NULL, 'N'},
        {"force", no_argument, NULL, 'f'},
        {"remove", required_argument, NULL, 'R'},
        {"quiet", no_argument, NULL, 'Q'},
        {"corosync", no_argument, NULL, 'C'},
        {NULL, 0, NULL, 0},
    };
    const struct arguments arguments = {argc, argv, "nilpqN:R:fQC", known, take_option};
    const char *here = getenv("OCF_RESKEY_CRM_meta_on_node");
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct node_request request = {0};
    xmlNode *self;
    int code;

    if (!arguments_read(compat, &arguments, &request, &code))
        return code;
    if (request.command == 0)
        return compat_fail(compat, COMPAT_USAGE, "one of -n, -i, -l, -p, -q, -N ID or -R NODE is required");
    if (request.command == 'R' && !request.force)
        return compat_fail(compat, COMPAT_USAGE,
                           "this command deletes the node and its attributes\nhint: add --force to confirm");
    if (request.command == 'n' && here != NULL && *here != '\0' && compat->result == NULL)
        return print_identity(compat, NULL, here);

    struct hf_error *error = compat_node(compat, &reply, &self);

    return error == NULL ? answer(compat, self, &request) : compat_fail_error(compat, error);
}
