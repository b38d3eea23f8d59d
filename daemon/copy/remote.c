/* remote.c - see remote.h. */
#include "daemon/copy/remote.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/random.h"
#include "proto/lock/config.h"
#include "proto/lock/copy_frame.h"
#include "daemon/lease/paths.h"

enum {
    RECORD = 16 * 1024,
    INPUT_MAX = 2 * COPY_MESSAGE_MAX, /* bytes; a correct server never has this much outstanding */
    UNHEARD_MS = 5000,
    UNHEARD_PATH_MS = 600, /* with several paths: the keeper has time left to use another */
    TURNED_AWAY_MS = 4000, /* on average, before a server that is overloaded is tried again */
    HEAD_START_MS = 100,   /* of the path that worked last; the server logs each unused connection */
};

struct path {
    struct sockaddr_storage address;
    socklen_t length;
    int fd; /* of an attempt to connect; -1: none */
};

struct remote {
    const struct tls_client_config *config;
    remote_tls_factory *factory; /* or NULL */
    void *factory_context;
    struct tls_client *tls; /* of this connection */
    char *server, *name, *why;
    struct path paths[PATHS_MAX];
    unsigned path_count, last_path;
    int64_t others_at;  /* ms: when to try the other paths; INT64_MAX: already tried */
    int64_t not_before; /* ms */
    enum remote_state state;
    int fd;
    SSL *ssl;
    bool want_write;
    bool broken; /* close after the buffered messages are read */
    struct hf_buf in, out;
    size_t taken, sent; /* of in, of out */
};

struct hf_error *remote_add_path(struct remote *remote, const char *server)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
    struct path *path = &remote->paths[remote->path_count];
    struct addrinfo *found;
    char host[256], port[8];

    if (remote->path_count == PATHS_MAX || !arbiter_address_parse(server, host, port) ||
        getaddrinfo(host, port, &hints, &found) != 0)
        return hf_error_new(HF_REFUSED, "lock server '%s' is not a valid address", server);
    memcpy(&path->address, found->ai_addr, found->ai_addrlen);
    path->length = found->ai_addrlen;
    path->fd = -1;
    freeaddrinfo(found);
    remote->path_count++;
    if (remote->name == NULL)
        remote->name = hf_strdup(host);
    return NULL;
}

struct hf_error *remote_new(const struct tls_client_config *tls, const char *server, const char *name,
                            struct remote **result)
{
    struct remote *remote = hf_calloc(1, sizeof(*remote));
    struct hf_error *error;

    remote->config = tls;
    remote->server = hf_strdup(server);
    remote->name = name != NULL ? hf_strdup(name) : NULL;
    remote->why = hf_strdup("not tried yet");
    remote->fd = -1;
    error = remote_add_path(remote, server);
    if (error != NULL)
        remote_free(remote);
    else
        *result = remote;
    return error;
}

void remote_set_tls_factory(struct remote *remote, remote_tls_factory *factory, void *context)
{
    remote->factory = factory;
    remote->factory_context = context;
}

static void end_attempts(struct remote *remote)
{
    for (unsigned i = 0; i < remote->path_count; i++) {
        if (remote->paths[i].fd >= 0)
            close(remote->paths[i].fd);
        remote->paths[i].fd = -1;
    }
}

void remote_close(struct remote *remote, const char *why)
{
    if (why != NULL) {
        free(remote->why);
        remote->why = hf_strdup(why);
    }
    if (remote->state == REMOTE_UP)
        SSL_shutdown(remote->ssl);
    SSL_free(HF_STEAL(remote->ssl));
    tls_client_free(HF_STEAL(remote->tls));
    ERR_clear_error();
    end_attempts(remote);
    if (remote->fd >= 0)
        close(remote->fd);
    remote->fd = -1;
    remote->state = REMOTE_DOWN;
    remote->want_write = remote->broken = false;
    hf_buf_free(&remote->in);
    hf_buf_free(&remote->out);
    remote->taken = remote->sent = 0;
}

