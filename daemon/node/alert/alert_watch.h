/* alert_watch.h - detects alert events in the updates applied to the CIB. */
#ifndef HF_NODE_ALERT_ALERT_WATCH_H
#define HF_NODE_ALERT_ALERT_WATCH_H

#include "daemon/node/base/base.h"

/* A change or status update was applied to the CIB. */
void alerts_applied(struct node *node, const struct cib_update *update);
/* The same for an update that only records operations. */
void alerts_results(struct node *node, const struct cib_update *update);
/* The CIB is that of the group. */
void alerts_in_sync(struct node *node);
struct alerts *alerts_new(void);
void alerts_free(struct alerts *alerts);

#endif
