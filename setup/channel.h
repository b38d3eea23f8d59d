/* channel.h - the connection between a joining machine and a node. It carries named text fields over TLS 1.3,
 * with the token's secret as the key.
 *
 * Calls block, with a timeout for each message. */
#ifndef SETUP_CHANNEL_H
#define SETUP_CHANNEL_H

#include "arbiter/tls.h"
#include "lib/buf.h"

enum { CHANNEL_FIELDS_MAX = 32, CHANNEL_WORD_MAX = 1 << 20 /* bytes */ };

/* One message. The receiver ignores unknown fields, so that different versions work together. */
struct channel_word {
    struct {
        char *name, *value;
    } field[CHANNEL_FIELDS_MAX];
    size_t count;
};

void channel_put(struct channel_word *word, const char *name, const char *value);
/* Returns a borrowed value, or "" if the field is missing. */
const char *channel_get(const struct channel_word *word, const char *name);
/* Wipes and frees the fields. */
void channel_clear(struct channel_word *word);

struct channel;

/* Opens the joiner's end, with the token's key and this machine's name. */
struct hf_error *channel_connect(int fd, const struct lock_key *key, const char *name,
                                 struct channel **result) HF_MUST_CHECK;
/* Opens the listener's end. find looks up the keys for the joiner's identity. */
struct hf_error *channel_accept(int fd, tls_find_keys *find, void *context,
                                struct channel **result) HF_MUST_CHECK;
/* Returns the identity of the key that was used. */
const char *channel_identity(const struct channel *channel);
struct hf_error *channel_say(struct channel *channel, const struct channel_word *word) HF_MUST_CHECK;
/* Returns HF_REFUSED with the peer's reason if the message has a "refused" field. */
struct hf_error *channel_hear(struct channel *channel, int seconds, struct channel_word *word) HF_MUST_CHECK;
/* Also closes the socket. Accepts NULL. */
void channel_free(struct channel *channel);

#endif
