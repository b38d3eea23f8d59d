/* agents.c - the options of crm_resource and crm_attribute that list agents and options, or show meta-data.
 */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/config/agents.h"
#include "cli/pacemaker/api.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { OPT_STANDARDS = 256, OPT_PROVIDERS, OPT_ALTERNATIVES, OPT_AGENTS, OPT_METADATA, OPT_OPTIONS };

static const char *const standards[] = {"lsb", "ocf", "service", "stonith", "systemd"};

/* Each query builds its XML result, and prints the text as well unless XML was requested. */
struct query {
    const struct tool *tool;
    xmlNode *result;
    bool xml;
};

static xmlNode *add_item(const struct query *query, xmlNode *list, const char *element, const char *text)
{
    if (!query->xml)
        hf_print_data("%s\n", text);
    return api_add_text(list, element, text);
}

static int list_standards(const struct query *query)
{
    xmlNode *list = hf_xml_add(query->result, "list");

    hf_xml_set(list, "name", "standards");
    hf_xml_setf(list, "count", "%zu", HF_ARRAY_LENGTH(standards));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(standards); i++)
        hf_xml_set(add_item(query, list, "item", standards[i]), "name", "standard");
    return COMPAT_OK;
}

struct names {
    char **at;
    size_t count, capacity;
};

static int by_name(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

static void collect_types(struct names *names, const char *class, const char *provider)
{
    bool all = provider == NULL && strcmp(class, "ocf") == 0;
    char **found = all ? agent_providers() : agent_types(class, provider);

    for (char **each = found; *each != NULL; each++) {
        if (all) {
            collect_types(names, class, *each);
            continue;
        }
        hf_grow(&names->at, &names->capacity, names->count + 1, sizeof(*names->at));
        names->at[names->count++] = hf_strdup(*each);
    }
    agent_list_free(found);
}

/* An empty list is an error in Pacemaker, but not in version 0.2.0, which printed only text. */
static int empty_list_code(const struct query *query)
{
    return query->xml ? COMPAT_ERROR : COMPAT_OK;
}

/* Lists each agent type of a class once, even if several OCF providers have it. */
static int list_types(const struct query *query, const char *wanted)
{
    HF_CLEANUP(hf_freep) char *class = hf_strndup(wanted, strcspn(wanted, ":"));
    const char *colon = strchr(wanted, ':'), *provider = colon != NULL ? colon + 1 : NULL;
    struct names names = {0};
    xmlNode *list;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(standards); i++)
        if (strcmp(class, standards[i]) == 0)
            collect_types(&names, class, provider);
    if (names.at == NULL)
        return tool_fail(query->tool, empty_list_code(query), "no agents found for '%s'", wanted);
    list = hf_xml_add(query->result, "agents");
    hf_xml_set(list, "standard", class);
    hf_xml_set(list, "provider", provider);
    qsort((void *)names.at, names.count, sizeof(*names.at), by_name);
    for (size_t i = 0; i < names.count; i++) {
        if (i + 1 == names.count || strcmp(names.at[i], names.at[i + 1]) != 0)
            add_item(query, list, "agent", names.at[i]);
        free(names.at[i]);
    }
    free((void *)names.at);
    return COMPAT_OK;
}

/* Lists the providers of this type, or all providers if type is NULL. */
static int list_providers(const struct query *query, const char *type)
{
    char **providers = agent_providers();
    xmlNode *list = hf_xml_add(query->result, "providers");

    hf_xml_set(list, type != NULL ? "for" : "standard", type != NULL ? type : "ocf");
    for (char **provider = providers; *provider != NULL; provider++) {
        char **types = agent_types("ocf", *provider);

        for (char **each = types; *each != NULL; each++)
            if (type == NULL || strcmp(*each, type) == 0) {
                add_item(query, list, "provider", *provider);
                break;
            }
        agent_list_free(types);
    }
    agent_list_free(providers);
    return list->children != NULL ? COMPAT_OK
                                  : tool_fail(query->tool, empty_list_code(query), "no OCF providers found");
}

/* Units and init scripts have no meta-data, but pcs requires some and takes the default operations from it.
 */
