/* notifications.h - reports changes of servers and services to the log, the notify commands, the cluster's
 * alerts and the configured node attribute. */
#ifndef HF_CHECKD_NOTIFICATIONS_H
#define HF_CHECKD_NOTIFICATIONS_H

#include <qb/qbloop.h>

#include "daemon/checkd/service/pool.h"

struct news;

struct news *news_new(qb_loop_t *loop);
/* Accepts NULL. */
void news_free(struct news *news);

/* Reports the changes since the last call.  service is the name of the resource's service, and `is' its entry
 * in the kernel's table.  ready means that this director knows the connections of the others. */
void news_tell(struct news *news, const char *resource, const char *service, struct pool *pool,
               const struct table_service *is, bool ready);
/* Call this when the statement of a service has changed. */
void news_change(struct news *news, const struct service *before, const struct service *after);
/* Call this when a service stops on this node. */
void news_end(struct news *news, const char *resource, const struct pool *pool);
/* Call this periodically to resend attributes that the cluster may have lost. */
void news_repeat(struct news *news);
/* Whether notify commands or reports to the cluster are still running. */
bool news_are_under_way(const struct news *news);

#endif
