/* failed_promotions.c - what follows when a promotion has failed on a node.
 *
 * Pacemaker restarts the instance and promotes it again, for as long as it has the best score.  A live
 * cluster does not demote a working instance for such an attempt.  After a few failures, the instance ranks
 * after all others, whatever the scores are.  If no other instance can be promoted, the attempts continue at
 * growing intervals.  A cleanup or failure-timeout ends all of this. */
#include "daemon/sched/model.h"

enum { ATTEMPTS = 3, FIRST_PAUSE_S = 2, LONGEST_PAUSE_S = 60 };

/* A VIP's promotion fails while another node has the lock, and its guard reports real faults itself.  An
 * instance that is promoted, or is being promoted, is left alone. */
static bool failed_promotions_apply(const struct run *run, const struct resource *rsc)
{
    return run->input->probes_first && !sc_is_vip(rsc) && (rsc->flags & RSC_MANAGED) &&
           !(rsc->flags & RSC_IGNORE_FAILURE) &&
           (rsc->orig_role != ROLE_PROMOTED || (rsc->flags & RSC_FAILED));
}

static const struct failcount *failed_promotions_on(struct run *run, struct resource *rsc, struct node *node)
{
    if (sc_failcount(run, node, rsc, NULL, FC_EFFECTIVE, NULL) == 0)
        return NULL;
    for (int i = 0; i < node->failcounts.n; i++)
        if (sc_eq(node->failcounts.at[i].operation, "promote_0") &&
            sc_eq(node->failcounts.at[i].resource, (rsc->flags & RSC_UNIQUE) ? rsc->id : rsc->xml_id))
            return &node->failcounts.at[i];
    return NULL;
}

static int64_t failed_promotions_pause(int count)
{
    int64_t pause = FIRST_PAUSE_S;

    for (int i = ATTEMPTS; i < count && pause < LONGEST_PAUSE_S; i++)
        pause *= 2;
    return pause < LONGEST_PAUSE_S ? pause : LONGEST_PAUSE_S;
}

static void failed_promotions_count(struct run *run, struct resource *rsc, struct node *node, int least)
{
    const struct failcount *failures;
    int64_t pause;

    for (int i = 0; i < rsc->children.n; i++) {
        struct resource *member = rsc->children.at[i];

        failed_promotions_count(run, member, node, least);
        if (member->failed_promotions > rsc->failed_promotions)
            rsc->failed_promotions = member->failed_promotions;
    }
    if (rsc->children.n > 0 || !failed_promotions_apply(run, rsc))
        return;
    failures = failed_promotions_on(run, rsc, node);
    if (failures == NULL || failures->count < least)
        return;
    rsc->failed_promotions = failures->count;
    pause = failed_promotions_pause(failures->count);
    /* A failure that lies far in the future, because a clock was set, must not prolong the pause. */
    rsc->promotion_paused = failures->count >= ATTEMPTS && failures->last_failure > run->now - pause &&
                            failures->last_failure < run->now + pause;
    if (rsc->promotion_paused)
        sc_recheck(run, failures->last_failure + pause);
}

/* Whether the instance is promoted, works, and may stay so. */
static bool failed_promotions_is_incumbent(const struct resource *instance)
{
    struct node *node = sc_location(instance, LOC_ASSIGNED);

    return node != NULL && node == sc_current(instance) && sc_role(instance, true) == ROLE_PROMOTED &&
           instance->promotion_priority >= 0 && !sc_flag_below(instance, RSC_FAILED, true);
}

void sc_count_failed_promotions(struct run *run, struct resource *clone)
{
    int least = ATTEMPTS;

    for (int i = 0; i < clone->children.n; i++)
        if (failed_promotions_is_incumbent(clone->children.at[i]))
            least = 1;
    for (int i = 0; i < clone->children.n; i++) {
        struct node *node = sc_location(clone->children.at[i], LOC_ASSIGNED);

        if (node != NULL)
            failed_promotions_count(run, clone->children.at[i], node, least);
    }
}
