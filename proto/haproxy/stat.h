/* stat.h - reads HAProxy's reply to `show stat'. This module is pure. */
#ifndef HF_PROTO_HAPROXY_STAT_H
#define HF_PROTO_HAPROXY_STAT_H

#include <stdbool.h>
#include <stddef.h>

/* Asks for all servers, without frontends and backends. */
#define HAPROXY_STAT_REQUEST "show stat -1 7 -1\n" /* frontends, backends and servers */

enum stat_column {
    STAT_BACKEND,
    STAT_SERVER,
    STAT_STATUS,
    STAT_WEIGHT,
    STAT_CONNECTIONS,
    STAT_RATE,
    STAT_ADDRESS,
    STAT_CHECK,
    STAT_CHECK_TEXT,
    STAT_BACKUP,
    STAT_LIMIT,
    STAT_COLUMNS
};

struct haproxy_frontends {
    int all;
    int paused; /* those that accept no clients */
};

struct haproxy_stat {
    char *rest;
    size_t places[STAT_COLUMNS];
    const char *ignored;                /* see haproxy_count_frontends() */
    struct haproxy_frontends frontends; /* so far */
};

/* The text is split in place, and the rows point into it. */
struct haproxy_stat haproxy_stat_begin(char *text);
/* Reads the next server. A missing column is "". */
bool haproxy_stat_next(struct haproxy_stat *stat, const char *row[STAT_COLUMNS]);
/* Returns the state in holdfast-checkd's terms: "up", "down", "checking", "draining" or "maintenance". */
const char *haproxy_stat_state(const char *const row[STAT_COLUMNS]);
/* Leaves out the frontends in `ignored', which has each name between blanks, or is NULL. */
struct haproxy_frontends haproxy_count_frontends(const char *text, const char *ignored);

struct haproxy_backends {
    int all;
    int bare;     /* those that have no server lines */
    int stripped; /* the bare ones that are among the known names */
};

/* *known then becomes the names of the backends that have servers or were stripped.  The caller frees it. */
struct haproxy_backends haproxy_count_backends(const char *text, char **known);
/* Returns the result of a failed check in words, such as "the connection was refused".  The caller frees it.
 */
char *haproxy_stat_reason(const char *const row[STAT_COLUMNS]);
/* Whether the last check got no response at all.  A refusal is a response. */
bool haproxy_stat_is_silent(const char *const row[STAT_COLUMNS]);
/* Counts the backends in a reply whose servers have all failed two checks or are down, and those that have no
 * server whose last check has passed.  Servers that were taken out on purpose are ignored, unless no backend
 * works.  Backup servers often serve only an error page, so the regular servers of such a backend count once
 * more.  The text is split.  Returns the number of backends that work. */
int haproxy_count_empty(char *text, int *failed, int *doubtful);

#endif
