/* bgp.h - the interface between the guard and the node's routing daemon, for VIPs with announce=bgp.
 *
 * While an address is on this node, BGP_TABLE has a host route to it.  The routing daemon exports that route
 * with its metric as the MED.  The metric falls as the lock's term rises, so routers prefer a new owner's
 * route to one that a dead owner has left behind.
 *
 * Terms have 62 bits, so the metric starts again from the top every BGP_METRIC_TERMS terms.  The first owner
 * after that point would lose against its predecessor's route.  In the last BGP_LAST_TERMS terms of a round,
 * an owner therefore changes to the worst metric once its predecessor's route must have expired. */
#ifndef HF_PROTO_GUARD_BGP_H
#define HF_PROTO_GUARD_BGP_H

#include "proto/guard/vip.h"

enum {
    BGP_TABLE = 179,
    BGP_METRIC_TERMS = 2000000000, /* below 2^31, for routers that compare signed numbers */
    BGP_LAST_TERMS = 2000000,      /* more than the term jumps when a node serves alone */
    BGP_SETTLE_S = 600,            /* longer than the usual hold times and graceful restarts */
};

/* Special metrics. */
enum {
    BGP_METRIC_NONE = 0, /* the address is not exported */
    BGP_METRIC_WORST = BGP_METRIC_TERMS + 1,
    BGP_METRIC_WITHDRAWN, /* the address stays, with this metric, but it has no route */
    BGP_METRIC_INHERITED, /* the metric that the previous guard chose stays */
};

/* The metric of an owner that has held the lock with this token for so many seconds. */
static inline uint32_t bgp_metric(uint64_t token, int64_t held_s)
{
    uint32_t metric = (uint32_t)(BGP_METRIC_TERMS - token % BGP_METRIC_TERMS);

    return metric <= BGP_LAST_TERMS && held_s >= BGP_SETTLE_S ? BGP_METRIC_WORST : metric;
}

static inline bool vip_uses_bgp(const struct vip_config *vip)
{
    return vip->announce == VIP_ANNOUNCE_BGP || vip->announce == VIP_ANNOUNCE_ANYCAST;
}

/* The BGP watcher reports a VIP's condition in a VIP_TRACK order with this name, as the amount. */
#define BGP_TRACK "bgp/condition"

/* The numbers are part of the protocol. */
enum bgp_condition {
    BGP_READY,
    /* These make the node ineligible. */
    BGP_NO_DAEMON,
    BGP_NO_ANSWER,
    BGP_NO_SESSION4,
    BGP_NO_SESSION6,
    /* These are warnings about the owner. */
    BGP_NOT_EXPORTED,
    BGP_WRONG_MED,
    BGP_CONDITIONS,
};

#endif
