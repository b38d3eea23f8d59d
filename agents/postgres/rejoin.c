/* rejoin.c - see rejoin.h. */
#include "agents/postgres/rejoin.h"

#include <inttypes.h>
#include <time.h>

#include "agents/postgres/access.h"
#include "agents/postgres/archive.h"
#include "agents/postgres/files.h"
#include "agents/postgres/follow.h"
#include "agents/postgres/new_copy.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/rewind.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/tablespaces.h"

#define NOTE_REWIND_FAILS "rewind-fails"

enum {
    QUIET_SECONDS = 3, /* a directory that has changed more recently may be in the middle of a restore */
    ARCHIVE_STALL_MS = 20000, /* how long restore_command may supply nothing */
    REWIND_RETRY_MS = 15000,
    COPY_RETRY_MS = 20000,
};

struct comparison {
    struct follower follower;
    uint64_t fork;
    bool needs_archive;
};

static void note_change(void *context, const char *path, const struct stat *status)
{
    time_t age = time(NULL) - status->st_ctime;

    *(bool *)context |= age >= 0 && age < QUIET_SECONDS;
}

static bool rejoin_is_being_restored(const struct instance *pg, const struct copy *copy)
{
    bool has_changed = false;

    if (data_is_database(copy->kind) && copy->proof != PROOF_VALID && server_pid(pg) == 0)
        files_walk(files_resolve(pg, pg->pgdata), note_change, &has_changed);
    return has_changed;
}

static bool rejoin_can_use_archive(const struct instance *pg, uint64_t needed)
{
    return *settings_lookup(pg, "restore_command") != '\0' &&
           note_lasted_ms(pg, "restored", TEXT(pg, "%" PRIu64, needed)) < ARCHIVE_STALL_MS;
}

static bool rejoin_is_removed(const struct instance *pg, const struct peer *primary, uint64_t position)
{
    const struct wal_record record = {
        .mark = {.timeline = history_timeline_at(&primary->history, position), .position = position}};
    enum peer_wal theirs;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = peer_compare(pg, primary, &record, &theirs);

    return error == NULL && theirs == PEER_WAL_REMOVED;
}

/* A restored or rewound copy may also lack WAL from before its last record. */
static void rejoin_find_wal(const struct instance *pg, const struct copy *copy, const struct peer *primary,
                            struct comparison *result)
{
    uint64_t last = copy_last(copy).position, gap = copy_first_gap(pg, copy, copy_recovery_start(pg, copy));

    result->needs_archive =
        !result->follower.can_catch_up || (gap < last && rejoin_is_removed(pg, primary, gap));
    if (result->needs_archive)
        result->follower.can_catch_up = rejoin_can_use_archive(pg, gap < last ? gap : last);
}

/* Returns the last record that both histories should have.  If it cannot be read, only its position is set.
 */
static struct wal_record rejoin_last_shared(const struct copy *copy, struct mark last, uint64_t fork)
{
    uint64_t position = last.position;
    struct wal_record record;

    if (position >= fork)
        position = wal_read(&copy->wal, fork, &record) ? record.previous : fork - 1;
    if (wal_read(&copy->wal, position, &record))
        return record;
    return (struct wal_record){
        .mark = {.timeline = history_timeline_at(&copy->wal.history, position), .position = position}};
}

static int rejoin_count_copies(const struct instance *pg)
{
    const char *count = note_get(pg, NOTE_COPIES);

    return count != NULL ? (int)strtol(count, NULL, 10) : 0;
}

static struct hf_error *rejoin_compare(const struct cluster *cluster, const struct copy *copy,
                                       const struct peer *primary, struct comparison *result)
{
    const struct instance *pg = cluster->pg;
    struct follower *follower = &result->follower;
    struct wal_record shared;
    struct hf_error *error;
    enum peer_wal theirs;
    struct mark last;

    *result =
        (struct comparison){.follower = {.kind = copy->kind,
                                         .proof = copy->proof,
                                         .is_same_database = copy->wal.control.system == primary->system}};
    if (!data_is_database(copy->kind) || !follower->is_same_database)
        return NULL;
    last = copy_last(copy);
    result->fork = history_fork(&copy->wal.history, &primary->history);
    /* A backup need not contain the history of its timeline. */
    if (result->fork == 0)
        result->fork = HISTORY_OPEN_END;
    shared = rejoin_last_shared(copy, last, result->fork);
    error = peer_compare(pg, primary, &shared, &theirs);
    if (error != NULL)
        return hf_error_wrap(error, "%s cannot read WAL from %s", pg->node, primary->node->name);
    follower->shares_log = theirs != PEER_WAL_DIFFERENT;
    follower->has_diverged = last.position >= result->fork;
    follower->has_own_commits = follower->has_diverged && wal_has_commit(&copy->wal, result->fork, last);
    follower->has_acknowledged = copy_acknowledged(pg, copy).position >= result->fork;
    follower->predates_force = cluster_is_forced(cluster, primary->node->name) ||
                               shared.mark.timeline < cluster_forced_timeline(cluster);
    follower->can_catch_up = theirs == PEER_WAL_SAME;
    if (!follower->has_diverged)
        rejoin_find_wal(pg, copy, primary, result);
    follower->cannot_rewind =
        note_exists(pg, NOTE_REWIND_FAILS) && note_age_ms(pg, NOTE_REWIND_FAILS) > REWIND_RETRY_MS;
    follower->futile_copies = rejoin_count_copies(pg);
    return NULL;
}

