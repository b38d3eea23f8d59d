/* channel.c - see channel.h. */
#include "setup/channel.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "lib/wire.h"

enum { HANDSHAKE_S = 10, LENGTH_BYTES = 4 };

struct channel {
    int fd;
    SSL *ssl;
    struct tls_client *client;
    struct tls_server *server;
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

struct hf_error *channel_connect(int fd, const struct lock_key *key, const char *name,
                                 struct channel **result)
{
    struct channel *channel = hf_calloc(1, sizeof(*channel));
    const struct tls_client_config config = {.cluster = key->id, .node = name, .key = key};
    struct hf_error *error;

    channel->fd = fd;
    error = tls_client_new(&config, &channel->client);
    limit(fd, HANDSHAKE_S);
    if (error == NULL) {
        channel->ssl = tls_client_connect(channel->client, fd, NULL);
        if (SSL_connect(channel->ssl) != 1)
            error = hf_error_new(HF_REFUSED, "it does not know this token");
    }
    if (error != NULL) {
        channel_free(channel);
        return error;
    }
    *result = channel;
    return NULL;
}

struct hf_error *channel_accept(int fd, tls_find_keys *find, void *context, struct channel **result)
{
    struct channel *channel = hf_calloc(1, sizeof(*channel));
    struct hf_error *error;

    channel->fd = fd;
    error = tls_server_new(NULL, NULL, NULL, find, context, &channel->server);
    limit(fd, HANDSHAKE_S);
    if (error == NULL) {
        enum refusal refusal;

        channel->ssl = tls_server_accept(channel->server, fd, &channel->peer);
        refusal = SSL_accept(channel->ssl) == 1 ? tls_server_identify(channel->ssl, &channel->peer)
                                                : tls_server_explain(channel->ssl, &channel->peer);
        if (refusal != REFUSED_NOTHING)
            error =
                hf_error_new(HF_REFUSED, "%s",
                             refusal == REFUSED_UNKNOWN_CLUSTER ? "an unknown token" : refusal_text(refusal));
    }
    if (error != NULL) {
        channel_free(channel);
        return error;
    }
    *result = channel;
    return NULL;
}

const char *channel_identity(const struct channel *channel)
{
    return channel->peer.cluster;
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
        int wrote = SSL_write(channel->ssl, frame.data + done, (int)(frame.length - done));

        if (wrote <= 0)
            break;
        done += (size_t)wrote;
    }
    if (body.data != NULL)
        explicit_bzero(body.data, body.length);
    explicit_bzero(frame.data, frame.length);
    return done == frame.length ? NULL : hf_error_new(HF_FAILED, "the connection was lost");
}

static bool read_whole(struct channel *channel, char *into, size_t length)
{
    while (length > 0) {
        int got = SSL_read(channel->ssl, into, (int)length);

        if (got <= 0)
            return false;
        into += got;
        length -= (size_t)got;
    }
    return true;
}

struct hf_error *channel_hear(struct channel *channel, int seconds, struct channel_word *word)
{
    char head[LENGTH_BYTES] = "", *body;
    struct hf_reader reader = hf_reader(head, sizeof(head));
    size_t length;
    bool good;

    word->count = 0;
    limit(channel->fd, seconds);
    if (!read_whole(channel, head, sizeof(head)))
        return hf_error_new(HF_FAILED, "the connection was lost, or nothing was said for %d s", seconds);
    length = hf_get_u32(&reader);
    if (length > CHANNEL_WORD_MAX)
        return hf_error_new(HF_FAILED, "what the other end says is not understood");
    body = hf_calloc(1, length + 1);
    good = read_whole(channel, body, length) && read_word(body, length, word);
    explicit_bzero(body, length);
    free(body);
    if (!good) {
        channel_clear(word);
        return hf_error_new(HF_FAILED, "what the other end says is not understood");
    }
    if (*channel_get(word, "refused") != '\0') {
        struct hf_error *error = hf_error_new(HF_REFUSED, "%s", channel_get(word, "refused"));

        channel_clear(word);
        return error;
    }
    return NULL;
}

void channel_free(struct channel *channel)
{
    if (channel == NULL)
        return;
    if (channel->ssl != NULL)
        SSL_shutdown(channel->ssl);
    SSL_free(channel->ssl);
    tls_client_free(channel->client);
    tls_server_free(channel->server);
    close(channel->fd);
    free(channel);
}
