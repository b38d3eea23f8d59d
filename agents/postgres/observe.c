/* observe.c - see observe.h. */
#include "agents/postgres/observe.h"

#include <inttypes.h>

#include "agents/postgres/disks.h"
#include "agents/postgres/audit.h"
#include "agents/postgres/checkpointer.h"
#include "agents/postgres/files.h"
#include "agents/postgres/machine.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/reads.h"
#include "agents/postgres/senders.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "proto/facts/facts.h"

enum { LAG_MS = 10000, WAIT_MS = 1500, ARCHIVE_MS = 30000 };

/* --- a primary --- */

/* A standby lags if it has not reached the position that the primary had some time ago. */
static bool observe_lag(const struct instance *pg, const char *node, const struct sender *sender,
                        uint64_t flushed)
{
    const char *note = TEXT(pg, "goal-%s", node), *goal = note_get(pg, note);

    if (goal == NULL || sender->count == 0 || sender->replayed >= strtoull(goal, NULL, 10))
        note_set(pg, note, TEXT(pg, "%" PRIu64, flushed));
    return sender->count > 0 && sender->replayed > 0 &&
           (flushed > sender->replayed + LAG_BYTES || (goal != NULL && note_age_ms(pg, note) > LAG_MS));
}

static void observe_standbys(struct observation *seen, const struct senders *senders)
{
    const struct instance *pg = seen->pg;

    EACH_PEER (peer, pg) {
        const struct sender *sender = &senders->of[peer - pg->nodes];
        uint64_t lag = observation_distance(seen, sender->flushed, senders->flushed),
                 replay_lag = observation_distance(seen, sender->replayed, senders->flushed);

        if (observe_lag(pg, peer->name, sender, senders->flushed))
            PROBLEM(seen, DATABASE_LAG,
                    "the replay on %s lags behind the primary%s, which would delay a failover; hint: check "
                    "its disk, its network and long queries",
                    peer->name,
                    replay_lag >= MEGABYTE ? TEXT(pg, " by at least %" PRIu64 " MB", replay_lag / MEGABYTE)
                                           : "");
        if (sender->count > 1)
            PROBLEM(seen, DATABASE_NOT_VERIFIED,
                    "%d servers stream under the name %s, from %s; hint: stop the copy; if the addresses are "
                    "equal, the older WAL sender hangs, and 'holdfast --force postgres restart' ends it",
                    sender->count, peer->name, sender->addresses);
        if (sender->count > 0 && sender->flushed > 0)
            FACT_WRITE(seen->facts, FACT_DATABASE_STANDBY, pg->id, peer->name, sender->state,
                       sender->is_synchronous ? "sync" : "async", FACT_NUMBER(lag), FACT_NUMBER(replay_lag));
    }
}

/* Returns false if commits are not waiting. */
static bool observe_commits(struct observation *seen, const struct senders *senders)
{
    const struct instance *pg = seen->pg;
    const char *problem = note_get(pg, NOTE_PROBLEM);
    struct sql *sql = seen->sql;
    bool lacks_standby;

    sql_run(sql, "SELECT count(*) = 0, "
                 "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep') "
                 "FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')");
    lacks_standby = *senders->setting != '\0' && sql_flag(sql, 0, 0);
    if (pg->is_strict && !sql_flag(sql, 0, 1) &&
        (*senders->setting == '\0' || (!note_exists(pg, NOTE_APPLIED) && !checkpointer_await(sql, 0)))) {
        PROBLEM(seen, DATABASE_UNSAFE_SETTING, "strict mode has not taken effect on %s yet", pg->node);
        return false;
    }
    if (!lacks_standby && senders->waited_ms < WAIT_MS)
        return false;
    PROBLEM(seen, DATABASE_COMMITS_WAITING, "commits on %s are waiting for %s", pg->node,
            *senders->setting == '\0' ? "a checkpoint to finish; hint: check the disk"
            : problem != NULL         ? TEXT(pg, "a standby: %s", problem)
            : pg->is_strict           ? TEXT(pg,
                                             "a standby; hint: strict is set, so bring a standby back, or run "
                                                       "'holdfast resource param %s set strict false'",
                                             pg->id)
                                      : "a standby");
    return true;
}

/* The agent does not start a server whose port is taken, but someone else may have.  The second query
 * shows that the port is not free merely because the server has stopped. */
static bool observe_missing_listener(struct sql *sql)
{
    return SQL_HOLDS(sql, "SELECT current_setting('listen_addresses') = '*'") &&
           instance_reason(sql->pg, machine_check_port(sql->pg)) == NULL && sql_run(sql, "SELECT");
}

