/* audit.c - see audit.h. */
#include "agents/postgres/audit.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <locale.h>
#include <unistd.h>

#include "agents/postgres/disks.h"
#include "agents/postgres/access.h"
#include "agents/postgres/archive.h"
#include "agents/postgres/files.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/tablespaces.h"
#include "agents/postgres/values.h"

/* A promotion reloads the files. */
#define FILES_SAY_READ_ONLY                                                                                  \
    "coalesce((SELECT setting ~* '^(on|t|y|1)' FROM pg_file_settings WHERE lower(name) = "                   \
    "'default_transaction_read_only' ORDER BY seqno DESC LIMIT 1), false)"

static void audit_annex(struct observation *seen)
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

/* A promotion copies the current segment to the new timeline. */
static void audit_disks(struct observation *seen, bool is_standby)
{
    const char *shortage = disks_describe_shortage(seen->pg);

    if (shortage != NULL)
        PROBLEM(seen, DATABASE_DISK_FULL, "%s, so writes can fail", shortage);
    if (is_standby && disks_lack_wal_room(seen->pg, seen->copy.wal.segment_size))
        PROBLEM(seen, DATABASE_NOT_PROMOTABLE,
                "%s cannot create a WAL segment; hint: check the free space in its pg_wal", seen->pg->node);
}

/* Such a file is usually a copy of a configuration file that root has made. */
static void audit_strangers(struct observation *seen)
{
    const struct instance *pg = seen->pg;

    EACH_PATH (path, pg, TEXT(pg, "%s/*", pg->pgdata))
        if (copy_is_data(path) && faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) != 0 && errno == EACCES) {
            PROBLEM(seen, DATABASE_CONFIG_ERROR,
                    "the user %s cannot read %s on %s, so a rewind or a new copy can fail; hint: change its "
                    "owner, or move it out of the data directory",
                    pg->user, path, pg->node);
            return;
        }
}

static void audit_tablespaces(struct observation *seen, bool is_standby)
{
    const char *problem = instance_reason(seen->pg, tablespaces_check(seen->pg));

    if (problem != NULL && server_pid(seen->pg) != 0)
        PROBLEM(seen, is_standby ? DATABASE_NOT_PROMOTABLE : DATABASE_NOT_SERVING, "%s", problem);
}

static void audit_slots(struct observation *seen)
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
                sql_text(sql, 0, 0),
                observation_distance(seen, 0, (uint64_t)sql_number(sql, 0, 1)) / MEGABYTE, seen->pg->node);
}

/* The files count too, because the agent may reload them at any time. */
static void audit_durability(struct observation *seen)
{
    struct sql *sql = seen->sql;

    sql_run(sql, "SELECT string_agg(DISTINCT setting, ' and ') FROM ("
                 "SELECT 'fsync=' || current_setting('fsync') "
                 "UNION ALL SELECT 'synchronous_commit=' || current_setting('synchronous_commit') "
                 "UNION ALL (SELECT 'synchronous_commit=' || setting FROM pg_file_settings WHERE lower(name) "
                 "= 'synchronous_commit' ORDER BY seqno DESC LIMIT 1) "
                 "UNION ALL SELECT unnest(setconfig) || ' for a role or database' FROM pg_db_role_setting) "
                 "AS settings (setting) "
                 "WHERE setting ~* '^(fsync|synchronous_commit)=(off|false|no|0|local|remote_write)' HAVING "
                 "count(*) > 0");
    if (sql_count(sql) > 0)
        PROBLEM(seen, DATABASE_UNSAFE_SETTING,
                "%s has %s, so a failure can lose acknowledged commits; hint: use 'on' instead",
                seen->pg->node, sql_text(sql, 0, 0));
}

struct hf_error *audit_check_files(struct sql *sql)
{
    const char *obstacle = settings_find_obstacle(sql);

    if (server_refuses_clients(sql))
        return hf_error_new(HF_FAILED, "PostgreSQL on %s admits no client: %s\nhint: see %s", sql->pg->node,
                            sql->refusal, sql->pg->logfile);
    if (obstacle == NULL)
        return NULL;
    return hf_error_new(
        HF_FAILED, "the agent cannot reconfigure PostgreSQL on %s: %s\nhint: check the owner and the mode",
        sql->pg->node, obstacle);
}

