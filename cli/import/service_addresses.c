/* service_addresses.c - see service.h: the address, mark or group at which clients reach a virtual_server. */
#include <string.h>
#include <strings.h>

#include "cli/import/service.h"

enum { RANGE_MAX = 256 /* addresses of a range that is split into services */ };

static bool is_asked_by_tcp(const struct import_item *service)
{
    static const char *const checks[] = {"TCP_CHECK", "HTTP_GET", "SSL_GET", "SMTP_CHECK"};

    for (struct import_item *server = NULL; (server = import_each(service, "real_server", server)) != NULL;)
        for (size_t i = 0; i < HF_ARRAY_LENGTH(checks); i++)
            if (import_each(server, checks[i], NULL) != NULL)
                return true;
    return false;
}

const char *import_protocol(struct import *import, struct import_item *service)
{
    static const char *const names[][2] = {{"TCP", ""}, {"UDP", "/udp"}, {"SCTP", "/sctp"}};
    struct import_item *item = import_find(import, service, "protocol");

    for (size_t i = 0; item != NULL && i < HF_ARRAY_LENGTH(names); i++)
        if (strcasecmp(import_item_word(item, 1), names[i][0]) == 0) {
            import_is(import, item, IMPORT_DONE, "protocol of the service");
            return names[i][1];
        }
    if (strcmp(import_item_word(service, 1), "fwmark") == 0)
        return "";
    if (is_asked_by_tcp(service)) {
        import_look(
            import, item == NULL ? service : item,
            "no protocol is set, so keepalived balances UDP; the import uses TCP because the checks do");
        return "";
    }
    import_look(import, item == NULL ? service : item,
                "no protocol is set, so the service uses UDP, as in keepalived; you may want 'protocol TCP'");
    return "/udp";
}

static void add(struct import_service *service, const char *name, const char *reached)
{
    struct import_entrance *entrance = HF_ARENA_NEW(service->import->arena, struct import_entrance);

    *entrance = (struct import_entrance){name, reached, service->entrances};
    service->entrances = entrance;
}

static void add_address(struct import_service *service, const char *address, const char *port)
{
    struct hf_arena *arena = service->import->arena;

    add(service,
        hf_arena_printf(arena, "ipvs-%s-%s%s", address, *port == '\0' ? "all" : port,
                        *service->protocol == '\0' ? "" : service->protocol + 1),
        hf_arena_printf(arena, "%s%s", import_endpoint(service->import, address, port), service->protocol));
}

/* Without ip_family, a mark has the family of its first server. */
static bool add_mark(struct import_service *service, const char *mark)
{
    struct import *import = service->import;
    struct import_item *family = import_service_find(service, service->item, "ip_family");
    bool ipv6 = family != NULL
                    ? strcmp(import_item_word(family, 1), "inet6") == 0
                    : service->count > 0 && strchr(import_item_word(service->servers[0], 1), ':') != NULL;
    char *end;

    if (strtol(mark, &end, 10) < 1 || *end != '\0')
        return false;
    add(service, hf_arena_printf(import->arena, "ipvs-mark-%s", mark),
        hf_arena_printf(import->arena, "mark %s%s", mark, ipv6 ? " ipv6" : ""));
    import_is(import, family, IMPORT_DONE, "the family of the mark");
    return true;
}

/* --- virtual_server_group --- */

/* 192.0.2.11-14 or 2001:db8::a-f, as one entrance for each address. */
static void add_range(struct import_service *service, struct import_item *member)
{
    const char *range = import_item_word(member, 0), *dash = strchr(range, '-'),
               *port = import_item_word(member, 1);
    bool ipv6 = strchr(range, ':') != NULL;
    const char *number = strrchr(range, ipv6 ? ':' : '.') + 1;
    long first, last;

    if (dash == NULL || dash < number) {
        add_address(service, range, port);
        return;
    }
    first = strtol(number, NULL, ipv6 ? 16 : 10);
    last = strtol(dash + 1, NULL, ipv6 ? 16 : 10);
    if (last < first || last - first >= RANGE_MAX) {
        import_is(service->import, member, IMPORT_MISSING,
                  "this range must have 1 to %d addresses, so it is left out", RANGE_MAX);
        return;
    }
    for (long each = first; each <= last; each++)
        add_address(service,
                    hf_arena_printf(service->import->arena, ipv6 ? "%.*s%lx" : "%.*s%ld",
                                    (int)(number - range), range, each),
                    port);
}

