/* keepalive.h - shows systemd that the main loop is running, so that it restarts a hung runner
 * (WatchdogSec=). */
#ifndef HF_RUNNER_KEEPALIVE_H
#define HF_RUNNER_KEEPALIVE_H

#include <qb/qbloop.h>

/* Does nothing unless systemd has asked for it. */
void runner_keepalive_start(qb_loop_t *loop);

#endif
