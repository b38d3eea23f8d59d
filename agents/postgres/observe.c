/* observe.c - see observe.h. */
#include "agents/postgres/observe.h"

#include <inttypes.h>
#include <sys/statvfs.h>

#include "agents/postgres/archive.h"
#include "agents/postgres/checkpointer.h"
#include "agents/postgres/files.h"
#include "agents/postgres/job.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/senders.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/values.h"
#include "proto/facts/facts.h"

enum {
    MEGABYTE = 1 << 20,
    LAG_BYTES = 64 * MEGABYTE,
    LAG_MS = 10000,
    WAIT_MS = 1500,
    ARCHIVE_MS = 30000,
    SPARE_BYTES = 32 * MEGABYTE
};

/* A promotion reloads the files. */
#define FILES_SAY_READ_ONLY                                                                                  \
    "coalesce((SELECT setting ~* '^(on|t|y|1)' FROM pg_file_settings WHERE lower(name) = "                   \
    "'default_transaction_read_only' ORDER BY seqno DESC LIMIT 1), false)"

struct observation {
    const struct instance *pg;
    const struct cluster *cluster;
    struct copy copy;
    struct sql *sql;
    bool is_for_cib;
    struct hf_buf *facts;
};

#define PROBLEM(seen, problem, ...)                                                                          \
    FACT_WRITE((seen)->facts, FACT_DATABASE_PROBLEM, (seen)->pg->id, database_problem_name(problem),         \
               TEXT((seen)->pg, __VA_ARGS__))

