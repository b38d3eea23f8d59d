/* primary.c - see primary.h. */
#include "agents/postgres/primary.h"

#include <signal.h>
#include <unistd.h>

#include "agents/postgres/disks.h"
#include "agents/postgres/access.h"
#include "agents/postgres/archive.h"
#include "agents/postgres/audit.h"
#include "agents/postgres/candidacy.h"
#include "agents/postgres/files.h"
#include "agents/postgres/grant.h"
#include "agents/postgres/job.h"
#include "agents/postgres/launch.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/reads.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/tablespaces.h"
#include "lib/clock.h"
#include "lib/error_hint.h"

enum {
    FRESH_MS = 15000,    /* a standby that has streamed this recently needs no witness */
    RECOVERY_MS = 15000, /* how long a server may serve no client if a standby could take over */
    BLIND_MS = 1000,     /* a single refused connection may be the beginning of a shutdown */
    SICK_MS = 10000,     /* a query's temporary files fill a disk for a shorter time */
    ASK_MS = 3000,
    CHECKPOINT_DELAY_MS = 500,
    ARCHIVE_MS = 10000,
    POLLS_PER_WAKE = 10,
};

/* --- promotion --- */

/* The witnesses cannot be asked while corosync is waiting for a lost node, and a failover must not wait for
 * that. */
static struct hf_error *primary_check_right(const struct cluster *cluster, const struct copy *copy)
{
    const struct instance *pg = cluster->pg;
    bool is_fresh = copy_is_proven(copy, DATA_STANDBY) && server_is_noted(pg, NOTE_STREAMED) &&
                    note_age_ms(pg, NOTE_STREAMED) < FRESH_MS;
    struct witness witnesses[INSTANCE_NODES_MAX];

    if (is_fresh)
        return candidacy_check(cluster, copy, NULL);
    instance_warn(witness_hear(pg, NULL, WITNESS_PATIENT_MS, witnesses));
    return candidacy_check(cluster, copy, witnesses);
}

/* Commits wait for a node that still has a grant, until a monitor has withdrawn it. */
static struct hf_error *primary_take_role(const struct cluster *cluster, struct copy *copy)
{
    const char *successor = cluster_granted_peer(cluster);
    struct hf_error *error;

    if (successor == NULL && copy_is_proven(copy, DATA_PRIMARY))
        successor = copy->record.successor;
    error = copy_bind(cluster->pg, copy, DATA_PRIMARY, successor);
    return error != NULL ? error : settings_write_common(cluster->pg, grant_awaited(cluster->pg, copy));
}

/* HF_TIMED_OUT means that the server is still waiting for a shell command after patience_ms. */
static struct hf_error *primary_request_promotion(struct sql *sql, int64_t patience_ms)
{
    const struct instance *pg = sql->pg;
    int64_t began = hf_monotonic_ms();
    int polls = 0;

    sql_run(sql, "SELECT pg_promote(wait => false)");
    POLL_FOR (pg->timeout_ms) {
        if (SQL_HOLDS(sql, "SELECT NOT pg_is_in_recovery()"))
            return NULL;
        if (sql->error != NULL)
            break;
        if (hf_monotonic_ms() > began + patience_ms && server_runs_command(pg))
            return hf_error_new(HF_TIMED_OUT, "the promotion is waiting for a shell command");
        /* A standby that has just lost its primary pauses before it looks at the request. */
        if (++polls % POLLS_PER_WAKE == 0)
            server_reload(pg);
    }
    return hf_error_new(HF_FAILED, "PostgreSQL did not become the primary: %s", server_last_error(pg));
}

/* The server may already have removed its signal file, and begun a timeline. */
static struct hf_error *primary_promote_without_commands(struct sql *sql, struct copy *copy)
{
    const struct instance *pg = sql->pg;
    struct hf_error *error = server_stop(pg, SERVER_IMMEDIATE);

    if (error == NULL)
        error = files_write(pg, instance_path(pg, "standby.signal"), "");
    note_set(pg, NOTE_RESTORING, NULL);
    note_set(pg, NOTE_RETRYING, "");
    *copy = copy_inspect(pg);
    if (error == NULL)
        error = replay_finish(sql, copy);
    if (error == NULL)
        error = primary_request_promotion(sql, pg->timeout_ms);
    if (error == NULL)
        archive_restore_partial(pg);
    return error;
}

