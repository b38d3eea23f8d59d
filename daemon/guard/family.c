/* family.c - the VRRP instances of VIPs, one for each address family.
 *
 * daemon/vrrp/ decides which instance is MASTER.  This file turns those decisions into updates for gates,
 * routes, adverts and announcements.  All instances of a group form one sync group. */
#include "daemon/guard/private.h"

#include "daemon/vrrp/group.h"

/* Without a lease, a gate stays open for this many tenths of the time before another node can take over. */
enum { OPEN_TENTHS = 9 };
enum { DEFAULT_INTERVAL_US = 100000, RELAXED_MAX_MS = 1000 };

static struct vrrp_config family_config(const struct vip_config *vip, enum vrrp_family which)
{
    struct vrrp_config config = {
        .version = vip->version,
        .family = which,
        .priority = 1, /* until health.c sets it */
        .interval_us = vip->interval_us,
        .preempt = (vip->flags & VIP_PREEMPT) != 0,
        .preempt_delay_us = vip->preempt_delay_ms * 1000,
        .auth_type = vip->password[0] != '\0',
        .checksum = vip->flags & VIP_PSEUDO_HEADER ? VRRP_CHECKSUM_PSEUDO : VRRP_CHECKSUM_PLAIN,
        .min_ttl = vip->min_ttl,
        .primary = {.family = which},
        .announce = {.count = vip->announce_count,
                     .spacing_us = vip->announce_spacing_ms * 1000,
                     .again_us = vip->announce_again_ms * 1000,
                     .refresh_us = vip->refresh_ms * 1000,
                     .refresh_count = vip->refresh_count,
                     .contest_us = 3 * vip->interval_us},
    };

    memcpy(config.auth, vip->password, strnlen(vip->password, sizeof(config.auth)));
    for (unsigned i = 0; i < vip_named_count(vip); i++)
        if (guard_address_family(&vip->addresses[i].address) == which)
            config.addresses[config.count++] = guard_address_to_vrrp(&vip->addresses[i].address);
    for (unsigned i = 0; i < vip->peer_count; i++)
        if (guard_address_family(&vip->peers[i]) == which)
            config.peers[config.peer_count++] = guard_address_to_vrrp(&vip->peers[i]);
    return config;
}

void family_init_all(const struct guard *guard, struct vip *vip, enum vrrp_right right)
{
    static const enum vrrp_family all[FAMILIES_MAX] = {VRRP_IPV4, VRRP_IPV6};

    for (size_t i = 0; i < FAMILIES_MAX; i++) {
        struct vrrp_config config = family_config(&vip->config, all[i]);
        struct family *family = &vip->families[vip->family_count];

        if (!vip_has_family(&vip->config, all[i] == VRRP_IPV4))
            continue;
        config.vrid = vip->state.vrid;
        config.silent = vip_is_silent(vip);
        config.right = right;
        config.right_lost_within_us = guard->right.notice_ms * 1000;
        vrrp_init(&family->vrrp, &config);
        family->vip = vip;
        COPY_TEXT(family->interface, vip->config.interface);
        vip->family_count++;
    }
}

struct family *family_of(struct vip *vip, enum vrrp_family which)
{
    for (unsigned i = 0; i < vip->family_count; i++)
        if (vip->families[i].vrrp.config.family == which)
            return &vip->families[i];
    return NULL;
}

bool family_is_silent(const struct family *family)
{
    return vip_is_silent(family->vip) ||
           (family->vrrp.config.right == VRRP_RIGHT_LOCK && !family->had_source);
}

/* Without a configured VRID, only guards listen, and under a lock they need adverts for no failover.  Three
 * missed adverts must still take less than a lease, because that ends the hold-down of older versions. */
uint32_t family_interval_us(const struct guard *guard, const struct vip *vip)
{
    uint32_t relaxed_ms = (uint32_t)earlier(guard->settings.lease.lease_ms / 4, RELAXED_MAX_MS) / 10 * 10;

    if (vip->state.right != VRRP_RIGHT_LOCK || vip->config.vrid != 0 ||
        vip->config.interval_us != DEFAULT_INTERVAL_US || relaxed_ms * 1000 < DEFAULT_INTERVAL_US)
        return vip->config.interval_us;
    return relaxed_ms * 1000;
}

bool family_all_master(const struct vip *vip)
{
    for (unsigned i = 0; i < vip->family_count; i++)
        if (vip->families[i].vrrp.state != VRRP_MASTER)
            return false;
    return true;
}

bool family_any_master(const struct group *group)
{
    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        for (unsigned i = 0; i < vip->family_count; i++)
            if (vip->families[i].vrrp.state == VRRP_MASTER)
                return true;
    return false;
}

/* --- updates --- */

