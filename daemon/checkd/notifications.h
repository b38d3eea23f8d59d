/* notifications.h - reports changes of servers and services to the log, the notify commands, the cluster's
 * alerts and the configured node attribute. */
#ifndef HF_CHECKD_NOTIFICATIONS_H
#define HF_CHECKD_NOTIFICATIONS_H

#include <qb/qbloop.h>

#include "daemon/checkd/service/pool.h"

struct notifications;

struct notifications *notifications_new(qb_loop_t *loop);
/* Accepts NULL. */
void notifications_free(struct notifications *news);

/* Reports the changes since the last call.  service is the name of the resource's service, and `is' its entry
 * in the kernel's table.  ready means that this director knows the connections of the others. */
void notifications_tell(struct notifications *news, const char *resource, const char *service,
                        struct pool *pool, const struct table_service *is, bool ready);
/* Call this when the statement of a service has changed. */
void notifications_change(struct notifications *news, const struct service *before,
                          const struct service *after);
/* Call this when a service stops on this node. */
void notifications_end(struct notifications *news, const char *resource, const struct pool *pool);
/* Call this periodically to resend attributes that the cluster may have lost. */
void notifications_repeat(struct notifications *news);
/* Whether notify commands or reports to the cluster are still running. */
bool notifications_are_under_way(const struct notifications *news);

#endif
