/* corosync_probe.h - finds out whether corosync answers, without blocking the main loop.
 *
 * Connecting to a hung corosync blocks, so a thread does it. */
#ifndef HOLDFASTD_COROSYNC_PROBE_H
#define HOLDFASTD_COROSYNC_PROBE_H

#include <qb/qbloop.h>
#include <stdbool.h>

struct corosync_prober;

/* accepted is false if corosync does not run, or has refused the connection. */
typedef void corosync_probe_handler(void *context, bool accepted);

struct corosync_prober *corosync_prober_new(qb_loop_t *loop, void *context);
/* This may shut down all connections to corosync, in order to end the thread. */
void corosync_prober_free(struct corosync_prober *prober);
/* The loop calls done when the attempt has ended, which it does not while corosync hangs. */
void corosync_probe(struct corosync_prober *prober, corosync_probe_handler *done);
/* Like corosync_probe(), but keeps the connection for the next call.  A new one costs corosync milliseconds.
 */
void corosync_probe_again(struct corosync_prober *prober, corosync_probe_handler *done);
/* Whether a probe has been waiting for longer than a working corosync needs. */
bool corosync_prober_is_stuck(const struct corosync_prober *prober);

#endif
