/* services.c - virtual_server as resources of ocf:holdfast:IPVS. */
#include <arpa/inet.h>
#include <string.h>
#include <strings.h>

#include "cli/import/work.h"

struct service {
    struct import *import;
    struct import_item *item, *twin;
    const char *id;
    const char *address;         /* "" of a mark or group */
    const char *port, *protocol; /* protocol: "", "/udp", "/sctp" */
    const char *method;          /* "nat", "dr", "tun" */
    struct hf_buf reached;       /* the parameter `service' */
    struct hf_buf options;
    struct hf_buf phrases;        /* its servers as a statement has them */
    struct import_item **servers; /* of both files */
    size_t count, capacity;
};

static bool is_address(const char *text)
{
    unsigned char bytes[16];

    return inet_pton(strchr(text, ':') != NULL ? AF_INET6 : AF_INET, text, bytes) == 1;
}

/* A port may be a name to keepalived, which takes numbers. "" and "0": all. */
static bool is_port(const char *text)
{
    char *end;
    long port = strtol(text, &end, 10);

    return *text == '\0' || (*end == '\0' && port >= 0 && port <= 65535);
}

static void put_endpoint(struct hf_buf *text, const char *address, const char *port)
{
    bool six = strchr(address, ':') != NULL, all = *port == '\0' || strcmp(port, "0") == 0;

    hf_buf_printf(text, six && !all ? "[%s]" : "%s", address);
    if (!all)
        hf_buf_printf(text, ":%s", port);
}

/* An option of the statement, quoted where it must be. */
static void put_option(struct service *service, const char *name, const char *value)
{
    bool plain = strpbrk(value, " \t\"\\,") == NULL && *value != '\0';

    hf_buf_printf(&service->options, "%s%s", service->options.length > 0 ? " " : "", name);
    if (value == name)
        return;
    hf_buf_puts(&service->options, plain ? " " : " \"");
    for (; *value != '\0'; value++)
        hf_buf_printf(&service->options, "%s%c", *value == '"' || *value == '\\' ? "\\" : "", *value);
    hf_buf_puts(&service->options, plain ? "" : "\"");
}

/* --- what it is reached by --- */

/* A line of virtual_server_group. */
static bool put_member(struct service *service, struct import_item *item)
{
    const char *address = import_item_word(item, 0), *port = import_item_word(item, 1);
    size_t length = strcspn(address, "-");
    HF_CLEANUP(hf_freep) char *first = hf_strndup(address, length);

    if (strcmp(address, "fwmark") == 0) {
        import_is(service->import, item, IMPORT_MISSING, "a mark is a service of its own here");
        import_look(service->import, item,
                    "a mark is a service of its own here: 'holdfast configure ipvs mark %s ...'", port);
        return false;
    }
    if (!is_address(first) || !is_port(port) || strchr(address, '/') != NULL) {
        import_is(service->import, item, strchr(address, '/') != NULL ? IMPORT_MISSING : IMPORT_IGNORED,
                  "'%s %s' is no address or range with a port", address, port);
        import_look(service->import, item, "%s: left out", item->note);
        return false;
    }
    hf_buf_puts(&service->reached, service->reached.length > 0 ? " also " : "");
    put_endpoint(&service->reached, address, port);
    hf_buf_puts(&service->reached, service->protocol);
    import_is(service->import, item, IMPORT_DONE, "an address of %s", service->id);
    return true;
}

static bool reach_group(struct service *service, const char *name)
{
    struct import *import = service->import;
    struct import_item *group = NULL;
    bool any = false;

    for (struct import_item *each = NULL;
         (each = import_each(import->root, "virtual_server_group", each)) != NULL;)
        if (strcmp(import_item_word(each, 1), name) == 0)
            group = each;
    for (struct import_item *item = group == NULL ? NULL : group->first; item != NULL; item = item->next)
        any = (item->count > 0 && put_member(service, item)) || any;
    import_is(import, group, IMPORT_DONE, "what %s is reached by", service->id);
    return any;
}

