/* idle.c - lab-idle: clients that keep idle TCP connections, and reconnect when a connection is closed.
 *
 *     lab-idle serve PORT                      greets each client with one byte, and keeps the connection
 *     lab-idle connect ADDRESS PORT COUNT [FIRST]
 *                                              keeps COUNT connections to such a server; with FIRST, the
 * clients always use the local ports from that number on
 *
 * The clients never write and use no keepalive.  They print "connected COUNT" when all have been greeted for
 * the first time, and "reconnected TIME ERROR" for each later greeting.  TIME is in microseconds since 1970,
 * and ERROR is "reset" or "closed", for the way in which the previous connection ended.  Both modes run until
 * they are killed, or for an hour. */
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "tests/lab/tool.h"

enum { EVENTS = 256, LIFETIME_S = 3600, OPENING_MAX = 200, RETRY_US = 1000 };

struct client {
    int fd;
    uint16_t port; /* 0 for any */
    bool greeted;
    const char *ended; /* how the last greeted connection ended; NULL before that */
};

static void watch(int poller, int fd, epoll_data_t data)
{
    if (epoll_ctl(poller, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = EPOLLIN, .data = data}) != 0)
        tool_fail("epoll_ctl");
}

static void accept_all(int poller, int listener)
{
    for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK)) >= 0;) {
        send(fd, "!", 1, MSG_NOSIGNAL);
        watch(poller, fd, (epoll_data_t){.fd = fd});
    }
}

static void serve(int poller, const char *port)
{
    const struct sockaddr_in6 any = {.sin6_family = AF_INET6,
                                     .sin6_port = htons((uint16_t)strtol(port, NULL, 10))};
    int listener = socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK, 0);

    if (listener < 0 || bind(listener, (const struct sockaddr *)&any, sizeof(any)) != 0 ||
        listen(listener, SOMAXCONN) != 0)
        tool_fail("listen");
    watch(poller, listener, (epoll_data_t){.fd = listener});
    for (;;) {
        struct epoll_event events[EVENTS];
        int count = epoll_wait(poller, events, EVENTS, -1);

        for (int i = 0; i < count; i++)
            if (events[i].data.fd == listener)
                accept_all(poller, listener);
            else
                close(events[i].data.fd);
    }
}

static void client_open(int poller, const struct addrinfo *server, struct client *client)
{
    /* The port is at the same place in an IPv4 address. */
    const struct sockaddr_in6 local = {.sin6_family = (sa_family_t)server->ai_family,
                                       .sin6_port = htons(client->port)};

    client->greeted = false;
    client->fd = socket(server->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (client->fd < 0 ||
        (client->port != 0 && bind(client->fd, (const struct sockaddr *)&local, server->ai_addrlen) != 0) ||
        (connect(client->fd, server->ai_addr, server->ai_addrlen) != 0 && errno != EINPROGRESS))
        tool_fail("connect");
    watch(poller, client->fd, (epoll_data_t){.ptr = client});
}

/* Returns whether the client was greeted for the first time. */
static bool client_read(int poller, const struct addrinfo *server, struct client *client)
{
    char byte;
    ssize_t length = recv(client->fd, &byte, 1, 0);
    struct timespec now;

    if (length <= 0) {
        if (client->greeted)
            client->ended = length < 0 && errno == ECONNRESET ? "reset" : "closed";
        else
            usleep(RETRY_US);
        close(client->fd);
        client_open(poller, server, client);
        return false;
    }
    client->greeted = true;
    clock_gettime(CLOCK_REALTIME, &now);
    if (client->ended != NULL)
        printf("reconnected %lld%06ld %s\n", (long long)now.tv_sec, now.tv_nsec / 1000, client->ended);
    return client->ended == NULL;
}

static void connect_all(int poller, const char *address, const char *port, long total, long first_port)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    struct client *clients = calloc((size_t)total, sizeof(*clients));
    struct addrinfo *server;
    long opened = 0, greeted = 0;

    if (clients == NULL || getaddrinfo(address, port, &hints, &server) != 0)
        tool_fail(address);
    for (long i = 0; i < total && first_port != 0; i++)
        clients[i].port = (uint16_t)(first_port + i);
    for (;;) {
        struct epoll_event events[EVENTS];
        int count;

        while (opened < total && opened - greeted < OPENING_MAX)
            client_open(poller, server, &clients[opened++]);
        count = epoll_wait(poller, events, EVENTS, -1);
        for (int i = 0; i < count; i++)
            if (client_read(poller, server, events[i].data.ptr) && ++greeted == total)
                printf("connected %ld\n", total);
        fflush(stdout);
    }
}

int main(int argc, char **argv)
{
    int poller = epoll_create1(0);
    struct rlimit files;

    if (poller < 0 || getrlimit(RLIMIT_NOFILE, &files) != 0)
        tool_fail("start");
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    alarm(LIFETIME_S);
    if (argc == 3 && strcmp(argv[1], "serve") == 0)
        serve(poller, argv[2]);
    if ((argc == 5 || argc == 6) && strcmp(argv[1], "connect") == 0 && strtol(argv[4], NULL, 10) > 0)
        connect_all(poller, argv[2], argv[3], strtol(argv[4], NULL, 10),
                    argc == 6 ? strtol(argv[5], NULL, 10) : 0);
    fputs("usage: lab-idle serve PORT | lab-idle connect ADDRESS PORT COUNT [FIRST]\n", stderr);
    return 2;
}
