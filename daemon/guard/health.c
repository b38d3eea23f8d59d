/* health.c - decides whether a VIP can serve on this node, and how well.
 *
 * A VIP is unfit if it lacks its interface or a source address for adverts, or while a machine outside the
 * cluster has its address.  It is unsound if it has no carrier, or while an unweighted tracked item is down.
 *
 * Under a lock, an unsound VIP offers the lock to other nodes, and serves if none takes it.  The offer
 * interrupts the VIP, so it is not made while holdfastd knows that no other node is sound.  Without a lock,
 * the guard cannot know whether another node would serve, so an unsound VIP is also unfit. */
#include "daemon/guard/private.h"
#include "proto/phrases.h"

enum {
    WARNING_MS = 10000,     /* how long a transient warning is shown */
    PROBE_MS = 1000,        /* between probes for an address that is free, or should be */
    PROBE_SERVED_MS = 5000, /* between probes for an address that is served here */
    CLAIM_MS = 3500,        /* how long a reply counts, since some replies may be lost */
    SILENT_ADVERTS = 4,     /* a master in this cluster advertises within this many intervals */
    DAEMON_GONE_MS = 10000, /* systemd restarts a holdfastd that has died or hangs sooner than this */
    DAEMON_HUNG_MS = 14000,
    BACKUP_LEAD_MS = 7000,
    NEW_OWNER_MS = 1500,  /* holdfastd has told a new owner about the other nodes by then */
    UNRIVALLED_MS = 5000, /* how long after a heartbeat holdfastd's word about other nodes counts */
};

void health_warn(struct guard *guard, struct vip *vip, const char *text)
{
    vip->warned_at = guard->now;
    if (strcmp(vip->warning, text) == 0)
        return;
    update_log(guard, LOG_WARNING, "VIP %s: %s", vip->config.id, text);
    COPY_TEXT(vip->warning, text);
    agenda_touch_vip(guard, vip);
}

/* --- interfaces --- */

static const struct guard_interface *health_interface(const struct guard_network *network, const char *name)
{
    static const struct guard_interface none;

    for (size_t i = 0; i < network->count; i++)
        if (strcmp(network->interfaces[i].name, name) == 0)
            return &network->interfaces[i];
    return &none;
}

static bool health_is_link_local(const struct gate_address *address)
{
    return address->bytes[0] == 0xfe && (address->bytes[1] & 0xc0) == 0x80;
}

/* The VIP's own addresses are not among the guard's while it is a draft. */
static bool health_is_virtual(const struct guard *guard, const struct vip_config *config,
                              const struct gate_address *address)
{
    const struct gate_address key = guard_address_key(address, config->interface);

    for (unsigned i = 0; i < config->address_count; i++)
        if (guard_address_equal(&vip_address_at(config, i)->address, address))
            return true;
    return sorted_find(&guard->addresses, &key) != NULL;
}

/* Returns the source address for adverts: the configured one if the interface has it, else the interface's
 * first address that suits the peers, else NULL. */
static const struct gate_address *health_source(const struct guard *guard, const struct vip_config *config,
                                                const struct guard_interface *interface,
                                                enum vrrp_family which)
{
    const struct gate_address *configured = which == VRRP_IPV4 ? &config->source4 : &config->source6;
    bool is_configured = which == VRRP_IPV4 ? config->has_source4 : config->has_source6;
    bool link_local = which == VRRP_IPV6;

    if (strcmp(interface->name, "lo") == 0 && config->lock[0] != '\0' && guard->lease != NULL)
        return NULL; /* no other node would hear the adverts */
    for (size_t i = 0; is_configured && i < interface->address_count; i++)
        if (guard_address_equal(configured, &interface->addresses[i]))
            return configured;
    for (unsigned i = 0; i < config->peer_count; i++)
        if (!guard_address_is_ipv4(&config->peers[i]) && !health_is_link_local(&config->peers[i]))
            link_local = false;
    for (size_t i = 0; i < interface->address_count; i++) {
        const struct gate_address *address = &interface->addresses[i];

        if (guard_address_family(address) == which && health_is_link_local(address) == link_local &&
            !health_is_virtual(guard, config, address))
            return address;
    }
    return NULL;
}

