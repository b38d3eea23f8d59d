/* files.h - files that are written together: all of them, or none. */
#ifndef SETUP_FILES_H
#define SETUP_FILES_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/error.h"

enum { FILES_MAX = 8 };

struct files {
    struct {
        const char *path;
        char *bytes, *before; /* new and old content; before is NULL for a new file */
        size_t length, before_length;
        mode_t mode, before_mode;
    } file[FILES_MAX];
    size_t count, placed;
};

/* Reads a text file that a user may have edited, or returns NULL. The caller frees the result. */
char *files_read(const char *path);
/* Reads a key file as hexadecimal digits, or returns NULL. The caller frees the result. */
char *files_hex(const char *path);
/* Writes a file atomically and durably. */
struct hf_error *files_write(const char *path, const void *bytes, size_t length, mode_t mode) HF_MUST_CHECK;

/* The path is borrowed, not copied. */
void files_add(struct files *files, const char *path, const void *bytes, size_t length, mode_t mode);
struct hf_error *files_place(struct files *files) HF_MUST_CHECK;
/* Puts back what was there before files_place(). */
void files_undo(struct files *files);
/* Wipes and frees the contents. */
void files_free(struct files *files);

#endif
