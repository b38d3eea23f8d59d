/* user.h - the account that a configured command runs as, written USER or USER:GROUP. */
#ifndef HF_USER_H
#define HF_USER_H

#include "lib/child.h"
#include "lib/error.h"

/* Looks the account up, for hf_child_spec.user or hf_child_become().  Each part is a name or a number.
 * Without GROUP the group is the user's primary group.  As under keepalived, there are no supplementary
 * groups. HF_REFUSED if the user or the group does not exist.  The name service may block. */
struct hf_error *hf_user_find(const char *account, struct hf_child_user *user) HF_MUST_CHECK;

#endif
