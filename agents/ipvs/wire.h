/* wire.h - the way to a server that is checked: a socket that does not block, with TLS if the check wants it.
 */
#ifndef HF_IPVS_WIRE_H
#define HF_IPVS_WIRE_H

#include <sys/types.h>

#include "agents/ipvs/detour.h"
#include "agents/ipvs/secure.h"

struct wire {
    int fd; /* -1: none */
    SSL *ssl;
    bool is_raw; /* IPv4 packets come with their header */
};

enum wire_result {
    WIRE_DONE,
    WIRE_WAITS_TO_READ,
    WIRE_WAITS_TO_WRITE,
    WIRE_BAD,        /* the server's fault */
    WIRE_IMPOSSIBLE, /* this machine's */
};

/* Why something failed; the caller frees. */
typedef char *wire_reason;

/* Opens it; a stream may still be connecting when this is done (it is then writable once it is connected). */
enum wire_result wire_open(struct wire *wire, const struct check *check, const struct endpoint *at,
                           const struct detour *detour, wire_reason *why);
/* Once it is connected: whether it is, or why not. */
enum wire_result wire_connected(const struct wire *wire, wire_reason *why);
/* Once it is connected: sends the PROXY protocol header of that version. */
enum wire_result wire_announce(struct wire *wire, int version, wire_reason *why);
/* The TLS handshake, to be called until it is done. */
enum wire_result wire_secure(struct wire *wire, struct secure *secure, const struct check *check,
                             const struct endpoint *at, wire_reason *why);
/* Sends the first *length bytes, or as many as go, and says how many in *length. */
enum wire_result wire_send(struct wire *wire, const char *bytes, size_t *length, wire_reason *why);
/* Reads; *length 0 is the end of a stream.  *more: there is more, of which poll() does not know. */
enum wire_result wire_read(struct wire *wire, char *bytes, size_t size, size_t *length, bool *more,
                           wire_reason *why);
/* Makes wire_close() reset the connection. */
void wire_abort(struct wire *wire);
/* Fine if it was never opened. */
void wire_close(struct wire *wire);

#endif