void health_look(const struct guard *guard, struct vip *vip, const struct guard_network *network)
{
    const struct vip_config *config = &vip->config;
    const struct guard_interface *interface = health_interface(network, config->interface);
    const struct guard_interface *adverts = health_interface(network, vip_advert_interface(config));

    vip->health.ifindex = interface->ifindex;
    memcpy(vip->health.mac, interface->mac, sizeof(vip->health.mac));
    vip->health.up = interface->up;
    vip->health.carrier = interface->carrier && adverts->carrier;
    vip->health.adverts_fail = !adverts->up || (interface->carrier && !adverts->carrier);
    vip->health.adverts_up = adverts->up;
    for (unsigned i = 0; i < vip->family_count; i++) {
        struct vrrp_config *vrrp = &vip->families[i].vrrp.config;
        const struct gate_address *source = health_source(guard, config, adverts, vrrp->family);

        vip->families[i].has_source = source != NULL;
        vip->families[i].had_source |= source != NULL;
        vrrp->interval_us = family_interval_us(guard, vip);
        vrrp->silent = family_is_silent(&vip->families[i]);
        if (source != NULL)
            vrrp->primary = guard_address_to_vrrp(source);
    }
    for (unsigned i = 0; i < config->track_count; i++) {
        if (config->tracks[i].kind != VIP_TRACK_INTERFACE)
            continue;
        interface = health_interface(network, config->tracks[i].name);
        vip->health.track_down[i] = !interface->up || !interface->carrier;
    }
}

/* Returns true, with the reason in fault, if the interface prevents serving. */
static bool health_interface_fails(const struct vip *vip, char fault[TEXT_SIZE])
{
    const char *name = vip->config.interface;

    if (!vip_has_layer2(&vip->config) && vip->group->right == VRRP_RIGHT_QUORUM)
        snprintf(fault, TEXT_SIZE, "announce=%s" WORDS_NEEDS_LOCK_SERVERS,
                 vip_announce_name(vip->config.announce));
    else if (strcmp(name, VIP_ANY_INTERFACE) == 0)
        snprintf(fault, TEXT_SIZE,
                 WORDS_NO_INTERFACE " here has an address in the VIP's network, and nic is not set");
    else if (vip->health.ifindex == 0)
        snprintf(fault, TEXT_SIZE, "there is " WORDS_NO_INTERFACE " %s", name);
    else if (!vip->health.up)
        snprintf(fault, TEXT_SIZE, "%s" WORDS_INTERFACE_DOWN, name);
    else if (!vip->health.adverts_up)
        snprintf(fault, TEXT_SIZE, "%s" WORDS_INTERFACE_DOWN, vip_advert_interface(&vip->config));
    for (unsigned i = 0; i < vip->family_count && fault[0] == '\0' && vip_has_layer2(&vip->config); i++) {
        enum vrrp_family which = vip->families[i].vrrp.config.family;

        if (!vip->families[i].has_source &&
            (vip->families[i].had_source || vip->group->right != VRRP_RIGHT_LOCK))
            snprintf(fault, TEXT_SIZE,
                     "%s" WORDS_NO_SOURCE
                     "%d address of its own to send adverts from%s; advert_nic can name another "
                     "interface",
                     vip_advert_interface(&vip->config), (int)which,
                     which == VRRP_IPV6 ? " (a link-local one)" : "");
    }
    return fault[0] != '\0';
}

/* --- other machines with the address --- */

/* Clients that have learned the other machine's MAC address would keep it after the conflict has ended. */
static void health_defend(struct guard *guard, const struct address *address)
{
    struct guard_update *update = update_add(guard, GUARD_DO_ANNOUNCE, UPDATE_SIZE(gate));

    update->gate.address = address->key;
    update->gate.times = 1;
}

/* A backup that has heard a master does not probe, so that taking over costs no time. */
void health_probe(struct guard *guard, struct vip *vip)
{
    const struct lock *lock = vip->group->lock;
    bool serves = family_all_master(vip), first = vip->claim.probe_at == 0;
    bool has_master = vip->group->master_heard || (vip_is_mute(vip) && lock != NULL && lock->taken);

    if (!vip_has_layer2(&vip->config) || guard->now < vip->claim.probe_at || (!serves && has_master))
        return;
    vip->claim.probe_at = guard->now + (serves ? PROBE_SERVED_MS : PROBE_MS) * MS;
    for (unsigned i = 0; i < vip->config.address_count; i++) {
        struct address *address = vip->addresses[i];
        bool suspect = guard->now - vip->claim.heard_at < WARNING_MS * MS &&
                       guard_address_equal(&address->state.address, &vip->claim.address);

        if (first || suspect || gates_has_turn(guard, &address->probe_turn))
            update_add(guard, GUARD_DO_PROBE, UPDATE_SIZE(gate))->gate.address = address->key;
        if (serves && suspect && vip->claim.is_rival && address->gate == GATE_OPEN)
            health_defend(guard, address);
    }
}

