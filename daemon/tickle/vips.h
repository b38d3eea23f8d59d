/* vips.h - finds the addresses whose clients are to be reset, and whether this node owns them. */
#ifndef HF_TICKLE_VIPS_H
#define HF_TICKLE_VIPS_H

#include "daemon/tickle/lists.h"
#include "proto/guard/client.h"

/* Returns the ids of the VIPs with reset_clients=false, each between two spaces.  The caller frees them. */
char *vips_read_excluded(void);

/* Returns the addresses of all other VIPs.  The caller frees them. */
struct lists_address *vips_addresses(const struct guard_status *status, const char *excluded, size_t *count);

#endif
