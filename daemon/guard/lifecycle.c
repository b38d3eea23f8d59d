/* lifecycle.c - creates, changes and removes VIPs.
 *
 * A configuration first becomes a draft.  Every step that can fail runs before the draft is committed, so a
 * refused change leaves the VIP as it was.  A draft that replaces a VIP in the same group inherits its gates,
 * and is MASTER immediately if the group is. */
#include "daemon/guard/private.h"
#include "daemon/guard/track_heirs.h"

/* --- validation; old is the VIP with the same id, or NULL --- */

static bool lifecycle_refuse(char why[TEXT_SIZE], const char *format, ...) HF_PRINTF(2, 3);
static bool lifecycle_refuse(char why[TEXT_SIZE], const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(why, TEXT_SIZE, format, arguments);
    va_end(arguments);
    return false;
}

static bool lifecycle_keeps_group(const struct guard *guard, const struct vip *old,
                                  const struct vip_config *config)
{
    return old != NULL && strcmp(old->group->name, group_name_for(config)) == 0 &&
           old->group->right == group_right_for(guard, config) &&
           group_is_anycast(old->group) == (config->announce == VIP_ANNOUNCE_ANYCAST);
}

static bool lifecycle_group_admits(const struct guard *guard, const struct vip *old,
                                   const struct vip_config *config, char why[TEXT_SIZE])
{
    const struct group *group = sorted_find(&guard->groups, group_name_for(config));
    const struct lock *lock = sorted_find(&guard->locks, config->lock);
    enum vrrp_right right = group_right_for(guard, config);

    if (old != NULL && !lifecycle_keeps_group(guard, old, config) && !group_is_idle(old->group))
        return lifecycle_refuse(why, "VIP %s is MASTER; demote or stop it before changing its lock or group",
                                config->id);
    if (group != NULL && (group_is_anycast(group) || config->announce == VIP_ANNOUNCE_ANYCAST) &&
        (group->vips != old || old->next != NULL || !lifecycle_keeps_group(guard, old, config)))
        return lifecycle_refuse(why,
                                "VIP %s: %s is already the name of a VIP of another kind, or of a sync group",
                                config->id, group->name);
    if (group != NULL && group->right != right)
        return lifecycle_refuse(why, "VIP %s: group %s cannot mix VIPs with and without a lock", config->id,
                                group->name);
    if (lock != NULL && lock->ordered)
        return lifecycle_refuse(why, "VIP %s: lock %s is in use by holdfastd", config->id, config->lock);
    if (lock == NULL && right == VRRP_RIGHT_LOCK && guard->locks.count >= GUARD_LOCKS_MAX)
        return lifecycle_refuse(why, "lock %s: the guard supports at most %d locks", config->lock,
                                GUARD_LOCKS_MAX);
    return true;
}

static bool lifecycle_addresses_free(const struct guard *guard, const struct vip *old,
                                     const struct vip_config *config, char why[TEXT_SIZE])
{
    size_t others = guard->addresses.count - (old == NULL ? 0 : old->config.address_count);
    char text[46];

    for (unsigned i = 0; i < config->address_count; i++) {
        const struct gate_address key = vip_address_key(config, i);
        const struct address *address = sorted_find(&guard->addresses, &key);

        if (address == NULL || address->vip == old)
            continue;
        guard_address_text(&address->state.address, text);
        return lifecycle_refuse(why, "VIP %s: address %s already belongs to VIP %s", config->id, text,
                                address->state.id);
    }
    if (others + config->address_count > GATE_VIPS_MAX)
        return lifecycle_refuse(why, "VIP %s: the guard protects at most %d addresses", config->id,
                                GATE_VIPS_MAX);
    return true;
}

static bool lifecycle_port_free(const struct guard *guard, const struct vip *old,
                                const struct vip_config *config, char why[TEXT_SIZE])
{
    for (size_t i = 0; i < guard->vips.count && config->probe_port != 0; i++) {
        const struct vip *other = guard->vips.items[i];

        if (other != old && other->config.probe_port == config->probe_port)
            return lifecycle_refuse(why, "VIP %s: probe port %u already belongs to VIP %s", config->id,
                                    config->probe_port, other->config.id);
    }
    return true;
}

