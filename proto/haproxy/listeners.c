/* listeners.c - see listeners.h. */
#include "proto/haproxy/listeners.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

#define BLANKS " \t"

void haproxy_listeners_add(struct hf_buf *list, const char *configuration)
{
    for (const char *line = configuration; *line != '\0'; line += strcspn(line, "\n")) {
        line += strspn(line, BLANKS "\n");
        if (strncmp(line, "bind", strlen("bind")) != 0 || strspn(line + strlen("bind"), BLANKS) == 0)
            continue;
        line += strlen("bind") + strspn(line + strlen("bind"), BLANKS);
        for (; strchr(BLANKS "\r\n", *line) == NULL; line++)
            if (*line != '"' && *line != '\'')
                hf_buf_add(list, line, 1);
        hf_buf_puts(list, " ");
    }
}

static bool begins_with_any(const char *line, const char *const words[])
{
    size_t length = strcspn(line, BLANKS "\r\n");

    for (; *words != NULL; words++)
        if (strlen(*words) == length && strncmp(line, *words, length) == 0)
            return true;
    return false;
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + strspn(line, BLANKS "\r\n");
}

static bool has_line(const char *section, const char *const words[])
{
    for (const char *line = section; *line != '\0'; line = next_line(line))
        if (begins_with_any(line, words))
            return true;
    return false;
}

static bool has_route(const char *section)
{
    return has_line(
        section, (const char *const[]){"default_backend", "use_backend", "server", "server-template", NULL});
}

/* Returns the word that follows the first one on the line.  The caller frees the result. */
static char *argument_of(const char *line)
{
    line += strcspn(line, BLANKS "\r\n");
    line += strspn(line, BLANKS);
    return hf_strndup(line, strcspn(line, BLANKS "\r\n"));
}

/* `disabled' has the names of such backends, each between blanks. */
static bool has_only_disabled_backends(const char *section, const char *disabled)
{
    bool has_any = false;

    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep) char *name = NULL, *word = NULL;

        if (!begins_with_any(line, (const char *const[]){"default_backend", "use_backend", NULL}))
            continue;
        name = argument_of(line);
        word = hf_asprintf(" %s ", name);
        if (strstr(disabled, word) == NULL)
            return false;
        has_any = true;
    }
    return has_any;
}

/* In doubt, a frontend counts as one that answers. */
static bool may_answer_itself(const char *section)
{
    static const char *const words[] = {"redirect", "return", "use-service", "deny",
                                        "reject",   "tarpit", "lua.",        " from "};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(words); i++)
        if (strstr(section, words[i]) != NULL)
            return true;
    return false;
}

/* Whether a statistics page answers every request, so that none reaches a backend. */
static bool has_page_at_root(const char *section)
{
    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        char uri[3] = "";

        if (sscanf(line, "stats%*[ \t]uri%*[ \t]%2s", uri) == 1 && strcmp(uri, "/") == 0)
            return true;
    }
    return false;
}

static void add_listeners(struct hf_buf *list, const char *section)
{
    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep)
        char *copy = hf_strndup(line, strcspn(line, "#\n")), *address = argument_of(copy);

        if (strstr(copy, "v6only") != NULL && begins_with_any(copy, (const char *const[]){"bind", NULL}) &&
            strchr(address, ',') == NULL &&
            (strncmp(address, ":::", 3) == 0 || strncmp(address, "[::]:", 5) == 0))
            hf_buf_printf(list, HAPROXY_ANY_IPV6 "%s ", strrchr(address, ':') + 1);
        else
            haproxy_listeners_add(list, copy);
    }
}

static bool are_all_wildcards(const char *listeners)
{
    static const char *const hosts[] = {":", "*:", "0.0.0.0:", "[::]:", HAPROXY_ANY_IPV6};
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, " ,")) != NULL;) {
        bool is_wildcard = *word == '\0';

        for (size_t i = 0; i < HF_ARRAY_LENGTH(hosts); i++)
            is_wildcard |= strncmp(word, hosts[i], strlen(hosts[i])) == 0 && strncmp(word, "::1:", 4) != 0;
        if (!is_wildcard)
            return false;
    }
    return *listeners != '\0';
}

