/* stonith.c - stonith_admin: its options, and the commands that fence a node; see compat.h. */
#include "cli/pacemaker/stonith.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/clock.h"
#include "lib/duration.h"
#include "lib/print.h"

enum { FENCE_MS = 120000, DAY_S = 86400, OPT_OUTPUT_AS = 256, OPT_OUTPUT_TO, OPT_TOLERANCE };

/* --- lists --- */

struct stonith_list stonith_list_begin(const struct compat *compat, const char *title, const char *noun)
{
    struct stonith_list list = {.noun = noun};

    if (compat->result != NULL) {
        list.xml = hf_xml_add(compat->result, "list");
        hf_xml_set(list.xml, "name", title);
    }
    return list;
}

void stonith_list_add(struct stonith_list *list, const char *kind, const char *text)
{
    list->count++;
    if (list->xml != NULL)
        hf_xml_set(api_add_text(list->xml, "item", text), "name", kind);
    else
        hf_print_data("%s\n", text);
}

void stonith_list_end(const struct stonith_list *list)
{
    if (list->xml != NULL)
        hf_xml_setf(list->xml, "count", "%d", list->count);
    else
        printf("%d %s%s found\n", list->count, list->noun, list->count == 1 ? "" : "s");
}

/* --- fencing --- */

static int fence(struct compat *compat, const struct stonith_options *options)
{
    const char *action = options->command == 'B' ? "reboot" : options->command == 'F' ? "off" : "on";
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error;
    xmlNode *cib;

    if (options->command != 'C' && options->tolerance_ms > 0) {
        error = compat_cib(compat, &cib);
        if (error != NULL)
            return compat_fail_error(compat, error);
        if (stonith_done_lately(options, cib, action))
            return COMPAT_OK;
    }
    if (options->command != 'C' && options->delay_s > 0)
        hf_sleep_ms(options->delay_s * 1000);
    hf_buf_puts(&request, options->command == 'C' ? "<confirm-off node=\"" : "<fence node=\"");
    hf_buf_xml(&request, options->subject);
    if (options->command == 'C')
        hf_buf_puts(&request, "\"/>");
    else
        hf_buf_printf(&request, "\" action=\"%s\" timeout=\"%lld\"/>", action,
                      (long long)options->timeout_ms);
    error = compat_call_for(compat, hf_buf_text(&request), options->timeout_ms, NULL);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

/* A request cannot tell the coordinator to skip a device's delay. */
static int fence_without_delay(struct compat *compat, const struct stonith_options *options,
                               const struct fence_config *config)
{
    for (size_t i = 0; i < config->n_devices; i++) {
        const struct fence_device *device = config->devices[i];

        if (fence_config_tries(config, device, options->subject) &&
            (device->delay_max_ms > 0 || fence_device_delay(device, options->subject, 0) > 0))
            hf_print_message("%s: warning: the delay of device '%s' cannot be skipped\n", compat->name,
                             device->id);
    }
    return fence(compat, options);
}

/* --- options --- */

static const struct option known[] = {
    {"list", required_argument, NULL, 'l'},
    {"list-registered", no_argument, NULL, 'L'},
    {"list-installed", no_argument, NULL, 'I'},
    {"list-targets", required_argument, NULL, 's'},
    {"metadata", no_argument, NULL, 'M'},
    {"query", required_argument, NULL, 'Q'},
    {"validate", no_argument, NULL, 'K'},
    {"history", required_argument, NULL, 'H'},
    {"last", required_argument, NULL, 'h'},
    {"reboot", required_argument, NULL, 'B'},
    {"fence", required_argument, NULL, 'F'},
    {"unfence", required_argument, NULL, 'U'},
    {"confirm", required_argument, NULL, 'C'},
    {"version", no_argument, NULL, '$'},
    {"agent", required_argument, NULL, 'a'},
    {"option", required_argument, NULL, 'o'},
    {"env-option", required_argument, NULL, 'e'},
    {"timeout", required_argument, NULL, 't'},
    {"tag", required_argument, NULL, 'T'},
    {"tolerance", required_argument, NULL, OPT_TOLERANCE},
    {"delay", required_argument, NULL, 'y'},
    {"as-node-id", no_argument, NULL, 'n'},
    {"cleanup", no_argument, NULL, 'c'},
    {"broadcast", no_argument, NULL, 'b'},
    {"quiet", no_argument, NULL, 'q'},
    {"verbose", no_argument, NULL, 'V'},
    {"output-as", required_argument, NULL, OPT_OUTPUT_AS},
    {"output-to", required_argument, NULL, OPT_OUTPUT_TO},
    {NULL, 0, NULL, 0},
};

static bool take_parameter(struct stonith_options *options, bool from_environment)
{
    size_t length = strcspn(optarg, "=\r\n");
    char *name = hf_arena_printf(options->arena, "%.*s", (int)length, optarg);
    char *value = from_environment        ? getenv(hf_arena_printf(options->arena, "OCF_RESKEY_%s", name))
                  : optarg[length] == '=' ? optarg + length + 1
                                          : NULL;

    options->pairs = hf_realloc(options->pairs, options->n_pairs + 1, sizeof(*options->pairs));
    options->pairs[options->n_pairs++] = (struct fence_pair){name, value};
    return length > 0 && value != NULL;
}

static bool take_option(struct stonith_options *options, int option)
{
    switch (option) {
    case '?':
        return false;
    case 'a':
        options->agent = optarg;
        return true;
    case 'o':
    case 'e':
        return take_parameter(options, option == 'e');
    case 't':
        if (!hf_duration_ms(optarg, HF_BARE_SECONDS, &options->timeout_ms))
            return false;
        if (options->timeout_ms > DAY_S * INT64_C(1000))
            options->timeout_ms = DAY_S * INT64_C(1000);
        return options->timeout_ms > 0;
    case OPT_TOLERANCE:
        return hf_duration_ms(optarg, HF_BARE_SECONDS, &options->tolerance_ms);
    case 'y':
        return hf_parse_int64(optarg, &options->delay_s) && options->delay_s >= -1 &&
               options->delay_s <= DAY_S;
    case 'n':
        return options->as_node_id = true;
    case 'c':
        return options->cleanup = true;
    case 'b':
        return options->broadcast = true;
    case 'q':
        return options->quiet = true;
    case 'V':
        return options->verbose = true;
    case 'T': /* It only labels Pacemaker's log. */
        return true;
    default:
        if (options->command != 0)
            return false;
        options->command = option;
        options->subject = optarg;
        return true;
    }
}

static int run_with_cib(struct compat *compat, const struct stonith_options *options)
{
    xmlNode *cib;
    struct hf_error *error = compat_cib(compat, &cib);
    struct fence_config *config;
    int code;

    if (error != NULL)
        return compat_fail_error(compat, error);
    if (options->command == 'H')
        return stonith_history(compat, options, cib);
    if (options->command == 'h')
        return stonith_last(compat, options, cib);
    config = fence_config_read(hf_xml_child(cib, "configuration"), NULL, NULL, NULL);
    if (options->command == 'l' || options->command == 'L')
        code = stonith_devices(compat, options, config);
    else if (options->command == 'Q' || options->command == 's')
        code = stonith_ask_device(compat, options, config);
    else
        code = fence_without_delay(compat, options, config);
    fence_config_free(config);
    return code;
}

static int run_command(struct compat *compat, const struct stonith_options *options)
{
    switch (options->command) {
    case 0:
        return compat_fail(compat, COMPAT_USAGE, "no command given\nhint: see 'stonith_admin --help'");
    case '$':
        return compat_print_version();
    case 'I':
        return stonith_installed(compat, options);
    case 'M':
    case 'K':
        return stonith_ask_agent(compat, options);
    case 'B':
    case 'F':
        return options->delay_s < 0 ? run_with_cib(compat, options) : fence(compat, options);
    case 'U':
    case 'C':
        return fence(compat, options);
    default:
        return run_with_cib(compat, options);
    }
}

int compat_run_stonith(struct compat *compat, int argc, char **argv)
{
    struct stonith_options options = {.timeout_ms = FENCE_MS};
    int option, code = COMPAT_OK;

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    options.arena = hf_arena_new();
    while (code == COMPAT_OK && (option = getopt_long(argc, argv, "l:LIs:MQ:KH:h:B:F:U:C:$a:o:e:t:T:y:ncbqV",
                                                      known, NULL)) != -1) {
        if (option == OPT_OUTPUT_AS)
            code = compat_output_as(compat, optarg, argc, argv);
        else if (option == OPT_OUTPUT_TO)
            code = compat_output_to(compat, optarg);
        else if (!take_option(&options, option))
            code = compat_bad_option(compat);
    }
    if (code == COMPAT_OK)
        code = optind < argc ? compat_fail(compat, COMPAT_USAGE, "unexpected argument '%s'", argv[optind])
                             : run_command(compat, &options);
    free(options.pairs);
    hf_arena_free(options.arena);
    return code;
}
