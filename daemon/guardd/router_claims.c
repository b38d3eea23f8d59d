/* router_claims.c - see router_claims.h. */
#include "daemon/guardd/router_claims.h"

#include <stdio.h>

#include "daemon/guardd/router_adverts.h"
#include "daemon/guardd/router_links.h"
#include "daemon/guardd/router_set.h"

enum {
    ASK_MS = 1000,        /* between questions for an address that is free, or should be */
    ASK_SERVED_MS = 5000, /* and for one that we serve */
    CLAIMED_MS = 3500,    /* an answer counts for so long: it may be lost now and then */
    SILENCE_ADVERTS = 4,  /* a master of ours would have been heard after so many of its adverts */
};

void router_ask_claims(struct routers *routers, struct router *router, int64_t now)
{
    bool serves = router_is_master(router);

    if (now < router->ask_at || routers->hooks->ask == NULL || (!serves && router->master_heard))
        return;
    router->ask_at = now + (serves ? ASK_SERVED_MS : ASK_MS) * MS;
    for (unsigned i = 0; i < router->order.address_count; i++) {
        const struct gate_address *address = &router->order.addresses[i].address;
        enum vrrp_family family = guard_address_is_ipv4(address) ? VRRP_IPV4 : VRRP_IPV6;

        for (unsigned k = 0; k < router->half_count; k++)
            if (router->halves[k].vrrp.config.family == family)
                routers->hooks->ask(routers->context, router->halves[k].interface, address);
    }
}

static void describe(const struct router *router, char text[GUARD_TEXT_MAX + 1])
{
    const uint8_t *mac = router->claim.mac;
    char address[46];

    guard_address_text(&router->claim.address, address);
    snprintf(text, GUARD_TEXT_MAX + 1,
             "%s is in use by another machine, with the MAC address %02x:%02x:%02x:%02x:%02x:%02x", address,
             mac[0], mac[1], mac[2], mac[3], mac[4], mac[5]);
}

bool router_is_claimed(const struct routers *routers, const struct router *router, int64_t now,
                       char text[GUARD_TEXT_MAX + 1])
{
    const struct router_set *set = router->set;
    int64_t silence = SILENCE_ADVERTS * (int64_t)router->order.interval_us * US;

    if (router->claim.at == 0 || now - router->claim.at > CLAIMED_MS * MS || router->master_heard ||
        router_set_is_master(set) || set->owned ||
        (set->right == VRRP_RIGHT_LOCK && routers->hooks->holder(routers->context, set->gate)[0] != '\0'))
        return false;
    /* It may be another node of ours, which is heard soon; but not if we are told to take it. */
    if (!router->promoted && now - router->begun < silence)
        return false;
    describe(router, text);
    return true;
}

/* The virtual router's own, which all of its nodes have. */
static bool is_virtual_mac(const struct router *router, const uint8_t mac[6])
{
    static const uint8_t prefix[] = {0, 0, 0x5e, 0};

    return (router->order.flags & VIP_VMAC) && memcmp(mac, prefix, sizeof(prefix)) == 0 &&
           mac[5] == router->vrid;
}

static bool has_address(const struct router *router, const char *interface,
                        const struct gate_address *address)
{
    for (unsigned i = 0; i < router->half_count; i++)
        for (unsigned k = 0; k < router->order.address_count; k++)
            if (strcmp(router->halves[i].interface, interface) == 0 &&
                guard_address_equal(&router->order.addresses[k].address, address))
                return true;
    return false;
}

void routers_claimed(struct routers *routers, const char *interface, const struct gate_address *address,
                     const uint8_t mac[6], int64_t now)
{
    char text[GUARD_TEXT_MAX + 1];

    routers_forget_links(routers);
    for (struct router *router = routers->routers; router != NULL; router = router->next) {
        if (!has_address(router, interface, address) || is_virtual_mac(router, mac))
            continue;
        router->claim.at = now;
        router->claim.address = *address;
        memcpy(router->claim.mac, mac, sizeof(router->claim.mac));
        if (router_is_master(router)) {
            describe(router, text);
            router_warn(routers, router, text, now);
        }
        router_check(routers, router, now);
    }
}
