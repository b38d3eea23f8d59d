/* copies.c - see copies.h. */
#include "arbiter/copies.h"

#include <errno.h>
#include <malloc.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "arbiter/copy_session.h"
#include "lib/clock.h"
#include "proto/lock/copy_frame.h"
#include "lib/log.h"
#include "lib/writable.h"

enum {
    SILENCE_MS = 10 * 60 * 1000,
    MESSAGE_MS = 10 * 1000,
    AT_ONCE = 64,
    TURN_MS = 1000,
    DISK_CHECK_MS = 2000,
    RECORD = 16 * 1024,
    READS_PER_TURN = 16,
    PREFIX = COPY_HEAD + COPY_PUT_FIELDS,
    UNSENT_MAX = 128 * 1024,        /* bytes in the kernel, for each connection */
    BUFFERS_MAX = 64 * 1024 * 1024, /* bytes, for all connections */
    NODES_PER_CLUSTER = 8,
    NICENESS = 5, /* relative to the main thread */
};

/* A node's connection for its cluster's copy. */
struct node {
    struct node *next;
    uint32_t number;
    int fd;
    SSL *ssl;
    struct tls_peer peer;
    char prefix[PREFIX];   /* the beginning of the message that is being read */
    char *message;         /* all of it; NULL if it fits into prefix, or if the rest is discarded */
    size_t size, received; /* of that message; size is 0 until its head is complete */
    struct hf_buf out;
    size_t sent;      /* bytes of out already sent */
    int64_t deadline; /* ms: to finish a message, or to begin the next */
    struct copy_session talk;
    bool broken;
};

struct copies {
    char *folder;
    struct copybook book; /* used only by the thread */
    pthread_t thread;
    int epoll, event;
    struct node *nodes; /* used only by the thread */
    int64_t checked_at; /* ms; used only by the thread */
    atomic_int disk_failure;
    pthread_mutex_t mutex;
    struct node *arrived; /* under the mutex */
    bool drop, stop;
    uint32_t *closed;
    size_t closed_count, closed_capacity;
};

static void node_free(struct copies *copies, struct node *node)
{
    copy_session_end(&copies->book, &node->talk);
    SSL_shutdown(node->ssl);
    SSL_free(node->ssl);
    ERR_clear_error();
    close(node->fd);
    free(node->message);
    hf_buf_free(&node->out);
    pthread_mutex_lock(&copies->mutex);
    hf_grow(&copies->closed, &copies->closed_capacity, copies->closed_count + 1, sizeof(*copies->closed));
    copies->closed[copies->closed_count++] = node->number;
    pthread_mutex_unlock(&copies->mutex);
    free(node);
}

/* --- memory --- */

static size_t buffered(const struct node *node)
{
    return (node->message != NULL ? node->size : 0) + node->out.length;
}

/* Frees its buffers at once.  sweep() closes it. */
static void abandon(struct node *node)
{
    node->broken = true;
    hf_freep(&node->message);
    hf_buf_free(&node->out);
    node->sent = 0;
}

/* Takes the buffers of former writers, and then the largest ones until the total is within the limit.  A
 * cluster therefore never loses its connection to clusters with larger configurations. */
static void limit_buffers(struct copies *copies)
{
    for (;;) {
        struct node *largest = NULL;
        size_t total = 0;

        for (struct node *node = copies->nodes; node != NULL; node = node->next) {
            if (!node->talk.writes)
                hf_freep(&node->message);
            if (!node->talk.writes && node->out.length > RECORD)
                abandon(node);
            total += buffered(node);
            if (largest == NULL || buffered(node) >= buffered(largest))
                largest = node;
        }
        if (total <= BUFFERS_MAX)
            return;
        hf_info("closed a connection of cluster %s: too many large configurations are being transferred",
                largest->peer.cluster);
        abandon(largest);
    }
}

/* --- connections --- */

static void write_answer(struct node *node)
{
    while (!node->broken && node->sent < node->out.length) {
        size_t left = node->out.length - node->sent;
        int wrote;

        ERR_clear_error();
        wrote = SSL_write(node->ssl, node->out.data + node->sent, (int)(left < RECORD ? left : RECORD));
        if (wrote > 0) {
            node->sent += (size_t)wrote;
            node->deadline = hf_monotonic_ms() + (node->sent < node->out.length ? MESSAGE_MS : SILENCE_MS);
        } else {
            int why = SSL_get_error(node->ssl, wrote);

            node->broken = why != SSL_ERROR_WANT_WRITE && why != SSL_ERROR_WANT_READ;
            break;
        }
    }
    if (node->sent == node->out.length) {
        hf_buf_free(&node->out);
        node->sent = 0;
    }
}

static void say_trouble(struct node *node)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = HF_STEAL(node->talk.trouble);

    if (error != NULL)
        hf_error_log("cannot store the configuration of cluster %s: %s", node->peer.cluster,
                     hf_error_text(error));
}