static void health_describe_claim(const struct claim *claim, char text[TEXT_SIZE])
{
    const uint8_t *mac = claim->mac;
    char address[46];

    guard_address_text(&claim->address, address);
    snprintf(text, TEXT_SIZE,
             "%s" WORDS_ADDRESS_IN_USE ", with the MAC address %02x:%02x:%02x:%02x:%02x:%02x", address,
             mac[0], mac[1], mac[2], mac[3], mac[4], mac[5]);
}

bool health_has_answer(const struct guard *guard, const struct vip *vip)
{
    return vip->claim.heard_at != 0 && guard->now - vip->claim.heard_at <= CLAIM_MS * MS;
}

static bool health_is_claimed(const struct guard *guard, const struct vip *vip)
{
    const struct group *group = vip->group;
    int64_t silence = vip_is_mute(vip) ? guard->settings.lease.lease_ms * MS
                                       : SILENT_ADVERTS * US * family_interval_us(guard, vip);

    if (!health_has_answer(guard, vip))
        return false;
    /* The reply may come from a cluster node whose advert is still to arrive, unless this node is
     * promoted. */
    if (vip->role != ROLE_PROMOTED && guard->now - vip->claim.since < silence)
        return false;
    return !group->master_heard && group->tenure == TENURE_NONE &&
           locks_holder(guard, group->lock)[0] == '\0' && !family_any_master(group);
}

/* All nodes of a VIP share the virtual MAC address. */
static bool health_is_virtual_mac(const struct vip *vip, const uint8_t *mac)
{
    static const uint8_t prefix[] = {0, 0, 0x5e, 0};

    return (vip->config.flags & VIP_VMAC) && memcmp(mac, prefix, sizeof(prefix)) == 0 &&
           mac[5] == vip->state.vrid;
}

/* While another node holds the lock, an answer for the address is as good as that node's advert, which may be
 * a quarter of a lease away. */
void health_credit_holder(struct guard *guard, struct vip *vip)
{
    const struct lock *lock = vip->group->lock;

    if (lock == NULL || !lock->taken || !health_has_answer(guard, vip))
        return;
    vip->claim.heard_at = 0;
    if (vip->role == ROLE_STANDING_BACK)
        role_step(guard, vip, ROLE_ON_MASTER_HEARD);
}

void health_claimed(struct guard *guard, const struct guard_event *event)
{
    const struct address *address = sorted_find(&guard->addresses, event->claimed);
    char text[TEXT_SIZE];
    struct vip *vip;

    if (address == NULL || address->everywhere || strcmp(address->state.interface, event->interface) != 0 ||
        health_is_virtual_mac(address->vip, event->mac))
        return;
    vip = address->vip;
    if (!health_has_answer(guard, vip))
        vip->claim.since = guard->now;
    vip->claim.heard_at = guard->now;
    vip->claim.address = address->state.address;
    memcpy(vip->claim.mac, event->mac, sizeof(vip->claim.mac));
    vip->claim.is_rival = family_all_master(vip);
    if (vip->claim.is_rival) {
        health_describe_claim(&vip->claim, text);
        health_warn(guard, vip, text);
    }
    health_credit_holder(guard, vip);
    /* A new master announces each address several times.  Do not settle the group for every announcement. */
    if (vip->health.fit && health_is_claimed(guard, vip))
        health_check(guard, vip);
}

/* --- the verdict --- */

/* Sets the effective priority.  Returns an unweighted tracked item that is down, or NULL.  It is one that
 * only flaps if there is no other. */
