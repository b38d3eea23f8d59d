/* account.h - the user that a check or a notify command runs as. */
#ifndef HF_CHECKD_ACCOUNT_H
#define HF_CHECKD_ACCOUNT_H

#include "lib/child.h"
#include "lib/error.h"

/* name is USER[:GROUP], or NULL for nobody.  HF_FAILED if this machine has no such user or group.  Answers
 * are remembered for a minute, because the name service may block and checks run many times a second. */
struct hf_error *account_find(const char *name, struct hf_child_user *user) HF_MUST_CHECK;

#endif
