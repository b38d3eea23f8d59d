/* watchdog_sysfs.h - what the kernel says about a watchdog device that is not open.
 *
 * Opening a watchdog arms it, so the guard and `holdfast watchdog' ask sysfs first.  Some kernels and drivers
 * have no such attributes.  The guard then leaves a mark beside its orders when it opens the device. */
#ifndef HF_PROTO_GUARD_WATCHDOG_SYSFS_H
#define HF_PROTO_GUARD_WATCHDOG_SYSFS_H

#include <stdbool.h>

#define WATCHDOG_MARK_SUFFIX ".watchdog"
/* The note names the device that a guard has armed.  The next guard takes that device over. */
#define WATCHDOG_NOTE_SUFFIX ".device"

enum { WATCHDOG_SYSFS_PATH = 128 /* bytes */ };

/* Whether this is /dev/watchdog, which stands for /dev/watchdog0 or for a driver without attributes. */
bool watchdog_is_legacy(const char *device);
/* Writes the path of the attribute.  Returns false if device is not a character device. */
bool watchdog_sysfs_path(const char *device, const char *attribute, char path[WATCHDOG_SYSFS_PATH]);
/* Returns the first character of the attribute, or '?' if there is none. */
char watchdog_sysfs_initial(const char *device, const char *attribute);
/* Whether the device is armed, or may be.  mark is the path of the guard's mark, or NULL. */
bool watchdog_may_be_armed(const char *device, const char *mark);

#endif
