/* servers.h - another lock server takes the place of one that is gone, while the cluster serves.
 *
 * The nodes have their lock servers in GUARD_ARRANGED (daemon/node/servers.c), the same on all.  A lease is a
 * majority of them.  Two owners would need two majorities without a common server.  So one server changes at
 * a time, only once the old one grants nothing any more and all that it granted is over: until then a node
 * needs all the others, and afterwards any majority has one of those.  The new one begins without a record,
 * as after a lost disk, and is taught what the others know (doc/protocol.md). */
#ifndef SETUP_SERVERS_H
#define SETUP_SERVERS_H

#include <stdbool.h>

#include "lib/error.h"

/* Whether a lock server is neither a node nor the arbiter any more, and that node could take its place. */
bool servers_have_vacancy(const char *conf, const char *node);
/* Has it take that place; without a vacancy, gives all nodes the lock servers of this one. */
struct hf_error *servers_fill(const char *conf, const char *node) HF_MUST_CHECK;
/* The same server has another address. */
struct hf_error *servers_rename(const char *conf, const char *old, const char *new) HF_MUST_CHECK;
/* Has a node that is none yet take the place of one that has ended; nothing if none can, or that was no
 * server. */
struct hf_error *servers_succeed(const char *conf, const char *gone) HF_MUST_CHECK;
/* Another arbiter, or the first.  The old one (named, or NULL) may go on, and is asked by nobody any more.
 */
struct hf_error *servers_move_arbiter(const char *conf, const char *named, const char *new,
                                      const char *key) HF_MUST_CHECK;
/* A node that is alone needs no lease, and has nobody to hold one. */
struct hf_error *servers_forget(void) HF_MUST_CHECK;
/* What each node runs when it is asked, with the question on standard input: forgets what its lock server
 * knew, if it has that address; takes other lock servers. */
struct hf_error *servers_blank(void) HF_MUST_CHECK;
struct hf_error *servers_take(void) HF_MUST_CHECK;
struct hf_error *servers_take_arbiter(void) HF_MUST_CHECK;
/* The guard of this node reads anew what it goes by. */
struct hf_error *servers_restart_guard(void) HF_MUST_CHECK;
/* The lock server of this machine has nothing to do with the cluster any more. */
struct hf_error *servers_end(const char *cluster) HF_MUST_CHECK;

#endif
