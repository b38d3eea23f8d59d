/* resource.c - crm_resource: its options, and its questions: what there is, where it runs, how it is configured.  See
 * resource.h. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/resource.h"
#include "daemon/cib/query.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"

static bool is_resource(const xmlNode *element)
{
    static const char *const names[] = {"primitive", "group", "clone", "master", "bundle"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (hf_xml_is(element, names[i]))
            return true;
    return false;
}

/* The resource of this id, at any depth, or NULL. */
static xmlNode *find_resource(xmlNode *parent, const char *id)
{
    HF_XML_EACH_ANY (child, parent) {
        if (!is_resource(child))
            continue;
        if (strcmp(hf_xml_get_or(child, "id", ""), id) == 0)
            return child;

        xmlNode *below = find_resource(child, id);

        if (below != NULL)
            return below;
    }
    return NULL;
}

static xmlNode *resources_of(xmlNode *root)
{
    xmlNode *configuration = hf_xml_child(root, "configuration");

    return configuration == NULL ? NULL : hf_xml_child(configuration, "resources");
}

/* --- where it runs --- */

/* Whether this history is of an instance of the resource: "web", or "web:3". */
static bool history_of(const xmlNode *history, const char *resource)
{
    const char *id = hf_xml_get_or(history, "id", "");
    size_t length = strlen(resource);

    return strncmp(id, resource, length) == 0 && (id[length] == '\0' || id[length] == ':');
}

struct role {
    long newest; /* call id */
    bool active, promoted;
};

/* What one completed operation says, if it is the newest so far. */
static void take_operation(const xmlNode *op, struct role *role)
{
    long call = strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
    const char *operation = hf_xml_get_or(op, "operation", "");
    const char *rc = hf_xml_get_or(op, "rc-code", "");
    bool good = strcmp(rc, "0") == 0 || strcmp(rc, "190") == 0;
    bool promoted = strcmp(rc, "8") == 0 || strcmp(rc, "191") == 0;

    if (call < role->newest || strcmp(hf_xml_get_or(op, "op-status", "0"), "0") != 0)
        return;
    if (strcmp(operation, "stop") == 0 && good)
        *role = (struct role){.newest = call};
    else if (strcmp(operation, "monitor") == 0 && (good || promoted || strcmp(rc, "7") == 0))
        *role = (struct role){
            .newest = call, .active = good || promoted, .promoted = promoted || (good && role->promoted)};
    else if (good && strcmp(operation, "promote") == 0)
        *role = (struct role){.newest = call, .active = true, .promoted = true};
    else if (good && (strcmp(operation, "start") == 0 || strcmp(operation, "demote") == 0 ||
                      strcmp(operation, "migrate_from") == 0))
        *role = (struct role){.newest = call, .active = true};
}

static long call_id(const xmlNode *op)
{
    return strtol(hf_xml_get_or(op, "call-id", "-1"), NULL, 10);
}

/* Operations in the order of their call ids, each looked at once; histories are short. */
static struct role role_of(const xmlNode *history)
{
    struct role role = {.newest = -1};
    long done = -1;

    while (true) {
        const xmlNode *next = NULL;

        HF_XML_EACH (op, history, "lrm_rsc_op")
            if (call_id(op) > done && (next == NULL || call_id(op) < call_id(next)))
                next = op;
        if (next == NULL)
            return role;
        done = call_id(next);
        take_operation(next, &role);
    }
}

static bool print_places(xmlNode *root, const struct resource_options *options, const char *primitive)
{
    bool found = false;

    HF_XML_EACH (state, hf_xml_child(root, "status"), "node_state") {
        xmlNode *lrm = hf_xml_child(state, "lrm");
        xmlNode *histories = lrm == NULL ? NULL : hf_xml_child(lrm, "lrm_resources");
        const char *node = hf_xml_get_or(state, "uname", "");

        if (histories == NULL || strcmp(hf_xml_get_or(state, "crmd", "online"), "offline") == 0)
            continue;
        HF_XML_EACH (history, histories, "lrm_resource") {
            if (!history_of(history, primitive))
                continue;

            struct role role = role_of(history);

            if (role.active && options->quiet)
                printf("%s\n", node);
            else if (role.active)
                printf("resource %s is running on: %s%s\n", options->resource, node,
                       role.promoted ? " Promoted" : "");
            found = found || role.active;
        }
    }
    return found;
}

