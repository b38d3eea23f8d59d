/* verify.h - has holdfast-checkd validate or try a check, so that the caller need not link its libraries. */
#ifndef HF_PROTO_CHECKD_VERIFY_H
#define HF_PROTO_CHECKD_VERIFY_H

#include "lib/error.h"
#include "proto/checkd/watch.h"

/* The path of holdfast-checkd. */
const char *check_watch_program(void);
/* The error begins with the name, which has no blanks. */
struct hf_error *check_verify(const char *name, const char *check) HF_MUST_CHECK;
/* The same for each entry of a VIP's track_check. */
struct hf_error *check_verify_tracked(const char *entries) HF_MUST_CHECK;
/* Runs a list of checks (check_watch_add()) once.  Returns CHECK_PASSES if any passes, and CHECK_FAILS if all
 * fail; *reason then describes one failure, and the caller frees it.  Otherwise returns CHECK_UNUSABLE. */
enum check_verdict check_try_any(const char *list, char **reason);

#endif
