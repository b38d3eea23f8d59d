/* slips.h - warns of new contents that a proxy accepts, but that its clients would not. */
#ifndef HF_CLI_FILES_SLIPS_H
#define HF_CLI_FILES_SLIPS_H

#include "cli/files/manifest.h"
#include "lib/buf.h"

/* old is the file's current version, or NULL.  Returns whether it has warned. */
bool slips_warn(const char *path, const struct file_entry *old, const struct hf_buf *contents);

#endif