/* A forced standby gets what it can from the archive, and does without WAL that it cannot replay. */
static struct hf_error *primary_replay_forced(struct sql *sql, struct copy *copy)
{
    const struct instance *pg = sql->pg;
    struct hf_error *error;

    if (*settings_lookup(pg, "restore_command") != '\0') {
        note_set(pg, NOTE_RESTORING, "");
        instance_warn(launch_standby(pg, history_current(&copy->wal.history), pg->timeout_ms / 4));
        note_set(pg, NOTE_RESTORING, NULL);
        sql_close(sql);
        *sql = server_connect(pg, SQL_PATIENT_MS);
    }
    error = replay_finish(sql, copy);
    if (hf_error_kind(error) != HF_REFUSED)
        return error;
    instance_warn(error);
    copy->proof = PROOF_ROLLED_BACK; /* so that the record forgets the later positions */
    return NULL;
}

static struct hf_error *primary_end_recovery(const struct cluster *cluster, struct copy *copy)
{
    const struct instance *pg = cluster->pg;
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_PATIENT_MS);
    bool is_forced = cluster_is_forced(cluster, pg->node);
    struct hf_error *error = is_forced ? NULL : audit_check_files(&sql);

    if (error != NULL)
        return error;
    archive_reserve_timelines(&sql, history_current(&copy->wal.history));
    error = is_forced ? primary_replay_forced(&sql, copy) : replay_finish(&sql, copy);
    if (hf_error_kind(error) == HF_REFUSED)
        instance_warn(cluster_set_score(cluster, pg->node, DATABASE_INELIGIBLE));
    if (error == NULL)
        error = primary_take_role(cluster, copy);
    if (error != NULL)
        return error;
    error = primary_request_promotion(&sql, is_forced ? pg->timeout_ms / 2 : ARCHIVE_MS);
    if (hf_error_kind(error) == HF_TIMED_OUT ||
        (error != NULL && *settings_lookup(pg, "recovery_end_command") != '\0')) {
        instance_warn(error);
        error = primary_promote_without_commands(&sql, copy);
    }
    if (error == NULL)
        instance_warn(grant_apply(&sql, grant_awaited(pg, copy)));
    return error;
}

/* The history keeps a failure for long after its advice has ceased to be right.  The monitor reports a
 * refusal for as long as it holds. */
static struct hf_error *primary_without_advice(struct hf_error *refusal)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *original = refusal;
    const char *text = original != NULL ? hf_error_text(original) : NULL;

    return text == NULL ? NULL
                        : hf_error_new(hf_error_kind(original), "%.*s\nhint: see 'holdfast postgres status'",
                                       hf_length_before_hint(text), text);
}

struct hf_error *primary_promote(const struct instance *pg, const char *token)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {.pg = pg};
    struct hf_error *error;
    struct copy copy;

    if (note_exists(pg, NOTE_PROMOTED) && server_pid(pg) != 0 && copy_inspect(pg).kind == DATA_PRIMARY)
        return NULL;
    POLL_FOR (FRESH_MS)
        if ((cluster = cluster_read(pg)).cib != NULL)
            break;
    job_end(pg);
    copy = copy_inspect(pg);
    error = candidacy_check_token(&cluster, &copy, strtoull(token, NULL, 10));
    if (error == NULL)
        error = primary_without_advice(primary_check_right(&cluster, &copy));
    if (error != NULL)
        return error;
    if (!note_set(pg, NOTE_PROMOTED, token))
        return hf_error_new(HF_FAILED, "cannot write to %s", pg->notes);
    note_set(pg, NOTE_PROBLEM, NULL);
    note_set(pg, NOTE_REFUSAL, NULL);
    note_set(pg, NOTE_REINIT, NULL);
    note_set(pg, NOTE_ACCESS, "");
    note_set(pg, NOTE_CHECKPOINT, "");
    if (copy.kind == DATA_STANDBY) {
        note_set(pg, NOTE_ARCHIVE, "");
        return primary_end_recovery(&cluster, &copy);
    }
    error = primary_take_role(&cluster, &copy);
    return error != NULL ? error : launch_primary(pg);
}

/* --- demotion --- */

