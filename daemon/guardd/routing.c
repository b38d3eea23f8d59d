/* routing.c - see routing.h.  Each VIP has a claim for each of its routes and rules.  The number of equal
 * claims is the reference count. */
#include "daemon/guardd/routing.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemon/guardd/loop.h"
#include "lib/clock.h"
#include "lib/log.h"

#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum {
    CHECK_MS = 10,     /* the longest check; the next one does the rest */
    PATIENCE_MS = 500, /* a failure is not reported earlier, since a new IPv6 address is unusable at first */
};

struct routing_claim {
    char vip[GUARD_NAME_MAX + 1];
    char interface[GUARD_INTERFACE_MAX + 1]; /* the VIP's */
    bool is_rule;
    struct vip_route route;
    struct vip_rule rule;
    int64_t until; /* NEVER while the VIP needs it */
    bool placed;   /* it was added, with this placement or priority */
    struct network_placement place;
    uint32_t priority;
    struct network_changes seen; /* at the last attempt to add it */
    uint64_t stamp;              /* claim_stamp() at that time */
    int error;                   /* of that attempt */
    int64_t failing_since;
};

struct routing {
    struct network *network;
    routing_handler *handler;
    void *context;
    struct routing_claim *claims;
    size_t count, capacity;
    size_t cursor; /* where the next check begins */
    bool released; /* a claim waits for routing_flush() */
};

/* --- comparing --- */

static bool same_destination(const struct vip_route *a, const struct vip_route *b)
{
    return memcmp(&a->destination, &b->destination, sizeof(a->destination)) == 0 &&
           network_route_table(a) == network_route_table(b);
}

/* Ignores the interface. */
static bool same_route(const struct vip_route *a, const struct vip_route *b)
{
    return same_destination(a, b) && a->type == b->type && a->metric == b->metric && a->onlink == b->onlink &&
           a->mtu == b->mtu && a->advmss == b->advmss && a->has_gateway == b->has_gateway &&
           a->has_source == b->has_source && guard_address_equal(&a->gateway, &b->gateway) &&
           guard_address_equal(&a->source, &b->source);
}

/* The interface that a route is tried on first; "" for a route that has none. */
static const char *claim_interface(const struct routing_claim *claim)
{
    const struct vip_route *route = &claim->route;

    if (route->type != VIP_ROUTE_UNICAST && route->type != VIP_ROUTE_LOCAL)
        return "";
    return route->interface[0] != '\0' ? route->interface : claim->interface;
}

/* Whether the kernel may choose another interface than the VIP's. */
static bool claim_follows_gateway(const struct routing_claim *claim)
{
    return claim->route.has_gateway && claim->route.interface[0] == '\0' && !claim->route.onlink;
}

static bool claims_equal(const struct routing_claim *a, const struct routing_claim *b)
{
    if (a->is_rule || b->is_rule)
        return a->is_rule == b->is_rule && a->rule.priority == b->rule.priority &&
               network_rule_same(&a->rule, &b->rule);
    return same_route(&a->route, &b->route) && strcmp(claim_interface(a), claim_interface(b)) == 0;
}

/* Whether a request to delete one may hit the other, too. */
static bool claims_overlap(const struct routing_claim *a, const struct routing_claim *b)
{
    if (a->is_rule || b->is_rule)
        return a->is_rule == b->is_rule && a->rule.table == b->rule.table &&
               (a->rule.from.prefix == 0 ||
                guard_address_equal(&a->rule.from.address, &b->rule.from.address));
    return same_destination(&a->route, &b->route);
}

static const char *claim_text(const struct routing_claim *claim, char text[GUARD_TEXT_MAX + 1])
{
    const struct vip_address *network = !claim->is_rule        ? &claim->route.destination
                                        : claim->rule.has_from ? &claim->rule.from
                                                               : &claim->rule.to;
    char address[46], gateway[46] = "";

    guard_address_text(&network->address, address);
    if (claim->route.has_gateway)
        guard_address_text(&claim->route.gateway, gateway);
    snprintf(text, GUARD_TEXT_MAX + 1, "the %s %s %s/%u%s%s", claim->is_rule ? "rule" : "route",
             claim->rule.has_from ? "from" : "to", address, network->prefix,
             gateway[0] != '\0' ? " via " : "", gateway);
    return text;
}

/* --- the kernel --- */

/* Returns false if the route needs an interface that does not exist. */
static bool claim_locate(struct routing *routing, const struct routing_claim *claim, int *ifindex)
{
    struct network_interface found = {0};
    const char *name = claim_interface(claim);
    bool exists = name[0] == '\0' || network_find(routing->network, name, &found);

    *ifindex = exists ? found.ifindex : 0;
    return exists || claim_follows_gateway(claim);
}

