/* keepalive.c - see keepalive.h.
 *
 * The protocol is one datagram, as described in sd_notify(3).  Linking libsystemd would add several libraries
 * to a process that forks for every operation. */
#include "daemon/runner/keepalive.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { MESSAGES_IN_TIMEOUT = 3, NS_PER_US = 1000 };

static void keepalive_send(const char *path)
{
    static const char message[] = "WATCHDOG=1";
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    size_t length = strnlen(path, sizeof(address.sun_path));
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd < 0)
        return;
    memcpy(address.sun_path, path, length);
    if (path[0] == '@')
        address.sun_path[0] = '\0';
    sendto(fd, message, strlen(message), MSG_NOSIGNAL, (const struct sockaddr *)&address,
           (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length));
    close(fd);
}

static void keepalive_tick(void *loop)
{
    const char *path = getenv("NOTIFY_SOCKET"), *timeout = getenv("WATCHDOG_USEC");
    uint64_t timeout_us = timeout == NULL ? 0 : strtoull(timeout, NULL, 10);
    qb_loop_timer_handle timer;

    if (path == NULL || timeout_us == 0)
        return;
    keepalive_send(path);
    qb_loop_timer_add(loop, QB_LOOP_HIGH, timeout_us * NS_PER_US / MESSAGES_IN_TIMEOUT, loop, keepalive_tick,
                      &timer);
}

void runner_keepalive_start(qb_loop_t *loop)
{
    keepalive_tick(loop);
}
