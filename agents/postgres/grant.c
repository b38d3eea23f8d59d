/* grant.c - see grant.h. */
#include "agents/postgres/grant.h"

#include <inttypes.h>
#include <stdlib.h>

#include "agents/postgres/waiver.h"
#include "agents/postgres/checkpointer.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/server.h"
#include "agents/postgres/settings.h"
#include "agents/postgres/slots.h"
#include "agents/postgres/witness.h"

enum {
    MAX_LAG_BYTES = 16 << 20, /* commits would stall if they waited for a standby with more lag */
    RECONNECT_MS = 3000,      /* after a restart, which may be the first of several crashes */
    VERIFY_MS = 1000,
    ASK_MS = 7000,
    SUSPECT_MS = 10000,
    PREFERENCE_MS = 120000,
};

const char *grant_awaited(const struct instance *pg, const struct copy *copy)
{
    return copy->record.successor != NULL ? copy->record.successor
           : pg->is_strict                ? SETTINGS_NO_STANDBY
                                          : NULL;
}

/* --- choosing --- */

static const char *grant_suspicion(const struct instance *pg, const struct instance_node *node)
{
    return TEXT(pg, "unverified-%s", node->name);
}

/* With synchronous_commit=remote_apply, commits also wait for the replay.  Once it has held them up, the
 * standby is unfit until that replay moves. */
static bool grant_replay_blocks(const struct instance *pg, const struct senders *senders,
                                const struct instance_node *node)
{
    const struct sender *sender = &senders->of[node - pg->nodes];
    const char *note = TEXT(pg, "blocking-%s", node->name),
               *position = sender->replayed < sender->flushed ? TEXT(pg, "%" PRIu64, sender->replayed) : NULL;
    int64_t stalled_ms = note_lasted_ms(pg, TEXT(pg, "replayed-%s", node->name), position);

    if (sender->is_synchronous && stalled_ms >= pg->replication_timeout_ms &&
        senders->waited_ms >= pg->replication_timeout_ms)
        note_set(pg, note, position);
    return same(note_get(pg, note), position);
}

/* PostgreSQL's own timeout covers neither a WAL sender that hangs nor a standby that answers but does not
 * flush.  If several servers use one name, commits may be waiting for any of them. */
static struct replica grant_assess(const struct instance *pg, const struct copy *copy,
                                   const struct senders *senders, const struct instance_node *node)
{
    const struct sender *sender = &senders->of[node - pg->nodes];
    const char *suspicion = grant_suspicion(pg, node);
    bool is_behind = sender->count > 0 && sender->flushed < senders->flushed;
    int64_t stalled_ms = note_lasted_ms(pg, TEXT(pg, "flushed-%s", node->name),
                                        is_behind ? TEXT(pg, "%" PRIu64, sender->flushed) : NULL);

    return (struct replica){
        .is_connected = sender->is_streaming,
        .keeps_up = !grant_replay_blocks(pg, senders, node) && (sender->count == 1 || pg->is_strict) &&
                    stalled_ms < pg->replication_timeout_ms &&
                    (sender->is_synchronous || senders->flushed < sender->flushed + MAX_LAG_BYTES),
        .is_suspect = sender->count > 1 ||
                      (same(note_get(pg, suspicion), sender->pid) && note_age_ms(pg, suspicion) > SUSPECT_MS),
        .is_preferred =
            same(note_get(pg, NOTE_PREFERRED), node->name) && note_age_ms(pg, NOTE_PREFERRED) < PREFERENCE_MS,
        .is_successor = same(copy->record.successor, node->name),
    };
}

static const struct instance_node *grant_choose(const struct cluster *cluster, const struct copy *copy,
                                                const struct senders *senders)
{
    const struct instance *pg = cluster->pg;
    struct replica replicas[INSTANCE_NODES_MAX] = {0};
    int chosen;

    EACH_PEER (peer, pg) {
        replicas[peer - pg->nodes] = grant_assess(pg, copy, senders, peer);
        replicas[peer - pg->nodes].is_held_back = cluster_holds_back(cluster, peer->name);
    }
    chosen = rules_choose_replica(replicas, pg->node_count,
                                  !cluster_is_forced(cluster, pg->node) &&
                                      (pg->is_strict || senders->uptime_ms < RECONNECT_MS));
    return chosen == REPLICA_NONE ? NULL : &pg->nodes[chosen];
}

/* --- verifying --- */