/* Fills in what clients connect to; false if that cannot be. */
static bool reach(struct service *service)
{
    const char *first = import_item_word(service->item, 1), *second = import_item_word(service->item, 2);
    char *end;

    if (strcmp(first, "group") == 0) {
        service->id = import_id(service->import, hf_arena_printf(service->import->arena, "ipvs-%s", second));
        return reach_group(service, second);
    }
    if (strcmp(first, "fwmark") == 0) {
        struct import_item *family = import_find(service->import, service->item, "ip_family");

        if (strtol(second, &end, 10) < 1 || *end != '\0')
            return false;
        service->id =
            import_id(service->import, hf_arena_printf(service->import->arena, "ipvs-mark-%s", second));
        hf_buf_printf(&service->reached, "mark %s", second);
        if (family != NULL && strcmp(import_item_word(family, 1), "inet6") == 0)
            hf_buf_puts(&service->reached, " ipv6");
        import_is(service->import, family, IMPORT_DONE, "the family of the mark");
        return true;
    }
    if (!is_address(first) || !is_port(second))
        return false;
    service->address = first;
    service->port = second;
    service->id =
        import_id(service->import, hf_arena_printf(service->import->arena, "ipvs-%s-%s%s", first,
                                                   *second == '\0' ? "all" : second,
                                                   *service->protocol == '\0' ? "" : service->protocol + 1));
    put_endpoint(&service->reached, first, second);
    hf_buf_puts(&service->reached, service->protocol);
    return true;
}

/* --- its words --- */

static bool is_asked_by_tcp(const struct import_item *service)
{
    static const char *const checks[] = {"TCP_CHECK", "HTTP_GET", "SSL_GET", "SMTP_CHECK"};

    for (struct import_item *server = NULL; (server = import_each(service, "real_server", server)) != NULL;)
        for (size_t i = 0; i < HF_ARRAY_LENGTH(checks); i++)
            if (import_each(server, checks[i], NULL) != NULL)
                return true;
    return false;
}

static const char *protocol_of(struct service *service)
{
    static const char *const names[][2] = {{"TCP", ""}, {"UDP", "/udp"}, {"SCTP", "/sctp"}};
    struct import_item *item = import_find(service->import, service->item, "protocol");

    for (size_t i = 0; item != NULL && i < HF_ARRAY_LENGTH(names); i++)
        if (strcasecmp(import_item_word(item, 1), names[i][0]) == 0) {
            import_is(service->import, item, IMPORT_DONE, "protocol of the service");
            return names[i][1];
        }
    if (strcmp(import_item_word(service->item, 1), "fwmark") == 0)
        return "";
    if (is_asked_by_tcp(service->item)) {
        import_look(service->import, item == NULL ? service->item : item,
                    "there is no protocol: keepalived balances UDP then; here it is TCP, by which the "
                    "servers are checked");
        return "";
    }
    import_look(service->import, item == NULL ? service->item : item,
                "there is no protocol: it is UDP, as with keepalived; 'protocol TCP' is more usual");
    return "/udp";
}

/* lvs_method, lb_kind: NAT, DR, or TUN with its type; into a buffer of the arena, "" if there is none. */
static const char *method_of(struct import *import, struct import_item *parent)
{
    struct import_item *item = import_find(import, parent, "lvs_method");
    const char *name, *type = "";
    const char *port = "";

    if (item == NULL)
        item = import_find(import, parent, "lb_kind");
    if (item == NULL)
        return "";
    name = import_item_word(item, 1);
    for (size_t i = 2; i < item->count; i++) {
        if (strcmp(item->words[i], "type") == 0)
            type = import_item_word(item, i + 1);
        if (strcmp(item->words[i], "port") == 0)
            port = import_item_word(item, i + 1);
    }
    import_is(import, item, IMPORT_DONE, "method");
    if (strcmp(name, "dr") == 0 || strcmp(name, "tun") == 0)
        import_look(import, item,
                    "keepalived does not know '%s' in small letters, and takes NAT; here it is meant", name);
    if (strcasecmp(name, "DR") == 0)
        return "dr";
    if (strcasecmp(name, "TUN") == 0)
        return strcmp(type, "gre") == 0 ? "gre"
               : strcmp(type, "gue") == 0
                   ? hf_arena_printf(import->arena, "gue %s", *port == '\0' ? "6080" : port)
                   : "tun";
    if (strcasecmp(name, "FNAT") == 0 || strcasecmp(name, "FULLNAT") == 0)
        return "fullnat";
    if (strcasecmp(name, "NAT") != 0)
        import_look(import, item, "'%s' is none of NAT, DR and TUN: NAT is taken", name);
    return "nat";
}