static void audit_permissions(struct observation *seen, bool is_standby)
{
    const char *obstacle =
        seen->sql->connection != NULL ? instance_reason(seen->pg, audit_check_files(seen->sql)) : NULL;
    const char *unreadable = values_find_unreadable_file(seen->sql);

    if (unreadable != NULL)
        PROBLEM(seen, DATABASE_CONFIG_ERROR,
                "the next start of PostgreSQL on %s will fail, because it cannot read %s; hint: check that "
                "file, or change the setting",
                seen->pg->node, unreadable);
    if (access_is_obstructed(seen->sql))
        PROBLEM(
            seen, DATABASE_CONFIG_ERROR,
            "the agent cannot admit standbys in pg_hba.conf on %s; hint: let the user %s write to that file",
            seen->pg->node, seen->pg->user);
    if (obstacle != NULL)
        PROBLEM(seen, is_standby ? DATABASE_NOT_PROMOTABLE : DATABASE_CONFIG_ERROR, "%s", obstacle);
}

/* Reading pg_file_settings also updates pending_restart, which tells a valid change from an invalid one. */
static void audit_configuration(struct observation *seen)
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
    if (sql_count(sql) > 0)
        PROBLEM(
            seen, DATABASE_CONFIG_ERROR,
            "PostgreSQL's configuration on %s has an error: %s; hint: correct that before the next restart",
            pg->node, sql_text(sql, 0, 0));
    else if (edited != NULL)
        PROBLEM(seen, DATABASE_CONFIG_ERROR,
                "PostgreSQL's configuration on %s had an error, and %s has a line with \"" SETTINGS_DISABLED
                "\"; hint: correct the rest of that line or the files that it includes, delete the line's "
                "beginning, and reload",
                pg->node, edited);
}

/* A standby replays a database whose locale it lacks, but admits nobody to it. */
static void audit_locales(struct observation *seen)
{
    struct sql *sql = seen->sql;

    sql_run(sql,
            "SELECT name, min(datname::text) FROM pg_database, unnest(ARRAY[datcollate, datctype]) AS name "
            "WHERE datallowconn GROUP BY 1 ORDER BY 1");
    for (int row = 0; row < sql_count(sql); row++) {
        locale_t locale = newlocale(LC_COLLATE_MASK | LC_CTYPE_MASK, sql_text(sql, row, 0), NULL);

        if (locale == NULL) {
            PROBLEM(
                seen, DATABASE_CONFIG_ERROR,
                "clients cannot connect to the database %s on %s, which lacks the locale %s; hint: install "
                "that locale",
                sql_text(sql, row, 1), seen->pg->node, sql_text(sql, row, 0));
            return;
        }
        freelocale(locale);
    }
}

/* Reports digests of what clients and backups depend on, so that the report can compare the nodes.
 * Only reset_val shows archive_command while archiving is off. */
static void audit_shared_settings(struct observation *seen)
{
    if (sql_run(
            seen->sql,
            "SELECT string_agg(name || '=' || left(md5(value), 4), ' ' ORDER BY name, value) FROM ("
            "SELECT name, current_setting(name) FROM unnest('{archive_mode, "
            "shared_preload_libraries, ssl, wal_level}'::text[]) AS name "
            "UNION ALL SELECT name, reset_val FROM pg_settings WHERE name = 'archive_command' "
            "UNION ALL SELECT 'listen_addresses', (current_setting('listen_addresses') ~ "
            "'[*]|0.0.0.0')::text "
            "UNION ALL SELECT 'default_transaction_read_only', " FILES_SAY_READ_ONLY "::text "
            "UNION ALL SELECT '" DATABASE_SLOTS_DIGEST "', slot_name "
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

void audit_instance(struct observation *seen, bool is_standby)
{
    audit_annex(seen);
    audit_disks(seen, is_standby);
    audit_tablespaces(seen, is_standby);
    audit_slots(seen);
    audit_durability(seen);
    audit_permissions(seen, is_standby);
    audit_configuration(seen);
    audit_locales(seen);
    audit_strangers(seen);
    audit_shared_settings(seen);
}
