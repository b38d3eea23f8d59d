/* port_responder.c - see port_responder.h. */
#include "daemon/guardd/port_responder.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/clock.h"

enum {
    CONNECTIONS = 32, /* a further connection displaces the oldest */
    IDLE_MS = 5000,   /* all are closed after this long without activity */
    BACKLOG = 128,
    RETRY_MS = 100,
};

struct port_responder {
    int listener;
};

/* --- the thread --- */

static void hang_up(struct pollfd *connection)
{
    if (connection->fd >= 0)
        close(connection->fd);
    connection->fd = -1;
}

static void take_connection(int listener, struct pollfd *connection)
{
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

    if (fd < 0) {
        if (errno == EMFILE || errno == ENFILE)
            hf_sleep_ms(RETRY_MS);
        return;
    }
    hang_up(connection);
    *connection = (struct pollfd){.fd = fd, .events = POLLIN};
}

/* The response follows the first bytes of a request.  The connection then stays open until the client closes
 * it, because closing it with bytes unread would reset it, and the client might lose the response. */
static void answer(struct pollfd *connection, bool *answered)
{
    static const char response[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    char bytes[4096];

    if (recv(connection->fd, bytes, sizeof(bytes), 0) <= 0) {
        hang_up(connection);
    } else if (!*answered) {
        *answered = true;
        send(connection->fd, response, sizeof(response) - 1, MSG_NOSIGNAL);
        shutdown(connection->fd, SHUT_WR);
    }
}

static void *serve(void *context)
{
    struct pollfd all[CONNECTIONS + 1], *listener = &all[CONNECTIONS];
    bool answered[CONNECTIONS] = {0};
    size_t next = 0;

    for (size_t i = 0; i < CONNECTIONS; i++)
        all[i] = (struct pollfd){.fd = -1};
    *listener = (struct pollfd){.fd = (int)(intptr_t)context, .events = POLLIN};
    while (listener->fd >= 0) {
        int ready = poll(all, HF_ARRAY_LENGTH(all), IDLE_MS);
        bool stops = (listener->revents & (POLLHUP | POLLERR)) != 0;

        for (size_t i = 0; i < CONNECTIONS; i++) {
            if (ready == 0 || stops)
                hang_up(&all[i]);
            else if (all[i].revents != 0)
                answer(&all[i], &answered[i]);
        }
        if (stops) {
            hang_up(listener);
        } else if (listener->revents != 0) {
            answered[next] = false;
            take_connection(listener->fd, &all[next]);
            next = (next + 1) % CONNECTIONS;
        }
    }
    return NULL;
}

/* --- the loop --- */

/* Returns a descriptor, or -errno. */
static int listen_on(uint16_t port)
{
    const struct sockaddr_in6 any6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    const struct sockaddr_in any4 = {.sin_family = AF_INET, .sin_port = htons(port)};
    const int type = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, on = 1, off = 0;
    int fd = socket(AF_INET6, type, 0), result;
    bool ipv6 = fd >= 0;

    if (!ipv6)
        fd = socket(AF_INET, type, 0);
    if (fd < 0)
        return -errno;
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (ipv6)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
    result = ipv6 ? bind(fd, (const struct sockaddr *)&any6, sizeof(any6))
                  : bind(fd, (const struct sockaddr *)&any4, sizeof(any4));
    if (result == 0 && listen(fd, BACKLOG) == 0)
        return fd;
    result = -errno;
    close(fd);
    return result;
}

/* The thread has its own descriptor of the socket, so each side closes one without waiting for the other. */
int port_responder_start(uint16_t port, struct port_responder **responder)
{
    int fd = listen_on(port), copy, result;
    pthread_t thread;

    if (fd < 0)
        return -fd;
    copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
    /* NOLINTNEXTLINE(performance-no-int-to-ptr) */
    result = copy < 0 ? EMFILE : pthread_create(&thread, NULL, serve, (void *)(intptr_t)copy);
    if (result != 0) {
        if (copy >= 0)
            close(copy);
        close(fd);
        return result;
    }
    pthread_detach(thread);
    *responder = hf_memdup(&(struct port_responder){fd}, sizeof(**responder));
    return 0;
}

void port_responder_stop(struct port_responder *responder)
{
    if (responder == NULL)
        return;
    shutdown(responder->listener, SHUT_RDWR);
    close(responder->listener);
    free(responder);
}
