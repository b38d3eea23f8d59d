/* backend_facts.c - see backend_facts.h. */
#include "daemon/holdfastd/observe/backend_facts.h"

#include <string.h>

#include "lib/xml.h"
#include "proto/facts/facts.h"

enum { SERVERS_NAMED = 4 };

struct server_set {
    unsigned count;
    struct hf_buf names;
};

struct backend {
    const char *name;
    unsigned usable;
    struct server_set down, drained;
    bool unresolved; /* HAProxy has put a server in maintenance because its name does not resolve */
};

static void server_set_add(struct server_set *set, const char *name)
{
    if (set->count <= SERVERS_NAMED)
        hf_buf_printf(&set->names, "%s%s", set->count > 0 ? ", " : "",
                      set->count < SERVERS_NAMED ? name : "...");
    set->count++;
}

static void backend_count(struct backend_facts *facts, struct backend *backend, const char *server,
                          const char *state)
{
    bool checking = strcmp(state, "checking") == 0;

    facts->checking = facts->checking || checking;
    if (checking || strcmp(state, "up") == 0)
        backend->usable++;
    else
        server_set_add(strcmp(state, "down") == 0 ? &backend->down : &backend->drained, server);
}

/* Writes the facts and resets the backend. Returns its number of usable servers. */
static unsigned backend_finish(struct backend_facts *facts, const char *resource, struct backend *backend,
                               const char *mode)
{
    unsigned usable = backend->usable;

    /* The spare slots of a server-template never resolve, so that is a fault only if no server is left. */
    if (usable == 0 && backend->down.count == 0 && backend->unresolved) {
        backend->down = backend->drained;
        backend->drained = (struct server_set){0};
    }
    if (backend->down.count + backend->drained.count > 0 || *mode != '\0') {
        FACT_WRITE(&facts->counts, FACT_BACKEND, resource, backend->name, FACT_NUMBER(usable),
                   FACT_NUMBER(backend->down.count), FACT_NUMBER(backend->drained.count), mode);
        FACT_WRITE(&facts->servers, FACT_BACKEND_SERVERS, resource, backend->name,
                   hf_buf_text(&backend->down.names), hf_buf_text(&backend->drained.names));
    }
    hf_buf_free(&backend->down.names);
    hf_buf_free(&backend->drained.names);
    *backend = (struct backend){.name = ""};
    return usable;
}

/* Status must not call a server usable if the VIP leaves because of it. */
static const char *server_state(const struct haproxy_clients *clients, const struct haproxy_health *health,
                                const char *const row[STAT_COLUMNS])
{
    const char *state = haproxy_server_state(clients, row);
    bool gets_clients = strcmp(state, "up") == 0 || strcmp(state, "checking") == 0;

    return gets_clients && haproxy_server_is_lost(health, row) ? "down" : state;
}

/* A backend that only leads to the proxy's other backends does not show that any client is served. */
static unsigned haproxy_backend_finish(struct backend_facts *facts, const char *resource,
                                       const struct haproxy_clients *clients, const char *unused,
                                       struct backend *backend)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", backend->name);
    bool is_relay = haproxy_clients_is_relay(clients, backend->name);
    bool is_retired = backend->usable == 0 && *backend->name != '\0' && strstr(unused, word) != NULL;
    unsigned usable = backend_finish(facts, resource, backend, is_retired ? "unused" : "");

    return is_relay ? 0 : usable;
}

void backend_facts_add_haproxy(struct backend_facts *facts, const char *resource,
                               const struct haproxy_clients *clients, const struct haproxy_health *health,
                               const char *stat)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(stat);
    struct haproxy_stat reader = haproxy_stat_begin(copy);
    struct backend backend = {.name = ""};
    const char *row[STAT_COLUMNS];
    HF_CLEANUP(hf_buf_free) struct hf_buf unused = {0};
    unsigned usable = 0;

    haproxy_list_unused(health, clients, &unused);
    while (haproxy_stat_next(&reader, row)) {
        if (strcmp(backend.name, row[STAT_BACKEND]) != 0)
            usable += haproxy_backend_finish(facts, resource, clients, hf_buf_text(&unused), &backend);
        backend.name = row[STAT_BACKEND];
        backend.unresolved = backend.unresolved || strcmp(row[STAT_STATUS], "MAINT (resolution)") == 0;
        backend_count(facts, &backend, row[STAT_SERVER], server_state(clients, health, row));
    }
    usable += haproxy_backend_finish(facts, resource, clients, hf_buf_text(&unused), &backend);
    FACT_WRITE(&facts->counts, FACT_BALANCER, resource, "haproxy", FACT_NUMBER(usable));
}

void backend_facts_add_ipvs(struct backend_facts *facts, const xmlNode *reply)
{
    HF_XML_EACH (service, reply, "service") {
        const char *resource = hf_xml_get_or(service, "resource", ""),
                   *mode = hf_xml_get_or(service, "mode", "");
        struct backend backend = {.name = ""};
        unsigned usable;

        HF_XML_EACH (server, service, "server")
            backend_count(facts, &backend, hf_xml_get_or(server, "at", ""),
                          hf_xml_get_or(server, "state", ""));
        usable = backend_finish(facts, resource, &backend, strcmp(mode, "sorry") == 0 ? mode : "");
        FACT_WRITE(&facts->counts, FACT_BALANCER, resource, "ipvs", FACT_NUMBER(usable));
    }
}

void backend_facts_clear(struct backend_facts *facts)
{
    hf_buf_free(&facts->counts);
    hf_buf_free(&facts->servers);
    *facts = (struct backend_facts){0};
}