struct hf_error *grant_check_identity(const struct instance *pg, const struct instance_node *node,
                                      const struct sender *sender, struct mark recent)
{
    struct witness witnesses[INSTANCE_NODES_MAX];
    const struct witness *witness = &witnesses[node - pg->nodes];
    struct hf_error *error;

    if (sender->count > 1)
        return hf_error_new(HF_REFUSED,
                            "%d servers stream under the name %s, from %s\nhint: stop the copy, or change "
                            "application_name in its primary_conninfo",
                            sender->count, node->name, sender->addresses);
    error = witness_hear(pg, node->name, ASK_MS, witnesses);
    if (error != NULL)
        return error;
    if (!witness->is_present || !(witness->is_old || same(witness->upstream, pg->node)) ||
        witness->last.position < recent.position)
        return hf_error_new(
            HF_REFUSED,
            "a server at %s streams under the name %s, but %s does not confirm that it is its own\nhint: if "
            "that server is a copy, stop it; otherwise run 'holdfast postgres status'",
            sender->addresses, node->name, node->name);
    if (witness->proof != PROOF_VALID || witness->recorded != DATA_STANDBY || witness->has_waived)
        return hf_error_new(HF_REFUSED, "%s has yet to compare its data with the primary's", node->name);
    return NULL;
}

static bool grant_commits_wait(struct sql *sql, const struct sender *sender)
{
    POLL_FOR (VERIFY_MS)
        if (SQL_HOLDS(sql, "SELECT sync_state = 'sync' FROM pg_stat_replication WHERE pid = %s", sender->pid))
            return checkpointer_await(sql, VERIFY_MS);
    return false;
}

/* The standby also needs the commits that did not wait for it, and must be able to replay them. */
static struct hf_error *grant_await_catch_up(struct sql *sql, struct copy *copy,
                                             const struct instance_node *node, const struct sender *verified)
{
    const struct instance *pg = sql->pg;
    struct senders now;
    const struct sender *sender = &now.of[node - pg->nodes];
    uint64_t target;

    if (!grant_commits_wait(sql, verified) || !senders_read(sql, &now))
        return hf_error_new(HF_FAILED, "commits do not wait for it yet");
    target = now.flushed;
    POLL_FOR (VERIFY_MS) {
        if (!senders_read(sql, &now) || sender->count != 1 || !same(sender->pid, verified->pid))
            return hf_error_new(HF_FAILED, "its connection was interrupted");
        if (sender->flushed >= target &&
            (sender->replayed >= target || sender->replayed > verified->replayed)) {
            senders_record(pg, &now, copy);
            return NULL;
        }
    }
    return hf_error_new(HF_FAILED, "it has not %s all WAL",
                        sender->flushed < target ? "received" : "replayed");
}

static struct hf_error *grant_verify(struct sql *sql, struct copy *copy, const struct instance_node *node,
                                     const struct sender *sender)
{
    const struct instance *pg = sql->pg;
    struct hf_error *error = grant_check_identity(
        pg, node, sender, wal_last(&copy->wal, copy->record.acknowledged, sender->flushed));

    if (error == NULL)
        error = grant_await_catch_up(sql, copy, node, sender);
    note_lasted_ms(pg, grant_suspicion(pg, node), error != NULL ? sender->pid : NULL);
    note_set(pg, NOTE_VERIFIED, error == NULL ? sender->pid : NULL);
    return hf_error_wrap(error, "%s cannot take over", node->name);
}

/* --- changing the cluster --- */

struct hf_error *grant_withdraw(const struct cluster *cluster, struct copy *copy)
{
    const char *successor = copy->record.successor;
    struct hf_error *error;

    note_set(cluster->pg, NOTE_VERIFIED, NULL);
    if (successor == NULL)
        return NULL;
    error = cluster_withdraw(cluster, successor);
    if (error != NULL && hf_error_kind(error) != HF_TIMED_OUT && waiver_obtain(cluster->pg, successor))
        instance_warn(HF_STEAL(error));
    if (error == NULL)
        error = copy_bind(cluster->pg, copy, DATA_PRIMARY, NULL);
    if (error == NULL)
        instance_log("%s can no longer take over", successor);
    else
        copy->record.successor = successor;
    return hf_error_wrap(error, "%s cannot continue without %s", cluster->pg->node, successor);
}

/* Each change of the floor is a revision of the configuration, so the floor moves only when something has
 * happened. */
static struct hf_error *grant_store_floor(const struct cluster *cluster, const struct copy *copy,
                                          bool must_move)
{
    bool is_forced = cluster_is_forced(cluster, cluster->pg->node);
    struct floor floor = cluster_floor(cluster, cluster->pg->node);
    struct mark acknowledged = copy->record.acknowledged;

    if (acknowledged.timeline == 0 && !is_forced)
        return NULL;
    if (must_move || is_forced || floor.mark.system != acknowledged.system ||
        floor.mark.timeline != acknowledged.timeline)
        floor.mark = acknowledged;
    floor.forced = is_forced                 ? history_current(&copy->wal.history)
                   : cluster_is_new(cluster) ? 0
                                             : cluster_forced_timeline(cluster);
    floor.token = 0;
    return cluster_set_floor(cluster, floor);
}

