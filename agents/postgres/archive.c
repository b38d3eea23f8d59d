/* archive.c - see archive.h. */
#include "agents/postgres/archive.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "agents/postgres/files.h"
#include "agents/postgres/settings.h"
#include "lib/buf.h"
#include "lib/clock.h"

#define SPOOL "to-archive"
#define ABANDONED "abandoned-timelines"
#define SCRATCH "archiving"

enum { SEGMENT_SECONDS = 300, HISTORY_SECONDS = 10, TIMELINES_MAX = 100 };

/* A promotion gives the archiver a history file, so this does not wait for a full segment. */
static bool archive_works(struct sql *primary)
{
    return SQL_HOLDS(primary,
                     "SELECT last_archived_time > coalesce(last_failed_time, '-infinity') "
                     "AND left(last_archived_wal, 8) = left(pg_walfile_name(pg_current_wal_lsn()), 8) "
                     "OR last_archived_wal LIKE '%%.partial' AND last_archived_time > "
                     "coalesce(last_failed_time, '-infinity') "
                     "FROM pg_catalog.pg_stat_archiver");
}

/* The server passes a path that is relative to the data directory, and some commands depend on that.  In its
 * own session, the command can finish even if the job is killed. */
static bool archive_run(const struct instance *pg, const char *command, const char *path, int seconds)
{
    const char *pgdata = files_resolve(pg, pg->pgdata),
               *relative = TEXT(pg, "../%s%s", files_name(pgdata), path + strlen(pgdata));
    HF_CLEANUP(hf_buf_free) struct hf_buf script = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    hf_buf_puts(&script, "cd -P \"$0\" || exit\n");
    for (const char *at = command; *at != '\0'; at++) {
        if (*at != '%' || at[1] == '\0' || strchr("pf%", at[1]) == NULL)
            hf_buf_putc(&script, *at);
        else if (*++at == '%')
            hf_buf_putc(&script, '%');
        else
            hf_buf_puts(&script, *at == 'p' ? relative : files_name(path));
    }
    error = INSTANCE_RUN(pg, NULL, "/usr/bin/setsid", "--wait", "/usr/bin/timeout", "--signal=KILL",
                         TEXT(pg, "%d", seconds), "/bin/sh", "-c", script.data, pgdata);
    return error == NULL;
}

enum offer { OFFER_ACCEPTED, OFFER_REFUSED, OFFER_UNDECIDED };

/* A failure counts as a refusal of this file only if the same command works for the primary. */
static enum offer archive_offer(struct sql *primary, const char *path)
{
    const struct instance *pg = primary->pg;
    const char *command = settings_lookup(pg, "archive_command");
    int64_t deadline = hf_monotonic_ms() + INT64_C(1000) * SEGMENT_SECONDS;

    if (*command != '\0' && archive_run(pg, command, path, SEGMENT_SECONDS))
        return OFFER_ACCEPTED;
    return hf_monotonic_ms() < deadline && same(command, settings_lookup(pg, "archive_command")) &&
                   archive_works(primary)
               ? OFFER_REFUSED
               : OFFER_UNDECIDED;
}

static const char *archive_status_file(const struct instance *pg, const char *name, const char *status)
{
    return TEXT(pg, "%s/pg_wal/archive_status/%s.%s", pg->pgdata, name, status);
}

/* Whether the file is a history file, or a complete segment of this history that ends before the limit. */
static bool archive_needs(const struct wal *wal, const char *name, uint64_t limit)
{
    const char *suffix = strchr(name, '.');
    struct timeline segment;

    if (suffix != NULL)
        return same(suffix, ".history") &&
               strtoul(name, NULL, 16) <= history_timeline_at(&wal->history, limit - 1);
    return wal_parse_name(wal, name, &segment) && segment.begin + wal->segment_size <= limit &&
           history_timeline_at(&wal->history, segment.begin + wal->segment_size - 1) == segment.id;
}

/* The server may recycle a segment at any time, so the command gets a copy.  Returns false if the archive
 * does not work. */
