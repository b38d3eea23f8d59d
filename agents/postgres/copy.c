/* copy.c - see copy.h. */
#include "agents/postgres/copy.h"

#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"

bool copy_is_data(const char *path)
{
    return !same(files_name(path), COPY_STAGING) && !same(files_name(path), "lost+found");
}

/* Files that the database user cannot read must not be mistaken for an empty directory. */
static bool copy_is_empty(const struct instance *pg)
{
    AS_ROOT;

    EACH_PATH (path, pg, instance_path(pg, "*"))
        if (copy_is_data(path))
            return false;
    return true;
}

static enum data_kind copy_classify(const struct instance *pg, const struct copy *copy, bool has_label)
{
    const struct record *record = &copy->record;

    if (copy->wal.history.count == 0 || instance_version(pg) == 0)
        return copy_is_empty(pg)                                           ? DATA_NONE
               : record->is_old_copying || record->kind == DATA_UNFINISHED ? DATA_UNFINISHED
                                                                           : DATA_FOREIGN;
    if (record->kind == DATA_UNFINISHED && (record->files == NULL || same(record->files, copy->files)))
        return DATA_UNFINISHED;
    if (files_exist(instance_path(pg, "standby.signal")))
        return DATA_STANDBY;
    if (files_exist(instance_path(pg, "recovery.signal")))
        return DATA_BACKUP;
    /* Version 14 writes a label into the primary's own directory during an exclusive backup. */
    return has_label && (copy->proof != PROOF_VALID || record->kind != DATA_PRIMARY) ? DATA_BACKUP
                                                                                     : DATA_PRIMARY;
}

/* Returns where the WAL begins that this node may have written itself since its record's last position. */
static uint64_t copy_own_log(const struct copy *copy, const struct wal_record *seen)
{
    const struct history *history = &copy->wal.history;

    for (size_t i = 0; i < history->count && copy->record.kind == DATA_STANDBY; i++)
        if (history->at[i].id > seen->mark.timeline)
            return history->at[i].begin;
    return seen->next;
}

/* Whether the log has commits from a run of the server that the agent has not seen, and whose settings are
 * therefore unknown. */
static bool copy_has_unobserved_commits(const struct instance *pg, const struct copy *copy)
{
    const struct record *record = &copy->record;
    struct wal_record seen;
    struct mark last;
    uint64_t restart;

    if (copy->proof != PROOF_VALID || copy->kind != DATA_PRIMARY || record->reached.timeline == 0 ||
        (!record->is_sealed && server_pid(pg) != 0))
        return false;
    last = copy_last(copy);
    if (!wal_read(&copy->wal, record->reached.position, &seen))
        return last.position > record->reached.position;
    restart = record->is_sealed ? seen.next : wal_find_restart(&copy->wal, copy_own_log(copy, &seen));
    return restart <= last.position && wal_has_commit(&copy->wal, restart, last);
}

/* A known server may have recycled the recorded WAL while the agent could not look.  In any other case, its
 * absence may hide a restore or pg_resetwal.  Every start rewrites postmaster.opts. */
static bool copy_has_recorded_position(const struct instance *pg, const struct copy *copy)
{
    const struct record *record = &copy->record;

    if (copy->wal.control.checkpoint < record->checkpoint || !wal_has(&copy->wal, record->reached))
        return false;
    if (record->reached.timeline == 0 ||
        wal_read(&copy->wal, record->reached.position, &(struct wal_record){0}))
        return true;
    if (server_pid(pg) != 0)
        return server_is_noted(pg, NOTE_LAUNCHED) || server_is_noted(pg, NOTE_ACCEPTED) ||
               server_is_noted(pg, NOTE_STREAMED);
    return !record->is_sealed && copy->wal.control.state != WAL_SHUT_DOWN &&
           record_is_newer(pg, instance_path(pg, "postmaster.opts"));
}

/* The server overwrites its control file in place, whereas a restore creates a new one. */
struct copy copy_inspect(const struct instance *pg)
{
    struct copy copy = {.record = record_read(pg),
                        .files = files_identify(pg, instance_path(pg, "global/pg_control"))};
    const struct record *record = &copy.record;
    bool has_control = wal_open(&copy.wal, pg->arena, pg->pgdata),
         has_label = files_exist(instance_path(pg, "backup_label"));

    copy.proof = rules_prove(&(struct proof_evidence){
        .has_record = record->kind == DATA_PRIMARY || record->kind == DATA_STANDBY,
        .is_same_database = has_control && (record->system == 0 || record->system == copy.wal.control.system),
        .has_same_files = record->files != NULL ? same(record->files, copy.files) : !has_label,
        .has_recorded_position = has_control && copy_has_recorded_position(pg, &copy),
        .is_sealed = record->is_sealed && !has_label,
    });
    copy.kind = copy_classify(pg, &copy, has_label);
    if (copy_has_unobserved_commits(pg, &copy))
        copy.record.acknowledged = copy_last(&copy);
    return copy;
}

