/* vrid.c - indexes VIPs by virtual router id, and chooses an id if none is configured. */
#include "daemon/guard/private.h"

#include "lib/fnv.h"

enum { VRIDS = 255, VRID_STRIDE = 101 /* coprime, so a sequence visits every VRID */ };

/* A VIP's sequence of VRIDs is the same on all nodes and in all releases: FNV-1a of CLUSTER/ID. */
static uint8_t vrid_of_sequence(const char *cluster, const char *id, unsigned attempt)
{
    const char *texts[] = {cluster, "/", id};
    uint32_t hash = HF_FNV32_START;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(texts); i++)
        hash = hf_fnv32_text(hash, texts[i]);
    return (uint8_t)(1 + (hash + attempt * VRID_STRIDE) % VRIDS);
}

const struct vip *vrid_user(const struct guard *guard, const struct vip_config *config, uint8_t vrid)
{
    for (const struct vip *vip = guard->by_vrid[vrid]; vip != NULL; vip = vip->same_vrid)
        if (strcmp(vip->config.id, config->id) != 0 &&
            strcmp(vip_advert_interface(&vip->config), vip_advert_interface(config)) == 0)
            return vip;
    return NULL;
}

/* Two rounds, since the sum may wrap around in one. */
uint8_t vrid_choose(const struct guard *guard, struct vip *vip)
{
    for (unsigned i = 0; i < 2 * VRIDS; i++) {
        uint8_t vrid = vrid_of_sequence(guard->settings.cluster, vip->config.id, vip->vrid_attempts++);

        if (vrid != vip->state.vrid && vrid_user(guard, &vip->config, vrid) == NULL)
            return vrid;
    }
    return vip->state.vrid;
}

void vrid_enter(struct guard *guard, struct vip *vip)
{
    vip->same_vrid = guard->by_vrid[vip->state.vrid];
    guard->by_vrid[vip->state.vrid] = vip;
}

void vrid_leave(struct guard *guard, struct vip *vip)
{
    struct vip **link = &guard->by_vrid[vip->state.vrid];

    while (*link != vip)
        link = &(*link)->same_vrid;
    *link = vip->same_vrid;
}

void vrid_change(struct guard *guard, struct vip *vip, uint8_t vrid)
{
    if (vrid != 0)
        update_log(guard, LOG_NOTICE, "VIP %s: uses VRID %u now", vip->config.id, vrid);
    vrid_leave(guard, vip);
    vip->state.vrid = vrid;
    vrid_enter(guard, vip);
    for (unsigned i = 0; i < vip->family_count; i++) {
        vip->families[i].vrrp.config.vrid = vrid;
        vip->families[i].vrrp.config.silent = family_is_silent(&vip->families[i]);
    }
    vip->warning[0] = '\0';
    agenda_touch_vip(guard, vip);
}
