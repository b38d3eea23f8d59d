/* verify.h - has holdfast-checkd validate a check, so that the caller need not link its libraries. */
#ifndef HF_PROTO_CHECKD_VERIFY_H
#define HF_PROTO_CHECKD_VERIFY_H

#include "lib/error.h"

/* The path of holdfast-checkd. */
const char *check_watch_program(void);
/* The error begins with the name, which has no blanks. */
struct hf_error *check_verify(const char *name, const char *check) HF_MUST_CHECK;
/* The same for each entry of a VIP's track_check. */
struct hf_error *check_verify_tracked(const char *entries) HF_MUST_CHECK;

#endif