/* Returns the `default_backend' line that applies unless the section has its own, or "". */
static const char *inherited_route(const struct haproxy_clients *clients, const char *section)
{
    const char *last = haproxy_defaults_of(&clients->defaults, section);

    while (*last != '\0' && *next_line(last) != '\0')
        last = next_line(last);
    return last;
}

/* A liveness page or a redirection to HTTPS on all addresses would hide that the real frontend is missing.  A
 * site that has moved may only redirect, although its file still has servers. */
static bool is_accessory(const struct haproxy_clients *clients, const char *section)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf listeners = {0};
    bool has_purpose = strstr(section, "redirect") != NULL
                           ? clients->has_routed_frontend
                           : clients->has_server && strstr(section, "return") != NULL;

    add_listeners(&listeners, section);
    return has_purpose && !has_route(section) && *inherited_route(clients, section) == '\0' &&
           strstr(section, "lua.") == NULL && strstr(section, " from ") == NULL &&
           are_all_wildcards(hf_buf_text(&listeners));
}

static void note_root(struct haproxy_clients *clients, const char *section)
{
    for (const char *line = section; *line != '\0'; line = next_line(line))
        if (clients->root == NULL && begins_with_any(line, (const char *const[]){"chroot", NULL}))
            clients->root = argument_of(line);
}

/* Collects what the other sections depend on. */
static void survey_section(struct haproxy_clients *clients, const char *section)
{
    HF_CLEANUP(hf_freep) char *name = argument_of(section);

    note_root(clients, section);
    clients->has_routed_frontend |=
        begins_with_any(section, (const char *const[]){"frontend", "listen", NULL}) && has_route(section);
    clients->has_server |= begins_with_any(section, (const char *const[]){"backend", "listen", NULL}) &&
                           has_line(section, (const char *const[]){"server", "server-template", NULL});
    if (begins_with_any(section, (const char *const[]){"backend", NULL}) &&
        has_line(section, (const char *const[]){"disabled", NULL}))
        hf_buf_printf(&clients->disabled, " %s ", name);
}

/* Returns -1 if the line sets no weight. */
static long weight_of(const char *line)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strndup(line, strcspn(line, "#\n"));

    for (char *rest = copy, *word; (word = strsep(&rest, BLANKS)) != NULL;)
        if (strcmp(word, "weight") == 0 && rest != NULL)
            return strtol(rest, NULL, 10);
    return -1;
}

static bool is_backup(const char *line)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strndup(line, strcspn(line, "#\n"));
    int position = 0;

    for (char *rest = copy, *word; (word = strsep(&rest, BLANKS "\r")) != NULL; position += *word != '\0')
        if (position > 1 && strcmp(word, "backup") == 0)
            return true;
    return false;
}

static bool has_weighted_server(const char *section)
{
    long inherited = 1;

    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        long weight = weight_of(line);

        if (begins_with_any(line, (const char *const[]){"default-server", NULL}) && weight >= 0)
            inherited = weight;
        if (begins_with_any(line, (const char *const[]){"server", "server-template", NULL}) &&
            (weight >= 0 ? weight : inherited) > 0 && !is_backup(line))
            return true;
    }
    return false;
}

static void note_unbalanced(struct haproxy_clients *clients, const char *section)
{
    HF_CLEANUP(hf_freep) char *name = argument_of(section);

    if (has_line(section, (const char *const[]){"use-server", NULL}) && !has_weighted_server(section))
        hf_buf_printf(&clients->unbalanced, " %s ", name);
}

static void note_serverless(struct haproxy_clients *clients, const char *section)
{
    static const char *const answers[] = {"server",     "server-template", "dispatch", "errorfile",
                                          "errorfiles", "errorloc",        "stats",    NULL};
    HF_CLEANUP(hf_freep) char *name = argument_of(section);

    if (begins_with_any(section, (const char *const[]){"backend", NULL}) && !has_line(section, answers) &&
        !may_answer_itself(section))
        hf_buf_printf(&clients->serverless, " %s ", name);
}

