/* admission.c - which clusters an overloaded lock server serves.
 *
 * A cluster is admitted with its first connection for locks.  A full server still accepts the other nodes and
 * the copies of those clusters, and turns all others away before it spends time on their handshakes. */
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "arbiter/server-private.h"
#include "lib/log.h"
#include "proto/lock/overload.h"

#define RETURN_TIME (30000 * NS_PER_MS) /* a cluster without a connection stays admitted for so long */
#define REPORT_TIME (15000 * NS_PER_MS) /* longer than a node that was turned away waits */

enum {
    RESERVED_SHARE = 16, /* one connection in so many is kept for the admitted clusters */
    STALE_MS = 750,      /* a node gives up 1 s after it began to connect */
    HELLO_MAX = 4096,
};

/* Unauthenticated connections do not count, because they are closed to make room. */
static bool admission_lacks_connections(const struct server *server)
{
    size_t used = server->conn_count - server->kinds[CONN_STRANGER] + server->kinds[CONN_COPIES];

    return used >= server->room - server->room / RESERVED_SHARE;
}

static bool admission_is_closed(const struct server *server)
{
    return server->load.full || admission_lacks_connections(server);
}

static bool admission_has_place(const struct cluster_usage *usage, int64_t now)
{
    return usage->admitted != 0 && (usage->locks > 0 || now - usage->left_at < RETURN_TIME);
}

bool admission_allows(struct server *server, const char *identity, int64_t now)
{
    if (!admission_is_closed(server) || admission_has_place(keyring_usage(server->keys, identity), now))
        return true;
    server->turned_away_at = now;
    return false;
}

void admission_enter(struct server *server, struct cluster_usage *usage, int64_t now)
{
    if (!admission_has_place(usage, now))
        usage->admitted = ++server->admissions;
}

void admission_turn_away(struct server *server, int fd, int64_t now)
{
    uint8_t hello[HELLO_MAX];

    server->turned_away_at = now;
    /* Closing a socket with unread input sends a reset, which may overtake the alert. */
    (void)!recv(fd, hello, sizeof(hello), 0);
    (void)!send(fd, overload_alert, sizeof(overload_alert), MSG_NOSIGNAL);
}

bool admission_is_stale(int fd)
{
    struct tcp_info info;
    socklen_t length = sizeof(info);

    return getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) == 0 &&
           (info.tcpi_state != TCP_ESTABLISHED || info.tcpi_last_data_recv > STALE_MS);
}

/* The identity is not proven yet, but a false one only gains a handshake that fails. */
enum refusal admission_screen(struct server *server, int fd, struct tls_peer *peer, int64_t now)
{
    uint8_t hello[HELLO_MAX];
    const struct lock_keys *keys;
    ssize_t length;

    if (!admission_is_closed(server))
        return REFUSED_NOTHING;
    length = recv(fd, hello, sizeof(hello), MSG_PEEK);
    if (length <= 0 || !overload_read_identity(hello, (size_t)length, peer))
        return REFUSED_NOTHING;
    keys = keyring_match(server->keys, peer->cluster, peer->key_id);
    if (keys == NULL || admission_allows(server, lock_keys_identity(keys), now))
        return REFUSED_NOTHING;
    admission_turn_away(server, fd, now);
    return REFUSED_OVERLOAD;
}

static int admission_compare_newest(const void *a, const void *b)
{
    uint64_t one = *(const uint64_t *)a, other = *(const uint64_t *)b;

    return (one < other) - (one > other);
}

/* Closes at least so many connections, those of the clusters that were admitted last. */
static void admission_shed(struct server *server, size_t wanted)
{
    HF_CLEANUP(hf_freep) uint64_t *order = hf_calloc(server->kinds[CONN_LOCKS], sizeof(*order));
    size_t count = 0;

    for (size_t i = 0; i < server->conn_capacity; i++)
        if (server->conns[i] != NULL && server->conns[i]->kind == CONN_LOCKS)
            order[count++] = server->conns[i]->usage->admitted;
    qsort(order, count, sizeof(*order), admission_compare_newest);
    for (size_t i = 0; i < server->conn_capacity; i++) {
        struct conn *conn = server->conns[i];

        if (conn == NULL || conn->kind != CONN_LOCKS ||
            (conn->usage->admitted != 0 && conn->usage->admitted < order[wanted - 1]))
            continue;
        conn->usage->admitted = 0;
        conn_close(server, conn->number, REFUSED_SHED);
    }
}

static enum lock_overload admission_overload(const struct server *server, int64_t now)
{
    bool turns_away = server->turned_away_at != 0 && now - server->turned_away_at < REPORT_TIME;

    if (server->load.full)
        return LOCK_OVERLOAD_CPU;
    if (turns_away && admission_lacks_connections(server))
        return LOCK_OVERLOAD_CONNECTIONS;
    /* A server at its limit alternates between full and not full, while nodes are still waiting. */
    return turns_away ? server->overload : LOCK_OVERLOAD_NONE;
}

void admission_step(struct server *server, const struct load_turn *turn)
{
    size_t excess = load_step(&server->load, turn);
    enum lock_overload overload = admission_overload(server, turn->ended);

    if (overload != server->overload && overload != LOCK_OVERLOAD_NONE)
        hf_warn("this server is overloaded and admits no more clusters: %s\nhint: %s",
                overload_cause(overload), overload_remedy(overload));
    else if (overload != server->overload)
        hf_notice("this server is no longer overloaded");
    server->overload = overload;
    if (excess > 0)
        admission_shed(server, excess);
}
