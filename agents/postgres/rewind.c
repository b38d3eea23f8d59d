/* rewind.c - see rewind.h. */
#include "agents/postgres/rewind.h"

#include <fcntl.h>
#include <inttypes.h>
#include <unistd.h>

#include "agents/postgres/access.h"
#include "agents/postgres/files.h"
#include "agents/postgres/follow.h"
#include "agents/postgres/launch.h"
#include "agents/postgres/server.h"
#include "lib/durable.h"

#define PARKED "read-only"

enum { CHECKPOINT_MS = 10000 };

/* A primary of version 0.3.0 leaves the checkpoint to its standby. */
struct hf_error *rewind_await_source(const struct instance *pg, const struct peer *primary)
{
    HF_CLEANUP(sql_close) struct sql sql = peer_connect(pg, primary->node);

    POLL_FOR (CHECKPOINT_MS) {
        if (!sql_run(&sql, "SELECT timeline_id, current_setting('is_superuser') = 'on' FROM "
                           "pg_catalog.pg_control_checkpoint()"))
            return hf_error_wrap(sql_failure(&sql), "%s cannot query the primary %s", pg->node,
                                 primary->node->name);
        if (sql_number(&sql, 0, 0) == history_current(&primary->history))
            return NULL;
        if (sql_flag(&sql, 0, 1))
            sql_run(&sql, "CHECKPOINT");
    }
    return hf_error_new(HF_FAILED, "%s waits for a checkpoint on %s", pg->node, primary->node->name);
}

/* --- read-only files, such as TLS keys, at which pg_rewind would stop --- */

static const char *replace_character(const struct instance *pg, const char *text, char old, char new)
{
    char *result = TEXT(pg, "%s", text);

    for (char *at = result; (at = strchr(at, old)) != NULL;)
        *at = new;
    return result;
}

static void rewind_park_file(void *context, const char *path, const struct stat *status)
{
    const struct instance *pg = context;
    const char *parked, *name;
    struct stat target;

    if (faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0 || stat(path, &target) != 0 ||
        !S_ISREG(target.st_mode))
        return;
    parked = files_annex(pg, pg->pgdata, PARKED);
    name = replace_character(pg, path + strlen(files_resolve(pg, pg->pgdata)) + 1, '/', '|');
    instance_warn(files_make_directory(pg, parked, 0700));
    instance_warn(files_move(pg, path, TEXT(pg, "%s/%s", parked, name)));
}

void rewind_restore_files(const struct instance *pg)
{
    EACH_PATH (path, pg, files_annex(pg, pg->pgdata, PARKED "/*"))
        instance_warn(
            files_move(pg, path, instance_path(pg, replace_character(pg, files_name(path), '|', '/'))));
    rmdir(files_annex(pg, pg->pgdata, PARKED));
}

/* --- rewinding --- */

static struct hf_error *rewind_keep_wal(const struct instance *pg, const struct copy *copy, uint64_t fork)
{
    const char *directory = files_annex(pg, pg->pgdata, files_dated_name(pg, "discarded-wal"));
    struct hf_error *error = files_make_directory(pg, directory, 0700);
    struct wal_record last;
    struct timeline segment;

    if (!wal_read(&copy->wal, copy_last(copy).position, &last))
        last.end = HISTORY_OPEN_END;
    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*"))
        if (error == NULL && wal_parse_name(&copy->wal, files_name(path), &segment) &&
            segment.begin + copy->wal.segment_size > fork && segment.begin < last.end &&
            segment.id >= history_timeline_at(&copy->wal.history, fork))
            error = files_copy(pg, path, TEXT(pg, "%s/%s", directory, files_name(path)));
    if (error == NULL)
        instance_log("the WAL from %" PRIX64 "/%" PRIX64 " on is kept in %s", fork >> 32, fork & UINT32_MAX,
                     directory);
    else
        files_remove(directory);
    return error;
}

/* pg_rewind leaves the segments that it has read.  They would be taken for the end of the log as soon as a
 * history file has their timeline's number. */
static void rewind_remove_later_timelines(const struct instance *pg, const struct copy *copy,
                                          uint32_t current)
{
    struct timeline segment;

    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*"))
        if (wal_parse_name(&copy->wal, files_name(path), &segment) && segment.id > current &&
            unlink(path) == 0)
            hf_sync_folder_of(path);
}

/* pg_rewind needs a clean shutdown, and takes the end of a standby's WAL from what it has replayed. */
static struct hf_error *rewind_shut_down(const struct instance *pg, struct copy *copy)
{
    struct hf_error *error;

    *copy = copy_inspect(pg);
    if (copy->kind != DATA_STANDBY)
        return copy->wal.control.state == WAL_SHUT_DOWN ? NULL : launch_recovery(pg);
    if (copy->wal.control.state == WAL_SHUT_DOWN_IN_RECOVERY)
        return NULL;
    error = follow_nobody(pg, copy);
    return error != NULL ? error : server_stop(pg, SERVER_FAST);
}

static struct hf_error *rewind_run(const struct instance *pg, const struct peer *primary, const char *option)
{
    return INSTANCE_RUN(
        pg, NULL, instance_program(pg, "pg_rewind"), "-D", pg->pgdata, "--no-ensure-shutdown",
        TEXT(pg, "--source-server=%s application_name=holdfast-agent", peer_conninfo(pg, primary->node)),
        option);
}

/* The dry run finds most problems while the data is still intact. */
struct hf_error *rewind_copy(const struct instance *pg, struct copy *copy, const struct peer *primary,
                             uint64_t fork)
{
    struct hf_error *error = rewind_shut_down(pg, copy);

    if (error == NULL)
        error = rewind_run(pg, primary, "--dry-run");
    if (error == NULL)
        error = rewind_keep_wal(pg, copy, fork);
    if (error == NULL)
        error = copy_bind(pg, copy, DATA_UNFINISHED, NULL);
    if (error != NULL)
        return error;
    files_walk(files_resolve(pg, pg->pgdata), rewind_park_file, (void *)pg);
    error = rewind_run(pg, primary, NULL);
    if (error == NULL)
        rewind_remove_later_timelines(pg, copy, history_current(&primary->history));
    rewind_restore_files(pg);
    return error;
}
