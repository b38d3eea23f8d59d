/* disk.c - see disk.h. */
#include "cli/files/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/file.h"
#include "lib/xml.h"

#define TEMPORARY ".holdfast-new"

enum { LINKS_LIMIT = 40 };

static void close_fd(const int *fd)
{
    if (*fd >= 0)
        close(*fd);
}

/* --- owners --- */

char *disk_owner(uid_t user, gid_t group)
{
    const struct passwd *account = getpwuid(user);
    HF_CLEANUP(hf_freep) char *name = account != NULL ? hf_strdup(account->pw_name) : hf_asprintf("%u", user);
    const struct group *entry = getgrgid(group);

    return entry != NULL ? hf_asprintf("%s:%s", name, entry->gr_name) : hf_asprintf("%s:%u", name, group);
}

static struct hf_error *owner_find(const char *owner, uid_t *user, gid_t *group)
{
    HF_CLEANUP(hf_freep) char *name = hf_strndup(owner, strcspn(owner, ":"));
    const char *group_name = owner + strlen(name) + (owner[strlen(name)] == ':');
    const struct passwd *account = getpwnam(name);
    const struct group *entry;
    int64_t number = 0;

    if (account == NULL && !hf_parse_int64(name, &number))
        return hf_error_new(HF_REFUSED, "user %s does not exist", name);
    *user = account != NULL ? account->pw_uid : (uid_t)number;
    entry = getgrnam(group_name);
    if (entry == NULL && !hf_parse_int64(group_name, &number))
        return hf_error_new(HF_REFUSED, "group %s does not exist", group_name);
    *group = entry != NULL ? entry->gr_gid : (gid_t)number;
    return NULL;
}

static struct hf_error *set_permissions(int fd, const char *owner, mode_t mode)
{
    uid_t user = 0;
    gid_t group = 0;
    struct hf_error *error = owner_find(owner, &user, &group);

    if (error == NULL && (fchown(fd, user, group) != 0 || fchmod(fd, mode) != 0 || fsync(fd) != 0))
        return hf_error_errno(errno, "cannot store the owner and mode");
    return error;
}

char *disk_directories(const char *path)
{
    struct hf_buf text = {0};

    for (const char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        HF_CLEANUP(hf_freep) char *directory = hf_strndup(path, (size_t)(slash - path)), *owner = NULL;
        struct stat status;

        if (stat(directory, &status) != 0)
            status = (struct stat){.st_mode = 0755, .st_uid = geteuid(), .st_gid = getegid()};
        owner = disk_owner(status.st_uid, status.st_gid);
        hf_buf_printf(&text, "/%o:%s", status.st_mode & 07777, owner);
    }
    return hf_buf_take(&text);
}

/* --- resolving a path --- */

/* The end of a path. `directory' is -1 if a directory on the way is missing. */
struct place {
    int directory;
    char *name;
};

static void place_clear(struct place *place)
{
    close_fd(&place->directory);
    free(place->name);
}

static struct hf_error *system_error(int number)
{
    return hf_error_new(HF_FAILED, "%s", strerror(number));
}

static void place_enter(struct place *place, int directory)
{
    close_fd(&place->directory);
    place->directory = directory;
}

/* Replaces the link, which is the first component of place->name, with its target. */
static struct hf_error *place_follow(struct place *place, int link, const struct stat *status)
{
    HF_CLEANUP(hf_freep) char *old = NULL;
    char target[PATH_MAX] = "";

    if (status->st_uid != 0 && status->st_uid != geteuid())
        return hf_error_new(HF_REFUSED, "the symbolic link '%.*s' does not belong to root",
                            (int)strcspn(place->name, "/"), place->name);
    if (readlinkat(link, "", target, sizeof(target) - 1) < 0)
        return system_error(errno);
    old = place->name;
    place->name = hf_asprintf("%s%s", target, old + strcspn(old, "/"));
    if (*target == '/')
        place_enter(place, open("/", O_PATH | O_CLOEXEC));
    return NULL;
}

/* Each step works on an open descriptor, so that a user cannot swap a component after its check. */
static struct hf_error *place_find(const char *path, struct place *place)
{
    struct hf_error *error = NULL;

    *place = (struct place){open("/", O_PATH | O_CLOEXEC), hf_strdup(path)};
    for (int links = 0; error == NULL;) {
        size_t length = strcspn(place->name, "/");
        HF_CLEANUP(hf_freep) char *first = length == 0 ? hf_strdup(".") : hf_strndup(place->name, length);
        HF_CLEANUP(close_fd) int fd = openat(place->directory, first, O_PATH | O_NOFOLLOW | O_CLOEXEC);
        struct stat status = {0};

        if (fd < 0 ? errno != ENOENT : fstat(fd, &status) != 0)
            return system_error(errno);
        if (S_ISLNK(status.st_mode)) {
            error = ++links > LINKS_LIMIT ? system_error(ELOOP) : place_follow(place, fd, &status);
            continue;
        }
        if (place->name[length] == '\0')
            break;
        place_enter(place, fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 0));
        if (fd < 0)
            break;
        memmove(place->name, place->name + length + 1, strlen(place->name + length));
    }
    return error;
}

static struct hf_error *place_sync(const struct place *place)
{
    HF_CLEANUP(close_fd) int fd = openat(place->directory, ".", O_RDONLY | O_CLOEXEC);

    return fd < 0 || (fsync(fd) != 0 && errno != EINVAL) ? system_error(errno) : NULL;
}

/* --- reading --- */

static struct hf_error *place_read(const struct place *place, struct disk_file *file)
{
    HF_CLEANUP(close_fd) int fd = -1;
    int number;