static bool archive_offer_copy(struct sql *sql, const char *path)
{
    const struct instance *pg = sql->pg;
    const char *copy = files_annex(pg, pg->pgdata, TEXT(pg, SCRATCH "/%s", files_name(path)));
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = files_make_directory(pg, files_parent(pg, copy), 0700);
    bool is_settled;

    if (error == NULL)
        error = files_copy(pg, path, copy);
    is_settled = !files_exist(path) || (error == NULL && archive_offer(sql, copy) != OFFER_UNDECIDED);
    files_remove(files_parent(pg, copy));
    return is_settled;
}

/* Each promotion leaves a partial segment, so the archive may have another one of that name. */
static bool archive_is_inherited(const struct wal *wal, const char *path)
{
    return same(strchr(files_name(path), '.'), ".partial") ||
           archive_needs(wal, files_name(path), wal->history.at[wal->history.count - 1].begin);
}

static void archive_mark(const struct instance *pg, const char *name, bool is_ready)
{
    const char *status = archive_status_file(pg, name, is_ready ? "ready" : "done");

    if (rename(archive_status_file(pg, name, is_ready ? "done" : "ready"), status) != 0 &&
        !files_exist(status))
        instance_warn(files_write(pg, status, ""));
}

/* The last segment of an earlier timeline differs between the nodes, and the next timeline repeats its
 * records. */
static void archive_mark_inherited(const struct instance *pg, const struct wal *wal, bool is_ready)
{
    struct timeline segment;

    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*")) {
        const char *name = files_name(path);

        if (archive_is_inherited(wal, path))
            archive_mark(pg, name, is_ready);
        else if (strchr(name, '.') == NULL && wal_parse_name(wal, name, &segment) &&
                 segment.id < history_current(&wal->history))
            archive_mark(pg, name, false);
    }
}

bool archive_inherited(struct sql *sql)
{
    const struct instance *pg = sql->pg;
    bool has_library;
    struct wal wal;

    if (!wal_open(&wal, pg->arena, pg->pgdata) ||
        !sql_run(sql, "SELECT current_setting('archive_mode') = 'on', "
                      "current_setting('archive_library', true) <> ''"))
        return false;
    if (!sql_flag(sql, 0, 0) || wal.history.count < 2)
        return true;
    has_library = sql_flag(sql, 0, 1);
    /* Only the server can call an archive module, and a module must accept a file that it already has.  A
     * command need not, and the server would retry it forever. */
    archive_mark_inherited(pg, &wal, has_library);
    if (has_library || !archive_works(sql))
        return has_library;
    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*"))
        if (archive_is_inherited(&wal, path) && !archive_offer_copy(sql, path))
            return false;
    return true;
}

void archive_restore_partial(const struct instance *pg)
{
    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*.partial")) {
        const char *segment = hf_arena_strndup(pg->arena, path, strlen(path) - strlen(".partial"));

        if (files_exist(segment))
            continue;
        archive_mark(pg, files_name(segment), false);
        instance_warn(files_copy(pg, path, segment));
    }
}

/* A full disk is a common result of a failing archive, so the segments that no recovery needs are moved
 * rather than copied. */
struct hf_error *archive_spool_pending(const struct instance *pg, const struct wal *wal, uint64_t fork)
{
    const char *spool = files_annex(pg, pg->pgdata, SPOOL);

    EACH_PATH (status, pg, archive_status_file(pg, "*", "ready")) {
        const char *name =
            hf_arena_strndup(pg->arena, files_name(status), strlen(files_name(status)) - strlen(".ready"));
        const char *path = TEXT(pg, "%s/pg_wal/%s", pg->pgdata, name),
                   *saved = TEXT(pg, "%s/%s", spool, name);
        bool is_spare = strchr(name, '.') == NULL && wal->control.checkpoint < fork &&
                        archive_needs(wal, name, wal->control.redo);
        struct hf_error *error;

        if (fork == 0 || !archive_needs(wal, name, fork) || !files_exist(path))
            continue;
        error = files_make_directory(pg, spool, 0700);
        if (error == NULL)
            error = is_spare ? files_move(pg, path, saved) : files_copy(pg, path, saved);
        if (error != NULL)
            return hf_error_wrap(error, "%s cannot save the WAL that is not archived yet", pg->node);
        if (is_spare)
            unlink(status);
        else
            rename(status, archive_status_file(pg, name, "done"));
    }
    return NULL;
}