static void add_backends(struct hf_buf *list, const char *section)
{
    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep) char *name = NULL;

        if (!begins_with_any(line, (const char *const[]){"default_backend", "use_backend", "listen", NULL}))
            continue;
        name = argument_of(line);
        hf_buf_printf(list, "%s ", name);
    }
}

/* Whether a request that matches no condition still gets a backend or an answer. */
static bool has_default_rule(const char *section)
{
    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep) char *rule = hf_strndup(line, strcspn(line, "#\n"));
        bool decides =
            begins_with_any(rule, (const char *const[]){"default_backend", "use_backend", "listen", NULL}) ||
            may_answer_itself(rule);
        bool has_condition = false;

        for (char *rest = rule, *word; (word = strsep(&rest, BLANKS)) != NULL;)
            has_condition |= strcmp(word, "if") == 0 || strcmp(word, "unless") == 0;
        if (decides && !has_condition)
            return true;
    }
    return false;
}

/* A filter or a script can use a backend too, and a name can have an expression or a variable. */
static void add_route(struct haproxy_clients *clients, const char *section, bool is_left_out)
{
    const char *inherited = inherited_route(clients, section);
    HF_CLEANUP(hf_buf_free) struct hf_buf listeners = {0}, backends = {0};

    add_listeners(&listeners, section);
    add_backends(&backends, section);
    if (!has_line(section, (const char *const[]){"default_backend", "listen", NULL}))
        add_backends(&backends, inherited);
    hf_grow(&clients->routes, &clients->routes_capacity, clients->n_routes + 1, sizeof(*clients->routes));
    clients->routes[clients->n_routes++] = (struct haproxy_route){
        .name = argument_of(section),
        .listeners = hf_strdup(hf_buf_text(&listeners)),
        .backends = hf_strdup(hf_buf_text(&backends)),
        .is_computed = strpbrk(hf_buf_text(&backends), "%$\"'#") != NULL || strstr(section, "spoe") != NULL ||
                       strstr(section, "lua.") != NULL,
        .accepts_proxy = strstr(section, "accept-proxy") != NULL,
        .has_default = *inherited != '\0' || has_default_rule(section),
        .is_left_out = is_left_out};
}

/* --- frontends that other frontends lead to --- */

/* Returns the part of a socket's or a loopback address that identifies it, or NULL for any other address. */
static const char *local_part(const char *address)
{
    static const char *const prefixes[] = {"unix@",     "127.0.0.1", "ipv4@127.0.0.1",
                                           "localhost", "[::1]",     "::1"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(prefixes); i++) {
        size_t length = strlen(prefixes[i]);

        if (strncmp(address, prefixes[i], length) == 0 && (i == 0 || address[length] == ':'))
            return address + length;
    }
    return *address == '/' || strncmp(address, "abns", strlen("abns")) == 0 ||
                   strncmp(address, "127.", strlen("127.")) == 0
               ? address
               : NULL;
}

static char *server_address(const char *line)
{
    return argument_of(line + strlen("server") + strspn(line + strlen("server"), BLANKS));
}

static void add_local_servers(struct hf_buf *list, const char *section)
{
    HF_CLEANUP(hf_freep) char *backend = argument_of(section);

    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep) char *address = NULL;

        if (!begins_with_any(line, (const char *const[]){"server", NULL}))
            continue;
        address = server_address(line);
        if (local_part(address) != NULL && *local_part(address) != '\0' && *backend != '\0')
            hf_buf_printf(list, "%s %s ", local_part(address), backend);
    }
}

/* HAProxy binds its sockets before it enters the chroot, and connects to servers afterwards. */
static bool is_same_socket(const char *root, const char *listener, const char *server)
{
    size_t length = root != NULL ? strlen(root) : 0;

    if (length > 0 && root[length - 1] == '/')
        length--;
    return strcmp(listener, server) == 0 ||
           (length > 0 && strncmp(listener, root, length) == 0 && strcmp(listener + length, server) == 0);
}

static bool has_local_listener(const struct haproxy_clients *clients, const char *listeners,
                               const char *server)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, " ,")) != NULL;)
        if (local_part(word) != NULL && is_same_socket(clients->root, local_part(word), server))
            return true;
    return false;
}

