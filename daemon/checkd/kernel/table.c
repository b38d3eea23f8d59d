/* table.c - see table.h. */
#include "daemon/checkd/kernel/table.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

/* Binary search in elements that begin with their key.  Returns the index of key, or where to insert it. */
static size_t place_of(const void *elements, size_t count, size_t size, const void *key, size_t key_size,
                       bool *found)
{
    size_t least = 0, most = count;

    *found = false;
    while (least < most) {
        size_t middle = (least + most) / 2;
        int order = memcmp((const char *)elements + middle * size, key, key_size);

        if (order == 0) {
            *found = true;
            return middle;
        }
        if (order < 0)
            least = middle + 1;
        else
            most = middle;
    }
    return least;
}

struct table_service *table_find(const struct table *table, const struct service_key *key)
{
    bool found;
    size_t at = place_of(table->services, table->count, sizeof(*table->services), key, sizeof(*key), &found);

    return found ? &table->services[at] : NULL;
}

struct table_server *table_find_server(const struct table_service *service, const struct endpoint *at)
{
    bool found;
    size_t place =
        place_of(service->servers, service->count, sizeof(*service->servers), at, sizeof(*at), &found);

    return found ? &service->servers[place] : NULL;
}

struct table_service *table_get(struct table *table, const struct service_key *key)
{
    bool found;
    size_t at = place_of(table->services, table->count, sizeof(*table->services), key, sizeof(*key), &found);

    if (found)
        return &table->services[at];
    hf_grow(&table->services, &table->capacity, table->count + 1, sizeof(*table->services));
    memmove(&table->services[at + 1], &table->services[at], (table->count++ - at) * sizeof(*table->services));
    table->services[at] = (struct table_service){.key = *key};
    return &table->services[at];
}

struct table_server *table_get_server(struct table_service *service, const struct endpoint *at)
{
    bool found;
    size_t place =
        place_of(service->servers, service->count, sizeof(*service->servers), at, sizeof(*at), &found);

    if (found)
        return &service->servers[place];
    hf_grow(&service->servers, &service->capacity, service->count + 1, sizeof(*service->servers));
    memmove(&service->servers[place + 1], &service->servers[place],
            (service->count++ - place) * sizeof(*service->servers));
    service->servers[place] = (struct table_server){.at = *at};
    return &service->servers[place];
}

void table_service_clear(struct table_service *service)
{
    free(service->servers);
    *service = (struct table_service){0};
}

void table_clear(struct table *table)
{
    for (size_t i = 0; i < table->count; i++)
        free(table->services[i].servers);
    free(table->services);
    *table = (struct table){0};
}

static bool service_differs(const struct table_service *a, const struct table_service *b)
{
    return strcmp(a->scheduler, b->scheduler) != 0 || strcmp(a->engine, b->engine) != 0 ||
           a->flags != b->flags || a->persist != b->persist || a->netmask != b->netmask;
}

static bool server_differs(const struct table_server *a, const struct table_server *b)
{
    return a->forward != b->forward || a->weight != b->weight || a->most != b->most || a->least != b->least ||
           memcmp(&a->tunnel, &b->tunnel, sizeof(a->tunnel)) != 0;
}

void table_difference(const struct table_service *is, const struct table_service *wanted, table_sink *sink,
                      void *context)
{
    if (wanted == NULL) {
        for (size_t i = 0; is != NULL && i < is->count; i++)
            sink(context, TABLE_REMOVE_SERVER, is, &is->servers[i]);
        if (is != NULL)
            sink(context, TABLE_REMOVE_SERVICE, is, NULL);
        return;
    }
    if (is == NULL)
        sink(context, TABLE_ADD_SERVICE, wanted, NULL);
    else if (service_differs(is, wanted))
        sink(context, TABLE_SET_SERVICE, wanted, NULL);
    /* Enable servers before disabling others, so that clients always have one. */
    for (int gets = 1; gets >= 0; gets--) {
        for (size_t i = 0; i < wanted->count; i++) {
            const struct table_server *server = &wanted->servers[i], *old;

            if ((server->weight > 0) != gets)
                continue;
            old = is == NULL ? NULL : table_find_server(is, &server->at);
            if (old != NULL && !server_differs(old, server))
                continue;
            sink(context, old == NULL ? TABLE_ADD_SERVER : TABLE_SET_SERVER, wanted, server);
        }
    }
    for (size_t i = 0; is != NULL && i < is->count; i++)
        if (table_find_server(wanted, &is->servers[i].at) == NULL)
            sink(context, TABLE_REMOVE_SERVER, wanted, &is->servers[i]);
}

void table_remove(struct table *table, const struct service_key *key)
{
    struct table_service *service = table_find(table, key);

    if (service == NULL)
        return;
    free(service->servers);
    memmove(service, service + 1,
            (size_t)(&table->services[table->count] - (service + 1)) * sizeof(*service));
    table->count--;
}

void table_become(struct table *table, struct table_service *wanted)
{
    struct table_service *service = table_get(table, &wanted->key);

    for (size_t i = 0; i < wanted->count; i++) {
        const struct table_server *old = table_find_server(service, &wanted->servers[i].at);

        wanted->servers[i].connections = old == NULL ? 0 : old->connections;
        wanted->servers[i].load = old == NULL ? (struct table_load){0} : old->load;
    }
    wanted->read = service->read;
    wanted->doubted = service->doubted;
    free(service->servers);
    *service = *wanted;
    *wanted = (struct table_service){0};
}

/* Copies the settings, but keeps the servers and their connection counts. */
static void set_service(struct table_service *service, const struct table_service *other)
{
    struct table_service old = *service;

    *service = *other;
    service->read = old.read;
    service->servers = old.servers;
    service->count = old.count;
    service->capacity = old.capacity;
}

static void set_server(struct table_server *server, const struct table_server *other)
{
    uint32_t connections = server->connections;

    *server = *other;
    server->connections = connections;
}

static void remove_server(struct table_service *service, const struct endpoint *at)
{
    struct table_server *server = table_find_server(service, at);

    if (server == NULL)
        return;
    memmove(server, server + 1, (size_t)(&service->servers[service->count] - (server + 1)) * sizeof(*server));
    service->count--;
}

void table_apply(struct table *table, enum table_change change, const struct table_service *service,
                 const struct table_server *server)
{
    struct table_service *is = table_find(table, &service->key);

    switch (change) {
    case TABLE_ADD_SERVICE:
    case TABLE_SET_SERVICE:
        set_service(table_get(table, &service->key), service);
        break;
    case TABLE_REMOVE_SERVICE:
        table_remove(table, &service->key);
        break;
    case TABLE_ADD_SERVER:
    case TABLE_SET_SERVER:
        if (is != NULL)
            set_server(table_get_server(is, &server->at), server);
        break;
    case TABLE_REMOVE_SERVER:
        if (is != NULL)
            remove_server(is, &server->at);
        break;
    }
}
