/* replay.c - see replay.h. */
#include "agents/postgres/replay.h"

#include <inttypes.h>
#include <signal.h>

#include "agents/postgres/files.h"
#include "agents/postgres/launch.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "lib/clock.h"

/* Queries can hold up the replay, and after a longer time the server is assumed to hang. */
enum { QUERIES_MS = 500, STUCK_MS = 10000 };

/* After a switch of timelines, some versions show only primary_conninfo, and not the name from the
 * environment. */
static bool replay_has_own_name(const struct instance *pg, const char *shown)
{
    return *shown != '\0' ? same(shown, pg->node) : server_is_noted(pg, NOTE_LAUNCHED);
}

bool replay_read(struct sql *sql, struct replay *replay)
{
    const struct instance *pg = sql->pg;

    *replay = (struct replay){0};
    if (!sql_run(sql,
                 "SELECT sender_host, substring(conninfo FROM '(?:^| )application_name *= *([^ ]+)'), "
                 "greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()), pg_last_wal_replay_lsn(), "
                 "pg_is_wal_replay_paused(), "
                 "current_setting('recovery_min_apply_delay') <> '0' OR EXISTS ("
                 "SELECT FROM unnest('{\"\", _lsn, _name, _time, _xid}'::text[]) AS suffix "
                 "WHERE current_setting('recovery_target' || suffix) <> ''), last_msg_receipt_time, "
                 "latest_end_lsn "
                 "FROM (SELECT) AS one LEFT JOIN pg_stat_wal_receiver ON status = 'streaming' AND "
                 "sender_port = %s",
                 pg->port))
        return false;
    EACH_PEER (peer, pg)
        if (same(peer->host, sql_text(sql, 0, 0)))
            replay->upstream = peer;
    replay->has_own_name = replay_has_own_name(pg, sql_text(sql, 0, 1));
    replay->heard_at = sql_text(sql, 0, 6);
    replay->received = sql_position(sql, 0, 2);
    replay->replayed = sql_position(sql, 0, 3);
    replay->available = sql_position(sql, 0, 7);
    replay->is_paused = sql_flag(sql, 0, 4);
    replay->is_restricted = sql_flag(sql, 0, 5);
    return true;
}

bool replay_needs_restart(struct sql *sql, const struct replay *replay)
{
    return replay->is_restricted ||
           (replay->is_paused && SQL_HOLDS(sql,
                                           "SELECT bool_or(current_setting(name)::int < value) FROM (VALUES "
                                           "%s) AS required (name, value)",
                                           launch_required_limits(sql->pg)));
}

static bool replay_wants_wal(struct sql *sql)
{
    return SQL_HOLDS(sql, "SELECT wait_event = 'RecoveryRetrieveRetryInterval' FROM pg_stat_activity WHERE "
                          "backend_type = 'startup'");
}

/* Returns false if the replay stops before it has passed the target. */
static bool replay_await(struct sql *sql, struct mark target, int64_t stuck_ms, struct replay *replay)
{
    int64_t progress_at = hf_monotonic_ms();
    uint64_t before = 0;

    POLL_FOR (sql->pg->timeout_ms) {
        if (!replay_read(sql, replay) || replay_needs_restart(sql, replay))
            return false;
        if (replay->replayed > target.position)
            return true;
        if (replay->replayed != before)
            progress_at = hf_monotonic_ms();
        before = replay->replayed;
        if (hf_monotonic_ms() > progress_at + stuck_ms ||
            (hf_monotonic_ms() > progress_at + QUERIES_MS && replay_wants_wal(sql)))
            return false;
        if (replay->is_paused)
            sql_run(sql, "SELECT pg_wal_replay_resume()");
        else if (hf_monotonic_ms() > progress_at + QUERIES_MS)
            sql_run(sql, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = "
                         "'client backend' AND application_name <> 'holdfast-agent'");
    }
    return false;
}

/* If the primary failed while it had locked a shared catalog, nobody can connect before the end of the
 * recovery. Commits still wait for a standby that cannot exist, so the replay can be verified afterwards. */
static bool replay_end_blindly(struct sql *sql, struct mark target)
{
    const struct instance *pg = sql->pg;
    const char *request = instance_path(pg, "promote");
    pid_t server = server_pid(pg);

    if (!sql->has_timed_out || server == 0 || server_ping(sql) != PQPING_OK ||
        !settings_await(pg, SETTINGS_NO_STANDBY))
        return false;
    instance_warn(files_write(pg, request, ""));
    kill(server, SIGUSR1);
    *sql = server_connect(pg, pg->timeout_ms / 2);
    POLL_FOR (pg->timeout_ms / 4)
        if (!SQL_HOLDS(sql, "SELECT pg_is_in_recovery()"))
            break;
    return sql_run(sql, "SELECT pg_last_wal_replay_lsn()") && sql_position(sql, 0, 0) > target.position;
}

struct hf_error *replay_finish(struct sql *sql, struct copy *copy)
{
    const struct instance *pg = sql->pg;
    /* A server that someone else has started is outside the service gate. */
    bool is_ours = !note_exists(pg, NOTE_LAUNCHED) || server_is_noted(pg, NOTE_LAUNCHED);
    struct replay replay;
    struct mark target;

    if (replay_read(sql, &replay))
        copy_advance(pg, copy, replay.received, 0);
    target = copy_last(copy);
    if (is_ours && replay_await(sql, target, STUCK_MS, &replay))
        return NULL;
    /* The WAL can raise a limit several times, and each time takes a restart. */
    for (uint64_t before = UINT64_MAX; replay.replayed != before;) {
        struct hf_error *error = server_stop(pg, SERVER_URGENT);

        if (error == NULL)
            error = launch_standby(pg, history_current(&copy->wal.history), pg->timeout_ms);
        if (error != NULL)
            return error;
        before = replay.replayed;
        sql_close(sql);
        *sql = server_connect(pg, SQL_PATIENT_MS);
        if (replay_await(sql, target, pg->timeout_ms / 2, &replay) || replay_end_blindly(sql, target))
            return NULL;
        if (sql->connection == NULL || !files_exist(instance_path(pg, "standby.signal")))
            return hf_error_wrap(sql_failure(sql), "cannot verify the replay on %s", pg->node);
    }
    return hf_error_new(replay_wants_wal(sql) ? HF_REFUSED : HF_FAILED,
                        "%s cannot replay its WAL beyond %" PRIX64 "/%" PRIX64 "\nhint: see %s", pg->node,
                        replay.replayed >> 32, replay.replayed & UINT32_MAX, pg->logfile);
}
