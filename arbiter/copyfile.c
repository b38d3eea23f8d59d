/* copyfile.c - see copyfile.h. */
#include "arbiter/copyfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/wire.h"

#define MAGIC "holdfast-copy 1\n"

#define SPARE ".spare" /* in the folder of the copies */

#define BLANK (UINT64_C(1) << 63) /* flag in the top bit of the opening number */

enum { MAGIC_LENGTH = sizeof(MAGIC) - 1, HEAD = MAGIC_LENGTH + 8, PART_HEAD = 4, SPARE_MARGIN = 16 * 1024 };

struct copyfile {
    char *folder, *path, *new_path;
    int fd; /* -1: there is no file yet */
    bool blank;
    uint64_t opening;
    size_t size; /* bytes up to the end of the last complete part */
};

static struct hf_error *failed(const char *what, const char *path)
{
    return hf_error_errno(errno == 0 ? ENOSPC : errno, "cannot %s %s", what, path);
}

/* The slash is the only character of a cluster name that is invalid in a file name. */
static char *path_of(const char *folder, const char *cluster)
{
    struct hf_buf path = {0};

    hf_buf_printf(&path, "%s/", folder);
    for (const char *c = cluster; *c != '\0'; c++)
        if (*c == '/')
            hf_buf_puts(&path, "%2F");
        else
            hf_buf_putc(&path, *c);
    hf_buf_puts(&path, ".copy");
    return hf_buf_take(&path);
}

static bool write_at(int fd, const void *bytes, size_t length, size_t offset)
{
    const char *at = bytes;

    while (length > 0) {
        ssize_t wrote = pwrite(fd, at, length, (off_t)offset);

        if (wrote < 0 && errno == EINTR)
            continue;
        if (wrote <= 0)
            return false;
        at += wrote;
        offset += (size_t)wrote;
        length -= (size_t)wrote;
    }
    return true;
}

static bool read_at(int fd, void *bytes, size_t length, size_t offset)
{
    char *at = bytes;

    while (length > 0) {
        ssize_t got = pread(fd, at, length, (off_t)offset);

        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0)
            return false;
        at += got;
        offset += (size_t)got;
        length -= (size_t)got;
    }
    return true;
}

/* Counts the complete parts and returns the offset of their end. */
static size_t walk(const struct copyfile *file, size_t size, uint32_t *count)
{
    size_t at = HEAD;
    uint8_t head[PART_HEAD];

    *count = 0;
    while (at + PART_HEAD <= size && read_at(file->fd, head, sizeof(head), at)) {
        struct hf_reader reader = hf_reader(head, sizeof(head));
        size_t length = hf_get_u32(&reader);

        if (at + PART_HEAD + length > size)
            break;
        at += PART_HEAD + length;
        ++*count;
    }
    return at;
}

/* A damaged file is treated as missing; the other servers still have their copies. */
static struct hf_error *set_aside(struct copyfile *file)
{
    HF_CLEANUP(hf_freep) char *aside = hf_asprintf("%s.damaged", file->path);

    close(file->fd);
    file->fd = -1;
    hf_error_log("%s is not a valid configuration copy; renamed it to %s", file->path, aside);
    return rename(file->path, aside) == 0 ? NULL : failed("rename", file->path);
}

static struct hf_error *load(struct copyfile *file)
{
    uint8_t head[HEAD];
    struct hf_reader reader;
    struct stat info;
    uint32_t count;

    file->blank = true;
    file->fd = open(file->path, O_RDWR | O_CLOEXEC);
    if (file->fd < 0)
        return errno == ENOENT ? NULL : failed("open", file->path);
    if (fstat(file->fd, &info) != 0)
        return failed("read", file->path);
    if (!read_at(file->fd, head, sizeof(head), 0) || memcmp(head, MAGIC, MAGIC_LENGTH) != 0)
        return set_aside(file);
    reader = hf_reader(head + MAGIC_LENGTH, HEAD - MAGIC_LENGTH);
    file->opening = hf_get_u64(&reader);
    file->blank = (file->opening & BLANK) != 0;
    file->opening &= ~BLANK;
    file->size = walk(file, (size_t)info.st_size, &count);
    if (file->size < (size_t)info.st_size && ftruncate(file->fd, (off_t)file->size) != 0)
        return failed("write", file->path);
    return NULL;
}

struct hf_error *copyfile_open(const char *folder, const char *cluster, struct copyfile **result)
{
    struct copyfile *file = hf_calloc(1, sizeof(*file));
    struct hf_error *error;

    file->folder = hf_strdup(folder);
    file->path = path_of(folder, cluster);
    file->new_path = hf_asprintf("%s.new", file->path);
    error = load(file);
    if (error != NULL) {
        copyfile_close(file);
        return error;
    }
    *result = file;
    return NULL;
}

void copyfile_close(struct copyfile *file)
{
    if (file == NULL)
        return;
    if (file->fd >= 0)
        close(file->fd);
    free(file->folder);
    free(file->path);
    free(file->new_path);
    free(file);
}

uint64_t copyfile_opening(const struct copyfile *file)
{
    return file->opening;
}

