/* edits.h - keeps a push from discarding what somebody has edited on another node. */
#ifndef HF_CLI_FILES_EDITS_H
#define HF_CLI_FILES_EDITS_H

#include "cli/files/push.h"

/* Call this after push_set() for the selection, and before push_finish().  source is the node whose files are
 * pushed, or NULL for this one.  A new file, or one in `named', replaces the edits, with a warning that names
 * the saved copy.  Any other file is left alone if the source has not changed it, and needs --force if both
 * have. */
struct hf_error *edits_protect(struct push *push, const char *source,
                               const struct manifest *named) HF_MUST_CHECK;

#endif