    if (fstatat(place->directory, place->name, &file->status, AT_SYMLINK_NOFOLLOW) != 0)
        return errno == ENOENT ? NULL : system_error(errno);
    if (!S_ISREG(file->status.st_mode))
        return hf_error_new(HF_REFUSED, "it is not a regular file");
    fd = openat(place->directory, place->name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &file->status) != 0)
        return system_error(errno);
    number = hf_read_all(fd, FILES_SIZE_LIMIT, &file->bytes);
    if (number == EFBIG)
        return hf_error_new(HF_REFUSED, "it exceeds the limit of %d MiB", FILES_SIZE_LIMIT / FILES_MIB);
    if (number != 0)
        return system_error(number);
    file->exists = true;
    file->owner = disk_owner(file->status.st_uid, file->status.st_gid);
    hf_sha256_text(hf_buf_text(&file->bytes), file->bytes.length, file->digest);
    return NULL;
}

struct hf_error *disk_read(const char *path, struct disk_file *file)
{
    HF_CLEANUP(place_clear) struct place place = {-1, NULL};
    struct hf_error *error = place_find(path, &place);

    if (error == NULL && place.directory >= 0)
        error = place_read(&place, file);
    return hf_error_wrap(error, "cannot read %s", path);
}

void disk_file_clear(struct disk_file *file)
{
    hf_buf_free(&file->bytes);
    free(file->owner);
    *file = (struct disk_file){0};
}

struct file_entry disk_file_entry(const struct disk_file *file, const char *path)
{
    return (struct file_entry){.path = path,
                               .digest = file->digest,
                               .owner = file->owner,
                               .mode = file->status.st_mode & 07777,
                               .size = (int64_t)file->bytes.length};
}

const char *disk_compare(const struct file_entry *entry)
{
    HF_CLEANUP(disk_file_clear) struct disk_file file = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = disk_read(entry->path, &file);
    uid_t user = 0;
    gid_t group = 0;

    if (!file.exists)
        return error != NULL ? "unreadable" : "missing";
    error = owner_find(entry->owner, &user, &group);
    if (error != NULL || user != file.status.st_uid || group != file.status.st_gid ||
        (file.status.st_mode & 07777) != entry->mode || strcmp(file.digest, entry->digest) != 0)
        return "modified";
    return NULL;
}

/* --- writing --- */

/* permissions is MODE:USER:GROUP, or NULL for a private directory. */
static struct hf_error *make_directory(const char *path, const char *permissions)
{
    HF_CLEANUP(place_clear) struct place place = {-1, NULL};
    struct hf_error *error = place_find(path, &place);

    if (error != NULL)
        return error;
    if (mkdirat(place.directory, place.name, 0700) != 0)
        return system_error(place.directory < 0 ? ENOENT : errno);
    if (permissions != NULL) {
        HF_CLEANUP(close_fd)
        int fd = openat(place.directory, place.name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        char *owner;
        mode_t mode = (mode_t)strtoul(permissions, &owner, 8);

        error = set_permissions(fd, owner + (*owner == ':'), mode);
    }
    if (error != NULL)
        unlinkat(place.directory, place.name, AT_REMOVEDIR);
    return error != NULL ? error : place_sync(&place);
}

static struct hf_error *make_directories(const struct file_entry *entry)
{
    HF_CLEANUP(hf_freep) char *list = hf_strdup(entry->directories);
    struct hf_error *error = NULL;
    char *rest = list;

    strsep(&rest, "/");
    for (const char *slash = entry->path; error == NULL && (slash = strchr(slash + 1, '/')) != NULL;) {
        HF_CLEANUP(hf_freep) char *directory = hf_strndup(entry->path, (size_t)(slash - entry->path));
        const char *permissions = strsep(&rest, "/");

        if (access(directory, F_OK) != 0)
            error = hf_error_wrap(make_directory(directory, permissions), "cannot create %s", directory);
    }
    return error;
}

static struct hf_error *place_write(const struct place *place, const struct file_entry *entry,
                                    const struct hf_buf *bytes)
{
    HF_CLEANUP(close_fd) int fd = -1;
    struct hf_error *error;
    int number;

    if (place->directory < 0)
        return system_error(ENOENT);
    unlinkat(place->directory, TEMPORARY, 0);
    fd = openat(place->directory, TEMPORARY, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return system_error(errno);
    number = hf_write_all(fd, hf_buf_text(bytes), bytes->length);
    error = number != 0 ? system_error(number) : set_permissions(fd, entry->owner, (mode_t)entry->mode);
    if (error == NULL && renameat(place->directory, TEMPORARY, place->directory, place->name) != 0)
        error = system_error(errno);
    if (error != NULL)
        unlinkat(place->directory, TEMPORARY, 0);
    return error != NULL ? error : place_sync(place);
}

struct hf_error *disk_write(const struct file_entry *entry, const struct hf_buf *bytes)
{
    HF_CLEANUP(place_clear) struct place place = {-1, NULL};
    struct hf_error *error = make_directories(entry);

    if (error == NULL)
        error = place_find(entry->path, &place);
    if (error == NULL)
        error = place_write(&place, entry, bytes);
    return hf_error_wrap(error, "cannot write %s", entry->path);
}

struct hf_error *disk_remove(const char *path)
{
    HF_CLEANUP(place_clear) struct place place = {-1, NULL};
    struct hf_error *error = place_find(path, &place);

    if (error == NULL && place.directory >= 0)
        error = unlinkat(place.directory, place.name, 0) != 0 && errno != ENOENT ? system_error(errno)
                                                                                 : place_sync(&place);
    return hf_error_wrap(error, "cannot remove %s", path);
}