static const char *scheduler_of(struct service *service)
{
    static const char *const names[] = {"rr", "wrr", "lc", "wlc", "lblc", "lblcr", "dh",
                                        "sh", "sed", "nq", "fo",  "ovf",  "mh",    "twos"};
    struct import_item *item = import_find(service->import, service->item, "lvs_sched");

    if (item == NULL)
        item = import_find(service->import, service->item, "lb_algo");
    for (size_t i = 0; item != NULL && i < HF_ARRAY_LENGTH(names); i++)
        if (strcasecmp(import_item_word(item, 1), names[i]) == 0) {
            import_is(service->import, item, IMPORT_DONE, "scheduler");
            if (strcmp(import_item_word(item, 1), names[i]) != 0)
                import_look(service->import, item,
                            "keepalived does not know '%s' in capitals, and takes wlc; here it is meant",
                            import_item_word(item, 1));
            return names[i];
        }
    if (item != NULL) {
        import_is(service->import, item, IMPORT_IGNORED, "there is no scheduler '%s': wlc is taken",
                  import_item_word(item, 1));
        import_look(service->import, item, "%s", item->note);
    }
    return "wlc";
}

static void put_persistence(struct service *service)
{
    struct import *import = service->import;
    struct import_item *timeout = import_find(import, service->item, "persistence_timeout"),
                       *mask = import_find(import, service->item, "persistence_granularity"),
                       *engine = import_find(import, service->item, "persistence_engine");
    long seconds = 360; /* keepalived's, without a value */
    struct in_addr bits;

    if (timeout != NULL && (timeout->count < 2 || import_number(import, timeout, 1, 86400, &seconds))) {
        put_option(service, "persist", hf_arena_printf(import->arena, "%lds", seconds));
        import_is(import, timeout, IMPORT_DONE, "persist %lds", seconds);
    } else if (engine != NULL || mask != NULL ||
               (*service->address != '\0' && strtol(service->port, NULL, 10) == 0)) {
        put_option(service, "persist", "360s");
        import_look(import, service->item,
                    "such a service needs persistence, and has no persistence_timeout: it is 360 s");
    }
    if (mask != NULL && inet_pton(AF_INET, import_item_word(mask, 1), &bits) == 1 && bits.s_addr != 0) {
        long length = 32 - __builtin_ctz(ntohl(bits.s_addr));

        put_option(service, "netmask", hf_arena_printf(import->arena, "%ld", length));
        import_is(import, mask, IMPORT_DONE, "netmask %ld", length);
    } else if (mask != NULL) {
        long length;

        if (import_number(import, mask, 1, strchr(service->address, ':') != NULL ? 128 : 32, &length)) {
            put_option(service, "netmask", import_item_word(mask, 1));
            import_is(import, mask, IMPORT_DONE, "netmask %ld", length);
        }
    }
    if (engine != NULL && strcmp(import_item_word(engine, 1), "sip") == 0) {
        put_option(service, "engine", "sip");
        import_is(import, engine, IMPORT_DONE, "engine sip");
    }
}

