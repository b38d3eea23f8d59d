/* cmd_watchdog.c - `holdfast watchdog', which turns the nodes' watchdogs on and off and shows their state.
 *
 * Each node acts independently (setup/watchdog.h), so a failure on one node does not undo the others. */
#include <inttypes.h>
#include <string.h>

#include "cli/config/gated.h"
#include "cli/config/max_hold.h"
#include "cli/shell/command.h"
#include "daemon/cib/query.h"
#include "lib/error_hint.h"
#include "lib/ini.h"
#include "lib/print.h"
#include "lib/random.h"
#include "lib/xml.h"
#include "proto/conf/guard_conf.h"
#include "proto/delays.h"
#include "proto/facts/facts.h"
#include "setup/watchdog.h"
#include "setup/watchdog_devices.h"
#include "status/timing.h"

#define PATH_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-:"

enum { TRIES = 5 };

struct watchdog_order {
    const char *device; /* NULL for `off' and `status' */
    uint32_t timeout_ms;
    int64_t default_ms; /* without timeout_ms: for a node that has no watchdog yet */
    char **nodes;       /* none means all */
    size_t count;
};

static bool watchdog_addresses(const struct watchdog_order *order, const xmlNode *node)
{
    for (size_t i = 0; i < order->count; i++)
        if (strcmp(order->nodes[i], hf_xml_get_or(node, "name", "")) == 0)
            return true;
    return order->count == 0;
}

/* --- the answers --- */

static struct facts watchdog_facts_of(const xmlNode *node)
{
    xmlChar *text = xmlNodeGetContent(hf_xml_child(node, "answer"));
    struct facts facts = {0};

    facts_parse(&facts, (const char *)text);
    xmlFree(text);
    return facts;
}

/* A daemon that knows the question begins its answer with the time. */
static bool watchdog_is_late(const struct facts *facts)
{
    return facts_next(facts, FACT_CLOCK, NULL) != NULL &&
           facts_next(facts, FACT_WATCHDOG_STATE, NULL) == NULL;
}

static const char *watchdog_why_silent(const xmlNode *node, const struct facts *facts)
{
    bool member = false;

    hf_parse_bool(hf_xml_get(node, "member"), &member);
    if (watchdog_is_late(facts))
        return "the node did not finish in time; hint: see 'holdfast watchdog status'";
    if (hf_xml_child(node, "answer") != NULL)
        return "the node runs a version of Holdfast without this command; hint: upgrade it, then repeat the "
               "command";
    if (member)
        return "the node did not answer; hint: run 'holdfast status'; the node may have failed, or a node "
               "may still run version 0.1.0";
    return "the node is offline; hint: repeat the command when it is online";
}

static const char *watchdog_field(const struct fact *state, size_t field)
{
    return state != NULL && state->field[field][0] != '\0' ? state->field[field] : NULL;
}

static bool watchdog_mode_is(const struct fact *state, enum guard_watchdog_mode mode)
{
    return fact_is(state, WATCHDOG_MODE, guard_watchdog_mode_name(mode));
}

static void watchdog_write_state(struct hf_writer *writer, const char *name, const struct fact *state)
{
    const char *mode = watchdog_field(state, WATCHDOG_MODE), *device = watchdog_field(state, WATCHDOG_DEVICE);
    const char *driver = watchdog_field(state, WATCHDOG_DRIVER);
    int64_t timeout_ms = state != NULL ? fact_number(state, WATCHDOG_TIMEOUT_MS) : 0;
    bool armed = mode != NULL && (watchdog_mode_is(state, GUARD_WATCHDOG_FED) ||
                                  watchdog_mode_is(state, GUARD_WATCHDOG_STARVED));

    hf_write_string(writer, "node", NULL, name);
    hf_write_string(writer, "state", NULL, mode);
    if (mode != NULL)
        hf_write_bool(writer, "armed", NULL, armed);
    else
        hf_write_string(writer, "armed", NULL, NULL);
    hf_write_string(writer, "device", NULL, device);
    hf_write_string(writer, "driver", NULL, driver);
    if (timeout_ms > 0)
        hf_write_int(writer, "timeout-ms", NULL, timeout_ms);
    else
        hf_write_string(writer, "timeout-ms", NULL, NULL);
    if (mode == NULL || device == NULL)
        hf_write_line(writer, "%s: %s", name, mode == NULL ? "unknown" : "off");
    else
        hf_write_line(writer, "%s: %s (%s), timeout %s, %s", name, device,
                      driver != NULL ? driver : "unknown driver", DELAY_TEXT(timeout_ms),
                      armed ? "armed"
                      : watchdog_field(state, WATCHDOG_PROBLEM) != NULL
                          ? "not armed"
                          : "not armed until a resource needs it");
}

