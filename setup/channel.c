/* channel.c - see channel.h. */
#include "setup/channel.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "lib/wire.h"

enum { RELAY_S = 30, LENGTH_BYTES = 4 };

struct channel {
    int fd;
    SSL *ssl; /* NULL: a local channel */
    struct tls_client *client;
    struct tls_peer peer;
};

/* --- messages --- */

void channel_put(struct channel_word *word, const char *name, const char *value)
{
    if (word->count == CHANNEL_FIELDS_MAX)
        abort();
    word->field[word->count].name = hf_strdup(name);
    word->field[word->count++].value = hf_strdup(value);
}

const char *channel_get(const struct channel_word *word, const char *name)
{
    for (size_t i = 0; i < word->count; i++)
        if (strcmp(word->field[i].name, name) == 0)
            return word->field[i].value;
    return "";
}

void channel_clear(struct channel_word *word)
{
    for (size_t i = 0; i < word->count; i++) {
        free(word->field[i].name);
        explicit_bzero(word->field[i].value, strlen(word->field[i].value));
        free(word->field[i].value);
    }
    word->count = 0;
}

static bool read_word(const void *bytes, size_t length, struct channel_word *word)
{
    struct hf_reader reader = hf_reader(bytes, length);

    while (reader.left > 0 && word->count < CHANNEL_FIELDS_MAX) {
        char *name = hf_get_string(&reader), *value = hf_get_string(&reader);

        if (name == NULL || value == NULL) {
            free(name);
            free(value);
            return false;
        }
        word->field[word->count].name = name;
        word->field[word->count++].value = value;
    }
    return hf_reader_done(&reader);
}

/* --- the connection --- */

static void limit(int fd, int seconds)
{
    const struct timeval time = {.tv_sec = seconds};

    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof(time));
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof(time));
}

/* Only a TLS alert shows that the other end has looked at the key. */
static struct hf_error *explain_handshake(void)
{
    unsigned long code = ERR_peek_error();

    if (ERR_GET_LIB(code) == ERR_LIB_SSL && ERR_GET_REASON(code) >= SSL_AD_REASON_OFFSET)
        return hf_error_new(HF_REFUSED, "the node does not know this token\n"
                                        "hint: run 'holdfast setup' on the node for a new token");
    return hf_error_new(HF_FAILED, "the node did not complete the TLS handshake\n"
                                   "hint: it may be busy, or another program may be using its port");
}

struct hf_error *channel_connect(int fd, const struct lock_key *key, const char *name,
                                 struct channel **result)
{
    struct channel *channel = hf_calloc(1, sizeof(*channel));
    const struct tls_client_config config = {.cluster = key->id, .node = name, .key = key};
    struct hf_error *error;

    channel->fd = fd;
    error = tls_client_new(&config, &channel->client);
    limit(fd, CHANNEL_HANDSHAKE_S);
    if (error == NULL) {
        channel->ssl = tls_client_connect(channel->client, fd, NULL);
        ERR_clear_error();
        if (SSL_connect(channel->ssl) != 1)
            error = explain_handshake();
    }
    if (error != NULL) {
        channel_free(channel);
        return error;
    }
    *result = channel;
    return NULL;
}

struct channel *channel_accept(struct tls_server *server, int fd)
{
    struct channel *channel = channel_local(fd);

    channel->ssl = tls_server_accept(server, fd, &channel->peer);
    return channel;
}

struct hf_error *channel_handshake(struct channel *channel, bool *done)
{
    enum refusal refusal;
    int result;

    *done = false;
    ERR_clear_error();
    result = SSL_accept(channel->ssl);
    /* The server's part of the handshake is so short that writing it never blocks. */
    if (SSL_get_error(channel->ssl, result) == SSL_ERROR_WANT_READ)
        return NULL;
    refusal = result == 1 ? tls_server_identify(channel->ssl, &channel->peer)
                          : tls_server_explain(channel->ssl, &channel->peer);
    *done = refusal == REFUSED_NOTHING;
    return *done ? NULL
                 : hf_error_new(HF_REFUSED, "%s",
                                refusal == REFUSED_UNKNOWN_CLUSTER ? "an unknown token"
                                                                   : refusal_text(refusal));
}

const char *channel_key_id(const struct channel *channel)
{
    return channel->peer.by_key ? channel->peer.key_id : "";
}

struct channel *channel_local(int fd)
{
    struct channel *channel = hf_calloc(1, sizeof(*channel));

    channel->fd = fd;
    return channel;
}