static void primary_record_last_commits(const struct instance *pg)
{
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS / 2);
    struct copy copy = copy_inspect(pg);
    struct senders senders;

    if (senders_read(&sql, &senders))
        senders_record(pg, &senders, &copy);
}

/* Without a lock, only the successor can testify that it has not taken over.  If it has failed during the
 * shutdown, this is the last chance to exclude it. */
static void primary_check_successor(const struct instance *pg, struct copy *copy)
{
    const struct instance_node *successor = instance_find_node(pg, copy->record.successor);
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};

    if (successor == NULL || pg->is_strict || !copy_is_proven(copy, DATA_PRIMARY) ||
        copy->wal.control.state != WAL_SHUT_DOWN || !cluster_has_lost(pg, successor, WITNESS_PATIENT_MS))
        return;
    cluster = cluster_read(pg);
    instance_warn(grant_withdraw(&cluster, copy));
}

/* The token stands in for the successor's testimony.  Storing it is a revision of the configuration, which a
 * promotion that keeps failing must not repeat without need. */
static bool primary_needs_token(const struct cluster *cluster, const struct copy *copy)
{
    return copy->record.successor != NULL &&
           (note_exists(cluster->pg, NOTE_APPLIED) || !cluster_has_member(cluster, copy->record.successor));
}

/* The successor compares its data with this floor when it is promoted. */
static void primary_hand_over(const struct instance *pg, const struct copy *copy, bool has_tenure)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = cluster_read(pg);
    struct floor floor = {copy_acknowledged(pg, copy), cluster_forced_timeline(&cluster),
                          primary_needs_token(&cluster, copy) ? cluster_token(pg) : 0};
    bool is_proven = copy_is_proven(copy, DATA_PRIMARY);

    if (has_tenure && is_proven && floor.mark.timeline != 0 && cluster_tenure(pg) == TENURE_HELD)
        instance_warn(cluster_set_floor(&cluster, floor));
    if (!is_proven || copy->record.successor != NULL)
        instance_warn(candidacy_yield(&cluster, copy));
}

struct hf_error *primary_demote(const struct instance *pg)
{
    bool was_promoted = note_exists(pg, NOTE_PROMOTED),
         has_tenure = was_promoted && cluster_tenure(pg) == TENURE_HELD;
    struct hf_error *error;
    struct copy copy;

    if (!was_promoted && copy_inspect(pg).kind == DATA_STANDBY)
        return NULL;
    job_end(pg);
    primary_record_last_commits(pg);
    instance_warn(tablespaces_protect(pg));
    /* A clean shutdown sends the remaining WAL to the standby, which it cannot reach without the lease. */
    error = server_stop(pg, has_tenure || !was_promoted ? SERVER_FAST : SERVER_IMMEDIATE);
    if (error != NULL)
        return error;
    copy = copy_inspect(pg);
    if (has_tenure)
        primary_check_successor(pg, &copy);
    copy_seal(pg, &copy);
    primary_hand_over(pg, &copy, has_tenure);
    notes_remove(pg);
    return NULL;
}

/* --- the monitor --- */

/* A server that the agent started has kept its files open, so it proves its own identity. */
static struct hf_error *primary_check_copy(const struct cluster *cluster, struct copy *copy)
{
    const struct instance *pg = cluster->pg;
    bool is_ours = !note_exists(pg, NOTE_LAUNCHED) || server_is_noted(pg, NOTE_LAUNCHED);

    if (copy_is_proven(copy, DATA_PRIMARY))
        return NULL;
    if (copy->kind == DATA_PRIMARY &&
        ((is_ours && copy->proof == PROOF_NO_RECORD) || cluster_is_forced(cluster, pg->node)))
        return cluster->cib != NULL ? primary_take_role(cluster, copy) : NULL;
    return hf_error_new(HF_FAILED, "%s", copy_describe_doubt(pg, copy));
}

/* A server that is merely slow must not be stopped in vain, because a crash recovery then begins again. */
static bool primary_is_replaceable(const struct cluster *cluster, const struct copy *copy)
{
    return copy->record.successor != NULL &&
           (cluster->cib == NULL || cluster_can_promote(cluster, copy->record.successor));
}

