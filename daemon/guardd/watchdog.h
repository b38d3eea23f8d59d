/* watchdog.h - /dev/watchdog: the hardware that resets this machine when nobody feeds it.
 *
 * When it is fed is decided in daemon/guard/duty.c.
 * The device is a path that takes bytes: a FIFO or file does for tests, without the ioctls. */
#ifndef GUARDD_WATCHDOG_H
#define GUARDD_WATCHDOG_H

#include "daemon/guard/guard.h"

struct watchdog;

/* path: the device, NULL for none. timeout_ms: what it is set to (whole seconds, rounded up).  Nothing is
 * opened yet.  Never NULL. */
struct watchdog *watchdog_new(const char *path, uint32_t timeout_ms);
/* Feeds it, and opens (thereby starts) it before.  HF_FAILED if there is no such device; it is tried again
 * with the next call. */
struct hf_error *watchdog_feed(struct watchdog *watchdog) HF_MUST_CHECK;
/* Whether the device runs already, though not by this process: a guard before left it running. False if the
 * kernel does not say. */
bool watchdog_left_running(const struct watchdog *watchdog);
/* Stops it with the magic close, if it is open.  HF_FAILED if that may not have worked: then it runs on, and
 * the machine is reset if no guard comes back. */
struct hf_error *watchdog_stop(struct watchdog *watchdog) HF_MUST_CHECK;
/* Leaves an open device running. NULL is fine. */
void watchdog_free(struct watchdog *watchdog);

/* As it is now.  One that runs can be stopped only if the kernel says so (many are built with nowayout).  The
 * timeout is the device's own once it is open, and what was asked for before. */
struct guard_device watchdog_device(const struct watchdog *watchdog);

#endif
