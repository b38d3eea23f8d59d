/* advert_senders.c - decides which VIPs send adverts.
 *
 * Under a lock, the lock servers determine the MASTER, so adverts are optional.  If a guard has more than a
 * few VIPs, one VIP advertises for each sync group.  The others are silent: they have no VRID, and learn
 * about their master from the lock.  A VIP without layer 2 is always silent. */
#include "daemon/guard/private.h"

bool advert_senders_is_needed(const struct guard *guard, const struct vip_config *config)
{
    if (!vip_has_layer2(config))
        return false;
    return group_right_for(guard, config) != VRRP_RIGHT_LOCK || config->vrid != 0 ||
           (config->flags & VIP_VMAC);
}

static void voice_set(struct guard *guard, struct vip *vip, bool speaks)
{
    if (speaks != vip_is_silent(vip))
        return;
    vip->vrid_attempts = 0;
    vrid_change(guard, vip, speaks ? vrid_choose(guard, vip) : 0);
}

/* Proceeds in id order, so that all nodes choose the same VIPs. */
void advert_senders_assign(struct guard *guard)
{
    const struct group *voiced[VIPS_FEW];
    size_t count = 0;

    for (size_t i = 0; i < guard->vips.count; i++) {
        struct vip *vip = guard->vips.items[i];
        bool for_group = vip->group->vips->next != NULL && count < VIPS_FEW;

        if (!vip_has_layer2(&vip->config))
            continue;
        for (size_t k = 0; k < count; k++)
            for_group = for_group && voiced[k] != vip->group;
        if (for_group)
            voiced[count++] = vip->group;
        if (!advert_senders_is_needed(guard, &vip->config))
            voice_set(guard, vip, for_group || guard->vips.count <= VIPS_FEW);
    }
}

/* A VIP that expects adverts may have a silent master, on a node with more VIPs.  It accepts the lock as
 * proof of a master once the lease must have been renewed. */
void advert_senders_follow_lock(struct guard *guard, struct group *group)
{
    bool renewed;

    if (group->lock == NULL || !group->lock->taken)
        return;
    renewed = guard->now - group->lock->taken_at > 2 * MS * guard->settings.lease.lease_ms;
    for (struct vip *vip = group->vips; vip != NULL; vip = vip->next) {
        bool heard = vip_is_mute(vip) || (renewed && vip->config.vrid == 0);

        health_credit_holder(guard, vip);
        if (heard && (vip->role != ROLE_PROMOTED || !answers_overtaken(guard, vip)))
            role_step(guard, vip, ROLE_ON_MASTER_HEARD);
    }
}
