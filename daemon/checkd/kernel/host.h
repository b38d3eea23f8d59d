/* host.h - what services need in addition to the IPVS table: sysctls, timeouts, nftables rules and connection
 * synchronization.  All of it is undone when the last service is removed. */
#ifndef HF_CHECKD_KERNEL_HOST_H
#define HF_CHECKD_KERNEL_HOST_H

#include <qb/qbloop.h>

#include "daemon/checkd/kernel/repairs.h"
#include "daemon/checkd/service/service.h"
#include "lib/buf.h"

struct host;

/* ready() is called when host_is_ready() changes.  The original settings are saved in folder.  table (the
 * kernel's) and repairs belong to the caller, and must remain valid. */
struct host_spec {
    const char *folder;
    const struct table *table;
    struct repairs *repairs;
    void (*ready)(void *context);
    void *context;
};

struct hf_error *host_new(qb_loop_t *loop, const struct host_spec *spec, struct host **host) HF_MUST_CHECK;
/* Leaves the kernel's settings unchanged.  Accepts NULL. */
void host_free(struct host *host);

/* Prepares the machine for a new set of services.  Call it before adding them to the kernel's table.
 * HF_REFUSED means that the machine cannot support them, and that nothing has changed. */
struct hf_error *host_serve(struct host *host, const struct service *const *services,
                            size_t count) HF_MUST_CHECK;
/* Undoes external changes. */
void host_compare(struct host *host);
/* Whether this director may be preferred to others; see sync_is_ready(). */
bool host_is_ready(const struct host *host);
/* Appends the status as XML. */
void host_status(const struct host *host, struct hf_buf *out);

#endif
