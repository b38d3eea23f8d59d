/* sysctl.h - changes the sysctls that services need, and restores them.
 *
 * The original values are saved in a file, so that they can be restored even after the daemon restarts. */
#ifndef HF_CHECKD_KERNEL_SYSCTL_H
#define HF_CHECKD_KERNEL_SYSCTL_H

#include "daemon/checkd/kernel/repairs.h"

struct sysctls;

/* root is normally "/proc/sys".  memory is the file that stores the original values. */
struct sysctls *sysctls_new(const char *root, const char *memory);
/* Leaves the kernel's settings unchanged.  Accepts NULL. */
void sysctls_free(struct sysctls *settings);

/* Changes a setting such as "net/ipv4/vs/conntrack".  A NULL value restores the original. */
struct hf_error *sysctls_want(struct sysctls *settings, const char *name, const char *value) HF_MUST_CHECK;
/* Undoes external changes and records them in repairs. */
void sysctls_compare(struct sysctls *settings, struct repairs *repairs, int64_t now);
/* Restores all original values. */
void sysctls_restore(struct sysctls *settings);

#endif
