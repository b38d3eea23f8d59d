/* checks_preload.c - for tests/bench/checks: connects a checker's IPVS requests to checks_world.c, at the
 * socket $CHECKS_KERNEL.  The table is kept in that other process, so a request costs the checker about as
 * much as a request to the kernel. */
#include "tests/ipvs/preload.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

int preload_connect(int flags)
{
    const char *path = getenv("CHECKS_KERNEL");
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    int fd;

    if (path == NULL) {
        errno = EPROTONOSUPPORT;
        return -1;
    }
    snprintf(at.sun_path, sizeof(at.sun_path), "%s", path);
    fd = socket(AF_UNIX, SOCK_SEQPACKET | flags, 0);
    if (fd >= 0 && connect(fd, (struct sockaddr *)&at, sizeof(at)) != 0) {
        close(fd);
        return -1;
    }
    return fd;
}

void preload_sent(int fd)
{
}

void preload_closing(int fd)
{
}
