/* disk.h - reads and writes managed files at their real paths.
 *
 * A path may lead through directories of other users, so only symbolic links of root and of the calling user
 * are followed. */
#ifndef HF_CLI_FILES_DISK_H
#define HF_CLI_FILES_DISK_H

#include <stdbool.h>
#include <sys/stat.h>

#include "cli/files/manifest.h"

struct disk_file {
    bool exists;
    struct stat status;
    struct hf_buf bytes;
    char digest[HF_SHA256_TEXT];
    char *owner;
};

/* A missing file is not an error. */
struct hf_error *disk_read(const char *path, struct disk_file *file) HF_MUST_CHECK;
void disk_file_clear(struct disk_file *file);
/* The result borrows from both arguments. */
struct file_entry disk_file_entry(const struct disk_file *file, const char *path);
/* Returns NULL if the file matches the entry. Otherwise returns "missing", "unreadable" or "modified". */
const char *disk_compare(const struct file_entry *entry);

/* Replaces the file atomically and durably, and creates missing directories. */
struct hf_error *disk_write(const struct file_entry *entry, const struct hf_buf *bytes) HF_MUST_CHECK;
struct hf_error *disk_remove(const char *path) HF_MUST_CHECK;

/* These return the fields of the same name in struct file_entry. The caller frees them. */
char *disk_owner(uid_t user, gid_t group);
char *disk_directories(const char *path);

#endif
