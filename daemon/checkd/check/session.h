/* session.h - the TLS handshake and the dialogue of a check, on a socket that is already connected.
 *
 * The shell of protocol.h.  It runs in the unprivileged process of sandbox.h.  Requests and replies are
 * passed as structures, because both processes run the same executable. */
#ifndef HF_CHECKD_CHECK_SESSION_H
#define HF_CHECKD_CHECK_SESSION_H

#include "daemon/checkd/check/probe.h"
#include "lib/descriptor.h"

struct conversation_request {
    uint32_t id;
    uint32_t timeout_ms, left_ms; /* of the whole check, and what connecting has left of it */
    uint32_t is_raw;              /* as in struct wire */
    struct endpoint at;
};

struct conversation_reply {
    uint32_t id;
    uint8_t outcome;     /* enum probe_outcome */
    uint8_t agent_spoke; /* the reason is the line that an agent sent */
    char reason[2042];   /* sent up to its NUL; the size leaves no padding behind it */
};

struct conversations;
struct conversation;

/* Sockets are added to the epoll set with their conversation as data.  Replies are sent on the channel. */
struct conversations *conversations_new(int epoll, int channel);
void conversations_free(struct conversations *all);
/* The timeout for epoll_wait(). */
int conversations_wait_ms(const struct conversations *all, int64_t now);
void conversations_expire(struct conversations *all, int64_t now);

/* fds: those of secure_open_files(), and then the socket, which is taken.  password may be NULL. */
void conversation_begin(struct conversations *all, const struct conversation_request *request,
                        struct check *check, const char *password, struct hf_descriptors *fds);
/* Replies that this machine cannot run the check. */
void conversation_refuse(const struct conversations *all, uint32_t id, const char *reason);
void conversation_step(struct conversation *talk, uint32_t events);

#endif
