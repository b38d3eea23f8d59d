/* standby.c - see standby.h. */
#include "agents/postgres/standby.h"

#include "agents/postgres/waiver.h"
#include "agents/postgres/access.h"
#include "agents/postgres/archive.h"
#include "agents/postgres/candidacy.h"
#include "agents/postgres/follow.h"
#include "agents/postgres/job.h"
#include "agents/postgres/launch.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/rejoin.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/slots.h"
#include "agents/postgres/tablespaces.h"

enum { HEAD_START_MS = 5000, HANG_MS = 15000, CLOSE_BYTES = 1 << 20 };

/* Stops a server that someone has started or promoted by hand.  Its commits were waiting for a standby. */
static struct hf_error *standby_stop_stray(const struct instance *pg, struct copy *copy)
{
    struct hf_error *error;

    if (copy->kind != DATA_PRIMARY || server_pid(pg) == 0)
        return NULL;
    instance_log("stopping a primary server on %s that the cluster has not promoted", pg->node);
    error = server_stop(pg, SERVER_FAST);
    *copy = copy_inspect(pg);
    return error;
}

/* Returns the node that the cluster has promoted, or NULL.  A node without holdfastd is no witness, but keeps
 * its floor. */
static const struct instance_node *standby_find_primary(const struct cluster *cluster,
                                                        const struct witness *witnesses)
{
    EACH_PEER (peer, cluster->pg) {
        const struct witness *witness = &witnesses[peer - cluster->pg->nodes];

        if (witness->is_promoted && witness->proof == PROOF_VALID && witness->kind == DATA_PRIMARY &&
            (!witness->is_old || cluster_has_claim(cluster, peer->name)))
            return peer;
    }
    return NULL;
}

static bool standby_sees_promotion(const struct instance *pg, const struct witness *witnesses)
{
    EACH_PEER (peer, pg)
        if (witnesses[peer - pg->nodes].is_promoted)
            return true;
    return false;
}

/* A primary that has just failed would otherwise tie with its standby, and might fail again. */
static bool standby_gives_head_start(const struct cluster *cluster, const struct witness *witnesses)
{
    const struct instance *pg = cluster->pg;
    const struct instance_node *successor = instance_find_node(pg, cluster_granted_peer(cluster));

    return successor != NULL && witnesses[successor - pg->nodes].has_streamed &&
           !cluster_is_forced(cluster, pg->node) && note_age_ms(pg, NOTE_STARTED) < HEAD_START_MS;
}

/* Offers this node for promotion if there is no primary and the evidence allows it. */
static struct hf_error *standby_stand(const struct cluster *cluster, const struct copy *copy,
                                      const struct witness *witnesses, const char *obstacle)
{
    const struct instance *pg = cluster->pg;
    const char *refusal;

    if (standby_sees_promotion(pg, witnesses) || standby_gives_head_start(cluster, witnesses))
        return candidacy_yield(cluster, copy);
    if (copy_is_proven(copy, DATA_STANDBY))
        candidacy_remember_exclusion(cluster);
    refusal = instance_reason(pg, candidacy_check(cluster, copy, witnesses));
    return candidacy_publish(cluster, copy, refusal != NULL ? refusal : obstacle);
}

/* Returns why the server of a proven standby does not run, or NULL. */
static const char *standby_ensure_server(const struct instance *pg, struct copy *copy)
{
    if (copy->kind != DATA_STANDBY || copy->proof != PROOF_VALID || server_pid(pg) != 0)
        return NULL;
    return instance_reason(pg, follow_nobody(pg, copy));
}

/* The score is settled before the action ends, because the cluster may have planned a promotion by the stored
 * one. */
struct hf_error *standby_start(const struct instance *pg)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
    struct witness witnesses[INSTANCE_NODES_MAX];
    struct copy copy = copy_inspect(pg);
    struct hf_error *error = standby_stop_stray(pg, &copy);
    const char *obstacle;

    if (error != NULL)
        return error;
    obstacle = standby_ensure_server(pg, &copy);
    instance_warn(witness_hear(pg, NULL, WITNESS_PATIENT_MS, witnesses));
    cluster = cluster_read(pg);
    instance_warn(standby_stand(&cluster, &copy, witnesses, obstacle));
    job_start(pg, JOB_REJOIN);
    return NULL;
}

/* --- the monitor --- */

static bool standby_is_following(const struct copy *copy, const struct replay *replay)
{
    return copy_is_proven(copy, DATA_STANDBY) && replay->upstream != NULL && replay->has_own_name;
}

/* A restart fetches it again. */
static bool standby_lacks_segment(const struct instance *pg, const struct copy *copy,
                                  const struct replay *replay)
{
    return replay->upstream != NULL && replay->replayed < replay->received &&
           copy_first_gap(pg, copy, replay->replayed) < replay->received;
}

/* A receiver that works gives up by itself after one timeout without a message. */
static bool standby_receiver_hangs(const struct instance *pg, const struct replay *replay)
{
    return note_lasted_ms(pg, "heard", replay->upstream != NULL ? replay->heard_at : NULL) >
           pg->replication_timeout_ms + HANG_MS;
}

/* A server that someone else has started is outside the service gate. */
static bool standby_needs_restart(struct sql *sql, const struct copy *copy, const struct replay *replay)
{
    const struct instance *pg = sql->pg;

    return copy_is_proven(copy, DATA_STANDBY) && server_pid(pg) != 0 &&
           (note_exists(pg, NOTE_RESTART) || replay_needs_restart(sql, replay) ||
            standby_lacks_segment(pg, copy, replay) || standby_receiver_hangs(pg, replay) ||
            (note_exists(pg, NOTE_LAUNCHED) && !server_is_noted(pg, NOTE_LAUNCHED)));
}

