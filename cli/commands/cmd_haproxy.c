/* cmd_haproxy.c - `holdfast haproxy', which adds, removes and drains backend servers on all nodes.
 *
 * An order, such as "drain", is stored as a resource parameter. The agent applies it to HAProxy at every
 * start and reload. */
#include <string.h>

#include "cli/commands/unmanaged.h"
#include "cli/config/agents.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/crm/edit.h"
#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/print.h"
#include "lib/xml.h"

enum { COLUMNS = 6, SETTLE_MS = 5000 };

/* --- the servers, as the HAProxy of this node has them --- */

/* A line of the agent's answer: server, state, weight, connections, seconds, reason. */
static bool server_read(char *line, char *column[COLUMNS])
{
    for (int i = 0; i < COLUMNS; i++)
        if ((column[i] = strsep(&line, "\t")) == NULL)
            return false;
    return true;
}

/* Returns the agent's server list, or NULL if this HAProxy does not answer on this node. The caller frees the
 * result. */
static char *servers_ask(const xmlNode *proxy)
{
    struct agent_name name = {.class = "ocf", .provider = "holdfast", .type = "haproxy"};
    struct program_result result;
    struct hf_error *error = agent_call(&name, "servers", hf_xml_get_or(proxy, "id", ""), NULL, 0, &result);
    char *text = error == NULL && result.code == 0 ? hf_buf_take(&result.output) : NULL;

    hf_error_free(error);
    program_result_free(&result);
    return text;
}

static const char *list_of(const xmlNode *proxy, const char *parameter)
{
    const char *list = cib_parameter(proxy, parameter);

    return list != NULL ? list : "";
}

/* Returns the full names of the servers, or NULL if they are unknown on this node. The caller frees them. */
static char *servers_list(const xmlNode *proxy)
{
    HF_CLEANUP(hf_freep) char *answer = NULL;
    struct hf_buf names = {0};
    char *column[COLUMNS];

    if (proxy_is_generated(proxy))
        return proxy_server_names(proxy, list_of(proxy, "servers"));
    answer = servers_ask(proxy);
    if (answer == NULL)
        return NULL;
    for (char *rest = answer, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (server_read(line, column))
            hf_buf_printf(&names, "%s ", column[0]);
    return hf_buf_take(&names);
}

static struct hf_error *server_missing(const char *word)
{
    return hf_error_new(HF_REFUSED,
                        "there is no server %s\n"
                        "hint: 'holdfast haproxy status' lists the servers",
                        word);
}

static void servers_write(struct hf_writer *writer, char *answer)
{
    static const char *const names[COLUMNS] = {"server", "state", "weight", "connections", "for-s", "reason"};
    char *line, *column[COLUMNS];

    while ((line = strsep(&answer, "\n")) != NULL) {
        if (!server_read(line, column))
            continue;
        hf_write_object(writer, NULL);
        for (int i = 0; i < COLUMNS; i++) {
            int64_t number = 0;

            if (i < 2 || i == COLUMNS - 1) {
                hf_write_string(writer, names[i], NULL, column[i]);
                continue;
            }
            hf_parse_int64(column[i], &number);
            hf_write_int(writer, names[i], NULL, number);
        }
        hf_write_end(writer);
        hf_write_line(writer, "  %-22s %-8s for %ss, weight %s, %s connections%s%s", column[0], column[1],
                      column[4], column[2], column[3], *column[5] == '\0' ? "" : ": ", column[5]);
    }
}

static struct hf_error *run_status(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    const xmlNode *proxies[PROXIES_MOST];
    size_t count = 0;
    struct hf_error *error = session_cib(session, &cib);

    if (error == NULL)
        error = proxies_named(cib, argc > 1 ? argv[1] : NULL, proxies, &count);
    if (error != NULL)
        return error;
    hf_write_answer(session->writer);
    hf_write_list(session->writer, "proxies");
    for (size_t i = 0; i < count; i++) {
        const char *id = hf_xml_get_or(proxies[i], "id", "");
        HF_CLEANUP(hf_freep) char *answer = servers_ask(proxies[i]);

        hf_write_object(session->writer, NULL);
        hf_write_string(session->writer, "resource", NULL, id);
        hf_write_bool(session->writer, "answers", NULL, answer != NULL);
        hf_write_line(
            session->writer, "%s%s", id,
            answer != NULL ? "" : ": HAProxy is not running on this node, or this user may not query it");
        hf_write_list(session->writer, "servers");
        if (answer != NULL)
            servers_write(session->writer, answer);
        hf_write_end(session->writer);
        hf_write_end(session->writer);
    }
    hf_write_end(session->writer);
    return NULL;
}

/* --- orders --- */

static bool server_is_one(const char *text)
{
    const char *slash = strchr(text, '/');
    size_t known = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.:-/");

    return text[known] == '\0' && slash != NULL && slash != text && slash[1] != '\0' &&
           strchr(slash + 1, '/') == NULL;
}

/* Accepts 0 to 256, or a percentage of the configured weight. */
static bool weight_is_one(const char *text)
{
    size_t digits = strspn(text, "0123456789");
    int64_t number;
    HF_CLEANUP(hf_freep) char *value = hf_strndup(text, digits);

    return hf_parse_int64(value, &number) && number <= 256 &&
           (text[digits] == '\0' || strcmp(text + digits, "%") == 0);
}

/* Returns the list with the server's entries replaced by item, or removed if item is NULL. A new item goes to
 * the end. */
static char *list_edited(const char *list, const char *server, const char *item)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(list);
    struct hf_buf out = {0};
    char *rest = copy, *word;
    size_t length = strlen(server);

    while ((word = strsep(&rest, " \t\n")) != NULL) {
        bool same = item != NULL && strcmp(word, item) == 0;

        if (*word == '\0' || (!same && strcspn(word, "=") == length && strncmp(word, server, length) == 0))
            continue;
        hf_buf_printf(&out, "%s%s", out.length > 0 ? " " : "", word);
        if (same)
            item = NULL;
    }
    if (item != NULL)
        hf_buf_printf(&out, "%s%s", out.length > 0 ? " " : "", item);
    return hf_buf_take(&out);
}

