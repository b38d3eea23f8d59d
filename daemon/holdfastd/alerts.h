/* alerts.h - runs alert agents and the programs of built-in alerts in the background.
 *
 * NODE_ALERT effects wait in a bounded queue.  A few agents run at a time, as user hacluster, and are killed
 * when they time out.  Nothing waits for them. */
#ifndef HF_HOLDFASTD_ALERTS_H
#define HF_HOLDFASTD_ALERTS_H

#include <qb/qbloop.h>

#include "daemon/node/alert/alert.h"
#include "daemon/node/node.h"

struct alerter;

/* step gets the NODE_ALERTED events, but never during alerter_call(). */
struct alerter *alerter_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                            void *context);
/* Takes what it needs from call, which stays the caller's. */
void alerter_call(struct alerter *alerter, struct alert_call *call);
/* Running agents are not killed.  NULL is fine. */
void alerter_free(struct alerter *alerter);

/* Formats a time like date(1), including %N, %3N or %06N for the fraction.  The caller frees the result. */
char *alerter_time(const char *format, int64_t seconds, unsigned microseconds);

#endif
