/* unit_watch.h - runs `holdfast-units watch' with the node's list of units, and passes on what it reports. */
#ifndef HF_HOLDFASTD_UNIT_WATCH_H
#define HF_HOLDFASTD_UNIT_WATCH_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct unit_watch;

struct unit_watch *unit_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                  void *context);
/* Call this after each step.  It restarts the program if the list has changed. */
void unit_watch_update(struct unit_watch *watch, struct node_list units);
/* NULL is fine. */
void unit_watch_free(struct unit_watch *watch);

#endif
