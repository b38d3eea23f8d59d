/* protocol.h - the protocol of a health check: what to send, and how to judge the answers.
 *
 * Pure: takes the bytes from the server, and returns the bytes to send and finally a verdict.  session.h
 * provides the transport, which is TCP, TLS or datagrams.  A stream may be split at any point.  Each protocol
 * is a table of functions. */
#ifndef HF_CHECKD_CHECK_PROTOCOL_H
#define HF_CHECKD_CHECK_PROTOCOL_H

#include "daemon/checkd/check/definition.h"
#include "lib/buf.h"

enum { PROTOCOL_KEEPS = 256 * 1024 /* only this many bytes of an answer are examined */ };

struct protocol;

/* What a login needs from the shell.  Both strings must outlive the dialogue. */
struct protocol_secrets {
    const char *password; /* NULL: none */
    const char *nonce;    /* random, printable, without commas */
};

struct protocol_state {
    const struct protocol *protocol;
    const struct check *check;
    struct endpoint at;
    uint16_t number;         /* unique id, for protocols that match answers to requests */
    struct hf_buf out;       /* to be sent; the shell empties it */
    struct hf_buf after_tls; /* if not empty: the shell starts TLS once `out' is sent, and then sends this */
    struct protocol_secrets secrets;
    bool optional; /* the server is good whatever happens: the dialogue only ends the connection cleanly */
    const char *awaits; /* the reason to report on a timeout: "no greeting" */
    bool patient;       /* a timeout counts as success */
    bool judged;
    char *reason; /* why the check failed, or NULL; for an agent, its report */

    struct hf_buf in; /* this and the following members belong to the protocol */
    size_t seen;      /* bytes of `in' that were already examined */
    int step;
    struct {
        uint64_t left; /* bytes remaining in the body or chunk */
        size_t body;   /* offset of the body in `in' */
        bool chunked, endless, digits;
        void *digest;
    } http;
    struct {
        enum database_role role; /* that the server has reported */
        const char *obstacle; /* why the login cannot succeed; it is still finished, for the server's sake */
        uint8_t sequence, method;
        uint8_t salt[20];      /* MySQL's challenge */
        uint8_t signature[32]; /* that ends a SCRAM exchange */
    } login;
};

/* take() gets the received bytes, or length 0 at the end of the stream.  A datagram is passed whole. */
struct protocol {
    void (*begin)(struct protocol_state *dialogue);
    void (*take)(struct protocol_state *dialogue, const char *bytes, size_t length);
    void (*clear)(struct protocol_state *dialogue); /* or NULL */
};

/* Whether the check exchanges any data after connecting. */
bool protocol_is_needed(const struct check *check, const struct endpoint *at);
/* check must outlive the dialogue.  secrets may be NULL if the check has no password. */
void protocol_begin(struct protocol_state *dialogue, const struct check *check, const struct endpoint *at,
                    uint16_t number, const struct protocol_secrets *secrets);
/* Processes bytes from the server.  Length 0 means that no more will come.  True once there is a verdict. */
bool protocol_take(struct protocol_state *dialogue, const char *bytes, size_t length);
void protocol_clear(struct protocol_state *dialogue);

/* --- for protocols --- */

extern const struct protocol http_protocol, smtp_protocol, dns_protocol, plain_protocol, ping_protocol,
    agent_protocol, mysql_protocol, postgres_protocol, redis_protocol;

void protocol_good(struct protocol_state *dialogue);
void protocol_bad(struct protocol_state *dialogue, const char *format, ...) HF_PRINTF(2, 3);
/* Returns the next complete line of `in', terminated in place without its newline, or NULL if there is
 * none. */
char *protocol_line(struct protocol_state *dialogue);
/* Judges the answer by `expect', `match' and `no-match'.  It passes if none of them is set.  whole means that
 * the answer is complete. */
void protocol_judge(struct protocol_state *dialogue, size_t body, bool whole);

#endif
