/* scene.c - adds faults to the plot that is being drawn; see scene.h. */
#include "tests/sim/scene.h"

#include "tests/sim/machine.h"

static int64_t size_of(struct scene *scene, enum fault_kind kind)
{
    switch (kind) {
    case FAULT_LAG_OUT:
    case FAULT_LAG_IN:
    case FAULT_GARBLE:
        return between(scene->plotter, 1, 3 * scene->plan->lease_ms);
    case FAULT_SLOW_DISK:
        return between(scene->plotter, 1, one_in(scene->plotter, 3) ? 4000 : scene->plan->lease_ms);
    case FAULT_DRIFT:
        return one_in(scene->plotter, 2) ? SIM_DRIFT_PPM : -SIM_DRIFT_PPM;
    case FAULT_SET_CLOCK:
        return between(scene->plotter, -3600, 3600);
    case FAULT_SLOW_AGENTS:
        return one_in(scene->plotter, 5) ? 2 * PLAN_TIMEOUT_MS
                                         : between(scene->plotter, 500, PLAN_TIMEOUT_MS * 9 / 10);
    case FAULT_SLOW_STEPS:
        return between(scene->plotter, 100, 4000);
    case FAULT_API_LAG:
        return between(scene->plotter, 500, 10000);
    case FAULT_BAD_PREPARES:
    case FAULT_BAD_STARTS:
    case FAULT_BAD_STOPS:
    case FAULT_LIES:
        return between(scene->plotter, 30, 100);
    case FAULT_SLOW_STARTS:
    case FAULT_SLOW_STOPS:
    case FAULT_SLOW_PROBES:
    case FAULT_SLOW_RELOADS:
    case FAULT_SLOW_NOTIFY:
    case FAULT_SLOW_MIGRATION:
        return one_in(scene->plotter, 8) ? 110
                                         : between(scene->plotter, one_in(scene->plotter, 4) ? 10 : 85, 98);
    case FAULT_SET_TIMEOUT:
        return between(scene->plotter, 10, 60);
    case FAULT_SET_LEASE: /* the lock servers allow no more */
        return between(scene->plotter, 200, scene->plan->lease_ms + 500);
    default:
        return 0;
    }
}

static bool is_momentary(enum fault_kind kind)
{
    return kind == FAULT_WRITE || kind == FAULT_CRASH || kind == FAULT_LOST_DISK ||
           (kind >= FAULT_SICKEN && kind <= FAULT_SET_LEASE);
}

/* Operators leave the VIPs alone.  Returns LOAD_VIP if there is nothing else. */
static enum plan_load any_resource(struct scene *scene)
{
    static const enum plan_load resources[] = {LOAD_PLAIN,      LOAD_LEASED, LOAD_GROUP,
                                               LOAD_PROMOTABLE, LOAD_GATED,  LOAD_GATED_PROMOTABLE,
                                               LOAD_APP,        LOAD_SOLO,   LOAD_COPIES};
    uint64_t present = 0;

    if (scene->resource != LOAD_VIP)
        return scene->resource;
    for (size_t i = 0; i < HF_ARRAY_LENGTH(resources); i++)
        present |= (uint64_t)scene->plan->load[resources[i]] << resources[i];
    return present == 0 ? LOAD_VIP : one_of(scene->plotter, present);
}

/* The plan stays sorted by time. */
struct fault *scene_add(struct scene *scene, enum fault_kind kind, int64_t on, int64_t lasts)
{
    struct plan *plan = scene->plan;
    struct fault fault = {.at = scene->at,
                          .lasts = is_momentary(kind) ? 0 : lasts,
                          .kind = kind,
                          .on = on,
                          .other = on == scene->victim ? scene->peer : scene->victim,
                          .size = size_of(scene, kind)};
    size_t place = plan->count;

    if (plan->count == PLAN_FAULTS_MAX || fault.at >= PLAN_END_MS)
        return NULL;
    if (fault_has_resource(&fault) && (fault.resource = any_resource(scene)) == LOAD_VIP)
        return NULL;
    if (fault.at + fault.lasts > PLAN_END_MS)
        fault.lasts = PLAN_END_MS - fault.at;
    for (plan->count++; place > 0 && plan->faults[place - 1].at > fault.at; place--)
        plan->faults[place] = plan->faults[place - 1];
    plan->faults[place] = fault;
    return &plan->faults[place];
}
