/* writable.c - see writable.h. */
#include "lib/writable.h"

#include <errno.h>
#include <stdint.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { BYTES_LEFT_MIN = 256 * 1024, FILES_LEFT_MIN = 16 };

int hf_check_writable(const char *directory)
{
    struct statvfs space;
    uint64_t blocks_left;

    if (access(directory, W_OK | X_OK) != 0 || statvfs(directory, &space) != 0)
        return errno;
    blocks_left = geteuid() == 0 ? space.f_bfree : space.f_bavail;
    /* A file system without such a limit reports a total of 0. */
    if ((space.f_blocks != 0 && blocks_left * space.f_frsize < BYTES_LEFT_MIN) ||
        (space.f_files != 0 && space.f_ffree < FILES_LEFT_MIN))
        return ENOSPC;
    return 0;
}
