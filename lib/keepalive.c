/* keepalive.c - see keepalive.h.
 *
 * The protocol is one datagram, as described in sd_notify(3).  Linking libsystemd would add several libraries
 * to the runner, which forks for every operation, and to the guard, whose memory is locked. */
#include "lib/keepalive.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MESSAGES_IN_LIMIT = 3, START_MS = 120000, US_PER_MS = 1000, NS_PER_MS = 1000000 };

static int64_t keepalive_interval_ns(const struct hf_keepalive *keepalive)
{
    return keepalive->limit_ms * NS_PER_MS / keepalive->messages;
}

/* Each message repeats the limit, because an earlier one may have been lost. */
static void keepalive_send(const struct hf_keepalive *keepalive, int64_t extra_ms)
{
    char message[64];
    int length = snprintf(message, sizeof(message), "WATCHDOG_USEC=%" PRId64 "\nWATCHDOG=1",
                          (keepalive->limit_ms + extra_ms) * US_PER_MS);
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd < 0)
        return;
    sendto(fd, message, (size_t)length, MSG_NOSIGNAL, (const struct sockaddr *)&keepalive->manager,
           keepalive->manager_length);
    close(fd);
}

void hf_keepalive_init(struct hf_keepalive *keepalive)
{
    const char *path = getenv("NOTIFY_SOCKET"), *limit_us = getenv("WATCHDOG_USEC");
    int64_t limit_ms = limit_us == NULL ? 0 : strtoll(limit_us, NULL, 10) / US_PER_MS;
    size_t length;

    *keepalive =
        (struct hf_keepalive){.manager.sun_family = AF_UNIX, .messages = MESSAGES_IN_LIMIT, .due = INT64_MAX};
    if (path == NULL || limit_ms <= 0 || limit_ms > INT32_MAX)
        return;
    length = strnlen(path, sizeof(keepalive->manager.sun_path));
    memcpy(keepalive->manager.sun_path, path, length);
    if (path[0] == '@')
        keepalive->manager.sun_path[0] = '\0';
    keepalive->manager_length = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
    keepalive->limit_ms = limit_ms;
    keepalive->due = 0;
    keepalive_send(keepalive, START_MS);
}

void hf_keepalive_hide(void)
{
    unsetenv("NOTIFY_SOCKET");
    unsetenv("WATCHDOG_USEC");
    unsetenv("WATCHDOG_PID");
}

void hf_keepalive_step(struct hf_keepalive *keepalive, int64_t now)
{
    if (now < keepalive->due)
        return;
    keepalive->due = now + keepalive_interval_ns(keepalive);
    keepalive_send(keepalive, keepalive->extra_ms);
}

static void keepalive_tick(void *context)
{
    struct hf_keepalive *keepalive = context;
    qb_loop_timer_handle timer;

    keepalive_send(keepalive, keepalive->extra_ms);
    qb_loop_timer_add(keepalive->loop, QB_LOOP_HIGH, (uint64_t)keepalive_interval_ns(keepalive), keepalive,
                      keepalive_tick, &timer);
}

void hf_keepalive_attach(struct hf_keepalive *keepalive, qb_loop_t *loop)
{
    keepalive->loop = loop;
    if (keepalive->limit_ms != 0)
        keepalive_tick(keepalive);
}

void hf_keepalive_allow(struct hf_keepalive *keepalive, int64_t extra_ms)
{
    if (keepalive->limit_ms == 0 || extra_ms == keepalive->extra_ms)
        return;
    keepalive->extra_ms = extra_ms;
    keepalive_send(keepalive, extra_ms);
}
