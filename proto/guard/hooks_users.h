/* hooks_users.h - checks that this machine has the accounts of a VIP's hooks, and all that its steps need. */
#ifndef HF_PROTO_GUARD_HOOKS_USERS_H
#define HF_PROTO_GUARD_HOOKS_USERS_H

#include "lib/error.h"
#include "proto/guard/step_frames.h"

/* HF_REFUSED if a hook is malformed, or names an account that this machine does not have. */
struct hf_error *hooks_check_user(const char *parameter, const char *value) HF_MUST_CHECK;
/* The same for a step, which also needs its agent, or its program if that has an absolute path. */
struct hf_error *hooks_check_step(enum step_kind kind, const char *value) HF_MUST_CHECK;
/* The same for all hooks and steps among a VIP's parameters. */
struct hf_error *hooks_check_users(char *const *words, int count) HF_MUST_CHECK;

#endif
