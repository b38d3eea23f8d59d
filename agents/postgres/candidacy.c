/* candidacy.c - see candidacy.h. */
#include "agents/postgres/candidacy.h"

#include <unistd.h>

#include "agents/postgres/waiver.h"
#include "agents/postgres/files.h"
#include "agents/postgres/notes.h"
#include "agents/postgres/peer.h"
#include "agents/postgres/server.h"
#include "agents/postgres/tablespaces.h"
#include "lib/durable.h"

static const char *candidacy_exclusion(const struct instance *pg)
{
    return files_annex(pg, pg->pgdata, "no-grant");
}

void candidacy_remember_exclusion(const struct cluster *cluster)
{
    const struct instance *pg = cluster->pg;
    const char *path = candidacy_exclusion(pg);

    if (!same(cluster_score(cluster, pg->node), DATABASE_INELIGIBLE) || files_exist(path))
        return;
    instance_warn(files_make_directory(pg, files_parent(pg, path), 0700));
    instance_warn(files_write(pg, path, ""));
}

void candidacy_forget_exclusion(const struct instance *pg)
{
    if (unlink(candidacy_exclusion(pg)) == 0)
        hf_sync_folder_of(candidacy_exclusion(pg));
}

static bool candidacy_lacks(const struct copy *copy, struct mark mark)
{
    if (mark.system != copy->wal.control.system)
        return false;
    /* A mark without a checksum is only a position. */
    if (mark.checksum == 0)
        return mark.timeline > history_current(&copy->wal.history) ||
               mark.position > copy_last(copy).position;
    return !wal_has(&copy->wal, mark);
}

static struct testimony candidacy_compare(const struct copy *copy, const struct witness *witness)
{
    bool is_same = data_is_database(witness->kind) && witness->last.system == copy->wal.control.system;
    bool was_same = witness->recorded_system == copy->wal.control.system;
    uint32_t own = history_current(&copy->wal.history), theirs = is_same ? witness->timeline : 0;

    if (was_same && witness->reached.timeline > theirs)
        theirs = witness->reached.timeline;
    return (struct testimony){
        .is_present = witness->is_present,
        .kind = witness->kind,
        .recorded = was_same ? witness->recorded : DATA_NONE,
        .proof = witness->proof,
        .is_same_database = is_same,
        .is_obsolete = witness->proof == PROOF_VALID ? theirs < own || !witness->has_floor
                                                     : own > witness->reached.timeline,
        .was_promoted = theirs > own,
        .has_branched_off = theirs > own && witness->fork != 0 && witness->fork <= copy_last(copy).position,
        .has_more = !witness->is_old && ((is_same && candidacy_lacks(copy, witness->last)) ||
                                         candidacy_lacks(copy, witness->reached)),
        .has_more_acknowledged = candidacy_lacks(copy, witness->acknowledged),
    };
}

static bool candidacy_may_be_current(const struct instance *pg, const struct witness *witnesses,
                                     const struct instance_node *node)
{
    const struct witness *witness = witnesses != NULL ? &witnesses[node - pg->nodes] : NULL;

    return witness == NULL || !witness->is_present || (witness->proof == PROOF_VALID && witness->has_floor);
}

/* Returns how to get a copy that should have every commit, in words that fit a hint. */
static const char *candidacy_advise(const struct cluster *cluster, const struct witness *witnesses)
{
    const struct instance *pg = cluster->pg;

    EACH_PEER (peer, pg)
        if (cluster_is_granted(cluster, peer->name) && candidacy_may_be_current(pg, witnesses, peer))
            return TEXT(pg, "bring back the database on the synchronous standby, %s", peer->name);
    EACH_PEER (peer, pg)
        if (cluster_floor(cluster, peer->name).mark.timeline != 0 &&
            candidacy_may_be_current(pg, witnesses, peer))
            return TEXT(pg, "bring back the database on the last primary, %s", peer->name);
    return TEXT(pg, "put the newest data back into %s on the node that had it", pg->pgdata);
}

