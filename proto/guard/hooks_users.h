/* hooks_users.h - checks that the accounts of a VIP's hooks exist on this machine. */
#ifndef HF_PROTO_GUARD_HOOKS_USERS_H
#define HF_PROTO_GUARD_HOOKS_USERS_H

#include "lib/error.h"

/* HF_REFUSED if a hook is malformed, or names an account that this machine does not have. */
struct hf_error *hooks_check_user(const char *parameter, const char *value) HF_MUST_CHECK;
/* The same for all hooks among a VIP's parameters. */
struct hf_error *hooks_check_users(char *const *words, int count) HF_MUST_CHECK;

#endif