/* This node's own score comes last, because it tells the next monitor that the promotion was forced. */
static struct hf_error *grant_exclude_others(const struct cluster *cluster, const struct copy *copy)
{
    const struct instance *pg = cluster->pg;
    struct hf_error *error = NULL;

    EACH_PEER (peer, pg)
        if (error == NULL && !same(peer->name, copy->record.successor) &&
            !same(cluster_score(cluster, peer->name), DATABASE_INELIGIBLE))
            error = cluster_set_score(cluster, peer->name, DATABASE_INELIGIBLE);
    if (error == NULL && !same(cluster_score(cluster, pg->node), DATABASE_INELIGIBLE))
        error = cluster_set_score(cluster, pg->node, DATABASE_INELIGIBLE);
    return error;
}

static struct hf_error *grant_give(const struct cluster *cluster, struct copy *copy, struct sql *sql,
                                   const struct instance_node *node, const struct sender *sender)
{
    const struct instance *pg = cluster->pg;
    bool is_granted = same(copy->record.successor, node->name) && cluster_is_granted(cluster, node->name);
    struct hf_error *error;

    if (!sender->is_streaming || (is_granted && same(note_get(pg, NOTE_VERIFIED), sender->pid)))
        return NULL;
    error = grant_verify(sql, copy, node, sender);
    /* If this server has just crashed, the standby must keep its grant. */
    if (error != NULL && sql_run(sql, "SELECT"))
        instance_warn(grant_withdraw(cluster, copy));
    if (error != NULL || is_granted)
        return error;
    error = copy_bind(pg, copy, DATA_PRIMARY, node->name);
    if (error == NULL)
        error = grant_store_floor(cluster, copy, true);
    if (error == NULL)
        error = cluster_set_score(cluster, node->name, DATABASE_ELIGIBLE);
    if (error == NULL)
        instance_log("the synchronous standby is now %s", node->name);
    return error;
}

struct hf_error *grant_apply(struct sql *sql, const char *awaited)
{
    const struct instance *pg = sql->pg;
    const char *names = settings_standby_names(pg, awaited);
    struct hf_error *error = settings_write_common(pg, awaited);

    if (error == NULL)
        error = settings_verify(sql, "synchronous_standby_names", names);
    if (error != NULL || same(note_get(pg, NOTE_APPLIED), names))
        return error;
    checkpointer_unblock(sql);
    note_set(pg, NOTE_APPLIED, checkpointer_await(sql, 0) ? names : NULL);
    return NULL;
}

struct hf_error *grant_maintain(const struct cluster *cluster, struct copy *copy, struct sql *sql,
                                const struct senders *senders)
{
    const struct instance *pg = cluster->pg;
    const struct instance_node *chosen = grant_choose(cluster, copy, senders);
    bool must_withdraw =
        copy->record.successor != NULL && (chosen == NULL || !same(chosen->name, copy->record.successor) ||
                                           !senders_protect_successor(pg, senders, copy));
    struct hf_error *error = must_withdraw ? grant_withdraw(cluster, copy) : NULL;

    if (error != NULL) {
        instance_warn(settings_write_common(pg, copy->record.successor));
        return error;
    }
    error = grant_apply(sql, chosen != NULL ? chosen->name : grant_awaited(pg, copy));
    if (must_withdraw && chosen == NULL && !pg->is_strict)
        copy_advance(pg, copy, 0, senders->flushed);
    if (error == NULL)
        error = cluster_override(cluster, DATABASE_ELIGIBLE);
    if (error == NULL)
        error = grant_store_floor(cluster, copy, must_withdraw);
    if (error == NULL)
        error = grant_exclude_others(cluster, copy);
    if (error == NULL && chosen != NULL)
        error = grant_give(cluster, copy, sql, chosen, &senders->of[chosen - pg->nodes]);
    instance_warn(slots_maintain(sql, chosen));
    return error;
}

bool grant_seems_intact(const struct instance *pg, const struct copy *copy)
{
    const char *sender = note_get(pg, NOTE_VERIFIED);

    return sender != NULL && server_has_process(pg, (pid_t)strtol(sender, NULL, 10)) &&
           settings_await(pg, copy->record.successor);
}

struct hf_error *grant_maintain_blindly(const struct cluster *cluster, struct copy *copy)
{
    const struct instance *pg = cluster->pg;
    struct hf_error *error = cluster_override(cluster, DATABASE_ELIGIBLE);

    if (error == NULL &&
        !(pg->is_strict ? settings_await(pg, grant_awaited(pg, copy)) : grant_seems_intact(pg, copy)))
        error = grant_withdraw(cluster, copy);
    if (error == NULL)
        error = settings_write_common(pg, grant_awaited(pg, copy));
    return error != NULL ? error : grant_exclude_others(cluster, copy);
}
