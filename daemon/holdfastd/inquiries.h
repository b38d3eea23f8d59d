/* inquiries.h - answers another node's questions about this machine (NODE_TELL) by running a program. */
#ifndef HF_HOLDFASTD_INQUIRIES_H
#define HF_HOLDFASTD_INQUIRIES_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"

struct asked;

/* step gets a NODE_TOLD for each question, "" if it is not known here. */
struct asked *asked_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                        void *context);
/* NULL is fine. */
void asked_free(struct asked *asked);
void asked_perform(struct asked *asked, const struct node_effect *effect);

#endif
