/* health.h - the state of an HAProxy's frontends and backends, and what it means for the clients of an
 * address.  This module is pure. */
#ifndef HF_PROTO_HAPROXY_HEALTH_H
#define HF_PROTO_HAPROXY_HEALTH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/haproxy/listeners.h"
#include "proto/haproxy/stat.h"

/* The state of the best server in a set. */
enum haproxy_servers {
    SERVERS_NONE,
    SERVERS_DISABLED, /* taken out on purpose */
    SERVERS_FAILED,   /* down, or silent and about to be; and other nodes have had time to check it too */
    SERVERS_LOST,     /* has failed and not worked since, although HAProxy no longer calls it down */
    SERVERS_DOUBTFUL, /* has not passed its last check */
    SERVERS_WORKING,
};

struct haproxy_backend {
    char *name;
    enum haproxy_servers regular, backup;
    enum haproxy_servers threshold; /* the worst among as many of its best servers as a rule asks for */
    bool had_servers;               /* in this reply or an earlier one; or it cannot answer without any */
};

struct haproxy_frontend {
    char *name;
    bool is_paused;   /* it accepts no clients */
    bool had_default; /* see haproxy_route; at the time of this reply or an earlier one */
};

/* Begin with zeros. */
struct haproxy_health {
    struct haproxy_frontend *frontends;
    struct haproxy_backend *backends; /* sorted by name */
    size_t n_frontends, n_backends;
    struct haproxy_suspect *suspects; /* the servers that have failed or are doubtful, sorted by name */
    size_t n_suspects, suspects_capacity;
    int64_t started_at; /* ms: set by the caller when HAProxy has started, as opposed to reloaded; or 0 */
};

/* Like haproxy_stat_state(), but "draining" if the server's weight keeps new clients away. */
const char *haproxy_server_state(const struct haproxy_clients *clients, const char *const row[STAT_COLUMNS]);

/* Takes in a reply to HAPROXY_STAT_REQUEST, and returns whether anything has changed.  `now' is in ms. */
bool haproxy_health_update(struct haproxy_health *health, const struct haproxy_clients *clients,
                           const char *stat, int64_t now);
void haproxy_health_clear(struct haproxy_health *health);
/* Whether a server of the last reply has failed, and has passed no check since.  HAProxy may still call it
 * up, because `fall' allows one more failure or because a reload has made it forget the checks. */
bool haproxy_server_is_lost(const struct haproxy_health *health, const char *const row[STAT_COLUMNS]);

/* Counts the backends that some frontends use.  Backup servers often serve only an error page, so the regular
 * servers of such a backend count once more in `failed', `lost', `doubtful' and `cut_off'. */
struct haproxy_tally {
    int failed;
    int lost;     /* includes the failed ones */
    int doubtful; /* includes the lost ones */
    int cut_off;  /* those that have not failed, but that only paused frontends use */
    int bare;     /* those that have no server lines, or only disabled servers while another backend works */
    int stripped; /* the bare ones that have or had servers.  A frontend's missing default counts in both. */
    int backends; /* all that have or had servers */
    int paused;   /* frontends */
    bool is_shut; /* all frontends are paused */
    bool has_server;
};

/* Chooses a frontend by its list of HOST:PORT, which may be empty. */
typedef bool haproxy_chooser(const char *listeners, const void *context);

/* With a NULL chooser, all frontends that serve clients are counted. */
struct haproxy_tally haproxy_tally(const struct haproxy_health *health, const struct haproxy_clients *clients,
                                   haproxy_chooser *chooses, const void *context);
/* Appends the names of the backends that no client can reach, each between blanks. */
void haproxy_list_unused(const struct haproxy_health *health, const struct haproxy_clients *clients,
                         struct hf_buf *names);
/* Appends the names of the paused frontends that serve clients, separated by commas. */
void haproxy_list_paused(const struct haproxy_health *health, const struct haproxy_clients *clients,
                         struct hf_buf *names);

#endif
