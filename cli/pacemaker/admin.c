/* admin.c - crmadmin, which reports the coordinator (DC) and the state of each node's daemon; see compat.h.
 */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "cli/pacemaker/compat.h"
#include "daemon/sched/sched.h"
#include "lib/clock.h"
#include "lib/duration.h"

enum { DEFAULT_TIMEOUT_MS = 30000, IDLE_MS = 1000, POLL_MS = 200, OPT_OUTPUT_AS = 256, OPT_OUTPUT_TO };

struct admin_options {
    int command;
    const char *argument;
    const char *timeout; /* as given, or NULL */
    int64_t timeout_ms;
    bool quiet, export;
};

static const xmlNode *find_named(const xmlNode *parent, const char *element, const char *name)
{
    HF_XML_EACH (each, parent, element)
        if (strcasecmp(hf_xml_get_or(each, "name", ""), name) == 0)
            return each;
    return NULL;
}

static int show_dc(struct compat *compat, const struct admin_options *options)
{
    int64_t deadline = hf_monotonic_ms() + options->timeout_ms;

    do {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
        xmlNode *local;
        struct hf_error *error = compat_node(compat, &reply, &local);

        if (error != NULL)
            return compat_fail_error(compat, error);

        const char *dc = hf_xml_get_or(local, "dc", "");

        if (*dc == '\0') {
            hf_sleep_ms(POLL_MS);
            continue;
        }
        if (compat->result != NULL)
            hf_xml_set(hf_xml_add(compat->result, "dc"), "node_name", dc);
        else
            printf("%s%s\n", options->quiet ? "" : "Designated Controller is: ", dc);
        return COMPAT_OK;
    } while (hf_monotonic_ms() < deadline);
    return compat_fail(compat, COMPAT_TIMEOUT, "no DC has been elected");
}

/* A node that has just died is still a member. DRBD's fence handler takes "ok" to mean that the peer is
 * alive, so the node must really answer. Any question will do. */
static int check_answer(struct compat *compat, const char *node, int64_t deadline)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    int64_t left = deadline - hf_monotonic_ms();
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error =
        hf_control_call(compat->control, "<ask what=\"corosync-nodes\"/>", left > 0 ? (int)left : 1, &reply);

    if (hf_error_kind(error) == HF_TIMED_OUT)
        return compat_fail(compat, COMPAT_TIMEOUT, "node '%s' did not answer within the timeout", node);
    if (error != NULL ||
        hf_xml_child(find_named(xmlDocGetRootElement(reply), "node", node), "answer") == NULL)
        return compat_fail(compat, COMPAT_TIMEOUT, "node '%s' does not answer", node);
    return COMPAT_OK;
}

static int show_controller(struct compat *compat, const struct admin_options *options)
{
    int64_t deadline = hf_monotonic_ms() + options->timeout_ms, half = options->timeout_ms / 2;
    HF_CLEANUP(hf_error_freep) struct hf_error *busy = NULL;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    const char *node = options->argument, *dc, *state;
    xmlNode *local;
    struct hf_error *error;

    /* The cluster is idle only when every member has confirmed it. Half of the time is kept for asking the
     * node. */
    api_set_timeout(options->timeout);
    busy = compat_settle(compat, half < IDLE_MS ? half + 1 : IDLE_MS);
    error = compat_node(compat, &reply, &local);
    api_set_timeout(NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    if (strcasecmp(hf_xml_get_or(local, "name", ""), node) != 0) {
        if (find_named(local, "member", node) == NULL)
            return compat_fail(compat, COMPAT_TIMEOUT, "node '%s' does not answer", node);

        int code = busy != NULL ? check_answer(compat, node, deadline) : COMPAT_OK;

        if (code != COMPAT_OK)
            return code;
    }
    dc = hf_xml_get_or(local, "dc", "");
    if (strcasecmp(dc, node) == 0)
        state = busy != NULL ? "S_TRANSITION_ENGINE" : "S_IDLE";
    else
        state = *dc == '\0' ? "S_PENDING" : "S_NOT_DC";
    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "crmd");

        hf_xml_set(xml, "node_name", node);
        hf_xml_set(xml, "state", state);
        hf_xml_set(xml, "result", "ok");
    } else if (options->quiet) {
        puts(state);
    } else {
        printf("Controller on %s in state %s: ok\n", node, state);
    }
    return COMPAT_OK;
}

static int show_daemon(struct compat *compat, const struct admin_options *options)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    xmlNode *local;
    struct hf_error *error;
    char now[API_TIME_SIZE];
    bool leaving = false;

    api_set_timeout(options->timeout);
    error = compat_node(compat, &reply, &local);
    api_set_timeout(NULL);
    if (error != NULL)
        return compat_fail_error(compat, error);
    hf_parse_bool(hf_xml_get(local, "leaving"), &leaving);
    api_utc_text(time(NULL), now);

    const char *state = leaving ? "shutting_down" : "running";

    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "pacemakerd");

        hf_xml_set(xml, "sys_from", "pacemakerd");
        hf_xml_set(xml, "state", state);
        hf_xml_set(xml, "last_updated", now);
    } else if (options->quiet) {
        puts(state);
    } else {
        printf("Status of pacemakerd: 'Pacemaker is %s' (last updated %s)\n",
               leaving ? "shutting down" : "running", now);
    }
    return COMPAT_OK;
}

