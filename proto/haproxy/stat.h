/* stat.h - reads HAProxy's reply to `show stat'. This module is pure. */
#ifndef HF_PROTO_HAPROXY_STAT_H
#define HF_PROTO_HAPROXY_STAT_H

#include <stdbool.h>
#include <stddef.h>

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
    STAT_TYPE,
    STAT_COLUMNS
};

enum stat_row { STAT_ROW_NONE, STAT_ROW_FRONTEND, STAT_ROW_SERVER, STAT_ROW_BACKEND };

struct haproxy_stat {
    char *rest;
    size_t places[STAT_COLUMNS];
};

/* The text is split in place, and the rows point into it. */
struct haproxy_stat haproxy_stat_begin(char *text);
/* Reads the next row.  A backend follows its servers.  A missing column is "". */
enum stat_row haproxy_stat_next_row(struct haproxy_stat *stat, const char *row[STAT_COLUMNS]);
/* Reads the next server. */
bool haproxy_stat_next(struct haproxy_stat *stat, const char *row[STAT_COLUMNS]);
/* Returns the state in holdfast-checkd's terms: "up", "down", "checking", "draining" or "maintenance". */
const char *haproxy_stat_state(const char *const row[STAT_COLUMNS]);
/* Returns the result of a failed check in words, such as "the connection was refused".  The caller frees it.
 */
char *haproxy_stat_reason(const char *const row[STAT_COLUMNS]);
/* Whether the last check got no response at all.  A refusal is a response. */
bool haproxy_stat_is_silent(const char *const row[STAT_COLUMNS]);

#endif
