/* vote_deputy.h - a thread that votes on a new membership if the main loop has not done so.
 *
 * During a membership change, corosync leaves requests to its configuration map unanswered until the quorum
 * device has voted.  If the main loop has just made such a request, each waits for the other until
 * quorum.device.sync_timeout ends.  The deputy has its own connection, and votes from the last brief. */
#ifndef HF_HOLDFASTD_VOTE_DEPUTY_H
#define HF_HOLDFASTD_VOTE_DEPUTY_H

#include <corosync/votequorum.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/holdfastd/corosync.h"

struct vote_brief {
    votequorum_ring_id_t ring; /* the main loop votes on this membership itself */
    uint32_t owners[COROSYNC_NODES_MAX];
    size_t n_owners;    /* a membership gets the vote if it has one of these owners of the lock */
    int64_t expires_ms; /* hf_boottime_ms(); after that, no membership gets the vote */
};

struct vote_deputy;

/* Returns NULL if corosync does not answer.  The device's name is not copied. */
struct vote_deputy *vote_deputy_start(const char *device);
/* After this returns, no vote from an earlier brief reaches corosync. */
void vote_deputy_brief(struct vote_deputy *deputy, const struct vote_brief *brief);
/* NULL is fine. */
void vote_deputy_stop(struct vote_deputy *deputy);

#endif