static struct hf_error *order_give(struct session *session, const xmlNode *proxy, const char *server,
                                   char **argv)
{
    bool weight = strcmp(argv[0], "weight") == 0;
    const char *name = weight ? "weights" : "drained", *before = list_of(proxy, name);
    HF_CLEANUP(hf_freep) char *pair = weight ? hf_asprintf("%s=%s", server, argv[2]) : NULL;
    const char *item = strcmp(argv[0], "drain") == 0            ? server
                       : weight && strcmp(argv[2], "100%") != 0 ? pair
                                                                : NULL;
    HF_CLEANUP(hf_freep) char *after = list_edited(before, server, item);

    if (strcmp(after, before) == 0)
        return NULL;
    return change_attribute(session, hf_xml_get_or(proxy, "id", ""), false, "instance_attributes", name,
                            *after == '\0' ? NULL : after);
}

/* The proxies that an order may concern. */
struct targets {
    const xmlNode *proxy[PROXIES_MOST];
    char *server[PROXIES_MOST]; /* the server's full name, or NULL if that proxy does not have it */
    size_t count;
    bool is_unverified;
};

static void targets_clear(struct targets *targets)
{
    for (size_t i = 0; i < targets->count; i++)
        free(targets->server[i]);
}

/* A full name is accepted unverified if HAProxy does not answer on this node. */
static struct hf_error *targets_find(struct targets *targets, const char *word, bool named, bool force)
{
    size_t found = 0, silent = 0;

    for (size_t i = 0; i < targets->count; i++) {
        const xmlNode *proxy = targets->proxy[i];
        HF_CLEANUP(hf_freep) char *known = servers_list(proxy);
        /* An order can be withdrawn even after its server was removed. */
        HF_CLEANUP(hf_freep)
        char *names = hf_asprintf("%s %s %s", known != NULL ? known : "", list_of(proxy, "drained"),
                                  list_of(proxy, "weights"));
        struct hf_error *error = proxy_server_find(names, word, &targets->server[i]);

        if (error != NULL)
            return error;
        silent += known == NULL;
        found += targets->server[i] != NULL;
    }
    if (found > 0)
        return NULL;
    if (!server_is_one(word) && (silent == targets->count || strchr(word, '/') != NULL))
        return hf_error_new(HF_USAGE,
                            "invalid server name '%s'\n"
                            "hint: use BACKEND/SERVER, with the names from HAProxy's configuration",
                            word);
    if (server_is_one(word) && ((named && force) || (silent == targets->count && (named || silent == 1)))) {
        for (size_t i = 0; i < targets->count; i++)
            targets->server[i] = hf_strdup(word);
        targets->is_unverified = silent > 0;
        return NULL;
    }
    if (silent > 0)
        return hf_error_new(HF_REFUSED,
                            "no reachable HAProxy on this node has a server %s\n"
                            "hint: add the name of the HAProxy resource",
                            word);
    return server_missing(word);
}

