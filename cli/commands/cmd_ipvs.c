/* cmd_ipvs.c - `holdfast ipvs', which enables and disables real servers on all nodes, and `configure ipvs'.
 *
 * An order, such as "drain", is stored as a parameter of the service's resource, so it applies on all nodes
 * and survives restarts. A temporary order includes its end time, which each node's balancer observes. */
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "lib/clock.h"
#include "proto/checkd/client.h"
#include "cli/config/balancers.h"
#include "cli/session/question.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/config/hosts.h"
#include "cli/config/resources.h"
#include "daemon/sched/history.h"
#include "lib/balancer.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { POLL_MS = 500, WATCH_MS = 1000, AGREED = 2 };

/* A `drain', `maintenance' or `ready' order. */
struct order_edit {
    const char *word, *service, *name; /* as they were typed */
    struct endpoint server;
    char *item;  /* the list entry to add: NAME or NAME@TIME */
    int64_t now; /* seconds since 1970 */
    xmlNode *resources;
    char **meant; /* ids of the services that have the server; NULL-terminated */
    size_t count, capacity;
};

/* --- lists of servers --- */

static bool same_server(const struct endpoint *one, const struct endpoint *other)
{
    return one->family == other->family && memcmp(one->address, other->address, sizeof(one->address)) == 0 &&
           (one->port == 0 || other->port == 0 || one->port == other->port);
}

/* The real_servers of all nodes as one list: rules can give each node its own. */
static char *servers_of(const xmlNode *service)
{
    struct hf_buf list = {0};

    CIB_EACH_PAIR (pair, service, CIB_PARAMETERS)
        if (strcmp(pair.name, "real_servers") == 0)
            hf_buf_printf(&list, "%s%s", list.length > 0 ? "," : "", pair.value);
    return hf_buf_take(&list);
}

/* Whether a real_servers list contains the server. */
static bool has_server(const char *list, const struct endpoint *server, uint16_t port)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(list);
    char *rest = copy, *item;

    while ((item = strsep(&rest, ",")) != NULL) {
        struct endpoint at;
        struct hf_error *error;

        item += strspn(item, " \t\n");
        item[strcspn(item, " \t\n")] = '\0';
        error = endpoint_parse(item, &at);
        if (error == NULL && at.port == 0)
            at.port = port;
        if (error == NULL && same_server(&at, server))
            return true;
        hf_error_free(error);
    }
    return false;
}

/* Returns the list without expired orders and without those for this server. Appends item unless it is
 * NULL. */
static char *edited(const char *list, const struct order_edit *order, const char *item)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(list);
    struct hf_buf out = {0};
    char *rest = copy, *old;

    while ((old = strsep(&rest, " ,\t\n")) != NULL) {
        struct endpoint at;
        int64_t until;
        struct hf_error *error = order_parse(old, &at, &until);
        bool stays = error != NULL || (!same_server(&at, &order->server) && until > order->now);

        hf_error_free(error);
        if (*old != '\0' && stays)
            hf_buf_printf(&out, "%s%s", out.length > 0 ? " " : "", old);
    }
    if (item != NULL)
        hf_buf_printf(&out, "%s%s", out.length > 0 ? " " : "", item);
    return hf_buf_take(&out);
}

/* --- orders --- */

/* Whether the order selects this service by its id, its clone's id, its address or "all". */
static bool is_meant(const struct order_edit *order, const xmlNode *service)
{
    struct service_key asked, own;
    struct hf_error *error;
    bool same = false;

    if (strcmp(order->service, "all") == 0)
        return true;
    for (const xmlNode *at = service; at != NULL && at != order->resources; at = at->parent)
        if (strcmp(hf_xml_get_or(at, "id", ""), order->service) == 0)
            return true;
    error = service_key_parse(order->service, &asked);
    if (error == NULL) {
        error = service_key_parse(balancer_parameter(service, "service"), &own);
        same = error == NULL && service_key_compare(&asked, &own) == 0;
    }
    hf_error_free(error);
    return same;
}

static void order_service(struct crm_edit *edit, struct order_edit *order, xmlNode *service)
{
    static const char *const lists[] = {"drained", "maintenance"}, *const words[] = {"drain", "maintenance"};
    HF_CLEANUP(hf_freep) char *servers = servers_of(service);
    struct service_key own = {0};

    hf_error_free(service_key_parse(balancer_parameter(service, "service"), &own));
    if (!is_meant(order, service) || !has_server(servers, &order->server, own.at.port))
        return;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(lists); i++) {
        bool wanted = strcmp(order->word, words[i]) == 0;
        const char *before = balancer_parameter(service, lists[i]);
        HF_CLEANUP(hf_freep) char *after = edited(before, order, wanted ? order->item : NULL);

        if (strcmp(before, after) != 0)
            crm_edit_set_attribute(edit, service, "instance_attributes", lists[i],
                                   *after == '\0' ? NULL : after);
    }
    hf_grow(&order->meant, &order->capacity, order->count + 2, sizeof(*order->meant));
    order->meant[order->count++] = hf_strdup(hf_xml_get_or(service, "id", ""));
    order->meant[order->count] = NULL;
}