void family_macvlan(struct guard *guard, const struct family *family, bool add)
{
    struct guard_update *update = add ? update_await(guard, GUARD_DO_MACVLAN, UPDATE_SIZE(macvlan))
                                      : update_add(guard, GUARD_DO_MACVLAN, UPDATE_SIZE(macvlan));

    COPY_TEXT(update->macvlan.name, family->interface);
    COPY_TEXT(update->macvlan.parent, family->vip->config.interface);
    vrrp_virtual_mac(family->vrrp.config.family, family->vrrp.config.vrid, update->macvlan.mac);
    update->macvlan.add = add;
}

static struct guard_update *family_routing(struct guard *guard, enum guard_action action,
                                           const struct vip *vip)
{
    struct guard_update *update = update_add(guard, action, UPDATE_SIZE(routing));

    COPY_TEXT(update->routing.vip, vip->config.id);
    COPY_TEXT(update->routing.interface, vip->config.interface);
    update->routing.add = vip->routed;
    return update;
}

void family_route(struct guard *guard, struct vip *vip, bool add)
{
    const struct vip_config *config = &vip->config;

    if (vip->routed == add)
        return;
    vip->routed = add;
    for (unsigned i = 0; i < config->route_count; i++)
        family_routing(guard, GUARD_DO_ROUTE, vip)->routing.route = config->routes[i];
    for (unsigned i = 0; i < config->rule_count; i++)
        family_routing(guard, GUARD_DO_RULE, vip)->routing.rule = config->rules[i];
}

static void family_send(struct guard *guard, const struct family *family, const struct vrrp_advert *advert,
                        struct vrrp_address to)
{
    const char *apart = family->vip->config.advert_interface;
    uint8_t bytes[VRRP_PACKET_MAX];
    size_t length = vrrp_encode(advert, &family->vrrp.config.primary, &to, bytes);
    struct guard_update *update =
        update_add(guard, GUARD_DO_ADVERT, offsetof(struct guard_update, advert.bytes) + length);

    COPY_TEXT(update->advert.vip, family->vip->config.id);
    COPY_TEXT(update->advert.interface, apart[0] != '\0' ? apart : family->interface);
    update->advert.source = family->vrrp.config.primary;
    update->advert.destination = to;
    update->advert.priority = advert->priority;
    update->advert.length = length;
    memcpy(update->advert.bytes, bytes, length);
}

/* The list of peers is the same on all nodes, so it may name this one. */
static void family_advertise(struct guard *guard, const struct family *family, uint8_t priority)
{
    const struct vrrp_config *config = &family->vrrp.config;
    const struct vrrp_advert advert = vrrp_own_advert(&family->vrrp, priority);

    if (config->peer_count == 0)
        family_send(guard, family, &advert, vrrp_group_address(config->family));
    for (unsigned i = 0; i < config->peer_count; i++)
        if (!vrrp_address_equal(&config->peers[i], &config->primary))
            family_send(guard, family, &advert, config->peers[i]);
}

/* Shut before resign: no other place sends priority 0. */
void family_resign_if_shut(struct guard *guard, struct vip *vip)
{
    for (unsigned i = 0; i < vip->family_count; i++) {
        struct family *family = &vip->families[i];

        if (!family->resigning || !gates_vip_is_shut(vip))
            continue;
        family->resigning = false;
        if (!family->vrrp.config.silent)
            family_advertise(guard, family, 0);
    }
}

static void family_announce(struct guard *guard, const struct family *family,
                            const struct vrrp_update *decision)
{
    const struct vip *vip = family->vip;

    for (unsigned i = 0; i < vip->config.address_count; i++) {
        struct address *address = vip->addresses[i];
        struct guard_update *update;

        if (address->gate != GATE_OPEN ||
            guard_address_family(&address->state.address) != family->vrrp.config.family)
            continue;
        if (decision->refresh && !gates_has_turn(guard, &address->refresh_turn))
            continue;
        update = update_add(guard, GUARD_DO_ANNOUNCE, UPDATE_SIZE(gate));
        update->gate.address = address->key;
        update->gate.times = decision->announce;
    }
}

