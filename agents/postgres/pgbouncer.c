/* pgbouncer.c - see pgbouncer.h. */
#include "agents/postgres/pgbouncer.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/sql.h"
#include "lib/clock.h"

enum {
    BOUNCERS_MAX = 64,
    PAUSE_MS = 10000,
    HOLD_MS = 60000,
    RENEW_MS = 2000,
    ABANDONED_SECONDS = 15,
    HOPELESS_SECONDS = 600
};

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

static struct sql pgbouncer_connect(const struct instance *pg, const char *conninfo, int64_t limit_ms)
{
    return sql_connect(pg, TEXT(pg, "port=6432 %s dbname=pgbouncer", conninfo), limit_ms);
}

/* A pause that has timed out may still take effect, so it needs a RESUME too. */
static struct hf_error *pgbouncer_pause(const struct instance *pg, const char *conninfo, bool *needs_resume)
{
    HF_CLEANUP(sql_close) struct sql sql = pgbouncer_connect(pg, conninfo, PAUSE_MS);
    bool is_connected = sql.connection != NULL,
         is_paused = sql_run(&sql, "PAUSE%s", pgbouncer_database(pg, conninfo));

    *needs_resume = is_paused || (is_connected && sql.has_timed_out);
    if (is_paused)
        return NULL;
    return hf_error_new(HF_FAILED, "cannot pause PgBouncer (%s): %s", conninfo,
                        *needs_resume ? "a long transaction or a client in session mode keeps its connection"
                                      : sql.error);
}

/* PgBouncer objects if someone else has ended the pause. */
static struct hf_error *pgbouncer_resume(const struct instance *pg, const char *conninfo)
{
    HF_CLEANUP(sql_close) struct sql sql = pgbouncer_connect(pg, conninfo, PAUSE_MS);

    return sql_run(&sql, "RESUME%s", pgbouncer_database(pg, conninfo)) ||
                   sql_failed_with(&sql, SQL_PROTOCOL_VIOLATION)
               ? NULL
               : hf_error_wrap(sql_failure(&sql), "cannot resume PgBouncer (%s)", conninfo);
}

/* --- the mark with which every node remembers a pause, even across a reboot --- */

static const char *pgbouncer_mark(const struct instance *pg)
{
    return files_annex(pg, pg->pgdata, "pgbouncer-paused");
}

struct hf_error *pgbouncer_remember(const struct cluster *cluster, const char *argument,
                                    struct hf_buf *answer)
{
    const struct instance *pg = cluster->pg;
    struct hf_error *error;

    if (!same(argument, "true")) {
        unlink(pgbouncer_mark(pg));
        return NULL;
    }
    error = files_make_directory(pg, files_parent(pg, pgbouncer_mark(pg)), 0700);
    return error != NULL ? error : files_write(pg, pgbouncer_mark(pg), "");
}

static void pgbouncer_announce(const struct instance *pg, bool is_paused)
{
    const char *answers[INSTANCE_NODES_MAX];

    hf_error_free(cluster_ask(pg, true, NULL, is_paused ? "paused true" : "paused false", RENEW_MS, answers));
}

/* RESUME fails if another node was faster. */
void pgbouncer_resume_abandoned(const struct instance *pg)
{
    struct stat status;
    int64_t age = stat(pgbouncer_mark(pg), &status) == 0 ? llabs(time(NULL) - status.st_mtime) : 0;
    bool has_reached_all = true;

    if (age < ABANDONED_SECONDS)
        return;
    for (char *rest = TEXT(pg, "%s", pg->pgbouncer), *conninfo; (conninfo = strsep(&rest, ";")) != NULL;) {
        HF_CLEANUP(sql_close) struct sql sql = {0};

        if (conninfo[strspn(conninfo, " ")] == '\0')
            continue;
        sql = pgbouncer_connect(pg, conninfo, SQL_SHORT_MS / 2);
        has_reached_all = has_reached_all && sql.connection != NULL;
        sql_run(&sql, "RESUME%s", pgbouncer_database(pg, conninfo));
    }
    if (has_reached_all || age > HOPELESS_SECONDS)
        unlink(pgbouncer_mark(pg));
}

/* --- holding a pause --- */

static void pgbouncer_await_reader(const struct instance *pg)
{
    int64_t deadline = hf_monotonic_ms() + HOLD_MS;

    while (poll(&(struct pollfd){.fd = STDOUT_FILENO}, 1, RENEW_MS) == 0 && hf_monotonic_ms() < deadline)
        pgbouncer_announce(pg, true);
}

struct hf_error *pgbouncer_hold(const struct instance *pg)
{
    const char *paused[BOUNCERS_MAX];
    struct hf_error *error = NULL;
    size_t count = 0, resumed = 0;

    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    for (char *rest = TEXT(pg, "%s", pg->pgbouncer), *conninfo;
         error == NULL && (conninfo = strsep(&rest, ";")) != NULL;) {
        bool needs_resume = false;

        conninfo += strspn(conninfo, " ");
        pgbouncer_announce(pg, true);
        if (count == BOUNCERS_MAX)
            error =
                hf_error_new(HF_REFUSED, "the parameter pgbouncer can have at most %d entries", BOUNCERS_MAX);
        else if (*conninfo != '\0')
            error = pgbouncer_pause(pg, conninfo, &needs_resume);
        if (needs_resume)
            paused[count++] = conninfo;
    }
    if (error == NULL && dprintf(STDOUT_FILENO, "paused\n") > 0)
        pgbouncer_await_reader(pg);
    for (size_t i = 0; i < count; i++) {
        struct hf_error *failure = pgbouncer_resume(pg, paused[i]);

        resumed += failure == NULL;
        if (error == NULL)
            error = failure;
        else
            hf_error_free(failure);
    }
    if (resumed == count)
        pgbouncer_announce(pg, false);
    return error;
}
