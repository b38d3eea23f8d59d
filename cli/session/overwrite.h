/* overwrite.h - keeps a command that writes an archive from replacing some other file. */
#ifndef HF_CLI_SESSION_OVERWRITE_H
#define HF_CLI_SESSION_OVERWRITE_H

#include "cli/session/session.h"

/* Fails if the path is a regular file whose contents do not begin with the signature, unless the user agrees
 * or has given --force.  kind completes "is not", as in "a backup". */
struct hf_error *overwrite_check(struct session *session, const char *path, const char *signature,
                                 const char *kind) HF_MUST_CHECK;

#endif