/* Every primitive in it (itself, if it is one). */
static bool print_all_places(xmlNode *root, const struct resource_options *options, xmlNode *resource)
{
    bool found = false;

    if (hf_xml_is(resource, "primitive"))
        return print_places(root, options, hf_xml_get_or(resource, "id", ""));
    HF_XML_EACH_ANY (child, resource)
        if (is_resource(child))
            found = print_all_places(root, options, child) || found;
    return found;
}

/* --- parameters --- */

/* A parameter as it counts: also of the template, and meta-attributes of what is around it and the defaults. */
static const char *find_parameter(xmlNode *root, const struct resource_options *options, xmlNode *resource)
{
    bool meta = strcmp(options->element, "meta_attributes") == 0;
    const char *value = NULL;

    for (xmlNode *at = resource; at != NULL && value == NULL && is_resource(at);
         at = meta ? at->parent : NULL)
        value = cib_any_value(at, options->element, options->name);
    if (value == NULL && meta)
        value = cib_any_value(cib_section(root, "rsc_defaults"), CIB_META, options->name);
    return value;
}

static int print_parameter(struct compat *compat, const struct resource_options *options, xmlNode *root,
                           xmlNode *resource)
{
    const char *value = find_parameter(root, options, resource);

    if (value == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "Attribute '%s' not found for '%s'", options->name,
                           options->resource);
    hf_print_data("%s\n", value);
    return COMPAT_OK;
}

/* --- commands --- */

static void list_ids(xmlNode *parent)
{
    HF_XML_EACH_ANY (child, parent) {
        if (hf_xml_is(child, "primitive"))
            printf("%s\n", hf_xml_get_or(child, "id", ""));
        else if (is_resource(child))
            list_ids(child);
    }
}

static void print_listed(void *context, enum sched_section section, int depth, const char *text)
{
    if (section == SCHED_SECTION_RESOURCES)
        printf("%*s%s%s\n", depth * 2, "", depth > 0 ? "* " : "", text);
}

static int print_all(struct compat *compat)
{
    struct sched_output *output;
    struct hf_error *error = compat_state(compat, &output);

    if (error != NULL)
        return compat_fail_error(compat, error);
    sched_outline(output, STATUS_SHOW_INACTIVE | STATUS_SHOW_PENDING, print_listed, NULL);
    return COMPAT_OK;
}

static int print_configuration(xmlNode *resource)
{
    HF_CLEANUP(hf_freep) char *text = hf_xml_text(resource, true);

    hf_print_data("Resource XML:\n%s\n", text);
    return COMPAT_OK;
}

static int with_resource(struct compat *compat, const struct resource_options *options, xmlNode *root)
{
    xmlNode *resources = resources_of(root);
    xmlNode *resource = resources == NULL ? NULL : find_resource(resources, options->resource);

    if (resource == NULL)
        return compat_fail(compat, COMPAT_NO_SUCH, "Resource '%s' not found", options->resource);
    switch (options->command) {
    case 'W':
        if (!print_all_places(root, options, resource) && !options->quiet)
            hf_print_message("resource %s is NOT running\n", options->resource);
        return COMPAT_OK;
    case 'g':
        return print_parameter(compat, options, root, resource);
    case 'q':
        return print_configuration(resource);
    case 'B':
    case 'M':
        return resource_move(compat, options);
    case 'U':
        return resource_clear(compat, options);
    default:
        return resource_change_parameter(compat, options, resource);
    }
}

