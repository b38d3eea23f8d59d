/* query.c - cibadmin --query. All other uses of cibadmin continue in tools/cibadmin.c. */
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "cli/pacemaker/scope.h"
#include "lib/print.h"

struct query {
    const char *scope, *path, *user, *timeout;
    bool no_children, paths_only;
};

static void print_path(const xmlNode *element)
{
    if (element->parent->type == XML_ELEMENT_NODE)
        print_path(element->parent);
    hf_print_data("/%s", (const char *)element->name);
    if (hf_xml_get(element, "id") != NULL)
        hf_print_data("[@id='%s']", hf_xml_get(element, "id"));
}

static void print_element(const struct query *query, xmlNode *element)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *bare = query->no_children ? xmlCopyNode(element, 2) : NULL;
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(bare != NULL ? bare : element, true);

    hf_print_data("%s\n", text);
}

static int print_matches(const struct compat *compat, const struct query *query, xmlNode *root)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = xmlNewDoc((const xmlChar *)"1.0");
    HF_CLEANUP(scope_matches_free) struct scope_matches found = {0};
    bool wrapped;

    /* Paths start at <cib>, which is nested in the daemon's reply. */
    xmlDocSetRootElement(cib, xmlDocCopyNode(root, cib, 1));
    if (!scope_match(cib, query->path, &found))
        return compat_fail(compat, COMPAT_NO_SUCH, "invalid XPath expression %s", query->path);
    if (found.count == 0)
        return compat_fail(compat, COMPAT_NO_SUCH, "no element matches %s", query->path);
    wrapped = found.count > 1 && !query->paths_only;
    if (wrapped)
        hf_print_data("<xpath-query>\n");
    for (size_t i = 0; i < found.count; i++) {
        if (query->paths_only) {
            print_path(found.at[i]);
            hf_print_data("\n");
        } else {
            print_element(query, found.at[i]);
        }
    }
    if (wrapped)
        hf_print_data("</xpath-query>\n");
    return COMPAT_OK;
}

/* Fetches the CIB as the ACLs show it to another user. */
static struct hf_error *fetch_view(struct compat *compat, const char *user)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};

    hf_buf_puts(&request, "<query what=\"cib\" user=\"");
    hf_buf_xml(&request, user);
    hf_buf_puts(&request, "\"/>");
    return compat_call(compat, hf_buf_text(&request), &compat->cib);
}

static int answer(struct compat *compat, const struct query *query)
{
    const char *file = getenv("CIB_file");
    struct hf_error *error = NULL;
    xmlNode *root, *part;

    if (query->user != NULL && file != NULL && *file != '\0')
        return compat_fail(compat, COMPAT_USAGE, "--user is not supported with CIB_file");
    api_set_timeout(query->timeout);
    if (query->user != NULL)
        error = fetch_view(compat, query->user);
    if (error == NULL)
        error = compat_cib(compat, &root);
    api_set_timeout(NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (query->path != NULL)
        return print_matches(compat, query, root);
    part = scope_find(root, query->scope);
    if (part == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "the CIB has no section '%s'", query->scope);
    print_element(query, part);
    return COMPAT_OK;
}

int compat_run_cibadmin(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"query", no_argument, NULL, 'Q'},
        {"scope", required_argument, NULL, 'o'},
        {"obj_type", required_argument, NULL, 'o'},
        {"xpath", required_argument, NULL, 'A'},
        {"no-children", no_argument, NULL, 'n'},
        {"node-path", no_argument, NULL, 'e'},
        {"user", required_argument, NULL, 'U'},
        {"timeout", required_argument, NULL, 't'},
        {"local", no_argument, NULL, 'l'},
        {"sync-call", no_argument, NULL, 's'},
        {"force", no_argument, NULL, 'f'},
        {"verbose", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    struct query query = {0};
    bool wanted = false;
    int option;

    opterr = 0;
    while ((option = getopt_long(argc, argv, "+Qo:A:neU:t:lsfV", known, NULL)) != -1 && option != '?') {
        wanted = wanted || option == 'Q';
        query.no_children = query.no_children || option == 'n';
        query.paths_only = query.paths_only || option == 'e';
        if (option == 'o')
            query.scope = optarg;
        else if (option == 'A')
            query.path = optarg;
        else if (option == 'U')
            query.user = optarg;
        else if (option == 't')
            query.timeout = optarg;
    }
    return wanted && option != '?' && optind == argc ? answer(compat, &query)
                                                     : compat_run_tools(compat, argv);
}
