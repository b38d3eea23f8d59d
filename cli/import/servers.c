/* servers.c - see service.h: the real servers and the sorry server of a virtual_server. */
#include <search.h>
#include <string.h>

#include "cli/import/service.h"

/* --- collecting --- */

static int compare_servers(const void *one, const void *other)
{
    int order = strcmp(import_item_word(one, 1), import_item_word(other, 1));

    return order != 0 ? order : strcmp(import_item_word(one, 2), import_item_word(other, 2));
}

static void keep(void *item)
{
}

/* seen: a search tree of the servers that the service has. */
static void collect(struct import_service *service, struct import_item *block, void **seen)
{
    struct import *import = service->import;

    for (struct import_item *item = NULL; (item = import_each(block, "real_server", item)) != NULL;) {
        const char *address = import_item_word(item, 1), *port = import_item_word(item, 2);

        if (!import_is_address(address) || !import_is_port(port)) {
            import_is(import, item, IMPORT_IGNORED, "'%s %s' is not a valid address and port", address, port);
            import_look(import, item, "%s: keepalived ignores it, and so does the import", item->note);
            import_all_is(item, IMPORT_IGNORED, "its server is left out");
        } else if (tfind(item, seen, compare_servers) != NULL) {
            import_is(import, item, IMPORT_IGNORED, "duplicate server");
            import_look(import, item, "%s", item->note);
            import_all_is(item, IMPORT_IGNORED, "its server is a duplicate");
        } else {
            tsearch(item, seen, compare_servers);
            hf_grow(&service->servers, &service->capacity, service->count + 1, sizeof(struct import_item *));
            service->servers[service->count++] = item;
        }
    }
}

void import_collect_servers(struct import_service *service)
{
    struct import *import = service->import;
    struct import_item *first = service->item;
    void *seen = NULL;

    collect(service, first, &seen);
    /* The kernel has one service for blocks with the same address, port and protocol. */
    for (struct import_item *item = first;
         (item = import_each(import->root, "virtual_server", item)) != NULL;) {
        if (compare_servers(item, first) != 0 ||
            strcmp(import_protocol(import, item), service->protocol) != 0)
            continue;
        collect(service, item, &seen);
        import_is(import, item, IMPORT_DONE, "its servers are in the service of line %d", first->line);
        import_look(
            import, item,
            "the service is already defined in line %d: only the servers of this block are added to it",
            first->line);
    }
    tdestroy(seen, keep);
}

/* --- writing --- */

static void put_number(struct import *import, struct hf_buf *text, struct import_item *item,
                       const char *option, long most)
{
    long number;

    if (!import_number(import, item, 0, most, &number))
        return;
    hf_buf_printf(text, " %s %ld", option, number);
    import_is(import, item, IMPORT_DONE, "%s of the server", option);
}

/* Only NAT can change a packet's port. */
static const char *port_of(struct import_service *service, struct import_item *server, const char *method)
{
    const char *port = import_item_word(server, 2);

    if (strstr(method, "nat") != NULL || *service->port == '\0' || strtol(port, NULL, 10) == 0 ||
        strcmp(port, service->port) == 0)
        return port;
    import_look(service->import, server,
                "forwarding method %s cannot change the port: the server receives packets on port %s, not %s",
                method, service->port, port);
    return service->port;
}

static void put_server(struct import_service *service, struct hf_buf *text, struct import_item *server)
{
    struct import *import = service->import;
    const char *method = import_method_of(import, server);

    if (*method == '\0')
        method = service->method;
    hf_buf_puts(text, import_endpoint(import, import_item_word(server, 1), port_of(service, server, method)));
    put_number(import, text, import_server_find(service, server, "weight"), "weight", 65535);
    put_number(import, text, import_find(import, server, "uthreshold"), "most", INT32_MAX);
    put_number(import, text, import_find(import, server, "lthreshold"), "least", INT32_MAX);
    if (strcmp(method, service->method) != 0)
        hf_buf_printf(text, " %s", method);
    import_put_command(service, text, server, "notify_up", "notify-up");
    import_put_command(service, text, server, "notify_down", "notify-down");
    import_is(import, server, IMPORT_DONE, "a server of %s", service->id);
}

/* Fills in the check of each server, and returns whether they are all the same. */
static bool find_checks(struct import_service *service, const char **checks)
{
    struct import_item *unchecked = NULL;
    size_t n_unchecked = 0;
    bool same = true;

    for (size_t i = 0; i < service->count; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf check = {0};

        import_check(service, service->servers[i], &check);
        if (check.length == 0 && n_unchecked++ == 0)
            unchecked = service->servers[i];
        checks[i] = check.length == 0 ? "none" : hf_arena_strdup(service->import->arena, check.data);
        same = same && strcmp(checks[i], checks[0]) == 0;
    }
    if (n_unchecked == 1)
        import_look(service->import, unchecked,
                    "the server is not checked, so it still gets clients if it fails; consider 'check tcp'");
    else if (n_unchecked > 1)
        import_look(service->import, unchecked,
                    "this server and %zu more are not checked, so they still get clients if they fail; "
                    "consider 'check tcp'",
                    n_unchecked - 1);
    return same;
}

static const char *sorry_server(struct import_service *service)
{
    struct import *import = service->import;
    struct import_item *item = import_find(import, service->item, "sorry_server"),
                       *method = import_find(import, service->item, "sorry_server_lvs_method");

    if (method != NULL && strcmp(import_method(import, method), service->method) != 0)
        import_is(import, method, IMPORT_MISSING, "the sorry server uses the service's forwarding method, %s",
                  service->method);
    if (item == NULL)
        return "";
    if (!import_is_address(import_item_word(item, 1)) || !import_is_port(import_item_word(item, 2))) {
        import_is(import, item, IMPORT_IGNORED, "it has no address and port");
        import_look(import, item, "sorry_server has no address and port: left out");
        return "";
    }
    import_is(import, item, IMPORT_DONE, "sorry_server");
    return import_endpoint(import, import_item_word(item, 1), port_of(service, item, service->method));
}

void import_write_servers(struct import_service *service, const char *values[IMPORT_PARAMETERS],
                          struct hf_buf *statement)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    const char **checks = hf_calloc(service->count, sizeof(*checks));
    bool same = find_checks(service, checks);

    values[IMPORT_SORRY] = sorry_server(service);
    if (*values[IMPORT_SORRY] != '\0')
        hf_buf_printf(statement, " sorry %s", values[IMPORT_SORRY]);
    for (size_t i = 0; i < service->count; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf server = {0};

        put_server(service, &server, service->servers[i]);
        if (!same)
            hf_buf_printf(&server, " own-check %s", checks[i]);
        hf_buf_printf(&list, "%s%s", i > 0 ? ", " : "", server.data);
        hf_buf_printf(statement, " to %s", server.data);
    }
    values[IMPORT_SERVERS] = hf_arena_strdup(service->import->arena, hf_buf_text(&list));
    values[IMPORT_CHECK] = same ? checks[0] : "";
    if (same)
        hf_buf_printf(statement, " check %s", checks[0]);
    free(checks);
}
