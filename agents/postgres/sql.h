/* sql.h - connections to PostgreSQL servers.  Every call has a time limit, because a server may hang. */
#ifndef HF_AGENTS_POSTGRES_SQL_H
#define HF_AGENTS_POSTGRES_SQL_H

#include <libpq-fe.h>

#include "agents/postgres/instance.h"

#define SQL_PROTOCOL_VIOLATION "08P01" /* the state of all errors from PgBouncer */
#define SQL_UNDEFINED_FILE "58P01"

enum { SQL_SHORT_MS = 2000, SQL_PATIENT_MS = 8000, SQL_ENDLESS_MS = 24 * 3600 * 1000 };

struct sql {
    const struct instance *pg;
    PGconn *connection;  /* NULL if there is none, or if it has timed out */
    int64_t limit_ms;    /* for each call */
    PGresult *rows;      /* of the last statement */
    const char *error;   /* why the last call failed */
    const char *refusal; /* why an ordinary connection failed, if this one is a substitute */
    bool has_timed_out;
};

/* A later setting in conninfo overrides an earlier one. */
struct sql sql_connect(const struct instance *pg, const char *conninfo, int64_t limit_ms);
/* Connects, and returns the SQLSTATE with which the server refuses that, or "". */
const char *sql_refusal_state(const struct instance *pg, const char *conninfo);
void sql_close(struct sql *sql);

/* Returns the text as a quoted SQL string. */
const char *sql_literal(const struct sql *sql, const char *text);
/* Runs a statement, and returns whether it succeeded. */
bool sql_run(struct sql *sql, const char *format, ...) HF_PRINTF(2, 3);
/* Runs a query, and returns whether its first value is true. */
#define SQL_HOLDS(sql, ...) (sql_run((sql), __VA_ARGS__) && sql_flag((sql), 0, 0))
/* Returns the last failure as an error. */
struct hf_error *sql_failure(const struct sql *sql) HF_MUST_CHECK;
/* Whether the last statement failed with this SQLSTATE. */
bool sql_failed_with(const struct sql *sql, const char *state);
/* Receives one message after a statement that began a copy, and returns its length, or 0. */
size_t sql_receive(struct sql *sql, const unsigned char **message);

/* These read the last result.  A value that is null or missing is "", false or 0. */
int sql_count(const struct sql *sql);
const char *sql_text(const struct sql *sql, int row, int column);
bool sql_flag(const struct sql *sql, int row, int column);
int64_t sql_number(const struct sql *sql, int row, int column);
uint64_t sql_position(const struct sql *sql, int row, int column);

#endif