/* The standby keeps its grant while the server recovers from a crash, because that recovery may fail. */
static struct hf_error *primary_monitor_blindly(const struct cluster *cluster, struct copy *copy,
                                                const struct sql *sql, bool may_act)
{
    const struct instance *pg = cluster->pg;
    PGPing ping = server_ping(sql);
    int64_t lasted_ms = note_lasted_ms(pg, "blind", TEXT(pg, "%d %d", ping, sql->has_timed_out));

    if (ping == PQPING_OK && may_act && (sql->has_timed_out || lasted_ms >= BLIND_MS))
        note_report(pg, NOTE_PROBLEM, instance_reason(pg, grant_maintain_blindly(cluster, copy)));
    if ((ping == PQPING_OK && (!sql->has_timed_out || lasted_ms < RECOVERY_MS)) ||
        (ping == PQPING_REJECT &&
         (lasted_ms < RECOVERY_MS || (!primary_is_replaceable(cluster, copy) && !server_is_broken(pg)))))
        return NULL;
    return hf_error_new(HF_FAILED, "PostgreSQL accepts no connections: %s", sql->error);
}

static bool primary_knows_server(const struct instance *pg)
{
    return server_is_noted(pg, NOTE_LAUNCHED) || server_is_noted(pg, NOTE_ACCEPTED);
}

/* A server that was restarted by hand may have been rolled back to a point after the last recorded position.
 * Its commits keep waiting until the witnesses have been asked. */
static struct hf_error *primary_accept_server(const struct cluster *cluster, const struct copy *copy,
                                              struct sql *sql)
{
    const struct instance *pg = cluster->pg;
    HF_CLEANUP(hf_error_freep) struct hf_error *silence = NULL;
    struct witness witnesses[INSTANCE_NODES_MAX];
    const char *objector;

    if (primary_knows_server(pg))
        return NULL;
    if (note_exists(pg, NOTE_LAUNCHED) && !server_is_public(sql))
        return hf_error_new(HF_FAILED, "another program has started PostgreSQL on the wrong port or address");
    silence = witness_hear(pg, NULL, WITNESS_PATIENT_MS, witnesses);
    objector = cluster_is_forced(cluster, pg->node) ? NULL : candidacy_find_objector(pg, copy, witnesses);
    if (objector != NULL)
        return hf_error_new(HF_FAILED, "PostgreSQL was restarted with older data, and lacks WAL that %s has",
                            objector);
    if (silence == NULL)
        note_set(pg, NOTE_ACCEPTED, TEXT(pg, "%d", server_pid(pg)));
    return NULL;
}

/* Returns a fault that affects clients although the server answers the agent, or NULL. */
static const char *primary_find_sickness(struct sql *sql)
{
    const char *full = disks_find_full(sql->pg);

    if (full != NULL)
        return TEXT(sql->pg, "the file system of %s is full\nhint: free some space", full);
    if (reads_are_stuck(sql))
        return "PostgreSQL cannot read its data files\nhint: check the disk and the I/O workers";
    return server_refuses_clients(sql) ? TEXT(sql->pg, "PostgreSQL admits no client: %s", sql->refusal)
                                       : NULL;
}

/* A sick primary fails only if its standby would do better. */
static struct hf_error *primary_check_service(const struct cluster *cluster, const struct copy *copy,
                                              struct sql *sql, const struct senders *senders)
{
    const struct instance *pg = cluster->pg;
    const struct instance_node *successor = instance_find_node(pg, copy->record.successor);
    const char *sickness = primary_find_sickness(sql);
    int64_t sick_ms = note_lasted_ms(pg, "sick", sickness != NULL ? "" : NULL);
    struct witness witnesses[INSTANCE_NODES_MAX];

    if (successor == NULL || !primary_is_replaceable(cluster, copy))
        return NULL;
    if (senders->stalled_ms > RECOVERY_MS)
        return hf_error_new(HF_FAILED, "PostgreSQL cannot write its WAL\nhint: check the disk");
    if (sickness == NULL || sick_ms < SICK_MS)
        return NULL;
    instance_warn(witness_hear(pg, successor->name, ASK_MS, witnesses));
    return witnesses[successor - pg->nodes].can_serve ? hf_error_new(HF_FAILED, "%s", sickness) : NULL;
}

