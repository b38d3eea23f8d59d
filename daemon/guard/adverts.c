/* adverts.c - incoming VRRP packets, which are matched to VIPs by VRID and addresses.
 *
 *   both match      the advert is from the VIP's master
 *   VRID only       a foreign router uses the VRID; a VIP with an automatic VRID picks another
 *   addresses only  the VIP's master has picked another VRID, and the VIP follows */
#include "daemon/guard/private.h"

#include <inttypes.h>

enum { VRID_ATTEMPTS = 32 }; /* after this many collisions, the VIP keeps its VRID */

struct arrival {
    const char *interface;
    const struct vrrp_received *packet;
    int64_t at;
    bool well_formed;
    struct vrrp_advert advert; /* valid if well_formed */
};

/* The VIP's instance for the packet's family and interface, or NULL. */
static struct family *adverts_listener(struct vip *vip, const struct arrival *arrival)
{
    struct family *family = family_of(vip, arrival->packet->source.family);

    if (family == NULL || (strcmp(vip_advert_interface(&vip->config), arrival->interface) != 0 &&
                           strcmp(family->interface, arrival->interface) != 0))
        return NULL;
    return family;
}

static bool adverts_is_credible(const struct family *family, const struct arrival *arrival)
{
    const struct vrrp_config *config = &family->vrrp.config;

    return arrival->well_formed && arrival->packet->ttl >= config->min_ttl &&
           !vrrp_address_equal(&arrival->packet->source, &config->primary);
}

static bool adverts_shares_address(const struct family *family, const struct vrrp_advert *advert)
{
    const struct vrrp_config *config = &family->vrrp.config;

    for (unsigned i = 0; i < config->count; i++)
        for (unsigned k = 0; k < advert->count && k < VRRP_ADDRESSES_MAX; k++)
            if (vrrp_address_equal(&config->addresses[i], &advert->addresses[k]))
                return true;
    return config->count == 0 && advert->count == 0;
}

static bool adverts_may_change_vrid(const struct vip *vip)
{
    return vip->config.vrid == 0 && !(vip->config.flags & VIP_VMAC) && !vip_is_silent(vip);
}

/* A foreign router uses the VIP's VRID.  Returns true if the VIP changed its VRID. */
static bool adverts_evade(struct guard *guard, struct vip *vip, const struct vrrp_address *stranger)
{
    bool may = adverts_may_change_vrid(vip) && vip->vrid_attempts < VRID_ATTEMPTS;
    uint8_t vrid = may ? vrid_choose(guard, vip) : vip->state.vrid;
    bool moves = vrid != vip->state.vrid;
    char text[TEXT_SIZE], source[46];

    snprintf(text, sizeof(text), "%s uses VRID %u on %s for other addresses%s",
             vrrp_address_text(stranger, source), vip->state.vrid, vip_advert_interface(&vip->config),
             moves ? "" : "; each VIP needs a unique VRID");
    health_warn(guard, vip, text);
    if (moves)
        vrid_change(guard, vip, vrid);
    return moves;
}

/* Logs the first refusal of each kind, and again whenever the count doubles. */
static void adverts_refuse(struct guard *guard, const struct family *family, const struct vrrp_address *from,
                           enum vrrp_refusal refusal)
{
    struct vip_state *state = &family->vip->state;
    uint64_t count = family->vrrp.counters.refused[refusal];
    char source[46];

    snprintf(state->refusal, sizeof(state->refusal), "from %s: %s", vrrp_address_text(from, source),
             vrrp_refusal_text(refusal));
    if ((count & (count - 1)) == 0)
        update_log(guard, LOG_WARNING, "VIP %s: advert refused %" PRIu64 " times, %s", state->id, count,
                   state->refusal);
    agenda_touch(guard, family->vip->group);
}

/* The master of one VIP is the master of its whole group, even if the other networks carry no adverts. */
static void adverts_follow_master(struct guard *guard, struct group *group)
{
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        /* A promotion stands for as long as its agent waits. */
        bool promoting = answers_overtaken(guard, vip) && vip->role == ROLE_PROMOTED;

        if (!promoting && vip->role != ROLE_CANDIDATE)
            role_step(guard, vip, ROLE_ON_MASTER_HEARD);
    }
}

