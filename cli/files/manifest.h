/* manifest.h - the list of the managed files and their versions. This module is pure.
 *
 * doc/internals/protocol.md describes the format. */
#ifndef HF_CLI_FILES_MANIFEST_H
#define HF_CLI_FILES_MANIFEST_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"
#include "lib/hash.h"

enum {
    FILES_MIB = 1024 * 1024,
    FILES_SIZE_LIMIT = FILES_MIB,
    FILES_TOTAL_LIMIT = 16 * FILES_MIB,   /* of the current versions */
    FILES_HISTORY_LIMIT = 32 * FILES_MIB, /* of all versions */
    FILES_MANIFEST_LIMIT = 4 * FILES_MIB,
    FILES_COUNT_LIMIT = 256,
    FILES_VERSIONS_LIMIT = 10,
    FILES_PATH_LIMIT = 512,
};

/* One version of one file. In a manifest, no string is NULL. */
struct file_entry {
    const char *path;
    const char *digest;      /* "" in a journal, for a file that did not exist */
    const char *owner;       /* USER:GROUP */
    const char *directories; /* "/MODE:USER:GROUP" for each directory in the path */
    const char *sources;     /* the value of --from */
    const char *validate, *reload;
    const char *node; /* where it was pushed */
    int64_t version, mode, size, time;
    int64_t serial; /* of the manifest that last installed it */
};

/* A zeroed manifest is empty. Entries are sorted by path, with the newest version first. */
struct manifest {
    int64_t serial;
    struct file_entry *entry;
    size_t count, capacity;
};

/* A stamp (proto/files.h). A zeroed stamp stands for a cluster that never had managed files. */
struct stamp {
    char text[128];
    int64_t serial;
    char digest[HF_SHA256_TEXT];
};

/* Returns a zeroed stamp if text is NULL or invalid. */
struct stamp stamp_parse(const char *text);
struct stamp stamp_of(const struct manifest *manifest, const struct hf_buf *encoded);
bool stamp_equal(const struct stamp *a, const struct stamp *b);

bool files_is_digest(const char *text);
/* Whether the text can be stored in an entry. */
bool files_is_field(const char *text);
/* Whether the path is absolute, within the limit, and free of empty, "." and ".." components. */
bool files_is_path(const char *path);
/* Whether path is top itself or lies below it. */
bool files_is_within(const char *path, const char *top);

/* Compares the contents, owner and mode. */
bool file_entry_same(const struct file_entry *a, const struct file_entry *b);

/* Copies the entry, in which NULL stands for "". Replaces an entry with the same path and version. */
void manifest_add(struct manifest *manifest, const struct file_entry *entry);
void manifest_remove(struct manifest *manifest, const char *path);
void manifest_clear(struct manifest *manifest);
/* Version 0 selects the current version. Returns NULL if there is none. */
const struct file_entry *manifest_find(const struct manifest *manifest, const char *path, int64_t version);
/* Returns the current version of the next file, or NULL. `after' is NULL for the first. */
const struct file_entry *manifest_next(const struct manifest *manifest, const struct file_entry *after);
#define MANIFEST_EACH(name, manifest)                                                                        \
    for (const struct file_entry *(name) = manifest_next((manifest), NULL); (name) != NULL;                  \
         (name) = manifest_next((manifest), (name)))
bool manifest_has_digest(const struct manifest *manifest, const char *digest);
/* Adds to `changes' the files that a node must install to get from one manifest to the other. */
void manifest_changes(const struct manifest *from, const struct manifest *to, struct manifest *changes);
/* Deletes old versions beyond the limits. Returns HF_REFUSED if the current versions exceed a limit. */
struct hf_error *manifest_apply_limits(struct manifest *manifest) HF_MUST_CHECK;

/* A random salt keeps the stamp from revealing anything about the files. */
void manifest_encode(const struct manifest *manifest, const char *salt, struct hf_buf *text);
/* Leaves the manifest empty after an error. */
struct hf_error *manifest_decode(const char *text, struct manifest *manifest) HF_MUST_CHECK;

#endif
