/* settings.c - draws the options of a random run's cluster, and further resources with their operations.
 *
 * Each setting keeps its default in most runs, so that every combination of a few settings occurs. */
#include "tests/sim/scene.h"

static int64_t sometimes(struct plotter *plotter, int64_t runs, int64_t least, int64_t most)
{
    return one_in(plotter, runs) ? between(plotter, least, most) : 0;
}

static void settings_draw_resources(struct plotter *plotter, struct plan *plan)
{
    plan->load[LOAD_APP] = (plan->load[LOAD_PLAIN] || plan->load[LOAD_LEASED]) && one_in(plotter, 4);
    plan->load[LOAD_SOLO] = one_in(plotter, 6);
    plan->load[LOAD_COPIES] = one_in(plotter, 8);
    plan->load[LOAD_PROMOTABLE] |= one_in(plotter, 10);
    plan->setting[SETTING_COLOCATED] = plan->load[LOAD_APP] && one_in(plotter, 4);
    plan->setting[SETTING_NOTIFY] = one_in(plotter, 2);
    plan->setting[SETTING_MIGRATE] = one_in(plotter, 4) ? 1 + plan->seed % 2 : 0;
    plan->setting[SETTING_RELOAD] = one_in(plotter, 2);
    /* Two ordered resources on different nodes can be in a minority only in a large cluster. */
    if (plan->load[LOAD_APP] && plan->lease_ms == 1000 && !plotter->lasting && one_in(plotter, 2))
        plan->nodes = 5;
}

static void settings_draw_protection(struct plotter *plotter, struct plan *plan)
{
    if (plan->right != RIGHT_QUORUM && plan->protection != PROTECTION_NONE)
        plan->setting[SETTING_WATCHDOG_FENCING] =
            1000 * sometimes(plotter, plan->protection == PROTECTION_FENCE ? 6 : 3, 4, 15);
    if (plan_has_watchdog(plan)) {
        plan->setting[SETTING_NO_WATCHDOG] = sometimes(plotter, 8, 1, plan->nodes);
        plan->setting[SETTING_SLOW_WATCHDOG] = sometimes(plotter, 6, 1, plan->nodes);
    }
    /* For a node that it has never seen, the coordinator has only this option to go by. */
    if (plan->setting[SETTING_SLOW_WATCHDOG] != 0 && plan->setting[SETTING_WATCHDOG_FENCING] != 0)
        plan->setting[SETTING_WATCHDOG_FENCING] += 30000;
    plan->setting[SETTING_DRAIN] = plan->right != RIGHT_QUORUM && one_in(plotter, 8);
    plan->setting[SETTING_POLICY] = sometimes(plotter, 4, POLICY_FREEZE, POLICY_DEMOTE);
}

static void settings_draw_operations(struct plotter *plotter, struct plan *plan)
{
    /* Every loss costs the whole drain time, which must leave time for the recovery. */
    int64_t longest = plan->setting[SETTING_DRAIN] ? 5 : 20;

    plan->setting[SETTING_ON_FAIL] = sometimes(plotter, 3, ON_FAIL_BLOCK, ON_FAIL_DEMOTE);
    plan->setting[SETTING_ON_START_FAIL] = sometimes(plotter, 8, ON_FAIL_BLOCK, ON_FAIL_FENCE);
    plan->setting[SETTING_STOP_BLOCKS] = plan_has_fencing(plan) && one_in(plotter, 6);
    plan->setting[SETTING_TIMEOUT] = 1000 * sometimes(plotter, 2, 5, longest);
    plan->setting[SETTING_START_TIMEOUT] = 1000 * sometimes(plotter, 3, 2, longest);
    plan->setting[SETTING_STOP_TIMEOUT] = 1000 * sometimes(plotter, 2, 2, one_in(plotter, 2) ? 5 : longest);
    plan->setting[SETTING_PROBE_TIMEOUT] = 1000 * sometimes(plotter, 4, 2, longest);
    if (plan->load[LOAD_APP] && !one_in(plotter, 4))
        plan->setting[SETTING_APP_TIMEOUT] = 1000 * between(plotter, longest, longest * 6 / 5);
}

void settings_draw(struct plotter *plotter, struct plan *plan)
{
    settings_draw_resources(plotter, plan);
    settings_draw_protection(plotter, plan);
    settings_draw_operations(plotter, plan);
}
