/* corosync_calls.c - see corosync_calls.h. */
#include "daemon/holdfastd/corosync_calls.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>

enum {
    LIMIT_MIN_MS = 3000,
    SECOND_LOOK_MS = 500,
    DESCRIPTORS_MAX = 65536,
    BATCH = 512,
};

static uint32_t limit_ms = LIMIT_MIN_MS;
static volatile sig_atomic_t is_limited, is_overdue;

/* libqb names a socket after its service, in the abstract namespace or in a directory. */
static bool is_corosync_socket(int fd)
{
    static const char *const services[] = {"cfg", "cmap", "cpg", "quorum", "votequorum"};
    struct sockaddr_un peer = {0};
    socklen_t length = sizeof(peer) - 1;
    const char *name;

    if (getpeername(fd, (struct sockaddr *)&peer, &length) != 0 || peer.sun_family != AF_UNIX)
        return false;
    name = strrchr(peer.sun_path, '/');
    name = (name != NULL ? name : peer.sun_path) + 1;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(services); i++)
        if (strcmp(name, services[i]) == 0)
            return true;
    return false;
}

/* The libraries reveal a descriptor only after its handshake, which may be the call that hangs.  poll()
 * finds the open descriptors, because one system call for each number can take seconds. */
void corosync_calls_disconnect(void)
{
    struct pollfd batch[BATCH];

    for (int first = 0; first < DESCRIPTORS_MAX; first += BATCH) {
        for (int i = 0; i < BATCH; i++)
            batch[i] = (struct pollfd){.fd = first + i};
        poll(batch, BATCH, 0); /* after an error, all of them are examined */
        for (int i = 0; i < BATCH; i++)
            if ((batch[i].revents & POLLNVAL) == 0 && is_corosync_socket(batch[i].fd))
                shutdown(batch[i].fd, SHUT_RDWR);
    }
}

/* The first signal may only mean that this process was paused, so it takes a second one. */
static void on_alarm(int number)
{
    int saved = errno;

    if (is_overdue)
        corosync_calls_disconnect();
    is_overdue = is_limited;
    errno = saved;
}

void corosync_calls_set_limit(uint32_t ms)
{
    limit_ms = ms > LIMIT_MIN_MS ? ms : LIMIT_MIN_MS;
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm, .sa_flags = SA_RESTART}, NULL);
}

static struct timeval timeval_of(uint32_t ms)
{
    return (struct timeval){.tv_sec = ms / 1000, .tv_usec = (suseconds_t)(ms % 1000) * 1000};
}

bool corosync_calls_begin(void)
{
    const struct itimerval timer = {.it_value = timeval_of(limit_ms),
                                    .it_interval = timeval_of(SECOND_LOOK_MS)};

    if (is_limited)
        return false;
    is_limited = true;
    setitimer(ITIMER_REAL, &timer, NULL);
    return true;
}

void corosync_calls_end(const bool *outermost)
{
    if (!*outermost)
        return;
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    is_limited = is_overdue = false;
}
