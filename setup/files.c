/* files.c - see files.h. */
#include "setup/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/durable.h"
#include "lib/ini.h"
#include "lib/socket.h"
#include "lib/hex.h"

enum { LIMIT = 1 << 20 };

char *files_read(const char *path)
{
    char *text = NULL;
    struct hf_error *error = hf_ini_read(path, LIMIT, &text);

    hf_error_free(error);
    return error == NULL ? text : NULL;
}

struct hf_error *files_write(const char *path, const void *bytes, size_t length, mode_t mode)
{
    int error;

    hf_make_folder_of(path);
    error = hf_replace_file(path, bytes, length, mode, -1);
    return error == 0 ? NULL : hf_error_errno(error, "cannot write %s", path);
}

void files_add(struct files *files, const char *path, const void *bytes, size_t length, mode_t mode)
{
    if (files->count == FILES_MAX)
        abort();
    files->file[files->count].path = path;
    files->file[files->count].bytes = hf_memdup(bytes, length);
    files->file[files->count].length = length;
    files->file[files->count++].mode = mode;
}

/* Reads the bytes without conversion, because the file may be a key. */
static char *read_bytes(const char *path, size_t *length, mode_t *mode)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    char *bytes = NULL;
    struct stat status;
    ssize_t got;

    *length = 0;
    if (fd < 0)
        return NULL;
    if (fstat(fd, &status) == 0 && status.st_size <= LIMIT) {
        bytes = hf_calloc(1, (size_t)status.st_size + 1);
        got = read(fd, bytes, (size_t)status.st_size);
        *length = got < 0 ? 0 : (size_t)got;
        *mode = status.st_mode & 07777;
    }
    close(fd);
    return bytes;
}

char *files_hex(const char *path)
{
    size_t length;
    mode_t mode;
    HF_CLEANUP(hf_freep) char *bytes = read_bytes(path, &length, &mode);
    char *text = bytes == NULL ? NULL : hex_write(bytes, length);

    if (bytes != NULL)
        explicit_bzero(bytes, length);
    return text;
}

struct hf_error *files_place(struct files *files)
{
    struct hf_error *error = NULL;

    for (files->placed = 0; files->placed < files->count && error == NULL; files->placed++) {
        size_t i = files->placed;

        files->file[i].before =
            read_bytes(files->file[i].path, &files->file[i].before_length, &files->file[i].before_mode);
        error = files_write(files->file[i].path, files->file[i].bytes, files->file[i].length,
                            files->file[i].mode);
    }
    if (error != NULL)
        files_undo(files);
    return error;
}

void files_undo(struct files *files)
{
    while (files->placed > 0) {
        size_t i = --files->placed;

        if (files->file[i].before == NULL)
            unlink(files->file[i].path);
        else /* the old content fitted on the disk before */
            hf_error_free(files_write(files->file[i].path, files->file[i].before,
                                      files->file[i].before_length, files->file[i].before_mode));
    }
}

void files_free(struct files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        explicit_bzero(files->file[i].bytes, files->file[i].length);
        free(files->file[i].bytes);
        if (files->file[i].before != NULL)
            explicit_bzero(files->file[i].before, files->file[i].before_length);
        free(files->file[i].before);
    }
    *files = (struct files){0};
}