/* The agent's own connections can use the slots that are reserved for superusers. */
static void observe_service(struct observation *seen, const struct senders *senders)
{
    const struct instance *pg = seen->pg;
    struct sql *sql = seen->sql;

    if (!server_is_public(sql))
        PROBLEM(
            seen, DATABASE_NOT_SERVING,
            "the primary on %s listens on the wrong port or address; hint: check port and listen_addresses",
            pg->node);
    else if (observe_missing_listener(sql))
        PROBLEM(seen, DATABASE_NOT_SERVING,
                "the primary on %s does not listen on port %s, which was taken at its start; hint: run %s",
                pg->node, pg->port, instance_command(pg, "restart", "--force"));
    else if (senders->stalled_ms >= WAIT_MS)
        PROBLEM(seen, DATABASE_NOT_SERVING, "the primary on %s cannot write its WAL; hint: check its disk",
                pg->node);
    else if (reads_are_stuck(sql))
        PROBLEM(seen, DATABASE_NOT_SERVING,
                "the primary on %s cannot read its data files; hint: check its disk and its I/O workers",
                pg->node);
    else if (disks_find_full(pg) != NULL)
        PROBLEM(seen, DATABASE_NOT_SERVING, "no table can grow on the primary %s, because its disk is full",
                pg->node);
    else if (sql->refusal != NULL)
        PROBLEM(seen, DATABASE_NOT_SERVING, "the primary on %s refuses new connections: %s", pg->node,
                sql->refusal);
    else if (SQL_HOLDS(sql, "SELECT count(*) >= current_setting('max_connections')::int - "
                            "current_setting('superuser_reserved_connections')::int - "
                            "coalesce(current_setting('reserved_connections', true)::int, 0) "
                            "FROM pg_stat_activity WHERE backend_type = 'client backend' "
                            "AND application_name <> 'holdfast-agent'"))
        PROBLEM(seen, DATABASE_NOT_SERVING,
                "the primary on %s has no free connection for ordinary users; hint: see pg_stat_activity",
                pg->node);
    else if (SQL_HOLDS(sql,
                       "SELECT setting = 'on' FROM pg_settings WHERE name = 'default_transaction_read_only' "
                       "AND source NOT IN ('user', 'database', 'database user')"))
        PROBLEM(seen, DATABASE_NOT_SERVING, "the primary on %s is configured to be read-only; hint: run %s",
                pg->node, instance_command(pg, "set", "default_transaction_read_only=off"));
}

/* The server counts no failure if the command hangs, is killed or does not exist. */
static void observe_archive(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    const char *oldest = SQL_HOLDS(seen->sql, "SELECT current_setting('archive_mode') <> 'off'")
                             ? *files_match(pg, instance_path(pg, "pg_wal/archive_status/*.ready"))
                             : NULL;

    if (note_lasted_ms(pg, "unarchived", oldest) > ARCHIVE_MS ||
        (oldest != NULL &&
         SQL_HOLDS(
             seen->sql,
             "SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver")))
        PROBLEM(seen, DATABASE_ARCHIVE_FAILING,
                "%s cannot archive its WAL, which will fill the disk; hint: see whether archive_command "
                "hangs, or logs errors",
                pg->node);
}

static void observe_primary(struct observation *seen, const struct senders *senders)
{
    const char *problem = note_get(seen->pg, NOTE_PROBLEM);

    observe_standbys(seen, senders);
    observe_service(seen, senders);
    if (!observe_commits(seen, senders) && problem != NULL)
        PROBLEM(seen, DATABASE_NOT_VERIFIED, "%s", problem);
    observe_archive(seen);
    if (SQL_HOLDS(seen->sql,
                  "SELECT count(*) = 0 FROM pg_database WHERE datname = 'postgres' AND datallowconn"))
        PROBLEM(seen, DATABASE_NO_CONNECTION,
                "the database postgres is missing or closed, so a former primary may be unable to rejoin; "
                "hint: create it, or "
                "allow connections to it");
}

/* --- the instance --- */

/* Leaves a row with the settings that need a restart, and "raised" or "lowered" if a limit is among them.
 * The server treats the settings in a file that it cannot read as removed. */
static void observe_pending(struct sql *sql)
{
    sql_run(sql,
            "SELECT string_agg(name, ', ' ORDER BY name), max(CASE WHEN change > 0 THEN 'raised' WHEN change "
            "< 0 THEN 'lowered' END) "
            "FROM pg_settings, LATERAL (SELECT CASE WHEN name IN " SETTINGS_LIMITS_SQL " THEN coalesce(("
            "SELECT file.setting FROM pg_file_settings AS file WHERE lower(file.name) = pg_settings.name "
            "AND file.setting ~ '^[0-9]+$' ORDER BY seqno DESC LIMIT 1), boot_val)::numeric - "
            "setting::numeric END) AS limits (change) "
            "WHERE CASE WHEN source = 'command line' THEN change <> 0 ELSE pending_restart AND name <> "
            "'data_directory' "
            "AND (source <> 'default' OR lower(name) IN (SELECT lower(file.name) FROM pg_file_settings AS "
            "file)) END AND %s",
            settings_are_readable(sql->pg) ? "true" : "false");
}

