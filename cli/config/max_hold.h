/* max_hold.h - warns of timeouts that the lock servers' max-hold is too short for.
 *
 * The guard reports a short max-hold only while its node runs a resource, so the local setting stands in for
 * those of all lock servers. */
#ifndef HF_CLI_CONFIG_MAX_HOLD_H
#define HF_CLI_CONFIG_MAX_HOLD_H

#include <libxml/tree.h>
#include <stdint.h>

/* Returns the time that the slowest exclusive resource or group of a <configuration> may take to stop.  Order
 * constraints are not counted, so the node may need longer. */
int64_t max_hold_longest_stop(const xmlNode *configuration);

/* These print a warning on standard error if a node of the live <cib> could not use the node lease. */
void max_hold_warn_of_stop(const xmlNode *cib, int64_t stop_ms);
void max_hold_warn_of_watchdog(const xmlNode *cib, int64_t timeout_ms);

#endif
