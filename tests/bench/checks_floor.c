/* checks_floor.c - the baseline of tests/bench/checks: TCP checks that only connect and close.
 *
 *     checks_floor COUNT PORT INTERVAL_MS [BATCH_MS]
 *
 * Connects to each server of checks_world.c once per interval, at evenly spread times.  With BATCH_MS,
 * it starts the checks that are due only once in that time. */
#include <errno.h>
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { PER_NETWORK = 250, MILLION = 1000000 };

static int64_t now_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL * MILLION + now.tv_nsec;
}

static void check(int epoll, uint32_t number, uint16_t port)
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    struct epoll_event event = {.events = EPOLLOUT, .data.fd = fd};

    to.sin_addr.s_addr = htonl(0x7f010000U + number / PER_NETWORK * 256 + number % PER_NETWORK + 1);
    if (fd < 0 || (connect(fd, (struct sockaddr *)&to, sizeof(to)) != 0 && errno != EINPROGRESS) ||
        epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event) != 0)
        close(fd);
}

int main(int argc, char **argv)
{
    struct epoll_event events[256];
    int epoll = epoll_create1(EPOLL_CLOEXEC);
    uint32_t count, turn = 0;
    int64_t step, batch, next = now_ns();

    if (argc != 4 && argc != 5) {
        fprintf(stderr, "usage: checks_floor COUNT PORT INTERVAL_MS [BATCH_MS]\n");
        return 2;
    }
    count = (uint32_t)strtoul(argv[1], NULL, 10);
    step = strtol(argv[3], NULL, 10) * MILLION / count;
    batch = argc == 5 ? strtol(argv[4], NULL, 10) * MILLION : 1;
    for (;;) {
        int64_t now = now_ns(), wake;
        int ready;

        for (; next <= now - now % batch; next += step)
            check(epoll, turn++ % count, (uint16_t)strtoul(argv[2], NULL, 10));
        wake = (next + batch - 1) / batch * batch;
        ready = epoll_wait(epoll, events, 256, (int)((wake - now) / MILLION) + 1);
        for (int i = 0; i < ready; i++)
            close(events[i].data.fd);
    }
}