static void observe_promoted(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    struct senders senders;

    if (senders_read(seen->sql, &senders))
        observe_primary(seen, &senders);
    else if (seen->sql->connection == NULL && !seen->sql->has_timed_out &&
             server_ping(seen->sql) == PQPING_OK)
        PROBLEM(
            seen, DATABASE_NO_CONNECTION,
            "the agent cannot connect to PostgreSQL on %s: %s; hint: allow local connections for the user %s",
            pg->node, seen->sql->error, pg->user);
    else
        PROBLEM(seen, DATABASE_NOT_SERVING, "the primary on %s accepts no %s: %s; hint: see %s", pg->node,
                seen->sql->connection != NULL ? "writes" : "connections",
                seen->sql->connection != NULL ? "it is in recovery" : seen->sql->error, pg->logfile);
    if (seen->copy.proof != PROOF_VALID && !cluster_is_forced(seen->cluster, pg->node))
        PROBLEM(
            seen, DATABASE_NOT_VERIFIED,
            "%s, so the cluster will demote it; hint: if this data is to replace all other copies, run %s",
            copy_describe_doubt(pg, &seen->copy), instance_command(pg, "promote", pg->node));
}

static void observe_unpromoted(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    const char *problem = note_get(pg, NOTE_PROBLEM), *refusal = note_get(pg, NOTE_REFUSAL);
    struct replay replay;
    bool answers = replay_read(seen->sql, &replay);

    if (refusal != NULL)
        PROBLEM(seen, DATABASE_NOT_PROMOTABLE, "%s", refusal);
    if (seen->sql->refusal != NULL)
        PROBLEM(seen, DATABASE_NOT_SERVING, "the standby on %s refuses new connections: %s", pg->node,
                seen->sql->refusal);
    if (replay.is_paused)
        PROBLEM(seen, DATABASE_REPLAY_PAUSED,
                "the replay is paused on %s, so WAL piles up there; hint: run 'SELECT "
                "pg_wal_replay_resume()' on %s",
                pg->node, pg->node);
    if (replay.upstream != NULL && seen->copy.proof == PROOF_VALID)
        return;
    if (problem == NULL && !copy_is_proven(&seen->copy, seen->copy.kind))
        problem = copy_describe_doubt(pg, &seen->copy);
    if (problem == NULL)
        problem = answers || server_pid(pg) == 0
                      ? TEXT(pg, "%s is not streaming from the primary", pg->node)
                      : TEXT(pg, "cannot query the standby on %s: %s", pg->node, seen->sql->error);
    PROBLEM(seen, DATABASE_NOT_REPLICATING, "%s", problem);
}

static void observe_stray_primary(struct observation *seen)
{
    struct senders senders;

    if (senders_read(seen->sql, &senders))
        observe_standbys(seen, &senders);
    PROBLEM(seen, DATABASE_SECOND_PRIMARY,
            "PostgreSQL runs as a primary on %s, but was started or promoted by hand, or under another "
            "resource id; "
            "hint: stop it with pg_ctl, and keep clients away from it",
            seen->pg->node);
}

static const char *observe_role(const struct observation *seen)
{
    const char *in_recovery = PQparameterStatus(seen->sql->connection, "in_hot_standby");

    if (server_pid(seen->pg) == 0)
        return data_is_database(seen->copy.kind) ? "stopped"
               : seen->copy.kind == DATA_NONE    ? "empty"
                                                 : "invalid";
    return (in_recovery != NULL ? same(in_recovery, "off") : seen->copy.kind == DATA_PRIMARY) ? "primary"
                                                                                              : "standby";
}

/* An administrator needs this to choose a primary.  It would change too often for the CIB. */
static void observe_end(const struct observation *seen)
{
    struct mark last = copy_last(&seen->copy);

    FACT_WRITE(seen->facts, FACT_DATABASE_END, seen->pg->id, FACT_NUMBER(last.system),
               FACT_NUMBER(last.position),
               seen->copy.kind == DATA_BACKUP    ? "unrecovered"
               : seen->copy.proof == PROOF_VALID ? "proven"
                                                 : "unproven");
}

void observe_instance(const struct cluster *cluster, bool is_for_cib, struct hf_buf *facts)
{
    const struct instance *pg = cluster->pg;
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
    struct observation seen = {pg, cluster, copy_inspect(pg), &sql, is_for_cib, facts};
    const char *role = observe_role(&seen), *invalid = note_get(pg, NOTE_INVALID);
    bool is_promoted = note_exists(pg, NOTE_PROMOTED), is_started = note_exists(pg, NOTE_STARTED);

    if (is_promoted)
        observe_promoted(&seen);
    else if (same(role, "primary"))
        observe_stray_primary(&seen);
    else if (is_started)
        observe_unpromoted(&seen);
    if (invalid != NULL)
        PROBLEM(&seen, DATABASE_CONFIG_ERROR,
                "the old parameters stay in effect on %s, and its next start will fail: %s", pg->node,
                invalid);
    if (!is_for_cib && !is_promoted && data_is_database(seen.copy.kind))
        observe_end(&seen);
    audit_instance(&seen, same(role, "standby"));
    observe_pending(&sql);
    FACT_WRITE(facts, FACT_DATABASE, pg->id, role, FACT_NUMBER(history_current(&seen.copy.wal.history)),
               is_promoted  ? "promoted"
               : is_started ? "started"
                            : "stopped",
               sql_text(&sql, 0, 0), sql_text(&sql, 0, 1));
}
