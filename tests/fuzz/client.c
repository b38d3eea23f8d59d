/* client.c - see client.h. */
#include "tests/fuzz/client.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

struct client {
    qb_loop_t *loop;
    const char *rest;
    size_t left, piece;
    bool half_close;
    struct hf_buf *answer;
};

static int client_socket(void)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

    if (fd < 0 || bind(fd, &(struct sockaddr){.sa_family = AF_UNIX}, sizeof(sa_family_t)) != 0)
        abort();
    return fd;
}

int client_listen(void)
{
    int fd = client_socket();

    if (listen(fd, 1) != 0)
        abort();
    return fd;
}

/* The socket is always writable, so the loop never sleeps. */
static int32_t client_turn(int32_t fd, int32_t events, void *context)
{
    struct client *client = context;
    size_t length = client->left < client->piece ? client->left : client->piece;
    ssize_t done = send(fd, client->rest, length, MSG_NOSIGNAL);
    char bytes[4096];

    if (done > 0) {
        client->rest += done;
        client->left -= (size_t)done;
    }
    if (client->left == 0 && client->half_close)
        shutdown(fd, SHUT_WR);
    while ((done = read(fd, bytes, sizeof(bytes))) > 0)
        hf_buf_add(client->answer, bytes, (size_t)done);
    if (done == 0 || errno != EAGAIN)
        qb_loop_stop(client->loop);
    return 0;
}

void client_ask(qb_loop_t *loop, int listener, const struct hf_buf *request, size_t piece, bool half_close,
                struct hf_buf *answer)
{
    struct client client = {loop, hf_buf_text(request), request->length, piece, half_close, answer};
    struct sockaddr_un address;
    socklen_t length = sizeof(address);
    int fd = client_socket();

    if (getsockname(listener, (struct sockaddr *)&address, &length) != 0 ||
        connect(fd, (struct sockaddr *)&address, length) != 0)
        abort();
    qb_loop_poll_add(loop, QB_LOOP_LOW, fd, POLLIN | POLLOUT, &client, client_turn);
    qb_loop_run(loop);
    qb_loop_poll_del(loop, fd);
    close(fd);
}
