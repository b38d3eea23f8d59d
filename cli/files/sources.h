/* sources.h - finds and reads the files that a command line names. */
#ifndef HF_CLI_FILES_SOURCES_H
#define HF_CLI_FILES_SOURCES_H

#include "cli/files/push.h"

/* The options of the same names. NULL if they are not given. */
struct source_options {
    const char *from, *root, *node, *owner, *mode, *validate, *reload;
};

/* Returns an absolute path without "." and "..". Other symbolic links are kept. The caller frees it. */
char *source_absolute(const char *word);

/* A selection is a manifest whose entries have only a path, and `sources' if they are to be rebuilt. */

/* Selects the managed files at or below the path, and returns how many there are. */
size_t source_select_managed(const struct push *push, const char *path, struct manifest *selection);
/* Selects the file, or the files below a directory, whether they are managed or not. */
struct hf_error *source_select_any(const struct push *push, const struct source_options *options,
                                   const char *path, struct manifest *selection) HF_MUST_CHECK;
/* Selects the managed files that come from the directory of a renewed certificate. */
void source_select_renewed(const struct push *push, const char *directory, struct manifest *selection);

/* Reads a selected file, and calls push_set(). `remember' stores --from. `bytes' receives local contents. */
struct hf_error *source_read(struct push *push, const struct source_options *options,
                             const struct file_entry *selected, bool remember,
                             struct hf_buf *bytes) HF_MUST_CHECK;
/* Gives the new contents of the selected files to the managed paths that lead to the same files through
 * symbolic links on this node, and selects those paths. Other nodes may have separate files there. */
void source_include_links(struct push *push, struct manifest *selection);

#endif
