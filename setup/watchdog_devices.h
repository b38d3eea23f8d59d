/* watchdog_devices.h - finds this machine's watchdog devices, chooses one, and stops one. */
#ifndef SETUP_WATCHDOG_DEVICES_H
#define SETUP_WATCHDOG_DEVICES_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "lib/error.h"

/* These stand in place of a device's path. */
#define WATCHDOG_ANY "any" /* the hardware's watchdog, or else softdog */
#define WATCHDOG_SOFTDOG "softdog"

struct watchdog_choice {
    char *path;          /* the caller frees it */
    uint32_t timeout_ms; /* on input the wish; on output what the driver made of it, if that is known */
};

/* Returns HF_REFUSED in a container, where a watchdog would reset the host. */
struct hf_error *watchdog_check_kernel(void) HF_MUST_CHECK;
/* Returns HF_REFUSED if the device is known to do nothing when it expires. */
struct hf_error *watchdog_check_reset(const char *path) HF_MUST_CHECK;
/* The same, and also if the device is missing, or if a process other than guard has it open. */
struct hf_error *watchdog_check_device(const char *path, pid_t guard) HF_MUST_CHECK;
/* Finds a free device, and loads softdog if necessary.  wanted is a path or one of the words above. */
struct hf_error *watchdog_choose(const char *wanted, pid_t guard,
                                 struct watchdog_choice *choice) HF_MUST_CHECK;

bool watchdog_is_softdog(const char *path);
bool watchdog_is_same(const char *path, const char *other);
/* Returns the driver's name, or NULL if it is unknown.  The caller frees the result. */
char *watchdog_driver(const char *path);
/* Returns the path of a watchdog that the process has open, or NULL.  The caller frees the result. */
char *watchdog_held_by(pid_t process);

/* Stops the open device.  Returns false if the kernel refuses (nowayout).  It closes fd in either case. */
bool watchdog_disarm(int fd);

#endif
