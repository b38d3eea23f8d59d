/* follow.c - see follow.h. */
#include "agents/postgres/follow.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "agents/postgres/access.h"
#include "agents/postgres/candidacy.h"
#include "agents/postgres/files.h"
#include "agents/postgres/launch.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/slots.h"
#include "lib/clock.h"

enum { START_MS = 3000, STREAM_MS = 3000, WAKE_MS = 300 };

/* A server that the agent starts has its name in the environment.  Any other server needs it here.
 * target_session_attrs keeps a standby from streaming from a former primary. */
static const char *follow_conninfo(const struct instance *pg, const struct instance_node *primary)
{
    bool has_name = server_pid(pg) == 0 || server_is_noted(pg, NOTE_LAUNCHED);

    if (primary == NULL)
        return "";
    return TEXT(pg, "%s%s target_session_attrs=primary", peer_conninfo(pg, primary),
                has_name ? "" : TEXT(pg, " application_name=%s", pg->node));
}

struct hf_error *follow_configure(const struct instance *pg, const struct instance_node *primary)
{
    struct hf_error *error = settings_write_common(pg, SETTINGS_NO_STANDBY);

    if (primary != NULL)
        candidacy_forget_exclusion(pg);
    return error != NULL ? error : SETTINGS_WRITE(pg, {"primary_conninfo", follow_conninfo(pg, primary)});
}

struct hf_error *follow_nobody(const struct instance *pg, struct copy *copy)
{
    struct hf_error *error = copy_bind(pg, copy, copy->record.kind, copy->record.successor);

    if (error == NULL)
        error = follow_configure(pg, NULL);
    return error != NULL ? error : launch_standby(pg, history_current(&copy->wal.history), START_MS);
}

struct hf_error *follow_restart(const struct instance *pg, struct copy *copy)
{
    struct hf_error *error = settings_check(pg, NULL);

    if (error == NULL)
        error = server_stop(pg, SERVER_FAST);
    return error != NULL ? error : follow_nobody(pg, copy);
}

/* The signal file comes first, so that an interruption cannot leave something that looks like a primary. */
static struct hf_error *follow_convert(const struct instance *pg, struct copy *copy)
{
    struct hf_error *error = server_stop(pg, SERVER_FAST);

    if (error == NULL && copy->kind == DATA_PRIMARY)
        rename(instance_path(pg, "backup_label"), instance_path(pg, "backup_label.old"));
    if (error == NULL)
        error = files_write(pg, instance_path(pg, "standby.signal"), "");
    if (error != NULL)
        return error;
    unlink(instance_path(pg, "recovery.signal"));
    slots_discard(pg);
    copy->kind = DATA_STANDBY;
    return NULL;
}

static struct hf_error *follow_launch(const struct instance *pg, struct copy *copy,
                                      const struct peer *primary)
{
    uint32_t timeline = history_current(&primary->history);
    struct hf_error *error = copy_bind(pg, copy, DATA_STANDBY, NULL);
    const char *failure;

    if (error == NULL && timeline > 1)
        error = files_write(pg, TEXT(pg, "%s/pg_wal/%08" PRIX32 ".history", pg->pgdata, timeline),
                            primary->history_file);
    if (error != NULL)
        return error;
    failure = instance_reason(pg, launch_standby(pg, timeline, START_MS));
    return failure == NULL
               ? NULL
               : hf_error_new(HF_FAILED, "%s\nhint: see %s; if the cause is in the data or the WAL, run %s",
                              failure, pg->logfile, instance_command(pg, "reinit", pg->node));
}

/* A server whose replay has failed closes its connections just before it exits. */
static struct hf_error *follow_explain_refusal(const struct sql *sql)
{
    const struct instance *pg = sql->pg;

    POLL_FOR (WAKE_MS)
        if (server_pid(pg) == 0)
            return hf_error_new(HF_FAILED, "PostgreSQL has exited on %s: %s", pg->node,
                                server_last_error(pg));
    return hf_error_wrap(sql_failure(sql), "cannot query the standby on %s", pg->node);
}

static struct hf_error *follow_await(const struct instance *pg, const struct peer *primary)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS);
    int64_t wake_at = hf_monotonic_ms() + WAKE_MS;
    struct replay replay = {0};

    if (server_is(pg, "starting"))
        return hf_error_new(
            HF_FAILED,
            "%s is replaying WAL, and accepts no connections yet\nhint: if %s shows no progress, run %s",
            pg->node, pg->logfile, instance_command(pg, "reinit", pg->node));
    if (sql.connection == NULL)
        return follow_explain_refusal(&sql);
    instance_warn(settings_verify(&sql, "primary_conninfo", follow_conninfo(pg, primary->node)));
    POLL_FOR (STREAM_MS) {
        if (replay_read(&sql, &replay) && replay.upstream == primary->node) {
            note_set(pg, NOTE_STREAMED, TEXT(pg, "%d", server_pid(pg)));
            return NULL;
        }
        if (hf_monotonic_ms() >= wake_at) {
            server_reload(pg);
            wake_at = hf_monotonic_ms() + WAKE_MS;
        }
    }
    return hf_error_new(HF_FAILED, "%s does not stream from %s: %s", pg->node, primary->node->name,
                        replay.is_paused ? "its replay is paused" : server_last_error(pg));
}

static struct hf_error *follow_start(const struct instance *pg, struct copy *copy, const struct peer *primary,
                                     bool restores)
{
    struct hf_error *error = NULL;

    if (!copy_is_proven(copy, DATA_STANDBY))
        error = follow_convert(pg, copy);
    else if (restores != note_exists(pg, NOTE_RESTORING) ||
             !launch_permits_timeline(pg, history_current(&primary->history)))
        error = server_stop(pg, SERVER_FAST);
    if (error != NULL)
        return error;
    note_set(pg, NOTE_RESTORING, restores ? "" : NULL);
    error = slots_detach(pg);
    if (error == NULL)
        error = follow_configure(pg, restores ? NULL : primary->node);
    return error != NULL || server_pid(pg) != 0 ? error : follow_launch(pg, copy, primary);
}

struct hf_error *follow_primary(const struct instance *pg, struct copy *copy, const struct peer *primary)
{
    struct hf_error *error = follow_start(pg, copy, primary, false);

    return error != NULL ? error : follow_await(pg, primary);
}

struct hf_error *follow_archive(const struct instance *pg, struct copy *copy, const struct peer *primary)
{
    struct hf_error *error = follow_start(pg, copy, primary, true);

    return error != NULL ? error : hf_error_new(HF_FAILED, "%s is catching up from the archive", pg->node);
}