static void standby_note_progress(const struct cluster *cluster, struct copy *copy,
                                  const struct replay *replay)
{
    const struct instance *pg = cluster->pg;

    copy_advance(pg, copy, replay->received, cluster_is_granted(cluster, pg->node) ? replay->received : 0);
    note_set(pg, NOTE_STREAMED, TEXT(pg, "%d", server_pid(pg)));
    notes_remember_streaming(pg);
    waiver_expire(pg);
    if (replay->available < replay->received + CLOSE_BYTES)
        note_set(pg, NOTE_COPIES, NULL);
    if (!job_is_busy(pg)) {
        note_set(pg, NOTE_PROBLEM, NULL);
        instance_warn(follow_configure(pg, replay->upstream));
    }
}

struct hf_error *standby_monitor(const struct instance *pg, bool is_probe)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = cluster_read(pg);
    HF_CLEANUP(sql_close) struct sql sql = {.pg = pg};
    bool is_idle = !job_is_busy(pg), is_following;
    struct copy copy = copy_inspect(pg);
    struct replay replay = {0};
    struct hf_error *error = !is_probe && server_pid(pg) != 0 ? tablespaces_protect(pg) : NULL;

    if (error != NULL)
        return error;
    if (is_idle && note_exists(pg, NOTE_STREAMED) && server_pid(pg) == 0)
        return hf_error_new(HF_FAILED, "PostgreSQL has exited\nhint: see %s", pg->logfile);
    if (copy.kind == DATA_STANDBY && server_is(pg, "ready")) {
        sql = server_connect(pg, SQL_PATIENT_MS);
        if (!replay_read(&sql, &replay) && is_idle &&
            (server_ping(&sql) == PQPING_NO_RESPONSE || server_is_broken(pg)))
            return hf_error_new(HF_FAILED, "PostgreSQL accepts no connections: %s", sql.error);
    }
    is_following = standby_is_following(&copy, &replay);
    if (is_following && !is_probe)
        standby_note_progress(&cluster, &copy, &replay);
    if (cluster.cib != NULL && (is_following || (is_probe && copy.proof != PROOF_VALID)))
        instance_warn(candidacy_yield(&cluster, &copy));
    if (is_probe)
        return NULL;
    if (is_idle && replay.replayed != 0 && replay.upstream == NULL)
        instance_warn(follow_configure(pg, NULL));
    if (standby_needs_restart(&sql, &copy, &replay))
        job_start(pg, JOB_RESTART);
    else if (!is_following || note_exists(pg, NOTE_REINIT) ||
             (job_is_due(pg) && !cluster_has_claim(&cluster, replay.upstream->name)))
        job_start(pg, JOB_REJOIN);
    else if (job_is_due(pg) && (archive_has_spool(pg) || slots_can_fail_over(&sql)))
        job_start(pg, JOB_CHORES);
    return NULL;
}

/* --- the background job --- */

/* Returns false if the instance is not following the primary. */
static bool standby_do_chores(const struct instance *pg, const struct copy *copy)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = cluster_read(pg);
    HF_CLEANUP(sql_close) struct sql sql = server_connect(pg, SQL_SHORT_MS), primary = {0};
    struct replay replay;

    if (note_exists(pg, NOTE_REINIT) || !replay_read(&sql, &replay) || !standby_is_following(copy, &replay) ||
        !cluster_has_claim(&cluster, replay.upstream->name))
        return false;
    primary = peer_connect(pg, replay.upstream);
    if (slots_can_fail_over(&sql))
        instance_warn(slots_synchronize(&sql, &primary));
    job_begin_chores(pg);
    archive_drain_spool(&primary);
    return true;
}

static struct hf_error *standby_seek_primary(const struct instance *pg, struct copy *copy)
{
    HF_CLEANUP(cluster_clear) struct cluster cluster = {0};
    struct witness witnesses[INSTANCE_NODES_MAX];
    struct hf_error *error = standby_stop_stray(pg, copy);
    const struct instance_node *primary;
    const char *obstacle;
    struct peer former;

    if (error == NULL)
        error = witness_hear(pg, NULL, WITNESS_PATIENT_MS, witnesses);
    if (error != NULL)
        return hf_error_wrap(error, "%s finds no primary", pg->node);
    cluster = cluster_read(pg);
    if (cluster.cib == NULL)
        return NULL;
    primary = standby_find_primary(&cluster, witnesses);
    *copy = copy_inspect(pg);
    obstacle = primary == NULL ? standby_ensure_server(pg, copy) : NULL;
    error = standby_stand(&cluster, copy, witnesses, obstacle);
    if (error != NULL)
        return error;
    if (primary != NULL)
        return rejoin_primary(&cluster, copy, primary);
    /* A primary may be running without holdfastd, with commits that wait for this node. */
    if (rejoin_finds_same_primary(&cluster, copy, &former) && !witnesses[former.node - pg->nodes].is_present)
        return follow_primary(pg, copy, &former);
    return hf_error_new(HF_FAILED, "%s is looking for the primary", pg->node);
}

void standby_work(const struct instance *pg)
{
    struct copy copy = copy_inspect(pg);

    if (note_exists(pg, NOTE_RESTARTING)) {
        instance_log("restarting the standby on %s", pg->node);
        job_finish_restart(pg, follow_restart(pg, &copy));
    }
    if (!standby_do_chores(pg, &copy))
        note_report(pg, NOTE_PROBLEM, instance_reason(pg, standby_seek_primary(pg, &copy)));
}
