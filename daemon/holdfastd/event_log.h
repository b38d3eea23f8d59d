/* event_log.h - this node's event log, for `holdfast history story`.
 *
 * Each line begins with the version of the replicated CIB.  All members agree on that version, so the logs of
 * several nodes can be merged without relying on their clocks:
 *
 *     GENERATION ADMIN_EPOCH EPOCH NUM_UPDATES MS-SINCE-1970 PRIORITY TEXT
 *
 * A typed record (proto/event_record.h) precedes each such line.
 *
 * A thread writes the log, and rotates between two files at EVENT_LOG_SIZE bytes.  A power cut may lose the
 * last lines. */
#ifndef HF_HOLDFASTD_EVENT_LOG_H
#define HF_HOLDFASTD_EVENT_LOG_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

#define EVENT_LOG_FILE "chronicle"
#define EVENT_LOG_OLD "chronicle.old"

enum { EVENT_LOG_SIZE = 1024 * 1024 };

struct event_log;

struct event_log *event_log_open(qb_loop_t *loop, const char *directory);
/* NULL is fine, here and below. */
void event_log_close(struct event_log *log);
/* Writes a NODE_LOG effect. */
void event_log_add(struct event_log *log, const struct node *node, const struct node_effect *effect);

#endif
