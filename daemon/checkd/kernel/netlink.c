/* netlink.c - see netlink.h. */
#include "daemon/checkd/kernel/netlink.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>
#include <netlink/netlink.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/alloc.h"
#include "lib/clock.h"

enum {
    MESSAGE_MOST = 64 * 1024,
    RECEIVE_BUFFER = 1024 * 1024, /* for the answers to changes, and to a dump */
    AGAIN_MS = 1000,              /* after a failure to open the socket */
};

struct netlink {
    qb_loop_t *loop;
    struct request_queue *queue;
    struct nl_sock *socket; /* NULL until it can be reopened */
    uint16_t family;
    bool sends; /* a send is scheduled */
    qb_loop_timer_handle timer;
    char bytes[MESSAGE_MOST] __attribute__((aligned(NLMSG_ALIGNTO)));
};

/* --- the socket --- */

static int32_t on_readable(int32_t fd, int32_t events, void *context);

static void close_socket(struct netlink *kernel)
{
    if (kernel->socket == NULL)
        return;
    qb_loop_poll_del(kernel->loop, nl_socket_get_fd(kernel->socket));
    nl_socket_free(HF_STEAL(kernel->socket));
}

/* Loads the module if necessary.  Returns 0 or a libnl error. */
static int open_socket(struct netlink *kernel)
{
    struct nl_sock *socket = nl_socket_alloc();
    const int room = RECEIVE_BUFFER;
    int result;

    if (socket == NULL)
        abort();
    result = genl_connect(socket);
    if (result == 0)
        result = genl_ctrl_resolve(socket, IPVS_GENL_NAME);
    if (result < 0) {
        nl_socket_free(socket);
        return result;
    }
    kernel->family = (uint16_t)result;
    setsockopt(nl_socket_get_fd(socket), SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room));
    nl_socket_set_nonblocking(socket);
    qb_loop_poll_add(kernel->loop, QB_LOOP_HIGH, nl_socket_get_fd(socket), POLLIN, kernel, on_readable);
    kernel->socket = socket;
    return 0;
}

/* Reopens the socket to discard stale answers.  A reloaded module may also have a new family id. */
static void begin_afresh(struct netlink *kernel, const char *why)
{
    close_socket(kernel);
    open_socket(kernel);
    request_queue_lose(kernel->queue, kernel->family, why);
}

/* --- time --- */

static void on_time(void *context);

static void arm(struct netlink *kernel)
{
    int64_t now = hf_monotonic_ms(), due = request_queue_deadline(kernel->queue);

    qb_loop_timer_del(kernel->loop, kernel->timer);
    kernel->timer = 0;
    if (kernel->socket == NULL)
        due = now + AGAIN_MS;
    if (due < INT64_MAX)
        qb_loop_timer_add(kernel->loop, QB_LOOP_HIGH, (uint64_t)(due > now ? due - now : 1) * 1000000, kernel,
                          on_time, &kernel->timer);
}

static void on_time(void *context)
{
    struct netlink *kernel = context;

    kernel->timer = 0;
    begin_afresh(kernel, kernel->socket == NULL ? "IPVS is no longer available" : "no answer");
    arm(kernel);
}

/* --- messages --- */

static void send_queued(void *context)
{
    struct netlink *kernel = context;
    struct sockaddr_nl to = {.nl_family = AF_NETLINK};
    struct hf_buf out = {0};
    struct iovec part;
    struct msghdr header = {.msg_name = &to, .msg_namelen = sizeof(to), .msg_iov = &part, .msg_iovlen = 1};
    ssize_t sent = 0;

    kernel->sends = false;
    if (kernel->socket != NULL)
        request_queue_send(kernel->queue, hf_monotonic_ms(), &out);
    part = (struct iovec){out.data, out.length};
    if (out.length > 0)
        sent = sendmsg(nl_socket_get_fd(kernel->socket), &header, 0);
    hf_buf_free(&out);
    if (sent < 0)
        begin_afresh(kernel, strerror(errno));
    arm(kernel);
}

/* Defers sending to the end of this loop iteration, so that requests are batched. */
static void send_soon(struct netlink *kernel)
{
    if (!kernel->sends)
        kernel->sends = qb_loop_job_add(kernel->loop, QB_LOOP_HIGH, kernel, send_queued) == 0;
}

/* Whether there was a message. */
static bool receive(struct netlink *kernel, int fd)
{
    struct iovec part = {kernel->bytes, sizeof(kernel->bytes)};
    struct msghdr header = {.msg_iov = &part, .msg_iovlen = 1};
    ssize_t got = recvmsg(fd, &header, MSG_DONTWAIT | MSG_TRUNC);

    if (got >= 0 && got <= (ssize_t)sizeof(kernel->bytes)) {
        request_queue_take(kernel->queue, kernel->bytes, (size_t)got);
        return true;
    }
    if (got >= 0)
        begin_afresh(kernel, "a message was too long");
    else if (errno != EAGAIN && errno != EINTR)
        begin_afresh(kernel, strerror(errno));
    return false;
}

/* The kernel answers each change with a separate message.  All answers are read before more is sent.
 * Otherwise each answer would make room for one change, and changes would no longer be batched. */
static int32_t on_readable(int32_t fd, int32_t events, void *context)
{
    struct netlink *kernel = context;

    while (receive(kernel, fd) && request_queue_deadline(kernel->queue) < INT64_MAX)
        continue;
    send_queued(kernel);
    return 0;
}

void netlink_change(struct netlink *kernel, enum table_change change, const struct table_service *service,
                    const struct table_server *server)
{
    request_queue_change(kernel->queue, change, service, server);
    send_soon(kernel);
}

void netlink_read(struct netlink *kernel)
{
    request_queue_read(kernel->queue);
    send_soon(kernel);
}

bool netlink_idle(const struct netlink *kernel)
{
    return request_queue_is_idle(kernel->queue);
}

/* --- creation and cleanup --- */

struct hf_error *netlink_open(qb_loop_t *loop, const struct request_queue_hooks *hooks, void *context,
                              struct netlink **result)
{
    struct netlink *kernel = hf_calloc(1, sizeof(*kernel));
    int error;

    kernel->loop = loop;
    error = open_socket(kernel);
    if (error < 0) {
        free(kernel);
        return hf_error_new(HF_REFUSED,
                            "this kernel has no IPVS (%s)\n"
                            "hint: load the ip_vs module",
                            nl_geterror(error));
    }
    kernel->queue = request_queue_new(kernel->family, hooks, context);
    *result = kernel;
    return NULL;
}

void netlink_close(struct netlink *kernel)
{
    if (kernel == NULL)
        return;
    qb_loop_timer_del(kernel->loop, kernel->timer);
    qb_loop_job_del(kernel->loop, QB_LOOP_HIGH, kernel, send_queued);
    close_socket(kernel);
    request_queue_free(kernel->queue);
    free(kernel);
}