static struct hf_error *rejoin_refuse(const struct instance *pg, const struct copy *copy, enum rejoin verdict,
                                      const char *primary)
{
    const char *reason = copy_describe_doubt(pg, copy);

    if (verdict == REJOIN_OTHER_DATABASE)
        reason = TEXT(pg, "%s on %s is a different database than that on the primary %s", pg->pgdata,
                      pg->node, primary);
    else if (verdict == REJOIN_HAS_COMMITS)
        reason =
            TEXT(pg, "%s on %s may have commits that the primary %s lacks", pg->pgdata, pg->node, primary);
    else if (verdict == REJOIN_UNPROVEN)
        reason = TEXT(pg, "%s, and may have commits that the primary %s lacks", reason, primary);
    if (copy_is_proven(copy, DATA_STANDBY))
        instance_warn(follow_configure(pg, NULL));
    if (verdict == REJOIN_FUTILE)
        return hf_error_new(
            HF_REFUSED,
            "%s has made %d new copies, and none has caught up before %s removed the WAL\nhint: "
            "look for errors in %s on %s, or raise the parameter wal_keep_size; then run %s",
            pg->node, rejoin_count_copies(pg), primary, pg->logfile, pg->node,
            instance_command(pg, "reinit", pg->node));
    return hf_error_new(HF_REFUSED,
                        "%s\nhint: if %s has all the data that you need, run %s, which keeps the old files",
                        reason, primary, instance_command(pg, "reinit", pg->node));
}

/* A copy that keeps failing must not keep the primary busy. */
static struct hf_error *rejoin_by_copy(const struct instance *pg, const struct copy *copy,
                                       const struct peer *primary, bool is_ordered)
{
    const char *reason = is_ordered || !data_is_database(copy->kind) ? ""
                         : note_exists(pg, NOTE_REWIND_FAILS)
                             ? ", because pg_rewind fails"
                             : ", because the WAL that it needs has been removed";
    const char *failure = note_get(pg, NOTE_FAILURE);

    if (is_ordered || failure == NULL || note_age_ms(pg, NOTE_FAILURE) > COPY_RETRY_MS) {
        if (is_ordered || failure == NULL)
            note_report(pg, NOTE_PROBLEM,
                        TEXT(pg, "%s is making a new copy of the database from %s%s", pg->node,
                             primary->node->name, reason));
        failure = instance_reason(pg, new_copy_make(pg, copy, primary, is_ordered));
        note_set(pg, NOTE_FAILURE, failure);
        note_set(pg, NOTE_REINIT, NULL);
        if (failure == NULL)
            note_set(pg, NOTE_COPIES, TEXT(pg, "%d", is_ordered ? 1 : rejoin_count_copies(pg) + 1));
    }
    return failure == NULL
               ? NULL
               : hf_error_new(HF_FAILED, "%s needs a new copy of the database%s, but cannot make one: %s",
                              pg->node, reason, failure);
}

static struct hf_error *rejoin_by_rewind(const struct instance *pg, struct copy *copy,
                                         const struct peer *primary, uint64_t fork)
{
    struct hf_error *error = rewind_await_source(pg, primary);

    if (error != NULL)
        return error;
    if (!note_exists(pg, NOTE_REWIND_FAILS))
        note_report(pg, NOTE_PROBLEM,
                    TEXT(pg, "%s is rewinding to follow %s", pg->node, primary->node->name));
    error = rewind_copy(pg, copy, primary, fork);
    note_lasted_ms(pg, NOTE_REWIND_FAILS, error != NULL ? "" : NULL);
    return hf_error_wrap(error, "%s cannot rewind to follow %s", pg->node, primary->node->name);
}

