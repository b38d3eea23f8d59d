/* sync.h - synchronizes connections between directors, so that they survive a failover.
 *
 * The kernel's master daemon runs on the director that has a service's address, and the backup daemon on the
 * others.  The roles change as soon as an address moves.  A newly started director is also sent the
 * connections that it missed (sync_bootstrap.h). */
#ifndef HF_CHECKD_KERNEL_SYNC_H
#define HF_CHECKD_KERNEL_SYNC_H

#include <qb/qbloop.h>

#include "daemon/checkd/service/service.h"
#include "daemon/checkd/kernel/sysctl.h"
#include "daemon/checkd/kernel/table.h"
#include "lib/buf.h"

struct sync;

/* ready() is called when sync_is_ready() changes.  settings and table (the kernel's) belong to the caller,
 * and must remain valid. */
struct hf_error *sync_new(qb_loop_t *loop, struct sysctls *settings, const struct table *table,
                          void (*ready)(void *context), void *context, struct sync **sync) HF_MUST_CHECK;
/* Leaves the kernel's daemons running.  Accepts NULL. */
void sync_free(struct sync *sync);

/* Fails with HF_REFUSED if the sync settings of the services conflict. */
struct hf_error *sync_check(const struct service *const *services, size_t count) HF_MUST_CHECK;
/* Sets the services.  Call it before adding them to the kernel's table.  With no services, the daemons
 * stop. */
void sync_serve(struct sync *sync, const struct service *const *services, size_t count);
/* Whether this director may be preferred to others: it knows the connections, or has stopped waiting for
 * them. */
bool sync_is_ready(const struct sync *sync);
/* Appends the status as XML. */
void sync_status(const struct sync *sync, struct hf_buf *out);

#endif
