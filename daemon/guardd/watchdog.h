/* watchdog.h - /dev/watchdog, the device that resets this machine unless it is fed.
 *
 * daemon/guard/duty.c decides when to feed it.  Tests can use a FIFO or a file, since the ioctls are
 * optional. */
#ifndef GUARDD_WATCHDOG_H
#define GUARDD_WATCHDOG_H

#include "daemon/guard/guard.h"

struct watchdog;

/* path: the device, NULL for none. timeout_ms: what it is set to (whole seconds, rounded up).  Nothing is
 * opened yet.  Never NULL. */
struct watchdog *watchdog_new(const char *path, uint32_t timeout_ms);
/* Feeds the device, first opening and thereby arming it.  HF_FAILED if it is missing; the next call
 * retries. */
struct hf_error *watchdog_feed(struct watchdog *watchdog) HF_MUST_CHECK;
/* Whether a previous guard left the device running.  False if the kernel does not report this. */
bool watchdog_left_running(const struct watchdog *watchdog);
/* Stops it with the magic close, if it is open.  HF_FAILED if that may not have worked: then it runs on, and
 * the machine is reset if no guard comes back. */
struct hf_error *watchdog_stop(struct watchdog *watchdog) HF_MUST_CHECK;
/* Leaves an open device running. NULL is fine. */
void watchdog_free(struct watchdog *watchdog);

/* The device's current state.  It can be stopped only if the kernel confirms that (many use nowayout).  The
 * timeout is the requested one until the device is open, and the actual one afterwards. */
struct guard_device watchdog_device(const struct watchdog *watchdog);

#endif