static struct hf_error *candidacy_explain(const struct cluster *cluster, const struct copy *copy,
                                          enum promotion verdict, const char *other, const char *advice)
{
    const struct instance *pg = cluster->pg;
    const char *force = TEXT(pg, "or accept the loss of the commits that %s lacks with %s", pg->node,
                             instance_command(pg, "promote", pg->node));
    const char *wait = TEXT(pg, "%s, %s", advice, force);
    const char *choose = TEXT(pg, "choose the node whose data is right with %s; the other data is kept",
                              instance_command(pg, "promote", "NODE"));

    switch (verdict) {
    case PROMOTION_ALLOWED:
        break;
    case PROMOTION_NO_DATABASE:
        return hf_error_new(HF_REFUSED,
                            "%s\nhint: if the data should be there, check its file system and its owner",
                            copy_describe_doubt(pg, copy));
    case PROMOTION_UNRECOVERED:
        return hf_error_new(HF_REFUSED,
                            "%s on %s is a restored backup, which may lack acknowledged commits\nhint: "
                            "%s, or stop the resource, finish the recovery with pg_ctl and run %s",
                            pg->pgdata, pg->node, advice, instance_command(pg, "promote", pg->node));
    case PROMOTION_UNPROVEN:
        return hf_error_new(HF_REFUSED, "%s, so it may lack acknowledged commits\nhint: %s",
                            copy_describe_doubt(pg, copy), wait);
    case PROMOTION_NOT_GRANTED:
        return hf_error_new(HF_REFUSED,
                            "%s was not the synchronous standby when the primary last ran, so it may lack "
                            "acknowledged commits\nhint: %s",
                            pg->node, wait);
    case PROMOTION_BELOW_FLOOR:
        return hf_error_new(
            HF_REFUSED,
            "the data on %s is older than the last primary's, so it may lack acknowledged commits\nhint: %s",
            pg->node, wait);
    case PROMOTION_OTHER_FORCED:
        return hf_error_new(HF_REFUSED,
                            "an administrator has chosen %s instead of %s\nhint: start the database on %s, "
                            "or choose again with %s",
                            other, pg->node, other, instance_command(pg, "promote", "NODE"));
    case PROMOTION_OTHER_ABSENT:
        return hf_error_new(
            HF_REFUSED,
            "%s waits for %s, which may have newer commits\nhint: bring back the database on %s, %s",
            pg->node, other, other, force);
    case PROMOTION_OTHER_PROMOTED:
        return hf_error_new(HF_REFUSED,
                            "%s may have been a primary in the meantime, with commits that %s lacks\nhint: "
                            "if %s does not become the primary, %s",
                            other, pg->node, other, choose);
    case PROMOTION_OTHER_HAS_MORE:
        return hf_error_new(HF_REFUSED,
                            "%s lacks WAL that %s has written or received, which may contain commits\nhint: "
                            "let %s run the database, %s",
                            pg->node, other, other, force);
    case PROMOTION_STANDBY_HAS_MORE:
        return hf_error_new(
            HF_REFUSED,
            "%s has rebooted, and lacks WAL that the standby %s has received\nhint: bring back "
            "the last primary; if it is lost, run %s",
            pg->node, other, instance_command(pg, "promote", other));
    case PROMOTION_OTHER_DATABASE:
        return hf_error_new(HF_REFUSED, "%s and %s have different databases in %s\nhint: %s", pg->node, other,
                            pg->pgdata, choose);
    }
    return NULL;
}

/* Someone may run the server of a node that is not in the cluster. */
static bool candidacy_reaches_primary(const struct instance *pg, const struct instance_node *node)
{
    struct peer peer;

    hf_error_free(peer_describe(pg, node, &peer));
    return peer.is_primary;
}

