/* sysctl.h - changes the sysctls that services need, and restores them.
 *
 * The original values are saved in a file, so that they can be restored even after the daemon restarts. */
#ifndef HF_CHECKD_KERNEL_SYSCTL_H
#define HF_CHECKD_KERNEL_SYSCTL_H

#include "daemon/checkd/kernel/repairs.h"

struct settings;

/* root is normally "/proc/sys".  memory is the file that stores the original values. */
struct settings *settings_new(const char *root, const char *memory);
/* Leaves the kernel's settings unchanged.  Accepts NULL. */
void settings_free(struct settings *settings);

/* Changes a setting such as "net/ipv4/vs/conntrack".  A NULL value restores the original. */
struct hf_error *settings_want(struct settings *settings, const char *name, const char *value) HF_MUST_CHECK;
/* Undoes external changes and records them in repairs. */
void settings_compare(struct settings *settings, struct repairs *repairs, int64_t now);
/* Restores all original values. */
void settings_restore(struct settings *settings);

#endif
