/* files.h - operations on the database user's files. */
#ifndef HF_AGENTS_POSTGRES_FILES_H
#define HF_AGENTS_POSTGRES_FILES_H

#include <sys/stat.h>

#include "agents/postgres/instance.h"

/* Visits the paths that match a pattern, in alphabetical order. */
#define EACH_PATH(path, pg, pattern)                                                                         \
    for (const char **rest_##path = files_match((pg), (pattern)), *(path); ((path) = *rest_##path) != NULL;  \
         rest_##path++)

/* The list ends with NULL.  It includes names that begin with a period, except for "." and "..". */
const char **files_match(const struct instance *pg, const char *pattern);
bool files_exist(const char *path);
/* Returns a text that changes when the file is replaced, but not when it is written. */
const char *files_identify(const struct instance *pg, const char *path);
const char *files_name(const char *path);
const char *files_parent(const struct instance *pg, const char *path);
/* Resolves symbolic links.  Returns the path itself if it does not exist. */
const char *files_resolve(const struct instance *pg, const char *path);

/* Returns NULL if the file cannot be read. */
char *files_read(const struct instance *pg, const char *path);
/* Replaces a file durably, and keeps its mode.  It also works on a full disk if the file needs no further
 * block. */
struct hf_error *files_write(const struct instance *pg, const char *path, const char *text) HF_MUST_CHECK;
bool files_can_write(const struct instance *pg, const char *path);
/* The copy is durable, and appears only when it is complete. */
struct hf_error *files_copy(const struct instance *pg, const char *from, const char *to) HF_MUST_CHECK;
/* Only a regular file can move to another file system. */
struct hf_error *files_move(const struct instance *pg, const char *from, const char *to) HF_MUST_CHECK;
/* Creates a directory for the database user, and its parents. */
struct hf_error *files_make_directory(const struct instance *pg, const char *path, mode_t mode) HF_MUST_CHECK;
/* Removes a directory tree without following symbolic links. */
void files_remove(const char *path);

/* Calls visit for everything in a directory tree, and for a directory after its contents. */
typedef void files_visitor(void *context, const char *path, const struct stat *status);
void files_walk(const char *directory, files_visitor *visit, void *context);

/* Returns the path of a name in DIRECTORY.holdfast, where the agent keeps what must not be in a data
 * directory. */
const char *files_annex(const struct instance *pg, const char *directory, const char *name);
/* Returns the prefix followed by the current time, as a name for something that is set aside. */
const char *files_dated_name(const struct instance *pg, const char *prefix);

#endif