bool archive_has_spool(const struct instance *pg)
{
    return *files_match(pg, files_annex(pg, pg->pgdata, SPOOL "/[0-9A-F]*")) != NULL;
}

static bool archive_returns(const struct instance *pg, const char *path)
{
    const char *command = settings_lookup(pg, "restore_command"),
               *copy = files_annex(pg, pg->pgdata, TEXT(pg, SCRATCH "/%s", files_name(path)));
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = files_make_directory(pg, files_parent(pg, copy), 0700);
    bool is_restored = error == NULL && *command != '\0' && archive_run(pg, command, copy, SEGMENT_SECONDS);

    if (is_restored)
        error = INSTANCE_RUN(pg, NULL, "/usr/bin/cmp", path, copy);

    files_remove(files_parent(pg, copy));
    return is_restored && error == NULL;
}

void archive_drain_spool(struct sql *primary)
{
    const struct instance *pg = primary->pg;
    const char *refused = files_annex(pg, pg->pgdata, ARCHIVE_REFUSED);

    if (!archive_has_spool(pg) || !archive_works(primary))
        return;
    EACH_PATH (path, pg, files_annex(pg, pg->pgdata, SPOOL "/[0-9A-F]*")) {
        enum offer offer = archive_offer(primary, path);

        if (offer == OFFER_ACCEPTED || archive_returns(pg, path)) {
            unlink(path);
            continue;
        }
        if (offer == OFFER_UNDECIDED)
            return;
        instance_log("the archive refuses %s, which is kept in %s", files_name(path), refused);
        instance_warn(files_make_directory(pg, refused, 0700));
        instance_warn(files_move(pg, path, TEXT(pg, "%s/%s", refused, files_name(path))));
    }
}

static void archive_copy_timelines(const struct instance *pg, const char *from, const char *to,
                                   uint32_t current)
{
    EACH_PATH (path, pg, TEXT(pg, "%s/*.history", from)) {
        if (strtoul(files_name(path), NULL, 16) <= current)
            continue;
        instance_warn(files_make_directory(pg, to, 0700));
        instance_warn(files_copy(pg, path, TEXT(pg, "%s/%s", to, files_name(path))));
    }
}

void archive_remember_timelines(const struct instance *pg, uint32_t current)
{
    archive_copy_timelines(pg, instance_path(pg, "pg_wal"), files_annex(pg, pg->pgdata, ABANDONED), current);
}

static bool archive_fetch_timeline(const struct instance *pg, const char *command, uint32_t timeline)
{
    const char *path = files_annex(pg, pg->pgdata, TEXT(pg, ABANDONED "/%08" PRIX32 ".history", timeline));
    struct stat status;

    instance_warn(files_make_directory(pg, files_parent(pg, path), 0700));
    if ((files_exist(path) || archive_run(pg, command, path, HISTORY_SECONDS)) && stat(path, &status) == 0 &&
        status.st_size > 0)
        return true;
    unlink(path);
    return false;
}

/* With its history file, a stray segment would look like the end of this copy's log. */
static void archive_hide_segments(const struct instance *pg, uint32_t current)
{
    EACH_PATH (history, pg, files_annex(pg, pg->pgdata, ABANDONED "/*.history"))
        if (strtoul(files_name(history), NULL, 16) > current)
            EACH_PATH (path, pg, TEXT(pg, "%s/pg_wal/%.8s[0-9A-F]*", pg->pgdata, files_name(history)))
                instance_warn(
                    files_move(pg, path, TEXT(pg, "%s/%s", files_parent(pg, history), files_name(path))));
}

void archive_reserve_timelines(struct sql *sql, uint32_t current)
{
    const struct instance *pg = sql->pg;
    const char *command;

    sql_run(sql,
            "SELECT setting FROM pg_file_settings WHERE lower(name) = 'restore_command' ORDER BY seqno DESC");
    command = sql->connection != NULL ? sql_text(sql, 0, 0) : settings_lookup(pg, "restore_command");
    for (uint32_t i = 1; i <= TIMELINES_MAX && *command != '\0'; i++)
        if (!archive_fetch_timeline(pg, command, current + i))
            break;
    archive_hide_segments(pg, current);
    archive_copy_timelines(pg, files_annex(pg, pg->pgdata, ABANDONED), instance_path(pg, "pg_wal"), current);
}
