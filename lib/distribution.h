/* distribution.h - the package manager of this machine, for hints that say what to install. */
#ifndef HF_DISTRIBUTION_H
#define HF_DISTRIBUTION_H

/* "apt", "dnf" or "zypper" for the text of an os-release(5) file; "" for any other distribution. */
const char *hf_package_manager_of(const char *os_release);
/* The package manager of this machine. */
const char *hf_package_manager(void);
/* The command that installs a package, or NULL if manager is "".  The caller frees it.  The packages that
 * hints name (chrony, corosync, nftables) have the same names under all three managers. */
char *hf_install_command(const char *manager, const char *package);
/* Advice to install a package on this machine, with the command where it is known.  The caller frees it. */
char *hf_install_hint(const char *package);

#endif
