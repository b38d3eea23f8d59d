/* channel.h - the connection between a joining machine and a node. It carries named text fields over TLS 1.3,
 * with the token's secret as the key.
 *
 * Calls block, with a timeout for each message.  A process that runs as root only uses a local channel,
 * which an unprivileged process relays to the network. */
#ifndef SETUP_CHANNEL_H
#define SETUP_CHANNEL_H

#include "proto/lock/tls.h"
#include "lib/buf.h"

#define CHANNEL_USER "holdfast-join" /* of the processes that handle the network */

enum { CHANNEL_HANDSHAKE_S = 10, CHANNEL_FIELDS_MAX = 32, CHANNEL_WORD_MAX = 1 << 20 /* bytes */ };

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

/* Opens the joiner's end, with the token's key and this machine's name.  HF_REFUSED if the other end rejects
 * the key, and HF_FAILED if it does not answer. */
struct hf_error *channel_connect(int fd, const struct lock_key *key, const char *name,
                                 struct channel **result) HF_MUST_CHECK;
/* Opens the listener's end on a non-blocking socket.  Call channel_handshake() whenever fd is readable, until
 * it is done. */
struct channel *channel_accept(struct tls_server *server, int fd);
struct hf_error *channel_handshake(struct channel *channel, bool *done) HF_MUST_CHECK;
/* The key that the other end uses; "" while it has shown none. */
const char *channel_key_id(const struct channel *channel);
/* One end of a socket pair, without TLS. */
struct channel *channel_local(int fd);
int channel_fd(const struct channel *channel);
struct hf_error *channel_say(struct channel *channel, const struct channel_word *word) HF_MUST_CHECK;
/* Sends a message with one field. */
struct hf_error *channel_tell(struct channel *channel, const char *name, const char *value) HF_MUST_CHECK;
/* Returns HF_REFUSED with the peer's reason if the message has a "refused" field. */
struct hf_error *channel_hear(struct channel *channel, int seconds, struct channel_word *word) HF_MUST_CHECK;
/* Passes well-formed messages in both directions until one end closes, and frees both channels.  SIGALRM ends
 * the process if a message takes too long. */
void channel_relay(struct channel *network, struct channel *local);
/* Closes fd without notifying the other end, so that another process can go on.  Accepts NULL. */
void channel_drop(struct channel *channel);
/* Ends the conversation and closes fd. Accepts NULL. */
void channel_free(struct channel *channel);

#endif
