/* node_files.h - how a node's own configuration files travel to the node that makes a backup.
 *
 * The answer to <ask what="settings"/> is XML text, which cannot carry arbitrary bytes.
 * doc/internals/protocol.md describes the encoded form, and the plain form of version 0.2.0. */
#ifndef HF_CLI_BACKUP_NODE_FILES_H
#define HF_CLI_BACKUP_NODE_FILES_H

#include <sys/types.h>

#include "lib/buf.h"
#include "lib/error.h"

#define NODE_FILES_ENCODED "encoded"

struct node_file {
    char *path;
    struct hf_buf bytes;
    mode_t mode;
    bool exact; /* false in the plain form, in which line ends and bytes that are not UTF-8 were changed */
};

/* Appends a file in the encoded form, or the reason why that is impossible.  A missing file is left out. */
void node_files_add(struct hf_buf *answer, const char *path);
/* Reads the next file in either form, and advances *answer.  At the end, file->path stays NULL. */
struct hf_error *node_files_next(const char **answer, struct node_file *file) HF_MUST_CHECK;
void node_file_free(struct node_file *file);

#endif