static const char *health_weigh_tracks(struct vip *vip, bool *flaps)
{
    const struct vip_config *config = &vip->config;
    int base = vip->given_priority > 0 ? vip->given_priority : config->priority;
    struct vrrp_track tracks[VIP_TRACKS_MAX] = {0};
    const char *down = NULL;
    bool fit;

    vip->state.track_weight = 0;
    vip->state.lowered[0] = '\0';
    for (unsigned i = 0; i < config->track_count; i++) {
        tracks[i] = (struct vrrp_track){.weight = config->tracks[i].weight, .up = !vip->health.track_down[i]};
        if (vip->health.track_amount[i] != 0)
            tracks[i] = (struct vrrp_track){.weight = vip->health.track_amount[i],
                                            .up = vip->health.track_amount[i] > 0};
        if (tracks[i].weight == 0 && !tracks[i].up && (down == NULL || *flaps)) {
            down = config->tracks[i].name;
            *flaps = vip->health.track_flaps[i];
        }
        if (config->tracks[i].weight != 0 && vip->health.track_down[i] && vip->state.lowered[0] == '\0')
            COPY_TEXT(vip->state.lowered, config->tracks[i].name);
        if ((tracks[i].weight > 0) == tracks[i].up)
            vip->state.track_weight += tracks[i].weight;
    }
    vip->health.priority =
        vrrp_effective_priority((uint8_t)(base < 1 ? 1 : base), tracks, config->track_count, &fit);
    return down;
}

/* A VIP that tracks its own interface does not count that interface twice. */
static uint8_t health_count_faults(const struct vip *vip, bool interface_failed)
{
    const struct vip_config *config = &vip->config;
    uint8_t count = interface_failed;

    for (unsigned i = 0; i < config->track_count; i++) {
        const struct vip_track *track = &config->tracks[i];
        bool own = track->kind == VIP_TRACK_INTERFACE && strcmp(track->name, config->interface) == 0;

        if (track->weight == 0 && vip->health.track_down[i] && !own)
            count++;
    }
    return count;
}

/* A node whose prepare step gave up ownership waits before it tries again. */
static void health_weigh_prepare(const struct guard *guard, struct vip *vip, char fault[TEXT_SIZE])
{
    bool barred = guard->now < vip->steps.barred_until;

    if (!barred && (vip->steps.releases == 0 || vip->health.sound))
        return;
    vip->health.faults++;
    vip->health.fit = vip->health.fit && !barred;
    if (fault[0] == '\0')
        snprintf(fault, TEXT_SIZE, "the prepare step failed: %.200s", vip->steps.reasons[STEP_PREPARE]);
}

/* During a graceful restart of the routing daemon, the routers keep their routes to a node that has served.
 */
static bool health_may_have_route(const struct vip *vip)
{
    const struct group *group = vip->group;

    return family_all_master(vip) || (group->lock != NULL && group->served_unsound && !group->lock->taken);
}

bool health_misses_daemon(const struct guard *guard, int64_t time)
{
    return time - DAEMON_GONE_MS * MS >= guard->unattended_since ||
           time - DAEMON_HUNG_MS * MS >= guard->attended_at;
}

static bool health_lacks_daemon(const struct guard *guard, const struct vip *vip)
{
    /* A backup must know that it is no better before the owner offers the VIP. */
    int64_t now = guard->now + (family_any_master(vip->group) ? 0 : BACKUP_LEAD_MS * MS);

    return (vip->told_flags & VIP_NEEDS_DAEMON) && vip->group->right == VRRP_RIGHT_LOCK &&
           health_misses_daemon(guard, now);
}

void health_judge(struct guard *guard, struct vip *vip)
{
    struct health *health = &vip->health;
    bool flaps = false;
    const char *down = health_weigh_tracks(vip, &flaps);
    char fault[TEXT_SIZE] = "";

    if (down == NULL && health_lacks_daemon(guard, vip))
        down = "holdfastd";
    health->sound = health->up && health->carrier && down == NULL;
    /* Without a lock, an unsound VIP would never try its prepare step again. */
    health->sound = health->sound && (vip->steps.releases == 0 || vip->group->right != VRRP_RIGHT_LOCK);
    health->fit = health->sound || vip->group->right == VRRP_RIGHT_LOCK;
    bool unusable = health_interface_fails(vip, fault);

    health->faults = health_count_faults(vip, unusable || !health->carrier);
    if (unusable) {
        health->fit = false;
    } else if (gates_vip_is_refused(guard, vip)) {
        snprintf(fault, sizeof(fault), "the kernel refuses to open the gate");
        health->fit = false;
    } else if (bgp_fault(vip) != NULL) {
        snprintf(fault, sizeof(fault), "%s", bgp_fault(vip));
        health->fit = health->fit && health_may_have_route(vip);
        health->sound = false;
    } else if (!health->carrier) {
        snprintf(fault, sizeof(fault), "%s has no carrier",
                 health->adverts_fail ? vip_advert_interface(&vip->config) : vip->config.interface);
    } else if (down != NULL) {
        snprintf(fault, sizeof(fault), "%s%s", down, flaps ? WORDS_TRACKED_FLAPS : WORDS_TRACKED_DOWN);
    } else if (health_is_claimed(guard, vip)) {
        health_describe_claim(&vip->claim, fault);
        health->fit = false;
    }
    health_weigh_prepare(guard, vip, fault);
    if (fault[0] != '\0' && strcmp(fault, health->fault) != 0)
        update_log(guard, LOG_WARNING, "VIP %s: %s", vip->config.id, fault);
    COPY_TEXT(health->fault, fault);
    agenda_touch_vip(guard, vip);
}

