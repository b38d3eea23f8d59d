/* path_watch.h - while the group is incomplete or silent, looks for a path that drops large packets. */
#ifndef HF_HOLDFASTD_OBSERVE_PATH_WATCH_H
#define HF_HOLDFASTD_OBSERVE_PATH_WATCH_H

#include <qb/qbloop.h>

#include "daemon/holdfastd/corosync.h"
#include "daemon/node/node.h"

struct path_watch;

/* step gets the events NODE_TROUBLE. */
struct path_watch *path_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                  void *context);
void path_watch_set_nodes(struct path_watch *watch, const struct corosync_node *nodes, int count,
                          uint32_t self);
/* Call this once a second. */
void path_watch_tick(struct path_watch *watch, bool is_troubled);
void path_watch_free(struct path_watch *watch);

#endif
