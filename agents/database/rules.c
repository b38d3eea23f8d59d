/* rules.c - see rules.h. */
#include "agents/database/rules.h"

enum { FUTILE_COPIES_MAX = 2 };

bool data_is_database(enum data_kind kind)
{
    return kind == DATA_PRIMARY || kind == DATA_STANDBY || kind == DATA_BACKUP;
}

/* The recorded position of a running server is always a little behind, so other files may lack the last
 * commits. */
enum proof rules_prove(const struct proof_evidence *evidence)
{
    if (!evidence->has_record)
        return PROOF_NO_RECORD;
    if (!evidence->is_same_database)
        return PROOF_OTHER_DATABASE;
    if (!evidence->has_recorded_position)
        return PROOF_ROLLED_BACK;
    return evidence->has_same_files || evidence->is_sealed ? PROOF_VALID : PROOF_REPLACED;
}

/* --- promotion --- */

static bool is_reliable(const struct testimony *witness)
{
    return witness->is_present && witness->proof == PROOF_VALID && witness->kind == witness->recorded &&
           !witness->is_obsolete;
}

bool rules_contradict_primary(const struct testimony *witness)
{
    return is_reliable(witness) && witness->has_more;
}

typedef enum promotion hearing(const struct candidate *candidate, const struct testimony *witness);

/* A standby with the grant needs no witness, but yields to a copy that contradicts it.  After a reboot, its
 * whole machine may have been rolled back. */
static enum promotion hear_for_standby(const struct candidate *candidate, const struct testimony *witness)
{
    if (candidate->has_rebooted && is_reliable(witness) && witness->kind == DATA_STANDBY && witness->has_more)
        return PROMOTION_STANDBY_HAS_MORE;
    if (!witness->is_present || witness->recorded != DATA_PRIMARY || witness->is_obsolete)
        return PROMOTION_ALLOWED;
    if (witness->was_promoted)
        return PROMOTION_OTHER_PROMOTED;
    if (witness->has_more_acknowledged ||
        (witness->has_more && witness->proof == PROOF_VALID && !candidate->has_streamed))
        return PROMOTION_OTHER_HAS_MORE;
    return PROMOTION_ALLOWED;
}

/* A standby that was promoted by hand next to the running primary, and whose commits all had to wait. */
static bool is_stray(const struct testimony *witness)
{
    return witness->proof == PROOF_VALID && witness->recorded == DATA_STANDBY &&
           witness->kind == DATA_PRIMARY && witness->has_branched_off && !witness->has_more_acknowledged;
}

/* A promotion writes nothing to the cluster, so only the successor or the lock shows whether there was one.
 */
static enum promotion hear_for_primary(const struct candidate *candidate, const struct testimony *witness)
{
    if (!witness->is_present)
        return witness->is_successor && (!candidate->was_last_owner || witness->was_promoted)
                   ? PROMOTION_OTHER_ABSENT
                   : PROMOTION_ALLOWED;
    if ((!witness->is_successor && !is_reliable(witness)) || is_stray(witness))
        return PROMOTION_ALLOWED;
    /* A node that was removed and installed again has lost both its record and its floor. */
    if (witness->is_successor && witness->recorded == DATA_NONE && !candidate->owns_floor)
        return PROMOTION_OTHER_PROMOTED;
    if (witness->was_promoted || (witness->recorded == DATA_PRIMARY && witness->proof != PROOF_VALID))
        return PROMOTION_OTHER_PROMOTED;
    return witness->has_more ? PROMOTION_OTHER_HAS_MORE : PROMOTION_ALLOWED;
}

/* A copy that the cluster has given no right must contain every other copy. */
static enum promotion hear_for_newcomer(const struct candidate *candidate, const struct testimony *witness)
{
    if (!witness->is_present)
        return PROMOTION_OTHER_ABSENT;
    if (data_is_database(witness->kind) && !witness->is_same_database)
        return PROMOTION_OTHER_DATABASE;
    if (witness->has_more || (witness->recorded == DATA_PRIMARY && witness->proof != PROOF_VALID))
        return PROMOTION_OTHER_HAS_MORE;
    return PROMOTION_ALLOWED;
}

