/* proxy_sockets.c - see proxy_sockets.h. */
#include "daemon/holdfastd/observe/proxy_sockets.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/holdfastd/observe/proxy_process.h"
#include "lib/alloc.h"
#include "lib/fnv.h"
#include "lib/netlink.h"

enum { LOOPBACK_INDEX = 1 }; /* in every network namespace */

struct listeners {
    struct inet_diag_msg *at;
    size_t count, capacity;
    uint32_t digest;
};

static void listeners_clear(struct listeners *listeners)
{
    free(listeners->at);
}

static bool is_on_loopback(const struct inet_diag_msg *socket)
{
    struct in6_addr address;

    if (socket->id.idiag_if == LOOPBACK_INDEX)
        return true;
    memcpy(&address, socket->id.idiag_src, sizeof(address));
    return socket->idiag_family == AF_INET ? address.s6_addr[0] == IN_LOOPBACKNET
                                           : IN6_IS_ADDR_LOOPBACK(&address);
}

/* A statistics page on the loopback interface serves no client. */
static void add_listener(void *context, struct netlink_bytes payload)
{
    struct listeners *listeners = context;
    const struct inet_diag_msg *socket = (const void *)payload.bytes;

    if (payload.length < sizeof(*socket) || is_on_loopback(socket))
        return;
    hf_grow(&listeners->at, &listeners->capacity, listeners->count + 1, sizeof(*socket));
    listeners->at[listeners->count++] = *socket;
    listeners->digest = hf_fnv32(listeners->digest, &socket->idiag_inode, sizeof(socket->idiag_inode));
}

/* --- who has a socket --- */

/* Listening sockets are opened first, so the search ends early in a busy process. */
static bool has_any_of(long pid, const char *sockets)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%ld/fd", pid);
    DIR *descriptors = opendir(path);
    bool found = false;

    if (descriptors == NULL)
        return errno != ENOENT;
    for (const struct dirent *entry; !found && (entry = readdir(descriptors)) != NULL;) {
        char target[32] = "";

        found = readlinkat(dirfd(descriptors), entry->d_name, target, sizeof(target) - 1) > 0 &&
                strstr(sockets, target) != NULL;
    }
    closedir(descriptors);
    return found;
}

struct holders {
    const char *sockets;
    long ignored; /* a process id, or 0 */
};

static bool has_none_of(long pid, void *context)
{
    const struct holders *holders = context;

    return pid == holders->ignored || !has_any_of(pid, holders->sockets);
}

static char *name_sockets(const struct inet_diag_msg *sockets, size_t count)
{
    struct hf_buf names = {0};

    for (size_t i = 0; i < count; i++)
        hf_buf_printf(&names, "socket:[%u]", sockets[i].idiag_inode);
    return hf_buf_take(&names);
}

/* After a binary upgrade of nginx, the group has lost its leader.  HAProxy's master accepts no clients, but
 * keeps the sockets of `log-forward' open after its workers have stopped listening. */
static bool group_has_any_of(int group, const struct listeners *listeners, bool is_haproxy)
{
    HF_CLEANUP(hf_freep) char *names = name_sockets(listeners->at, listeners->count);

    return has_any_of(proxy_process_newest_child(group), names) ||
           !proxy_process_each_member(group, has_none_of, &(struct holders){names, is_haproxy ? group : 0});
}

/* HAProxy's master has the sockets of the next worker during a reload. */
static bool are_current(int group, const struct inet_diag_msg *sockets, size_t count)
{
    HF_CLEANUP(hf_freep) char *names = name_sockets(sockets, count);

    return has_any_of(group, names) || has_any_of(proxy_process_newest_child(group), names);
}

/* --- rivals --- */

/* With SO_REUSEPORT, sockets with one address share its clients, and a specific address beats a wildcard. */
static bool takes_clients_of(const struct inet_diag_msg *rival, const struct inet_diag_msg *socket)
{
    static const uint32_t wildcard[4];

    return rival != socket && rival->id.idiag_sport == socket->id.idiag_sport &&
           rival->idiag_family == socket->idiag_family &&
           (memcmp(socket->id.idiag_src, rival->id.idiag_src, sizeof(wildcard)) == 0 ||
            memcmp(socket->id.idiag_src, wildcard, sizeof(wildcard)) == 0);
}

static bool is_rival(const struct listeners *listeners, const struct inet_diag_msg *rival, int group)
{
    HF_CLEANUP(listeners_clear) struct listeners losers = {0};

    for (size_t i = 0; i < listeners->count; i++)
        if (takes_clients_of(rival, &listeners->at[i]))
            add_listener(&losers, (struct netlink_bytes){(const void *)&listeners->at[i], sizeof(*rival)});
    return losers.count > 0 && !are_current(group, rival, 1) && are_current(group, losers.at, losers.count);
}

struct holder {
    char *socket;
    long *pid;
};

static bool seek_holder(long pid, void *context)
{
    const struct holder *holder = context;

    if (!has_any_of(pid, holder->socket))
        return true;
    *holder->pid = pid;
    return false;
}

/* A worker that hangs during a reload neither hands its sockets over nor closes them. */
static void find_rivals(const struct listeners *listeners, int group, struct proxy_rivals *rivals)
{
    struct hf_buf *list = &rivals->listeners;

    for (const struct inet_diag_msg *at = listeners->at; at < listeners->at + listeners->count; at++) {
        HF_CLEANUP(hf_freep) char *name = NULL;
        char address[INET6_ADDRSTRLEN] = "";

        if (!is_rival(listeners, at, group))
            continue;
        name = name_sockets(at, 1);
        proxy_process_each_member(group, seek_holder, &(struct holder){name, &rivals->old_worker});
        inet_ntop(at->idiag_family, at->id.idiag_src, address, sizeof(address));
        hf_buf_printf(list, at->idiag_family == AF_INET ? "%s%s:%u" : "%s[%s]:%u",
                      list->length > 0 ? ", " : "", address, ntohs(at->id.idiag_sport));
    }
}

/* An error is no evidence against the proxy. */
bool proxy_sockets_look(int group, struct proxy_rivals *rivals)
{
    const struct inet_diag_req body = {.idiag_states = 1 << TCP_LISTEN};
    HF_CLEANUP(listeners_clear)
    struct listeners listeners = {.digest = (uint32_t)proxy_process_newest_child(group)};

    if (netlink_call(&(struct netlink_request){NETLINK_SOCK_DIAG, TCPDIAG_GETSOCK, NLM_F_DUMP, &body,
                                               sizeof(body), add_listener, &listeners}) != 0)
        return true;
    if (rivals != NULL && rivals->digest != listeners.digest) {
        hf_buf_free(&rivals->listeners);
        rivals->digest = listeners.digest;
        rivals->old_worker = 0;
        find_rivals(&listeners, group, rivals);
    }
    return group_has_any_of(group, &listeners, rivals != NULL);
}
