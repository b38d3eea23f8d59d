/* socket.c - see socket.h. */
#include "daemon/checkd/check/socket.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <openssl/err.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/checkd/check/proxy_header.h"
#include "lib/alloc.h"

static socklen_t address_of(const struct endpoint *at, struct sockaddr_storage *storage)
{
    struct sockaddr_in *four = (struct sockaddr_in *)storage;
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)storage;

    memset(storage, 0, sizeof(*storage));
    storage->ss_family = at->family;
    if (at->family == AF_INET) {
        four->sin_port = htons(at->port);
        memcpy(&four->sin_addr, at->address, 4);
        return sizeof(*four);
    }
    six->sin6_port = htons(at->port);
    memcpy(&six->sin6_addr, at->address, 16);
    return sizeof(*six);
}

static enum check_socket_result remote_failure(int error)
{
    if (error == ECONNREFUSED)
        return CHECK_SOCKET_REFUSED;
    return error == ENETUNREACH || error == EHOSTUNREACH ? WIRE_UNREACHABLE : CHECK_SOCKET_BAD;
}

/* A call failed: is it the server's fault or this machine's? */
static enum check_socket_result blame(int error, wire_reason *why)
{
    static const int ours[] = {EMFILE, ENFILE, ENOBUFS, ENOMEM, EADDRNOTAVAIL, EAGAIN, ENOSPC, EPERM, EACCES};

    *why = hf_strdup(strerror(error));
    for (size_t i = 0; i < HF_ARRAY_LENGTH(ours); i++)
        if (error == ours[i])
            return CHECK_SOCKET_IMPOSSIBLE;
    return remote_failure(error);
}

/* --- connecting --- */

/* Ping sockets are limited to net.ipv4.ping_group_range.  Root can use a raw socket instead. */
static int open_ping(struct check_socket *sock, int family)
{
    int protocol = family == AF_INET6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP;
    int fd = socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);

    if (fd >= 0 || (errno != EACCES && errno != EPROTONOSUPPORT))
        return fd;
    sock->is_raw = family == AF_INET;
    return socket(family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
}

static bool is_datagram(const struct check *check)
{
    return check->kind == CHECK_UDP || check->kind == CHECK_DNS || check->kind == CHECK_PING;
}

static bool reset_on_close(int fd)
{
    const struct linger at_once = {.l_onoff = 1};

    return setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)) == 0;
}

/* Applies the check's socket options.  Returns NULL, or the keyword of the option that failed. */
static const char *set_options(int fd, const struct check *check)
{
    struct sockaddr_storage from;
    int one = 1;

    if (check->reset && !reset_on_close(fd))
        return "reset";
    if (check->mark != 0 && setsockopt(fd, SOL_SOCKET, SO_MARK, &check->mark, sizeof(check->mark)) != 0)
        return "fwmark";
    if (check->interface != NULL && setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, check->interface,
                                               (socklen_t)strlen(check->interface) + 1) != 0)
        return "interface";
    if (check->from.family == 0)
        return NULL;
    if (check->from.port == 0)
        setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof(one));
    return bind(fd, (struct sockaddr *)&from, address_of(&check->from, &from)) == 0 ? NULL : "from";
}

