/* timing.h - the settings of a node that determine how long a failover from it takes. */
#ifndef HF_STATUS_TIMING_H
#define HF_STATUS_TIMING_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

/* All times are in ms. */
struct status_timing {
    int64_t detection;  /* until corosync reports the loss of the node */
    int64_t lease;      /* 0 without lock servers */
    int64_t watchdog;   /* until the node's watchdog resets it; 0 if it would not */
    int64_t hold;       /* how long the lock servers hold its node lease; 0 if it makes no claim to one */
    int64_t short_hold; /* the same, if that time is too short for a claim */
    int64_t drain;
    bool has_watchdog; /* even if the cluster's options keep the node from arming it */
    bool drains;       /* guard.conf sets `drain' */
    bool is_published; /* false if these are the defaults */
};

/* Reads what the node has published in its <node_state>.  If it has published nothing, or state is NULL, the
 * defaults of corosync and guard.conf apply. */
struct status_timing status_timing_read(const xmlNode *state);

/* The time from the loss of the node until a resource may start elsewhere in a cluster without fencing, if
 * the node needs stop_ms to stop the resource.  See "The stop timeout" in doc/timeouts.md. */
int64_t status_timing_takeover(const struct status_timing *timing, int n_nodes, int64_t stop_ms);
/* The time from the loss of the node until the coordinator has waited for `drain', or 0 if that is not set.
 */
int64_t status_timing_drain(const struct status_timing *timing);
/* The time from the loss of the node until its watchdog must have reset it. */
int64_t status_timing_reset(const struct status_timing *timing, int n_nodes);
/* The hold time that the node lease would need with a watchdog that has this timeout. */
int64_t status_timing_watchdog_hold(const struct status_timing *timing, int64_t timeout_ms);
/* The same for stops that take this long, or 0 if the node's hold time does not depend on its stops. */
int64_t status_timing_stop_hold(const struct status_timing *timing, int64_t stop_ms);
/* The shortest timeout, in whole seconds, with which a watchdog outlasts a pause that corosync tolerates. */
int64_t status_timing_least_watchdog(const struct status_timing *timing);
/* Formats an estimate, such as "0.3 s" or "35 s".  The caller frees the result. */
char *status_timing_text(int64_t ms);

#endif