static bool lifecycle_admits(const struct guard *guard, const struct vip *old,
                             const struct vip_config *config, char why[TEXT_SIZE])
{
    const struct vip *user = config->vrid == 0 ? NULL : vrid_user(guard, config, config->vrid);

    if (user != NULL)
        return lifecycle_refuse(why,
                                "VIP %s: VRID %u on %s is already used by VIP %s; "
                                "hint: change or omit vrid",
                                config->id, config->vrid, vip_advert_interface(config), user->config.id);
    return lifecycle_group_admits(guard, old, config, why) &&
           lifecycle_addresses_free(guard, old, config, why) && lifecycle_port_free(guard, old, config, why);
}

/* --- macvlan interfaces --- */

/* Returns the instance that uses the same macvlan in another version of the VIP (may be NULL), or NULL. */
static const struct family *lifecycle_same_macvlan(const struct family *family, struct vip *other)
{
    const struct vip *vip = family->vip;

    if (other == NULL || !(other->config.flags & VIP_VMAC) || other->state.vrid != vip->state.vrid ||
        strcmp(other->config.interface, vip->config.interface) != 0)
        return NULL;
    return family_of(other, family->vrrp.config.family);
}

/* If the parent interface is missing, health.c creates the macvlans when it appears. */
static void lifecycle_make_macvlans(struct guard *guard, struct vip *draft, struct vip *old)
{
    for (unsigned i = 0; i < draft->family_count && (draft->config.flags & VIP_VMAC); i++) {
        struct family *family = &draft->families[i];
        const struct family *same = lifecycle_same_macvlan(family, old);

        if (same != NULL)
            COPY_TEXT(family->interface, same->interface);
        else
            vip_macvlan_name(draft->health.ifindex, draft->state.vrid, family->vrrp.config.family,
                             family->interface);
        if (draft->health.ifindex != 0)
            family_macvlan(guard, family, true);
    }
}

static void lifecycle_remove_macvlans(struct guard *guard, const struct vip *vip, struct vip *survivor)
{
    for (unsigned i = 0; i < vip->family_count && (vip->config.flags & VIP_VMAC); i++)
        if (lifecycle_same_macvlan(&vip->families[i], survivor) == NULL)
            family_macvlan(guard, &vip->families[i], false);
}

/* --- drafts --- */

/* A VIP keeps its run-time state across a change, provided that it stays in its group. */
static void lifecycle_remember(struct vip *draft, const struct vip *old)
{
    int sources[VIP_TRACKS_MAX];

    draft->state = old->state;
    draft->told = old->told;
    if (vip_has_layer2(&draft->config))
        draft->claim = old->claim;
    steps_inherit(draft, old);
    draft->master_heard_at = old->master_heard_at;
    draft->vrid_attempts = old->vrid_attempts;
    draft->health.bgp = old->health.bgp;
    draft->warned_at = old->warned_at;
    COPY_TEXT(draft->warning, old->warning);
    track_heirs_find(&old->config, old->health.track_down, &draft->config, old->state.state == VRRP_MASTER,
                     sources);
    for (unsigned i = 0; i < draft->config.track_count; i++)
        if (sources[i] >= 0) {
            draft->health.track_down[i] = old->health.track_down[sources[i]];
            draft->health.track_flaps[i] = old->health.track_flaps[sources[i]];
            draft->health.track_amount[i] = old->health.track_amount[sources[i]];
        }
}

/* Fills in the state that follows from the configuration.  An automatic VRID is kept. */
static void lifecycle_describe(const struct guard *guard, struct vip *draft)
{
    const struct vip_config *config = &draft->config;
    struct vip_state *state = &draft->state;

    COPY_TEXT(state->id, config->id);
    COPY_TEXT(state->lock, config->lock);
    COPY_TEXT(state->interface, config->interface);
    state->right = group_right_for(guard, config);
    state->version = config->version;
    state->address_count = vip_named_count(config);
    memcpy(state->addresses, config->addresses, sizeof(state->addresses));
    if (config->vrid != 0 || !state->vrid_chosen || !vip_has_layer2(config))
        state->vrid = config->vrid;
    if (state->vrid == 0 && vip_has_layer2(config))
        state->vrid = vrid_choose(guard, draft);
    state->vrid_chosen = config->vrid == 0;
}

static void lifecycle_house_addresses(struct guard *guard, struct vip *draft)
{
    draft->addresses = draft->few;
    if (vip_more_size(&draft->config) == 0)
        return;
    draft->annex = spares_take(&guard->spare_annexes);
    draft->addresses = draft->annex->addresses;
    draft->config.more = memcpy(draft->annex->more, draft->config.more, vip_more_size(&draft->config));
}

