/* inquiries.h - answers another node's questions about this machine (NODE_TELL) by running a program. */
#ifndef HF_HOLDFASTD_INQUIRIES_H
#define HF_HOLDFASTD_INQUIRIES_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct inquiries;

/* step gets a NODE_TOLD for each question, "" if it is not known here. */
struct inquiries *inquiries_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                void *context);
/* NULL is fine. */
void inquiries_close(struct inquiries *asked);
void inquiries_perform(struct inquiries *asked, const struct node_effect *effect);

#endif
