/* check_watch.h - runs `holdfast-checkd watch' with the node's list of checks, and passes on its verdicts. */
#ifndef HF_HOLDFASTD_CHECK_WATCH_H
#define HF_HOLDFASTD_CHECK_WATCH_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct check_watch;

struct check_watch *check_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                    void *context);
/* Call this after each step.  It restarts the program if the list has changed. */
void check_watch_update(struct check_watch *watch, struct node_list checks);
/* NULL is fine. */
void check_watch_free(struct check_watch *watch);

#endif
