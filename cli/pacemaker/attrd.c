/* attrd.c - attrd_updater, for transient node attributes; see compat.h.
 *
 * The daemon stores private and dampened attributes under prefixed names (HISTORY_PRIVATE, HISTORY_DAMPENED).
 * A query returns the newest value, whichever kind it is. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "cli/pacemaker/compat.h"
#include "daemon/cib/query.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "lib/print.h"

struct attrd_request {
    int command; /* U, D, Q, or R for a command that does nothing */
    const char *name, *value, *node;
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

static void print(const char *name, const char *node, const char *value)
{
    hf_print_data("name=\"%s\" host=\"%s\" value=\"%s\"\n", name, node, value);
}

/* A query for one node prints an empty value if only other nodes have the attribute. */
static int query(struct compat *compat, const struct attrd_request *request)
{
    const char *here = getenv("OCF_RESKEY_CRM_meta_on_node");
    const char *node = request->node != NULL ? request->node : here;
    bool one = !request->all && node != NULL && node[0] != '\0', found = false;
    xmlNode *root;
    struct hf_error *error = compat_cib(compat, &root);

    if (error != NULL)
        return compat_fail_error(compat, error);
    HF_XML_EACH (state, hf_xml_child(root, "status"), "node_state") {
        const char *value = newest(state, request->name);

        if (value != NULL && !one)
            print(request->name, hf_xml_get_or(state, "uname", ""), value);
        found = found || value != NULL;
    }
    if (!found)
        return compat_fail(compat, COMPAT_NO_SUCH, "Could not query value of %s: attribute does not exist",
                           request->name);
    if (one) {
        const char *value = newest(compat_find_state(root, node), request->name);

        print(request->name, node, value == NULL ? "" : value);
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
    HF_CLEANUP(hf_freep) char *node = NULL;
    HF_CLEANUP(hf_freep) char *value = NULL;
    xmlNode *root;
    struct hf_error *error = NULL;

    if (request->node != NULL)
        node = hf_strdup(request->node);
    else
        error = compat_local_name(compat, &node);
    if (error == NULL && request->command == 'U' && strncmp(request->value, "value", strlen("value")) == 0) {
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
    {"verbose", no_argument, NULL, 'V'},
    {NULL, 0, NULL, 0},
};

/* Returns false for an unknown option or an invalid time. */
static bool take_option(struct attrd_request *request, int option)
{
    switch (option) {
    case 'n':
        request->name = optarg;
        return true;
    case 'N':
        request->node = optarg;
        return true;
    case 'U':
    case 'B':
    case 'v':
        request->command = 'U';
        request->value = optarg;
        return true;
    case 'Q':
    case 'D':
        request->command = option;
        return true;
    case 'Y': /* each update names its own delay */
    case 'R': /* nothing waits to be sent again */
        request->command = 'R';
        return true;
    case 'A':
        request->all = true;
        return true;
    case 'p':
        request->is_private = true;
        return true;
    case 'd':
        return sched_parse_interval(optarg, &request->dampening_ms);
    default:
        return option != '?';
    }
}

int compat_run_attrd(struct compat *compat, int argc, char **argv)
{
    struct attrd_request request = {.command = 'Q'};
    struct hf_error *error;
    int option;

    while ((option = getopt_long(argc, argv, "n:U:B:v:YQDRd:s:N:Al:pqS:V", known, NULL)) != -1)
        if (!take_option(&request, option))
            return compat_fail(compat, COMPAT_USAGE, "invalid or unsupported option");
    if (request.command == 'R')
        return COMPAT_OK;
    if (request.name == NULL)
        return compat_fail(compat, COMPAT_USAGE, "Command requires --name argument");
    if (request.command == 'Q')
        return query(compat, &request);
    error = update(compat, &request);
    return error == NULL ? COMPAT_OK : compat_fail_error(compat, error);
}