/* Returns whether the node has no problem. */
static bool watchdog_write_node(struct hf_writer *writer, const xmlNode *node)
{
    HF_CLEANUP(facts_clear) struct facts facts = watchdog_facts_of(node);
    const struct fact *state = facts_next(&facts, FACT_WATCHDOG_STATE, NULL);
    const char *problem =
        state != NULL ? watchdog_field(state, WATCHDOG_PROBLEM) : watchdog_why_silent(node, &facts);

    hf_write_object(writer, NULL);
    watchdog_write_state(writer, hf_xml_get_or(node, "name", "?"), state);
    hf_write_string(writer, "problem", NULL, problem);
    hf_write_end(writer);
    if (problem != NULL)
        hf_write_with_hint(writer, "    ", "  * %s", problem);
    return problem == NULL;
}

/* Sets the exit status. failure begins the last line, which names the nodes that have a problem. */
static void watchdog_write_nodes(struct session *session, const struct watchdog_order *order,
                                 const xmlDoc *reply, const char *failure)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf failed = {0};

    hf_write_list(session->writer, "nodes");
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node")
        if (watchdog_addresses(order, node) && !watchdog_write_node(session->writer, node))
            hf_buf_printf(&failed, "%s%s", failed.length > 0 ? ", " : "", hf_xml_get_or(node, "name", "?"));
    hf_write_end(session->writer);
    session->verdict = failed.length > 0;
    if (failed.length > 0 && failure != NULL)
        hf_write_line(session->writer, "%s %s.", failure, hf_buf_text(&failed));
}

/* --- the requests --- */

static struct hf_error *watchdog_ask_state(struct session *session, xmlDoc **reply)
{
    return session_call(session, "<ask what=\"watchdog\"/>", SESSION_CALL_MS, reply);
}

static struct hf_error *watchdog_check_nodes(struct session *session, const struct watchdog_order *order)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = order->count > 0 ? watchdog_ask_state(session, &reply) : NULL;

    for (size_t i = 0; i < order->count && error == NULL; i++) {
        bool exists = false;

        HF_XML_EACH (node, xmlDocGetRootElement(reply), "node")
            exists = exists || strcmp(order->nodes[i], hf_xml_get_or(node, "name", "")) == 0;
        if (!exists)
            error = hf_error_new(HF_REFUSED, "there is no node '%s'", order->nodes[i]);
    }
    return error;
}

static bool watchdog_any_is_late(const xmlDoc *reply)
{
    HF_XML_EACH (node, xmlDocGetRootElement(reply), "node") {
        HF_CLEANUP(facts_clear) struct facts facts = watchdog_facts_of(node);

        if (watchdog_is_late(&facts))
            return true;
    }
    return false;
}

/* A slow node carries on after its answer was cut off, and a repeated request reports the result. */
static struct hf_error *watchdog_send(struct session *session, const struct watchdog_order *order)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = watchdog_check_nodes(session, order);
    uint64_t id;

    hf_random(&id, sizeof(id));
    hf_buf_printf(&request, "<ask what=\"write-watchdog %" PRIx64, id);
    if (order->device != NULL)
        hf_buf_printf(&request, " on %" PRIu32 " %" PRId64 " %s", order->timeout_ms, order->default_ms,
                      order->device);
    else
        hf_buf_puts(&request, " off");
    for (size_t i = 0; i < order->count; i++) {
        hf_buf_putc(&request, ' ');
        hf_buf_xml(&request, order->nodes[i]);
    }
    hf_buf_puts(&request, "\"/>");
    for (int i = 0; i < TRIES && error == NULL && (reply == NULL || watchdog_any_is_late(reply)); i++) {
        xmlFreeDoc(HF_STEAL(reply));
        error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    }
    if (error == NULL)
        watchdog_write_nodes(session, order, reply, "The command failed on");
    return error;
}

/* --- warnings --- */

static void watchdog_warn_of_max_hold(struct session *session, uint32_t timeout_ms)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib);

    if (error == NULL)
        max_hold_warn_of_watchdog(xmlDocGetRootElement(cib), timeout_ms);
}

static void watchdog_warn_of_storage(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = session_cib(session, &cib), *refusal = NULL;

    if (error == NULL)
        refusal = gated_refuse_storage(NULL, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
    if (refusal != NULL)
        hf_print_message("holdfast: warning: %s\n", hf_error_text(refusal));
}

/* --- short timeouts --- */

/* The watchdog must outlast a restart of the guard, and any pause that corosync tolerates. */
static int64_t watchdog_safe_timeout(struct session *session)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    int64_t safe_ms = GUARD_WATCHDOG_DEFAULT_MS;

    hf_error_free(session_cib(session, &cib)); /* the request then fails too */
    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement(cib), "status"), "node_state") {
        const struct status_timing timing = status_timing_read(state);

        if (status_timing_least_watchdog(&timing) > safe_ms)
            safe_ms = status_timing_least_watchdog(&timing);
    }
    return safe_ms;
}

