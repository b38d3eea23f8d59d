/* stonith.c - stonith_admin, which fences a node or shows the fencing history; see compat.h. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/pacemaker/compat.h"
#include "lib/duration.h"
#include "lib/print.h"

enum { FENCE_MS = 120000, OPT_OUTPUT_AS = 256, OPT_IGNORED };

struct stonith_options {
    int command;
    const char *node;
    int64_t timeout_ms;
    bool xml, quiet;
};

/* --- history --- */

static void time_text(const xmlNode *event, char text[64])
{
    int64_t when = 0;
    time_t seconds;
    struct tm parts;

    hf_parse_int64(hf_xml_get(event, "time"), &when);
    seconds = (time_t)when;
    if (gmtime_r(&seconds, &parts) == NULL || strftime(text, 64, "%Y-%m-%d %H:%M:%SZ", &parts) == 0)
        text[0] = '\0';
}

void compat_add_fence_event(xmlNode *list, const xmlNode *event)
{
    const char *state = hf_xml_get_or(event, "state", "");
    xmlNode *xml = hf_xml_add(list, "fence_event");
    char when[64];

    hf_xml_set(xml, "action", hf_xml_get_or(event, "action", ""));
    hf_xml_set(xml, "target", hf_xml_get_or(event, "target", ""));
    hf_xml_set(xml, "client", "holdfastd");
    hf_xml_set(xml, "origin", hf_xml_get_or(event, "origin", ""));
    hf_xml_set(xml, "status", state);
    if (strcmp(state, "pending") == 0) {
        hf_xml_set(xml, "extended-status", "pending");
        return;
    }
    if (hf_xml_get(event, "node") != NULL)
        hf_xml_set(xml, "delegate", hf_xml_get(event, "node"));
    if (hf_xml_get(event, "reason") != NULL)
        hf_xml_set(xml, "exit-reason", hf_xml_get(event, "reason"));
    time_text(event, when);
    hf_xml_set(xml, "completed", when);
}

static void print_event(const xmlNode *event)
{
    const char *state = hf_xml_get_or(event, "state", ""), *by = hf_xml_get_or(event, "node", "a node");
    const char *action = hf_xml_get_or(event, "action", ""), *target = hf_xml_get_or(event, "target", "");
    const char *origin = hf_xml_get_or(event, "origin", "the cluster");
    char when[64];

    time_text(event, when);
    if (strcmp(state, "pending") == 0)
        printf("%s of %s pending: client=holdfastd, origin=%s\n", action, target, origin);
    else
        printf("%s was%s able to %s node %s on behalf of holdfastd from %s at %s\n", by,
               strcmp(state, "success") == 0 ? "" : " not", strcmp(action, "off") == 0 ? "turn off" : action,
               target, origin, when);
}

static int history(struct compat *compat, const struct stonith_options *options, const char *request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *doc = xmlNewDoc((const xmlChar *)"1.0");
    xmlNode *result = xmlNewDocNode(doc, NULL, (const xmlChar *)"pacemaker-result", NULL), *list, *root;
    struct hf_error *error = compat_cib(compat, &root);
    int count = 0;

    xmlDocSetRootElement(doc, result);
    if (error != NULL)
        return compat_fail_error(compat, error);
    hf_xml_set(result, "api-version", "2.25");
    hf_xml_set(result, "request", request);
    list = hf_xml_add(result, "list");
    hf_xml_set(list, "name", "fencing history");
    HF_XML_EACH (event, hf_xml_child(hf_xml_child(root, "status"), "fence-history"), "fence-event") {
        if (strcmp(options->node, "*") != 0 && strcmp(options->node, hf_xml_get_or(event, "target", "")) != 0)
            continue;
        count++;
        if (options->xml)
            compat_add_fence_event(list, event);
        else
            print_event(event);
    }
    if (!options->xml) {
        printf("%d event%s found\n", count, count == 1 ? "" : "s");
        return COMPAT_OK;
    }
    hf_xml_setf(list, "count", "%d", count);
    hf_xml_set(hf_xml_add(result, "status"), "code", "0");
    hf_xml_set(hf_xml_child(result, "status"), "message", "OK");

    HF_CLEANUP(hf_freep) char *text = hf_xml_text(result, true);

    hf_print_data("%s\n", text);
    return COMPAT_OK;
}

/* --- fencing --- */

static int fence(struct compat *compat, const struct stonith_options *options)
{
    const char *action = options->command == 'B' ? "reboot" : options->command == 'F' ? "off" : "on";
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error;

    hf_buf_puts(&request, options->command == 'C' ? "<confirm-off node=\"" : "<fence node=\"");
    hf_buf_xml(&request, options->node);
    if (options->command == 'C')
        hf_buf_puts(&request, "\"/>");
    else
        hf_buf_printf(&request, "\" action=\"%s\" timeout=\"%lld\"/>", action,
                      (long long)options->timeout_ms);
    error = compat_call_for(compat, hf_buf_text(&request), options->timeout_ms, NULL);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

/* --- options --- */

static const struct option known[] = {
    {"history", required_argument, NULL, 'H'},
    {"reboot", required_argument, NULL, 'B'},
    {"fence", required_argument, NULL, 'F'},
    {"unfence", required_argument, NULL, 'U'},
    {"confirm", required_argument, NULL, 'C'},
    {"timeout", required_argument, NULL, 't'},
    {"tag", required_argument, NULL, OPT_IGNORED},
    {"tolerance", required_argument, NULL, OPT_IGNORED},
    {"delay", required_argument, NULL, OPT_IGNORED},
    {"broadcast", no_argument, NULL, OPT_IGNORED},
    {"quiet", no_argument, NULL, 'q'},
    {"verbose", no_argument, NULL, OPT_IGNORED},
    {"output-as", required_argument, NULL, OPT_OUTPUT_AS},
    {NULL, 0, NULL, 0},
};

static bool take_option(struct stonith_options *options, int option)
{
    switch (option) {
    case '?':
        return false;
    case 'H':
    case 'B':
    case 'F':
    case 'U':
    case 'C':
        options->command = option;
        options->node = optarg;
        return true;
    case 't':
        return hf_duration_ms(optarg, HF_BARE_SECONDS, &options->timeout_ms) && options->timeout_ms > 0;
    case OPT_OUTPUT_AS:
        options->xml = strcmp(optarg, "xml") == 0;
        return options->xml || strcmp(optarg, "text") == 0;
    default:
        return true;
    }
}

int compat_run_stonith(struct compat *compat, int argc, char **argv)
{
    struct stonith_options options = {.timeout_ms = FENCE_MS};
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    int option;

    for (int i = 0; i < argc; i++)
        hf_buf_printf(&request, "%s%s", i > 0 ? " " : "", i == 0 ? compat->name : argv[i]);
    while ((option = getopt_long(argc, argv, "H:B:F:U:C:t:T:y:bqV", known, NULL)) != -1)
        if (!take_option(&options, option))
            return compat_fail(compat, COMPAT_USAGE,
                               "invalid or unsupported option\n"
                               "hint: see 'holdfast help fence' for other operations");
    if (options.command == 0)
        return compat_fail(compat, COMPAT_USAGE,
                           "one of --reboot, --fence, --unfence, --confirm or --history is required");
    return options.command == 'H' ? history(compat, &options, hf_buf_text(&request))
                                  : fence(compat, &options);
}
