/* virtual.c - see virtual.h. */
#include "cli/import/virtual.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "lib/quote.h"
#include "lib/xml_table.h"
#include "proto/guard/vip.h"

/* An address that services use. */
struct import_uncreated {
    const struct import_item *item; /* its first service */
    const char *attributes;
    size_t count;
};

/* --- addresses --- */

static bool is_host_name(const char *text)
{
    bool has_letter = false;

    for (const char *at = text; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && strchr("._-", *at) == NULL)
            return false;
        has_letter = has_letter || isalpha((unsigned char)*at);
    }
    return has_letter;
}

static bool parse_port(const struct import_host *host, const char *text, const char *protocol, long *port)
{
    if (import_parse_number(text, UINT16_MAX, port))
        return true;
    *port = host->port == NULL ? 0 : host->port(host->context, text, protocol);
    return *port > 0;
}

bool virtual_parse_address(struct import *import, const char *text, const char *protocol,
                           struct virtual_address *address)
{
    bool bracketed = *text == '[', bare = !bracketed && strchr(text, ':') != strrchr(text, ':');
    size_t length = strcspn(text + bracketed, bracketed ? "]" : bare ? "" : ":");
    const char *host = hf_arena_strndup(import->arena, text + bracketed, length);
    const char *rest = text + bracketed + length;
    int family = bracketed || bare ? AF_INET6 : AF_INET;
    unsigned char bytes[16];
    char usual[INET6_ADDRSTRLEN];

    *address = (struct virtual_address){.host = host};
    if (bracketed && *rest++ != ']')
        return false;
    if (*rest != '\0' &&
        (*rest != ':' || !parse_port(import->input->host, rest + 1, protocol, &address->port)))
        return false;
    address->is_name = inet_pton(family, host, bytes) != 1;
    if (address->is_name)
        return is_host_name(host);
    address->host = hf_arena_strdup(import->arena, inet_ntop(family, bytes, usual, sizeof(usual)));
    return true;
}

const char *virtual_address_text(struct import *import, const struct virtual_address *address)
{
    if (address->port == 0)
        return address->host;
    return hf_arena_printf(import->arena, strchr(address->host, ':') != NULL ? "[%s]:%ld" : "%s:%ld",
                           address->host, address->port);
}

const char *virtual_key(struct import *import, const struct virtual_service *service)
{
    if (service->mark != 0)
        return hf_arena_printf(import->arena, "mark %ld%s", service->mark, service->ipv6 ? " ipv6" : "");
    if (strcmp(service->protocol, "tcp") == 0)
        return virtual_address_text(import, &service->at);
    return hf_arena_printf(import->arena, "%s/%s", virtual_address_text(import, &service->at),
                           service->protocol);
}

long virtual_server_port(const struct virtual_service *service, const char *method, long port)
{
    return strcmp(method, "nat") == 0 && port != 0 ? port : service->mark != 0 ? port : service->at.port;
}

/* --- options --- */

const char *virtual_quote(struct import *import, const char *word)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (*word != '\0' && strpbrk(word, " \t\"\\,") == NULL)
        return word;
    hf_buf_quoted(&text, word);
    return hf_arena_strdup(import->arena, hf_buf_text(&text));
}

void virtual_add_option(struct import *import, struct virtual_service *service, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);

    HF_CLEANUP(hf_freep) char *option = hf_vasprintf(format, arguments);

    va_end(arguments);
    service->options = hf_arena_printf(import->arena, "%s %s", service->options, option);
}

bool virtual_add_persistence(struct import *import, struct virtual_service *service, const char *seconds,
                             const char *netmask)
{
    long time = 300, length = netmask == NULL ? 0 : import_prefix_length(netmask);

    if (seconds == NULL)
        return true;
    if ((*seconds != '\0' && !import_parse_number(seconds, INT32_MAX, &time)) || length < 0)
        return false;
    if (time > 0)
        virtual_add_option(import, service, "persist %lds", time);
    if (time > 0 && netmask != NULL)
        virtual_add_option(import, service, "netmask %ld", length);
    return true;
}

