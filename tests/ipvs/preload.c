/* preload.c - redirects a program's generic netlink sockets, so that it can run on a kernel without IPVS.
 *
 * This is the common half of two LD_PRELOAD libraries.  The other half implements preload.h and plays the
 * kernel: standin.c for the lab, and tests/bench/checks_preload.c for the benchmark. */
#include "tests/ipvs/preload.h"

#include <dlfcn.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static char ours[PRELOAD_DESCRIPTORS];

static int is_ours(int fd)
{
    return fd >= 0 && fd < PRELOAD_DESCRIPTORS && ours[fd];
}

#define REAL(name) ((__typeof__(&(name)))dlsym(RTLD_NEXT, #name))

int socket(int domain, int type, int protocol)
{
    static __typeof__(&socket) real;
    const int size = PRELOAD_BUFFER;
    int fd;

    if (real == NULL)
        real = REAL(socket);
    if (domain != AF_NETLINK || protocol != NETLINK_GENERIC)
        return real(domain, type, protocol);
    fd = preload_connect(type & (SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (fd < 0 || fd >= PRELOAD_DESCRIPTORS)
        return -1;
    setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
    ours[fd] = 1;
    return fd;
}

int close(int fd)
{
    static __typeof__(&close) real;

    if (real == NULL)
        real = REAL(close);
    if (is_ours(fd)) {
        ours[fd] = 0;
        preload_closing(fd);
    }
    return real(fd);
}

int bind(int fd, const struct sockaddr *address, socklen_t length)
{
    return is_ours(fd) ? 0 : REAL(bind)(fd, address, length);
}

int getsockname(int fd, struct sockaddr *address, socklen_t *length)
{
    const struct sockaddr_nl me = {.nl_family = AF_NETLINK, .nl_pid = (unsigned)getpid()};

    if (!is_ours(fd))
        return REAL(getsockname)(fd, address, length);
    memcpy(address, &me, sizeof(me));
    *length = sizeof(me);
    return 0;
}

static ssize_t after_send(int fd, ssize_t sent)
{
    if (sent > 0)
        preload_sent(fd);
    return sent;
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
    /* The netlink address and the credentials mean nothing to a connected UNIX socket. */
    const struct msghdr bare = {.msg_iov = message->msg_iov, .msg_iovlen = message->msg_iovlen};

    return is_ours(fd) ? after_send(fd, REAL(sendmsg)(fd, &bare, flags)) : REAL(sendmsg)(fd, message, flags);
}

ssize_t sendto(int fd, const void *bytes, size_t length, int flags, const struct sockaddr *to,
               socklen_t to_length)
{
    return is_ours(fd) ? after_send(fd, REAL(sendto)(fd, bytes, length, flags, NULL, 0))
                       : REAL(sendto)(fd, bytes, length, flags, to, to_length);
}

ssize_t recvmsg(int fd, struct msghdr *message, int flags)
{
    const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};
    void *name = message->msg_name;
    ssize_t got;

    if (!is_ours(fd))
        return REAL(recvmsg)(fd, message, flags);
    message->msg_name = NULL;
    message->msg_namelen = 0;
    got = REAL(recvmsg)(fd, message, flags);
    if (name != NULL) {
        memcpy(name, &kernel, sizeof(kernel));
        message->msg_name = name;
        message->msg_namelen = sizeof(kernel);
    }
    return got;
}
