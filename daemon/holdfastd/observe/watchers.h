/* watchers.h - finds the VIPs whose watcher of tracked items has died or hangs. It never blocks. */
#ifndef HF_HOLDFASTD_OBSERVE_WATCHERS_H
#define HF_HOLDFASTD_OBSERVE_WATCHERS_H

#include "daemon/node/node.h"

/* Sends a NODE_UNWATCHED event for each of them. */
void watchers_probe(void (*step)(void *context, struct node_event *event), void *context);

#endif
