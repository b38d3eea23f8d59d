/* socket.h - the non-blocking socket of a health check, with optional TLS. */
#ifndef HF_CHECKD_CHECK_SOCKET_H
#define HF_CHECKD_CHECK_SOCKET_H

#include <sys/types.h>

#include "daemon/checkd/check/via_service.h"
#include "daemon/checkd/check/tls.h"

struct wire {
    int fd; /* -1: none */
    SSL *ssl;
    bool is_raw; /* IPv4 packets come with their header */
};

enum wire_result {
    WIRE_DONE,
    WIRE_WAITS_TO_READ,
    WIRE_WAITS_TO_WRITE,
    WIRE_BAD,         /* the server's fault */
    WIRE_UNREACHABLE, /* there is no route to the server */
    WIRE_IMPOSSIBLE,  /* this machine's fault */
};

/* Why something failed; the caller frees. */
typedef char *wire_reason;

/* Opens the socket.  A stream may still be connecting on return, and becomes writable when that is
 * finished. */
enum wire_result wire_open(struct wire *wire, const struct check *check, const struct endpoint *at,
                           const struct detour *detour, wire_reason *why);
/* Returns the result of connecting.  Call it once the socket is writable. */
enum wire_result wire_connected(const struct wire *wire, wire_reason *why);
/* Once it is connected: sends the PROXY protocol header of that version. */
enum wire_result wire_announce(struct wire *wire, int version, wire_reason *why);
/* The TLS handshake on wire->ssl, to be called until it is done. */
enum wire_result wire_secure(struct wire *wire, wire_reason *why);
/* Sends up to *length bytes, and sets *length to the number sent. */
enum wire_result wire_send(struct wire *wire, const char *bytes, size_t *length, wire_reason *why);
/* Sets *length to 0 at the end of a stream.  *more means that data is buffered which poll() cannot see. */
enum wire_result wire_read(struct wire *wire, char *bytes, size_t size, size_t *length, bool *more,
                           wire_reason *why);
/* Makes wire_close() reset the connection. */
void wire_abort(struct wire *wire);
/* Accepts a wire that was never opened. */
void wire_close(struct wire *wire);

#endif
