/* agent_server.c - see agent_server.h. */
#include "daemon/holdfastd/agent_server.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/socket.h"
#include "proto/agent_socket.h"

/* The node reserves the two highest bits of a client's handle. */
#define HANDLE_BIT (UINT64_C(1) << 61)

enum { BACKLOG = 256 };

struct caller {
    struct caller *next;
    struct agent_server *server;
    int fd;
    uint64_t handle; /* 0 until its request has arrived */
};

struct agent_server {
    qb_loop_t *loop;
    hf_control_handler *handler;
    void *context;
    int listener;
    struct caller *callers;
    uint64_t requests;
};

static void caller_close(struct agent_server *server, struct caller *caller)
{
    struct caller **link = &server->callers;

    while (*link != caller)
        link = &(*link)->next;
    *link = caller->next;
    qb_loop_poll_del(server->loop, caller->fd);
    close(caller->fd);
    free(caller);
}

/* The handler may reply at once, which frees the caller. */
static int32_t caller_read(int32_t fd, int32_t events, void *data)
{
    struct caller *caller = data;
    struct agent_server *server = caller->server;
    char request[AGENT_REQUEST_MAX + 1];
    ssize_t length = recv(fd, request, AGENT_REQUEST_MAX, MSG_DONTWAIT | MSG_TRUNC);

    if (length < 0 && (errno == EAGAIN || errno == EINTR))
        return 0;
    if (length <= 0 || length > AGENT_REQUEST_MAX || caller->handle != 0) {
        caller_close(server, caller);
        return 0;
    }
    request[length] = '\0';
    caller->handle = HANDLE_BIT | ++server->requests;
    server->handler(server->context, caller->handle, "root", request, (size_t)length);
    return 0;
}

static bool is_root(int fd)
{
    struct ucred peer;
    socklen_t length = sizeof(peer);

    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) == 0 && peer.uid == 0;
}

static int32_t agent_server_accept(int32_t listener, int32_t events, void *data)
{
    struct agent_server *server = data;

    for (int i = 0, fd;
         i < BACKLOG && (fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)) >= 0; i++) {
        struct caller *caller = hf_calloc(1, sizeof(*caller));

        *caller = (struct caller){.next = server->callers, .server = server, .fd = fd};
        server->callers = caller;
        if (!is_root(fd) || qb_loop_poll_add(server->loop, QB_LOOP_MED, fd, POLLIN, caller, caller_read) != 0)
            caller_close(server, caller);
    }
    return 0;
}

struct agent_server *agent_server_start(qb_loop_t *loop, hf_control_handler *handler, void *context)
{
    struct agent_server *server = hf_calloc(1, sizeof(*server));
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    *server = (struct agent_server){.loop = loop, .handler = handler, .context = context};
    error = hf_socket_listen(AGENT_SOCKET, SOCK_SEQPACKET, 0600, BACKLOG, &server->listener);
    if (error != NULL)
        hf_warn("%s", hf_error_text(error));
    else
        qb_loop_poll_add(loop, QB_LOOP_MED, server->listener, POLLIN, server, agent_server_accept);
    return server;
}

bool agent_server_reply(struct agent_server *server, uint64_t client, const char *reply, size_t length)
{
    if (!(client & HANDLE_BIT))
        return false;
    for (struct caller *caller = server->callers; caller != NULL; caller = caller->next) {
        if (caller->handle == client) {
            send(caller->fd, reply, length, MSG_DONTWAIT | MSG_NOSIGNAL);
            caller_close(server, caller);
            break;
        }
    }
    return true;
}

void agent_server_stop(struct agent_server *server)
{
    if (server == NULL)
        return;
    while (server->callers != NULL)
        caller_close(server, server->callers);
    if (server->listener >= 0) {
        qb_loop_poll_del(server->loop, server->listener);
        close(server->listener);
        unlink(AGENT_SOCKET);
    }
    free(server);
}