static void begin_message(struct copies *copies, struct node *node)
{
    int64_t size = copy_size(node->prefix, COPY_HEAD);

    if (size < 0) {
        node->broken = true;
        return;
    }
    node->size = (size_t)size;
    if (node->size <= PREFIX || !copy_session_wants(&copies->book, &node->talk, node->size - COPY_HEAD))
        return;
    node->message = hf_realloc(NULL, node->size, 1);
    if (node->size > RECORD)
        limit_buffers(copies);
}

static void end_message(struct copies *copies, struct node *node)
{
    const char *body = (node->message != NULL ? node->message : node->prefix) + COPY_HEAD;
    size_t length = node->size - COPY_HEAD;

    if (node->message != NULL)
        memcpy(node->message, node->prefix, PREFIX);
    if (node->message != NULL || node->size <= PREFIX)
        node->broken = !copy_session_take(&copies->book, &node->talk, body, length, &node->out);
    else
        node->broken = !copy_session_refuse(&node->talk, body, length, &node->out);
    say_trouble(node);
    hf_freep(&node->message);
    node->size = node->received = 0;
    node->deadline = hf_monotonic_ms() + MESSAGE_MS;
    if (node->out.length > RECORD)
        limit_buffers(copies);
}

/* Reads the next piece of the current message; false if nothing has arrived. */
static bool read_piece(struct copies *copies, struct node *node)
{
    char discarded[RECORD], *into = discarded;
    size_t left = (node->size == 0 ? COPY_HEAD : node->size) - node->received, room = RECORD;
    int got;

    if (node->received < PREFIX) {
        into = node->prefix + node->received;
        room = PREFIX - node->received;
    } else if (node->message != NULL) {
        into = node->message + node->received;
    }
    ERR_clear_error();
    got = SSL_read(node->ssl, into, (int)(left < room ? left : room));
    if (got <= 0) {
        int why = SSL_get_error(node->ssl, got);

        node->broken = why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE;
        return false;
    }
    if (node->received == 0)
        node->deadline = hf_monotonic_ms() + MESSAGE_MS;
    node->received += (size_t)got;
    if (node->received == COPY_HEAD)
        begin_message(copies, node);
    else if (node->received == node->size)
        end_message(copies, node);
    return true;
}

/* Handles at most one message in a turn, and reads none until the previous answer has been sent. */
static void serve(struct copies *copies, struct node *node)
{
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = node};
    bool more = true;

    for (int i = 0; i < READS_PER_TURN && more && !node->broken && node->out.length == 0; i++)
        more = read_piece(copies, node);
    write_answer(node);
    /* epoll does not report input that TLS has buffered, but a writable socket brings another turn. */
    if (node->out.length > 0 || (more && SSL_has_pending(node->ssl)))
        event.events = EPOLLOUT;
    epoll_ctl(copies->epoll, EPOLL_CTL_MOD, node->fd, &event);
}

static void sweep(struct copies *copies, int64_t now, bool all)
{
    for (struct node **at = &copies->nodes, *node; (node = *at) != NULL;) {
        if (!all && !node->broken && now < node->deadline) {
            at = &node->next;
            continue;
        }
        *at = node->next;
        node_free(copies, node);
    }
}

/* A node that connects again has lost its earlier connection.  Of the cluster's other connections, only the
 * writer's and the newest ones stay. */
static void make_room(struct copies *copies, const struct tls_peer *peer)
{
    unsigned kept = 1;

    for (struct node *other = copies->nodes; other != NULL; other = other->next) {
        if (other->broken || strcmp(other->peer.cluster, peer->cluster) != 0)
            continue;
        if (strcmp(other->peer.node, peer->node) == 0 || (!other->talk.writes && ++kept > NODES_PER_CLUSTER))
            abandon(other);
    }
}

static void welcome(struct copies *copies, struct node *arrived)
{
    for (struct node *node = arrived, *next; node != NULL; node = next) {
        struct epoll_event event = {.events = EPOLLIN, .data.ptr = node};

        next = node->next;
        make_room(copies, &node->peer);
        node->next = copies->nodes;
        copies->nodes = node;
        epoll_ctl(copies->epoll, EPOLL_CTL_ADD, node->fd, &event);
        serve(copies, node); /* TLS may already have buffered data after the handshake */
    }
}

/* Returns false if the thread must stop. */
static bool hear_the_server(struct copies *copies)
{
    struct node *arrived;
    uint64_t times;
    bool drop, stop;

    (void)!read(copies->event, &times, sizeof(times));
    pthread_mutex_lock(&copies->mutex);
    arrived = HF_STEAL(copies->arrived);
    drop = copies->drop;
    stop = copies->stop;
    copies->drop = false;
    pthread_mutex_unlock(&copies->mutex);
    if (drop || stop)
        sweep(copies, 0, true);
    welcome(copies, arrived);
    return !stop;
}

