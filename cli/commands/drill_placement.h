/* drill_placement.h - returns a VIP to its node after `holdfast drill', and verifies that all resources are
 * back. */
#ifndef HF_CLI_COMMANDS_DRILL_PLACEMENT_H
#define HF_CLI_COMMANDS_DRILL_PLACEMENT_H

#include "cli/session/session.h"
#include "status/report.h"

/* Moves the VIP to its owner in `before' if necessary, and restores the manual placements that it had there.
 */
struct hf_error *drill_restore_placement(struct session *session, const struct status_report *before,
                                         const struct status_vip *vip, int64_t wait_ms) HF_MUST_CHECK;
/* Returns HF_FAILED if a resource no longer has its role on its node. */
struct hf_error *drill_compare_placement(const struct status_report *before,
                                         const struct status_report *after) HF_MUST_CHECK;

#endif
