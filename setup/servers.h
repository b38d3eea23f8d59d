/* servers.h - replaces a lost lock server while the cluster keeps serving.
 *
 * All nodes list the same lock servers in GUARD_ARRANGED (daemon/node/quorum/lock_servers.c). A lease needs a
 * majority of them, so split-brain would need two majorities with no server in common. To prevent that, only
 * one server changes at a time, and only after the old one has stopped granting and its leases have expired.
 * Until then a node depends on the unchanged servers, and afterwards every majority includes one of them. The
 * new server starts without records, as after a disk loss, and learns the state of the others
 * (doc/internals/protocol.md). */
#ifndef SETUP_SERVERS_H
#define SETUP_SERVERS_H

#include <stdbool.h>

#include "lib/error.h"

/* Whether a lock server is neither a node nor the arbiter any more, and that node could take its place. */
bool servers_have_vacancy(const char *conf, const char *node);
/* Puts the node in the vacant slot. Without a vacancy, copies this node's server list to all nodes. */
struct hf_error *servers_fill(const char *conf, const char *node) HF_MUST_CHECK;
/* Changes the address of an existing server. */
struct hf_error *servers_rename(const char *conf, const char *old, const char *new) HF_MUST_CHECK;
/* Replaces the server of the node `gone' with a node that is not yet a server. Does nothing if there is no
 * candidate, or if `gone' was not a server. */
struct hf_error *servers_succeed(const char *conf, const char *gone) HF_MUST_CHECK;
/* Replaces the arbiter, or adds the first one. The old arbiter (named, or NULL) may keep running, but is no
 * longer used. */
struct hf_error *servers_move_arbiter(const char *conf, const char *named, const char *new,
                                      const char *key) HF_MUST_CHECK;
/* Removes the lock servers when one node is left, because a single node needs no lease. */
struct hf_error *servers_forget(void) HF_MUST_CHECK;
/* Each node runs these with the request on standard input. The first resets the lock server at the given
 * address. The others install a server list and an arbiter. */
struct hf_error *servers_blank(void) HF_MUST_CHECK;
struct hf_error *servers_take(void) HF_MUST_CHECK;
struct hf_error *servers_take_arbiter(void) HF_MUST_CHECK;
/* Restarts the local guard, so that it rereads its configuration. */
struct hf_error *servers_restart_guard(void) HF_MUST_CHECK;
/* Stops the local lock server from serving the cluster that has this key. */
struct hf_error *servers_end(const char *key_file) HF_MUST_CHECK;

/* Waits until this node's guard uses lock servers and reaches all of them. Gives up silently after 30 s,
 * because `holdfast status' reports a missing server. */
void servers_await_leases(void);
/* Whether this node's guard reaches enough lock servers to hold a lock, or has none. */
bool servers_have_majority(void);

#endif
