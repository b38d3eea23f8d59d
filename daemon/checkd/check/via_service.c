/* via_service.c - see via_service.h. */
#include "daemon/checkd/check/via_service.h"

#include <string.h>

#include "lib/fnv.h"

static uint32_t hash(uint32_t before, const struct endpoint *at)
{
    return hf_fnv32(before, at, sizeof(*at));
}

struct detour detour_of(const struct service *service, const struct real_server *server)
{
    struct detour detour = {0};

    if (!server->check->via || service->reaches.count == 0)
        return detour;
    detour.to = service->reaches.at[0].first;
    detour.server = server->at;
    detour.mark =
        DETOUR_MARK_FIRST | (hash(hash(HF_FNV32_START ^ service->key.protocol, &detour.to), &server->at) &
                             (DETOUR_MARK_LAST - DETOUR_MARK_FIRST));
    return detour;
}

void detour_plan(const struct service *service, const struct real_server *server,
                 struct table_service *wanted)
{
    struct detour detour = detour_of(service, server);
    struct endpoint at = server->at;
    struct table_server *entry;

    *wanted = (struct table_service){.key = {.at.family = service->key.at.family, .mark = detour.mark},
                                     .scheduler = "rr",
                                     .netmask = service->key.at.family == AF_INET6 ? 128 : ~0U};
    entry = table_get_server(wanted, &at);
    entry->forward = server->forward;
    entry->tunnel = server->tunnel;
    entry->weight = 1;
}

bool detour_is_of(const struct service *service, const struct service_key *key)
{
    for (size_t i = 0; key->mark != 0 && i < service->count; i++)
        if (detour_of(service, &service->servers[i]).mark == key->mark)
            return true;
    return false;
}