struct vip *lifecycle_draft(struct guard *guard, const struct vip_config *config,
                            const struct guard_network *network, char why[TEXT_SIZE])
{
    struct vip *old = sorted_find(&guard->vips, config->id), *draft;

    if (!lifecycle_admits(guard, old, config, why))
        return NULL;
    draft = spares_take(&guard->spare_vips);
    draft->config = *config;
    draft->config.flags &= ~(VIP_PROMOTED | VIP_STANDS_BACK);
    draft->id_hash = vip_id_hash(config->id);
    draft->role = ROLE_STANDING_BACK;
    draft->given_priority = -1;
    draft->state.since = guard->now;
    COPY_TEXT(draft->state.reason, vrrp_reason_text(VRRP_WHY_STARTED));
    if (lifecycle_keeps_group(guard, old, config))
        lifecycle_remember(draft, old);
    lifecycle_describe(guard, draft);
    if (vip_is_silent(draft) && advert_senders_is_needed(guard, config)) {
        lifecycle_refuse(why,
                         "VIP %s: all 255 VRIDs on %s are in use; "
                         "hint: use lock servers, or fewer VIPs with more "
                         "addresses each",
                         config->id, config->interface);
        spares_give(&guard->spare_vips, draft);
        return NULL;
    }
    lifecycle_house_addresses(guard, draft);
    family_init_all(guard, draft, draft->state.right);
    health_look(guard, draft, network);
    lifecycle_make_macvlans(guard, draft, old);
    return draft;
}

void lifecycle_discard(struct guard *guard, struct vip *draft)
{
    lifecycle_remove_macvlans(guard, draft, sorted_find(&guard->vips, draft->config.id));
    if (draft->annex != NULL)
        spares_give(&guard->spare_annexes, draft->annex);
    spares_give(&guard->spare_vips, draft);
}

/* --- addresses --- */

static void lifecycle_name_address(struct guard_address *state, const struct vip *vip, unsigned place)
{
    snprintf(state->id, sizeof(state->id), "%.*s/%u", VIP_ID_MAX, vip->config.id, place % GATE_VIPS_MAX + 1);
}

static struct address *lifecycle_new_address(struct guard *guard, const struct vip *vip, unsigned place)
{
    struct address *address = spares_take(&guard->spare_addresses);
    struct guard_address *state = &address->state;

    address->key = vip_address_key(&vip->config, place);
    state->address = vip_address_at(&vip->config, place)->address;
    address->probe_turn = address->refresh_turn = (unsigned)guard->addresses.count;
    state->protected = guard->settings.gate.kernel;
    lifecycle_name_address(state, vip, place);
    if (vip->group->right == VRRP_RIGHT_NONE)
        snprintf(state->lock, sizeof(state->lock), "none/%.*s", VIP_ID_MAX, vip->group->name);
    else
        COPY_TEXT(state->lock, vip->group->name);
    sorted_insert(&guard->addresses, address);
    return address;
}

/* Reports a new or changed address to the shell.  inherited is its deadline in the kernel, or NULL. */
static void lifecycle_protect(struct guard *guard, struct vip *vip, unsigned place, const int64_t *inherited)
{
    const struct vip_address *wish = vip_address_at(&vip->config, place);
    const char *interface = family_of(vip, guard_address_family(&wish->address))->interface;
    uint8_t flags = GUARD_ADDRESS_ALWAYS | (vip->config.flags & VIP_CLIENTS ? GUARD_ADDRESS_CLIENTS : 0);
    bool everywhere = !vip_has_layer2(&vip->config);
    uint16_t probe_port = place == 0 ? vip->config.probe_port : 0;
    bool forwards = vip->config.flags & VIP_FORWARD;
    struct address *address = vip->addresses[place];
    struct guard_update *update;

    if (address == NULL)
        address = vip->addresses[place] = lifecycle_new_address(guard, vip, place);
    address->vip = vip;
    if (address->state.flags == flags && address->state.prefix == wish->prefix &&
        strcmp(address->state.interface, interface) == 0 &&
        strcmp(address->adverts, vip->config.advert_interface) == 0 && address->everywhere == everywhere &&
        address->probe_port == probe_port && address->forwards == forwards)
        return;
    address->everywhere = everywhere;
    address->probe_port = probe_port;
    COPY_TEXT(address->adverts, vip->config.advert_interface);
    address->forwards = forwards;
    address->state.flags = flags;
    address->state.prefix = wish->prefix;
    COPY_TEXT(address->state.interface, interface);
    if (inherited != NULL)
        address->state.until = *inherited;
    address->changed = true;
    update = update_await(guard, GUARD_DO_PROTECT, UPDATE_SIZE(protect));
    update->protect.address = address->state;
    update->protect.key = address->key;
    COPY_TEXT(update->protect.parent, vip->config.interface);
    COPY_TEXT(update->protect.adverts, vip_advert_interface(&vip->config));
    update->protect.inherited = inherited != NULL;
    update->protect.everywhere = everywhere;
    update->protect.exported = vip_uses_bgp(&vip->config);
    update->protect.probe_port = probe_port;
    update->protect.forwards = forwards;
    if (vip->group->open_until > guard->now)
        gates_open_address(guard, address, vip->group->open_until);
}

