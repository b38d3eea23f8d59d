/* dialogue.h - what is said to a server, and whether its answers are good ones.
 *
 * Pure: what came from the server goes in, what is to be sent and at last a verdict come out.  How bytes get
 * there is probe.h's business: a dialogue may go over TCP, TLS or datagrams, and its answers may come in any
 * pieces.  One protocol is one table of functions. */
#ifndef HF_IPVS_DIALOGUE_H
#define HF_IPVS_DIALOGUE_H

#include "agents/ipvs/check.h"
#include "lib/buf.h"

enum { DIALOGUE_KEEPS = 256 * 1024 /* bytes of an answer; a longer one is judged by these */ };

struct protocol;

/* What a login needs from the shell.  Both strings have to stay. */
struct dialogue_secrets {
    const char *password; /* NULL: none */
    const char *nonce;    /* random, printable, without commas */
};

struct dialogue {
    const struct protocol *protocol;
    const struct check *check;
    struct endpoint at;
    uint16_t number;         /* nobody else's, for protocols that tell questions apart by one */
    struct hf_buf out;       /* to be sent; the shell empties it */
    struct hf_buf after_tls; /* if not empty: the shell starts TLS once `out' is sent, and then sends this */
    struct dialogue_secrets secrets;
    bool optional; /* the server is good whatever happens: the dialogue only ends the connection cleanly */
    const char *awaits; /* what has not come: "no greeting" */
    bool patient;       /* silence until the end of the time is fine */
    bool judged;
    char *reason; /* what is wrong; NULL: nothing.  Of an agent: what it says */

    struct hf_buf in; /* the protocol's own, from here on */
    size_t seen;      /* bytes of these that need not be looked at again */
    int step;
    struct {
        uint64_t left; /* of the body or of a chunk */
        size_t body;   /* where it begins */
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

/* take: bytes came, or with length 0 the end; a datagram is whole. */
struct protocol {
    void (*begin)(struct dialogue *dialogue);
    void (*take)(struct dialogue *dialogue, const char *bytes, size_t length);
    void (*clear)(struct dialogue *dialogue); /* or NULL */
};

/* Whether there is anything to say once a server is connected. */
bool dialogue_is_needed(const struct check *check, const struct endpoint *at);
/* Begins one.  The check has to stay.  secrets may be NULL if the check has no password. */
void dialogue_begin(struct dialogue *dialogue, const struct check *check, const struct endpoint *at,
                    uint16_t number, const struct dialogue_secrets *secrets);
/* What came from the server; length 0: the end, or nothing more.  True once it is judged. */
bool dialogue_take(struct dialogue *dialogue, const char *bytes, size_t length);
void dialogue_clear(struct dialogue *dialogue);

/* --- for protocols --- */

extern const struct protocol http_protocol, smtp_protocol, dns_protocol, plain_protocol, ping_protocol,
    agent_protocol, mysql_protocol, postgres_protocol, redis_protocol;

void dialogue_good(struct dialogue *dialogue);
void dialogue_bad(struct dialogue *dialogue, const char *format, ...) HF_PRINTF(2, 3);
/* The next whole line of what is kept, without its end, cut out in place; NULL: there is none yet. */
char *dialogue_line(struct dialogue *dialogue);
/* Judges by `expect', `match' and `no-match'.  whole: nothing will be added.  Without any of them it is good.
 */
void dialogue_judge(struct dialogue *dialogue, size_t body, bool whole);

#endif
