/* firewall.h - maintains the nftables table that nft_rules.h generates.
 *
 * Other programs also load and flush rules.  When the kernel reports a change, the table is restored if
 * necessary and the repair is recorded. */
#ifndef HF_CHECKD_KERNEL_FIREWALL_H
#define HF_CHECKD_KERNEL_FIREWALL_H

#include <qb/qbloop.h>

#include "daemon/checkd/kernel/repairs.h"

struct firewall;

/* memory is the path of a marker file that exists while the table does.  The caller owns repairs. */
struct firewall *firewall_new(qb_loop_t *loop, const char *memory, struct repairs *repairs);
/* Leaves the rules in place.  Accepts NULL. */
void firewall_free(struct firewall *firewall);
/* Replaces the table's contents, or removes the table if rules is "".  On failure, the old rules remain. */
struct hf_error *firewall_set(struct firewall *firewall, const char *rules) HF_MUST_CHECK;

#endif
