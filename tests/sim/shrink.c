/* shrink.c - finds the fewest faults, resources and settings that still break the same rule.
 *
 * Removing a fault changes all later random delays, so a race may end differently even if that fault was
 * irrelevant.  Each smaller plan is therefore tried with several seeds. */
#include <string.h>

#include "tests/sim/run.h"

enum { SEEDS = 3 };

/* The smaller plan takes the place of the other if it fails in the same way. */
static bool shrink_try(struct plan *plan, struct plan *smaller, int seeds, struct outcome *outcome)
{
    for (; seeds > 0; seeds--, smaller->seed++) {
        struct outcome again = run_plan(smaller, false);

        if (again.rule != NULL && strcmp(again.rule, outcome->rule) == 0) {
            *plan = *smaller;
            *outcome = again;
            return true;
        }
    }
    return false;
}

/* Tries to remove each run of `stretch' faults, starting from the end.  Returns true if any was removed. */
static bool shrink_faults(struct plan *plan, size_t stretch, struct outcome *outcome)
{
    bool shrunk = false;

    for (size_t end = plan->count; end >= stretch; end -= stretch) {
        struct plan smaller = *plan;

        memmove(&smaller.faults[end - stretch], &smaller.faults[end],
                (smaller.count - end) * sizeof(struct fault));
        smaller.count -= stretch;
        shrunk |= shrink_try(plan, &smaller, stretch == 1 ? SEEDS : 1, outcome);
    }
    return shrunk;
}

static bool shrink_load(struct plan *plan, struct outcome *outcome)
{
    bool shrunk = false;

    for (size_t load = 0; load < LOADS; load++) {
        struct plan smaller = *plan;

        smaller.load[load] = 0;
        shrunk |= plan->load[load] != 0 && shrink_try(plan, &smaller, SEEDS, outcome);
    }
    return shrunk;
}

static bool shrink_settings(struct plan *plan, struct outcome *outcome)
{
    bool shrunk = false;

    for (size_t setting = 0; setting < SETTINGS; setting++) {
        struct plan smaller = *plan;

        smaller.setting[setting] = 0;
        shrunk |= plan->setting[setting] != 0 && shrink_try(plan, &smaller, SEEDS, outcome);
    }
    return shrunk;
}

struct outcome shrink(struct plan *plan, struct outcome outcome)
{
    for (size_t stretch = plan->count / 2; stretch > 1; stretch /= 2)
        shrink_faults(plan, stretch, &outcome);
    while (shrink_load(plan, &outcome) || shrink_settings(plan, &outcome) || shrink_faults(plan, 1, &outcome))
        continue;
    return outcome;
}
