/* session.h - the TLS handshake and the protocol of a check, on a socket that is already connected.
 *
 * The shell of protocol.h.  It runs in the unprivileged process of sandbox.h.  Requests and replies are
 * passed as structures, because both processes run the same executable. */
#ifndef HF_CHECKD_CHECK_SESSION_H
#define HF_CHECKD_CHECK_SESSION_H

#include "daemon/checkd/check/probe.h"
#include "lib/descriptor.h"

struct session_request {
    uint32_t id;
    uint32_t timeout_ms, left_ms; /* of the whole check, and what connecting has left of it */
    uint32_t is_raw;              /* as in struct wire */
    struct endpoint at;
};

struct session_reply {
    uint32_t id;
    uint8_t outcome;     /* enum probe_outcome */
    uint8_t agent_spoke; /* the reason is the line that an agent sent */
    char reason[2042];   /* sent up to its NUL; the size leaves no padding behind it */
};

struct sessions;
struct session;

/* Sockets are added to the epoll set with their session as data.  Replies are sent on the channel. */
struct sessions *sessions_new(int epoll, int channel);
void sessions_free(struct sessions *all);
/* The timeout for epoll_wait(). */
int sessions_wait_ms(const struct sessions *all, int64_t now);
void sessions_expire(struct sessions *all, int64_t now);

/* fds: those of check_tls_open_files(), and then the socket, which is taken.  password may be NULL. */
void session_begin(struct sessions *all, const struct session_request *request, struct check *check,
                   const char *password, struct hf_descriptors *fds);
/* Replies that this machine cannot run the check. */
void session_refuse(const struct sessions *all, uint32_t id, const char *reason);
void session_step(struct session *session, uint32_t events);

#endif
