/* remote.h - the connection to one lock server, to speak of copies: connect, TLS, messages. */
#ifndef COPY_REMOTE_H
#define COPY_REMOTE_H

#include <poll.h>

#include "arbiter/tls.h"
#include "lib/buf.h"

struct remote;

/* server: an address, with or without a port; name: whom its certificate names, or NULL.  HF_REFUSED if it is
 * no address.  tls: borrowed until remote_free(); the files that it names are read for each connection, since
 * keys and certificates are changed while this runs. */
struct hf_error *remote_new(const struct tls_client_config *tls, const char *server, const char *name,
                            struct remote **remote) HF_MUST_CHECK;
/* Adds another address of the same server, up to PATHS_MAX in all.  HF_REFUSED if it is no address. */
struct hf_error *remote_add_path(struct remote *remote, const char *server) HF_MUST_CHECK;
/* NULL is fine. */
void remote_free(struct remote *remote);

enum remote_state {
    REMOTE_DOWN,
    REMOTE_CONNECTING,
    REMOTE_UP,
    REMOTE_OLD, /* it is there, and of the first release */
};

enum remote_state remote_state(const struct remote *remote);
/* Why it is down; borrowed. */
const char *remote_why(const struct remote *remote);
const char *remote_name(const struct remote *remote);
void remote_connect(struct remote *remote);
/* why: printed; NULL leaves the reason as it is. */
void remote_close(struct remote *remote, const char *why);

/* What poll() is to look for. */
struct pollfd remote_poll(const struct remote *remote);
/* Goes on after poll(), which must time out now and then while the state is REMOTE_CONNECTING. */
void remote_step(struct remote *remote, short events);
/* Queues a whole message. */
void remote_send(struct remote *remote, const void *message, size_t length);
/* The next whole message without its head, borrowed until the next call; false if there is none. */
bool remote_next(struct remote *remote, const char **message, size_t *length);

#endif
