/* dead_servers.c - see dead_servers.h. */
#include "cli/config/dead_servers.h"

#include <libxml/hash.h>
#include <string.h>

#include "cli/config/changed.h"
#include "cli/config/proxies.h"
#include "cli/config/resources.h"
#include "daemon/cib/query.h"
#include "lib/quote.h"
#include "lib/xml_table.h"
#include "proto/checkd/endpoint.h"
#include "proto/checkd/verify.h"
#include "proto/checkd/watch.h"

enum { BACKENDS_MAX = 4 }; /* limits the time that a large change takes */

struct backend {
    const char *servers; /* a list of ADDRESS:PORT, or NULL */
    const char *path;    /* of its HTTP check, or NULL */
};

struct search {
    int tried;
    struct hf_buf found;
};

static bool add_server(struct hf_buf *list, const char *server, const char *path)
{
    struct endpoint at;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = endpoint_parse(server, &at);
    HF_CLEANUP(hf_buf_free) struct hf_buf check = {0};

    if (error != NULL || at.port == 0)
        return false;
    hf_buf_puts(&check, path != NULL ? "http " : "tcp");
    if (path != NULL)
        hf_buf_quoted(&check, path);
    hf_buf_printf(&check, " at %s timeout 2s retries 0", server);
    check_watch_add(list, server, hf_buf_text(&check));
    return true;
}

/* A server that cannot be tried from here, such as a Unix socket, gives CHECK_UNUSABLE. */
static enum check_verdict try_servers(const struct backend *backend, char **reason)
{
    HF_CLEANUP(hf_freep) char *servers = hf_strdup(backend->servers);
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};

    for (char *rest = servers, *word; (word = strsep(&rest, " \t\n")) != NULL;)
        if (*word != '\0' && !add_server(&list, word, backend->path))
            return CHECK_UNUSABLE;
    return list.length > 0 ? check_try_any(list.data, reason) : CHECK_UNUSABLE;
}

static void add_warning(struct search *search, const char *name, const char *reason)
{
    hf_buf_printf(&search->found, "%s%s will have no working server, so its clients will get errors (%s)",
                  search->found.length > 0 ? "; " : "", name, reason);
}

static void compare(struct search *search, const char *name, const struct backend *old,
                    const struct backend *new)
{
    HF_CLEANUP(hf_freep) char *reason = NULL, *old_reason = NULL;

    if (search->tried++ < BACKENDS_MAX && try_servers(new, &reason) == CHECK_FAILS &&
        try_servers(old, &old_reason) == CHECK_PASSES)
        add_warning(search, name, reason);
}

static bool is_drained(const xmlNode *proxy, const char *server)
{
    HF_CLEANUP(hf_freep) char *name = proxy_server_names(proxy, server);
    HF_CLEANUP(hf_freep) char *drained = hf_strdup(cib_parameter(proxy, "drained"));

    for (char *rest = drained, *word; (word = strsep(&rest, " \t\n")) != NULL;)
        if (strcmp(word, name) == 0)
            return true;
    return false;
}

/* Returns the servers that are not drained, or NULL.  The caller frees the result. */
static char *servers_in_use(const xmlNode *proxy)
{
    HF_CLEANUP(hf_freep) char *servers = hf_strdup(cib_parameter(proxy, "servers"));
    struct hf_buf list = {0};

    for (char *rest = servers, *word; (word = strsep(&rest, " \t\n")) != NULL;)
        if (*word != '\0' && !is_drained(proxy, word))
            hf_buf_printf(&list, "%s ", word);
    return list.data;
}

static struct hf_error *look_at(void *context, const xmlNode *old, const xmlNode *proxy)
{
    if (old != NULL && resource_is_own(proxy, "haproxy") &&
        (changed_parameter(old, proxy, "servers") != NULL ||
         changed_parameter(old, proxy, "check") != NULL)) {
        HF_CLEANUP(hf_freep) char *old_servers = servers_in_use(old), *servers = servers_in_use(proxy);
        const struct backend before = {old_servers, changed_parameter(NULL, old, "check")},
                             after = {servers, changed_parameter(NULL, proxy, "check")};
        const char *id = hf_xml_get_or(proxy, "id", "");

        if (old_servers != NULL && servers == NULL && proxy_is_generated(proxy))
            add_warning(context, id, "the remaining servers are drained");
        else
            compare(context, id, &before, &after);
    }
    return NULL;
}

char *dead_servers_find(const xmlNode *before, const xmlNode *after)
{
    struct search search = {0};

    hf_error_free(changed_each_primitive(before, after, look_at, &search));
    return search.found.data;
}

/* --- a configuration file --- */

static void free_servers(void *servers, const xmlChar *name)
{
    hf_buf_free(servers);
    free(servers);
}

/* Returns a struct hf_buf with the addresses of the servers for the name of each backend. */
static xmlHashTable *read_backends(const char *configuration)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(configuration);
    xmlHashTable *backends = xmlHashCreate(0);
    struct hf_buf *servers = NULL;

    for (char *lines = copy, *line; (line = strsep(&lines, "\n")) != NULL;) {
        char *rest = NULL, *keyword = strtok_r(line, " \t\r", &rest), *name = strtok_r(NULL, " \t\r", &rest);
        const char *address = strtok_r(NULL, " \t\r", &rest);

        if (address != NULL && strcmp(keyword, "server-template") == 0) {
            address = strtok_r(NULL, " \t\r", &rest); /* it follows the number of servers */
            keyword = (char *)"server";
        }
        if (name != NULL && (strcmp(keyword, "backend") == 0 || strcmp(keyword, "listen") == 0)) {
            servers = hf_calloc(1, sizeof(*servers));
            xmlHashUpdateEntry(backends, (const xmlChar *)name, servers, free_servers);
        } else if (servers != NULL && address != NULL && strcmp(keyword, "server") == 0) {
            hf_buf_printf(servers, "%s ", address);
        }
    }
    return backends;
}

struct file_search {
    struct search search;
    xmlHashTable *old;
};

static void look_at_backend(void *servers, void *context, const xmlChar *name)
{
    struct file_search *file = context;
    const struct hf_buf *old = xmlHashLookup(file->old, name);
    HF_CLEANUP(hf_freep) char *title = hf_asprintf("the backend %s", (const char *)name);

    if (old != NULL && strcmp(hf_buf_text(old), hf_buf_text(servers)) != 0)
        compare(&file->search, title, &(struct backend){.servers = hf_buf_text(old)},
                &(struct backend){.servers = hf_buf_text(servers)});
}

char *dead_servers_find_in_file(const char *before, const char *after)
{
    struct file_search file = {.old = read_backends(before)};
    xmlHashTable *new = read_backends(after);

    hf_xml_table_scan(new, look_at_backend, &file);
    xmlHashFree(new, free_servers);
    xmlHashFree(file.old, free_servers);
    return file.search.found.data;
}