static void put_flags(struct service *service, const char *scheduler)
{
    static const struct {
        const char *name, *scheduler, *option;
    } flags[] = {{"ops", NULL, "one-packet"},          {"sh-port", "sh", "sh-port"},
                 {"sh-fallback", "sh", "sh-fallback"}, {"mh-port", "mh", "mh-port"},
                 {"mh-fallback", "mh", "mh-fallback"}, {"flag-1", "sh", "sh-fallback"},
                 {"flag-2", "sh", "sh-port"},          {"flag-1", "mh", "mh-fallback"},
                 {"flag-2", "mh", "mh-port"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(flags); i++) {
        struct import_item *item = import_find(service->import, service->item, flags[i].name);

        if (item == NULL || item->fate == IMPORT_DONE)
            continue;
        if (flags[i].scheduler != NULL && strcmp(flags[i].scheduler, scheduler) != 0) {
            import_is(service->import, item, IMPORT_IGNORED, "it is for another scheduler");
            continue;
        }
        put_option(service, flags[i].option, flags[i].option);
        import_is(service->import, item, IMPORT_DONE, "%s", flags[i].option);
    }
}

static void put_quorum(struct service *service)
{
    static const struct {
        const char *name, *option;
    } commands[] = {{"quorum_up", "quorum-up"}, {"quorum_down", "quorum-down"}};
    struct import *import = service->import;
    struct import_item *quorum = import_find(import, service->item, "quorum"),
                       *hysteresis = import_find(import, service->item, "hysteresis");
    long number;

    if (import_number(import, quorum, 1, INT32_MAX, &number)) {
        put_option(service, "quorum", import_item_word(quorum, 1));
        import_is(import, quorum, IMPORT_DONE, "quorum");
    }
    if (import_number(import, hysteresis, 0, INT32_MAX, &number)) {
        put_option(service, "hysteresis", import_item_word(hysteresis, 1));
        import_is(import, hysteresis, IMPORT_DONE, "hysteresis");
    }
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++) {
        struct import_item *item = import_find(import, service->item, commands[i].name);

        if (item == NULL || *import_item_word(item, 1) == '\0')
            continue;
        put_option(service, commands[i].option, import_item_word(item, 1));
        import_is(import, item, IMPORT_DONE, "%s; it runs as nobody", commands[i].option);
    }
}

/* lvs_timeouts [tcp N] [tcpfin N] [udp N] */
static void put_timeouts(struct service *service)
{
    static const char *const names[][2] = {
        {"tcp", "tcp-timeout"}, {"tcpfin", "fin-timeout"}, {"udp", "udp-timeout"}};
    struct import *import = service->import;
    struct import_item *item =
        import_find(import, import_find(import, import->root, "global_defs"), "lvs_timeouts");

    for (size_t i = 1; item != NULL && i + 1 < item->count; i += 2)
        for (size_t n = 0; n < HF_ARRAY_LENGTH(names); n++)
            if (strcmp(item->words[i], names[n][0]) == 0 && strtol(item->words[i + 1], NULL, 10) > 0)
                put_option(service, names[n][1],
                           hf_arena_printf(import->arena, "%lds", strtol(item->words[i + 1], NULL, 10)));
    import_is(import, item, IMPORT_DONE, "timeouts of the services");
}

/* The instance with its address, and what that says of connections for the other director. */
static void put_sync(struct service *service)
{
    struct import *import = service->import;
    struct import_item *general = import_find(import, import_find(import, import->root, "global_defs"),
                                              "lvs_sync_daemon"),
                       *used = general;

    for (struct import_item *each = NULL;
         (each = import_each(import->root, "vrrp_instance", each)) != NULL;) {
        struct import_item *own = import_find(import, each, "lvs_sync_daemon_interface");

        if (own != NULL && *service->address != '\0' && import_has_address(each, service->address))
            used = own;
    }
    if (used == NULL || *import_item_word(used, 1) == '\0' || strlen(import_item_word(used, 1)) > 15)
        return;
    put_option(service, "sync", import_item_word(used, 1));
    import_is(import, used, IMPORT_DONE, "sync %s of the services", import_item_word(used, 1));
}

/* --- servers --- */

