/* via_service.c - see via_service.h. */
#include "daemon/checkd/check/via_service.h"

#include <string.h>

#include "lib/fnv.h"

static uint32_t hash(uint32_t before, const struct endpoint *at)
{
    return hf_fnv32(before, at, sizeof(*at));
}

struct via_service via_service_of(const struct service *service, const struct real_server *server)
{
    struct via_service via = {0};

    if (!server->check->via || service->ranges.count == 0)
        return via;
    via.to = service->ranges.at[0].first;
    via.server = server->at;
    via.mark =
        VIA_SERVICE_MARK_FIRST | (hash(hash(HF_FNV32_START ^ service->key.protocol, &via.to), &server->at) &
                                  (VIA_SERVICE_MARK_LAST - VIA_SERVICE_MARK_FIRST));
    return via;
}

void via_service_plan(const struct service *service, const struct real_server *server,
                      struct table_service *wanted)
{
    struct via_service via = via_service_of(service, server);
    struct endpoint at = server->at;
    struct table_server *entry;

    *wanted = (struct table_service){.key = {.at.family = service->key.at.family, .mark = via.mark},
                                     .scheduler = "rr",
                                     .netmask = service->key.at.family == AF_INET6 ? 128 : ~0U};
    entry = table_get_server(wanted, &at);
    entry->forward = server->forward;
    entry->tunnel = server->tunnel;
    entry->weight = 1;
}

bool via_service_is_of(const struct service *service, const struct service_key *key)
{
    for (size_t i = 0; key->mark != 0 && i < service->count; i++)
        if (via_service_of(service, &service->servers[i]).mark == key->mark)
            return true;
    return false;
}