/* A healthy cluster writes nothing here for minutes, but needs the disk as soon as it loses a node. */
static void check_disk(struct copies *copies, int64_t now)
{
    HF_CLEANUP(hf_freep) char *parent = NULL;
    int failure;

    if (now < copies->checked_at + DISK_CHECK_MS)
        return;
    copies->checked_at = now;
    parent = hf_asprintf("%s/..", copies->folder);
    failure = hf_check_writable(copies->folder);
    copies->disk_failure = failure != 0 ? failure : hf_check_writable(parent);
}

static void *run(void *context)
{
    struct copies *copies = context;
    bool goes_on = true;

    /* On Linux this applies to the calling thread only.  Renewals come first if both threads share a core. */
    (void)!nice(NICENESS);
    while (goes_on) {
        struct epoll_event events[AT_ONCE];
        int count =
            epoll_wait(copies->epoll, events, AT_ONCE, copies->nodes == NULL ? DISK_CHECK_MS : TURN_MS);
        bool called = false;

        for (int i = 0; i < count; i++) {
            if (events[i].data.ptr == NULL)
                called = true;
            else
                serve(copies, events[i].data.ptr);
        }
        if (called)
            goes_on = hear_the_server(copies);
        sweep(copies, hf_monotonic_ms(), false);
        check_disk(copies, hf_monotonic_ms());
    }
    sweep(copies, 0, true);
    return NULL;
}

/* --- the server's side --- */

static void call(struct copies *copies)
{
    const uint64_t one = 1;

    if (write(copies->event, &one, sizeof(one)) < 0)
        abort(); /* a write to an eventfd cannot fail here */
}

struct hf_error *copies_start(const char *folder, size_t most, bool *first, struct copies **result)
{
    struct copies *copies;
    struct epoll_event event = {.events = EPOLLIN};
    sigset_t all, before;

    *first = mkdir(folder, 0700) == 0;
    if (!*first && errno != EEXIST)
        return hf_error_errno(errno, "cannot create %s", folder);
#ifdef M_MMAP_THRESHOLD
    /* By default glibc raises this threshold, and then keeps large buffers after they were freed. */
    mallopt(M_MMAP_THRESHOLD, 16 * RECORD);
#endif
    copies = hf_calloc(1, sizeof(*copies));
    copies->folder = hf_strdup(folder);
    copies->book = (struct copybook){.folder = copies->folder, .most = most};
    copies->epoll = epoll_create1(EPOLL_CLOEXEC);
    copies->event = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    pthread_mutex_init(&copies->mutex, NULL);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    if (copies->epoll < 0 || copies->event < 0 ||
        epoll_ctl(copies->epoll, EPOLL_CTL_ADD, copies->event, &event) != 0 ||
        pthread_create(&copies->thread, NULL, run, copies) != 0)
        abort();
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    *result = copies;
    return NULL;
}

void copies_stop(struct copies *copies)
{
    if (copies == NULL)
        return;
    pthread_mutex_lock(&copies->mutex);
    copies->stop = true;
    pthread_mutex_unlock(&copies->mutex);
    call(copies);
    pthread_join(copies->thread, NULL);
    close(copies->epoll);
    close(copies->event);
    pthread_mutex_destroy(&copies->mutex);
    free(copies->closed);
    free(copies->folder);
    free(copies);
}

void copies_begin(struct copies *copies, const char *cluster)
{
    struct hf_error *error = copyfile_begin(copies->folder, cluster);

    if (error != NULL)
        hf_error_log("cannot store the configuration of cluster %s: %s", cluster, hf_error_text(error));
    hf_error_free(error);
}

void copies_take(struct copies *copies, uint32_t number, int fd, SSL *ssl, const struct tls_peer *peer)
{
    struct node *node = hf_calloc(1, sizeof(*node));
    const int unsent = UNSENT_MAX;

    setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent, sizeof(unsent));
    node->number = number;
    node->fd = fd;
    node->ssl = ssl;
    node->peer = *peer;
    node->talk.cluster = node->peer.cluster;
    node->deadline = hf_monotonic_ms() + MESSAGE_MS;
    SSL_set_max_send_fragment(ssl, RECORD);
    pthread_mutex_lock(&copies->mutex);
    node->next = copies->arrived;
    copies->arrived = node;
    pthread_mutex_unlock(&copies->mutex);
    call(copies);
}

bool copies_next_closed(struct copies *copies, uint32_t *number)
{
    bool found;

    pthread_mutex_lock(&copies->mutex);
    found = copies->closed_count > 0;
    if (found)
        *number = copies->closed[--copies->closed_count];
    pthread_mutex_unlock(&copies->mutex);
    return found;
}

int copies_disk_failure(const struct copies *copies)
{
    return copies->disk_failure;
}

void copies_drop(struct copies *copies)
{
    pthread_mutex_lock(&copies->mutex);
    copies->drop = true;
    pthread_mutex_unlock(&copies->mutex);
    call(copies);
}
