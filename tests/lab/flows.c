/* flows.c - lab-flows: many TCP connections through a gateway, and a report on which of them break.
 *
 *     lab-flows serve PORT                     echoes TCP and UDP
 *     lab-flows connect ADDRESS PORT COUNT     keeps COUNT connections to such a server, and replaces broken
 * ones
 *
 * Each connection sends a byte every 5 s, and the first one every 10 ms.  One in 50 is short-lived: it sends
 * a byte every 200 ms, and is replaced after 4 s.  A UDP flow with a datagram every 2 ms measures the path.
 *
 * The client prints "connected COUNT" once, and "broken OPENED NOW reset|hung" for each connection that had
 * worked and then failed, with times in seconds since 1970.  On SIGUSR1 it uses every connection, and prints
 * "checked COUNT path MS tcp MS" when all have answered.  The two times are the longest silence of the UDP
 * flow and of the first connection since the previous report.  Both modes end after four hours. */
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "tests/lab/tool.h"

#define MS INT64_C(1000000)

enum { EVENTS = 256, LIFETIME_S = 4 * 3600, SHORT_LIVED_EVERY = 50, STARTS_PER_TICK = 40 };
enum { TICK_MS = 2, BUSY_MS = 10, SHORT_MS = 200, QUIET_MS = 5000, SHORT_LIFE_MS = 4000, HUNG_MS = 15000 };

struct flow {
    int fd;          /* -1: to be opened */
    double opened;   /* when the server first answered; 0 before that */
    int64_t sent_at; /* of the byte that has no answer yet, or 0 */
    int64_t due_at, ends_at;
    bool is_checked; /* it has answered a byte that was sent after the check began */
};

struct silence {
    int64_t heard_at, longest;
};

struct client {
    const struct addrinfo *server;
    int poller, udp, count;
    struct flow *flows;
    int64_t check_at; /* 0: no check is in progress */
    bool is_connected;
    struct silence path, tcp;
};

static volatile sig_atomic_t check_wanted;

static void on_signal(int number)
{
    check_wanted = 1;
}

static double wall_clock(void)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void watch(int poller, int fd, int operation, uint32_t events, int key)
{
    if (epoll_ctl(poller, operation, fd, &(struct epoll_event){.events = events, .data.fd = key}) != 0)
        tool_fail("epoll_ctl");
}

/* --- the server --- */

static int open_server(int poller, int type, const char *port)
{
    const struct sockaddr_in6 any = {.sin6_family = AF_INET6,
                                     .sin6_port = htons((uint16_t)strtol(port, NULL, 10))};
    int fd = socket(AF_INET6, type | SOCK_NONBLOCK, 0);

    if (fd < 0 || bind(fd, (const struct sockaddr *)&any, sizeof(any)) != 0 ||
        (type == SOCK_STREAM && listen(fd, SOMAXCONN) != 0))
        tool_fail("listen");
    watch(poller, fd, EPOLL_CTL_ADD, EPOLLIN, fd);
    return fd;
}

static void echo(int fd, bool is_stream)
{
    struct sockaddr_in6 from;
    socklen_t size = sizeof(from);
    char byte;

    if (recvfrom(fd, &byte, 1, 0, (struct sockaddr *)&from, &size) == 1)
        sendto(fd, &byte, 1, MSG_NOSIGNAL, is_stream ? NULL : (struct sockaddr *)&from, is_stream ? 0 : size);
    else if (is_stream)
        close(fd);
}

static void serve(int poller, const char *port)
{
    int udp = open_server(poller, SOCK_DGRAM, port), listener = open_server(poller, SOCK_STREAM, port);

    for (;;) {
        struct epoll_event events[EVENTS];
        int count = epoll_wait(poller, events, EVENTS, -1);

        for (int i = 0; i < count; i++) {
            int fd = events[i].data.fd;

            if (fd != listener)
                echo(fd, fd != udp);
            else if ((fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK)) >= 0)
                watch(poller, fd, EPOLL_CTL_ADD, EPOLLIN, fd);
        }
    }
}

/* --- the client --- */

static void hear(struct silence *silence, int64_t now)
{
    if (silence->heard_at != 0 && now - silence->heard_at > silence->longest)
        silence->longest = now - silence->heard_at;
    silence->heard_at = now;
}

static bool is_short_lived(int index)
{
    return index % SHORT_LIVED_EVERY == SHORT_LIVED_EVERY - 1;
}

static int64_t period_of(int index)
{
    return (index == 0 ? BUSY_MS : is_short_lived(index) ? SHORT_MS : QUIET_MS) * MS;
}

static int open_socket(const struct client *client, int type)
{
    int fd = socket(client->server->ai_family, type | SOCK_NONBLOCK, 0);

    if (fd < 0)
        tool_fail("socket");
    if (connect(fd, client->server->ai_addr, client->server->ai_addrlen) != 0 && errno != EINPROGRESS)
        tool_fail("connect");
    return fd;
}

static void flow_open(struct client *client, int index, int64_t now)
{
    struct flow *flow = &client->flows[index];
    int64_t life = SHORT_LIFE_MS * MS;

    /* The first generation ends at different times, so that connections of every age exist. */
    if (flow->ends_at == 0)
        life += life * index / client->count;
    *flow = (struct flow){.fd = open_socket(client, SOCK_STREAM), .sent_at = now, .ends_at = now + life};
    watch(client->poller, flow->fd, EPOLL_CTL_ADD, EPOLLOUT, index);
}

