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
/* Keeps a mark beside the file of orders, for a device whose state sysfs does not show.  The mark tells the
 * next guard that the device may be armed. */
void watchdog_use_mark(struct watchdog *watchdog, const char *orders);
/* Uses the device that the previous guard left armed instead of the configured one, or instead of none, because
 * the other nodes rely on it.  A configured device takes its place once it has been stopped. */
void watchdog_inherit(struct watchdog *watchdog, const char *orders);
/* Feeds the device, first opening and thereby arming it.  HF_FAILED if it is missing, or would not outlive
 * the guard; the next call retries. */
struct hf_error *watchdog_feed(struct watchdog *watchdog) HF_MUST_CHECK;
/* Notes that the guard has stopped feeding on purpose.  Until the next feeding, neither the exit of this guard
 * nor the start of the next one restarts the full timeout. */
void watchdog_starve(struct watchdog *watchdog);
/* Takes over a device that a previous guard left running.  record: the file in which guards note the time of a
 * pending reset.  needed: whether that guard's orders require the watchdog.  reset_by: when the node lease
 * requires a reset at the latest (CLOCK_BOOTTIME, ms).  True if the previous guard had stopped feeding it. */
bool watchdog_take_over(struct watchdog *watchdog, const char *record, bool needed, int64_t reset_by);
/* Undoes the feeding that the death of the previous guard has caused, if that would make a reset late.  It needs
 * no configuration, and leaves the device closed.  record and reset_by are as above. */
void watchdog_keep_deadline(const char *orders, const char *record, int64_t reset_by);
/* Stops it with the magic close, if it is open.  HF_FAILED if that may not have worked: then it runs on, and
 * the machine is reset if no guard comes back. */
struct hf_error *watchdog_stop(struct watchdog *watchdog) HF_MUST_CHECK;
/* Leaves an open device running. NULL is fine. */
void watchdog_free(struct watchdog *watchdog);

/* The device's current state.  It can be stopped only if the kernel confirms that (many use nowayout).  The
 * timeout is the requested one until the device is open, and the actual one afterwards. */
struct guard_device watchdog_device(const struct watchdog *watchdog);

#endif
