/* absent.h - waits for nodes that will miss a push, but whose guards could still take over a VIP. */
#ifndef HF_CLI_FILES_ABSENT_H
#define HF_CLI_FILES_ABSENT_H

#include "cli/files/push.h"

/* Returns when each lost node has rejoined, was fenced, or has had the time to stop its VIPs. After a wait,
 * reads push->peers again, so that a node that has rejoined takes part. */
struct hf_error *absent_nodes_await(struct push *push) HF_MUST_CHECK;

#endif