/* The port that servers behind NAT have: 0 if none has one, -1 if they differ. */
static long translated_port(struct import_service *service)
{
    long common = 0;

    for (size_t i = 0; i < service->count; i++) {
        const char *method = import_method_of(service->import, service->servers[i]);
        long port = strtol(import_item_word(service->servers[i], 2), NULL, 10);

        if (port != 0 && strstr(*method == '\0' ? service->method : method, "nat") != NULL)
            common = common == 0 || common == port ? port : -1;
    }
    return common;
}

static bool is_member(struct import *import, struct import_item *item)
{
    const char *address = import_item_word(item, 0), *port = import_item_word(item, 1);
    HF_CLEANUP(hf_freep) char *first = hf_strndup(address, strcspn(address, "-"));

    if (import_is_address(first) && import_is_port(port) && strchr(address, '/') == NULL)
        return true;
    import_is(import, item, strchr(address, '/') != NULL ? IMPORT_MISSING : IMPORT_IGNORED,
              "'%s %s' is not a valid address or range with a port", address, port);
    import_look(import, item, "%s: left out", item->note);
    return false;
}

/* A group becomes one service with a firewall mark.  For such a service with persistence, the kernel sends
 * clients to the port that they asked for, so a member whose servers have another port becomes a service of
 * its own. */
static void add_group(struct import_service *service, const char *name)
{
    struct import *import = service->import;
    struct import_item *group = NULL;
    HF_CLEANUP(hf_buf_free) struct hf_buf together = {0};
    long translated = import_service_find(service, service->item, "persistence_timeout") != NULL
                          ? translated_port(service)
                          : 0;

    for (struct import_item *each = NULL;
         (each = import_each(import->root, "virtual_server_group", each)) != NULL;)
        if (strcmp(import_item_word(each, 1), name) == 0)
            group = each;
    for (struct import_item *item = group == NULL ? NULL : group->first; item != NULL; item = item->next) {
        const char *address = import_item_word(item, 0), *port = import_item_word(item, 1);

        if (strcmp(address, "fwmark") == 0 && add_mark(service, port)) {
            import_is(import, item, IMPORT_DONE, "a separate service");
        } else if (item->count > 0 && is_member(import, item)) {
            import_is(import, item, IMPORT_DONE, "an address of the service");
            service->all_ports |= strtol(port, NULL, 10) == 0;
            if (translated != 0 && translated != strtol(port, NULL, 10))
                add_range(service, item);
            else
                hf_buf_printf(&together, "%s%s%s", together.length > 0 ? " also " : "",
                              import_endpoint(import, address, port), service->protocol);
        }
    }
    if (together.length > 0)
        add(service, hf_arena_printf(import->arena, "ipvs-%s", name),
            hf_arena_strdup(import->arena, together.data));
    import_is(import, group, IMPORT_DONE, "the addresses of the service");
}

static void reverse(struct import_entrance **list)
{
    struct import_entrance *rest = *list;

    for (*list = NULL; rest != NULL;) {
        struct import_entrance *entrance = rest;

        rest = entrance->next;
        entrance->next = *list;
        *list = entrance;
    }
}

bool import_find_entrances(struct import_service *service)
{
    const char *first = import_item_word(service->item, 1), *second = import_item_word(service->item, 2);

    if (strcmp(first, "group") == 0) {
        add_group(service, second);
    } else if (strcmp(first, "fwmark") == 0) {
        add_mark(service, second);
    } else if (import_is_address(first) && import_is_port(second)) {
        service->address = first;
        service->port = second;
        service->all_ports = strtol(second, NULL, 10) == 0;
        add_address(service, first, second);
    }
    reverse(&service->entrances);
    return service->entrances != NULL;
}