static struct hf_error *watchdog_check_timeout(struct session *session, uint32_t timeout_ms)
{
    int64_t safe_ms = watchdog_safe_timeout(session);

    if (timeout_ms >= safe_ms || session->force)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "with a timeout of %s, a pause or a restart of the guard could reset a healthy node\n"
                        "hint: use at least %" PRId64 "s, or --force",
                        DELAY_TEXT(timeout_ms), safe_ms / 1000);
}

/* --- the commands --- */

/* Whether argv[*at] is this option.  If so, *at advances to the word that has the value. */
static bool watchdog_option(const char *name, int argc, char **argv, int *at, const char **value)
{
    const char *word = argv[*at];

    if (strncmp(word, name, strlen(name)) != 0)
        return false;
    if (word[strlen(name)] == '=')
        *value = word + strlen(name) + 1;
    else
        *value = *at + 1 < argc ? argv[++*at] : "";
    return true;
}

static struct hf_error *watchdog_take_device(const char *device, struct watchdog_order *order)
{
    if (order->device != NULL)
        return hf_error_new(HF_USAGE, "--device and --softdog cannot be combined");
    order->device = device;
    return NULL;
}

static struct hf_error *watchdog_take_word(int argc, char **argv, int *at, struct watchdog_order *order)
{
    char *word = argv[*at];
    const char *value;

    if (strcmp(word, "--softdog") == 0)
        return watchdog_take_device(WATCHDOG_SOFTDOG, order);
    if (watchdog_option("--device", argc, argv, at, &value)) {
        if (*value != '/' || value[strspn(value, PATH_CHARACTERS)] != '\0')
            return hf_error_new(HF_USAGE, "--device: found '%s', expected a path such as /dev/watchdog0",
                                value);
        return watchdog_take_device(value, order);
    }
    if (watchdog_option("--timeout", argc, argv, at, &value)) {
        if (!hf_ini_number(value, true, GUARD_WATCHDOG_MIN_MS, GUARD_WATCHDOG_MAX_MS, &order->timeout_ms))
            return hf_error_new(HF_USAGE,
                                "--timeout: found '%s', expected a time from %ds to %ds, with its unit",
                                value, GUARD_WATCHDOG_MIN_MS / 1000, GUARD_WATCHDOG_MAX_MS / 1000);
        return NULL;
    }
    order->nodes[order->count++] = word;
    return NULL;
}

static struct hf_error *run_on(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_freep) char **nodes = hf_calloc((size_t)argc, sizeof(*nodes));
    struct watchdog_order order = {.nodes = nodes};
    struct hf_error *error = NULL;

    for (int i = 1; i < argc && error == NULL; i++)
        error = watchdog_take_word(argc, argv, &i, &order);
    if (order.device == NULL)
        order.device = WATCHDOG_ANY;
    if (error == NULL && order.timeout_ms > 0)
        error = watchdog_check_timeout(session, order.timeout_ms);
    if (error == NULL && order.timeout_ms == 0)
        order.default_ms = watchdog_safe_timeout(session);
    if (error == NULL && order.timeout_ms > 0)
        watchdog_warn_of_max_hold(session, order.timeout_ms);
    return error != NULL ? error : watchdog_send(session, &order);
}

static struct hf_error *run_off(struct session *session, int argc, char **argv)
{
    watchdog_warn_of_storage(session);
    return watchdog_send(session, &(struct watchdog_order){.nodes = argv + 1, .count = (size_t)argc - 1});
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL;
    struct hf_error *error = watchdog_ask_state(session, &reply);

    if (error == NULL)
        watchdog_write_nodes(session, &(struct watchdog_order){0}, reply, NULL);
    return error;
}

static const struct command commands[] = {
    {"on", "[--timeout TIME] [--softdog] [--device PATH] [NODE...]",
     "Set up the hardware's watchdog, or else softdog, on all nodes or on the given ones", "--timeout 10s",
     run_on, NULL, COMMAND_CLUSTER, COMPLETE_NODES},
    {"off", "[NODE...]", "Stop using a watchdog on all nodes or on the given ones", "node2", run_off, NULL,
     COMMAND_CLUSTER, COMPLETE_NODES},
    {"status", "", "Print each node's watchdog device, its driver and timeout, and whether it is armed", "",
     run_status, NULL, COMMAND_CLUSTER, COMPLETE_NOTHING},
};

const struct command_area area_watchdog = {"watchdog", "The watchdogs that reset a node that hangs", commands,
                                           HF_ARRAY_LENGTH(commands), "status"};