static enum promotion hear_of_force(const struct candidate *candidate, const struct testimony *witness)
{
    return witness->is_forced ? PROMOTION_OTHER_FORCED : PROMOTION_ALLOWED;
}

static enum promotion hear_all(const struct candidate *candidate, hearing *hear, size_t *witness)
{
    for (size_t i = 0; i < candidate->witness_count; i++) {
        enum promotion verdict = hear(candidate, &candidate->witnesses[i]);

        if (verdict != PROMOTION_ALLOWED) {
            *witness = i;
            return verdict;
        }
    }
    return PROMOTION_ALLOWED;
}

enum promotion rules_promote(const struct candidate *candidate, size_t *witness)
{
    bool is_new = candidate->is_first && candidate->kind == DATA_PRIMARY &&
                  (candidate->proof == PROOF_NO_RECORD || candidate->proof == PROOF_OTHER_DATABASE);

    if (!data_is_database(candidate->kind))
        return PROMOTION_NO_DATABASE;
    if (candidate->is_forced)
        return candidate->kind == DATA_BACKUP ? PROMOTION_UNRECOVERED : PROMOTION_ALLOWED;
    if (hear_all(candidate, hear_of_force, witness) != PROMOTION_ALLOWED)
        return PROMOTION_OTHER_FORCED;
    if (is_new)
        return hear_all(candidate, hear_for_newcomer, witness);
    if (candidate->kind == DATA_BACKUP)
        return PROMOTION_UNRECOVERED;
    if (candidate->proof != PROOF_VALID)
        return PROMOTION_UNPROVEN;
    if (candidate->kind == DATA_STANDBY && candidate->recorded == DATA_STANDBY && !candidate->is_granted)
        return PROMOTION_NOT_GRANTED;
    if (!candidate->has_floor)
        return PROMOTION_BELOW_FLOOR;
    if (candidate->kind == DATA_STANDBY && candidate->is_granted)
        return hear_all(candidate, hear_for_standby, witness);
    /* If the kinds differ, someone has changed the role by hand.  A new cluster has no floor to rely on. */
    return hear_all(candidate,
                    candidate->kind == candidate->recorded && !candidate->is_first ? hear_for_primary
                                                                                   : hear_for_newcomer,
                    witness);
}

/* --- rejoining --- */

/* Each copy leaves the previous one behind, so endless attempts would fill the disk. */
static enum rejoin replace_data(const struct follower *follower)
{
    return follower->futile_copies < FUTILE_COPIES_MAX ? REJOIN_COPY : REJOIN_FUTILE;
}

enum rejoin rules_rejoin(const struct follower *follower)
{
    if (follower->kind == DATA_FOREIGN)
        return REJOIN_FOREIGN;
    if (!data_is_database(follower->kind))
        return REJOIN_COPY;
    if (!follower->is_same_database)
        return REJOIN_OTHER_DATABASE;
    if (!follower->shares_log)
        return REJOIN_HAS_COMMITS;
    if (!follower->has_diverged)
        return follower->can_catch_up ? REJOIN_FOLLOW : replace_data(follower);
    if (follower->proof != PROOF_VALID)
        return REJOIN_UNPROVEN;
    if (follower->has_own_commits && (follower->has_acknowledged || follower->predates_force))
        return REJOIN_HAS_COMMITS;
    return follower->can_catch_up && !follower->cannot_rewind ? REJOIN_REWIND : replace_data(follower);
}

/* --- the synchronous standby --- */

static int replica_rank(const struct replica *replica, bool is_patient)
{
    if (replica->is_connected && replica->keeps_up)
        return replica->is_suspect ? 2 : replica->is_preferred ? 5 : replica->is_held_back ? 3 : 4;
    return is_patient && replica->is_successor ? 1 : 0;
}

int rules_choose_replica(const struct replica *replicas, size_t count, bool is_patient)
{
    int chosen = REPLICA_NONE, best = 0;

    for (size_t i = 0; i < count; i++) {
        if (replica_rank(&replicas[i], is_patient) > best) {
            best = replica_rank(&replicas[i], is_patient);
            chosen = (int)i;
        }
    }
    return chosen;
}