bool copy_is_proven(const struct copy *copy, enum data_kind kind)
{
    return copy->proof == PROOF_VALID && copy->kind == kind && copy->record.kind == kind;
}

const char *copy_describe_doubt(const struct instance *pg, const struct copy *copy)
{
    static const char *const doubts[] = {
        [PROOF_NO_RECORD] = "was not made by the cluster",
        [PROOF_VALID] = "had its role changed by hand",
        [PROOF_OTHER_DATABASE] = "was replaced with a different database",
        [PROOF_REPLACED] = "was replaced with another copy",
        [PROOF_ROLLED_BACK] = "was restored or rolled back to an earlier state",
    };
    const char *doubt =
        copy->kind == DATA_NONE         ? "is empty"
        : copy->kind == DATA_UNFINISHED ? "is an incomplete copy"
        : copy->kind == DATA_FOREIGN
            ? TEXT(pg, "is neither empty nor a PostgreSQL data directory that %s can read", pg->user)
            : doubts[copy->proof];

    return TEXT(pg, "%s on %s %s", pg->pgdata, pg->node, doubt);
}

struct mark copy_last(const struct copy *copy)
{
    const struct wal_control *control = &copy->wal.control;
    struct mark last = wal_last(
        &copy->wal, copy->proof == PROOF_VALID ? copy->record.reached : (struct mark){0}, HISTORY_OPEN_END);

    return last.timeline != 0 ? last
                              : (struct mark){control->system, control->timeline, control->checkpoint, 0};
}

uint64_t copy_recovery_start(const struct instance *pg, const struct copy *copy)
{
    const char *label = copy->kind == DATA_PRIMARY ? NULL : files_read(pg, instance_path(pg, "backup_label"));

    if (label != NULL && (label = strstr(label, ": ")) != NULL)
        return wal_parse_position(hf_arena_strndup(pg->arena, label + 2, strcspn(label + 2, " ")));
    return copy->wal.control.redo;
}

uint64_t copy_first_gap(const struct instance *pg, const struct copy *copy, uint64_t position)
{
    struct timeline segment;

    EACH_PATH (path, pg, instance_path(pg, "pg_wal/*"))
        if (wal_parse_name(&copy->wal, files_name(path), &segment) && segment.begin <= position &&
            position < segment.begin + copy->wal.segment_size)
            position = segment.begin + copy->wal.segment_size;
    return position;
}

/* The server's last command line takes precedence over the files. */
static bool copy_had_to_await(const struct instance *pg, const char *awaited)
{
    const char *options = files_read(pg, instance_path(pg, "postmaster.opts"));

    return settings_await(pg, awaited) && (options == NULL || (strcasestr(options, "synchronous_") == NULL &&
                                                               strcasestr(options, "synchronous-") == NULL));
}

struct mark copy_acknowledged(const struct instance *pg, const struct copy *copy)
{
    const struct record *record = &copy->record;
    const char *awaited = record->kind == DATA_STANDBY ? SETTINGS_NO_STANDBY : record->successor;

    if (copy->proof != PROOF_VALID || (copy->kind == DATA_STANDBY && record->kind == DATA_STANDBY))
        return record->acknowledged;
    return awaited != NULL && copy_had_to_await(pg, awaited) ? record->acknowledged : copy_last(copy);
}

struct hf_error *copy_bind(const struct instance *pg, struct copy *copy, enum data_kind kind,
                           const char *successor)
{
    struct record *record = &copy->record;

    if (copy->proof != PROOF_VALID)
        *record = (struct record){0};
    record->kind = kind;
    record->system = copy->wal.control.system;
    record->successor = successor;
    record->files = copy->files;
    record->is_sealed = false;
    copy->proof = PROOF_VALID;
    return record_write(pg, record);
}

void copy_advance(const struct instance *pg, struct copy *copy, uint64_t flushed, uint64_t acknowledged)
{
    struct record *record = &copy->record;

    if (copy->proof != PROOF_VALID || !wal_open(&copy->wal, pg->arena, pg->pgdata))
        return;
    record->system = copy->wal.control.system;
    record->files = copy->files;
    record->is_sealed = false;
    record->checkpoint = copy->wal.control.checkpoint;
    record->reached = mark_later(record->reached, wal_last(&copy->wal, record->reached, flushed));
    record->acknowledged =
        mark_later(record->acknowledged, wal_last(&copy->wal, record->acknowledged, acknowledged));
    record_update(pg, record);
}

void copy_seal(const struct instance *pg, struct copy *copy)
{
    struct record *record = &copy->record;
    struct mark last;

    if (copy->proof != PROOF_VALID || files_exist(instance_path(pg, "backup_label")))
        return;
    last = wal_last(&copy->wal, record->reached, HISTORY_OPEN_END);
    if (last.timeline == 0 || (record->is_sealed && last.position == record->reached.position))
        return;
    wal_sync(&copy->wal, last.position);
    record->system = last.system;
    record->files = copy->files;
    record->checkpoint = copy->wal.control.checkpoint;
    record->reached = last;
    record->is_sealed = true;
    instance_warn(record_write(pg, record));
}