/* A reset leaves no socket in TIME_WAIT. */
static void flow_close(struct flow *flow, const char *failure)
{
    if (failure != NULL && flow->opened != 0)
        printf("broken %.6f %.6f %s\n", flow->opened, wall_clock(), failure);
    setsockopt(flow->fd, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1}, sizeof(struct linger));
    close(flow->fd);
    *flow = (struct flow){.fd = -1, .ends_at = flow->ends_at};
}

static void flow_send(struct flow *flow, int64_t now)
{
    flow->sent_at = now;
    if (send(flow->fd, "!", 1, MSG_NOSIGNAL) != 1)
        flow_close(flow, "reset");
}

static void flow_event(struct client *client, int index, uint32_t events, int64_t now)
{
    struct flow *flow = &client->flows[index];
    int64_t period = period_of(index);
    char byte;

    if (events == EPOLLOUT) {
        watch(client->poller, flow->fd, EPOLL_CTL_MOD, EPOLLIN, index);
        flow_send(flow, now);
        return;
    }
    if (recv(flow->fd, &byte, 1, 0) != 1) {
        flow_close(flow, "reset");
        return;
    }
    if (flow->opened == 0)
        flow->opened = wall_clock();
    if (index == 0)
        hear(&client->tcp, now);
    flow->is_checked = flow->sent_at >= client->check_at;
    flow->sent_at = 0;
    /* Each connection has its own phase, so that the load is even. */
    flow->due_at = now + period - (now + period * index / client->count) % period;
}

static void report(struct client *client)
{
    printf("checked %d path %.1f tcp %.1f\n", client->count, (double)client->path.longest / MS,
           (double)client->tcp.longest / MS);
    client->path.longest = client->tcp.longest = client->check_at = 0;
}

static void tick(struct client *client, int64_t now)
{
    int starts = STARTS_PER_TICK, working = 0, checked = 0;

    send(client->udp, "!", 1, 0);
    for (int i = 0; i < client->count; i++) {
        struct flow *flow = &client->flows[i];

        working += flow->opened != 0;
        checked += flow->is_checked;
        if (flow->fd < 0) {
            if (starts-- > 0)
                flow_open(client, i, now);
        } else if (flow->sent_at != 0) {
            if (now - flow->sent_at > HUNG_MS * MS)
                flow_close(flow, "hung");
        } else if (is_short_lived(i) && now >= flow->ends_at && client->is_connected &&
                   client->check_at == 0) {
            flow_close(flow, NULL);
        } else if (now >= flow->due_at || (client->check_at != 0 && !flow->is_checked && starts-- > 0)) {
            flow_send(flow, now);
        }
    }
    if (!client->is_connected && working == client->count) {
        client->is_connected = true;
        printf("connected %d\n", client->count);
    }
    if (client->check_at != 0 && checked == client->count && now - client->path.heard_at < SHORT_MS * MS)
        report(client);
}

static void begin_check(struct client *client, int64_t now)
{
    check_wanted = 0;
    client->check_at = now;
    for (int i = 0; i < client->count; i++)
        client->flows[i].is_checked = false;
}

static void run_client(struct client *client)
{
    client->flows = calloc((size_t)client->count, sizeof(*client->flows));
    if (client->flows == NULL)
        tool_fail("calloc");
    for (int i = 0; i < client->count; i++)
        client->flows[i].fd = -1;
    client->udp = open_socket(client, SOCK_DGRAM);
    watch(client->poller, client->udp, EPOLL_CTL_ADD, EPOLLIN, -1);
    signal(SIGUSR1, on_signal);
    for (int64_t tick_at = 0;;) {
        struct epoll_event events[EVENTS];
        int count = epoll_wait(client->poller, events, EVENTS, TICK_MS);
        int64_t now = tool_now_ns();
        char byte;

        for (int i = 0; i < count; i++)
            if (events[i].data.fd >= 0)
                flow_event(client, events[i].data.fd, events[i].events, now);
            else if (recv(client->udp, &byte, 1, 0) == 1)
                hear(&client->path, now);
        if (check_wanted)
            begin_check(client, now);
        if (now >= tick_at) {
            tick(client, now);
            tick_at = now + TICK_MS * MS;
        }
    }
}

int main(int argc, char **argv)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    int poller = epoll_create1(0), count = argc == 5 ? (int)strtol(argv[4], NULL, 10) : 0;
    struct addrinfo *server;
    struct rlimit files;

    if (poller < 0 || getrlimit(RLIMIT_NOFILE, &files) != 0)
        tool_fail("start");
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    setvbuf(stdout, NULL, _IOLBF, 0);
    alarm(LIFETIME_S);
    if (argc == 3 && strcmp(argv[1], "serve") == 0)
        serve(poller, argv[2]);
    if (count > 0 && strcmp(argv[1], "connect") == 0 && getaddrinfo(argv[2], argv[3], &hints, &server) == 0)
        run_client(&(struct client){.server = server, .poller = poller, .count = count});
    fputs("usage: lab-flows serve PORT | connect ADDRESS PORT COUNT\n", stderr);
    return 2;
}
