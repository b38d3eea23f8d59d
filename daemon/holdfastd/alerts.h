/* alerts.h - runs alert agents and sends mails in the background.
 *
 * NODE_ALERT effects wait in a bounded queue.  A few agents run at a time, as user hacluster, and are killed
 * when they time out.  Nothing waits for them. */
#ifndef HF_HOLDFASTD_ALERTS_H
#define HF_HOLDFASTD_ALERTS_H

#include <qb/qbloop.h>

#include "daemon/node/alert/alert.h"

struct alerter;

/* Whether this node is the coordinator, which sends the mails. */
typedef bool alerter_coordinates(void *context);

struct alerter *alerter_new(qb_loop_t *loop, alerter_coordinates *coordinates, void *context);
/* The name that mails have in their subject. */
void alerter_cluster(struct alerter *alerter, const char *name);
/* Takes what it needs from call, which stays the caller's. */
void alerter_call(struct alerter *alerter, struct alert_call *call);
/* Running agents are not killed.  NULL is fine. */
void alerter_free(struct alerter *alerter);

/* Formats a time like date(1), including %N, %3N or %06N for the fraction.  The caller frees the result. */
char *alerter_time(const char *format, int64_t seconds, unsigned microseconds);

#endif
