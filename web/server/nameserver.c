/* nameserver.c - see nameserver.h. */
#include "web/server/nameserver.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/socket.h"

enum { QUERY_MOST = 1232, AT_ONCE = 64, STREAMS_MOST = 128, ANSWERS_ROOM = 256 * 1024 };

struct stream {
    struct nameserver *server; /* NULL if the slot is free */
    int fd;
    size_t length;
    uint8_t bytes[2 + QUERY_MOST]; /* RFC 1035, 4.2.2: a message has its length before it */
};

struct nameserver {
    qb_loop_t *loop;
    struct dns_zone zone;
    /* A ring in which a new connection replaces the oldest, so that idle clients cannot lock others out. */
    struct stream streams[STREAMS_MOST];
    size_t accepted;
};

/* Reuses the query's IP_PKTINFO, so that the response comes from the queried address, which may be a VIP. */
static int32_t nameserver_on_datagram(int32_t fd, int32_t events, void *context)
{
    struct nameserver *server = context;

    for (int i = 0; i < AT_ONCE; i++) {
        HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};
        _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct in6_pktinfo))];
        uint8_t query[QUERY_MOST];
        struct sockaddr_storage from;
        struct iovec part = {query, sizeof(query)};
        struct msghdr message = {.msg_name = &from,
                                 .msg_namelen = sizeof(from),
                                 .msg_iov = &part,
                                 .msg_iovlen = 1,
                                 .msg_control = control,
                                 .msg_controllen = sizeof(control)};
        ssize_t got = recvmsg(fd, &message, 0);

        if (got < 0)
            break;
        dns_answer(&server->zone, query, (size_t)got, true, &answer);
        part = (struct iovec){answer.data, answer.length};
        if (answer.length > 0)
            sendmsg(fd, &message, 0);
    }
    return 0;
}

static void stream_close(struct stream *stream)
{
    if (stream->server == NULL)
        return;
    qb_loop_poll_del(stream->server->loop, stream->fd);
    close(stream->fd);
    stream->server = NULL;
}

/* Answers all complete queries. Returns false if the connection should be closed. */
static bool stream_answer(struct stream *stream)
{
    while (stream->length >= 2) {
        size_t length = (size_t)stream->bytes[0] << 8 | stream->bytes[1];
        HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};

        if (stream->length < 2 + length)
            return length <= QUERY_MOST;
        hf_buf_add(&answer, stream->bytes, 2);
        dns_answer(&stream->server->zone, stream->bytes + 2, length, false, &answer);
        memcpy(answer.data, &(uint16_t){htons((uint16_t)(answer.length - 2))}, 2);
        if (answer.length == 2 ||
            send(stream->fd, answer.data, answer.length, MSG_NOSIGNAL) != (ssize_t)answer.length)
            return false;
        stream->length -= 2 + length;
        memmove(stream->bytes, stream->bytes + 2 + length, stream->length);
    }
    return true;
}

static int32_t stream_on_readable(int32_t fd, int32_t events, void *context)
{
    struct stream *stream = context;
    ssize_t got = read(fd, stream->bytes + stream->length, sizeof(stream->bytes) - stream->length);

    if (got < 0 && errno == EAGAIN)
        return 0;
    stream->length += got > 0 ? (size_t)got : 0;
    if (got <= 0 || !stream_answer(stream))
        stream_close(stream);
    return 0;
}

static int32_t nameserver_on_connection(int32_t listener, int32_t events, void *context)
{
    struct nameserver *server = context;
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    struct stream *stream;

    if (fd < 0)
        return 0;
    stream = &server->streams[server->accepted++ % STREAMS_MOST];
    stream_close(stream);
    *stream = (struct stream){.server = server, .fd = fd};
    hf_socket_send_buffer(fd, ANSWERS_ROOM);
    qb_loop_poll_add(server->loop, QB_LOOP_MED, fd, POLLIN, stream, stream_on_readable);
    return 0;
}

struct nameserver *nameserver_new(qb_loop_t *loop, int udp, int tcp, const struct dns_zone *zone)
{
    struct nameserver *server = hf_calloc(1, sizeof(*server));
    const int on = 1;

    server->loop = loop;
    server->zone = *zone;
    if (setsockopt(udp, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof(on)) != 0)
        setsockopt(udp, IPPROTO_IP, IP_PKTINFO, &on, sizeof(on));
    qb_loop_poll_add(loop, QB_LOOP_HIGH, udp, POLLIN, server, nameserver_on_datagram);
    qb_loop_poll_add(loop, QB_LOOP_MED, tcp, POLLIN, server, nameserver_on_connection);
    return server;
}
