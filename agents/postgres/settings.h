/* settings.h - the server's configuration files.
 *
 * The agent edits postgresql.auto.conf itself, because ALTER SYSTEM needs a server that accepts connections.
 */
#ifndef HF_AGENTS_POSTGRES_SETTINGS_H
#define HF_AGENTS_POSTGRES_SETTINGS_H

#include "agents/postgres/sql.h"

/* No standby has this name, so commits that wait for it wait forever.  That keeps a standby that someone
 * promotes by hand from acknowledging any commit. */
#define SETTINGS_NO_STANDBY "holdfast: no standby"

/* Marks a line that the agent has turned into a comment. */
#define SETTINGS_DISABLED "#disabled by Holdfast: "

/* A standby must have at least the primary's values for these. */
#define SETTINGS_LIMITS_SQL                                                                                  \
    "('max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions', "           \
    "'max_locks_per_transaction')"

struct setting {
    const char *name;
    const char *value; /* NULL removes the setting */
};

/* Changes postgresql.auto.conf.  If that made a difference, a running server is told to reload it. */
struct hf_error *settings_write(const struct instance *pg, const struct setting *settings,
                                size_t count) HF_MUST_CHECK;
#define SETTINGS_WRITE(pg, ...)                                                                              \
    settings_write((pg), (const struct setting[]){__VA_ARGS__},                                              \
                   HF_ARRAY_LENGTH(((const struct setting[]){__VA_ARGS__})))

/* Writes the settings that replication needs.  Commits wait for the named standby, or for none if it is NULL.
 */
struct hf_error *settings_write_common(const struct instance *pg, const char *awaited) HF_MUST_CHECK;
/* Whether postgresql.auto.conf makes commits wait for this standby. */
bool settings_await(const struct instance *pg, const char *awaited);
/* Returns the value of synchronous_standby_names for a standby, which may be NULL. */
const char *settings_standby_names(const struct instance *pg, const char *awaited);
/* Waits until the running server has this value.  A line that keeps the server from reloading is disabled. */
struct hf_error *settings_verify(struct sql *sql, const char *name, const char *value) HF_MUST_CHECK;
/* Returns what would keep the agent from reconfiguring the running server, or NULL. */
const char *settings_find_obstacle(struct sql *sql);
/* Whether the server can read postgresql.auto.conf. */
bool settings_are_readable(const struct instance *pg);
/* Whether the agent controls this setting. */
bool settings_is_reserved(const char *name);

/* Returns the value that the server would start with, or "" if its configuration is invalid. */
const char *settings_lookup(const struct instance *pg, const char *name);
/* The same, as if the files also had the line NAME=VALUE. */
const char *settings_lookup_with(const struct instance *pg, const char *name, const char *assignment);
/* Checks that the server can read its configuration.  The assignment, NAME=VALUE, is checked too unless it is
 * NULL. */
struct hf_error *settings_check(const struct instance *pg, const char *assignment) HF_MUST_CHECK;
/* Returns a file that has a line with SETTINGS_DISABLED, or NULL. */
const char *settings_find_edited_file(struct sql *sql);

#endif
