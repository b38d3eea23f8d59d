/* copies.h - holdfastd's connection to holdfast-copy (daemon/copy), which stores the configuration on the
 * lock servers.
 *
 * Shell.  The program is started with the daemon if guard.conf exists, and otherwise when the copy is
 * opened. */
#ifndef HF_COPIES_H
#define HF_COPIES_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct copies;

/* step receives the events for the node. */
struct copies *copies_start(qb_loop_t *loop, const struct cib_schema *schema, const char *guard_config,
                            void (*step)(void *context, struct node_event *event), void *context);
/* NULL is fine. */
void copies_stop(struct copies *copies);
/* NODE_COPY_OPEN, NODE_COPY_PUT and NODE_COPY_CLOSE. */
void copies_perform(struct copies *copies, const struct node_effect *effect);

#endif
