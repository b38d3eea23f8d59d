/* local.h - parses a check of the local machine, which does not belong to a real server.  Pure. */
#ifndef HF_CHECKD_CHECK_LOCAL_H
#define HF_CHECKD_CHECK_LOCAL_H

#include "daemon/checkd/check/definition.h"

/* Unless the text says otherwise, the check runs every second, and asks the protocol's usual port on
 * 127.0.0.1. The text is split in place.  The caller releases *check, even after an error. */
struct hf_error *local_check_parse(char *text, struct check **check) HF_MUST_CHECK;
bool local_check_is_loopback(const struct check *check);

#endif
