/* twins.c - keeps a resource from starting while another one that controls the same thing is still stopping.
 *
 * Administrators keep an old definition while they try a new one.  A single change, such as a rollback, can
 * then stop one and start the other, and no constraint orders the two.  replacements.c covers the case that
 * the old one is deleted. */
#include "daemon/sched/takeover.h"

/* The parameter that identifies what an agent controls, whatever the other parameters are. */
static const char *twins_parameter(const char *type)
{
    static const struct {
        const char *type, *parameter;
    } known[] = {{"Filesystem", "device"}, {"drbd", "drbd_resource"}, {"LVM-activate", "vgname"},
                 {"LVM", "volgrpname"},    {"mdraid", "md_dev"},      {"Raid1", "raiddev"},
                 {"ZFS", "pool"},          {"IPaddr2", "ip"},         {"IPaddr", "ip"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++)
        if (sc_eq(type, known[i].type))
            return known[i].parameter;
    return NULL;
}

/* Twins have the same key.  An OCF resource without parameters has none, because its id identifies it. */
static const char *twins_key(struct run *run, struct resource *rsc, const struct node *node)
{
    const struct attrs *params = sc_params(run, rsc, node);
    const char *parameter = twins_parameter(rsc->type);
    const char *value = parameter != NULL ? sc_attr(params, parameter) : NULL;

    if (sc_eq(rsc->class_, "ocf") && params->n == 0)
        return NULL;
    return hf_arena_printf(run->arena, "%s:%s %s", rsc->class_, rsc->type,
                           value != NULL ? value : sc_start_digest(run, rsc, node));
}

static bool twins_is_candidate(const struct run *run, const struct resource *rsc)
{
    return rsc->kind == KIND_PRIMITIVE && !(rsc->flags & RSC_REMOVED) && sc_is_exclusive(run, rsc, false);
}

/* A probe on a node that has started the resource, and has lost its history, as after a cleanup; or NULL. */
static struct action *twins_open_probe(struct run *run, const struct resource *rsc)
{
    struct actions probes = sc_find_actions(run, rsc, sc_key(TASK_MONITOR), NULL, false);

    for (int i = 0; i < probes.n; i++)
        if (probes.at[i]->node != NULL && sc_was_started_on(rsc, probes.at[i]->node))
            return probes.at[i];
    return NULL;
}

/* The node on which the resource may be running although it is to run nowhere; or NULL. */
static const struct node *twins_leaves(struct run *run, const struct resource *rsc)
{
    const struct action *probe;

    if (rsc->kind != KIND_PRIMITIVE || (rsc->assigned != NULL && !sc_is_disabled(rsc)))
        return NULL;
    if (rsc->active.n > 0)
        return rsc->active.at[0];
    probe = twins_open_probe(run, rsc);
    return probe != NULL ? probe->node : NULL;
}

static void twins_index_leaving(struct run *run, const struct resources *list, struct names *leaving)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        const struct node *node = twins_leaves(run, rsc);
        const char *key = node != NULL && twins_is_candidate(run, rsc) ? twins_key(run, rsc, node) : NULL;
        struct resources *same = key != NULL ? sc_names_get(leaving, key) : NULL;

        twins_index_leaving(run, &rsc->children, leaving);
        if (key == NULL)
            continue;
        if (same == NULL) {
            same = HF_ARENA_NEW(run->arena, struct resources);
            sc_names_put(run, leaving, key, same, false);
        }
        SC_PUSH(run, same, rsc);
    }
}

/* A probe that finds the old resource running ends the transition before the start. */
static void twins_order(struct run *run, struct resource *old, struct action *start)
{
    struct actions stops = sc_find_actions(run, old, sc_key(TASK_STOP), NULL, false);
    struct action *probe = twins_open_probe(run, old);

    if (probe != NULL)
        sc_order_actions(run, probe, start, AR_ORDERED);
    if (old->active.n > 0 && (!(old->flags & RSC_MANAGED) || old->active.at[0]->maintenance))
        sc_await_deleted(start, hf_arena_printf(run->arena,
                                                "%s, which has the same parameters and has not stopped on %s",
                                                old->id, old->active.at[0]->name));
    for (int i = 0; i < stops.n; i++)
        sc_order_actions(run, stops.at[i], start, AR_SERIALIZE);
}

static void twins_order_starts(struct run *run, const struct resources *list, const struct names *leaving)
{
    for (int i = 0; i < list->n; i++) {
        struct resource *rsc = list->at[i];
        struct action *start = sc_first_start(rsc);
        const char *key =
            start != NULL && twins_is_candidate(run, rsc) ? twins_key(run, rsc, start->node) : NULL;
        const struct resources *same = key != NULL ? sc_names_get(leaving, key) : NULL;

        twins_order_starts(run, &rsc->children, leaving);
        for (int k = 0; same != NULL && k < same->n; k++)
            if (sc_top(same->at[k]) != sc_top(rsc))
                twins_order(run, same->at[k], start);
    }
}

void sc_order_twins(struct run *run)
{
    struct names leaving = {0};

    if (!run->input->probes_first)
        return;
    twins_index_leaving(run, &run->resources, &leaving);
    if (leaving.n > 0)
        twins_order_starts(run, &run->resources, &leaving);
}
