/* tcp.c - see tcp.h. */
#include "setup/tcp.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static struct hf_error *tcp_try(const struct addrinfo *at, int timeout_ms, int *fd)
{
    struct pollfd wait = {.fd = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
                          .events = POLLOUT};
    int failed = 0;
    socklen_t length = sizeof(failed);

    if (wait.fd < 0)
        return hf_error_errno(errno, "no socket");
    if (connect(wait.fd, at->ai_addr, at->ai_addrlen) != 0) {
        failed = errno;
        if (failed == EINPROGRESS) {
            failed = ETIMEDOUT;
            if (poll(&wait, 1, timeout_ms) == 1)
                getsockopt(wait.fd, SOL_SOCKET, SO_ERROR, &failed, &length);
        }
    }
    if (failed != 0) {
        close(wait.fd);
        return hf_error_new(HF_FAILED, "%s", strerror(failed));
    }
    *fd = wait.fd;
    return NULL;
}

struct hf_error *tcp_connect(const char *host, uint32_t port, int timeout_ms, int *fd)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct addrinfo *found;
    struct hf_error *error;
    char number[8];
    int code;

    snprintf(number, sizeof(number), "%u", port);
    code = getaddrinfo(host, number, &hints, &found);
    if (code != 0)
        return hf_error_new(HF_FAILED, "%s", gai_strerror(code));
    error = tcp_try(found, timeout_ms, fd);
    freeaddrinfo(found);
    return error;
}
