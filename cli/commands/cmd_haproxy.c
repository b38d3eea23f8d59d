/* cmd_haproxy.c - `holdfast haproxy', which enables and disables backend servers on all nodes, and `resource
 * reload'.
 *
 * An order, such as "drain", is stored as a resource parameter. The agent applies it to HAProxy at every
 * start and reload. */
#include <string.h>

#include "cli/config/agents.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "cli/crm/edit.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/xml.h"

enum { PROXIES_MOST = 100, COLUMNS = 6 };

/* --- the resources --- */

static bool proxy_is(const xmlNode *element, const char *type)
{
    return hf_xml_is(element, "primitive") &&
           strcmp(hf_xml_get_or(element, "provider", ""), "holdfast") == 0 &&
           strcmp(hf_xml_get_or(element, "type", ""), type) == 0;
}

/* Collects the HAProxy primitives in an element, in document order. */
static size_t proxies_find(const xmlNode *element, const xmlNode **found, size_t count)
{
    if (proxy_is(element, "haproxy") && count < PROXIES_MOST)
        found[count++] = element;
    HF_XML_EACH_ANY (child, element)
        count = proxies_find(child, found, count);
    return count;
}

/* Collects the HAProxy primitives in the resource id, or all of them if id is NULL. */
static struct hf_error *proxies_named(const xmlDoc *cib, const char *id, const xmlNode **found, size_t *count)
{
    const xmlNode *configuration = hf_xml_child(xmlDocGetRootElement((xmlDoc *)cib), "configuration");
    const xmlNode *within = id == NULL ? hf_xml_child(configuration, "resources") : resource_in(cib, id);

    *count = proxies_find(within, found, 0);
    if (*count > 0)
        return NULL;
    return id == NULL ? hf_error_new(HF_REFUSED, "no ocf:holdfast:haproxy resource is configured")
                      : hf_error_new(HF_REFUSED,
                                     "'%s' neither is nor contains an ocf:holdfast:haproxy resource", id);
}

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

static bool servers_have(const char *answer, const char *server)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(answer);
    char *rest = copy, *line, *column[COLUMNS];

    while ((line = strsep(&rest, "\n")) != NULL)
        if (server_read(line, column) && strcmp(column[0], server) == 0)
            return true;
    return false;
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

static struct hf_error *order_give(struct session *session, const xmlNode *proxy, char **argv)
{
    bool weight = strcmp(argv[0], "weight") == 0;
    const char *name = weight ? "weights" : "drained";
    const char *before = cib_parameter(proxy, name);
    HF_CLEANUP(hf_freep) char *pair = weight ? hf_asprintf("%s=%s", argv[1], argv[2]) : NULL;
    const char *item = strcmp(argv[0], "drain") == 0            ? argv[1]
                       : weight && strcmp(argv[2], "100%") != 0 ? pair
                                                                : NULL;
    HF_CLEANUP(hf_freep) char *after = list_edited(before != NULL ? before : "", argv[1], item);

    if (strcmp(after, before != NULL ? before : "") == 0)
        return NULL;
    return change_attribute(session, hf_xml_get_or(proxy, "id", ""), false, "instance_attributes", name,
                            *after == '\0' ? NULL : after);
}

/* COMMAND BACKEND/SERVER [WEIGHT] [RESOURCE]. The server's name cannot be verified if HAProxy does not answer
 * on this node. */
