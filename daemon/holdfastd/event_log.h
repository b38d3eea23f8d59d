/* event_log.h - this node's event log, for `holdfast history story`.
 *
 * Each line begins with the version of the replicated CIB.  All members agree on that version, so the logs of
 * several nodes can be merged without relying on their clocks:
 *
 *     GENERATION ADMIN_EPOCH EPOCH NUM_UPDATES MS-SINCE-1970 PRIORITY TEXT
 *
 * A thread writes the log, and rotates between two files at CHRONICLE_SIZE bytes.  A power cut may lose the
 * last lines. */
#ifndef HF_HOLDFASTD_EVENT_LOG_H
#define HF_HOLDFASTD_EVENT_LOG_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

#define CHRONICLE_FILE "chronicle"
#define CHRONICLE_OLD "chronicle.old"

enum { CHRONICLE_SIZE = 1024 * 1024 };

struct chronicle;

struct chronicle *chronicle_open(qb_loop_t *loop, const char *directory);
/* NULL is fine, here and below. */
void chronicle_close(struct chronicle *chronicle);
void chronicle_add(struct chronicle *chronicle, const struct node *node, int priority, const char *text);

#endif