static struct import_item *find_server(const struct service *service, const struct import_item *like)
{
    for (size_t i = 0; i < service->count; i++)
        if (strcmp(import_item_word(service->servers[i], 1), import_item_word(like, 1)) == 0 &&
            strcmp(import_item_word(service->servers[i], 2), import_item_word(like, 2)) == 0)
            return service->servers[i];
    return NULL;
}

/* Those of a file that are not there yet. */
static void take_servers(struct service *service, struct import_item *of)
{
    struct import *import = service->import;

    for (struct import_item *item = NULL;
         of != NULL && (item = import_each(of, "real_server", item)) != NULL;) {
        const char *address = import_item_word(item, 1), *port = import_item_word(item, 2);

        if (!is_address(address) || !is_port(port)) {
            import_is(import, item, IMPORT_IGNORED, "'%s %s' is no address and port", address, port);
            import_look(import, item, "%s: keepalived leaves it out, and so does this", item->note);
            import_all_is(item, IMPORT_IGNORED, "its server is left out");
            continue;
        }
        if (find_server(service, item) != NULL) {
            if (of == service->item) {
                import_is(import, item, IMPORT_IGNORED, "the server is there already");
                import_look(import, item, "%s", item->note);
                import_all_is(item, IMPORT_IGNORED, "its server is there already");
            }
            continue;
        }
        if (of == service->twin)
            import_look(import, item, "the server %s is only in this file: it is taken for both", address);
        hf_grow(&service->servers, &service->capacity, service->count + 1, sizeof(struct import_item *));
        service->servers[service->count++] = item;
    }
}

/* The same service again: the kernel has one, with the servers of both. */
static void take_repeated(struct service *service)
{
    struct import *import = service->import;

    for (struct import_item *item = service->item;
         (item = import_each(import->root, "virtual_server", item)) != NULL;) {
        struct service other = {.import = import, .item = item};

        if (strcmp(import_item_word(item, 1), import_item_word(service->item, 1)) != 0 ||
            strcmp(import_item_word(item, 2), import_item_word(service->item, 2)) != 0 ||
            strcmp(protocol_of(&other), service->protocol) != 0)
            continue;
        take_servers(service, item);
        import_is(import, item, IMPORT_DONE, "its servers are in %s, of line %d", service->id,
                  service->item->line);
        import_look(import, item,
                    "the service is in line %d already: only this one's servers are added to it",
                    service->item->line);
    }
}

static void put_number(struct service *service, struct hf_buf *text, struct import_item *server,
                       const char *name, const char *as, long most)
{
    struct import_item *item = import_find(service->import, server, name);
    long number;

    if (item == NULL && strcmp(name, "weight") == 0)
        item = import_find(service->import, service->item, name);
    if (!import_number(service->import, item, 0, most, &number))
        return;
    hf_buf_printf(text, " %s %ld", as, number);
    import_is(service->import, item, IMPORT_DONE, "%s of the server", as);
}

static void put_server(struct service *service, struct hf_buf *text, struct import_item *server,
                       const char *check)
{
    static const char *const commands[][2] = {{"notify_up", "notify-up"}, {"notify_down", "notify-down"}};
    struct import *import = service->import;
    const char *port = import_item_word(server, 2), *method = method_of(import, server);
    bool same_port =
        *service->port == '\0' || *port == '\0' || strcmp(port, "0") == 0 || strcmp(port, service->port) == 0;

    if (strstr(*method == '\0' ? service->method : method, "nat") == NULL && !same_port) {
        import_look(
            import, server,
            "a packet keeps its port on the way to a server by %s: the server gets it at %s, not at %s",
            *method == '\0' ? service->method : method, service->port, port);
        port = service->port;
    }
    put_endpoint(text, import_item_word(server, 1), port);
    put_number(service, text, server, "weight", "weight", 65535);
    put_number(service, text, server, "uthreshold", "most", INT32_MAX);
    put_number(service, text, server, "lthreshold", "least", INT32_MAX);
    if (*method != '\0' && strcmp(method, service->method) != 0)
        hf_buf_printf(text, " %s", method);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(commands); i++) {
        struct import_item *item = import_find(import, server, commands[i][0]);
        struct service quoted = {.import = import};

        if (item == NULL || *import_item_word(item, 1) == '\0')
            continue;
        put_option(&quoted, commands[i][1], import_item_word(item, 1));
        hf_buf_printf(text, " %s", hf_buf_text(&quoted.options));
        hf_buf_free(&quoted.options);
        import_is(import, item, IMPORT_DONE, "%s of the server; it runs as nobody", commands[i][1]);
    }
    if (check != NULL)
        hf_buf_printf(text, " own-check %s", check);
    import_is(import, server, IMPORT_DONE, "a server of %s", service->id);
}