static xmlNode *describe_service(const struct agent_name *name)
{
    static const char *const tasks[] = {"start", "stop", "status", "monitor", "meta-data"};
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("The system service %s", name->type);
    xmlNode *agent = tool_new_metadata(name->type, text), *actions = hf_xml_add(agent, "actions");
    bool script = strcmp(name->class, "lsb") == 0;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(tasks); i++) {
        xmlNode *action = hf_xml_add(actions, "action");

        hf_xml_set(action, "name", tasks[i]);
        hf_xml_set(action, "timeout", script ? "15" : "100");
        if (strcmp(tasks[i], "monitor") == 0)
            hf_xml_set(action, "interval", script ? "15" : "60");
    }
    return agent;
}

static int show_metadata(const struct query *query, const char *agent)
{
    HF_CLEANUP(hf_freep) char *words = hf_strdup(agent), *text = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = NULL;
    HF_CLEANUP(hf_xml_node_freep) xmlNode *generated = NULL;
    const struct agent_name name = agent_split(words);
    struct hf_error *error = agent_metadata(&name, &metadata);

    if (error != NULL)
        return tool_end(query->tool, error);
    if (metadata == NULL)
        generated = describe_service(&name);
    text = hf_xml_text(generated != NULL ? generated : xmlDocGetRootElement(metadata), true);
    if (!query->xml)
        puts("<?xml version=\"1.0\"?>");
    add_item(query, query->result, "metadata", text);
    return COMPAT_OK;
}

static int list_options(const struct query *query, const char *kind)
{
    xmlNode *agent = tool_describe_options(kind);

    if (agent == NULL)
        return tool_fail(query->tool, COMPAT_USAGE,
                         "unknown kind of options '%s'\nhint: use cluster, fencing or primitive", kind);
    xmlAddChild(query->result, agent);
    HF_XML_EACH (parameter, query->xml ? NULL : hf_xml_child(agent, "parameters"), "parameter") {
        xmlChar *text = xmlNodeGetContent(hf_xml_child(parameter, "shortdesc"));

        printf("  * %s: %s\n", hf_xml_get(parameter, "name"), (const char *)text);
        xmlFree(text);
    }
    return COMPAT_OK;
}

static int answer(const struct query *query, int command, const char *argument)
{
    switch (command) {
    case OPT_STANDARDS:
        return list_standards(query);
    case OPT_PROVIDERS:
    case OPT_ALTERNATIVES:
        return list_providers(query, command == OPT_PROVIDERS ? NULL : argument);
    case OPT_AGENTS:
        return list_types(query, argument);
    case OPT_METADATA:
        return show_metadata(query, argument);
    case OPT_OPTIONS:
        return list_options(query, argument);
    default:
        return tool_fail(query->tool, COMPAT_USAGE, "invalid or unsupported option\nhint: see '%s --help'",
                         query->tool->name);
    }
}

/* holdfast-compat has already checked --output-as and opened --output-to. */
int tool_agents(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"list-standards", no_argument, NULL, OPT_STANDARDS},
        {"list-ocf-providers", no_argument, NULL, OPT_PROVIDERS},
        {"list-ocf-alternatives", required_argument, NULL, OPT_ALTERNATIVES},
        {"list-agents", required_argument, NULL, OPT_AGENTS},
        {"show-metadata", required_argument, NULL, OPT_METADATA},
        {"list-options", required_argument, NULL, OPT_OPTIONS},
        {"all", no_argument, NULL, 'a'}, /* no option is hidden as advanced */
        {"output-as", required_argument, NULL, 'f'},
        {"output-to", required_argument, NULL, 'o'},
        {"quiet", no_argument, NULL, 'Q'},
        {"verbose", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    HF_CLEANUP(hf_xml_node_freep) xmlNode *result = api_result_new(tool->name, argc, argv);
    struct query query = {.tool = tool, .result = result};
    const char *argument = "";
    int option, command = 0, code;

    while (command != '?' && (option = getopt_long(argc, argv, "aQV", known, NULL)) != -1) {
        if (option == 'f') {
            query.xml = strcmp(optarg, "xml") == 0;
        } else if (option == '?' || option >= OPT_STANDARDS) {
            command = option;
            argument = optarg;
        }
    }
    code = answer(&query, command, argument);
    if (query.xml)
        api_result_print(result, code);
    return code;
}