/* A grant belongs to the data that earned it, so it ends before the record describes other data.  Each
 * write is a revision, so retries must not repeat it. */
static struct hf_error *rejoin_change_data(const struct cluster *cluster, struct copy *copy,
                                           const struct peer *primary, enum rejoin verdict, uint64_t fork)
{
    const struct instance *pg = cluster->pg;
    bool is_excluded = server_pid(pg) == 0 && same(cluster_score(cluster, pg->node), DATABASE_INELIGIBLE);
    struct hf_error *error = is_excluded ? NULL : cluster_set_score(cluster, pg->node, DATABASE_INELIGIBLE);

    if (error == NULL)
        error = server_stop(pg, SERVER_FAST);
    if (error == NULL && copy_is_proven(copy, DATA_PRIMARY))
        error = archive_spool_pending(pg, &copy->wal, fork);
    if (error != NULL || verdict == REJOIN_FOLLOW)
        return error;
    if (copy->wal.control.system == primary->system)
        archive_remember_timelines(pg, history_current(&primary->history));
    error = verdict == REJOIN_REWIND ? rejoin_by_rewind(pg, copy, primary, fork)
                                     : rejoin_by_copy(pg, copy, primary, note_exists(pg, NOTE_REINIT));
    if (error != NULL)
        return error;
    note_set(pg, NOTE_REWIND_FAILS, NULL);
    *copy = copy_inspect(pg);
    copy->kind = DATA_BACKUP;
    copy->proof = PROOF_NO_RECORD;
    return NULL;
}

static struct hf_error *rejoin_connect(const struct instance *pg, const struct instance_node *node,
                                       struct peer *primary)
{
    struct hf_error *error = peer_describe(pg, node, primary);

    if (error != NULL && access_is_managed(pg)) {
        hf_error_free(error);
        error = access_fetch_password(pg, node);
        if (error == NULL)
            error = peer_describe(pg, node, primary);
    }
    if (error == NULL && !primary->is_primary)
        error = hf_error_new(HF_FAILED, "the server at %s is in recovery", node->host);
    return hf_error_wrap(error, "%s cannot connect to the primary %s", pg->node, node->name);
}

struct hf_error *rejoin_primary(const struct cluster *cluster, struct copy *copy,
                                const struct instance_node *node)
{
    const struct instance *pg = cluster->pg;
    struct comparison comparison;
    struct peer primary;
    struct hf_error *error = rejoin_connect(pg, node, &primary);
    enum rejoin verdict;

    rewind_restore_files(pg);
    if (error == NULL && rejoin_is_being_restored(pg, copy))
        error = hf_error_new(HF_FAILED, "%s on %s is being changed by another program", pg->pgdata, pg->node);
    if (error == NULL && data_is_database(copy->kind) && !note_exists(pg, NOTE_REINIT))
        error = tablespaces_check(pg);
    if (error == NULL)
        error = rejoin_compare(cluster, copy, &primary, &comparison);
    if (error != NULL)
        return error;
    verdict = note_exists(pg, NOTE_REINIT) ? REJOIN_COPY : rules_rejoin(&comparison.follower);
    if (verdict > REJOIN_COPY)
        return rejoin_refuse(pg, copy, verdict, node->name);
    if (verdict != REJOIN_FOLLOW || !copy_is_proven(copy, DATA_STANDBY))
        error = rejoin_change_data(cluster, copy, &primary, verdict,
                                   comparison.follower.shares_log ? comparison.fork : 0);
    if (error == NULL && verdict == REJOIN_FOLLOW && comparison.needs_archive)
        return follow_archive(pg, copy, &primary);
    return error != NULL ? error : follow_primary(pg, copy, &primary);
}

bool rejoin_finds_same_primary(const struct cluster *cluster, const struct copy *copy, struct peer *primary)
{
    EACH_PEER (node, cluster->pg) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
        struct comparison comparison;

        if (!copy_is_proven(copy, DATA_STANDBY) || (cluster_floor(cluster, node->name).mark.timeline == 0 &&
                                                    !cluster_has_claim(cluster, node->name)))
            continue;
        error = peer_describe(cluster->pg, node, primary);
        if (error != NULL || !primary->is_primary)
            continue;
        error = rejoin_compare(cluster, copy, primary, &comparison);
        if (error == NULL && comparison.fork == HISTORY_OPEN_END && !comparison.needs_archive &&
            rules_rejoin(&comparison.follower) == REJOIN_FOLLOW)
            return true;
    }
    return false;
}
