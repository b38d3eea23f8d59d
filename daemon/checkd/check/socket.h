/* socket.h - the non-blocking socket of a health check, with optional TLS. */
#ifndef HF_CHECKD_CHECK_SOCKET_H
#define HF_CHECKD_CHECK_SOCKET_H

#include <sys/types.h>

#include "daemon/checkd/check/via_service.h"
#include "daemon/checkd/check/tls.h"

struct check_socket {
    int fd; /* -1: none */
    SSL *ssl;
    bool is_raw; /* IPv4 packets come with their header */
};

enum check_socket_result {
    CHECK_SOCKET_DONE,
    CHECK_SOCKET_WAITS_TO_READ,
    CHECK_SOCKET_WAITS_TO_WRITE,
    CHECK_SOCKET_BAD,        /* the server's fault */
    CHECK_SOCKET_REFUSED,    /* nothing listens on the port */
    WIRE_UNREACHABLE,        /* there is no route to the server */
    CHECK_SOCKET_IMPOSSIBLE, /* this machine's fault */
};

static inline bool check_socket_has_failed(enum check_socket_result result)
{
    return result >= CHECK_SOCKET_BAD;
}

/* Why something failed; the caller frees. */
typedef char *wire_reason;

/* Opens the socket.  A stream may still be connecting on return, and becomes writable when that is
 * finished. */
enum check_socket_result check_socket_open(struct check_socket *sock, const struct check *check,
                                           const struct endpoint *at, const struct via_service *via,
                                           wire_reason *why);
/* Returns the result of connecting.  Call it once the socket is writable. */
enum check_socket_result check_socket_connected(const struct check_socket *sock, wire_reason *why);
/* Once it is connected: sends the PROXY protocol header of that version. */
enum check_socket_result check_socket_announce(struct check_socket *sock, int version, wire_reason *why);
/* The TLS handshake on wire->ssl, to be called until it is done. */
enum check_socket_result check_socket_secure(struct check_socket *sock, wire_reason *why);
/* Sends up to *length bytes, and sets *length to the number sent. */
enum check_socket_result check_socket_send(struct check_socket *sock, const char *bytes, size_t *length,
                                           wire_reason *why);
/* Sets *length to 0 at the end of a stream.  *more means that data is buffered which poll() cannot see. */
enum check_socket_result check_socket_read(struct check_socket *sock, char *bytes, size_t size,
                                           size_t *length, bool *more, wire_reason *why);
/* Makes check_socket_close() reset the connection. */
void check_socket_abort(struct check_socket *sock);
/* Accepts a wire that was never opened. */
void check_socket_close(struct check_socket *sock);

#endif
