/* vip_preferences.c - keeps finite scores from acting as bans on a VIP, its proxies and its services.
 *
 * A resource does not run where its score is negative.  For a VIP, that would leave clients unserved although
 * nobody has banned the node.  All scores of such a resource are therefore raised by the same amount, which
 * keeps the order of the nodes.  promotable.c treats promotion scores likewise. */
#include "daemon/sched/model.h"

static bool is_finite(int score)
{
    return score > -SC_INFINITY && score < SC_INFINITY;
}

static bool has_negative_preference(const struct run *run)
{
    for (int i = 0; i < run->locations.n; i++) {
        const struct location *location = run->locations.at[i];

        for (int n = 0; n < location->nodes.n; n++)
            if (location->nodes.at[n].score < 0 && is_finite(location->nodes.at[n].score))
                return true;
    }
    return false;
}

static void raise_scores(struct resource *rsc)
{
    int lowest = 0;

    for (int i = 0; i < rsc->children.n; i++)
        raise_scores(rsc->children.at[i]);
    for (int n = 0; n < rsc->allowed.n; n++) {
        const struct placement *placement = &rsc->allowed.at[n];

        if (placement->present && is_finite(placement->score) && placement->score < lowest)
            lowest = placement->score;
    }
    for (int n = 0; n < rsc->allowed.n; n++)
        if (rsc->allowed.at[n].present)
            rsc->allowed.at[n].score = sc_add(rsc->allowed.at[n].score, -lowest);
}

void sc_vip_soften_preferences(struct run *run)
{
    if (!has_negative_preference(run))
        return;
    for (int i = 0; i < run->resources.n; i++) {
        struct resource *clone = run->resources.at[i];
        struct resources companions;

        if (!sc_is_single_vip(clone))
            continue;
        raise_scores(clone);
        companions = sc_vip_companions(run, clone);
        for (int k = 0; k < companions.n; k++)
            raise_scores(companions.at[k]);
    }
}