static void order_below(struct crm_edit *edit, struct order_edit *order, xmlNode *element)
{
    HF_XML_EACH_ANY (child, element) {
        if (balancer_is(child))
            order_service(edit, order, (xmlNode *)child);
        else
            order_below(edit, order, (xmlNode *)child);
    }
}

static void forget_meant(struct order_edit *order)
{
    for (size_t i = 0; i < order->count; i++)
        free(order->meant[i]);
    order->count = 0;
}

static struct hf_error *order_editor(struct crm_edit *edit, void *context)
{
    struct order_edit *order = context;
    bool all = strcmp(order->service, "all") == 0;

    forget_meant(order);
    order->resources = hf_xml_child(edit->configuration, "resources");
    order_below(edit, order, order->resources);
    if (order->count > 0)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s has %s server %s\n"
                        "hint: 'holdfast configure show type:primitive' lists the servers",
                        all ? "no service" : order->service, all ? "the" : "no", order->name);
}

/* service is a <service> of the daemon's status. */
static bool is_last_server(const xmlNode *service, const struct endpoint *server)
{
    bool is_used = false;

    HF_XML_EACH (each, service, "server") {
        struct endpoint at;
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = endpoint_parse(hf_xml_get_or(each, "at", ""), &at);

        if (error != NULL || strcmp(hf_xml_get_or(each, "state", ""), "up") != 0 ||
            strcmp(hf_xml_get_or(each, "weight", ""), "0") == 0)
            continue;
        if (!same_server(&at, server))
            return false;
        is_used = true;
    }
    return is_used;
}

/* A node that does not run the service cannot tell which servers work. */
static struct hf_error *confirm_last_server(struct session *session, const struct order_edit *order)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *status = NULL, *cib = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = ipvs_ask_status(&status);
    bool has_warned = false;

    if (error == NULL)
        error = session_cib(session, &cib);
    if (error != NULL)
        return NULL;
    HF_XML_EACH (service, xmlDocGetRootElement(status), "service") {
        const char *id = hf_xml_get_or(service, "resource", "");
        const xmlNode *resource = is_last_server(service, &order->server) ? resource_in(cib, id) : NULL;

        if (resource == NULL || !is_meant(order, resource))
            continue;
        hf_print_message("holdfast: warning: %s is the last working server of %s\n", order->name, id);
        has_warned = true;
    }
    return has_warned ? command_confirm(session, "Continue?") : NULL;
}

/* Removes "--for 2h" or "--for=2h" from the arguments. */
static struct hf_error *take_for(int *argc, char **argv, int64_t *ms)
{
    int kept = 0;
    struct hf_error *error = NULL;

    *ms = 0;
    for (int i = 0; i < *argc; i++) {
        const char *time = NULL;

        if (strcmp(argv[i], "--for") == 0)
            time = i + 1 < *argc ? argv[++i] : "";
        else if (strncmp(argv[i], "--for=", 6) == 0)
            time = argv[i] + 6;
        else
            argv[kept++] = argv[i];
        if (time != NULL && error == NULL && (!parse_duration(time, ms) || *ms < 1000))
            error = hf_error_new(HF_USAGE,
                                 "invalid time '%s' for --for\n"
                                 "hint: use a time such as 30min or 2h",
                                 time);
    }
    *argc = kept;
    return error;
}

/* --- waiting for a server to drain --- */

/* Whether at least one node reports on the service (*told), and all such nodes see the server idle. */
static bool is_idle(const xmlDoc *cib, const char *service, const struct endpoint *server, bool *told)
{
    HF_CLEANUP(hf_freep) char *name = hf_asprintf("%s%s%s", HISTORY_PRIVATE, HF_BALANCER_IDLE, service);
    bool idle = true;

    HF_XML_EACH (state, hf_xml_child(xmlDocGetRootElement(cib), "status"), "node_state") {
        const char *list = cib_transient(state, name);
        HF_CLEANUP(hf_freep) char *copy = hf_strdup(list);
        char *rest = copy, *item;
        bool found = false;

        while (list != NULL && (item = strsep(&rest, " ")) != NULL) {
            struct endpoint at;
            struct hf_error *error = endpoint_parse(item, &at);

            found = found || (error == NULL && same_server(&at, server));
            hf_error_free(error);
        }
        *told = *told || list != NULL;
        idle = idle && (list == NULL || found);
    }
    return idle && *told;
}

static struct hf_error *wait_idle(struct session *session, const struct order_edit *order)
{
    bool told = false;
    int agreed = 0;

    for (int64_t waited = 0; agreed < AGREED; waited += POLL_MS) {
        HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
        struct hf_error *error = session_fresh(session, &cib);
        bool idle = true;

        if (error != NULL)
            return error;
        for (size_t i = 0; i < order->count; i++)
            idle = idle && is_idle(cib, order->meant[i], &order->server, &told);
        agreed = idle ? agreed + 1 : 0;
        if (waited > session->wait_ms)
            return hf_error_new(HF_TIMED_OUT,
                                told ? "%s gets no new clients, but still has connections"
                                     : "%s gets no new clients, but no node with the service's address "
                                       "reported its connections",
                                order->name);
        if (agreed < AGREED)
            hf_sleep_ms(POLL_MS);
    }
    hf_write_line(session->writer, "%s has no connections.", order->name);
    return NULL;
}

