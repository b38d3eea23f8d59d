/* hidden_mount.c - see hidden_mount.h.
 *
 * A note is a symbolic link to the kernel's name for the disk and the directory of its first mount, as in
 * "dm-3/srv/app".  A short link needs no data block, so it can be created even if /run is full. */
#include "daemon/runner/hidden_mount.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/log.h"

#define NOTE_PREFIX HF_RUNDIR "/mounted-"
#define FIRST_PID_NAMESPACE 0xEFFFFFFCU /* the inode that the kernel reserves for it */

/* Returns the link's target, or NULL. */
static char *hidden_mount_read_link(const char *link)
{
    char target[PATH_MAX] = "";

    return readlink(link, target, sizeof(target) - 1) > 0 ? hf_strdup(target) : NULL;
}

/* Returns the kernel's name for a block device, or NULL.  A path outside /dev could be on a hung file system.
 */
static char *hidden_mount_disk_name(const char *device)
{
    HF_CLEANUP(hf_freep) char *link = NULL, *target = NULL;
    struct stat status;

    if (device == NULL || strncmp(device, "/dev/", strlen("/dev/")) != 0 || stat(device, &status) != 0 ||
        !S_ISBLK(status.st_mode))
        return NULL;
    link = hf_asprintf("/sys/dev/block/%u:%u", major(status.st_rdev), minor(status.st_rdev));
    target = hidden_mount_read_link(link);
    return target != NULL ? hf_strdup(basename(target)) : NULL;
}

static bool hidden_mount_is_at(const struct mntent *mount, const char *directory)
{
    size_t length = strlen(mount->mnt_dir);

    return directory != NULL && strncmp(directory, mount->mnt_dir, length) == 0 &&
           directory[length + strspn(directory + length, "/")] == '\0';
}

/* Describes the first visible mount of the disk as a note does, or returns NULL.  The directory selects the
 * mount if disk is NULL. */
static char *hidden_mount_search_table(const char *disk, const char *directory)
{
    FILE *table = setmntent("/proc/self/mounts", "re");
    char *found = NULL;

    if (table == NULL)
        return NULL;
    for (const struct mntent *mount; found == NULL && (mount = getmntent(table)) != NULL;) {
        HF_CLEANUP(hf_freep) char *name = hidden_mount_disk_name(mount->mnt_fsname);

        if (name != NULL && (disk != NULL ? strcmp(name, disk) == 0 : hidden_mount_is_at(mount, directory)))
            found = hf_asprintf("%s%s", name, mount->mnt_dir);
    }
    endmntent(table);
    return found;
}

static char *hidden_mount_disk_of(const char *note)
{
    return note != NULL ? hf_strndup(note, strcspn(note, "/")) : NULL;
}

/* systemd derives the name of a mount unit from its directory; see systemd-escape(1). */
static char *hidden_mount_directory_of_unit(const char *name, const char *end)
{
    struct hf_buf directory = {0};

    hf_buf_putc(&directory, '/');
    for (const char *at = name; at < end; at++) {
        if (*at == '\\' && end - at > 3) {
            hf_buf_putc(&directory, (char)strtol((char[]){at[2], at[3], '\0'}, NULL, 16));
            at += 3;
        } else {
            hf_buf_add(&directory, *at == '-' ? "/" : at, 1);
        }
    }
    return hf_buf_take(&directory);
}

/* Returns NULL if the resource is not a file system. */
static char *hidden_mount_directory(const struct operation *call)
{
    const char *suffix = strrchr(call->type, '.');

    if (strcmp(call->type, "Filesystem") == 0)
        return hf_strdup(operation_param(call, "directory"));
    return suffix != NULL && strcmp(suffix, ".mount") == 0
               ? hidden_mount_directory_of_unit(call->type, suffix)
               : NULL;
}

/* The directory identifies a disk that is configured by its label or UUID, or in a unit. */
static char *hidden_mount_disk_of_call(const struct operation *call)
{
    HF_CLEANUP(hf_freep) char *directory = hidden_mount_directory(call), *mount = NULL;
    char *disk;

    if (directory == NULL)
        return NULL;
    disk = hidden_mount_disk_name(operation_param(call, "device"));
    if (disk != NULL)
        return disk;
    mount = hidden_mount_search_table(NULL, directory);
    return hidden_mount_disk_of(mount);
}

void runner_hidden_mount_note(const struct operation *call)
{
    HF_CLEANUP(hf_freep) char *disk = hidden_mount_disk_of_call(call), *first = NULL, *path = NULL;

    if (disk == NULL || strchr(call->resource, '/') != NULL)
        return;
    first = hidden_mount_search_table(disk, NULL);
    path = hf_asprintf(NOTE_PREFIX "%s", call->resource);
    if (first != NULL && symlink(first, path) != 0 && errno != EEXIST)
        hf_warn("%s: cannot create %s: %s", call->resource, path, strerror(errno));
}

/* Cluster file systems are not listed, because several nodes may use them. */
static bool hidden_mount_is_in_use(const char *disk)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("/sys/fs/{ext4,xfs,btrfs/*/devices}/%s", disk);
    glob_t found = {0};
    bool is_in_use = glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found) == 0;

    globfree(&found);
    return is_in_use;
}

static int hidden_mount_count_resources(const char *disk)
{
    glob_t found = {0};
    int count = 0;

    glob(NOTE_PREFIX "*", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        HF_CLEANUP(hf_freep) char *note = hidden_mount_read_link(found.gl_pathv[i]);
        HF_CLEANUP(hf_freep) char *noted = hidden_mount_disk_of(note);

        count += noted != NULL && strcmp(noted, disk) == 0;
    }
    globfree(&found);
    return count;
}

/* A container sees the file systems of the whole machine in sysfs, perhaps those of another node. */
static bool hidden_mount_has_own_kernel(void)
{
    struct stat status;

    return stat("/proc/self/ns/pid", &status) == 0 && status.st_ino == FIRST_PID_NAMESPACE;
}

/* Without a note, someone else may have mounted the configured disk. */
static char *hidden_mount_suspect(const struct operation *call, const char *note)
{
    if (note != NULL)
        return hidden_mount_disk_of(note);
    return strcmp(call->type, "Filesystem") == 0 && hidden_mount_has_own_kernel()
               ? hidden_mount_disk_name(operation_param(call, "device"))
               : NULL;
}

/* If the first mount is still there, the resource is running, or has only added a mount to one of the
 * machine's own disks.  A later mount may be that of another resource, such as a subvolume. */
char *runner_hidden_mount_find(const struct operation *call)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(NOTE_PREFIX "%s", call->resource);
    HF_CLEANUP(hf_freep)
    char *note = hidden_mount_read_link(path), *disk = hidden_mount_suspect(call, note), *visible = NULL;

    if (disk == NULL)
        return NULL;
    visible = hidden_mount_search_table(disk, NULL);
    if (!hidden_mount_is_in_use(disk) || (visible != NULL && (note == NULL || strcmp(visible, note) == 0 ||
                                                              hidden_mount_count_resources(disk) > 1))) {
        unlink(path);
        return NULL;
    }
    if (visible != NULL)
        return hf_asprintf(
            "/dev/%s is still in use, because it is also mounted on %s; hint: unmount that directory", disk,
            visible + strlen(disk));
    return hf_asprintf(
        "/dev/%s is still in use, for example after 'umount -l' or in another mount namespace; "
        "hint: end the processes or containers that use it, or reset the node",
        disk);
}