static int perform(struct compat *compat, const struct resource_options *options)
{
    struct hf_error *error;
    xmlNode *root;

    if (options->command == 'L')
        return print_all(compat);
    if (options->command == 'C' || options->command == 'R')
        error = resource_clean_up(compat, options);
    else if (options->command == 'O' || options->command == 'o')
        error = resource_list_operations(compat, options->resource, options->node, options->command == 'o');
    else
        error = compat_cib(compat, &root);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (strchr("CROo", options->command) != NULL)
        return COMPAT_OK;
    if (options->command == 'l') {
        xmlNode *resources = resources_of(root);

        if (resources != NULL)
            list_ids(resources);
        return COMPAT_OK;
    }
    if (options->resource == NULL)
        return compat_fail(compat, COMPAT_USAGE, "Must supply a resource id with -r");
    return with_resource(compat, options, root);
}

static const struct option known[] = {
    {"resource", required_argument, NULL, 'r'},
    {"list", no_argument, NULL, 'L'},
    {"list-raw", no_argument, NULL, 'l'},
    {"list-operations", no_argument, NULL, 'O'},
    {"list-all-operations", no_argument, NULL, 'o'},
    {"locate", no_argument, NULL, 'W'},
    {"query-xml", no_argument, NULL, 'q'},
    {"query-xml-raw", no_argument, NULL, 'w'},
    {"get-parameter", required_argument, NULL, 'g'},
    {"set-parameter", required_argument, NULL, 'p'},
    {"delete-parameter", required_argument, NULL, 'd'},
    {"parameter-value", required_argument, NULL, 'v'},
    {"ban", no_argument, NULL, 'B'},
    {"move", no_argument, NULL, 'M'},
    {"clear", no_argument, NULL, 'U'},
    {"lifetime", required_argument, NULL, 'u'},
    {"promoted", no_argument, NULL, 'P'},
    {"master", no_argument, NULL, 'P'},
    {"meta", no_argument, NULL, 'm'},
    {"utilization", no_argument, NULL, 'z'},
    {"set-name", required_argument, NULL, 's'},
    {"cleanup", no_argument, NULL, 'C'},
    {"refresh", no_argument, NULL, 'R'},
    {"node", required_argument, NULL, 'N'},
    {"host-uname", required_argument, NULL, 'N'},
    {"quiet", no_argument, NULL, 'Q'},
    {"verbose", no_argument, NULL, 'V'},
    {"force", no_argument, NULL, 'f'},
    {NULL, 0, NULL, 0},
};

static void take_option(struct resource_options *options, int option)
{
    if (strchr("LlOoWqwgpdBMUCR", option) != NULL)
        options->command = option == 'w' ? 'q' : option;
    if (strchr("gpd", option) != NULL)
        options->name = optarg;
    switch (option) {
    case 'r':
        options->resource = optarg;
        break;
    case 'v':
        options->value = optarg;
        break;
    case 'm':
        options->element = "meta_attributes";
        break;
    case 'z':
        options->element = "utilization";
        break;
    case 's':
        options->set = optarg;
        break;
    case 'N':
    case 'H':
        options->node = optarg;
        break;
    case 'u':
        options->lifetime = optarg;
        break;
    case 'P':
        options->promoted = true;
        break;
    case 'Q':
        options->quiet = true;
        break;
    case 'f':
        options->force = true;
        break;
    }
}

int compat_run_resource(struct compat *compat, int argc, char **argv)
{
    struct resource_options options = {.command = 'L', .element = "instance_attributes"};
    int option;

    for (int i = 1; i < argc; i++) /* questions about agents */
        if (strncmp(argv[i], "--list-s", 8) == 0 || strncmp(argv[i], "--list-ocf", 10) == 0 ||
            strncmp(argv[i], "--list-ag", 9) == 0 || strncmp(argv[i], "--show-m", 8) == 0)
            return compat_run_tools(compat, argv);
    while ((option = getopt_long(argc, argv, "r:LlOoWqwg:p:d:v:BMUu:mzs:CRN:H:QVf", known, NULL)) != -1) {
        if (option == '?')
            return compat_fail(compat, COMPAT_USAGE,
                               "invalid or unsupported option\n"
                               "hint: see 'holdfast help resource' for other operations");
        take_option(&options, option);
    }
    return perform(compat, &options);
}