static struct hf_error *run_order(struct session *session, int argc, char **argv)
{
    struct order_edit order = {.word = argv[0], .now = time(NULL)};
    const struct session_edit edit = {.editor = order_editor, .context = &order};
    int64_t for_ms;
    HF_CLEANUP(hf_freep) char *address = NULL;
    struct hf_error *error = take_for(&argc, argv, &for_ms);
    bool ready = strcmp(argv[0], "ready") == 0;

    if (error != NULL)
        return error;
    order.service = argv[1];
    order.name = argv[2];
    error = hosts_address(argv[2], &address);
    order.name = address;
    if (error == NULL)
        error = endpoint_parse(order.name, &order.server);
    if (for_ms > 0) {
        char until[32];
        time_t end = (time_t)(order.now + for_ms / 1000);

        strftime(until, sizeof(until), "%Y-%m-%dT%H:%M:%SZ", gmtime(&end));
        order.item = hf_asprintf("%s@%s", order.name, until);
    } else {
        order.item = hf_strdup(order.name);
    }
    if (error == NULL && !ready && session->file == NULL)
        error = confirm_last_server(session, &order);
    if (error == NULL)
        error = session_change(session, &edit, NULL);
    error = result_replace(session, error, "Server %s %s.", order.name,
                           ready ? "may receive new clients again" : "will receive no new clients");
    if (error == NULL && !ready && session->wait_ms >= 0 && session->file == NULL)
        error = wait_idle(session, &order);
    forget_meant(&order);
    free(order.meant);
    free(order.item);
    return error;
}

/* --- status --- */

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    struct hf_error *error;

    if (argc == 1)
        return ipvs_write_status(session->writer);
    do {
        error = ipvs_write_status(session->writer);
        if (error == NULL && session->interactive)
            fputs("\033[H\033[2J", stdout);
        if (error == NULL)
            error = command_flush(session);
        session->writer = hf_writer_new(session->json ? HF_WRITER_JSON : HF_WRITER_TEXT);
        fflush(stdout);
        hf_sleep_ms(WATCH_MS);
    } while (error == NULL);
    return error;
}

/* --- configure ipvs --- */

struct hf_error *run_ipvs(struct session *session, int argc, char **argv)
{
    struct balancer balancer;
    const struct session_edit edit = {.editor = balancer_edit, .context = &balancer};
    struct hf_error *error = balancer_read(&balancer, argc - 1, argv + 1);

    if (error != NULL)
        return error;
    error = session_change(session, &edit, NULL);
    if (error == NULL) {
        char address[ENDPOINT_TEXT];
        struct endpoint at = balancer.key.at;

        at.port = 0;
        endpoint_text(&at, address);
        hf_write_string(session->writer, "id", NULL, balancer.id);
        hf_write_string(session->writer, "clone", NULL, balancer.clone);
        hf_write_string(session->writer, "vip", NULL, balancer.vip);
        if (session->result.attempted && session->result.lines.length == 0)
            hf_write_line(session->writer, "Nothing changed.");
        if (balancer.vip != NULL)
            hf_write_line(session->writer, "%s provides the service's address%s.", balancer.vip,
                          balancer.follows ? ", and moves off a node that reaches too few servers" : "");
        else if (balancer.key.mark == 0)
            hf_write_line(session->writer,
                          "No resource provides the service's address. To add one, run 'holdfast configure "
                          "vip %s track_attribute=%s'.",
                          address, balancer.attribute);
    }
    balancer_clear(&balancer);
    return error;
}

static const struct command commands[] = {
    {"status", "[--watch]",
     "Print services and servers as this node sees them, with the reason for each server that is down", "",
     run_status, NULL, COMMAND_IPVS, COMPLETE_NOTHING},
    {"drain", "SERVICE|all SERVER [--for TIME]",
     "Stop sending new clients to a server; --wait waits until its connections have ended",
     "all 192.0.2.21 --for 30min", run_order, NULL, COMMAND_IPVS | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"maintenance", "SERVICE|all SERVER [--for TIME]",
     "Like drain, but mark the server as being under maintenance", "all 192.0.2.21 --for 2h", run_order, NULL,
     COMMAND_IPVS | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"ready", "SERVICE|all SERVER", "Return a server to service", "all 192.0.2.21", run_order, NULL,
     COMMAND_IPVS | COMMAND_DRY_RUN, COMPLETE_RESOURCES},
    {"save", "", "Print the configured services as rules for ipvsadm -R", "", run_ipvs_save, NULL,
     COMMAND_IPVS, COMPLETE_NOTHING},
};

const struct command_area area_ipvs = {"ipvs", "The load balancer's services and real servers", commands,
                                       HF_ARRAY_LENGTH(commands), NULL};
