/* shutdown_request.h - answers corosync's request to shut down (corosync-cfgtool -H).
 *
 * A node without corosync is cut off, and its resources may be started elsewhere.  The request is therefore
 * refused while resources run here.  corosync can still be stopped by force, or by systemd, which stops
 * holdfastd first. */
#ifndef HF_HOLDFASTD_SHUTDOWN_REQUEST_H
#define HF_HOLDFASTD_SHUTDOWN_REQUEST_H

#include <qb/qbloop.h>
#include <stdbool.h>

struct shutdown_request;

/* busy tells whether any resource may be running here.  A process can have only one instance. */
struct shutdown_request *shutdown_request_open(qb_loop_t *loop, bool (*busy)(void *context), void *context);
/* Call when corosync is available.  Does nothing if already attached. */
void shutdown_request_attach(struct shutdown_request *consent);
/* NULL is fine. */
void shutdown_request_close(struct shutdown_request *consent);

#endif
