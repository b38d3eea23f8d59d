/* hashing.h - keeping the schedulers sh, mh and dh from refusing clients.
 *
 * Other schedulers skip a server of weight 0.  These three hash a client to a slot of a table in which such a
 * server keeps its slots, and refuse the client unless a fallback flag makes them try other slots.  Pure. */
#ifndef HF_CHECKD_SERVICE_HASHING_H
#define HF_CHECKD_SERVICE_HASHING_H

#include "daemon/checkd/kernel/table.h"

/* Changes a planned service so that every client finds a server, if any has a weight.  heaviest is the
 * highest weight that a server may have had before.  sorry is the sorry server while it is in use, otherwise
 * NULL. */
void hashing_adjust(struct table_service *wanted, uint32_t heaviest, const struct endpoint *sorry);

#endif