void remote_free(struct remote *remote)
{
    if (remote == NULL)
        return;
    remote_close(remote, NULL);
    free(remote->server);
    free(remote->name);
    free(remote->why);
    free(remote);
}

enum remote_state remote_state(const struct remote *remote)
{
    return remote->state;
}

const char *remote_why(const struct remote *remote)
{
    return remote->why;
}

const char *remote_name(const struct remote *remote)
{
    return remote->server;
}

/* --- connecting --- */

static void fail_attempt(struct remote *remote, struct path *path, int number)
{
    if (path->fd >= 0)
        close(path->fd);
    path->fd = -1;
    free(remote->why);
    remote->why = hf_strdup(strerror(number));
}

static void begin_attempt(struct remote *remote, struct path *path)
{
    path->fd = socket(path->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (path->fd < 0 ||
        (connect(path->fd, (struct sockaddr *)&path->address, path->length) != 0 && errno != EINPROGRESS))
        fail_attempt(remote, path, errno);
}

/* Starts the other paths if it is time, and gives up when all have failed. */
static void widen_search(struct remote *remote)
{
    if (remote->others_at != INT64_MAX &&
        (remote->paths[remote->last_path].fd < 0 || hf_monotonic_ms() >= remote->others_at)) {
        remote->others_at = INT64_MAX;
        for (unsigned i = 0; i < remote->path_count; i++)
            if (i != remote->last_path)
                begin_attempt(remote, &remote->paths[i]);
    }
    if (remote_poll(remote).fd < 0)
        remote_close(remote, NULL);
}

void remote_connect(struct remote *remote)
{
    if (hf_monotonic_ms() < remote->not_before)
        return;
    remote_close(remote, "no answer");
    remote->state = REMOTE_CONNECTING;
    remote->others_at = hf_monotonic_ms() + HEAD_START_MS;
    begin_attempt(remote, &remote->paths[remote->last_path]);
    widen_search(remote);
}

static bool is_connected(struct remote *remote, struct path *path)
{
    struct pollfd ready = {.fd = path->fd, .events = POLLOUT};
    int refused = 0;
    socklen_t length = sizeof(refused);

    if (path->fd < 0 || poll(&ready, 1, 0) != 1)
        return false;
    getsockopt(path->fd, SOL_SOCKET, SO_ERROR, &refused, &length);
    if (refused != 0)
        fail_attempt(remote, path, refused);
    return refused == 0;
}

/* Takes the first path that has connected; false if none has. */
static bool choose_path(struct remote *remote)
{
    const int one = 1;
    const unsigned patience = remote->path_count > 1 ? UNHEARD_PATH_MS : UNHEARD_MS;

    for (unsigned i = 0; i < remote->path_count; i++) {
        if (!is_connected(remote, &remote->paths[i]))
            continue;
        remote->last_path = i;
        remote->fd = remote->paths[i].fd;
        remote->paths[i].fd = -1;
        end_attempts(remote);
        setsockopt(remote->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
        /* Otherwise data held up by an outage could arrive up to two minutes after the network recovers. */
        setsockopt(remote->fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &patience, sizeof(patience));
        return true;
    }
    widen_search(remote);
    return false;
}

/* Starts TLS with the current keys and certificates. */
static bool begin_tls(struct remote *remote)
{
    struct hf_error *error = remote->factory != NULL
                                 ? remote->factory(remote->factory_context, remote->config, &remote->tls)
                                 : tls_client_new(remote->config, &remote->tls);

    if (error != NULL) {
        remote_close(remote, hf_error_text(error));
        hf_error_free(error);
        return false;
    }
    remote->ssl = tls_client_connect(remote->tls, remote->fd, remote->name);
    tls_client_ask_for_copies(remote->ssl);
    return true;
}

static void shake_hands(struct remote *remote)
{
    int result, why;

    ERR_clear_error();
    result = SSL_connect(remote->ssl);
    if (result == 1) {
        remote->want_write = false;
        SSL_set_max_send_fragment(remote->ssl, RECORD);
        remote->state = tls_speaks_of_copies(remote->ssl) ? REMOTE_UP : REMOTE_OLD;
        return;
    }
    why = SSL_get_error(remote->ssl, result);
    remote->want_write = why == SSL_ERROR_WANT_WRITE;
    if (why == SSL_ERROR_SSL && tls_client_turned_away()) {
        uint16_t jitter;

        hf_random(&jitter, sizeof(jitter));
        remote->not_before = hf_monotonic_ms() + TURNED_AWAY_MS / 2 + jitter % TURNED_AWAY_MS;
    }
    if (why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE) {
        HF_CLEANUP(hf_freep) char *text = tls_client_explain(remote->tls, remote->ssl, remote->server);

        remote_close(remote, text);
    }
}

/* --- messages --- */

static bool broke(const struct remote *remote, int result)
{
    int why = SSL_get_error(remote->ssl, result);

    return why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE;
}

static void flush(struct remote *remote)
{
    while (remote->sent < remote->out.length) {
        size_t left = remote->out.length - remote->sent;
        int wrote;

        ERR_clear_error();
        wrote = SSL_write(remote->ssl, remote->out.data + remote->sent, (int)(left < RECORD ? left : RECORD));
        if (wrote <= 0) {
            remote->broken |= broke(remote, wrote);
            remote->want_write = !remote->broken;
            return;
        }
        remote->sent += (size_t)wrote;
    }
    hf_buf_free(&remote->out);
    remote->sent = 0;
    remote->want_write = false;
}

static void receive(struct remote *remote)
{
    char bytes[RECORD];
    int got;

    if (remote->taken > 0) {
        remote->in.length -= remote->taken;
        memmove(remote->in.data, remote->in.data + remote->taken, remote->in.length + 1);
        remote->taken = 0;
    }
    do {
        if (remote->in.length + RECORD > INPUT_MAX) {
            remote->broken = true;
            return;
        }
        ERR_clear_error();
        got = SSL_read(remote->ssl, bytes, sizeof(bytes));
        if (got > 0)
            hf_buf_add(&remote->in, bytes, (size_t)got);
    } while (got > 0);
    remote->broken |= broke(remote, got);
}

struct pollfd remote_poll(const struct remote *remote)
{
    for (unsigned i = 0; i < remote->path_count; i++)
        if (remote->paths[i].fd >= 0)
            return (struct pollfd){.fd = remote->paths[i].fd, .events = POLLOUT};
    return (struct pollfd){.fd = remote->fd, .events = (short)(POLLIN | (remote->want_write ? POLLOUT : 0))};
}

void remote_step(struct remote *remote, short events)
{
    if (remote->state == REMOTE_CONNECTING && remote->fd < 0) {
        if (choose_path(remote) && begin_tls(remote))
            shake_hands(remote);
    } else if (remote->state == REMOTE_CONNECTING && events != 0)
        shake_hands(remote);
    else if (remote->state == REMOTE_UP && (events & ~POLLOUT) != 0)
        receive(remote);
    if (remote->state == REMOTE_UP && remote->want_write)
        flush(remote);
}

void remote_send(struct remote *remote, const void *message, size_t length)
{
    hf_buf_add(&remote->out, message, length);
    flush(remote);
}

bool remote_next(struct remote *remote, const char **message, size_t *length)
{
    int64_t size = copy_size(remote->in.data + remote->taken, remote->in.length - remote->taken);

    if (size > 0 && (size_t)size <= remote->in.length - remote->taken) {
        *message = remote->in.data + remote->taken + COPY_HEAD;
        *length = (size_t)size - COPY_HEAD;
        remote->taken += (size_t)size;
        return true;
    }
    if (remote->taken == remote->in.length) {
        hf_buf_free(&remote->in);
        remote->taken = 0;
    }
    if (size < 0)
        remote_close(remote, "it sent an invalid message");
    else if (remote->broken)
        remote_close(remote, "the connection was lost");
    return false;
}
