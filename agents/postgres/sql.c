/* sql.c - see sql.h. */
#include "agents/postgres/sql.h"

#include <poll.h>
#include <stdlib.h>

#include "agents/postgres/wal.h"
#include "lib/clock.h"

static bool sql_fail(struct sql *sql, const char *message)
{
    sql->error = hf_arena_strndup(sql->pg->arena, message, strcspn(message, "\n"));
    return false;
}

static bool sql_disconnect(struct sql *sql)
{
    sql_fail(sql, sql->has_timed_out ? "the server does not answer" : PQerrorMessage(sql->connection));
    PQfinish(HF_STEAL(sql->connection));
    return false;
}

static bool sql_wait(struct sql *sql, short events, int64_t deadline)
{
    int64_t left = deadline - hf_monotonic_ms();

    sql->has_timed_out = poll(&(struct pollfd){.fd = PQsocket(sql->connection), .events = events}, 1,
                              left > 0 ? (int)left : 0) == 0;
    return !sql->has_timed_out;
}

static bool sql_read(struct sql *sql, int64_t deadline)
{
    return (sql_wait(sql, POLLIN, deadline) && PQconsumeInput(sql->connection)) || sql_disconnect(sql);
}

static void sql_ignore_notice(void *context, const char *message)
{
}

static struct sql sql_open(const struct instance *pg, const char *conninfo, int64_t limit_ms,
                           PGVerbosity verbosity)
{
    struct sql sql = {.pg = pg,
                      .limit_ms = limit_ms,
                      .connection = PQconnectStart(TEXT(pg, "%s application_name=holdfast-agent", conninfo))};
    PostgresPollingStatusType state =
        PQstatus(sql.connection) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
    int64_t deadline = hf_monotonic_ms() + limit_ms;

    PQsetNoticeProcessor(sql.connection, sql_ignore_notice, NULL);
    PQsetErrorVerbosity(sql.connection, verbosity);
    while (state != PGRES_POLLING_OK && state != PGRES_POLLING_FAILED &&
           sql_wait(&sql, state == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline))
        state = PQconnectPoll(sql.connection);
    if (state != PGRES_POLLING_OK)
        sql_disconnect(&sql);
    return sql;
}

struct sql sql_connect(const struct instance *pg, const char *conninfo, int64_t limit_ms)
{
    return sql_open(pg, conninfo, limit_ms, PQERRORS_DEFAULT);
}

/* libpq has no function for the SQLSTATE of a connection, but can put it in place of the server's message. */
const char *sql_refusal_state(const struct instance *pg, const char *conninfo)
{
    HF_CLEANUP(sql_close) struct sql sql = sql_open(pg, conninfo, SQL_SHORT_MS, PQERRORS_SQLSTATE);
    const char *space = sql.error != NULL ? strrchr(sql.error, ' ') : NULL;

    return space != NULL && strlen(space + 1) == strlen(SQL_UNDEFINED_FILE) ? space + 1 : "";
}

void sql_close(struct sql *sql)
{
    PQclear(HF_STEAL(sql->rows));
    PQfinish(HF_STEAL(sql->connection));
}

/* Keeps the last result.  An error ends a series of statements, so it is always the last one. */
static bool sql_collect(struct sql *sql, int64_t deadline)
{
    const char *message;

    PQclear(HF_STEAL(sql->rows));
    for (PGresult *result; PQresultStatus(sql->rows) != PGRES_COPY_BOTH; sql->rows = result) {
        while (PQisBusy(sql->connection))
            if (!sql_read(sql, deadline))
                return false;
        result = PQgetResult(sql->connection);
        if (result == NULL)
            break;
        PQclear(sql->rows);
    }
    message = PQresultErrorField(sql->rows, PG_DIAG_MESSAGE_PRIMARY);
    return PQresultStatus(sql->rows) != PGRES_FATAL_ERROR ||
           sql_fail(sql, message != NULL ? message : PQerrorMessage(sql->connection));
}

const char *sql_literal(const struct sql *sql, const char *text)
{
    char *escaped = PQescapeLiteral(sql->connection, text, strlen(text));
    const char *literal = TEXT(sql->pg, "%s", escaped != NULL ? escaped : "NULL");

    PQfreemem(escaped);
    return literal;
}

bool sql_run(struct sql *sql, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *statement = NULL;
    va_list arguments;

    PQclear(HF_STEAL(sql->rows));
    if (sql->connection == NULL)
        return false;
    va_start(arguments, format);
    statement = hf_vasprintf(format, arguments);
    va_end(arguments);
    return PQsendQuery(sql->connection, statement) ? sql_collect(sql, hf_monotonic_ms() + sql->limit_ms)
                                                   : sql_disconnect(sql);
}

struct hf_error *sql_failure(const struct sql *sql)
{
    return hf_error_new(HF_FAILED, "%s",
                        sql->error != NULL ? sql->error : "the server gave an unexpected answer");
}

bool sql_failed_with(const struct sql *sql, const char *state)
{
    return same(PQresultErrorField(sql->rows, PG_DIAG_SQLSTATE), state);
}

size_t sql_receive(struct sql *sql, const unsigned char **message)
{
    int64_t deadline = hf_monotonic_ms() + sql->limit_ms;
    char *bytes;
    int length;

    while ((length = PQgetCopyData(sql->connection, &bytes, true)) == 0)
        if (!sql_read(sql, deadline))
            return 0;
    if (length < 0) {
        sql_collect(sql, deadline);
        return 0;
    }
    *message = memcpy(hf_arena_alloc(sql->pg->arena, (size_t)length), bytes, (size_t)length);
    PQfreemem(bytes);
    return (size_t)length;
}

int sql_count(const struct sql *sql)
{
    return PQntuples(sql->rows);
}

const char *sql_text(const struct sql *sql, int row, int column)
{
    return row < PQntuples(sql->rows) && column < PQnfields(sql->rows)
               ? TEXT(sql->pg, "%s", PQgetvalue(sql->rows, row, column))
               : "";
}

bool sql_flag(const struct sql *sql, int row, int column)
{
    return same(sql_text(sql, row, column), "t");
}

int64_t sql_number(const struct sql *sql, int row, int column)
{
    return strtoll(sql_text(sql, row, column), NULL, 10);
}

uint64_t sql_position(const struct sql *sql, int row, int column)
{
    return wal_parse_position(sql_text(sql, row, column));
}