static void adverts_hear(struct guard *guard, const struct family *family, const struct arrival *arrival,
                         const struct vrrp_advert *advert)
{
    const struct vrrp_address *from = &arrival->packet->source;
    struct vip *vip = family->vip;

    vip->state.master_heard = vip->group->master_heard = true;
    vip->state.master = guard_address_from_vrrp(from);
    vip->state.master_priority = advert->priority;
    family_step(guard, vip->group, family,
                (struct vrrp_event){.type = VRRP_HEARD, .advert = advert, .source = *from});
    if (family_any_master(vip->group))
        return;
    vip->master_heard_at = arrival->at;
    if (advert->priority != 0)
        adverts_follow_master(guard, vip->group);
}

/* After a stall, queued adverts can arrive before the tick that ends the lease.  The former master must not
 * answer them. */
static bool adverts_lease_has_ended(const struct guard *guard, const struct group *group)
{
    return group->right == VRRP_RIGHT_LOCK && group->granted_until != 0 && guard->now >= group->granted_until;
}

static void adverts_with_same_vrid(struct guard *guard, struct vip *vip, const struct arrival *arrival)
{
    const struct vrrp_address *from = &arrival->packet->source;
    struct family *family = adverts_listener(vip, arrival);
    struct vrrp_advert advert;
    enum vrrp_refusal refusal;

    if (family == NULL || adverts_lease_has_ended(guard, vip->group))
        return;
    group_check_lapse(guard, vip->group);
    if (adverts_is_credible(family, arrival) && !adverts_shares_address(family, &arrival->advert) &&
        adverts_evade(guard, vip, from))
        return;
    refusal = vrrp_check(&family->vrrp, arrival->packet, &advert);
    if (refusal == VRRP_ACCEPTED)
        adverts_hear(guard, family, arrival, &advert);
    else if (refusal != VRRP_OWN_PACKET)
        adverts_refuse(guard, family, from, refusal);
}

static void adverts_with_same_address(struct guard *guard, struct vip *vip, const struct arrival *arrival)
{
    const struct family *family;

    if (vip->state.vrid == arrival->advert.vrid || !adverts_may_change_vrid(vip) || family_all_master(vip))
        return;
    family = adverts_listener(vip, arrival);
    if (family != NULL && adverts_is_credible(family, arrival))
        vrid_change(guard, vip, arrival->advert.vrid);
}

void adverts_receive(struct guard *guard, const struct guard_event *event)
{
    enum { VRID_BYTE = 1 }; /* in every version, so that a malformed advert is counted for its VIP */
    const struct vrrp_received *packet = event->packet;
    struct arrival arrival = {.interface = event->interface, .packet = packet, .at = guard->now - event->age};

    if (packet->length <= VRID_BYTE || packet->bytes[VRID_BYTE] == 0)
        return;
    arrival.well_formed = vrrp_decode(packet, &arrival.advert) == VRRP_ACCEPTED;
    for (struct vip *vip = guard->by_vrid[packet->bytes[VRID_BYTE]], *next; vip != NULL; vip = next) {
        next = vip->same_vrid;
        adverts_with_same_vrid(guard, vip, &arrival);
    }
    for (unsigned i = 0; arrival.well_formed && i < arrival.advert.count && i < VRRP_ADDRESSES_MAX; i++) {
        const struct gate_address named = guard_address_from_vrrp(&arrival.advert.addresses[i]);
        const struct gate_address key = guard_address_key(&named, arrival.interface);
        const struct address *address = sorted_find(&guard->addresses, &key);

        if (address != NULL)
            adverts_with_same_address(guard, address->vip, &arrival);
    }
}

/* While a lock has a known holder, the lock servers announce every failover, and adverts decide nothing. */
void adverts_check(struct guard *guard)
{
    guard->calm = !guard->stirred;
    guard->stirred = false;
    for (size_t i = 0; i < guard->groups.count && guard->calm; i++) {
        const struct group *group = guard->groups.items[i];

        guard->calm =
            group->lock != NULL ? group->lock->owned || group->lock->taken : group_is_anycast(group);
    }
}

bool guard_adverts_can_wait(const struct guard *guard)
{
    return guard->calm && !guard->stirred;
}
