/* bgp_daemon.c - see bgp_daemon.h. */
#include "daemon/guardd/bgp_daemon.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "proto/guard/protocol.h"

enum {
    WAIT_MS = 100,
    WAITS = 30, /* for one reply; counted and not timed, so that a pause of the whole machine is harmless */
    REPLY_MAX = 16 << 20,
};

enum daemon_kind { DAEMON_BIRD, DAEMON_FRR };

/* The default paths of the distributions' packages, and of a BIRD that was built from source. */
static const struct control_socket {
    enum daemon_kind kind;
    const char *path;
} control_sockets[] = {
    {DAEMON_BIRD, "/run/bird/bird.ctl"},
    {DAEMON_BIRD, "/run/bird.ctl"},
    {DAEMON_BIRD, "/usr/local/var/run/bird.ctl"},
    {DAEMON_FRR, "/run/frr/bgpd.vty"},
};

struct bgp_daemon {
    enum daemon_kind kind;
    int fd;
    enum bgp_condition condition;    /* BGP_READY while it answers */
    struct bgp_sessions sessions[2]; /* IPv6 and IPv4; FRR's have no names */
    struct hf_buf reply;
};

static bool reply_is_complete(const struct bgp_daemon *daemon)
{
    return (daemon->kind == DAEMON_BIRD ? bird_reply_is_complete : frr_reply_is_complete)(
        (const char *)daemon->reply.data, daemon->reply.length);
}

/* Returns the next reply, which is valid until the next question.  After a failure, all replies are "". */
static const char *read_reply(struct bgp_daemon *daemon)
{
    unsigned waits = 0;

    hf_buf_free(&daemon->reply);
    while (daemon->condition == BGP_READY && !reply_is_complete(daemon)) {
        char bytes[16384];
        ssize_t length = recv(daemon->fd, bytes, sizeof(bytes), 0);

        if (length > 0)
            hf_buf_add(&daemon->reply, bytes, (size_t)length);
        else if (length == 0 || errno != EAGAIN)
            daemon->condition = BGP_NO_DAEMON;
        else
            waits += poll(&(struct pollfd){.fd = daemon->fd, .events = POLLIN}, 1, WAIT_MS) == 0;
        if (waits == WAITS || daemon->reply.length > REPLY_MAX)
            daemon->condition = BGP_NO_ANSWER;
    }
    hf_put_u8(&daemon->reply, 0);
    return daemon->condition == BGP_READY ? (const char *)daemon->reply.data : "";
}

static const char *HF_PRINTF(2, 3) ask(struct bgp_daemon *daemon, const char *format, ...)
{
    char question[256];
    va_list arguments;
    size_t length;

    va_start(arguments, format);
    vsnprintf(question, sizeof(question), format, arguments);
    va_end(arguments);
    length = strlen(question);
    question[length++] = daemon->kind == DAEMON_BIRD ? '\n' : '\0';
    if (daemon->condition == BGP_READY && send(daemon->fd, question, length, MSG_NOSIGNAL) != (ssize_t)length)
        daemon->condition = BGP_NO_DAEMON;
    return read_reply(daemon);
}

static void read_sessions(struct bgp_daemon *daemon)
{
    const char *reply;

    if (daemon->kind == DAEMON_FRR) {
        daemon->sessions[true].count = frr_has_session(ask(daemon, "show bgp ipv4 unicast summary json"));
        daemon->sessions[false].count = frr_has_session(ask(daemon, "show bgp ipv6 unicast summary json"));
        return;
    }
    read_reply(daemon); /* the greeting */
    reply = ask(daemon, "show protocols all");
    bird_read_sessions(reply, true, &daemon->sessions[true]);
    bird_read_sessions(reply, false, &daemon->sessions[false]);
}

static struct bgp_daemon *open_at(const struct control_socket *control)
{
    struct bgp_daemon *daemon = hf_calloc(1, sizeof(*daemon));
    struct sockaddr_un address = {.sun_family = AF_UNIX};

    guard_copy(address.sun_path, sizeof(address.sun_path), control->path);
    daemon->kind = control->kind;
    daemon->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (connect(daemon->fd, (const struct sockaddr *)&address, sizeof(address)) == 0)
        read_sessions(daemon);
    else /* A daemon that hangs has a full queue of connections. */
        daemon->condition = errno == EAGAIN ? BGP_NO_ANSWER : BGP_NO_DAEMON;
    return daemon;
}

static bool has_sessions(const struct bgp_daemon *daemon)
{
    return daemon->sessions[true].count + daemon->sessions[false].count > 0;
}

/* Installing a package may start a second daemon with an empty configuration, so the one with sessions
 * counts. */
struct bgp_daemon *bgp_daemon_open(void)
{
    struct bgp_daemon *best = open_at(&control_sockets[0]);

    for (size_t i = 1; i < HF_ARRAY_LENGTH(control_sockets) && !has_sessions(best); i++) {
        struct bgp_daemon *next = open_at(&control_sockets[i]);
        bool better = best->condition == BGP_NO_DAEMON || has_sessions(next);

        bgp_daemon_close(better ? best : next);
        best = better ? next : best;
    }
    return best;
}

void bgp_daemon_close(struct bgp_daemon *daemon)
{
    if (daemon->fd >= 0)
        close(daemon->fd);
    hf_buf_free(&daemon->reply);
    free(daemon);
}

enum bgp_condition bgp_daemon_readiness(const struct bgp_daemon *daemon, const struct vip_config *vip)
{
    if (daemon->condition != BGP_READY)
        return daemon->condition;
    if (vip_has_family(vip, true) && daemon->sessions[true].count == 0)
        return BGP_NO_SESSION4;
    if (vip_has_family(vip, false) && daemon->sessions[false].count == 0)
        return BGP_NO_SESSION6;
    return BGP_READY;
}

/* Some sessions may be meant to carry other routes.  Each session that carries this route needs its MED. */
static enum bgp_condition check_address(struct bgp_daemon *daemon, const struct gate_address *address,
                                        uint64_t token)
{
    bool ipv4 = guard_address_is_ipv4(address);
    const struct bgp_sessions *sessions = &daemon->sessions[ipv4];
    enum bgp_condition result = BGP_NOT_EXPORTED;
    int bits = ipv4 ? 32 : 128;
    char text[46];

    guard_address_text(address, text);
    if (daemon->kind == DAEMON_FRR)
        return frr_read_export(ask(daemon, "show bgp ipv%d unicast %s/%d json", ipv4 ? 4 : 6, text, bits),
                               token);
    for (size_t i = 0; i < sessions->count && result != BGP_WRONG_MED; i++) {
        enum bgp_condition found = bird_read_export(
            ask(daemon, "show route %s/%d export '%s' all", text, bits, sessions->names[i]), token);

        if (found != BGP_NOT_EXPORTED)
            result = found;
    }
    return result;
}

enum bgp_condition bgp_daemon_export(struct bgp_daemon *daemon, const struct vip_config *vip, uint64_t token)
{
    enum bgp_condition result = BGP_READY;

    for (unsigned i = 0; i < vip_named_count(vip) && result == BGP_READY; i++)
        result = check_address(daemon, &vip->addresses[i].address, token);
    return daemon->condition == BGP_READY ? result : BGP_READY;
}
