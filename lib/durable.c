/* durable.c - see durable.h. */
#include "lib/durable.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/file.h"

int hf_sync_folder_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    HF_CLEANUP(hf_freep) char *folder = hf_strndup(path, slash == NULL ? 0 : (size_t)(slash - path) + 1);
    int fd = open(slash == NULL ? "." : folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int error = fd < 0 || (fsync(fd) != 0 && errno != EINVAL) ? errno : 0; /* EINVAL: not supported */

    if (fd >= 0)
        close(fd);
    return error;
}

int hf_replace_file(const char *path, const void *bytes, size_t length, mode_t mode, gid_t group)
{
    HF_CLEANUP(hf_freep) char *beside = hf_asprintf("%s.new", path);
    int error = unlink(beside) != 0 && errno != ENOENT ? errno : 0;
    int fd = error != 0 ? -1 : open(beside, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    if (fd < 0)
        return error != 0 ? error : errno;
    error = hf_write_all(fd, bytes, length);
    if (error == 0 && (fchown(fd, (uid_t)-1, group) != 0 || fchmod(fd, mode) != 0 || fsync(fd) != 0))
        error = errno;
    if (close(fd) != 0 && error == 0)
        error = errno;
    if (error == 0 && rename(beside, path) != 0)
        error = errno;
    if (error != 0)
        unlink(beside);
    return error != 0 ? error : hf_sync_folder_of(path);
}