static bool are_all_local(const char *listeners)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(listeners);

    for (char *rest = list, *word; (word = strsep(&rest, " ,")) != NULL;)
        if (*word != '\0' && local_part(word) == NULL)
            return false;
    return *listeners != '\0';
}

/* Lists the backends that have a local server which is among the listeners, or one which is not. */
static char *find_feeders(const struct haproxy_clients *clients, const char *listeners, bool is_among)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(hf_buf_text(&clients->local_servers));
    HF_CLEANUP(hf_buf_free) struct hf_buf feeders = {0};

    for (char *rest = list, *server; (server = strsep(&rest, " ")) != NULL && rest != NULL;) {
        const char *backend = strsep(&rest, " ");

        if (has_local_listener(clients, listeners, server) == is_among)
            hf_buf_printf(&feeders, "%s ", backend);
    }
    return hf_strdup(hf_buf_text(&feeders));
}

/* A server that is another program, such as a cache, may pass the requests back. */
static void link_routes(struct haproxy_clients *clients)
{
    HF_CLEANUP(hf_freep) char *indirect = NULL;

    for (size_t i = 0; i < clients->n_routes; i++) {
        struct haproxy_route *route = &clients->routes[i];

        free(HF_STEAL(route->feeders));
        if (!are_all_local(route->listeners))
            continue;
        route->feeders = find_feeders(clients, route->listeners, true);
        route->is_fed = *route->feeders != '\0';
        if (route->is_fed)
            continue;
        if (indirect == NULL)
            indirect = find_feeders(clients, hf_buf_text(&clients->listeners), false);
        free(route->feeders);
        route->feeders = hf_strdup(indirect);
    }
}

static bool leads_to_backends(const struct haproxy_clients *clients, const char *address)
{
    for (size_t i = 0; local_part(address) != NULL && i < clients->n_routes; i++) {
        const struct haproxy_route *route = &clients->routes[i];

        if (route->is_fed && !route->is_left_out && *route->backends != '\0' &&
            has_local_listener(clients, route->listeners, local_part(address)))
            return true;
    }
    return false;
}

static void note_relay(struct haproxy_clients *clients, const char *section)
{
    HF_CLEANUP(hf_freep) char *name = argument_of(section);
    bool has_any = false;

    for (const char *line = section; *line != '\0'; line = next_line(line)) {
        HF_CLEANUP(hf_freep) char *address = NULL;

        if (begins_with_any(line, (const char *const[]){"server-template", NULL}))
            return;
        if (!begins_with_any(line, (const char *const[]){"server", NULL}))
            continue;
        address = server_address(line);
        if (!leads_to_backends(clients, address))
            return;
        has_any = true;
    }
    if (has_any)
        hf_buf_printf(&clients->relays, " %s ", name);
}

/* --- the whole file --- */

static void add_defaults(struct haproxy_clients *clients, const char *section)
{
    haproxy_defaults_begin(&clients->defaults, section);
    for (const char *line = section; *line != '\0'; line = next_line(line))
        if (begins_with_any(line, (const char *const[]){"default_backend", NULL}))
            haproxy_defaults_add(&clients->defaults, line);
}

static void add_section(struct haproxy_clients *clients, const char *section)
{
    bool is_frontend = begins_with_any(section, (const char *const[]){"frontend", NULL});
    bool is_proxy = is_frontend || begins_with_any(section, (const char *const[]){"listen", NULL});
    bool inherits_route = *inherited_route(clients, section) != '\0';
    bool is_page = strstr(section, "prometheus-exporter") != NULL ||
                   has_line(section, (const char *const[]){"stats", NULL}) ||
                   (has_line(section, (const char *const[]){"monitor-uri", NULL}) &&
                    !may_answer_itself(section) && !inherits_route);
    bool is_routed =
        has_route(section) && !has_only_disabled_backends(section, hf_buf_text(&clients->disabled));
    bool lacks_backend =
        is_frontend && !is_page && !is_routed && !inherits_route && !may_answer_itself(section);
    bool is_only_page = is_page && !has_route(section) && (!inherits_route || has_page_at_root(section));
    bool is_left_out = is_proxy && (lacks_backend || is_only_page || is_accessory(clients, section) ||
                                    has_line(section, (const char *const[]){"disabled", NULL}));

    if (begins_with_any(section, (const char *const[]){"defaults", NULL}))
        add_defaults(clients, section);
    add_local_servers(&clients->local_servers, section);
    note_unbalanced(clients, section);
    note_serverless(clients, section);
    clients->lacks_backend |= lacks_backend;
    clients->restores_states |= has_line(section, (const char *const[]){"load-server-state-from-file", NULL});
    clients->left_out += is_left_out;
    if (is_proxy)
        add_route(clients, section, is_left_out);
    if (!is_left_out)
        add_listeners(&clients->listeners, section);
}

