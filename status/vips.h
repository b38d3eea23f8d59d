/* vips.h - the configured VIPs, with the state that each node's guard has published in the CIB. */
#ifndef HF_STATUS_VIPS_H
#define HF_STATUS_VIPS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/sched/status.h"
#include "lib/arena.h"

/* A text that the guard did not report is "". */
struct status_vip_node {
    const char *node;
    bool online;       /* otherwise the rest is out of date */
    bool guard_down;   /* the guard is stopped or hung, so the rest is its last report */
    bool is_deposed;   /* it last reported as master, but another node has had the lock since */
    const char *state; /* the VRRP state */
    const char *right; /* what decides ownership: "lock", "quorum" or "none" */
    const char *vrid, *interface, *fault;
    const char *fault_words; /* the fault, with the commands of tracked entries */
    const char *lowered;     /* in words, a tracked item with a weight that is down */
    const char *serves;      /* a master's first few addresses, separated by commas */
    bool master, has_right, contested;
    bool unfit;      /* the fault makes the node a worse owner, or none at all */
    bool ineligible; /* the node cannot be the owner */
    int64_t priority, term, overlap_ms, failover_ms, lease_ms;
};

struct status_vip {
    const char *id;
    const char *ip, *netmask;     /* the parameters, or NULL */
    const char *scripts, *checks; /* track_script and track_check, or NULL */
    const char *kept;             /* the addresses that it serves while changes are not applied, or NULL */
    const char *name;             /* for messages: the first address, or else the id */
    const char *announce;         /* the parameter, or its default */
    bool has_layer2, is_anycast;
    int64_t advert_ms; /* the time between VRRP adverts */
    const struct status_vip_node *nodes;
    int n_nodes;
    const struct status_vip_node
        *owner; /* the online node that answers for it (anycast: one of them), or NULL */
};

struct status_vips {
    struct status_vip *item;
    size_t count, capacity;
};

/* The caller frees the array `item`. Everything else belongs to the arena or the CIB. */
struct status_vips status_vips_read(struct hf_arena *arena, const xmlNode *cib,
                                    const struct status_model *model);
/* Whether a guard has last reported that it serves this deleted VIP, or that it would take it over. */
bool status_vip_may_linger(struct hf_arena *arena, const xmlNode *cib, const struct status_model *model,
                           const char *id);
/* These return NULL if there is no match, and accept a NULL vip. */
const struct status_vip *status_vips_find(const struct status_vips *vips, const char *id);
const struct status_vip_node *status_vip_on(const struct status_vip *vip, const char *node);
/* Whether another node's guard would take the address over by itself. */
bool status_vip_has_backup(const struct status_vip *vip);

#endif
