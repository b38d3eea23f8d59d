/* links.h - reads the state of corosync's links. The calls block while corosync hangs. */
#ifndef HF_HOLDFASTD_OBSERVE_LINKS_H
#define HF_HOLDFASTD_OBSERVE_LINKS_H

#include <stdint.h>

#include "daemon/holdfastd/corosync.h"
#include "lib/buf.h"

/* Appends a fact for each failed link to a peer that is reachable on another link. *statistics caches the
 * connection to corosync, and starts as 0. */
void link_states_read(uint64_t *statistics, const struct corosync_node *peers, size_t count,
                      struct hf_buf *facts);
void link_states_close(uint64_t *statistics);

#endif