static void each_section(struct haproxy_clients *clients, const char *configuration,
                         void (*visit)(struct haproxy_clients *clients, const char *section))
{
    static const char *const heads[] = {"frontend", "listen", "backend",     "defaults", "global",
                                        "peers",    "ring",   "log-forward", NULL};

    for (const char *at = configuration + strspn(configuration, BLANKS "\r\n"), *end; *at != '\0'; at = end) {
        HF_CLEANUP(hf_freep) char *section = NULL;

        for (end = next_line(at); *end != '\0' && !begins_with_any(end, heads);)
            end = next_line(end);
        section = hf_strndup(at, (size_t)(end - at));
        visit(clients, section);
    }
}

static int route_compare(const void *one, const void *other)
{
    return strcmp(((const struct haproxy_route *)one)->name, ((const struct haproxy_route *)other)->name);
}

void haproxy_clients_add(struct haproxy_clients *clients, const char *configuration)
{
    each_section(clients, configuration, survey_section);
    each_section(clients, configuration, add_section);
    link_routes(clients);
    each_section(clients, configuration, note_relay);
    haproxy_intervals_add(&clients->intervals, configuration);
    haproxy_thresholds_add(&clients->thresholds, configuration);
    if (clients->n_routes > 0)
        qsort(clients->routes, clients->n_routes, sizeof(*clients->routes), route_compare);
}

/* A name can occur in several branches of an `.if', and the file does not tell which one HAProxy has taken.
 */
const struct haproxy_route *haproxy_clients_route(const struct haproxy_clients *clients, const char *name)
{
    const struct haproxy_route key = {.name = (char *)name}, *route = NULL;

    if (clients->n_routes > 0)
        route = bsearch(&key, clients->routes, clients->n_routes, sizeof(key), route_compare);
    if (route == NULL || (route > clients->routes && route_compare(route - 1, route) == 0) ||
        (route + 1 < clients->routes + clients->n_routes && route_compare(route + 1, route) == 0))
        return NULL;
    return route;
}

static bool is_listed(const struct hf_buf *names, const char *name)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", name);

    return strstr(hf_buf_text(names), word) != NULL;
}

bool haproxy_clients_is_unbalanced(const struct haproxy_clients *clients, const char *backend)
{
    return is_listed(&clients->unbalanced, backend);
}

bool haproxy_clients_awaits_servers(const struct haproxy_clients *clients, const char *backend)
{
    return is_listed(&clients->serverless, backend);
}

bool haproxy_clients_is_disabled(const struct haproxy_clients *clients, const char *backend)
{
    return is_listed(&clients->disabled, backend);
}

bool haproxy_clients_is_relay(const struct haproxy_clients *clients, const char *backend)
{
    return is_listed(&clients->relays, backend);
}

void haproxy_clients_clear(struct haproxy_clients *clients)
{
    for (size_t i = 0; i < clients->n_routes; i++) {
        free(clients->routes[i].name);
        free(clients->routes[i].listeners);
        free(clients->routes[i].backends);
        free(clients->routes[i].feeders);
    }
    free(clients->routes);
    free(clients->root);
    hf_buf_free(&clients->listeners);
    hf_buf_free(&clients->disabled);
    hf_buf_free(&clients->unbalanced);
    hf_buf_free(&clients->serverless);
    hf_buf_free(&clients->relays);
    haproxy_intervals_clear(&clients->intervals);
    haproxy_thresholds_clear(&clients->thresholds);
    haproxy_defaults_clear(&clients->defaults);
    hf_buf_free(&clients->local_servers);
    *clients = (struct haproxy_clients){0};
}