struct hf_error *candidacy_check(const struct cluster *cluster, const struct copy *copy,
                                 const struct witness *witnesses)
{
    const struct instance *pg = cluster->pg;
    struct testimony testimonies[INSTANCE_NODES_MAX] = {0};
    const char *names[INSTANCE_NODES_MAX] = {""}, *successor = copy->record.successor;
    struct candidate candidate = {
        .kind = copy->kind,
        .recorded = copy->record.kind,
        .proof = copy->proof,
        .is_granted = cluster_is_granted(cluster, pg->node) && !files_exist(candidacy_exclusion(pg)) &&
                      !waiver_exists(pg),
        .is_forced = cluster_is_forced(cluster, pg->node),
        .is_first = cluster_is_new(cluster),
        .has_floor = cluster_floors_are_in(cluster, &copy->wal),
        .owns_floor = cluster_floor(cluster, pg->node).mark.timeline != 0,
        .was_last_owner = cluster_floor(cluster, pg->node).token != 0,
        .has_rebooted = !notes_recall_streaming(pg),
        .has_streamed = server_is_noted(pg, NOTE_STREAMED),
        .witnesses = testimonies,
    };
    enum promotion verdict;
    size_t other = 0;

    if (cluster->cib == NULL)
        return hf_error_new(HF_FAILED, "holdfastd does not answer on %s", pg->node);
    EACH_PEER (peer, pg) {
        struct testimony *testimony = &testimonies[candidate.witness_count];

        if (!cluster_has_node(cluster, peer->name))
            continue;
        if (witnesses != NULL)
            *testimony = candidacy_compare(copy, &witnesses[peer - pg->nodes]);
        testimony->is_forced = cluster_is_forced(cluster, peer->name);
        testimony->is_successor = same(successor, peer->name) || cluster_is_granted(cluster, peer->name);
        if (candidate.was_last_owner && testimony->is_successor && !testimony->is_present)
            testimony->was_promoted = candidacy_reaches_primary(pg, peer);
        names[candidate.witness_count++] = peer->name;
    }
    /* A node may have taken over before it was removed. */
    if (successor != NULL &&
        (instance_find_node(pg, successor) == NULL || !cluster_has_node(cluster, successor)) &&
        !candidate.is_first) {
        testimonies[candidate.witness_count].is_successor = true;
        names[candidate.witness_count++] = successor;
    }
    verdict = rules_promote(&candidate, &other);
    return verdict == PROMOTION_ALLOWED ? tablespaces_check(pg)
                                        : candidacy_explain(cluster, copy, verdict, names[other],
                                                            candidacy_advise(cluster, witnesses));
}

/* Each owner's token is higher than the previous one's, so consecutive tokens leave no room for another. */
struct hf_error *candidacy_check_token(struct cluster *cluster, const struct copy *copy, uint64_t token)
{
    const struct instance *pg = cluster->pg;
    struct floor floor = cluster_floor(cluster, pg->node);
    struct hf_error *error;

    if (copy->kind != DATA_PRIMARY || floor.token == 0 || token == floor.token || token == floor.token + 1)
        return NULL;
    floor.token = 0;
    error = cluster_set_floor(cluster, floor);
    cluster_clear(cluster);
    *cluster = cluster_read(pg);
    return error;
}

const char *candidacy_find_objector(const struct instance *pg, const struct copy *copy,
                                    const struct witness *witnesses)
{
    EACH_PEER (peer, pg) {
        struct testimony testimony = candidacy_compare(copy, &witnesses[peer - pg->nodes]);

        if (rules_contradict_primary(&testimony))
            return peer->name;
    }
    return NULL;
}

static struct hf_error *candidacy_decline(const struct cluster *cluster)
{
    return cluster_override(cluster, same(cluster_score(cluster, cluster->pg->node), DATABASE_INELIGIBLE)
                                         ? NULL
                                         : DATABASE_INELIGIBLE);
}

/* A claim has the same score as a grant, so one that is out of date cannot displace a running primary. */
struct hf_error *candidacy_publish(const struct cluster *cluster, const struct copy *copy,
                                   const char *refusal)
{
    const char *node = cluster->pg->node;
    bool has_score =
        cluster_is_forced(cluster, node) || (copy->kind == DATA_STANDBY && cluster_is_granted(cluster, node));

    note_report(cluster->pg, NOTE_REFUSAL, refusal);
    return refusal != NULL ? candidacy_decline(cluster)
                           : cluster_override(cluster, has_score ? NULL : DATABASE_ELIGIBLE);
}

struct hf_error *candidacy_yield(const struct cluster *cluster, const struct copy *copy)
{
    const struct instance *pg = cluster->pg;

    if (cluster_is_granted(cluster, pg->node) && copy->kind == DATA_STANDBY && server_pid(pg) != 0)
        return candidacy_publish(cluster, copy, instance_reason(pg, candidacy_check(cluster, copy, NULL)));
    note_set(pg, NOTE_REFUSAL, NULL);
    return candidacy_decline(cluster);
}
