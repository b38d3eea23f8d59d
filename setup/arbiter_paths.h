/* arbiter_paths.h - gives the arbiter several addresses on all nodes.
 *
 * Only guard.conf lists them all.  GUARD_ARRANGED names the arbiter by its first address, because nodes of
 * version 0.2.0 read that file, too. */
#ifndef SETUP_ARBITER_PATHS_H
#define SETUP_ARBITER_PATHS_H

#include "proto/conf/guard_conf.h"

/* Checks "HOST,HOST,..." from the command line, and returns it without blanks.  HF_USAGE if it is invalid. */
struct hf_error *arbiter_paths_read(const char *text, char **list) HF_MUST_CHECK;
/* Whether the list contains an address of the present arbiter. */
bool arbiter_paths_overlap(const char *list, const struct guard_config *guard);
/* Writes the list to guard.conf on all nodes, and restarts their guards one by one.  present is the address
 * by which the nodes know this arbiter.  It may be repeated after a failure. */
struct hf_error *arbiter_paths_give(const char *conf, const char *present, const char *list) HF_MUST_CHECK;
/* Each node runs this for arbiter_paths_give(), with "NODE LIST" on standard input. */
struct hf_error *arbiter_paths_take(void) HF_MUST_CHECK;

/* Returns the first valid host name in the list that has no address, or NULL. The caller frees the result. */
char *arbiter_paths_unresolved(const char *list);

#endif
