/* watchdog_release.h - stops an armed watchdog that the guard has given up.
 *
 * The other nodes rely on the watchdog until this node has withdrawn its claim in the CIB, and until the lock
 * servers hold its node lease for long enough to stop its resources.  The device stays armed until then.  It
 * is fed only while a reset would still come before the lock is free. */
#ifndef SETUP_WATCHDOG_RELEASE_H
#define SETUP_WATCHDOG_RELEASE_H

#include <stddef.h>
#include <stdint.h>

#include "lib/error.h"

struct watchdog_release {
    size_t members; /* before the guard gave up the device */
    uint32_t timeout_ms;
    int64_t held_until; /* the latest end of the hold time that has been seen */
};

/* Call this while the guard still has the device.  armed is its path, or NULL if it is not armed.  Returns
 * HF_REFUSED if the device cannot be stopped, and HF_NO_QUORUM if this node has no quorum. */
struct hf_error *watchdog_release_prepare(struct watchdog_release *release, const char *armed,
                                          uint32_t timeout_ms) HF_MUST_CHECK;
/* After an error, the device is still armed, and a guard must take it back. */
struct hf_error *watchdog_release_finish(struct watchdog_release *release, const char *device) HF_MUST_CHECK;

#endif
