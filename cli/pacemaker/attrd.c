/* attrd.c - attrd_updater, for transient node attributes; see compat.h.
 *
 * The daemon stores private and dampened attributes under prefixed names (HISTORY_PRIVATE, HISTORY_DAMPENED).
 * A query returns the newest value, whichever kind it is. */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/pacemaker/arguments.h"
#include "cli/pacemaker/attribute.h"
#include "cli/pacemaker/compat.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"

struct attrd_request {
    int command; /* U, D, Q, R or Y */
    const char *name, *pattern, *value, *node;
    int64_t dampening_ms;
    bool is_private, all;
};

/* --- queries --- */

static const char *stored(const xmlNode *state, const char *prefix, const char *name)
{
    HF_CLEANUP(hf_freep) char *full = hf_asprintf("%s%s", prefix, name);

    return cib_transient(state, full);
}

/* The value on a node, borrowed, or NULL. */
static const char *newest(const xmlNode *state, const char *name)
{
    const char *value = state == NULL ? NULL : stored(state, HISTORY_PRIVATE, name);
    const char *waiting = state == NULL ? NULL : stored(state, HISTORY_DAMPENED, name);

    if (value != NULL)
        return value;
    if (waiting != NULL)
        return strchr(waiting, ' ') == NULL ? NULL : strchr(waiting, ' ') + 1;
    return state == NULL ? NULL : stored(state, "", name);
}

static void print(const struct compat *compat, const char *name, const char *node, const char *value)
{
    if (compat->result != NULL) {
        xmlNode *xml = hf_xml_add(compat->result, "attribute");

        hf_xml_set(xml, "name", name);
        hf_xml_set(xml, "value", value);
        hf_xml_set(xml, "host", node);
    } else {
        hf_print_data("name=\"%s\" host=\"%s\" value=\"%s\"\n", name, node, value);
    }
}

/* A query for one node prints an empty value if only other nodes have the attribute. Agents parse a
 * single line, so they get their own node by default. Other callers get all nodes. */
static int query(struct compat *compat, const struct attrd_request *request)
{
    const char *node = request->node != NULL ? request->node : getenv("OCF_RESKEY_CRM_meta_on_node");
    bool one = !request->all && node != NULL && node[0] != '\0', found = false;
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return compat_fail_error(compat, error);
    HF_XML_EACH (state, hf_xml_child(root, "status"), "node_state") {
        const char *value = newest(state, request->name);

        if (value != NULL && !one)
            print(compat, request->name, hf_xml_get_or(state, "uname", ""), value);
        found = found || value != NULL;
    }
    if (!found)
        return compat_fail(compat, COMPAT_NO_SUCH, "Could not query value of %s: attribute does not exist",
                           request->name);
    if (one) {
        const char *value = newest(compat_find_state(root, node), request->name);

        print(compat, request->name, node, value == NULL ? "" : value);
    }
    return COMPAT_OK;
}

/* --- changes --- */

static void put(struct hf_buf *buf, const char *name, const char *value)
{
    hf_buf_printf(buf, " %s=\"", name);
    hf_buf_xml(buf, value);
    hf_buf_putc(buf, '"');
}

static struct hf_error *send(struct compat *compat, const struct attrd_request *request, const char *node,
                             const char *value, bool plain)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf buf = {0};

    hf_buf_puts(&buf, "<attribute");
    put(&buf, "node", node);
    put(&buf, "name", request->name);
    if (value != NULL)
        put(&buf, "value", value);
    put(&buf, "lifetime", "reboot");
    if (!plain && request->dampening_ms > 0)
        hf_buf_printf(&buf, " dampening=\"%lld\"", (long long)request->dampening_ms);
    if (!plain && request->is_private)
        put(&buf, "private", "true");
    hf_buf_puts(&buf, "/>");
    return compat_call(compat, hf_buf_text(&buf), NULL);
}

static struct hf_error *update(struct compat *compat, const struct attrd_request *request)
{
    const char *node = request->node;
    HF_CLEANUP(hf_freep) char *value = NULL;
    xmlNode *root;
    struct hf_error *error = NULL;

    if (request->command == 'U' && strncmp(request->value, "value", strlen("value")) == 0) {
        error = compat_cib(compat, &root);
        if (error == NULL)
            value = compat_expand(request->value, newest(compat_find_state(root, node), request->name));
    } else if (request->command == 'U') {
        value = hf_strdup(request->value);
    }
    if (error != NULL)
        return error;
    error = send(compat, request, node, value, false);
    /* After a package upgrade, the old daemon may still be running, and it does not know these options. */
    if (error != NULL && hf_error_kind(error) == HF_USAGE &&
        (request->dampening_ms > 0 || request->is_private)) {
        hf_error_free(error);
        error = send(compat, request, node, value, true);
    }
    return error;
}

