/* paths.h - chooses one of several network paths to one lock server.
 *
 * Pure.  A lock server accepts one session per node, so only one path carries frames, and lease.h sees one
 * connection and one vote.  The other paths are probed from time to time with a TLS handshake.
 *
 * When an answer is overdue, the server is sent a heartbeat, and all other paths start to connect.  The
 * active path stays if it answers first.  Otherwise the first new connection replaces it.  This takes a
 * fraction of the lease, so that the node keeps its locks. */
#ifndef LEASE_PATHS_H
#define LEASE_PATHS_H

#include <stdbool.h>
#include <stdint.h>

enum { PATHS_MAX = 8, PATHS_NONE = -1 };

enum path_health { PATH_UNUSED, PATH_UNTRIED, PATH_UP, PATH_DOWN };

/* Times are in nanoseconds. */
struct paths {
    enum path_health health[PATHS_MAX];
    int active; /* the path that carries frames, or PATHS_NONE */
    int64_t lease;
    int64_t asked_at;      /* when the first frame since the last answer was sent; INT64_MAX if none was */
    int64_t last_wait;     /* how long the last answer took */
    bool searching;        /* an answer is overdue */
    int64_t suspect_until; /* frames that are sent before this time get less patience */
};

enum paths_input {
    PATHS_ADDED,     /* the path exists from now on */
    PATHS_REMOVED,   /* the path no longer exists */
    PATHS_CONNECTED, /* the path has completed its handshake */
    PATHS_FAILED,    /* the path could not connect, or lost its connection; it retries by itself */
    /* These ignore the path argument. */
    PATHS_SENT,    /* a frame was sent on the active path */
    PATHS_HEARD,   /* a frame arrived on the active path */
    PATHS_RESET,   /* LEASE_RECONNECT: the caller reconnects the active path */
    PATHS_SUSPECT, /* an interface has failed, which the active path may use */
    PATHS_TICK,    /* paths_deadline() may have passed */
};

/* What the caller must do, in this order. */
struct paths_actions {
    int64_t connect_at[PATHS_MAX]; /* unless 0: close this path now, and connect it at that time */
    bool down;                     /* LEASE_LINK_DOWN */
    bool up;                       /* LEASE_LINK_UP */
    bool ping;                     /* LEASE_PING */
};

/* Returns a server without any path. */
struct paths paths_new(uint32_t lease_ms);
struct paths_actions paths_step(struct paths *paths, enum paths_input input, int path, int64_t now);
/* Returns the time of the next PATHS_TICK, or INT64_MAX. */
int64_t paths_deadline(const struct paths *paths);
unsigned paths_count(const struct paths *paths);

#endif
