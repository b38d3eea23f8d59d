/* copies.c - see copies.h. */
#include "arbiter/copies.h"

#include <errno.h>
#include <openssl/err.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "arbiter/copytalk.h"
#include "arbiter/copywire.h"
#include "lib/log.h"

enum {
    SILENCE_MS = 10 * 60 * 1000,
    MESSAGE_MS = 10 * 1000,
    AT_ONCE = 64,
    TURN_MS = 1000,
    RECORD = 16 * 1024
};

/* A node's connection for its cluster's copy. */
struct node {
    struct node *next;
    int fd;
    SSL *ssl;
    struct tls_peer peer;
    struct hf_buf in, out;
    size_t sent;      /* bytes of out already sent */
    int64_t deadline; /* ms: to finish a message, or to begin the next */
    struct copytalk talk;
    bool broken;
};

struct copies {
    char *folder;
    struct copybook book; /* used only by the thread */
    pthread_t thread;
    int epoll, event;
    struct node *nodes; /* used only by the thread */
    pthread_mutex_t mutex;
    struct node *arrived; /* under the mutex */
    bool drop, stop;
};

static int64_t now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static void node_free(struct copies *copies, struct node *node)
{
    copytalk_end(&copies->book, &node->talk);
    SSL_shutdown(node->ssl);
    SSL_free(node->ssl);
    ERR_clear_error();
    close(node->fd);
    hf_buf_free(&node->in);
    hf_buf_free(&node->out);
    free(node);
}

/* --- connections --- */

static void write_answers(struct copies *copies, struct node *node)
{
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = node};

    while (!node->broken && node->sent < node->out.length) {
        size_t left = node->out.length - node->sent;
        int wrote;

        ERR_clear_error();
        wrote = SSL_write(node->ssl, node->out.data + node->sent, (int)(left < RECORD ? left : RECORD));
        if (wrote > 0) {
            node->sent += (size_t)wrote;
        } else {
            int why = SSL_get_error(node->ssl, wrote);

            node->broken = why != SSL_ERROR_WANT_WRITE && why != SSL_ERROR_WANT_READ;
            event.events |= EPOLLOUT;
            break;
        }
    }
    if (node->sent == node->out.length) {
        hf_buf_free(&node->out);
        node->sent = 0;
    }
    epoll_ctl(copies->epoll, EPOLL_CTL_MOD, node->fd, &event);
}

static void say_trouble(struct node *node)
{
    struct hf_error *error HF_CLEANUP(hf_error_freep) = HF_STEAL(node->talk.trouble);

    if (error != NULL)
        hf_error_log("the configuration of cluster %s cannot be kept: %s", node->peer.cluster,
                     hf_error_text(error));
}

static void take_messages(struct copies *copies, struct node *node)
{
    size_t at = 0;

    while (!node->broken) {
        int64_t size = copy_size(node->in.data + at, node->in.length - at);

        node->broken = size < 0;
        if (size <= 0 || (size_t)size > node->in.length - at)
            break;
        node->broken = !copytalk_take(&copies->book, &node->talk, node->in.data + at + COPY_HEAD,
                                      (size_t)size - COPY_HEAD, &node->out);
        say_trouble(node);
        at += (size_t)size;
    }
    if (at == node->in.length) {
        hf_buf_free(&node->in);
    } else if (at > 0) {
        memmove(node->in.data, node->in.data + at, node->in.length - at);
        node->in.length -= at;
    }
    if (at > 0)
        node->deadline = now_ms() + (node->in.length > 0 ? MESSAGE_MS : SILENCE_MS);
}

static void serve(struct copies *copies, struct node *node)
{
    char bytes[RECORD];
    int got;

    do {
        ERR_clear_error();
        got = SSL_read(node->ssl, bytes, sizeof(bytes));
        if (got > 0) {
            if (node->in.length == 0)
                node->deadline = now_ms() + MESSAGE_MS;
            hf_buf_add(&node->in, bytes, (size_t)got);
        }
    } while (got > 0 && node->in.length < COPY_MESSAGE_MAX + (size_t)RECORD);
    if (got <= 0) {
        int why = SSL_get_error(node->ssl, got);

        node->broken = why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE;
    }
    take_messages(copies, node);
    write_answers(copies, node);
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

/* Each node has one connection, so a new connection replaces the node's earlier one. */
static void welcome(struct copies *copies, struct node *arrived)
{
    for (struct node *node = arrived, *next; node != NULL; node = next) {
        struct epoll_event event = {.events = EPOLLIN, .data.ptr = node};

        next = node->next;
        for (struct node *other = copies->nodes; other != NULL; other = other->next)
            other->broken |= strcmp(other->peer.cluster, node->peer.cluster) == 0 &&
                             strcmp(other->peer.node, node->peer.node) == 0;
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

static void *run(void *context)
{
    struct copies *copies = context;
    bool goes_on = true;

    while (goes_on) {
        struct epoll_event events[AT_ONCE];
        int count = epoll_wait(copies->epoll, events, AT_ONCE, copies->nodes == NULL ? -1 : TURN_MS);
        bool called = false;

        for (int i = 0; i < count; i++) {
            if (events[i].data.ptr == NULL)
                called = true;
            else
                serve(copies, events[i].data.ptr);
        }
        sweep(copies, now_ms(), false);
        if (called)
            goes_on = hear_the_server(copies);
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
        return hf_error_errno(errno, "cannot make %s", folder);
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
    free(copies->folder);
    free(copies);
}

void copies_begin(struct copies *copies, const char *cluster)
{
    struct hf_error *error = copyfile_begin(copies->folder, cluster);

    if (error != NULL)
        hf_error_log("the configuration of cluster %s cannot be kept: %s", cluster, hf_error_text(error));
    hf_error_free(error);
}

void copies_take(struct copies *copies, int fd, SSL *ssl, const struct tls_peer *peer)
{
    struct node *node = hf_calloc(1, sizeof(*node));

    node->fd = fd;
    node->ssl = ssl;
    node->peer = *peer;
    node->talk.cluster = node->peer.cluster;
    node->deadline = now_ms() + MESSAGE_MS;
    SSL_set_max_send_fragment(ssl, RECORD);
    pthread_mutex_lock(&copies->mutex);
    node->next = copies->arrived;
    copies->arrived = node;
    pthread_mutex_unlock(&copies->mutex);
    call(copies);
}

void copies_drop(struct copies *copies)
{
    pthread_mutex_lock(&copies->mutex);
    copies->drop = true;
    pthread_mutex_unlock(&copies->mutex);
    call(copies);
}
