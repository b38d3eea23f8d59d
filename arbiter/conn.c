/* conn.c - the connections of a lock server: accept, handshake, frames in and out, limits. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "arbiter/server-private.h"
#include "lib/clock.h"
#include "lib/fnv.h"
#include "lib/log.h"

enum { ACCEPTS_PER_TURN = 8, SENDS_AT_ONCE = 4, READ_BYTES = 4 * FRAME_MAX, OUTPUT_MAX = 16 * FRAME_MAX };

enum {
    REFUSALS_PER_TURN = 32,                  /* these cost about as much as one handshake */
    QUEUE_LONG = 64,                         /* connections accepted since the kernel's queue was empty */
    BACKLOG_SHORT = 128,                     /* what a busy server can handle before the clients give up */
    CLUSTER_BYTES_PER_TURN = 4 * READ_BYTES, /* then the other clusters are served */
    COPIES_SHARE = 4,                        /* at most one connection in so many is for copies */
};

#define LOG_EVERY (INT64_C(10000) * NS_PER_MS) /* a refusal of one kind is logged at most so often */

#define ACCEPT_AGAIN (INT64_C(100) * NS_PER_MS) /* after there was no file, or no memory, for a newcomer */

#define SHORT_QUEUE_TIME (INT64_C(2000) * NS_PER_MS) /* a node tries again within this time */

/* --- lists and limits --- */

static void list_remove(struct server *server, struct conn *conn)
{
    struct conn_list *list = &server->lists[conn->limit];

    *(conn->before != NULL ? &conn->before->after : &list->first) = conn->after;
    *(conn->after != NULL ? &conn->after->before : &list->last) = conn->before;
    list->count--;
}

static void list_append(struct server *server, struct conn *conn, enum limit limit)
{
    const uint32_t limits[LIMITS] = {
        [LIMIT_HANDSHAKE] = server->config->handshake_ms,
        [LIMIT_FRAME] = server->config->frame_ms,
        [LIMIT_IDLE] = server->config->idle_ms,
    };
    struct conn_list *list = &server->lists[limit];

    conn->limit = (uint8_t)limit;
    conn->deadline = hf_boottime_ns() + limits[limit] * NS_PER_MS;
    conn->before = list->last;
    conn->after = NULL;
    *(list->last != NULL ? &list->last->after : &list->first) = conn;
    list->last = conn;
    list->count++;
}

static void set_limit(struct server *server, struct conn *conn, enum limit limit)
{
    list_remove(server, conn);
    list_append(server, conn, limit);
}

int64_t conn_deadline(const struct server *server)
{
    int64_t deadline = INT64_MAX;

    for (int i = 0; i < LIMITS; i++)
        if (server->lists[i].first != NULL && server->lists[i].first->deadline < deadline)
            deadline = server->lists[i].first->deadline;
    return deadline;
}

void conn_expire(struct server *server, int64_t now)
{
    static const enum refusal causes[LIMITS] = {
        [LIMIT_HANDSHAKE] = REFUSED_HANDSHAKE_TIMEOUT,
        [LIMIT_FRAME] = REFUSED_FRAME_TIMEOUT,
        [LIMIT_IDLE] = REFUSED_IDLE,
    };

    for (int i = 0; i < LIMITS; i++)
        while (server->lists[i].first != NULL && server->lists[i].first->deadline <= now)
            conn_close(server, server->lists[i].first->number, causes[i]);
}

/* --- addresses --- */

static void address_bytes(const struct sockaddr_storage *peer, uint8_t bytes[16])
{
    memset(bytes, 0, 16);
    if (peer->ss_family == AF_INET6)
        memcpy(bytes, &((const struct sockaddr_in6 *)peer)->sin6_addr, 16);
    else
        memcpy(bytes + 12, &((const struct sockaddr_in *)peer)->sin_addr, 4);
}