/* Marks the socket and binds it to the source address that this machine uses to reach the server. */
static bool route_via_service(int fd, const struct via_service *via)
{
    struct sockaddr_storage own, to;
    socklen_t length = address_of(&via->server, &to);
    int probe = socket(via->server.family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool done;

    ((struct sockaddr_in *)&to)->sin_port = htons(1); /* any will do: nothing is sent */
    done = probe >= 0 && connect(probe, (struct sockaddr *)&to, length) == 0 &&
           getsockname(probe, (struct sockaddr *)&own, &length) == 0;
    if (probe >= 0)
        close(probe);
    ((struct sockaddr_in *)&own)->sin_port = 0;
    return done && setsockopt(fd, SOL_SOCKET, SO_MARK, &via->mark, sizeof(via->mark)) == 0 &&
           (via->to.family != via->server.family || bind(fd, (struct sockaddr *)&own, length) == 0);
}

enum check_socket_result check_socket_open(struct check_socket *sock, const struct check *check,
                                           const struct endpoint *at, const struct via_service *via,
                                           wire_reason *why)
{
    struct sockaddr_storage to;
    socklen_t length = address_of(at, &to);
    const char *word;

    sock->fd =
        check->kind == CHECK_PING
            ? open_ping(sock, at->family)
            : socket(at->family,
                     (is_datagram(check) ? SOCK_DGRAM : SOCK_STREAM) | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (sock->fd < 0)
        return blame(errno, why);
    if ((word = set_options(sock->fd, check)) != NULL) {
        *why = hf_asprintf("'%s' of the check: %s", word, strerror(errno));
        return CHECK_SOCKET_IMPOSSIBLE;
    }
    if (via->mark != 0 && !route_via_service(sock->fd, via)) {
        *why = hf_asprintf("'via service' of the check: %s", strerror(errno));
        return CHECK_SOCKET_IMPOSSIBLE;
    }
    if (connect(sock->fd, (struct sockaddr *)&to, length) != 0 && errno != EINPROGRESS)
        return blame(errno, why);
    return is_datagram(check) ? CHECK_SOCKET_DONE : CHECK_SOCKET_WAITS_TO_WRITE;
}

enum check_socket_result check_socket_connected(const struct check_socket *sock, wire_reason *why)
{
    int error = 0;
    socklen_t length = sizeof(error);

    getsockopt(sock->fd, SOL_SOCKET, SO_ERROR, &error, &length);
    if (error == 0)
        return CHECK_SOCKET_DONE;
    *why = hf_strdup(strerror(error));
    return remote_failure(error);
}

static struct endpoint endpoint_of(const struct sockaddr_storage *storage)
{
    struct sockaddr_in four;
    struct sockaddr_in6 six;
    struct endpoint at = {.family = storage->ss_family};

    memcpy(&four, storage, sizeof(four));
    memcpy(&six, storage, sizeof(six));
    at.port = ntohs(at.family == AF_INET ? four.sin_port : six.sin6_port);
    if (at.family == AF_INET)
        memcpy(at.address, &four.sin_addr, 4);
    else
        memcpy(at.address, &six.sin6_addr, 16);
    return at;
}

/* The header always fits into the empty buffer of a new socket. */
enum check_socket_result check_socket_announce(struct check_socket *sock, int version, wire_reason *why)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf header = {0};
    struct sockaddr_storage own = {0}, peer = {0};
    socklen_t own_length = sizeof(own), peer_length = sizeof(peer);
    struct endpoint from, to;

    if (getsockname(sock->fd, (struct sockaddr *)&own, &own_length) != 0 ||
        getpeername(sock->fd, (struct sockaddr *)&peer, &peer_length) != 0)
        return blame(errno, why);
    from = endpoint_of(&own);
    to = endpoint_of(&peer);
    proxy_header(&header, version, &from, &to);
    return send(sock->fd, header.data, header.length, MSG_NOSIGNAL) >= 0 ? CHECK_SOCKET_DONE
                                                                         : blame(errno, why);
}

/* --- TLS --- */

static enum check_socket_result tls_result(const struct check_socket *sock, int result, wire_reason *why)
{
    int kind = SSL_get_error(sock->ssl, result);

    if (kind == SSL_ERROR_WANT_READ)
        return CHECK_SOCKET_WAITS_TO_READ;
    if (kind == SSL_ERROR_WANT_WRITE)
        return CHECK_SOCKET_WAITS_TO_WRITE;
    *why = check_tls_explain(sock->ssl, result);
    return CHECK_SOCKET_BAD;
}

enum check_socket_result check_socket_secure(struct check_socket *sock, wire_reason *why)
{
    int result;

    ERR_clear_error();
    errno = 0;
    result = SSL_do_handshake(sock->ssl);
    return result == 1 ? CHECK_SOCKET_DONE : tls_result(sock, result, why);
}

/* --- bytes --- */

enum check_socket_result check_socket_send(struct check_socket *sock, const char *bytes, size_t *length,
                                           wire_reason *why)
{
    size_t wanted = *length;
    ssize_t sent;
    int result;

    if (sock->ssl != NULL) {
        ERR_clear_error();
        result = SSL_write_ex(sock->ssl, bytes, wanted, length);
        return result == 1 ? CHECK_SOCKET_DONE : tls_result(sock, result, why);
    }
    sent = send(sock->fd, bytes, wanted, MSG_NOSIGNAL);
    *length = sent < 0 ? 0 : (size_t)sent;
    if (sent >= 0)
        return CHECK_SOCKET_DONE;
    if (errno == EAGAIN || errno == EINTR)
        return CHECK_SOCKET_WAITS_TO_WRITE;
    *why = hf_strdup(strerror(errno));
    return errno == ENOBUFS || errno == ENOMEM || errno == EPERM ? CHECK_SOCKET_IMPOSSIBLE
                                                                 : remote_failure(errno);
}

static enum check_socket_result read_tls(struct check_socket *sock, char *bytes, size_t size, size_t *length,
                                         bool *more, wire_reason *why)
{
    int result;

    ERR_clear_error();
    errno = 0;
    result = SSL_read_ex(sock->ssl, bytes, size, length);
    *more = SSL_pending(sock->ssl) > 0;
    if (result == 1 || SSL_get_error(sock->ssl, result) == SSL_ERROR_ZERO_RETURN)
        return CHECK_SOCKET_DONE;
    return tls_result(sock, result, why);
}

/* IPv4's header comes with raw packets. */
static size_t strip_header(char *bytes, size_t length)
{
    size_t header = length == 0 ? 0 : 4 * (size_t)(bytes[0] & 0x0f);

    if (header < sizeof(struct ip) || header > length)
        return 0;
    memmove(bytes, bytes + header, length - header);
    return length - header;
}

enum check_socket_result check_socket_read(struct check_socket *sock, char *bytes, size_t size,
                                           size_t *length, bool *more, wire_reason *why)
{
    ssize_t got;

    *length = 0;
    *more = false;
    if (sock->ssl != NULL)
        return read_tls(sock, bytes, size, length, more, why);
    got = recv(sock->fd, bytes, size, 0);
    if (got >= 0) {
        *length = sock->is_raw ? strip_header(bytes, (size_t)got) : (size_t)got;
        return CHECK_SOCKET_DONE;
    }
    if (errno == EAGAIN || errno == EINTR)
        return CHECK_SOCKET_WAITS_TO_READ;
    *why = hf_strdup(strerror(errno));
    return remote_failure(errno);
}

void check_socket_abort(struct check_socket *sock)
{
    reset_on_close(sock->fd);
}

void check_socket_close(struct check_socket *sock)
{
    if (sock->ssl != NULL) {
        SSL_shutdown(sock->ssl);
        SSL_free(HF_STEAL(sock->ssl));
        ERR_clear_error();
    }
    if (sock->fd >= 0)
        close(sock->fd);
    sock->fd = -1;
}
