/* pgbouncer.c - see pgbouncer.h. */
#include "agents/postgres/pgbouncer.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "agents/postgres/sql.h"

enum { BOUNCERS_MAX = 64, PAUSE_MS = 10000, HOLD_MS = 60000 };

/* Returns the argument for PAUSE and RESUME. */
static const char *pgbouncer_database(const struct instance *pg, const char *conninfo)
{
    PQconninfoOption *options = PQconninfoParse(conninfo, NULL);
    const char *database = "";

    for (const PQconninfoOption *option = options; option != NULL && option->keyword != NULL; option++)
        if (same(option->keyword, "dbname") && option->val != NULL && !same(option->val, "pgbouncer"))
            database = TEXT(pg, " \"%s\"", option->val);
    PQconninfoFree(options);
    return database;
}

static struct sql pgbouncer_connect(const struct instance *pg, const char *conninfo)
{
    return sql_connect(pg, TEXT(pg, "port=6432 %s dbname=pgbouncer", conninfo), PAUSE_MS);
}

/* A pause that has timed out may still take effect, so it needs a RESUME too. */
static struct hf_error *pgbouncer_pause(const struct instance *pg, const char *conninfo, bool *needs_resume)
{
    HF_CLEANUP(sql_close) struct sql sql = pgbouncer_connect(pg, conninfo);
    bool is_connected = sql.connection != NULL,
         is_paused = sql_run(&sql, "PAUSE%s", pgbouncer_database(pg, conninfo));

    *needs_resume = is_paused || (is_connected && sql.has_timed_out);
    if (is_paused)
        return NULL;
    return hf_error_new(HF_FAILED, "cannot pause PgBouncer (%s): %s", conninfo,
                        *needs_resume ? "a long transaction or a client in session mode keeps its connection"
                                      : sql.error);
}

static struct hf_error *pgbouncer_resume(const struct instance *pg, const char *conninfo)
{
    HF_CLEANUP(sql_close) struct sql sql = pgbouncer_connect(pg, conninfo);

    return sql_run(&sql, "RESUME%s", pgbouncer_database(pg, conninfo))
               ? NULL
               : hf_error_wrap(sql_failure(&sql), "cannot resume PgBouncer (%s)", conninfo);
}

struct hf_error *pgbouncer_hold(const struct instance *pg)
{
    const char *paused[BOUNCERS_MAX];
    struct hf_error *error = NULL;
    size_t count = 0;

    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    for (char *rest = TEXT(pg, "%s", pg->pgbouncer), *conninfo;
         error == NULL && (conninfo = strsep(&rest, ";")) != NULL;) {
        bool needs_resume = false;

        conninfo += strspn(conninfo, " ");
        if (count == BOUNCERS_MAX)
            error =
                hf_error_new(HF_REFUSED, "the parameter pgbouncer can have at most %d entries", BOUNCERS_MAX);
        else if (*conninfo != '\0')
            error = pgbouncer_pause(pg, conninfo, &needs_resume);
        if (needs_resume)
            paused[count++] = conninfo;
    }
    if (error == NULL && dprintf(STDOUT_FILENO, "paused\n") > 0)
        poll(&(struct pollfd){.fd = STDOUT_FILENO}, 1, HOLD_MS);
    for (size_t i = 0; i < count; i++) {
        struct hf_error *failure = pgbouncer_resume(pg, paused[i]);

        if (error == NULL)
            error = failure;
        else
            hf_error_free(failure);
    }
    return error;
}
