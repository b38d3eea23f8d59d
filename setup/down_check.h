/* down_check.h - checks that a node is really down. An unreachable node may still be running and hold leases.
 */
#ifndef SETUP_DOWN_CHECK_H
#define SETUP_DOWN_CHECK_H

#include <stdbool.h>

#include "lib/error.h"

/* Returns HF_REFUSED, with a remedy, unless the node shut down cleanly, was fenced or was confirmed down by
 * an administrator. */
struct hf_error *down_check(const char *node) HF_MUST_CHECK;
/* Sets *id to the node's id in the CIB, or to NULL if there is no such node. The caller frees it. */
struct hf_error *down_find(const char *node, char **id) HF_MUST_CHECK;
/* Finds out whether requires=lease is set anywhere in the configuration. */
struct hf_error *down_find_leases(bool *found) HF_MUST_CHECK;

#endif