static int list_nodes(struct compat *compat, const struct admin_options *options)
{
    static const char *const types[] = {
        [STATUS_NODE_CLUSTER] = "cluster", [STATUS_NODE_REMOTE] = "remote", [STATUS_NODE_GUEST] = "guest"};
    const char *wanted = options->argument != NULL ? options->argument : "all";
    struct sched_output *state;
    struct hf_error *error = compat_state(compat, &state);

    if (error != NULL)
        return compat_fail_error(compat, error);
    for (int i = 0; i < sched_status(state)->n_nodes; i++) {
        const struct status_node *node = &sched_status(state)->nodes[i];

        if (strstr(wanted, "all") == NULL && strstr(wanted, types[node->type]) == NULL)
            continue;
        if (compat->result != NULL) {
            xmlNode *xml = hf_xml_add(hf_xml_ensure(compat->result, "nodes"), "node");

            /* The schema of Pacemaker 2.1.5 has neither "cluster" nor "guest". */
            hf_xml_set(xml, "type", node->type == STATUS_NODE_CLUSTER ? "member" : "remote");
            hf_xml_set(xml, "name", node->name);
            hf_xml_set(xml, "id", node->id);
        } else if (options->quiet) {
            puts(node->name);
        } else if (options->export) {
            printf("export %s=%s\n", node->name, node->id);
        } else {
            printf("%s node: %s (%s)\n", types[node->type], node->name, node->id);
        }
    }
    return COMPAT_OK;
}

static int take_option(struct compat *compat, struct admin_options *options, int option)
{
    switch (option) {
    case 'D':
    case 'N':
    case 'P':
    case 'S':
    case '$':
        options->command = option;
        options->argument = optarg;
        return COMPAT_OK;
    case 't':
        if (!hf_duration_ms(optarg, HF_BARE_SECONDS, &options->timeout_ms))
            return compat_fail(compat, COMPAT_USAGE, "invalid duration '%s'", optarg);
        options->timeout = optarg;
        if (options->timeout_ms == 0) /* as in Pacemaker 2.1 */
            options->timeout_ms = DEFAULT_TIMEOUT_MS;
        else if (options->timeout_ms > INT_MAX)
            options->timeout_ms = INT_MAX;
        return COMPAT_OK;
    case 'B':
        options->export = true;
        return COMPAT_OK;
    case 'q':
        options->quiet = true;
        return COMPAT_OK;
    case 'V':
        return COMPAT_OK;
    case OPT_OUTPUT_TO:
        return compat_output_to(compat, optarg);
    default:
        return compat_bad_option(compat);
    }
}

int compat_run_admin(struct compat *compat, int argc, char **argv)
{
    static const struct option known[] = {
        {"dc_lookup", no_argument, NULL, 'D'},
        {"status", required_argument, NULL, 'S'},
        {"pacemakerd", no_argument, NULL, 'P'},
        {"nodes", optional_argument, NULL, 'N'},
        {"timeout", required_argument, NULL, 't'},
        {"bash-export", no_argument, NULL, 'B'},
        {"quiet", no_argument, NULL, 'q'},
        {"verbose", no_argument, NULL, 'V'},
        {"version", no_argument, NULL, '$'},
        {"output-as", required_argument, NULL, OPT_OUTPUT_AS},
        {"output-to", required_argument, NULL, OPT_OUTPUT_TO},
        {NULL, 0, NULL, 0},
    };
    struct admin_options options = {.timeout_ms = DEFAULT_TIMEOUT_MS};
    int option, code = COMPAT_OK;

    if (api_help(compat->name, argc, argv, known))
        return COMPAT_OK;
    while (code == COMPAT_OK && (option = getopt_long(argc, argv, "DS:PNt:BqV", known, NULL)) != -1)
        code = option == OPT_OUTPUT_AS ? compat_output_as(compat, optarg, argc, argv)
                                       : take_option(compat, &options, option);
    if (code != COMPAT_OK)
        return code;
    if (options.command == 'N' && options.argument == NULL && optind < argc)
        options.argument = argv[optind++];
    if (optind < argc)
        return compat_fail(compat, COMPAT_USAGE, "unexpected argument '%s'", argv[optind]);
    switch (options.command) {
    case 'D':
        return show_dc(compat, &options);
    case 'S':
        return show_controller(compat, &options);
    case 'P':
        return show_daemon(compat, &options);
    case 'N':
        return list_nodes(compat, &options);
    case '$': /* DRBD's fence handler tests the syntax of timeouts with "-t 100ms --version". */
        return compat_print_version();
    default:
        return compat_fail(compat, COMPAT_USAGE, "no command was specified\nhint: use -D, -S, -P or -N");
    }
}
