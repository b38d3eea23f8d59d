/* hashing.c - see hashing.h.
 *
 * The fallback tries as many random slots as the table has, not every slot.  It is therefore reliable only
 * while enough slots belong to working servers.  The ratios below keep the chance of a refusal under 1e-8. */
#include "daemon/checkd/service/hashing.h"

#include <linux/ip_vs.h>
#include <string.h>

enum {
    SH_SLOTS = 256, /* given out in turn: as many as its weight to each server, and one for weight 0 */
    SH_RATIO = 12,  /* idle slots for each working one */
    MH_RATIO = 200, /* mh has 4093 slots, shared by the last weight other than 0 of each server */
    MH_FALLBACK = IP_VS_SVC_F_SCHED1,
    WEIGHT_MOST = 65535,
};

/* This ends the connections of those servers. */
static void remove_idle(struct table_service *wanted)
{
    size_t kept = 0;

    for (size_t i = 0; i < wanted->count; i++)
        if (wanted->servers[i].weight > 0)
            wanted->servers[kept++] = wanted->servers[i];
    wanted->count = kept;
}

void hashing_adjust(struct table_service *wanted, uint32_t heaviest, const struct endpoint *sorry)
{
    bool sh = strcmp(wanted->scheduler, "sh") == 0, mh = strcmp(wanted->scheduler, "mh") == 0;
    uint64_t idle = 0, working = 0, needed;

    if (!sh && !mh && strcmp(wanted->scheduler, "dh") != 0)
        return;
    wanted->flags |= sh ? IP_VS_SVC_F_SCHED_SH_FALLBACK : mh ? MH_FALLBACK : 0;
    for (size_t i = 0; i < wanted->count; i++) {
        idle += wanted->servers[i].weight == 0;
        working += wanted->servers[i].weight;
    }
    if (idle == 0 || working == 0) /* without a working server, removing the others helps no client */
        return;
    needed = sh ? (idle + SH_RATIO - 1) / SH_RATIO : (idle * heaviest + MH_RATIO - 1) / MH_RATIO;
    if ((!sh && !mh) || (sh && idle > SH_SLOTS - SH_SLOTS / SH_RATIO)) { /* dh has no fallback */
        remove_idle(wanted);
    } else if (working < needed) {
        /* The sorry server is the only one with a weight, so raising it changes no client's server. */
        if (sorry != NULL && needed <= WEIGHT_MOST)
            table_get_server(wanted, sorry)->weight = (uint32_t)needed;
        else
            remove_idle(wanted);
    }
}
