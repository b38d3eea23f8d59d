/* bgp.c - the metric of a VIP's route, and whether the routing daemon can export it (proto/guard/bgp.h). */
#include "daemon/guard/private.h"
#include "proto/phrases.h"

static const struct {
    bool ineligible;
    const char *text;
} bgp_conditions[BGP_CONDITIONS] = {
    [BGP_READY] = {false, ""},
    [BGP_NO_DAEMON] = {true, WORDS_BGP_NO_DAEMON},
    [BGP_NO_ANSWER] = {true, WORDS_BGP_NO_ANSWER},
    [BGP_NO_SESSION4] = {true, WORDS_BGP_NO_SESSION " for IPv4"},
    [BGP_NO_SESSION6] = {true, WORDS_BGP_NO_SESSION " for IPv6"},
    [BGP_NOT_EXPORTED] = {false, WORDS_BGP_NOT_EXPORTED},
    [BGP_WRONG_MED] = {false, WORDS_BGP_WRONG_MED},
};

uint32_t bgp_route_metric(const struct guard *guard, const struct vip *vip)
{
    const struct lock *lock = vip->group->lock;

    if (!vip_uses_bgp(&vip->config))
        return BGP_METRIC_NONE;
    if (lock == NULL)
        return vip->group->withdrawn_until != 0 ? BGP_METRIC_WITHDRAWN : bgp_metric(0, 0);
    if (lock->token == 0)
        return BGP_METRIC_INHERITED; /* the gate is open from before a restart */
    return bgp_metric(lock->token, (guard->now - lock->acquired_at) / (1000 * MS));
}

const char *bgp_fault(const struct vip *vip)
{
    enum bgp_condition condition = vip->health.bgp;

    /* A daemon that hangs cannot withdraw the route, so the routers keep sending clients to this node. */
    if (vip->config.announce == VIP_ANNOUNCE_ANYCAST && condition == BGP_NO_ANSWER)
        return NULL;
    return vip_uses_bgp(&vip->config) && bgp_conditions[condition].ineligible ? bgp_conditions[condition].text
                                                                              : NULL;
}

const char *bgp_warning(const struct vip *vip)
{
    return vip_uses_bgp(&vip->config) && vip->state.state == VRRP_MASTER
               ? bgp_conditions[vip->health.bgp].text
               : "";
}

bool bgp_take_condition(struct guard *guard, struct vip *vip, int32_t condition)
{
    if (condition < 0 || condition >= BGP_CONDITIONS)
        return false;
    if ((int32_t)vip->health.bgp == condition)
        return true;
    vip->health.bgp = (enum bgp_condition)condition;
    if (condition != BGP_READY && !bgp_conditions[condition].ineligible)
        update_log(guard, LOG_WARNING, "VIP %s: %s", vip->config.id, bgp_conditions[condition].text);
    return true;
}