/* Without a lease, each advert opens the gates for the time in which its receivers cannot take over. */
static void family_open_by_advert(struct guard *guard, struct group *group)
{
    int64_t silence = NEVER, notice = guard->right.notice_ms * MS, until;

    for (const struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        silence = earlier(silence, 3 * US * vip->config.interval_us);
    if (group->right == VRRP_RIGHT_QUORUM && notice > silence)
        silence = notice;
    until = guard->now + silence / 10 * OPEN_TENTHS;
    gates_open(guard, group,
               group->right == VRRP_RIGHT_QUORUM ? earlier(until, guard->quorate_until) : until);
}

static void family_explain(struct guard *guard, const struct family *family, enum vrrp_reason reason)
{
    struct vip *vip = family->vip;

    COPY_TEXT(vip->state.reason, vrrp_reason_text(reason));
    if (vip_is_silent(vip))
        return; /* the change of its lock is already logged */
    update_log(guard, LOG_NOTICE, "VIP %s (VRID %u, IPv%d): %s: %s", vip->config.id, vip->state.vrid,
               (int)family->vrrp.config.family, vrrp_state_text(family->vrrp.state), vip->state.reason);
}

/* Carries out one instance's decision.  If the instance stops serving, the caller has already shut its
 * gates. */
static void family_follow(struct guard *guard, struct family *family, const struct vrrp_update *decision)
{
    struct group *group = family->vip->group;
    bool master = family->vrrp.state == VRRP_MASTER;
    bool moved = decision->start_serving || decision->stop_serving;

    if (master && decision->send_advert && group->right != VRRP_RIGHT_LOCK)
        family_open_by_advert(guard, group);
    if (moved)
        family_route(guard, family->vip, master && !family->vip->steps.held);
    if (decision->send_advert) {
        family->resigning = decision->advert_priority == 0;
        /* After a pause, an advert is overdue in the same step in which the lease is found to have ended. The
         * successor would take it for that of a foreign router. */
        if (!family->resigning && (group->lock == NULL || !group->lock->lost))
            family_advertise(guard, family, decision->advert_priority);
    }
    if (decision->announce > 0 && vip_has_layer2(&family->vip->config))
        family_announce(guard, family, decision);
    if (decision->bid)
        locks_urge(guard, group->lock);
    if ((moved || family->vrrp.state == VRRP_FAULT) && decision->reason != VRRP_WHY_NONE)
        family_explain(guard, family, decision->reason);
}

/* --- steps --- */

static struct family *family_around(struct vrrp_router *vrrp)
{
    return (void *)((char *)vrrp - offsetof(struct family, vrrp));
}

/* The group's VRRP instances, except those that are shut down and only waiting for their gates. */
static struct vrrp_group family_members(struct guard *guard, struct group *group)
{
    struct vrrp_group sync = {.members = guard->members};

    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next)
        for (unsigned i = 0; i < vip->family_count; i++)
            if (vip->families[i].vrrp.state != VRRP_INITIALIZE)
                sync.members[sync.count++] = &vip->families[i].vrrp;
    for (size_t i = 0; i < sync.count; i++)
        sync.members[i]->config.grouped = sync.count > 1;
    return sync;
}

static void family_step_together(struct guard *guard, struct group *group, const struct family *family,
                                 struct vrrp_event event)
{
    struct vrrp_group sync = family_members(guard, group);
    size_t member = family == NULL ? VRRP_GROUP_ALL : 0;
    bool stops = false;

    while (member < sync.count && family_around(sync.members[member]) != family)
        member++;
    event.now = guard->now / US;
    vrrp_group_step(&sync, member, &event, guard->member_updates);
    for (size_t i = 0; i < sync.count; i++)
        stops = stops || guard->member_updates[i].stop_serving;
    if (stops)
        gates_shut(guard, group);
    for (size_t i = 0; i < sync.count; i++)
        family_follow(guard, family_around(sync.members[i]), &guard->member_updates[i]);
    agenda_touch(guard, group);
}

/* Under a lock most events cannot move the group, and need no walk over its VIPs. */
static bool family_is_own_affair(const struct family *family, const struct vrrp_event *event)
{
    const struct vrrp_router *vrrp = &family->vrrp;

    if (vrrp->config.right != VRRP_RIGHT_LOCK || vrrp->state == VRRP_INITIALIZE)
        return false;
    if (event->type == VRRP_PRIORITY || !vrrp->has_right)
        return true;
    return vrrp->state == VRRP_MASTER ? event->type == VRRP_TICK : event->type == VRRP_FIT && !event->fit;
}

void family_step(struct guard *guard, struct group *group, const struct family *family,
                 struct vrrp_event event)
{
    struct vrrp_update decision;
    struct family *own;

    if (family == NULL || !family_is_own_affair(family, &event)) {
        family_step_together(guard, group, family, event);
        return;
    }
    own = &family->vip->families[family - family->vip->families];
    event.now = guard->now / US;
    decision = vrrp_step(&own->vrrp, &event);
    family_follow(guard, own, &decision);
    agenda_touch_vip(guard, own->vip);
}

void family_beat(struct guard *guard, struct family *family)
{
    const struct vrrp_event tick = {.type = VRRP_TICK, .now = guard->now / US};
    const struct vrrp_update decision = vrrp_step(&family->vrrp, &tick);

    family_follow(guard, family, &decision);
}

void family_step_apart(struct guard *guard, struct vip *vip, struct vrrp_event event)
{
    event.now = guard->now / US;
    for (unsigned i = 0; i < vip->family_count; i++) {
        const struct vrrp_update decision = vrrp_step(&vip->families[i].vrrp, &event);

        if (decision.stop_serving)
            gates_shut_vip(guard, vip);
        family_follow(guard, &vip->families[i], &decision);
    }
    agenda_touch_vip(guard, vip);
}