/* Returns the name that users know, or NULL if the attribute is also stored under that name. */
static const char *public_name(const xmlNode *state, const char *name)
{
    static const char *const prefixes[] = {HISTORY_PRIVATE, HISTORY_DAMPENED};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(prefixes); i++) {
        size_t length = strlen(prefixes[i]);

        if (strncmp(name, prefixes[i], length) == 0)
            return cib_transient(state, name + length) == NULL ? name + length : NULL;
    }
    return name;
}

static int update_matching(struct compat *compat, struct attrd_request request)
{
    regex_t pattern;
    int code = attribute_compile(compat, request.pattern, &pattern);
    xmlNode *root, *state;
    struct hf_error *error;

    if (code != COMPAT_OK)
        return code;
    error = compat_cib(compat, &root);
    state = error == NULL ? cib_node_state(root, request.node) : NULL;
    CIB_EACH_TRANSIENT (pair, state, "") {
        request.name = public_name(state, pair.name);
        if (error == NULL && request.name != NULL && regexec(&pattern, request.name, 0, NULL, 0) == 0)
            error = update(compat, &request);
    }
    regfree(&pattern);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}

/* --- options --- */

static const struct option known[] = {
    {"name", required_argument, NULL, 'n'},
    {"update", required_argument, NULL, 'U'},
    {"update-both", required_argument, NULL, 'B'},
    {"update-delay", no_argument, NULL, 'Y'},
    {"query", no_argument, NULL, 'Q'},
    {"delete", no_argument, NULL, 'D'},
    {"refresh", no_argument, NULL, 'R'},
    {"delay", required_argument, NULL, 'd'},
    {"set", required_argument, NULL, 's'},
    {"node", required_argument, NULL, 'N'},
    {"all", no_argument, NULL, 'A'},
    {"lifetime", required_argument, NULL, 'l'},
    {"private", no_argument, NULL, 'p'},
    {"quiet", no_argument, NULL, 'q'},
    {"section", required_argument, NULL, 'S'},
    {"pattern", required_argument, NULL, 'P'},
    {"wait", required_argument, NULL, 'W'},
    {NULL, 0, NULL, 0},
};

static int take_option(struct compat *compat, void *context, int option)
{
    struct attrd_request *request = context;

    switch (option) {
    case 'n':
        request->name = optarg;
        break;
    case 'N':
        request->node = optarg;
        break;
    case 'U':
    case 'B':
    case 'v':
        request->command = 'U';
        request->value = optarg;
        break;
    case 'Q':
    case 'D':
    case 'R':
    case 'Y':
        request->command = option;
        break;
    case 'P':
        request->pattern = optarg;
        break;
    case 'A':
        request->all = true;
        break;
    case 'p':
        request->is_private = true;
        break;
    case 'd':
        if (!sched_parse_interval(optarg, &request->dampening_ms))
            return compat_fail(compat, COMPAT_USAGE, "invalid delay '%s'", optarg);
        break;
    case 'W':
        return attribute_check_wait(compat, optarg);
    }
    return COMPAT_OK;
}

int compat_run_attrd(struct compat *compat, int argc, char **argv)
{
    const struct arguments arguments = {argc, argv, "n:U:B:v:YQDRd:s:N:Al:pqS:P:W:", known, take_option};
    struct attrd_request request = {.command = 'Q'};
    HF_CLEANUP(hf_freep) char *here = NULL;
    struct hf_error *error;
    int code;

    if (!arguments_read(compat, &arguments, &request, &code))
        return code;
    if (request.command == 'R') /* the CIB is the only store, so it is always up to date */
        return COMPAT_OK;
    if (request.command == 'Y') {
        hf_print_message("%s: warning: --update-delay has no effect\nhint: add --delay to each update\n",
                         compat->name);
        return COMPAT_OK;
    }
    if (request.name == NULL && (request.pattern == NULL || request.command == 'Q'))
        return compat_fail(compat, COMPAT_USAGE, "Command requires --name argument");
    if (request.command == 'Q')
        return query(compat, &request);
    if (request.node == NULL) {
        error = compat_local_name(compat, &here);
        if (error != NULL)
            return compat_fail_error(compat, error);
        request.node = here;
    }
    if (request.name == NULL)
        return update_matching(compat, request);
    error = update(compat, &request);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}
