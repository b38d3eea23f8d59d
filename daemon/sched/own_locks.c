/* own_locks.c - keeps resources with requires=lease away from nodes that cannot have their lock.
 *
 * Only the guard can acquire the lock, so a start without one would wait for its whole timeout and then fail.
 */
#include "daemon/cib/query.h"
#include "daemon/sched/model.h"
#include "proto/facts/facts.h"
#include "proto/facts/guard.h"

/* mark is a word of the fact, with which nearly every plan can skip the parser. */
static bool has_fact(const xmlNode *state, enum fact_source source, const char *mark, enum fact_kind kind,
                     const char *key)
{
    const char *text = cib_transient(state, facts_attribute(source));
    struct facts facts = {0};
    bool has;

    if (text == NULL || strstr(text, mark) == NULL)
        return false;
    facts_parse(&facts, text);
    has = facts_find(&facts, kind, key, NULL) != NULL;
    facts_clear(&facts);
    return has;
}

/* This fact is published at once.  The fact about the stopped daemon is withheld for longer than a lease. */
bool sched_lacks_guard(const xmlNode *state)
{
    return has_fact(state, FACTS_GUARD, FACT_GATE_NO_GUARD, FACT_SERVICE_GATE, FACT_GATE_NO_GUARD);
}

bool sched_lacks_lock_servers(const xmlNode *state)
{
    return has_fact(state, FACTS_GUARD, FACT_MINORITY_KEYWORD, FACT_LOCK_MINORITY, "servers");
}

static const char runner[] = "holdfast-runner";

bool sched_has_lost_runner(const xmlNode *state)
{
    return has_fact(state, FACTS_RUNNER, runner, FACT_DAEMON, runner);
}

bool sched_lacks_runner(const xmlNode *state)
{
    return sched_has_lost_runner(state) || has_fact(state, FACTS_DAEMONS, runner, FACT_DAEMON, runner);
}

/* VIPs and fence devices may inherit the attribute from the resource defaults. */
static bool needs_lock(const struct resource *rsc)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (needs_lock(rsc->children.at[i]))
            return true;
    return rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_FENCE_DEVICE) && !sc_is_vip(rsc) &&
           sc_ieq(sc_attr(&rsc->meta, "requires"), "lease");
}

bool sc_has_failed_on(const struct resource *rsc, const struct node *node)
{
    for (int i = 0; i < rsc->children.n; i++)
        if (sc_has_failed_on(rsc->children.at[i], node))
            return true;
    return rsc->kind == KIND_PRIMITIVE && (rsc->flags & RSC_FAILED) && sc_nodes_have(&rsc->active, node);
}

/* A healthy instance stays, because the guard may be back within the lease. */
static void ban(struct run *run, struct resource *rsc, struct node *node)
{
    bool promoted = (rsc->flags & RSC_PROMOTABLE) != 0;

    if (!needs_lock(rsc))
        return;
    if (rsc->kind == KIND_GROUP)
        for (int i = 0; i < rsc->children.n; i++)
            ban(run, rsc->children.at[i], node);
    else if (sc_has_failed_on(rsc, node))
        sc_ban_role(run, SC_NO_GUARD, rsc, node, promoted);
    else
        sc_ban_new_role(run, SC_NO_GUARD, rsc, node, promoted);
}

void sc_apply_own_locks(struct run *run)
{
    for (int n = 0; n < run->nodes.n; n++) {
        struct node *node = run->nodes.at[n];

        if (!node->online || !sched_lacks_guard(node->state))
            continue;
        for (int r = 0; r < run->resources.n; r++)
            ban(run, run->resources.at[r], node);
    }
}