int channel_fd(const struct channel *channel)
{
    return channel->fd;
}

struct hf_error *channel_say(struct channel *channel, const struct channel_word *word)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf frame = {0}, body = {0};
    size_t done = 0;

    for (size_t i = 0; i < word->count; i++) {
        hf_put_string(&body, word->field[i].name);
        hf_put_string(&body, word->field[i].value);
    }
    hf_put_bytes(&frame, hf_buf_text(&body), body.length);
    while (done < frame.length) {
        ssize_t wrote = channel->ssl != NULL
                            ? SSL_write(channel->ssl, frame.data + done, (int)(frame.length - done))
                            : send(channel->fd, frame.data + done, frame.length - done, MSG_NOSIGNAL);

        if (wrote <= 0)
            break;
        done += (size_t)wrote;
    }
    if (body.data != NULL)
        explicit_bzero(body.data, body.length);
    explicit_bzero(frame.data, frame.length);
    return done == frame.length ? NULL : hf_error_new(HF_FAILED, "the connection was lost");
}

struct hf_error *channel_tell(struct channel *channel, const char *name, const char *value)
{
    struct channel_word word = {0};
    struct hf_error *error;

    channel_put(&word, name, value);
    error = channel_say(channel, &word);
    channel_clear(&word);
    return error;
}

static bool read_whole(struct channel *channel, char *into, size_t length)
{
    while (length > 0) {
        ssize_t got = channel->ssl != NULL ? SSL_read(channel->ssl, into, (int)length)
                                           : read(channel->fd, into, length);

        if (got <= 0)
            return false;
        into += got;
        length -= (size_t)got;
    }
    return true;
}

static struct hf_error *receive(struct channel *channel, int seconds, struct channel_word *word)
{
    char head[LENGTH_BYTES] = "", *body;
    struct hf_reader reader = hf_reader(head, sizeof(head));
    size_t length;
    bool good;

    word->count = 0;
    limit(channel->fd, seconds);
    if (!read_whole(channel, head, sizeof(head)))
        return hf_error_new(HF_FAILED, "the connection was lost, or timed out after %d s", seconds);
    length = hf_get_u32(&reader);
    if (length > CHANNEL_WORD_MAX)
        return hf_error_new(HF_FAILED, "the other machine sent an invalid message");
    body = hf_calloc(1, length + 1);
    good = read_whole(channel, body, length) && read_word(body, length, word);
    explicit_bzero(body, length);
    free(body);
    if (!good) {
        channel_clear(word);
        return hf_error_new(HF_FAILED, "the other machine sent an invalid message");
    }
    return NULL;
}

struct hf_error *channel_hear(struct channel *channel, int seconds, struct channel_word *word)
{
    struct hf_error *error = receive(channel, seconds, word);

    if (error == NULL && *channel_get(word, "refused") != '\0') {
        error = hf_error_new(HF_REFUSED, "%s", channel_get(word, "refused"));
        channel_clear(word);
    }
    return error;
}

static bool pass_word(struct channel *from, struct channel *to)
{
    HF_CLEANUP(channel_clear) struct channel_word word = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    alarm(RELAY_S);
    error = receive(from, RELAY_S, &word);
    if (error == NULL)
        error = channel_say(to, &word);
    alarm(0);
    return error == NULL;
}

void channel_relay(struct channel *network, struct channel *local)
{
    bool open = fcntl(network->fd, F_SETFL, 0) == 0;

    while (open) {
        struct pollfd ready[] = {{.fd = local->fd, .events = POLLIN}, {.fd = network->fd, .events = POLLIN}};

        if (poll(ready, HF_ARRAY_LENGTH(ready), SSL_has_pending(network->ssl) ? 0 : -1) < 0)
            open = errno == EINTR;
        else
            open = ready[0].revents != 0 ? pass_word(local, network) : pass_word(network, local);
    }
    channel_free(network);
    channel_drop(local);
}

void channel_drop(struct channel *channel)
{
    if (channel == NULL)
        return;
    SSL_free(channel->ssl);
    tls_client_free(channel->client);
    close(channel->fd);
    free(channel);
}

void channel_free(struct channel *channel)
{
    if (channel == NULL)
        return;
    if (channel->ssl != NULL) {
        SSL_shutdown(channel->ssl);
    } else {
        /* The relay hangs up when it has sent the last message.  It might not outlive this process. */
        shutdown(channel->fd, SHUT_WR);
        poll(&(struct pollfd){.fd = channel->fd}, 1, RELAY_S * 1000);
    }
    channel_drop(channel);
}
