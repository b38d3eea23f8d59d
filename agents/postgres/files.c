/* files.c - see files.h. */
#include "agents/postgres/files.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <time.h>
#include <unistd.h>

#include "lib/durable.h"
#include "lib/file.h"

enum { TEXT_LIMIT = 16 << 20, COPY_CHUNK = 16 << 20 };

const char **files_match(const struct instance *pg, const char *pattern)
{
    glob_t found = {0};
    const char **paths;

    glob(pattern, GLOB_PERIOD | GLOB_BRACE, NULL, &found);
    paths = hf_arena_alloc(pg->arena, (found.gl_pathc + 1) * sizeof(*paths));
    for (size_t i = 0, count = 0; i < found.gl_pathc; i++)
        if (!same(files_name(found.gl_pathv[i]), ".") && !same(files_name(found.gl_pathv[i]), ".."))
            paths[count++] = TEXT(pg, "%s", found.gl_pathv[i]);
    globfree(&found);
    return paths;
}

bool files_exist(const char *path)
{
    return stat(path, &(struct stat){0}) == 0;
}

/* An inode's number can be reused, but not with the same time of birth. */
const char *files_identify(const struct instance *pg, const char *path)
{
    struct statx status = {0};

    statx(AT_FDCWD, path, 0, STATX_INO | STATX_BTIME, &status);
    if (!(status.stx_mask & STATX_BTIME))
        status.stx_btime = (struct statx_timestamp){0};
    return TEXT(pg, "%" PRIu64 ":%" PRId64 ".%09u", (uint64_t)status.stx_ino,
                (int64_t)status.stx_btime.tv_sec, status.stx_btime.tv_nsec);
}

const char *files_name(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

const char *files_parent(const struct instance *pg, const char *path)
{
    size_t length = (size_t)(files_name(path) - path);

    return length > 1 ? hf_arena_strndup(pg->arena, path, length - 1) : "/";
}

const char *files_resolve(const struct instance *pg, const char *path)
{
    const char *real = instance_keep(pg, realpath(path, NULL));

    return real != NULL ? real : path;
}

char *files_read(const struct instance *pg, const char *path)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    return hf_read_file(path, TEXT_LIMIT, &text) == 0 ? hf_arena_strdup(pg->arena, hf_buf_text(&text)) : NULL;
}

/* The space is reserved first, so that a failure leaves the old text intact. */
static int files_overwrite(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC), number;
    off_t length = (off_t)strlen(text);

    if (fd < 0)
        return errno;
    number = length > lseek(fd, 0, SEEK_END) ? posix_fallocate(fd, 0, length) : 0;
    if (number == 0 &&
        (pwrite(fd, text, (size_t)length, 0) != length || ftruncate(fd, length) != 0 || fsync(fd) != 0))
        number = EIO;
    close(fd);
    return number;
}

struct hf_error *files_write(const struct instance *pg, const char *path, const char *text)
{
    struct stat old;
    mode_t mode = stat(path, &old) == 0 ? old.st_mode & 0777 : 0600;
    int number = hf_replace_file(files_resolve(pg, path), text, strlen(text), mode, (gid_t)-1);

    return number == 0 || files_overwrite(path, text) == 0 ? NULL
                                                           : hf_error_errno(number, "cannot write %s", path);
}

static int files_copy_from(int source, const char *path)
{
    struct stat status;
    int target = fstat(source, &status) != 0
                     ? -1
                     : open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, status.st_mode & 0700),
        number;
    ssize_t sent;

    if (target < 0)
        return errno;
    while ((sent = sendfile(target, source, NULL, COPY_CHUNK)) > 0)
        continue;
    number = sent == 0 && fsync(target) == 0 ? 0 : errno;
    close(target);
    return number;
}

bool files_can_write(const struct instance *pg, const char *path)
{
    return faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0 ||
           faccessat(AT_FDCWD, files_parent(pg, files_resolve(pg, path)), W_OK, AT_EACCESS) == 0;
}

struct hf_error *files_copy(const struct instance *pg, const char *from, const char *to)
{
    const char *partial = TEXT(pg, "%s/.partial", files_parent(pg, to));
    int source = open(from, O_RDONLY | O_CLOEXEC),
        number = source < 0 ? errno : files_copy_from(source, partial);

    if (source >= 0)
        close(source);
    if (number == 0)
        number = rename(partial, to) == 0 ? hf_sync_folder_of(to) : errno;
    unlink(partial);
    return number == 0 ? NULL : hf_error_errno(number, "cannot copy %s to %s", from, files_parent(pg, to));
}

struct hf_error *files_move(const struct instance *pg, const char *from, const char *to)
{
    struct hf_error *error;

    if (rename(from, to) == 0)
        return NULL;
    if (errno != EXDEV)
        return hf_error_errno(errno, "cannot move %s to %s", from, to);
    error = files_copy(pg, from, to);
    if (error == NULL)
        unlink(from);
    return error;
}

/* Root acts only in a directory that it owns and that is named without symbolic links, so the user cannot
 * redirect it. */
static int files_make_as_root(const struct instance *pg, const char *path, mode_t mode)
{
    const char *parent = files_parent(pg, path);
    struct stat status;
    AS_ROOT;

    for (const char *at = parent; !same(at, "/"); at = files_parent(pg, at))
        if (lstat(at, &status) != 0 || status.st_uid == pg->account.uid)
            return EACCES;
    return mkdir(path, mode) == 0 && chmod(path, mode) == 0 &&
                   lchown(path, pg->account.uid, pg->account.gid) == 0
               ? 0
               : errno;
}

struct hf_error *files_make_directory(const struct instance *pg, const char *path, mode_t mode)
{
    struct hf_error *error;
    int number;

    if (files_exist(path))
        return NULL;
    error = files_make_directory(pg, files_parent(pg, path), 0755);
    if (error != NULL)
        return error;
    number = mkdir(path, mode) == 0 ? 0 : errno == EACCES ? files_make_as_root(pg, path, mode) : errno;
    hf_sync_folder_of(path);
    return number == 0 || number == EEXIST ? NULL : hf_error_errno(number, "cannot create %s", path);
}

void files_walk(const char *directory, files_visitor *visit, void *context)
{
    FTS *tree = fts_open((char *[]){(char *)directory, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);

    if (tree == NULL)
        return;
    for (const FTSENT *entry; (entry = fts_read(tree)) != NULL;)
        if (entry->fts_info != FTS_D && entry->fts_info != FTS_NS && entry->fts_info != FTS_ERR)
            visit(context, entry->fts_path, entry->fts_statp);
    fts_close(tree);
}

static void files_remove_one(void *context, const char *path, const struct stat *status)
{
    remove(path);
}

void files_remove(const char *path)
{
    files_walk(path, files_remove_one, NULL);
}

const char *files_annex(const struct instance *pg, const char *directory, const char *name)
{
    return TEXT(pg, "%s.holdfast/%s", files_resolve(pg, directory), name);
}

const char *files_dated_name(const struct instance *pg, const char *prefix)
{
    char date[32];

    strftime(date, sizeof(date), "%Y%m%d-%H%M%S", localtime(&(time_t){time(NULL)}));
    return TEXT(pg, "%s-%s", prefix, date);
}