static void lifecycle_unprotect(struct guard *guard, struct address *address)
{
    update_add(guard, GUARD_DO_UNPROTECT, UPDATE_SIZE(gate))->gate.address = address->key;
    address->state.gone = true;
    update_tell(guard, NULL, GUARD_ADDRESS, &address->state, sizeof(address->state));
    sorted_remove(&guard->addresses, address);
    spares_give(&guard->spare_addresses, address);
}

/* --- beginning and end --- */

/* A VIP that has joined its group begins as BACKUP, or as MASTER if the group serves. */
static void lifecycle_begin(struct guard *guard, struct vip *vip, bool serves, const int64_t *deadlines)
{
    bool has_right = group_has_right(guard, vip->group);

    sorted_insert(&guard->vips, vip);
    vrid_enter(guard, vip);
    advert_senders_assign(guard);
    for (unsigned i = 0; i < vip->config.address_count; i++)
        lifecycle_protect(guard, vip, i, deadlines == NULL ? NULL : &deadlines[i]);
    if (vip->group->tenure == TENURE_HANDING_OVER)
        gates_shut_vip(guard, vip); /* the release waits for these, too */
    health_judge(guard, vip);
    for (unsigned i = 0; i < vip->family_count; i++)
        vip->families[i].vrrp.config.grouped = vip->family_count > 1 || vip->next != NULL;
    family_step_apart(guard, vip,
                      (struct vrrp_event){.type = VRRP_PRIORITY, .priority = vip->health.priority});
    family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_FIT, .fit = vip->health.fit});
    family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_PASSIVE, .passive = true});
    family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_STARTUP});
    family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_RIGHT, .may_be_master = has_right});
    if (serves)
        family_step_apart(guard, vip,
                          (struct vrrp_event){.type = VRRP_FOLLOW, .follow = VRRP_MASTER, .ordered = true});
    health_probe(guard, vip);
}

/* An address in both versions keeps serving.  Clients identify it by its position, which may change. */
static void lifecycle_bequeath(struct guard *guard, const struct vip *vip, struct vip *heir)
{
    for (unsigned i = 0; i < heir->config.address_count; i++) {
        const struct gate_address key = vip_address_key(&heir->config, i);
        struct address *address = sorted_find(&guard->addresses, &key);

        if (address == NULL)
            continue;
        heir->addresses[i] = address;
        address->vip = heir;
        if (i < vip->config.address_count && vip->addresses[i] == address)
            continue;
        address->state.gone = address->changed = true;
        update_tell(guard, NULL, GUARD_ADDRESS, &address->state, sizeof(address->state));
        address->state.gone = false;
        lifecycle_name_address(&address->state, heir, i);
    }
}

/* Removes a VIP from the guard.  heir, its replacement in the same group, inherits their common addresses.
 * If heir is NULL, clients are told that the VIP is gone. */
static void lifecycle_withdraw(struct guard *guard, struct vip *vip, struct vip *heir)
{
    family_route(guard, vip, false);
    if (heir != NULL)
        lifecycle_bequeath(guard, vip, heir);
    for (unsigned i = 0; i < vip->config.address_count; i++)
        if (vip->addresses[i]->vip == vip)
            lifecycle_unprotect(guard, vip->addresses[i]);
    group_part(guard, vip);
    vrid_leave(guard, vip);
    sorted_remove(&guard->vips, vip);
    vip->state.gone = heir == NULL;
    if (vip->state.gone)
        update_tell(guard, NULL, GUARD_VIP_STATE, &vip->state, sizeof(vip->state));
}