/* The kernel treats what the request leaves out as a wildcard, so call routing_restore_overlapping() next. */
static int claim_delete(struct routing *routing, const struct routing_claim *claim)
{
    struct network_placement place = claim->place;
    struct vip_rule rule = claim->rule;

    if (claim->is_rule) {
        rule.priority = claim->placed ? claim->priority : rule.priority;
        return network_rule_delete(routing->network, &rule);
    }
    if (!claim->placed && !claim_follows_gateway(claim) && !claim_locate(routing, claim, &place.ifindex))
        return 0;
    return network_route_delete(routing->network, &claim->route, place);
}

static int claim_add_route(struct routing *routing, struct routing_claim *claim)
{
    struct network_placement place = claim->place;
    int result;

    if (!claim_locate(routing, claim, &place.ifindex))
        return ENODEV;
    result = network_route_add(routing->network, &claim->route, &place);
    if (result != 0 && result != EEXIST && claim_follows_gateway(claim)) {
        place.ifindex = 0;
        result = network_route_add(routing->network, &claim->route, &place);
    }
    if (result == EEXIST && place.metric == 0 && !guard_address_is_ipv4(&claim->route.destination.address))
        return EADDRINUSE; /* no metric is free */
    if (result == 0 || result == EEXIST)
        claim->place = place;
    return result;
}

static uint64_t interface_version(struct routing *routing, const char *name)
{
    struct network_interface found;

    return network_find(routing->network, name, &found)
               ? network_version(routing->network, name, found.ifindex)
               : 0;
}

/* A number that changes whenever the kernel may have lost it.  An IPv4 route goes without an event when its
 * interface goes down or its source address is removed. */
static uint64_t claim_stamp(struct routing *routing, const struct routing_claim *claim)
{
    const struct network_changes changes = network_changes(routing->network);

    if (claim->is_rule)
        return changes.routing;
    if (claim->route.has_gateway && claim->place.ifindex == 0)
        return changes.any;
    return changes.routing + interface_version(routing, claim_interface(claim)) +
           (claim->route.has_source ? changes.addresses_removed : 0);
}

/* Adds it unless it is there.  Equal claims learn where it is.  Returns whether it was missing. */
static bool claim_add(struct routing *routing, struct routing_claim *claim, int64_t now)
{
    struct vip_rule rule = claim->rule;
    int result;

    if (claim->is_rule) {
        rule.priority = claim->placed ? claim->priority : rule.priority;
        result = network_rule_add(routing->network, &rule);
        claim->priority = rule.priority;
    } else {
        result = claim_add_route(routing, claim);
    }
    if (claim->error == 0)
        claim->failing_since = now;
    claim->error = result == EEXIST ? 0 : result;
    claim->placed = claim->placed || claim->error == 0;
    claim->seen = network_changes(routing->network);
    claim->stamp = claim_stamp(routing, claim);
    for (size_t i = 0; i < routing->count && result == 0; i++) {
        struct routing_claim *other = &routing->claims[i];

        if (claims_equal(other, claim)) {
            other->placed = true;
            other->place = claim->place;
            other->priority = claim->priority;
        }
    }
    return result == 0;
}

static void routing_restore_overlapping(struct routing *routing, const struct routing_claim *deleted)
{
    for (size_t i = 0; i < routing->count; i++) {
        struct routing_claim *other = &routing->claims[i];

        if (other->until == NEVER && other->placed && claims_overlap(deleted, other))
            claim_add(routing, other, hf_boottime_ns());
    }
}

/* An IPv6 route whose metric is taken cannot be told from the route that has taken it.  So the guard deletes
 * its own before it looks for a free metric. */
static bool claim_place(struct routing *routing, struct routing_claim *claim, int64_t now)
{
    bool missing;

    if (claim->is_rule || guard_address_is_ipv4(&claim->route.destination.address))
        return claim_add(routing, claim, now);
    claim_delete(routing, claim);
    claim->place.metric = 0;
    missing = claim_add(routing, claim, now);
    routing_restore_overlapping(routing, claim);
    return missing;
}

/* --- claims --- */

/* Finds the VIP's own claim, or makes one that shares the placement of an equal one. */
static struct routing_claim *routing_claim(struct routing *routing, struct routing_claim wish)
{
    for (size_t i = 0; i < routing->count; i++) {
        struct routing_claim *claim = &routing->claims[i];

        if (!claims_equal(claim, &wish))
            continue;
        if (strcmp(claim->vip, wish.vip) == 0) {
            claim->route = wish.route;
            return claim;
        }
        wish.placed = claim->placed;
        wish.place = claim->place;
        wish.priority = claim->priority;
    }
    hf_grow(&routing->claims, &routing->capacity, routing->count + 1, sizeof(wish));
    routing->claims[routing->count] = wish;
    return &routing->claims[routing->count++];
}