/* Returns the weight in HAProxy's configuration, or 0 if it is unknown. */
static long configured_weight(const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *answer = NULL, *others = list_edited(list_of(proxy, "weights"), server, NULL);
    char *column[COLUMNS];

    if (proxy_is_generated(proxy))
        return 1;
    if (strcmp(others, list_of(proxy, "weights")) == 0)
        answer = servers_ask(proxy);
    for (char *rest = answer, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (server_read(line, column) && strcmp(column[0], server) == 0)
            return strtol(column[2], NULL, 10);
    return 0;
}

/* HAProxy rounds down, and its default weight is 1. */
static struct hf_error *check_percentage(const xmlNode *proxy, const char *server, const char *text)
{
    long percent = strchr(text, '%') != NULL ? strtol(text, NULL, 10) : 0;
    long weight = percent > 0 && percent < 100 ? configured_weight(proxy, server) : 0;

    if (weight == 0 || weight * percent >= 100)
        return NULL;
    return hf_error_new(HF_REFUSED,
                        "%s of the weight %ld is 0, so %s would get no clients\n"
                        "hint: raise the weights of the other servers instead",
                        text, weight, server);
}

static bool has_order_for_no_weight(const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(list_of(proxy, "weights"));

    for (char *rest = list, *word; (word = strsep(&rest, " \t\n")) != NULL;)
        if (strcmp(strsep(&word, "="), server) == 0 && word != NULL)
            return strtol(word, NULL, 10) == 0;
    return false;
}

/* HAProxy may not have received the latest order yet. */
static bool takes_clients(const xmlNode *proxy, char *const column[COLUMNS])
{
    HF_CLEANUP(hf_freep) char *others = list_edited(list_of(proxy, "drained"), column[0], NULL);

    return !has_order_for_no_weight(proxy, column[0]) &&
           (strncmp(column[1], "UP", strlen("UP")) == 0 || strcmp(column[1], "no check") == 0) &&
           strcmp(column[2], "0") != 0 && strcmp(others, list_of(proxy, "drained")) == 0;
}

static bool is_last_server(const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *answer = servers_ask(proxy);
    size_t backend = strcspn(server, "/") + 1;
    bool is_used = false;
    char *column[COLUMNS];

    for (char *rest = answer, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (!server_read(line, column) || strncmp(column[0], server, backend) != 0 ||
            !takes_clients(proxy, column))
            continue;
        if (strcmp(column[0], server) != 0)
            return false;
        is_used = true;
    }
    return is_used;
}

/* The previous command may have just put another server back into service. */
static struct hf_error *confirm_last_server(struct session *session, const xmlNode *proxy, const char *server)
{
    enum { ORDER_MS = 3000 };

    if (session->file != NULL || !is_last_server(proxy, server))
        return NULL;
    hf_error_free(session_settle(session, ORDER_MS));
    if (!is_last_server(proxy, server))
        return NULL;
    hf_print_message(
        "holdfast: warning: %s is the last working server of its backend, so new clients will get errors\n",
        server);
    return command_confirm(session, "Continue?");
}

/* A server with the weight 0 is shown as DRAIN too. */
static bool is_out_of_service(const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *answer = servers_ask(proxy);
    char *column[COLUMNS];

    for (char *rest = answer, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (server_read(line, column) && strcmp(column[0], server) == 0)
            return strcmp(column[1], "MAINT") == 0 ||
                   (strcmp(column[1], "DRAIN") == 0 && strcmp(column[2], "0") != 0);
    return false;
}

/* Without an order to withdraw, the command would succeed and change nothing.  An earlier `ready' may still
 * be on its way to HAProxy. */
static struct hf_error *check_has_order(struct session *session, const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *others = list_edited(list_of(proxy, "drained"), server, NULL);

    if (session->file != NULL || session->force || strlen(others) < strlen(list_of(proxy, "drained")) ||
        session_is_collecting(session) || !is_out_of_service(proxy, server))
        return NULL;
    hf_error_free(session_settle(session, SETTLE_MS));
    if (!is_out_of_service(proxy, server))
        return NULL;
    return hf_error_new(
        HF_REFUSED,
        "%s was not drained by Holdfast, but through HAProxy's socket, configuration or state file\n"
        "hint: undo that, or run 'holdfast --wait haproxy drain %s' and repeat this command",
        server, server);
}

/* COMMAND SERVER [WEIGHT] [RESOURCE] */
static struct hf_error *run_order(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    HF_CLEANUP(targets_clear) struct targets targets = {0};
    bool weight = strcmp(argv[0], "weight") == 0;
    bool withdraws = weight ? strtol(argv[2], NULL, 10) == 0 : strcmp(argv[0], "drain") == 0;
    const char *id = argc > (weight ? 3 : 2) ? argv[argc - 1] : NULL;
    struct hf_error *error = NULL;

    if (weight && !weight_is_one(argv[2]))
        return hf_error_new(
            HF_USAGE, "found '%s', expected a weight from 0 to 256, or a percentage of the configured one",
            argv[2]);
    error = session_cib(session, &cib);
    if (error == NULL)
        error = proxies_named(cib, id, targets.proxy, &targets.count);
    if (error == NULL)
        error = targets_find(&targets, argv[1], id != NULL, session->force);
    if (targets.is_unverified && session->file == NULL)
        hf_print_message(
            "holdfast: warning: cannot verify that %s exists, because HAProxy cannot be asked on this node\n"
            "hint: 'holdfast status' reports an unknown server\n",
            argv[1]);
    for (size_t i = 0; weight && !session->force && i < targets.count && error == NULL; i++)
        if (targets.server[i] != NULL)
            error = check_percentage(targets.proxy[i], targets.server[i], argv[2]);
    for (size_t i = 0; withdraws && i < targets.count && error == NULL; i++)
        if (targets.server[i] != NULL)
            error = confirm_last_server(session, targets.proxy[i], targets.server[i]);
    for (size_t i = 0; strcmp(argv[0], "ready") == 0 && i < targets.count && error == NULL; i++)
        if (targets.server[i] != NULL)
            error = check_has_order(session, targets.proxy[i], targets.server[i]);
    if (error != NULL)
        return error;
    session->result.attempted = !session_is_collecting(session);
    for (size_t i = 0; i < targets.count && error == NULL; i++)
        if (targets.server[i] != NULL)
            error = order_give(session, targets.proxy[i], targets.server[i], argv);
    for (size_t i = 0; i < targets.count && error == NULL; i++)
        if (targets.server[i] != NULL)
            unmanaged_warn_of_change(session, hf_xml_get_or(targets.proxy[i], "id", ""));
    if (weight)
        return result_replace(session, error, "Set the weight of server %s to %s.", argv[1], argv[2]);
    return result_replace(session, error, "Server %s is %s.", argv[1],
                          strcmp(argv[0], "drain") == 0 ? "set to drain" : "no longer drained");
}

/* --- add and remove --- */

struct server_edit {
    const char *resource;
    char **words;
    int count;
    bool add;
    struct hf_buf done; /* the servers that were added or removed */
};

static void forget_orders(struct crm_edit *edit, xmlNode *proxy, const char *name)
{
    static const char *const parameters[] = {"drained", "weights"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(parameters); i++) {
        HF_CLEANUP(hf_freep) char *rest = list_edited(list_of(proxy, parameters[i]), name, NULL);

        crm_edit_set_attribute(edit, proxy, CIB_PARAMETERS, parameters[i], *rest == '\0' ? NULL : rest);
    }
}

/* Returns the entry of the parameter `servers' that has this full name, or NULL. The caller frees it. */
static char *entry_named(const xmlNode *proxy, const char *name)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(list_of(proxy, "servers"));

    for (char *rest = copy, *entry; (entry = strsep(&rest, " \t\n")) != NULL;) {
        HF_CLEANUP(hf_freep) char *own = proxy_server_names(proxy, entry);

        if (strcmp(own, name) == 0)
            return hf_strdup(entry);
    }
    return NULL;
}

static struct hf_error *server_add(struct crm_edit *edit, xmlNode *proxy, const char *word,
                                   struct hf_buf *done)
{
    HF_CLEANUP(hf_freep) char *entry = NULL, *name = NULL, *present = NULL, *list = NULL;
    struct hf_error *error = proxy_server_entry(word, proxy_default_port(proxy), &entry);

    if (error != NULL)
        return error;
    name = proxy_server_names(proxy, entry);
    present = entry_named(proxy, name);
    if (present != NULL)
        return NULL;
    list = list_edited(list_of(proxy, "servers"), entry, entry);
    crm_edit_set_attribute(edit, proxy, CIB_PARAMETERS, "servers", list);
    forget_orders(edit, proxy, name);
    hf_buf_printf(done, "%s%s", done->length > 0 ? ", " : "", entry);
    return NULL;
}

static struct hf_error *server_remove(struct crm_edit *edit, xmlNode *proxy, const char *word,
                                      struct hf_buf *done)
{
    HF_CLEANUP(hf_freep) char *names = proxy_server_names(proxy, list_of(proxy, "servers"));
    HF_CLEANUP(hf_freep) char *name = NULL, *entry = NULL, *list = NULL;
    struct hf_error *error = proxy_server_find(names, word, &name);

    if (error != NULL)
        return error;
    entry = name == NULL ? NULL : entry_named(proxy, name);
    if (entry == NULL)
        return server_missing(word);
    list = list_edited(list_of(proxy, "servers"), entry, NULL);
    if (*list == '\0')
        return hf_error_new(HF_REFUSED,
                            "%s is the last server of %s\n"
                            "hint: add another server first, or drain this one",
                            entry, hf_xml_get_or(proxy, "id", ""));
    crm_edit_set_attribute(edit, proxy, CIB_PARAMETERS, "servers", list);
    forget_orders(edit, proxy, name);
    hf_buf_printf(done, "%s%s", done->length > 0 ? ", " : "", entry);
    return NULL;
}

static struct hf_error *server_editor(struct crm_edit *edit, void *context)
{
    struct server_edit *wanted = context;
    xmlNode *proxy = resource_find(edit, wanted->resource);
    struct hf_error *error = NULL;

    if (proxy == NULL || !proxy_is_generated(proxy))
        return hf_error_new(HF_CONFLICT, "%s no longer has a list of servers", wanted->resource);
    hf_buf_reset(&wanted->done);
    for (int i = 0; i < wanted->count && error == NULL; i++)
        error = (wanted->add ? server_add : server_remove)(edit, proxy, wanted->words[i], &wanted->done);
    return error;
}

static struct hf_error *run_add_or_remove(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    struct server_edit wanted = {.words = argv + 1, .count = argc - 1, .add = strcmp(argv[0], "add") == 0};
    const xmlNode *proxy = NULL;
    const char *id = NULL;
    struct hf_error *error = session_cib(session, &cib);

    if (error == NULL && wanted.count > 1 && resource_in(cib, argv[argc - 1]) != NULL)
        id = wanted.words[--wanted.count];
    if (error == NULL)
        error = proxy_find_generated(cib, id, &proxy);
    if (error != NULL)
        return error;
    wanted.resource = hf_xml_get_or(proxy, "id", "");
    error =
        session_change(session, &(struct session_edit){.editor = server_editor, .context = &wanted}, NULL);
    if (error == NULL)
        unmanaged_warn_of_change(session, wanted.resource);
    error = result_replace(session, error, wanted.add ? "Added %s to %s." : "Removed %s from %s.",
                           hf_buf_text(&wanted.done), wanted.resource);
    hf_buf_free(&wanted.done);
    return error;
}

static const struct command commands[] = {
    {"status", "[RESOURCE]",
     "Print the servers as this node sees them, with the reason for each server that is down", "", run_status,
     NULL, 0, COMPLETE_RESOURCES},
    {"drain", "SERVER [RESOURCE]", "Stop sending new clients to a server; existing clients stay connected",
     "app/web1", run_order, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"ready", "SERVER [RESOURCE]", "Return a server to service", "app/web1", run_order, NULL, COMMAND_DRY_RUN,
     COMPLETE_NOTHING},
    {"weight", "SERVER N|N% [RESOURCE]", "Set a server's weight; 100% restores the configured weight",
     "app/web1 50%", run_order, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"add", "SERVER... [RESOURCE]", "Add servers to a proxy that has no configuration file",
     "192.0.2.23:8080", run_add_or_remove, "SERVER...", COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"remove", "SERVER... [RESOURCE]", "Remove servers from a proxy that has no configuration file",
     "192.0.2.23", run_add_or_remove, "SERVER...", COMMAND_WHOLE | COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"eject", "[RESOURCE] [--to FILE]",
     "Write the generated configuration to a file on every node, and switch to that file",
     "--to /etc/haproxy/shop.cfg", run_eject, NULL, COMMAND_WHOLE | COMMAND_CLUSTER | COMMAND_DRY_RUN,
     COMPLETE_RESOURCES},
};

const struct command_area area_haproxy = {"haproxy", "The servers behind HAProxy", commands,
                                          HF_ARRAY_LENGTH(commands), NULL};
