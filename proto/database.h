/* database.h - what the PostgreSQL agent shares with the daemon, the report and the command line.  This
 * module is pure.
 *
 * doc/internals/databases.md describes the formats. */
#ifndef HF_PROTO_DATABASE_H
#define HF_PROTO_DATABASE_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/buf.h"

#define DATABASE_HELPER HF_LIBEXECDIR "/holdfast-postgres"
#define DATABASE_USUAL_ID "db"
#define DATABASE_USUAL_ROLE "holdfast_replication"

/* The formats of a database's node attributes, and the values of its promotion score. */
#define DATABASE_SCORE "master-%s"
#define DATABASE_FLOOR "master-%s-floor"
#define DATABASE_ANY_FLOOR "master-*-floor"
#define DATABASE_ELIGIBLE "1000"
#define DATABASE_INELIGIBLE "-INFINITY"
#define DATABASE_FORCED "INFINITY"

/* An entry of the fact `database-settings' that stands for the usable logical slots with `failover'. */
#define DATABASE_SLOTS_DIGEST "failover-slots"

/* The second field of the fact `database-problem'.  Each problem has a finding of the same name. */
#define DATABASE_PROBLEMS(X)                                                                                 \
    X(NOT_SERVING, "not-serving")                                                                            \
    X(COMMITS_WAITING, "commits-waiting")                                                                    \
    X(NOT_PROMOTABLE, "not-promotable")                                                                      \
    X(SECOND_PRIMARY, "second-primary")                                                                      \
    X(NOT_REPLICATING, "not-replicating")                                                                    \
    X(NOT_VERIFIED, "not-verified")                                                                          \
    X(REPLAY_PAUSED, "replay-paused")                                                                        \
    X(LAG, "lag")                                                                                            \
    X(SLOT_RETAINS_WAL, "slot-retains-wal")                                                                  \
    X(ARCHIVE_FAILING, "archive-failing")                                                                    \
    X(CONFIG_ERROR, "config-error")                                                                          \
    X(UNSAFE_SETTING, "unsafe-setting")                                                                      \
    X(NO_CONNECTION, "no-connection")                                                                        \
    X(DISK_FULL, "disk-full")                                                                                \
    X(OLD_DATA, "old-data")

enum database_problem {
#define X(symbol, name) DATABASE_##symbol,
    DATABASE_PROBLEMS(X)
#undef X
};

const char *database_problem_name(enum database_problem problem);

/* Returns the request that puts a question to the helper on one node, or on all if node is NULL.  Only root
 * may ask a privileged question.  The caller frees the result. */
char *database_request(bool is_privileged, const char *node, const char *id, const char *question);

/* A helper's answer consists of lines with a key, a tab and a value. */
void database_answer_put(struct hf_buf *answer, const char *key, const char *format, ...) HF_PRINTF(3, 4);
/* Returns NULL if the answer is NULL or lacks the key.  The caller frees the result. */
char *database_answer_get(const char *answer, const char *key);

/* Returns the unit with which Debian or Red Hat runs this database, or NULL.  config may be NULL.  The caller
 * frees the result. */
char *database_distribution_unit(const char *pgdata, const char *config);

#endif