/* A running primary ignores these files, but they would make its data look like a standby's or a backup. */
static void primary_remove_signals(const struct instance *pg)
{
    struct wal_control control;

    EACH_PATH (path, pg, instance_path(pg, "{standby,recovery}.signal"))
        if (primary_knows_server(pg) && wal_read_control(pg->pgdata, &control) &&
            control.state == WAL_IN_PRODUCTION && unlink(path) == 0)
            instance_log("removed %s, because %s is the primary", path, pg->node);
}

static bool primary_has_chores(const struct instance *pg)
{
    return note_exists(pg, NOTE_CHECKPOINT) ||
           (job_is_due(pg) &&
            (note_exists(pg, NOTE_ACCESS) || note_exists(pg, NOTE_ARCHIVE) || archive_has_spool(pg)));
}

struct hf_error *primary_monitor(const struct instance *pg, bool is_probe)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
    HF_CLEANUP(sql_close) struct sql sql = {0};
    struct senders senders;
    struct hf_error *error;
    enum tenure tenure;
    bool may_act;
    struct copy copy;

    if (job_is_restarting(pg))
        return NULL;
    if (server_pid(pg) == 0 || server_is(pg, "stopping"))
        return hf_error_new(HF_FAILED, "PostgreSQL has exited\nhint: see %s", pg->logfile);
    cluster = cluster_read(pg);
    primary_remove_signals(pg);
    copy = copy_inspect(pg);
    error = primary_check_copy(&cluster, &copy);
    if (error == NULL && !is_probe && copy.record.successor != NULL)
        error = tablespaces_protect(pg);
    if (error != NULL || copy.proof != PROOF_VALID)
        return error;
    tenure = is_probe ? TENURE_LOST : cluster_tenure(pg);
    if (tenure == TENURE_INTERRUPTED)
        return hf_error_new(HF_FAILED, "the lease of %s was interrupted", pg->node);
    if (is_probe)
        instance_warn(cluster_override(&cluster, DATABASE_ELIGIBLE));
    sql = server_connect(pg, SQL_PATIENT_MS);
    error = is_probe ? NULL : primary_accept_server(&cluster, &copy, &sql);
    if (error != NULL)
        return error;
    may_act = tenure == TENURE_HELD && primary_knows_server(pg);
    if (may_act && note_exists(pg, NOTE_RESTART)) {
        job_start(pg, JOB_RESTART);
        return NULL;
    }
    if (!senders_read(&sql, &senders))
        return primary_monitor_blindly(&cluster, &copy, &sql, may_act);
    note_set(pg, "blind", NULL);
    error = primary_check_service(&cluster, &copy, &sql, &senders);
    if (error != NULL)
        return error;
    senders_record(pg, &senders, &copy);
    if (!may_act)
        return NULL;
    note_report(pg, NOTE_PROBLEM, instance_reason(pg, grant_maintain(&cluster, &copy, &sql, &senders)));
    if (primary_has_chores(pg))
        job_start(pg, JOB_CHORES);
    return NULL;
}

/* --- the background job --- */

void primary_work(const struct instance *pg)
{
    HF_CLEANUP(sql_close) struct sql sql = {0};

    if (note_exists(pg, NOTE_RESTARTING)) {
        struct hf_error *error = settings_check(pg, NULL);

        job_finish_restart(pg, error != NULL ? error : launch_primary(pg));
    }
    sql = server_connect(pg, SQL_PATIENT_MS);
    if (note_exists(pg, NOTE_ACCESS)) {
        struct hf_error *error = access_grant(&sql);

        if (error == NULL)
            note_set(pg, NOTE_ACCESS, NULL);
        instance_warn(error);
    }
    job_begin_chores(pg);
    /* Before version 16, pg_rewind takes the primary's timeline from its last checkpoint.  Waiting clients go
     * first. */
    if (note_exists(pg, NOTE_CHECKPOINT)) {
        note_set(pg, NOTE_CHECKPOINT, NULL);
        hf_sleep_ms(CHECKPOINT_DELAY_MS);
        sql.limit_ms = SQL_ENDLESS_MS;
        sql_run(&sql, "CHECKPOINT");
    }
    if (note_exists(pg, NOTE_ARCHIVE) && archive_inherited(&sql))
        note_set(pg, NOTE_ARCHIVE, NULL);
    archive_drain_spool(&sql);
}
