/* daemons.c - describes cluster properties, meta attributes and fencing parameters to crmsh and pcs.
 *
 * Clients for Pacemaker 2.1 run a daemon with the argument `metadata`, and newer ones use --list-options.
 * Without an answer, they reject every property and every pcmk_ parameter of a fence device. */
#include <stdio.h>
#include <string.h>

#include "cli/config/options.h"
#include "cli/pacemaker/api.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/xml.h"

static void add_descriptions(xmlNode *element, const char *text)
{
    hf_xml_set(api_add_text(element, "longdesc", text), "lang", "en");
    hf_xml_set(api_add_text(element, "shortdesc", text), "lang", "en");
}

xmlNode *tool_new_metadata(const char *name, const char *description)
{
    xmlNode *agent = xmlNewNode(NULL, (const xmlChar *)"resource-agent");

    hf_xml_set(agent, "name", name);
    api_add_text(agent, "version", "1.1");
    add_descriptions(agent, description);
    hf_xml_add(agent, "parameters");
    return agent;
}

/* Returns the parameter's <content>. */
static xmlNode *add_parameter(xmlNode *agent, const char *name, const char *text, const char *type)
{
    xmlNode *parameter = hf_xml_add(hf_xml_child(agent, "parameters"), "parameter"), *content;

    hf_xml_set(parameter, "name", name);
    add_descriptions(parameter, text);
    content = hf_xml_add(parameter, "content");
    hf_xml_set(content, "type", type);
    return content;
}

static void add_options(xmlNode *agent, enum option_kind kind)
{
    const char *name;

    for (size_t i = 0; (name = option_name(kind, i)) != NULL; i++) {
        const struct option_help *help = kind == OPTION_CLUSTER ? option_help(name) : NULL;
        const char *choices, *type = option_ocf_type(kind, i, &choices);
        xmlNode *content =
            add_parameter(agent, name, help != NULL ? help->text : option_values(kind, name), type);
        HF_CLEANUP(hf_freep) char *words = hf_strdup(choices);

        hf_xml_set(content, "default", help != NULL ? help->missing : NULL);
        for (char *rest = words; rest != NULL;)
            hf_xml_set(hf_xml_add(content, "option"), "value", strsep(&rest, "|"));
    }
}

static void add_device_options(xmlNode *agent)
{
    static const char *const general[][2] = {
        {"pcmk_host_list", "The nodes that the device can fence"},
        {"pcmk_host_map", "NODE:PORT pairs, for a device that has its own names for the nodes"},
        {"pcmk_host_check", "How to find the nodes of the device: static-list, dynamic-list, status or none"},
        {"pcmk_host_argument", "The agent's parameter that names the target, or none"},
        {"pcmk_delay_base", "A delay before fencing: one duration, or NODE:DURATION pairs"},
        {"pcmk_delay_max", "The upper limit of a random delay before fencing"},
        {"pcmk_action_limit", "How many agents may use the device at once; -1 means no limit"},
        {"priority", "Deprecated; use fencing levels to order devices"},
    };
    static const char *const actions[] = {"off", "on", "reboot", "status", "list", "monitor"};
    static const char *const settings[][2] = {{"action", "The action that is passed to the agent"},
                                              {"timeout", "The time allowed for all attempts together"},
                                              {"retries", "The maximum number of attempts"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(general); i++)
        add_parameter(agent, general[i][0], general[i][1], "string");
    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        for (size_t n = 0; n < HF_ARRAY_LENGTH(settings); n++) {
            HF_CLEANUP(hf_freep) char *name = hf_asprintf("pcmk_%s_%s", actions[i], settings[n][0]);

            add_parameter(agent, name, settings[n][1], "string");
        }
}

xmlNode *tool_describe_options(const char *kind)
{
    xmlNode *agent;

    if (strcmp(kind, "cluster") == 0) {
        agent = tool_new_metadata("cluster-options", "Cluster properties");
        add_options(agent, OPTION_CLUSTER);
    } else if (strcmp(kind, "primitive") == 0) {
        agent = tool_new_metadata("primitive-meta", "Meta attributes of resources");
        add_options(agent, OPTION_META);
    } else if (strcmp(kind, "fencing") == 0) {
        agent = tool_new_metadata("fence-attributes", "Parameters of all fence devices");
        add_device_options(agent);
    } else {
        return NULL;
    }
    HF_XML_EACH (parameter, hf_xml_child(agent, "parameters"), "parameter") {
        hf_xml_set(parameter, "advanced", "0");
        hf_xml_set(parameter, "generated", "0");
    }
    return agent;
}

/* Clients combine the properties of three daemons. Here the scheduler reports all of them. */
int tool_daemon(struct tool *tool, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *agent = tool_new_metadata(tool->name, "Options of Holdfast");
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (argc == 2 && strcmp(argv[1], "version") == 0) {
        puts("CRM Version: " TOOL_VERSION);
        return COMPAT_OK;
    }
    if (argc != 2 || strcmp(argv[1], "metadata") != 0)
        return tool_fail(
            tool, COMPAT_USAGE,
            "only 'metadata' and 'version' are supported\nhint: the cluster manager is holdfastd");
    if (strcmp(tool->name, "pacemaker-schedulerd") == 0)
        add_options(agent, OPTION_CLUSTER);
    if (strcmp(tool->name, "pacemaker-fenced") == 0)
        add_device_options(agent);
    text = hf_xml_text(agent, true);
    hf_print_data("%s\n", text);
    return COMPAT_OK;
}
