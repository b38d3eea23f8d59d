/* file.c - see file.h. */
#include "lib/file.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

int hf_read_all(int fd, size_t limit, struct hf_buf *bytes)
{
    char chunk[16384];

    while (bytes->length <= limit) {
        ssize_t got = read(fd, chunk, sizeof(chunk));

        if (got == 0)
            return 0;
        if (got > 0)
            hf_buf_add(bytes, chunk, (size_t)got);
        else if (errno != EINTR)
            return errno;
    }
    return EFBIG;
}

int hf_read_file(const char *path, size_t limit, struct hf_buf *bytes)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY), error;

    if (fd < 0)
        return errno;
    error = hf_read_all(fd, limit, bytes);
    close(fd);
    return error;
}

int hf_write_all(int fd, const void *bytes, size_t length)
{
    for (size_t done = 0; done < length;) {
        ssize_t written = write(fd, (const char *)bytes + done, length - done);

        if (written == 0)
            return ENOSPC;
        if (written > 0)
            done += (size_t)written;
        else if (errno != EINTR)
            return errno;
    }
    return 0;
}
