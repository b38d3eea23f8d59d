/* outlook.c - judges whether clients would be better off if the other node of a pair had quorum.
 *
 * When the two nodes lose contact, the one that happens to hold the lock `cluster' continues.  If it is sick,
 * it offers the lock to the other one (quorum/yield.c). */
#include "daemon/cib/colocated.h"
#include "daemon/cib/query.h"
#include "daemon/node/local/private.h"
#include "daemon/sched/condition.h"
#include "daemon/sched/history.h"

enum { RESTART_MS = 3000 }; /* a tracked server that is being restarted is back by then */

/* Whether a resource of the VIP has failed on that member for good, since this time in epoch seconds. */
static bool outlook_has_failure(const struct node *node, uint32_t member, struct colocated *sets,
                                const char *vip, int64_t since)
{
    CIB_EACH_TRANSIENT (pair, node_cib_state(node, member), "fail-count-") {
        HF_CLEANUP(hf_freep) char *resource = hf_strndup(pair.suffix, strcspn(pair.suffix, "#"));

        if (evictions_has_failed_on(node, member, resource, since) && colocated_with(sets, resource, vip))
            return true;
    }
    return false;
}

static bool outlook_fails_vip(const struct node *node, struct colocated *sets, const char *vip, int64_t since)
{
    return outlook_has_failure(node, node->self, sets, vip, since) || conditions_fail_vip(node, sets, vip) ||
           checks_fail_vip(node, sets, vip);
}

/* A VIP that has been unfit from its start does not count.  Its check may fail on both nodes, which would
 * then pass quorum back and forth. */
bool outlook_serves_nobody(const struct node *node, int64_t since)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    bool fails_any = false;
    size_t at = 0;

    if (leases_count_active(node, false) > checks_count_hopeless(node))
        return false;
    for (const char *vip; (vip = vip_next_owned(node, &at)) != NULL;) {
        sets = sets != NULL ? sets : colocated_new(node_cib(node));
        if (outlook_fails_vip(node, sets, vip, since) || vip_has_failed_by(node, vip, node->now - RESTART_MS))
            fails_any = true;
        else if (vip_is_promoted(node, vip) && !vip_is_unfit(node, vip))
            return false;
    }
    return fails_any;
}

static bool outlook_lacks_backend(const struct node *node, struct colocated *sets, const char *vip)
{
    CIB_EACH_TRANSIENT (pair, node_cib_state(node, node->self), HISTORY_CONDITION)
        if (condition_parse_view(pair.value, vip).empty > 0 && colocated_with(sets, pair.suffix, vip))
            return true;
    return false;
}

bool outlook_is_outdone(const struct node *node)
{
    HF_CLEANUP(colocated_freep) struct colocated *sets = NULL;
    uint32_t other = node->members[node->members[0].id == node->self].id;
    bool fails_any = false;
    size_t at = 0;

    if (!own_lease_can_hand_over(node) || !evictions_is_eligible(node, other) ||
        evictions_count_obstacles(node) > 0)
        return false;
    sets = colocated_new(node_cib(node));
    for (const char *vip; (vip = vip_next_started(node, &at)) != NULL;) {
        if (outlook_has_failure(node, other, sets, vip, 0))
            return false;
        fails_any |= !vip_is_promoted(node, vip) &&
                     (vip_is_unfit(node, vip) || outlook_fails_vip(node, sets, vip, 0) ||
                      outlook_lacks_backend(node, sets, vip));
    }
    return fails_any;
}
