/* tcp_peer.c - see tcp_peer.h.  The kernel's interface is described in sock_diag(7). */
#include "cli/metrics/tcp_peer.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <pwd.h>
#include <stdbool.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/alloc.h"

static bool find_owner(const struct sockaddr_in *from, const struct sockaddr_in *to, uid_t *owner)
{
    struct {
        struct nlmsghdr header;
        struct inet_diag_req_v2 body;
    } request = {
        .header = {.nlmsg_len = sizeof(request),
                   .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                   .nlmsg_flags = NLM_F_REQUEST},
        .body = {.sdiag_family = AF_INET,
                 .sdiag_protocol = IPPROTO_TCP,
                 .idiag_states = ~0U,
                 .id = {.idiag_sport = from->sin_port,
                        .idiag_dport = to->sin_port,
                        .idiag_src = {from->sin_addr.s_addr},
                        .idiag_dst = {to->sin_addr.s_addr},
                        .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}},
    };
    struct {
        struct nlmsghdr header;
        struct inet_diag_msg body;
    } reply = {0};
    int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    bool answered;

    if (kernel < 0)
        return false;
    answered = send(kernel, &request, sizeof(request), 0) > 0 &&
               recv(kernel, &reply, sizeof(reply), MSG_DONTWAIT) == (ssize_t)sizeof(reply) &&
               reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY;
    close(kernel);
    *owner = reply.body.idiag_uid;
    /* The kernel falls back to a listener on the same port, and reports a closed socket as root's. */
    return answered && reply.body.id.idiag_dport == to->sin_port && reply.body.idiag_inode != 0;
}

char *tcp_peer_user(int fd)
{
    struct sockaddr_in peer = {0}, own = {0};
    socklen_t peer_length = sizeof(peer), own_length = sizeof(own);
    const struct passwd *entry;
    uid_t owner;

    if (getpeername(fd, (struct sockaddr *)&peer, &peer_length) != 0 ||
        getsockname(fd, (struct sockaddr *)&own, &own_length) != 0 || peer.sin_family != AF_INET ||
        !find_owner(&peer, &own, &owner))
        return NULL;
    entry = getpwuid(owner);
    return entry != NULL ? hf_strdup(entry->pw_name) : hf_asprintf("%u", (unsigned)owner);
}