/* The servers' checks: one for all if they are the same. */
static void put_servers(struct service *service, struct hf_buf *text, struct hf_buf *common)
{
    const char **checks = hf_calloc(service->count, sizeof(*checks));
    bool same = true;

    for (size_t i = 0; i < service->count; i++) {
        struct hf_buf check = {0};
        struct import_item *of = service->servers[i]->parent;

        import_check(service->import, of, service->servers[i], &check);
        if (check.length == 0) {
            hf_buf_puts(&check, "none");
            import_look(service->import, service->servers[i],
                        "the server is not checked: a dead one keeps its share of the clients ('check tcp' "
                        "would see it)");
        }
        checks[i] = hf_arena_strdup(service->import->arena, hf_buf_text(&check));
        hf_buf_free(&check);
        same = same && strcmp(checks[i], checks[0]) == 0;
    }
    for (size_t i = 0; i < service->count; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf server = {0};

        put_server(service, &server, service->servers[i], same ? NULL : checks[i]);
        hf_buf_printf(text, "%s%s", i > 0 ? ", " : "", hf_buf_text(&server));
        hf_buf_printf(&service->phrases, " to %s", hf_buf_text(&server));
    }
    if (same)
        hf_buf_puts(common, checks[0]);
    free(checks);
}

static void put_sorry(struct service *service, struct hf_buf *text)
{
    struct import_item *item = import_find(service->import, service->item, "sorry_server");

    if (item == NULL)
        return;
    if (!is_address(import_item_word(item, 1)) || !is_port(import_item_word(item, 2))) {
        import_is(service->import, item, IMPORT_IGNORED, "it has no address and port");
        import_look(service->import, item, "sorry_server has no address and port: left out");
        return;
    }
    put_endpoint(text, import_item_word(item, 1), import_item_word(item, 2));
    import_is(service->import, item, IMPORT_DONE, "sorry_server");
}

/* --- the resource --- */

/* Its address' resource looks at whether enough servers are up; whose it is is said where there is none. */
static void tell_address(struct service *service, const char *attribute)
{
    struct import *import = service->import;
    struct import_balanced *balanced;
    bool found = false;

    if (*service->address == '\0')
        return;
    balanced = HF_ARENA_NEW(import->arena, struct import_balanced);
    *balanced = (struct import_balanced){service->address, attribute, import->balanced};
    import->balanced = balanced;
    for (struct import_item *each = NULL; (each = import_each(import->root, "vrrp_instance", each)) != NULL;)
        found = found || import_has_address(each, service->address);
    if (!found)
        import_look(import, service->item,
                    "no vrrp_instance in this file has the address: import the file that has it, too, or "
                    "'holdfast configure vip %s'",
                    service->address);
}

/* Words that are good each may not fit together: what the agent would say of them is said now. */
static void look_at_whole(struct service *service, const char *scheduler, const char *check,
                          const char *sorry)
{
    HF_CLEANUP(hf_freep)
    char *statement =
        hf_asprintf("%s %s %s %s%s%s%s%s%s", hf_buf_text(&service->reached), scheduler, service->method,
                    hf_buf_text(&service->options), *sorry == '\0' ? "" : " sorry ", sorry,
                    hf_buf_text(&service->phrases), *check == '\0' ? "" : " check ", check);
    const struct import_host *host = service->import->input->host;
    struct hf_error *error = host->try_service == NULL ? NULL : host->try_service(host->context, statement);

    if (hf_error_kind(error) == HF_USAGE)
        import_look(service->import, service->item, "the service will not start like this: %s",
                    hf_error_text(error));
    hf_error_free(error);
}

