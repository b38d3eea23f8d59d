/* leave.h - removes a node permanently while the other nodes keep serving.
 *
 * The node asks the others to remove it, shuts down cleanly, which moves its services, and sets its files
 * aside. One other node waits until it is gone, replaces its lock server, and removes it from corosync.conf
 * and the CIB. Every step is idempotent, so `holdfast leave NODE' on another node completes an interrupted
 * removal. */
#ifndef SETUP_LEAVE_H
#define SETUP_LEAVE_H

#include <stdbool.h>

#include "lib/error.h"

/* Runs on the leaving node. With force, it leaves even if the others depend on it, or if it is the last node
 * and its services will stop. */
struct hf_error *leave_cluster(bool force) HF_MUST_CHECK;
/* Runs on each node, with the leaving node's name on standard input. */
struct hf_error *leave_take(void) HF_MUST_CHECK;
/* Runs on each node when `node' is about to stop. The first other reachable node runs holdfast-join with this
 * option and request. */
struct hf_error *leave_choose(const char *node, const char *option, const char *question) HF_MUST_CHECK;
/* Waits until the node is no longer reachable. */
struct hf_error *leave_await(const char *node) HF_MUST_CHECK;
/* Runs on the chosen node, which waits for the shutdown and removes the node. */
struct hf_error *leave_forget(const char *node) HF_MUST_CHECK;
/* Removes a node that is down. Runs on another node. */
struct hf_error *leave_for(const char *node, bool force) HF_MUST_CHECK;

#endif
