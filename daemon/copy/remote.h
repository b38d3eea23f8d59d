/* remote.h - the TLS connection to one lock server for the copy protocol. */
#ifndef COPY_REMOTE_H
#define COPY_REMOTE_H

#include <poll.h>

#include "proto/lock/tls.h"
#include "lib/buf.h"

struct remote;

/* server is a numeric address with an optional port; anything else is HF_REFUSED.  name is the name in the
 * server's certificate, or NULL.  tls is borrowed until remote_free().  Its files are read for each
 * connection, because keys and certificates can change at run time. */
struct hf_error *remote_new(const struct tls_client_config *tls, const char *server, const char *name,
                            struct remote **remote) HF_MUST_CHECK;
/* Adds another address of the same server, up to PATHS_MAX in all.  HF_REFUSED if the address is invalid. */
struct hf_error *remote_add_path(struct remote *remote, const char *server) HF_MUST_CHECK;
/* Replaces tls_client_new(), for a process that cannot open those files itself. */
typedef struct hf_error *remote_tls_factory(void *context, const struct tls_client_config *config,
                                            struct tls_client **client);
void remote_set_tls_factory(struct remote *remote, remote_tls_factory *factory, void *context);
/* NULL is fine. */
void remote_free(struct remote *remote);

enum remote_state {
    REMOTE_DOWN,
    REMOTE_CONNECTING,
    REMOTE_UP,
    REMOTE_OLD, /* reachable, but version 0.1.0 */
};

enum remote_state remote_state(const struct remote *remote);
/* Why it is down; borrowed. */
const char *remote_why(const struct remote *remote);
const char *remote_name(const struct remote *remote);
/* The state stays REMOTE_DOWN for a few seconds after an overloaded server has turned the node away. */
void remote_connect(struct remote *remote);
/* why is the reason to report; NULL keeps the previous reason. */
void remote_close(struct remote *remote, const char *why);

/* The descriptor and events for poll(). */
struct pollfd remote_poll(const struct remote *remote);
/* Goes on after poll(), which must time out now and then while the state is REMOTE_CONNECTING. */
void remote_step(struct remote *remote, short events);
/* Queues a whole message. */
void remote_send(struct remote *remote, const void *message, size_t length);
/* The next whole message without its head, borrowed until the next call; false if there is none. */
bool remote_next(struct remote *remote, const char **message, size_t *length);

#endif
