/* unmanaged.c - see unmanaged.h. */
#include "agents/postgres/unmanaged.h"

#include "agents/postgres/follow.h"
#include "agents/postgres/grant.h"
#include "agents/postgres/job.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/rejoin.h"
#include "agents/postgres/replay.h"
#include "agents/postgres/server.h"

/* Each action rewrites NOTE_PARAMETERS. */
enum { IDLE_MS = 3000 };

/* The next monitor verifies the standby again, and renews the grant. */
static void unmanaged_check_grant(const struct cluster *cluster, const struct copy *copy,
                                  const struct senders *senders)
{
    const struct instance *pg = cluster->pg;
    const struct instance_node *node = instance_find_node(pg, copy->record.successor);
    const struct sender *sender = node != NULL ? &senders->of[node - pg->nodes] : NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    if (node == NULL || !cluster_is_granted(cluster, node->name))
        return;
    if (senders_protect_successor(pg, senders, copy)) {
        if (!sender->is_streaming || same(note_get(pg, NOTE_VERIFIED), sender->pid))
            return;
        error = grant_check_identity(pg, node, sender, copy->record.acknowledged);
        if (error == NULL) {
            note_set(pg, NOTE_VERIFIED, sender->pid);
            return;
        }
    }
    note_set(pg, NOTE_VERIFIED, NULL);
    instance_warn(cluster_set_score(cluster, node->name, DATABASE_INELIGIBLE));
}

static bool unmanaged_was_last_primary(const struct cluster *cluster, const struct copy *copy)
{
    return copy_is_proven(copy, DATA_PRIMARY) && cluster_floor(cluster, cluster->pg->node).mark.timeline != 0;
}

/* Someone may have run the stopped primary between two looks, or in single-user mode.  A running one may
 * refuse only the agent. */
static void unmanaged_check_blindly(const struct cluster *cluster, const struct copy *copy,
                                    const struct sql *sql)
{
    const char *successor = cluster_granted_peer(cluster);

    if (successor == NULL)
        return;
    if (copy->record.acknowledged.position > copy->record.reached.position ||
        (copy->record.is_sealed && copy_last(copy).position > copy->record.reached.position) ||
        (!grant_seems_intact(cluster->pg, copy) && server_ping(sql) == PQPING_OK))
        instance_warn(cluster_set_score(cluster, successor, DATABASE_INELIGIBLE));
}

/* A standby that was restarted by hand also gets its name back here. */
static void unmanaged_tend_standby(const struct cluster *cluster, struct copy *copy, struct sql *sql)
{
    const struct instance *pg = cluster->pg;
    struct peer primary = {0};
    struct replay replay;

    if (replay_read(sql, &replay))
        copy_advance(pg, copy, replay.received, 0);
    if (replay.upstream != NULL)
        primary.node = replay.upstream;
    else if (server_pid(pg) == 0 || !rejoin_finds_same_primary(cluster, copy, &primary))
        primary.node = NULL;
    /* The comparison can take long, and the cluster may have begun to promote this node. */
    if (note_age_ms(pg, NOTE_PARAMETERS) >= IDLE_MS)
        instance_warn(follow_configure(pg, primary.node));
}

void unmanaged_tend(const struct cluster *cluster)
{
    const struct instance *pg = cluster->pg;
    HF_CLEANUP(sql_close) struct sql sql = {0};
    struct senders senders;
    struct copy copy;

    if (note_age_ms(pg, NOTE_PARAMETERS) < IDLE_MS || job_is_busy(pg))
        return;
    sql = server_connect(pg, SQL_SHORT_MS);
    copy = copy_inspect(pg);
    if (copy.proof != PROOF_VALID)
        return;
    if (copy.kind == DATA_PRIMARY && senders_read(&sql, &senders)) {
        senders_record(pg, &senders, &copy);
        if (note_exists(pg, NOTE_PROMOTED) || unmanaged_was_last_primary(cluster, &copy))
            unmanaged_check_grant(cluster, &copy, &senders);
    } else if (unmanaged_was_last_primary(cluster, &copy)) {
        unmanaged_check_blindly(cluster, &copy, &sql);
    } else if (copy_is_proven(&copy, DATA_STANDBY) && note_exists(pg, NOTE_STARTED) &&
               !note_exists(pg, NOTE_PROMOTED)) {
        unmanaged_tend_standby(cluster, &copy, &sql);
    }
}