static struct routing_claim claim_of(const char *vip, const char *interface, const struct vip_route *route,
                                     const struct vip_rule *rule)
{
    struct routing_claim claim = {.is_rule = route == NULL};

    guard_copy(claim.vip, sizeof(claim.vip), vip);
    guard_copy(claim.interface, sizeof(claim.interface), interface);
    if (route != NULL)
        claim.route = *route;
    else
        claim.rule = *rule;
    return claim;
}

static void routing_drop(struct routing *routing, size_t place)
{
    const struct routing_claim claim = routing->claims[place];
    char text[GUARD_TEXT_MAX + 1];
    int result;

    memmove(&routing->claims[place], &routing->claims[place + 1], (--routing->count - place) * sizeof(claim));
    for (size_t i = 0; i < routing->count; i++)
        if (claims_equal(&routing->claims[i], &claim))
            return;
    result = claim_delete(routing, &claim);
    if (result != 0)
        hf_error_log("VIP %s: cannot remove %s: %s", claim.vip, claim_text(&claim, text), strerror(result));
    routing_restore_overlapping(routing, &claim);
}

/* The last route goes first, because it may lead through an earlier one. */
static void routing_expire(struct routing *routing, int64_t now)
{
    routing->released = false;
    for (size_t i = routing->count; i-- > 0;)
        if (routing->claims[i].until <= now)
            routing_drop(routing, i);
}

void routing_change(struct routing *routing, const struct guard_update *update, int64_t now)
{
    struct routing_claim *claim =
        routing_claim(routing, claim_of(update->routing.vip, update->routing.interface,
                                        update->action == GUARD_DO_ROUTE ? &update->routing.route : NULL,
                                        &update->routing.rule));

    claim->until = update->routing.add ? NEVER : 0;
    if (!update->routing.add)
        routing->released = true;
    else if (claim->placed)
        claim_add(routing, claim, now);
    else
        claim_place(routing, claim, now);
}

void routing_flush(struct routing *routing)
{
    if (routing->released)
        routing_expire(routing, 0);
}

void routing_inherit(struct routing *routing, const struct vip_config *vip, int64_t deadline)
{
    int64_t until = deadline > 0 ? deadline : 1; /* 0 would not wait for the other VIPs to be added */

    for (unsigned i = 0; i < vip->route_count; i++)
        routing_claim(routing, claim_of(vip->id, vip->interface, &vip->routes[i], NULL))->until = until;
    for (unsigned i = 0; i < vip->rule_count; i++) {
        routing_claim(routing, claim_of(vip->id, vip->interface, NULL, &vip->rules[i]))->until = until;
        if (deadline > 0 && vip->address_count > 0)
            network_rule_adopt(routing->network, &vip->rules[i]);
    }
}

/* --- checks --- */

static void claim_check(struct routing *routing, struct routing_claim *claim, int64_t now)
{
    const struct network_changes changes = network_changes(routing->network);
    char text[GUARD_TEXT_MAX + 1], fault[2 * GUARD_TEXT_MAX];
    bool was_there = claim->error == 0;

    if (claim->until != NEVER || (was_there && claim->seen.any == changes.any))
        return;
    claim->seen.any = changes.any;
    if (was_there && claim->stamp == claim_stamp(routing, claim))
        return;
    if (!claim->placed || claim->seen.ipv6_replaced != changes.ipv6_replaced)
        claim_place(routing, claim, now);
    else if (claim_add(routing, claim, now) && was_there)
        hf_warn("VIP %s: %s was removed; adding it again", claim->vip, claim_text(claim, text));
    if (claim->error == 0 || now < claim->failing_since + PATIENCE_MS * MS || routing->handler == NULL)
        return;
    snprintf(fault, sizeof(fault), "cannot add %s: %s", claim_text(claim, text), strerror(claim->error));
    fault[GUARD_TEXT_MAX] = '\0';
    routing->handler(routing->context, claim->vip, fault);
}

void routing_check(struct routing *routing, int64_t now)
{
    int64_t end = hf_boottime_ns() + CHECK_MS * MS;

    routing_expire(routing, now);
    for (size_t i = 0; i < routing->count && (i == 0 || hf_boottime_ns() < end); i++)
        claim_check(routing, &routing->claims[routing->cursor++ % routing->count], now);
}

struct routing *routing_new(struct network *network, routing_handler *handler, void *context)
{
    struct routing *routing = hf_calloc(1, sizeof(*routing));

    *routing = (struct routing){.network = network, .handler = handler, .context = context};
    return routing;
}

void routing_free(struct routing *routing)
{
    if (routing == NULL)
        return;
    free(routing->claims);
    free(routing);
}
