/* agents.c - the options of crm_resource that list agents and show their meta-data. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/config/agents.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { OPT_STANDARDS = 256, OPT_PROVIDERS, OPT_ALTERNATIVES, OPT_AGENTS, OPT_METADATA };

static int print_all(char **list)
{
    for (char **name = list; *name != NULL; name++)
        puts(*name);
    agent_list_free(list);
    return TOOL_OK;
}

static int by_name(const void *one, const void *other)
{
    return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Prints each agent type of a class once, even if several OCF providers have it. */
static int print_types(const char *class, const char *provider)
{
    char **providers, **types = NULL;
    size_t count = 0, capacity = 0;

    if (provider != NULL || strcmp(class, "ocf") != 0)
        return print_all(agent_types(class, provider));
    providers = agent_providers();
    for (char **each = providers; *each != NULL; each++) {
        char **some = agent_types(class, *each);

        for (char **type = some; *type != NULL; type++) {
            hf_grow(&types, &capacity, count + 1, sizeof(*types));
            types[count++] = hf_strdup(*type);
        }
        agent_list_free(some);
    }
    agent_list_free(providers);
    if (count > 0)
        qsort((void *)types, count, sizeof(*types), by_name);
    for (size_t i = 0; i < count; i++) {
        if (i + 1 == count || strcmp(types[i], types[i + 1]) != 0)
            puts(types[i]);
    }
    for (size_t i = 0; i < count; i++)
        free(types[i]);
    free((void *)types);
    return TOOL_OK;
}

/* Prints the providers of this type, or all providers if type is NULL. */
static int print_providers(const char *type)
{
    char **providers = agent_providers();

    for (char **provider = providers; *provider != NULL; provider++) {
        char **types = agent_types("ocf", *provider);

        for (char **each = types; *each != NULL; each++)
            if (type == NULL || strcmp(*each, type) == 0) {
                puts(*provider);
                break;
            }
        agent_list_free(types);
    }
    agent_list_free(providers);
    return TOOL_OK;
}

static int print_metadata(struct tool *tool, const char *agent)
{
    HF_CLEANUP(hf_freep) char *words = hf_strdup(agent), *text = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *metadata = NULL;
    const struct agent_name name = agent_split(words);
    struct hf_error *error = agent_metadata(&name, &metadata);

    if (error != NULL)
        return tool_end(tool, error);
    if (metadata == NULL)
        return tool_fail(tool, TOOL_NO_SUCH, "%s has no meta-data", agent);
    text = hf_xml_text(xmlDocGetRootElement(metadata), true);
    hf_print_data("<?xml version=\"1.0\"?>\n%s\n", text);
    return TOOL_OK;
}

int tool_agents(struct tool *tool, int argc, char **argv)
{
    static const struct option known[] = {
        {"list-standards", no_argument, NULL, OPT_STANDARDS},
        {"list-ocf-providers", no_argument, NULL, OPT_PROVIDERS},
        {"list-ocf-alternatives", required_argument, NULL, OPT_ALTERNATIVES},
        {"list-agents", required_argument, NULL, OPT_AGENTS},
        {"show-metadata", required_argument, NULL, OPT_METADATA},
        {"verbose", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    HF_CLEANUP(hf_freep) char *class = NULL;
    const char *provider;
    int option;

    while ((option = getopt_long(argc, argv, "V", known, NULL)) == 'V')
        continue;
    switch (option) {
    case OPT_STANDARDS:
        puts("lsb\nocf\nservice\nstonith\nsystemd");
        return TOOL_OK;
    case OPT_PROVIDERS:
        return print_providers(NULL);
    case OPT_ALTERNATIVES:
        return print_providers(optarg);
    case OPT_AGENTS:
        provider = strchr(optarg, ':');
        class = hf_strndup(optarg, strcspn(optarg, ":"));
        return print_types(class, provider == NULL ? NULL : provider + 1);
    case OPT_METADATA:
        return print_metadata(tool, optarg);
    default:
        return tool_fail(
            tool, TOOL_USAGE,
            "invalid or unsupported option\nhint: see 'holdfast help resource' for other operations");
    }
}