static void address_text(const uint8_t bytes[16], char text[64])
{
    static const uint8_t zero[12], mapped[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

    if (memcmp(bytes, zero, 12) == 0 || memcmp(bytes, mapped, 12) == 0)
        inet_ntop(AF_INET, bytes + 12, text, 64);
    else
        inet_ntop(AF_INET6, bytes, text, 64);
}

static struct address **address_slot(struct server *server, const uint8_t bytes[16])
{
    uint32_t value = hf_fnv32(HF_FNV32_START, bytes, 16);
    struct address **at;

    at = &server->addresses[(value ^ value >> 16) % ADDRESS_BUCKETS];
    while (*at != NULL && memcmp((*at)->bytes, bytes, 16) != 0)
        at = &(*at)->next;
    return at;
}

static void address_leave(struct server *server, struct address *address)
{
    struct address **at;

    if (--address->count > 0)
        return;
    at = address_slot(server, address->bytes);
    *at = address->next;
    free(address);
}

/* --- refusals --- */

static void refuse(struct server *server, enum refusal cause, const uint8_t address[16],
                   const struct tls_peer *peer)
{
    int64_t now = hf_boottime_ns();

    server->refused[cause]++;
    address_text(address, server->refused_from[cause]);
    if (server->refused_at[cause] != 0 && now - server->refused_at[cause] < LOG_EVERY)
        return;
    server->refused_at[cause] = now;
    /* In a new cluster, the guards connect a moment before a node's server gets its first key. */
    hf_log(keyring_count(server->keys) == 0 && server->config->ca == NULL ? LOG_INFO : LOG_WARNING,
           "refused %s%s%s%s%s: %s (%llu so far)", server->refused_from[cause],
           peer->cluster[0] != '\0' ? ", which claims to be " : "", peer->cluster,
           peer->cluster[0] != '\0' ? "/" : "", peer->node, refusal_text(cause),
           (unsigned long long)server->refused[cause]);
}

/* --- coming and going --- */

static struct conn *find(const struct server *server, uint32_t number)
{
    return number < server->conn_capacity ? server->conns[number] : NULL;
}

static uint32_t take_number(struct server *server)
{
    size_t old = server->conn_capacity;

    if (server->free_count > 0)
        return server->free_numbers[--server->free_count];
    hf_grow(&server->conns, &server->conn_capacity, server->conn_count + 1, sizeof(*server->conns));
    memset(server->conns + old, 0, (server->conn_capacity - old) * sizeof(*server->conns));
    hf_grow(&server->free_numbers, &server->free_capacity, server->conn_capacity, sizeof(uint32_t));
    for (size_t i = server->conn_capacity; i > old + 1; i--)
        server->free_numbers[server->free_count++] = (uint32_t)i - 1;
    return (uint32_t)old;
}

/* Nothing is read from it or sent to it any more. */
static void end(struct server *server, struct conn *conn)
{
    conn->closing = true;
    list_remove(server, conn);
    server_step(server,
                &(struct table_event){.type = TABLE_CLOSED, .now = hf_boottime_ns(), .conn = conn->number});
}

static uint32_t *cluster_count(struct cluster_usage *usage, enum conn_kind kind)
{
    return kind == CONN_LOCKS ? &usage->locks : kind == CONN_COPIES ? &usage->copies : &usage->handshakes;
}

static void count(struct server *server, const struct conn *conn, int change)
{
    server->kinds[conn->kind] += (size_t)change;
    conn->address->kinds[conn->kind] += (uint32_t)change;
    if (conn->usage != NULL)
        *cluster_count(conn->usage, conn->kind) += (uint32_t)change;
}

/* Makes it a connection of that kind, unless a limit is reached. */
static enum refusal promote(struct server *server, struct conn *conn, enum conn_kind kind)
{
    struct cluster_usage *usage = keyring_usage(server->keys, conn->peer.cluster);

    if (*cluster_count(usage, kind) >= server->config->connections_per_cluster)
        return REFUSED_CLUSTER_LIMIT;
    if (conn->address->kinds[kind] >= server->config->connections_per_address)
        return REFUSED_ADDRESS_LIMIT;
    if (kind == CONN_COPIES && server->kinds[kind] * COPIES_SHARE >= server->room)
        return REFUSED_SERVER_LIMIT;
    if (kind == CONN_LOCKS)
        admission_enter(server, usage, hf_boottime_ns());
    count(server, conn, -1);
    conn->kind = (uint8_t)kind;
    conn->usage = usage;
    count(server, conn, 1);
    return REFUSED_NOTHING;
}

static void forget(struct server *server, struct conn *conn)
{
    if (conn->kind == CONN_LOCKS)
        conn->usage->left_at = hf_boottime_ns();
    count(server, conn, -1);
    address_leave(server, conn->address);
    server->conns[conn->number] = NULL;
    server->free_numbers[server->free_count++] = conn->number;
    server->conn_count--;
    free(conn->partial);
    free(conn->output);
    free(conn);
}

static int write_some(struct conn *conn, const uint8_t *bytes, size_t length);

void conn_close(struct server *server, uint32_t number, enum refusal cause)
{
    struct conn *conn = find(server, number);
    char unread[4 * FRAME_MAX];
    int reads = 0;

    if (conn == NULL || conn->closing)
        return;
    if (cause != REFUSED_NOTHING)
        refuse(server, cause, conn->address->bytes, &conn->peer);
    end(server, conn);
    if (conn->output != NULL) /* the reason may be in it */
        write_some(conn, conn->output, conn->output_length);
    if (conn == server->reading) {
        write_some(conn, server->batch, server->batched);
        server->reading = NULL;
        server->batched = 0;
    }
    if (conn->established)
        SSL_shutdown(conn->ssl);
    SSL_free(conn->ssl);
    ERR_clear_error();
    shutdown(conn->fd,
             SHUT_WR); /* closing with bytes unread would be a reset, which may overtake our last words */
    while (recv(conn->fd, unread, sizeof(unread), MSG_DONTWAIT) == sizeof(unread) && ++reads < 4)
        ;
    close(conn->fd);
    forget(server, conn);
}

/* It speaks of copies, which is another thread's. */
static void hand_over(struct server *server, struct conn *conn)
{
    epoll_ctl(server->handshake_fd, EPOLL_CTL_DEL, conn->fd, NULL);
    end(server, conn);
    copies_take(server->copies, conn->number, conn->fd, conn->ssl, &conn->peer);
}

void conn_reap_copies(struct server *server)
{
    uint32_t number;

    while (server->kinds[CONN_COPIES] > 0 && copies_next_closed(server->copies, &number))
        forget(server, server->conns[number]);
}

void conn_close_all(struct server *server)
{
    for (size_t i = 0; i < server->conn_capacity; i++) {
        if (server->conns[i] != NULL && server->conns[i]->kind == CONN_COPIES)
            forget(server, server->conns[i]);
        else
            conn_close(server, (uint32_t)i, REFUSED_NOTHING);
    }
}

void conn_recheck_keys(struct server *server)
{
    for (size_t i = 0; i < server->conn_capacity; i++) {
        const struct conn *conn = server->conns[i];
        const struct lock_keys *keys;

        if (conn == NULL || !conn->established || !conn->peer.by_key)
            continue;
        keys = keyring_find(server->keys, conn->peer.cluster);
        if (keys == NULL || lock_keys_find(keys, conn->peer.key_id) == NULL)
            conn_close(server, (uint32_t)i, REFUSED_NOTHING);
    }
}

static struct conn *add(struct server *server, int fd, const uint8_t address[16])
{
    struct conn *conn = hf_calloc(1, sizeof(*conn));
    struct address **at = address_slot(server, address);
    const int one = 1;

    if (*at == NULL) {
        *at = hf_calloc(1, sizeof(**at));
        memcpy((*at)->bytes, address, 16);
    }
    (*at)->count++;
    conn->address = *at;
    conn->fd = fd;
    conn->number = take_number(server);
    server->conns[conn->number] = conn;
    server->conn_count++;
    count(server, conn, 1);
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
    list_append(server, conn, LIMIT_HANDSHAKE);
    server_watch(server->handshake_fd, fd, EPOLLIN | EPOLLRDHUP, WATCH_CONN, conn->number);
    return conn;
}

/* Afterwards there is one stranger less, of this address if it is not NULL.  The oldest is closed, unless
 * what it has sent by now shows that it has a key. */
static void evict_stranger(struct server *server, const struct address *address, enum refusal cause)
{
    for (struct conn *conn = server->lists[LIMIT_HANDSHAKE].first; conn != NULL; conn = conn->after) {
        uint32_t number = conn->number;

        if (conn->kind != CONN_STRANGER || (address != NULL && conn->address != address))
            continue;
        conn_handshake(server, number);
        conn = find(server, number);
        if (conn != NULL && conn->kind == CONN_STRANGER)
            conn_close(server, number, cause);
        return;
    }
}

/* A connection for copies counts twice, because it also keeps a file open. */
static bool is_full(const struct server *server)
{
    return server->conn_count + server->kinds[CONN_COPIES] >= server->room;
}

/* Strangers never keep a newcomer out: it might be a node. */
static enum refusal make_room(struct server *server, const uint8_t address[16])
{
    const struct address *known = *address_slot(server, address);

    if (known != NULL && known->kinds[CONN_STRANGER] >= server->config->connections_per_address)
        evict_stranger(server, known, REFUSED_ADDRESS_LIMIT);
    if (server->kinds[CONN_STRANGER] >= server->config->half_open)
        evict_stranger(server, NULL, REFUSED_HALF_OPEN);
    while (is_full(server) && server->kinds[CONN_STRANGER] > 0)
        evict_stranger(server, NULL, REFUSED_SERVER_LIMIT);
    return is_full(server) ? REFUSED_SERVER_LIMIT : REFUSED_NOTHING;
}

static void set_backlog(const struct server *server, int backlog)
{
    for (unsigned i = 0; i < server->listener_count; i++)
        (void)!listen(server->listeners[i], backlog);
}

/* Discarding stale connections could take all the time that renewals leave.  With a short queue, the kernel
 * drops the excess for free, and the rest is still fresh. */
static void shorten_queue(struct server *server)
{
    if (server->short_queue_until == 0)
        set_backlog(server, BACKLOG_SHORT);
    server->short_queue_until = hf_boottime_ns() + SHORT_QUEUE_TIME;
}

/* Returns the new connection, or NULL if it was refused. */
static struct conn *let_in(struct server *server, int fd, const struct sockaddr_storage *peer, bool queued)
{
    struct tls_peer claim = {0};
    uint8_t address[16];
    enum refusal cause = queued && admission_is_stale(fd) ? REFUSED_STALE : REFUSED_NOTHING;

    if (cause == REFUSED_STALE || (queued && server->short_queue_until != 0))
        shorten_queue(server);
    address_bytes(peer, address);
    if (cause == REFUSED_NOTHING)
        cause = admission_screen(server, fd, &claim, hf_boottime_ns());
    if (cause == REFUSED_NOTHING)
        cause = make_room(server, address);
    if (cause == REFUSED_NOTHING)
        return add(server, fd, address);
    if (cause == REFUSED_SERVER_LIMIT)
        admission_turn_away(server, fd, hf_boottime_ns());
    refuse(server, cause, address, &claim);
    close(fd);
    return NULL;
}

/* A connection from a long queue has little time left, so its handshake begins at once. */
void conn_accept(struct server *server, unsigned listener)
{
    for (int accepted = 0, refused = 0; accepted < ACCEPTS_PER_TURN && refused < REFUSALS_PER_TURN;) {
        struct sockaddr_storage peer = {0};
        socklen_t length = sizeof(peer);
        struct conn *conn;
        bool queued;
        int fd = accept4(server->listeners[listener], (struct sockaddr *)&peer, &length,
                         SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (fd < 0) {
            if (errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS)
                server->accept_at = hf_boottime_ns() + ACCEPT_AGAIN;
            if (errno == EAGAIN)
                server->accepted_in_a_row[listener] = 0;
            return;
        }
        queued = ++server->accepted_in_a_row[listener] > QUEUE_LONG;
        conn = let_in(server, fd, &peer, queued);
        if (conn != NULL && queued) {
            conn_handshake(server, conn->number);
            return;
        }
        accepted += conn != NULL;
        refused += conn == NULL;
    }
}

/* When too many nodes shake hands, those who come wait in the kernel's queue.  Dropping those who are at it
 * would, with ten thousand nodes coming at once, let none of them finish.  One cluster alone cannot cause this. */
void conn_admit(struct server *server, int64_t now)
{
    size_t busy = server->kinds[CONN_HANDSHAKE];
    bool room = (busy < server->config->half_open || busy <= server->config->connections_per_cluster) &&
                now >= server->accept_at;

    if (server->short_queue_until != 0 && now >= server->short_queue_until) {
        set_backlog(server, BACKLOG);
        server->short_queue_until = 0;
    }
    if (room == server->accepting)
        return;
    server->accepting = room;
    for (unsigned i = 0; i < server->listener_count; i++) {
        struct epoll_event watch = {.events = room ? EPOLLIN : 0,
                                    .data.u64 = (uint64_t)WATCH_LISTENER << 32 | i};

        epoll_ctl(server->handshake_fd, EPOLL_CTL_MOD, server->listeners[i], &watch);
    }
}

/* --- the handshake --- */

/* The peer has proved who it is: from here on it is served with the others. */
static void establish(struct server *server, struct conn *conn)
{
    enum refusal cause = tls_server_identify(conn->ssl, &conn->peer);

    /* A certificate names its cluster only now. */
    if (cause == REFUSED_NOTHING && !conn->peer.by_key &&
        !admission_allows(server, conn->peer.cluster, hf_boottime_ns()))
        cause = REFUSED_OVERLOAD;
    if (cause == REFUSED_NOTHING)
        cause = promote(server, conn, tls_speaks_of_copies(conn->ssl) ? CONN_COPIES : CONN_LOCKS);
    if (cause != REFUSED_NOTHING) {
        conn_close(server, conn->number, cause);
        return;
    }
    if (conn->kind == CONN_COPIES) {
        /* Who lost its disk takes no part before all is over that began while it had one. */
        if (table_grants(server->table, conn->peer.cluster, hf_boottime_ns()))
            hand_over(server, conn);
        else
            conn_close(server, conn->number, REFUSED_NOTHING);
        return;
    }
    conn->established = true;
    epoll_ctl(server->handshake_fd, EPOLL_CTL_DEL, conn->fd, NULL);
    server_watch(server->epoll_fd, conn->fd, EPOLLIN | EPOLLRDHUP, WATCH_CONN, conn->number);
    if (SSL_has_pending(conn->ssl))
        conn_ready(server, conn->number, EPOLLIN);
}

/* The ClientHello may have arrived since the connection was accepted.  False if it has still not arrived, or if
 * the connection is gone. */
static bool begin_tls(struct server *server, struct conn *conn)
{
    enum refusal cause;
    char first;

    if (recv(conn->fd, &first, 1, MSG_PEEK) < 0 && errno == EAGAIN)
        return false;
    cause = admission_screen(server, conn->fd, &conn->peer, hf_boottime_ns());
    if (cause != REFUSED_NOTHING) {
        conn_close(server, conn->number, cause);
        return false;
    }
    conn->ssl = tls_server_accept(server->tls, conn->fd, &conn->peer);
    return true;
}

void conn_handshake(struct server *server, uint32_t number)
{
    struct conn *conn = find(server, number);
    struct epoll_event watch = {.events = EPOLLIN | EPOLLRDHUP};
    int result, why;

    if (conn == NULL || conn->established || conn->closing)
        return;
    if (conn->ssl == NULL && !begin_tls(server, conn))
        return;
    ERR_clear_error();
    result = SSL_accept(conn->ssl);
    if (result == 1) {
        establish(server, conn);
        return;
    }
    why = SSL_get_error(conn->ssl, result);
    if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE) {
        if (conn->kind == CONN_STRANGER && conn->peer.by_key && SSL_session_reused(conn->ssl))
            promote(server, conn, CONN_HANDSHAKE); /* beyond the limits it goes on as a stranger */
        if (why == SSL_ERROR_WANT_WRITE)
            watch.events = EPOLLOUT | EPOLLRDHUP;
        watch.data.u64 = (uint64_t)WATCH_CONN << 32 | number;
        epoll_ctl(server->handshake_fd, EPOLL_CTL_MOD, conn->fd, &watch);
        return;
    }
    conn_close(server, number, tls_server_explain(conn->ssl, &conn->peer));
}

/* --- frames --- */

/* A notice travels with an answer, so it costs no packet. */
static void tell_notices(struct server *server, uint32_t number, const uint8_t *request)
{
    const bool applies[LOCK_NOTICES] = {[LOCK_NOTICE_OVERLOAD] = server->overload != LOCK_OVERLOAD_NONE,
                                        [LOCK_NOTICE_DISK] = server_disk_trouble(server) != NULL};

    for (enum lock_notice notice = 0; notice < LOCK_NOTICES; notice++) {
        struct conn *conn = find(server, number);
        struct frame_writer frame;

        if (conn == NULL || conn->told[notice] == applies[notice])
            continue;
        conn->told[notice] = applies[notice];
        notice_write(&frame, request, notice, applies[notice]);
        conn_send(server, number, frame.bytes, frame.length);
    }
}

/* Hands a whole frame to the table; false if the connection did not survive it. */
static bool give(struct server *server, struct conn *conn, const uint8_t *bytes, size_t length)
{
    uint32_t number = conn->number;

    if (bytes[3] == FRAME_HELLO)
        conn->greeted = true;
    server->frames++;
    server_step(server, &(struct table_event){.type = TABLE_FRAME,
                                              .now = hf_boottime_ns(),
                                              .conn = number,
                                              .cluster = conn->peer.cluster,
                                              .node = conn->peer.node,
                                              .max_hold_ms =
                                                  arbiter_config_max_hold(server->config, conn->peer.cluster),
                                              .bytes = bytes,
                                              .length = length});
    tell_notices(server, number, bytes);
    return find(server, number) == conn;
}

/* Keeps the beginning of a frame; its time runs from its first byte. */
static void keep(struct server *server, struct conn *conn, const uint8_t *bytes, size_t length)
{
    if (length == 0) {
        free(conn->partial);
        conn->partial = NULL;
        conn->partial_length = 0;
        if (conn->greeted)
            set_limit(server, conn, LIMIT_IDLE);
        return;
    }
    if (conn->partial == NULL) {
        conn->partial = hf_calloc(1, FRAME_MAX);
        if (conn->greeted)
            set_limit(server, conn, LIMIT_FRAME);
    }
    memcpy(conn->partial, bytes, length);
    conn->partial_length = (uint16_t)length;
}

/* Takes the frames out of what came; false if the connection is gone. */
static bool take_bytes(struct server *server, struct conn *conn, const uint8_t *bytes, size_t length)
{
    bool first = conn->partial != NULL;

    while (length > 0) {
        int size = frame_size(bytes, length);

        if (size < 0) {
            conn_close(server, conn->number, REFUSED_BAD_FRAME);
            return false;
        }
        if (size == 0 || (size_t)size > length)
            break;
        if (first) { /* what was kept has become a frame: the next one has its own time */
            free(conn->partial);
            conn->partial = NULL;
            first = false;
        }
        if (!give(server, conn, bytes, (size_t)size))
            return false;
        bytes += size;
        length -= (size_t)size;
    }
    keep(server, conn, bytes, length);
    return true;
}

static void watch_output(struct server *server, struct conn *conn, bool wanted)
{
    struct epoll_event watch = {.events = EPOLLIN | EPOLLRDHUP | (wanted ? (uint32_t)EPOLLOUT : 0)};

    watch.data.u64 = (uint64_t)WATCH_CONN << 32 | conn->number;
    epoll_ctl(server->epoll_fd, EPOLL_CTL_MOD, conn->fd, &watch);
}

/* Whether the cluster has had its share of this turn.  epoll does not report input that TLS has buffered, so
 * such a connection is woken by its socket being writable. */
static bool must_yield(struct server *server, struct conn *conn)
{
    struct cluster_usage *usage = conn->usage;

    if (usage->turn != server->turn) {
        usage->turn = server->turn;
        usage->bytes = 0;
    }
    if (usage->bytes < CLUSTER_BYTES_PER_TURN)
        return false;
    conn->unread = SSL_has_pending(conn->ssl);
    if (conn->unread)
        watch_output(server, conn, true);
    return true;
}

static void read_frames(struct server *server, struct conn *conn)
{
    uint8_t bytes[FRAME_MAX + READ_BYTES];
    size_t have = conn->partial_length;
    int got;

    if (conn->unread)
        watch_output(server, conn, conn->output != NULL);
    conn->unread = false;
    do {
        if (must_yield(server, conn))
            return;
        if (have > 0)
            memcpy(bytes, conn->partial, have);
        tls_forget_errors();
        got = SSL_read(conn->ssl, bytes + have, READ_BYTES);
        conn->usage->bytes += got > 0 ? (uint32_t)got : 0;
        if (got > 0 && !take_bytes(server, conn, bytes, have + (size_t)got))
            return;
        have = conn->partial_length;
    } while (got > 0 && SSL_has_pending(conn->ssl));
    if (got > 0)
        return;
    switch (SSL_get_error(conn->ssl, got)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
        if (SSL_has_pending(conn->ssl) && conn->greeted && conn->limit == LIMIT_IDLE)
            set_limit(server, conn, LIMIT_FRAME); /* part of a TLS record is part of a frame */
        break;
    case SSL_ERROR_SSL:
        conn_close(server, conn->number, tls_peer_vanished() ? REFUSED_NOTHING : REFUSED_BAD_FRAME);
        break;
    default:
        conn_close(server, conn->number, REFUSED_NOTHING);
        break;
    }
}

/* Writes as much as the socket takes; the number of bytes, or -1 if the connection is broken. */
static int write_some(struct conn *conn, const uint8_t *bytes, size_t length)
{
    size_t done = 0;

    while (done < length) {
        int wrote;

        tls_forget_errors();
        wrote = SSL_write(conn->ssl, bytes + done, (int)(length - done));
        if (wrote <= 0) {
            int why = SSL_get_error(conn->ssl, wrote);

            return why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE ? (int)done : -1;
        }
        done += (size_t)wrote;
    }
    return (int)done;
}

/* The socket takes more: send what was kept. */
static bool flush_output(struct server *server, struct conn *conn)
{
    int wrote = write_some(conn, conn->output, conn->output_length);

    if (wrote < 0) {
        conn_close(server, conn->number, REFUSED_NOTHING);
        return false;
    }
    conn->output_length -= (uint32_t)wrote;
    memmove(conn->output, conn->output + wrote, conn->output_length);
    if (conn->output_length == 0) {
        free(conn->output);
        conn->output = NULL;
        watch_output(server, conn, conn->unread);
    }
    return true;
}

/* Of a burst of frames to one node the first leave at once; the others share packets, in the next turn. */
static void send_packet(struct server *server, struct conn *conn, const uint8_t *bytes, size_t length)
{
    uint32_t number = conn->number;
    int wrote = 0;

    conn->sends = conn->turn == server->turn ? conn->sends + 1 : 1;
    conn->turn = server->turn;
    if (conn->output_length >= READ_BYTES && !flush_output(server, conn))
        return;
    if (conn->output == NULL && conn->sends <= SENDS_AT_ONCE)
        wrote = write_some(conn, bytes, length);
    if (wrote < 0) {
        conn_close(server, number, REFUSED_NOTHING);
        return;
    }
    if ((size_t)wrote == length)
        return;
    if (conn->output_length + length - (size_t)wrote > OUTPUT_MAX) {
        conn_close(server, number, REFUSED_SLOW_READER);
        return;
    }
    if (conn->output == NULL) {
        conn->output = hf_calloc(1, OUTPUT_MAX);
        watch_output(server, conn, true);
    }
    memcpy(conn->output + conn->output_length, bytes + wrote, length - (size_t)wrote);
    conn->output_length += (uint32_t)(length - (size_t)wrote);
}

static void send_batch(struct server *server)
{
    size_t length = server->batched;

    server->batched = 0;
    if (length > 0)
        send_packet(server, server->reading, server->batch, length);
}

/* A server that is behind finds several requests of a node at once, and catches up by answering them together. */
void conn_send(struct server *server, uint32_t number, const uint8_t *bytes, size_t length)
{
    struct conn *conn = find(server, number);

    if (conn == NULL || conn->closing || !conn->established)
        return;
    if (conn != server->reading) {
        send_packet(server, conn, bytes, length);
        return;
    }
    if (server->batched + length > sizeof(server->batch))
        send_batch(server);
    if (server->reading == NULL)
        return;
    memcpy(server->batch + server->batched, bytes, length);
    server->batched += length;
}

void conn_ready(struct server *server, uint32_t number, uint32_t events)
{
    struct conn *conn = find(server, number);

    if (conn == NULL || !conn->established)
        return;
    if ((events & EPOLLOUT) != 0 && conn->output != NULL && !flush_output(server, conn))
        return;
    if ((events & ~(uint32_t)EPOLLOUT) == 0 && !conn->unread)
        return;
    server->reading = conn;
    read_frames(server, conn);
    send_batch(server);
    server->reading = NULL;
}