static bool health_others_are_sound(const struct vip *vip)
{
    for (const struct vip *other = vip->group->vips; other != NULL; other = other->next)
        if (other != vip && !other->health.sound)
            return false;
    return true;
}

/* The owner's network may be what has failed, and holdfastd would then not learn that another node has
 * recovered.  A new owner has not been told about its rivals yet, and its predecessor may have the same
 * fault. */
static bool health_is_unrivalled(const struct guard *guard, const struct vip *vip)
{
    const struct lock *lock = vip->group->lock;
    bool is_new =
        vip->given_priority > 0 && lock != NULL && guard->now - lock->acquired_at < NEW_OWNER_MS * MS;

    return ((vip->told_flags & VIP_UNRIVALLED) || is_new) && vip->health.carrier &&
           guard->unattended_since == NEVER && guard->now - guard->attended_at < UNRIVALLED_MS * MS;
}

static void health_offer_lock(struct guard *guard, struct vip *vip)
{
    struct group *group = vip->group;

    group->owes_offer = group->tenure == TENURE_HOLDING && health_is_unrivalled(guard, vip);
    if (group->owes_offer || group->tenure != TENURE_HOLDING)
        return;
    update_log(guard, LOG_NOTICE, "VIP %s: offers its lock to other nodes: %s", vip->config.id,
               vip->health.fault);
    group_give_way(guard, group, "");
}

void health_check(struct guard *guard, struct vip *vip)
{
    const struct health *health = &vip->health;
    struct group *group = vip->group;
    bool was_sound = health->sound, was_fit = health->fit;

    health_judge(guard, vip);
    if ((health->fit && !was_fit) || guard->now - vip->warned_at > WARNING_MS * MS)
        vip->warning[0] = '\0';
    for (unsigned i = 0; i < vip->family_count; i++) {
        const struct family *family = &vip->families[i];

        if (family->vrrp.priority != health->priority)
            family_step(guard, group, family,
                        (struct vrrp_event){.type = VRRP_PRIORITY, .priority = health->priority});
        if (family->vrrp.fit != health->fit)
            family_step(guard, group, family, (struct vrrp_event){.type = VRRP_FIT, .fit = health->fit});
    }
    if (was_sound != health->sound && health_others_are_sound(vip)) {
        group->served_unsound = was_sound && family_any_master(group);
        group->owes_offer = group->served_unsound;
    }
    if (group->owes_offer && !health->sound)
        health_offer_lock(guard, vip);
}

/* A new or recreated interface has no macvlan yet. */
static void health_restore_macvlans(struct guard *guard, const struct vip *vip,
                                    const struct guard_network *network)
{
    if (!(vip->config.flags & VIP_VMAC) || vip->health.ifindex == 0)
        return;
    for (unsigned i = 0; i < vip->family_count; i++)
        if (health_interface(network, vip->families[i].interface)->ifindex == 0)
            family_macvlan(guard, &vip->families[i], true);
}

/* A bond with fail_over_mac changes its MAC address, and so may an administrator. */
static void health_announce_new_mac(struct guard *guard, const struct vip *vip,
                                    const struct guard_network *network)
{
    const struct guard_interface *interface = health_interface(network, vip->config.interface);

    if (!vip_has_layer2(&vip->config) || memcmp(interface->mac, vip->health.mac, sizeof(interface->mac)) == 0)
        return;
    for (unsigned i = 0; i < vip->config.address_count && interface->ifindex != 0; i++)
        if (vip->addresses[i]->gate == GATE_OPEN)
            health_defend(guard, vip->addresses[i]);
}

void health_check_all(struct guard *guard, const struct guard_network *network)
{
    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];

        health_announce_new_mac(guard, vip, network);
        health_look(guard, vip, network);
        health_restore_macvlans(guard, vip, network);
        health_probe(guard, vip);
        health_check(guard, vip);
    }
}
