/* privilege.h - giving up root before network input is parsed.  Call these before any thread is started. */
#ifndef HF_PRIVILEGE_H
#define HF_PRIVILEGE_H

#include <stdint.h>

#include "lib/error.h"

/* Permanently becomes the system user `account', without supplementary groups and capabilities.  Other
 * processes of that user cannot read this one's memory afterwards.
 *
 * The user nobody stands in for an account that systemd-sysusers has not created yet.  A process that is not
 * root keeps its user.  So does root in a user namespace that has no other user.  After an error the caller
 * must not read from the network. */
struct hf_error *hf_privilege_drop(const char *account) HF_MUST_CHECK;

/* Keeps the user, and permanently gives up each capability whose bit (1 << CAP_...) is not in `keep'. */
struct hf_error *hf_privilege_limit(uint64_t keep) HF_MUST_CHECK;

#endif