bool virtual_add_flags(struct import *import, struct virtual_service *service, const char *flags)
{
    const char *scheduler = service->scheduler;
    bool fallback = false, port = false,
         hashes = strcmp(scheduler, "sh") == 0 || strcmp(scheduler, "mh") == 0;

    for (char *rest = hf_arena_strdup(import->arena, flags), *flag; (flag = strsep(&rest, ",")) != NULL;) {
        const char *own = hashes && strncmp(flag, scheduler, 2) == 0 ? flag + 2 : "";

        if (strcmp(flag, "flag-1") == 0 || strcmp(own, "-fallback") == 0)
            fallback = true;
        else if (strcmp(flag, "flag-2") == 0 || strcmp(own, "-port") == 0)
            port = true;
        else if (strcmp(flag, "flag-3") != 0) /* No scheduler reads that one. */
            return false;
    }
    if (hashes && fallback)
        virtual_add_option(import, service, "%s-fallback", scheduler);
    if (hashes && port)
        virtual_add_option(import, service, "%s-port", scheduler);
    return true;
}

struct virtual_server *virtual_add_server(struct import *import, struct virtual_service *service,
                                          const struct virtual_server *server)
{
    struct virtual_server *copy = HF_ARENA_NEW(import->arena, struct virtual_server);

    *copy = *server;
    *(service->last == NULL ? &service->first : &service->last->next) = copy;
    service->last = copy;
    return copy;
}

/* --- the resource --- */

/* The parameters of ocf:holdfast:IPVS. */
struct parameters {
    const char *id, *method, *check; /* check: "" if the servers have different ones */
    struct hf_buf servers;
    struct hf_buf phrases; /* the servers as a statement has them */
    bool has_names;
};

static void put_server(struct import *import, const struct virtual_server *server,
                       struct parameters *parameters)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    hf_buf_puts(&text, virtual_address_text(import, &server->at));
    if (server->weight != 1)
        hf_buf_printf(&text, " weight %ld", server->weight);
    if (server->most != 0)
        hf_buf_printf(&text, " most %ld", server->most);
    if (server->least != 0)
        hf_buf_printf(&text, " least %ld", server->least);
    if (strcmp(server->method, parameters->method) != 0)
        hf_buf_printf(&text, " %s", server->method);
    if (*parameters->check == '\0')
        hf_buf_printf(&text, " own-check %s", server->check);
    hf_buf_printf(&parameters->servers, "%s%s", parameters->servers.length > 0 ? ", " : "", text.data);
    hf_buf_printf(&parameters->phrases, " to %s", text.data);
    parameters->has_names = parameters->has_names || server->at.is_name;
    import_is(import, server->item, IMPORT_DONE, "a server of %s", parameters->id);
}

static void put_servers(struct import *import, const struct virtual_service *service,
                        struct parameters *parameters)
{
    parameters->method = service->method != NULL ? service->method : service->first->method;
    parameters->check = service->first->check;
    for (const struct virtual_server *server = service->first; server != NULL; server = server->next)
        if (!server->removed && strcmp(server->check, parameters->check) != 0)
            parameters->check = "";
    for (const struct virtual_server *server = service->first; server != NULL; server = server->next)
        if (!server->removed)
            put_server(import, server, parameters);
}

/* Says now what the agent would refuse later. */
static void try_service(struct import *import, const struct virtual_service *service,
                        const struct parameters *parameters, const char *sorry)
{
    const struct import_host *host = import->input->host;

    if (parameters->has_names)
        import_look(import, service->item,
                    "host names are resolved once, by --apply; the configuration keeps their addresses");
    if (parameters->has_names || host->try_service == NULL)
        return;

    HF_CLEANUP(hf_freep)
    char *statement = hf_asprintf("%s %s %s%s%s%s%s%s%s", virtual_key(import, service), service->scheduler,
                                  parameters->method, service->options, *sorry == '\0' ? "" : " sorry ",
                                  sorry, hf_buf_text(&parameters->phrases),
                                  *parameters->check == '\0' ? "" : " check ", parameters->check);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = host->try_service(host->context, statement);

    if (hf_error_kind(error) == HF_USAGE)
        import_look(import, service->item, "the service will not start as configured: %s",
                    hf_error_text(error));
}