void lifecycle_commit(struct guard *guard, struct vip *draft)
{
    struct vip *old = sorted_find(&guard->vips, draft->config.id);
    bool in_place = lifecycle_keeps_group(guard, old, &draft->config), serves;

    /* The end of the old group steps all leases, which may shut the new group's gates.  The draft has no
     * gates yet, so it must not be in that group by then. */
    if (in_place)
        group_join(guard, draft);
    serves = in_place && family_any_master(draft->group);
    if (old != NULL) {
        draft->role = old->role == ROLE_PROMOTED && !in_place ? ROLE_CANDIDATE : old->role;
        draft->given_priority = old->given_priority;
        draft->rank = old->rank;
        draft->told_flags = old->told_flags;
        lifecycle_withdraw(guard, old, in_place ? draft : NULL);
    }
    if (!in_place) {
        group_join(guard, draft);
        holds_join(guard, draft, false);
        serves = family_any_master(draft->group);
    }
    lifecycle_begin(guard, draft, serves, NULL);
    if (old != NULL)
        lifecycle_discard(guard, old);
    guard->unsaved = true;
}

/* The previous guard may have used a longer lease.  Shorten its gates so that they cannot outlast the lease
 * of the next bid.  Returns the latest gate deadline. */
static int64_t lifecycle_limit_gates(struct guard *guard, struct vip *vip)
{
    int64_t latest = guard->lease == NULL ? NEVER : guard->now + guard->settings.lease.lease_ms * MS / 10 * 9;
    int64_t until = 0;

    for (unsigned i = 0; i < vip->config.address_count; i++) {
        struct address *address = vip->addresses[i];

        if (address->gate == GATE_UNVERIFIED && address->state.until > latest)
            gates_open_address(guard, address, latest);
        if (address->state.until > until)
            until = address->state.until;
    }
    return until;
}

void lifecycle_inherit(struct guard *guard, const struct vip_config *config, const int64_t *deadlines,
                       const struct guard_network *network)
{
    char why[TEXT_SIZE] = "it is listed twice";
    struct vip *vip = NULL;
    int64_t until;

    if (sorted_find(&guard->vips, config->id) == NULL)
        vip = lifecycle_draft(guard, config, network, why);
    if (vip == NULL) {
        update_log(guard, LOG_ERR, "cannot restore VIP %s: %s", config->id, why);
        return;
    }
    if (!(config->flags & VIP_STANDS_BACK))
        vip->role = config->flags & VIP_PROMOTED ? ROLE_PROMOTED : ROLE_CANDIDATE;
    group_join(guard, vip);
    holds_join(guard, vip, config->address_count > 0 ? deadlines[0] > guard->now : !vip->group->held);
    lifecycle_begin(guard, vip, family_any_master(vip->group), deadlines);
    until = lifecycle_limit_gates(guard, vip);
    if (vip->group->right == VRRP_RIGHT_LOCK || until <= guard->now)
        return;
    /* A lock must be acquired again.  A VIP without one stays MASTER, because no other node takes over while
     * its gates are open. */
    if (vip->group->right == VRRP_RIGHT_QUORUM && guard->quorate_until < until)
        group_set_quorum(guard, until);
    family_step(guard, vip->group, NULL,
                (struct vrrp_event){.type = VRRP_FOLLOW, .follow = VRRP_MASTER, .ordered = true});
}

void lifecycle_reap(struct guard *guard, struct group *group)
{
    if (group->tenure == TENURE_HANDING_OVER || guard->backlog)
        return;
    for (struct vip *vip = group->vips, *next; vip != NULL; vip = next) {
        next = vip->next;
        if (vip->role != ROLE_STOPPING)
            continue;
        gates_shut_vip(guard, vip);
        if (vip->families[0].vrrp.state != VRRP_INITIALIZE) {
            family_step_apart(guard, vip, (struct vrrp_event){.type = VRRP_SHUTDOWN});
        } else if (gates_vip_is_shut(vip)) {
            lifecycle_withdraw(guard, vip, NULL);
            lifecycle_discard(guard, vip);
            advert_senders_assign(guard);
        }
    }
}
