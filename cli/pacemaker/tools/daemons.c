/* daemons.c - answers the crm shell's queries to Pacemaker's daemons for their version and options. Without
 * an answer, the shell rejects every property and every pcmk_ parameter of a fence device. */
#include <stdio.h>
#include <string.h>

#include "cli/config/options.h"
#include "cli/pacemaker/tools/tools.h"
#include "lib/print.h"
#include "lib/xml.h"

static void add_parameter(xmlNode *parameters, const char *name, const char *text, const char *usual)
{
    xmlNode *parameter = hf_xml_add(parameters, "parameter");
    xmlNode *description = hf_xml_add(parameter, "shortdesc"), *content = hf_xml_add(parameter, "content");

    hf_xml_set(parameter, "name", name);
    hf_xml_set(description, "lang", "en");
    xmlNodeAddContent(description, (const xmlChar *)text);
    hf_xml_set(content, "type", "string");
    hf_xml_set(content, "default", usual);
}

static void add_cluster_options(xmlNode *parameters)
{
    const char *name;

    for (size_t i = 0; (name = option_name(OPTION_CLUSTER, i)) != NULL; i++) {
        const struct option_help *help = option_help(name);

        add_parameter(parameters, name, help != NULL ? help->text : "", help != NULL ? help->missing : NULL);
    }
}

static void add_device_options(xmlNode *parameters)
{
    static const char *const names[] = {"pcmk_host_list",     "pcmk_host_map",   "pcmk_host_check",
                                        "pcmk_host_argument", "pcmk_delay_base", "pcmk_delay_max",
                                        "pcmk_action_limit",  "priority"};
    static const char *const actions[] = {"off", "on", "reboot", "status", "list", "monitor"};
    static const char *const settings[] = {"action", "timeout", "retries"};
    const char *text = "Applies to all fence devices; see doc/fencing.md";

    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        add_parameter(parameters, names[i], text, NULL);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(actions); i++)
        for (size_t n = 0; n < HF_ARRAY_LENGTH(settings); n++) {
            HF_CLEANUP(hf_freep) char *name = hf_asprintf("pcmk_%s_%s", actions[i], settings[n]);

            add_parameter(parameters, name, text, NULL);
        }
}

/* The crm shell combines the options of three daemons. Here the scheduler reports all of them. */
int tool_daemon(struct tool *tool, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_node_freep) xmlNode *agent = xmlNewNode(NULL, (const xmlChar *)"resource-agent");
    HF_CLEANUP(hf_freep) char *text = NULL;
    xmlNode *parameters = hf_xml_add(agent, "parameters");

    if (argc == 2 && strcmp(argv[1], "version") == 0) {
        puts("CRM Version: " TOOL_VERSION);
        return TOOL_OK;
    }
    if (argc != 2 || strcmp(argv[1], "metadata") != 0)
        return tool_fail(
            tool, TOOL_USAGE,
            "only 'metadata' and 'version' are supported\nhint: the cluster manager is holdfastd");
    hf_xml_set(agent, "name", tool->name);
    if (strcmp(tool->name, "pacemaker-schedulerd") == 0)
        add_cluster_options(parameters);
    if (strcmp(tool->name, "pacemaker-fenced") == 0)
        add_device_options(parameters);
    text = hf_xml_text(agent, true);
    hf_print_data("%s\n", text);
    return TOOL_OK;
}