static void write_service(struct service *service)
{
    struct import *import = service->import;
    struct hf_buf *text = &import->resources, servers = {0}, check = {0}, sorry = {0};
    const char *scheduler = scheduler_of(service),
               *attribute = hf_arena_printf(import->arena, "%s-quorum", service->id);

    put_persistence(service);
    put_flags(service, scheduler);
    put_quorum(service);
    put_timeouts(service);
    put_sync(service);
    put_option(service, "attribute", attribute);
    put_servers(service, &servers, &check);
    put_sorry(service, &sorry);
    look_at_whole(service, scheduler, hf_buf_text(&check), hf_buf_text(&sorry));
    hf_buf_printf(text, "primitive %s ocf:holdfast:IPVS \\\n    params", service->id);
    import_pair(text, "service", hf_buf_text(&service->reached));
    import_pair(text, "scheduler", scheduler);
    import_pair(text, "method", service->method);
    import_pair(text, "options", hf_buf_text(&service->options));
    hf_buf_puts(text, " \\\n   ");
    import_pair(text, "real_servers", hf_buf_text(&servers));
    hf_buf_puts(text, check.length > 0 ? " \\\n   " : "");
    import_pair(text, "check", hf_buf_text(&check));
    import_pair(text, "sorry_server", hf_buf_text(&sorry));
    hf_buf_printf(text,
                  " \\\n    op start interval=0s timeout=20s op stop interval=0s timeout=20s op monitor "
                  "interval=10s timeout=20s\n"
                  "clone %s-clone %s meta interleave=true\n",
                  service->id, service->id);
    tell_address(service, attribute);
    import_is(import, service->item, IMPORT_DONE, "%s and its clone %s-clone", service->id, service->id);
    hf_buf_free(&servers);
    hf_buf_free(&check);
    hf_buf_free(&sorry);
}

static void leave_out(struct service *service, const char *why)
{
    import_is(service->import, service->item, IMPORT_IGNORED, "%s", why);
    import_look(service->import, service->item, "%s: the service is left out", why);
    import_all_is(service->item, IMPORT_IGNORED, "its service is left out");
}

static void take_service(struct import *import, struct import_item *item)
{
    struct service service = {
        .import = import, .item = item, .twin = import_twin(import, item), .address = "", .port = ""};
    const char *rest = import_item_rest(import->arena, item, 1);

    service.protocol = protocol_of(&service);
    service.method = method_of(import, item);
    if (*service.method == '\0')
        service.method = "nat";
    if (!reach(&service)) {
        leave_out(&service, hf_arena_printf(import->arena, "'%s' is no address, mark or group", rest));
    } else {
        take_servers(&service, item);
        take_repeated(&service);
        take_servers(&service, service.twin);
        if (service.count == 0)
            leave_out(&service, "it has no real_server");
        else
            write_service(&service);
    }
    hf_buf_free(&service.reached);
    hf_buf_free(&service.options);
    hf_buf_free(&service.phrases);
    free(service.servers);
}

void import_services(struct import *import)
{
    for (struct import_item *item = NULL; (item = import_each(import->root, "virtual_server", item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            take_service(import, item);
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "virtual_server_group", item)) != NULL;)
        if (item->fate == IMPORT_OPEN)
            import_is(import, item, IMPORT_IGNORED, "no virtual_server names it");
    for (struct import_item *item = NULL;
         (item = import_each(import->root, "vrrp_instance", item)) != NULL;) {
        struct import_item *sync = import_find(import, item, "lvs_sync_daemon_interface");

        if (sync != NULL && sync->fate == IMPORT_OPEN)
            import_is(import, sync, IMPORT_NEEDLESS,
                      "no virtual_server here has its address; services tell each other of their connections "
                      "by themselves");
    }
}
