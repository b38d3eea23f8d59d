/* alerts.h - the node's alerts: runs of alert agents, and mails and webhooks about the cluster's health. */
#ifndef HF_NODE_ALERT_ALERTS_H
#define HF_NODE_ALERT_ALERTS_H

#include "daemon/node/base/base.h"

struct alerts *alerts_new(const struct node_config *config);
void alerts_free(struct alerts *alerts);

/* A change or status update was applied to the CIB. */
void alerts_applied(struct node *node, const struct cib_update *update);
/* The same for an update that only records operations. */
void alerts_results(struct node *node, const struct cib_update *update);
/* The CIB is that of the group. */
void alerts_in_sync(struct node *node);
/* The next moves belong to `holdfast drill'. */
void alerts_note_drill(struct node *node);
/* Ends every step. It also handles NODE_REPORTED and NODE_ALERTED. */
void alerts_settle(struct node *node, const struct node_event *event);
int64_t alerts_deadline(const struct node *node);
/* Whether the members have failed to agree for several seconds, so that this node's CIB is out of date. */
bool alerts_group_is_stalled(const struct node *node);

/* Sends a test through one alert, or through all if id is NULL, and replies when all results are known. */
void alerts_test(struct node *node, uint64_t client, const char *id);

#endif