static uint64_t observe_distance(const struct observation *seen, uint64_t from, uint64_t to)
{
    uint64_t bytes = to > from ? to - from : 0;

    if (!seen->is_for_cib)
        return bytes;
    return bytes < MEGABYTE ? 0 : UINT64_C(1) << (63 - __builtin_clzll(bytes));
}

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
        uint64_t lag = observe_distance(seen, sender->flushed, senders->flushed),
                 replay_lag = observe_distance(seen, sender->replayed, senders->flushed);

        if (observe_lag(pg, peer->name, sender, senders->flushed))
            PROBLEM(seen, DATABASE_LAG,
                    "the replay on %s lags behind the primary%s, which would delay a failover; hint: check "
                    "its disk, its network and long queries",
                    peer->name,
                    replay_lag >= MEGABYTE ? TEXT(pg, " by at least %" PRIu64 " MB", replay_lag / MEGABYTE)
                                           : "");
        if (sender->count > 1)
            PROBLEM(seen, DATABASE_NOT_VERIFIED,
                    "%d servers stream under the name %s, from %s; hint: stop the copy, or look for a WAL "
                    "sender that hangs if the addresses are equal",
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
    bool lacks_standby, is_stalled;

    sql_run(sql, "SELECT count(*) = 0, "
                 "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'), min(flush_lsn) "
                 "FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')");
    lacks_standby = *senders->setting != '\0' && sql_flag(sql, 0, 0);
    is_stalled = note_lasted_ms(pg, "waiting", sql_flag(sql, 0, 1) ? sql_text(sql, 0, 2) : NULL) >= WAIT_MS;
    if (pg->is_strict && !sql_flag(sql, 0, 1) &&
        (*senders->setting == '\0' || (!note_exists(pg, NOTE_APPLIED) && !checkpointer_await(sql, 0)))) {
        PROBLEM(seen, DATABASE_UNSAFE_SETTING, "strict mode has not taken effect on %s yet", pg->node);
        return false;
    }
    if (!lacks_standby && !is_stalled)
        return false;
    PROBLEM(seen, DATABASE_COMMITS_WAITING, "commits on %s are waiting for %s", pg->node,
            *senders->setting == '\0' ? "a checkpoint to finish; hint: check the disk"
            : problem != NULL         ? TEXT(pg, "a standby: %s", problem)
            : pg->is_strict           ? TEXT(pg,
                                             "a standby, because strict is set; hint: bring a standby back, or run "
                                                       "'holdfast resource param %s set strict false'",
                                             pg->id)
                                      : "a standby");
    return true;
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
    else if (senders->stalled_ms >= WAIT_MS)
        PROBLEM(seen, DATABASE_NOT_SERVING, "the primary on %s cannot write its WAL; hint: check its disk",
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

/* --- either role --- */

static void observe_annex(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    const char *old = *files_match(pg, files_annex(pg, pg->pgdata, "old-*"));
    const char *refused = *files_match(pg, files_annex(pg, pg->pgdata, ARCHIVE_REFUSED "/*"));

    if (old != NULL)
        PROBLEM(seen, DATABASE_OLD_DATA,
                "%s on %s has the data from before a new copy; hint: remove it when you no longer need it",
                old, pg->node);
    if (refused != NULL)
        PROBLEM(seen, DATABASE_ARCHIVE_FAILING,
                "the archive has refused %s on %s, and may lack it or have a truncated copy; hint: compare "
                "the files in that directory with the archive, and then remove them",
                refused, pg->node);
}

static void observe_disks(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    struct statvfs space;

    EACH_PATH (path, pg, instance_path(pg, "{base,pg_wal,pg_tblspc/*}")) {
        bool is_usable = statvfs(path, &space) == 0 && !(space.f_flag & ST_RDONLY);

        if (is_usable && (uint64_t)space.f_bavail * space.f_frsize >= SPARE_BYTES)
            continue;
        PROBLEM(seen, DATABASE_DISK_FULL, "the file system of %s on %s is %s, so writes can fail",
                files_resolve(pg, path), pg->node,
                is_usable ? "full or nearly full" : "missing or read-only");
        return;
    }
}

static void observe_slots(struct observation *seen)
{
    struct sql *sql = seen->sql;

    sql_run(
        sql,
        "SELECT slot_name, bytes FROM pg_replication_slots, pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() "
        "THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn) AS bytes "
        "WHERE NOT temporary AND bytes > least(pg_size_bytes(current_setting('wal_keep_size')), "
        "CASE WHEN NOT active AND NOT pg_is_in_recovery() THEN %d END) ORDER BY bytes DESC",
        LAG_BYTES);
    if (sql_count(sql) > 0)
        PROBLEM(seen, DATABASE_SLOT_RETAINS_WAL,
                "the replication slot %s retains at least %" PRIu64
                " MB of WAL on %s; hint: start its consumer, or drop it with pg_drop_replication_slot()",
                sql_text(sql, 0, 0), observe_distance(seen, 0, (uint64_t)sql_number(sql, 0, 1)) / MEGABYTE,
                seen->pg->node);
}

/* The files count too, because the agent may reload them at any time. */
static void observe_durability(struct observation *seen)
{
    struct sql *sql = seen->sql;

    sql_run(sql, "SELECT setting FROM ("
                 "SELECT 'fsync=' || current_setting('fsync') "
                 "UNION ALL SELECT 'synchronous_commit=' || current_setting('synchronous_commit') "
                 "UNION ALL (SELECT 'synchronous_commit=' || setting FROM pg_file_settings WHERE lower(name) "
                 "= 'synchronous_commit' ORDER BY seqno DESC LIMIT 1) "
                 "UNION ALL SELECT unnest(setconfig) || ' for a role or database' FROM pg_db_role_setting) "
                 "AS settings (setting) "
                 "WHERE setting ~* '^(fsync|synchronous_commit)=(off|false|no|0|local|remote_write)'");
    if (sql_count(sql) > 0)
        PROBLEM(seen, DATABASE_UNSAFE_SETTING,
                "%s has %s, so a failure can lose acknowledged commits; hint: set it to on, and turn "
                "synchronous_commit off only in sessions that can afford that",
                seen->pg->node, sql_text(sql, 0, 0));
}

static void observe_permissions(struct observation *seen, bool is_standby)
{
    const char *obstacle = seen->sql->connection != NULL ? settings_find_obstacle(seen->sql) : NULL;
    const char *unreadable = values_find_unreadable_file(seen->sql);

    if (unreadable != NULL)
        PROBLEM(seen, DATABASE_CONFIG_ERROR,
                "the next start of PostgreSQL on %s will fail, because it cannot read %s; hint: check that "
                "file, or change the setting",
                seen->pg->node, unreadable);
    if (obstacle != NULL)
        PROBLEM(seen, is_standby ? DATABASE_NOT_PROMOTABLE : DATABASE_CONFIG_ERROR,
                "the agent cannot reconfigure PostgreSQL on %s: %s; hint: check the owner and the mode",
                seen->pg->node, obstacle);
}

/* Reading pg_file_settings also updates pending_restart, which tells a valid change from an invalid one. */
static void observe_configuration(struct observation *seen)
{
    const struct instance *pg = seen->pg;
    struct sql *sql = seen->sql;
    const char *edited = settings_find_edited_file(sql);

    sql_run(
        sql,
        "SELECT FROM pg_file_settings; "
        "SELECT concat('line ' || sourceline || ' of ' || sourcefile || ': ', error) FROM pg_file_settings "
        "WHERE error IS NOT NULL AND sourcefile IS NOT NULL "
        "AND NOT EXISTS (SELECT FROM pg_settings WHERE pending_restart AND lower(pg_settings.name) = "
        "lower(pg_file_settings.name)) "
        "UNION ALL SELECT 'line ' || line_number || ' of pg_hba.conf: ' || error FROM pg_hba_file_rules "
        "WHERE error IS NOT NULL AND type IS NULL");
    if (sql_count(sql) > 0 || edited != NULL)
        PROBLEM(seen, DATABASE_CONFIG_ERROR,
                "PostgreSQL's configuration on %s has an error: %s; hint: correct or remove that line before "
                "the next restart",
                pg->node,
                sql_count(sql) > 0
                    ? sql_text(sql, 0, 0)
                    : TEXT(pg, "%s has a line that begins with \"" SETTINGS_DISABLED "\"", edited));
}

/* Reports digests of what clients and backups depend on, so that the report can compare the nodes. */
static void observe_shared_settings(struct observation *seen)
{
    if (sql_run(
            seen->sql,
            "SELECT string_agg(name || '=' || left(md5(value), 4), ' ' ORDER BY name) FROM ("
            "SELECT name, current_setting(name) FROM unnest('{archive_command, archive_mode, "
            "shared_preload_libraries, ssl, wal_level}'::text[]) AS name "
            "UNION ALL SELECT 'listen_addresses', (current_setting('listen_addresses') ~ "
            "'[*]|0.0.0.0')::text "
            "UNION ALL SELECT 'default_transaction_read_only', " FILES_SAY_READ_ONLY "::text "
            "UNION ALL SELECT '" DATABASE_SLOTS_DIGEST
            "', coalesce(string_agg(slot_name, ' ' ORDER BY slot_name), '') "
            "FROM pg_replication_slots AS slot WHERE NOT temporary AND to_json(slot)->>'failover' = 'true' "
            "AND to_json(slot)->>'invalidation_reason' IS NULL "
            "UNION ALL SELECT 'pg_hba.conf', coalesce(string_agg(rule, '' ORDER BY place), '') FROM ("
            "SELECT (type, database, user_name, address, netmask, auth_method, options)::text, "
            "min(ordinality) "
            "FROM pg_hba_file_rules() WITH ORDINALITY WHERE type <> 'local' AND NOT database <@ "
            "'{replication}' "
            "AND user_name <> '{\"%s\"}' GROUP BY 1) AS rules (rule, place)) AS settings (name, value)",
            seen->pg->replication_user))
        FACT_WRITE(seen->facts, FACT_DATABASE_SETTINGS, seen->pg->id, sql_text(seen->sql, 0, 0));
}

/* Leaves a row with the settings that need a restart, and "raised" or "lowered" if a limit is among them. */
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
            "file)) END");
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
    observe_annex(&seen);
    observe_disks(&seen);
    observe_slots(&seen);
    observe_durability(&seen);
    observe_permissions(&seen, same(role, "standby"));
    observe_configuration(&seen);
    observe_shared_settings(&seen);
    observe_pending(&sql);
    FACT_WRITE(facts, FACT_DATABASE, pg->id, role, FACT_NUMBER(history_current(&seen.copy.wal.history)),
               is_promoted  ? "promoted"
               : is_started ? "started"
                            : "stopped",
               sql_text(&sql, 0, 0), sql_text(&sql, 0, 1));
}