static struct hf_error *run_order(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL;
    bool weight = strcmp(argv[0], "weight") == 0;
    const char *id = argc > (weight ? 3 : 2) ? argv[argc - 1] : NULL;
    const xmlNode *proxies[PROXIES_MOST], *meant[PROXIES_MOST];
    size_t count = 0, n_meant = 0, silent = 0;
    struct hf_error *error = NULL;

    if (!server_is_one(argv[1]))
        return hf_error_new(HF_USAGE,
                            "invalid server name '%s'\n"
                            "hint: use BACKEND/SERVER, with the names from HAProxy's configuration",
                            argv[1]);
    if (weight && !weight_is_one(argv[2]))
        return hf_error_new(
            HF_USAGE, "found '%s', expected a weight from 0 to 256, or a percentage of the configured one",
            argv[2]);
    error = session_cib(session, &cib);
    if (error == NULL)
        error = proxies_named(cib, id, proxies, &count);
    if (error != NULL)
        return error;
    for (size_t i = 0; i < count; i++) {
        HF_CLEANUP(hf_freep) char *answer = servers_ask(proxies[i]);

        silent += answer == NULL;
        if (answer == NULL ? count == 1 : servers_have(answer, argv[1]))
            meant[n_meant++] = proxies[i];
    }
    if (n_meant == 0 && (session->force || silent == count) && id != NULL)
        for (; n_meant < count; n_meant++)
            meant[n_meant] = proxies[n_meant];
    if (n_meant == 0 && silent > 0)
        return hf_error_new(HF_REFUSED,
                            "no reachable HAProxy on this node has a server %s\n"
                            "hint: add the name of the HAProxy resource",
                            argv[1]);
    if (n_meant == 0)
        return hf_error_new(HF_REFUSED,
                            "there is no server %s\n"
                            "hint: 'holdfast haproxy status' lists the servers",
                            argv[1]);
    session->result.attempted = !session_is_collecting(session);
    for (size_t i = 0; i < n_meant && error == NULL; i++)
        error = order_give(session, meant[i], argv);
    if (weight)
        return result_replace(session, error, "Set the weight of server %s to %s.", argv[1], argv[2]);
    return result_replace(session, error, "Server %s is %s.", argv[1],
                          strcmp(argv[0], "drain") == 0 ? "set to drain" : "no longer drained");
}

/* --- resource reload --- */

/* Whether the resource contains an agent whose monitor reloads changed files. */
static bool follows_files(const xmlNode *resource)
{
    if (proxy_is(resource, "haproxy") || proxy_is(resource, "nginx"))
        return true;
    HF_XML_EACH_ANY (child, resource)
        if (follows_files(child))
            return true;
    return false;
}

struct hf_error *run_load_files(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *reply = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0};
    struct hf_error *error = session_cib(session, &cib);
    const xmlNode *resource = cib == NULL ? NULL : resource_in(cib, argv[1]);

    if (error != NULL)
        return error;
    if (resource == NULL) {
        struct crm_edit look;

        crm_edit_begin(&look, hf_xml_child(xmlDocGetRootElement(cib), "configuration"));
        error = resource_missing(&look, argv[1]);
        crm_edit_end(&look);
        return error;
    }
    if (!follows_files(resource))
        return hf_error_new(
            HF_REFUSED,
            "cannot reload '%s': only ocf:holdfast:haproxy and ocf:holdfast:nginx support this\n"
            "hint: run 'holdfast resource restart %s'",
            argv[1], argv[1]);
    hf_buf_puts(&request, "<hurry resource=\"");
    hf_buf_xml(&request, argv[1]);
    hf_buf_puts(&request, "\"/>");
    error = session_call(session, hf_buf_text(&request), SESSION_CALL_MS, &reply);
    if (error == NULL)
        hf_write_line(session->writer,
                      "Asked '%s' to load its changed files on every node. 'holdfast status' reports any "
                      "that it rejects.",
                      argv[1]);
    return error;
}

static const struct command commands[] = {
    {"status", "[RESOURCE]",
     "Print the servers as this node sees them, with the reason for each server that is down", "", run_status,
     NULL, 0, COMPLETE_RESOURCES},
    {"drain", "BACKEND/SERVER [RESOURCE]",
     "Stop sending new clients to a server; existing clients stay connected", "app/web1", run_order, NULL,
     COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"ready", "BACKEND/SERVER [RESOURCE]", "Return a server to service", "app/web1", run_order, NULL,
     COMMAND_DRY_RUN, COMPLETE_NOTHING},
    {"weight", "BACKEND/SERVER N|N% [RESOURCE]", "Set a server's weight; 100% restores the configured weight",
     "app/web1 50%", run_order, NULL, COMMAND_DRY_RUN, COMPLETE_NOTHING},
};

const struct command_area area_haproxy = {"haproxy", "The servers behind HAProxy", commands,
                                          HF_ARRAY_LENGTH(commands), NULL};