static const char *make_id(struct import *import, const struct virtual_service *service)
{
    if (service->mark != 0)
        return import_id(import, hf_arena_printf(import->arena, "ipvs-mark-%ld", service->mark));
    return import_id(import,
                     hf_arena_printf(import->arena, "ipvs-%s-%ld%s", service->at.host, service->at.port,
                                     strcmp(service->protocol, "tcp") == 0 ? "" : service->protocol));
}

static void write_resource(struct import *import, const struct virtual_service *service,
                           const struct parameters *parameters, const char *sorry)
{
    struct hf_buf *text = &import->resources;
    const char *id = parameters->id;

    hf_buf_printf(text, "primitive %s ocf:holdfast:IPVS \\\n    params", id);
    import_pair(text, "service", virtual_key(import, service));
    import_pair(text, "scheduler", service->scheduler);
    import_pair(text, "method", parameters->method);
    import_pair(text, "options", service->options + 1);
    hf_buf_puts(text, " \\\n   ");
    import_pair(text, "real_servers", hf_buf_text(&parameters->servers));
    hf_buf_puts(text, *parameters->check != '\0' ? " \\\n   " : "");
    import_pair(text, "check", parameters->check);
    import_pair(text, "sorry_server", sorry);
    hf_buf_printf(text,
                  " \\\n    op start interval=0s timeout=20s op stop interval=0s timeout=20s op monitor "
                  "interval=10s timeout=20s\nclone %s-clone %s meta interleave=true\n",
                  id, id);
}

static void note_address(struct import *import, const struct virtual_service *service, const char *id)
{
    struct import_uncreated *address = xmlHashLookup(import->uncreated, (const xmlChar *)service->at.host);

    if (address == NULL) {
        address = HF_ARENA_NEW(import->arena, struct import_uncreated);
        *address = (struct import_uncreated){.item = service->item};
        xmlHashAddEntry(import->uncreated, (const xmlChar *)service->at.host, address);
    }
    if (address->count++ < VIP_TRACKS_MAX)
        address->attributes =
            hf_arena_printf(import->arena, "%s%s%s-quorum", address->count > 1 ? address->attributes : "",
                            address->count > 1 ? "," : "", id);
}

static void look_at_address(void *payload, void *import, const xmlChar *host)
{
    const struct import_uncreated *address = payload;

    import_look(import, address->item,
                "the import does not create the address%s; hint: run 'holdfast configure vip %s "
                "track_attribute=%s' unless a resource has it",
                address->count > VIP_TRACKS_MAX ? ", and a VIP cannot track all of its services" : "",
                (const char *)host, address->attributes);
}

void virtual_finish(struct import *import)
{
    hf_xml_table_scan(import->uncreated, look_at_address, import);
}

void virtual_write(struct import *import, struct virtual_service *service)
{
    while (service->first != NULL && service->first->removed)
        service->first = service->first->next;
    if (service->first == NULL) {
        import_leave_out(import, service->item, "the service has no real servers");
        return;
    }

    struct parameters parameters = {.id = make_id(import, service),
                                    .has_names = service->at.is_name || service->sorry.is_name};
    const char *sorry = service->sorry.host == NULL ? "" : virtual_address_text(import, &service->sorry);

    virtual_add_option(import, service, "attribute %s-quorum", parameters.id);
    put_servers(import, service, &parameters);
    try_service(import, service, &parameters, sorry);
    write_resource(import, service, &parameters, sorry);
    import_is(import, service->item, IMPORT_DONE, "%s and its clone", parameters.id);
    if (service->mark != 0)
        import_look(import, service->item, "the firewall of every node must set mark %ld", service->mark);
    else
        note_address(import, service, parameters.id);
    hf_buf_free(&parameters.servers);
    hf_buf_free(&parameters.phrases);
}