bool copyfile_blank(const struct copyfile *file)
{
    return file->blank;
}

size_t copyfile_size(const struct copyfile *file)
{
    return file->fd < 0 ? 0 : file->size - HEAD;
}

static void put_head(struct hf_buf *out, uint64_t opening, bool blank)
{
    hf_buf_add(out, MAGIC, MAGIC_LENGTH);
    hf_put_u64(out, opening | (blank ? BLANK : 0));
}

static bool sync_folder(const char *folder)
{
    int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool done = fd >= 0 && fsync(fd) == 0;

    if (fd >= 0)
        close(fd);
    return done;
}

/* Returns the descriptor of a durable file with this content, or -1.  The file keeps the blocks that it has.
 */
static int write_whole(const char *path, const struct hf_buf *content)
{
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600), number;

    errno = fd < 0 ? errno : 0;
    if (fd < 0 || (write_at(fd, content->data, content->length, 0) &&
                   ftruncate(fd, (off_t)content->length) == 0 && fdatasync(fd) == 0))
        return fd;
    number = errno;
    close(fd);
    errno = number;
    return -1;
}

/* A node that boots alone has to replace its own server's copy, even if the disk is full.  Space that is
 * freed then may be usable only by root, so a spare file holds it, and changes places with the copy. */
static int write_spare(const struct copyfile *file, const struct hf_buf *content)
{
    HF_CLEANUP(hf_freep) char *spare = hf_asprintf("%s/" SPARE, file->folder);
    int fd = file->fd >= 0 && access(spare, F_OK) == 0 ? write_whole(spare, content) : -1;

    if (fd < 0 || renameat2(AT_FDCWD, spare, AT_FDCWD, file->path, RENAME_EXCHANGE) == 0)
        return fd;
    close(fd);
    return -1;
}

static void reserve_spare(const struct copyfile *file)
{
    HF_CLEANUP(hf_freep) char *spare = hf_asprintf("%s/" SPARE, file->folder);
    int fd = open(spare, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (fd < 0)
        return;
    (void)fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, (off_t)(2 * file->size + SPARE_MARGIN));
    close(fd);
}

/* Replaces the old file only after the new one is complete and durable. */
static struct hf_error *replace(struct copyfile *file, const struct hf_buf *content)
{
    int fd = write_whole(file->new_path, content);
    struct hf_error *error =
        fd < 0 || rename(file->new_path, file->path) != 0 ? failed("write", file->new_path) : NULL;

    if (error != NULL)
        unlink(file->new_path);
    if (fd < 0 && (fd = write_spare(file, content)) >= 0)
        hf_error_free(HF_STEAL(error));
    if (error == NULL && !sync_folder(file->folder))
        error = failed("write", file->folder);
    if (error != NULL && fd >= 0)
        close(fd);
    if (error != NULL)
        return error;
    if (file->fd >= 0)
        close(file->fd);
    file->fd = fd;
    file->size = content->length;
    reserve_spare(file);
    return NULL;
}

struct hf_error *copyfile_set_opening(struct copyfile *file, uint64_t opening)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf head = {0};
    struct hf_error *error = NULL;

    if (opening == file->opening && file->fd >= 0)
        return NULL;
    put_head(&head, opening, file->blank);
    errno = 0;
    if (file->fd < 0)
        error = replace(file, &head);
    else if (!write_at(file->fd, head.data, head.length, 0) || fdatasync(file->fd) != 0)
        error = failed("write", file->path);
    if (error == NULL)
        file->opening = opening;
    return error;
}

struct hf_error *copyfile_begin(const char *folder, const char *cluster)
{
    struct copyfile *file = NULL;
    struct hf_error *error = copyfile_open(folder, cluster, &file);

    if (error == NULL && file->fd < 0) {
        file->blank = false;
        error = copyfile_set_opening(file, 0);
    }
    copyfile_close(file);
    return error;
}

struct hf_error *copyfile_read(struct copyfile *file, struct hf_buf *out)
{
    HF_CLEANUP(hf_freep) char *parts = NULL;
    uint32_t count = 0;

    if (file->fd < 0) {
        hf_put_u32(out, 0);
        return NULL;
    }
    walk(file, file->size, &count);
    parts = hf_calloc(1, file->size - HEAD + 1);
    errno = 0;
    if (!read_at(file->fd, parts, file->size - HEAD, HEAD))
        return failed("read", file->path);
    hf_put_u32(out, count);
    hf_buf_add(out, parts, file->size - HEAD);
    return NULL;
}

struct hf_error *copyfile_add(struct copyfile *file, bool whole, const void *bytes, size_t length)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf part = {0};

    if (whole)
        put_head(&part, file->opening, false);
    hf_put_bytes(&part, bytes, length);
    if (whole) {
        struct hf_error *error = replace(file, &part);

        file->blank = file->blank && error != NULL;
        return error;
    }
    errno = 0;
    if (file->fd < 0 || !write_at(file->fd, part.data, part.length, file->size) || fdatasync(file->fd) != 0)
        return failed("write", file->path); /* the next write overwrites the fragment */
    file->size += part.length;
    return NULL;
}
