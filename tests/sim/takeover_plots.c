/* takeover_plots.c - plots in which a node is lost while it is in trouble, or while an operator is at work.
 *
 * The loss and each trouble are drawn independently.  A run uses only some of the troubles. */
#include "tests/sim/machine.h"
#include "tests/sim/scene.h"

enum { LONG_MS = 45000, TROUBLES_IN_A_RUN = 5 };

/* A fault, and another that brings it into play.  The first rows delay a stop, and are the most common. */
static const struct trouble {
    enum fault_kind fault, trigger; /* FAULTS: none */
} troubles[] = {
    {FAULT_SLOW_STARTS, FAULT_CRASH},
    {FAULT_SLOW_STOPS, FAULT_STANDBY},
    {FAULT_SLOW_PROBES, FAULT_REFRESH},
    {FAULT_SLOW_PROBES, FAULT_KILL_RUNNER},
    {FAULT_SLOW_RELOADS, FAULT_SET_PARAMETER},
    {FAULT_SLOW_NOTIFY, FAULTS},
    {FAULT_SLOW_MIGRATION, FAULT_STANDBY},
    {FAULT_BAD_STOPS, FAULTS},
    {FAULT_STOP_RUNNER, FAULTS},
    {FAULT_STOP_DAEMON, FAULTS},
    {FAULT_KILL_DAEMON, FAULTS},
    {FAULT_STOP_GUARD, FAULTS},
    {FAULT_NO_WATCHDOG, FAULT_CRASH},
    {FAULT_BAD_STOPS, FAULT_SICKEN},
    {FAULT_BAD_STARTS, FAULT_CRASH},
    {FAULT_SICKEN, FAULTS},
    {FAULT_REFRESH, FAULTS},
    {FAULT_CLEANUP, FAULTS},
    {FAULT_SET_LEASE, FAULTS},
    {FAULT_MAINTENANCE, FAULTS},
    {FAULT_BOOT_MAINTENANCE, FAULTS},
    {FAULT_MAINTENANCE_MODE, FAULTS},
    {FAULT_FREEZE, FAULTS},
    {FAULT_UNMANAGE, FAULTS},
    {FAULT_SET_PARAMETER, FAULTS},
    {FAULT_SET_TIMEOUT, FAULTS},
    {FAULT_DELETE, FAULTS},
};
enum { DELAYING_TROUBLES = 11 };

/* The operator who edits the configuration sits at the peer, which is more likely to keep quorum. */
static void add_on(struct scene *scene, enum fault_kind kind, int64_t node, int64_t lasts)
{
    scene_add(scene, kind, fault_is_edit(&(struct fault){.kind = kind}) ? scene->peer : node, lasts);
}

static void add_trouble(struct scene *scene, int64_t node)
{
    const struct trouble *trouble = &troubles[one_of(scene->plotter, scene->plotter->troubles)];

    add_on(scene, trouble->fault, node,
           one_in(scene->plotter, 3) ? a_while(scene) : between(scene->plotter, 5000, LONG_MS));
    if (trouble->trigger != FAULTS)
        add_on(scene, trouble->trigger, node, trouble->trigger == FAULT_KILL_RUNNER ? 100 : a_while(scene));
}

/* Returns the victim's side: any set without the peer, or the owners of the ordered resources. */
static int64_t draw_side(struct scene *scene, const struct cluster *cluster)
{
    static const char *const ordered[] = {"app", "plain", "leased"};
    int64_t side = 0;

    if (scene->plan->load[LOAD_APP] && !one_in(scene->plotter, 3)) {
        for (size_t i = 0; i < HF_ARRAY_LENGTH(ordered); i++)
            if (cluster_where(cluster, ordered[i]) >= 0)
                side |= INT64_C(1) << cluster_where(cluster, ordered[i]);
        if (side != 0 && side != (INT64_C(1) << cluster->n_machines) - 1)
            return side;
    }
    side = between(scene->plotter, 0, (INT64_C(1) << cluster->n_machines) - 1);
    if (!one_in(scene->plotter, 3)) /* the victim's side is the smaller one more often than not */
        side &= between(scene->plotter, 0, (INT64_C(1) << cluster->n_machines) - 1);
    return (side | INT64_C(1) << (scene->victim - 1)) & ~(INT64_C(1) << (scene->peer - 1));
}

/* Stops are often slow, because a quick stop hides a takeover that comes too early. */
static void add_loss(struct scene *scene, const struct cluster *cluster, int64_t lasts)
{
    static const enum fault_kind losses[] = {FAULT_SPLIT,   FAULT_SPLIT, FAULT_SPLIT,    FAULT_SPLIT,
                                             FAULT_ISOLATE, FAULT_RING,  FAULT_COROSYNC, FAULT_STOP_COROSYNC};
    enum fault_kind kind = losses[between(scene->plotter, 0, HF_ARRAY_LENGTH(losses) - 1)];
    int64_t side = kind == FAULT_SPLIT ? draw_side(scene, cluster) : INT64_C(1) << (scene->victim - 1);
    struct fault *fault = scene_add(scene, kind, scene->victim, lasts);

    if (fault != NULL && kind == FAULT_SPLIT)
        fault->size = side;
    for (unsigned node = 0; node < scene->plan->nodes; node++)
        if (world_has((world_set)side, node) && !one_in(scene->plotter, 4))
            scene_add(scene, FAULT_SLOW_STOPS, node + 1, lasts);
}

/* The daemons that saw the loss are restarted, one after another or all at once. */
static void add_restarts(struct scene *scene)
{
    int64_t apart_ms = one_in(scene->plotter, 2) ? 0 : 3000;

    for (int64_t node = 1; node <= scene->plan->nodes; node++) {
        if (node != scene->victim)
            scene_add(scene, FAULT_KILL_DAEMON, node, 200);
        later(scene, 0, apart_ms);
    }
}

/* The victim has trouble and is then lost.  More may happen on either side while the others wait. */
static void plot_loss(struct scene *scene, const struct cluster *cluster)
{
    for (int64_t count = one_in(scene->plotter, 5) ? 0 : between(scene->plotter, 1, 2); count > 0; count--) {
        add_trouble(scene, scene->victim);
        later(scene, 0, one_in(scene->plotter, 4) ? 50 : 2000);
    }
    add_loss(scene, cluster,
             one_in(scene->plotter, 4) ? a_while(scene) : between(scene->plotter, 20000, LONG_MS));
    for (int64_t count = between(scene->plotter, 0, 2); count > 0; count--) {
        later(scene, 0, 10000);
        add_trouble(scene, one_in(scene->plotter, 2) ? scene->victim : scene->peer);
    }
    later(scene, 0, 10000);
    if (one_in(scene->plotter, 8))
        add_restarts(scene);
    later(scene, 0, 20000);
}

/* The operator switches the victim off and confirms that.  It may come back while it is still cut off. */
static void plot_confirm(struct scene *scene, const struct cluster *cluster)
{
    int64_t off_ms = between(scene->plotter, 3000, 20000);

    if (one_in(scene->plotter, 2))
        add_trouble(scene, scene->victim);
    later(scene, 0, 2000);
    if (one_in(scene->plotter, 2))
        add_loss(scene, cluster, between(scene->plotter, 10000, LONG_MS));
    later(scene, 0, 5000);
    scene_add(scene, FAULT_POWER, scene->victim, off_ms);
    later(scene, off_ms / 2, off_ms - 1);
    scene_add(scene, FAULT_CONFIRM, scene->victim, 0);
}

/* VIPs and locks attract enough of the other plots. */
static void aim_at_service(struct scene *scene, const struct cluster *cluster)
{
    const int owners[LOADS] = {[LOAD_PLAIN] = cluster_where(cluster, "plain") + 1,
                               [LOAD_LEASED] = cluster_where(cluster, "leased") + 1,
                               [LOAD_GROUP] = cluster_where(cluster, "first") + 1,
                               [LOAD_PROMOTABLE] = cluster_promoted(cluster, "database") + 1,
                               [LOAD_APP] = cluster_where(cluster, "app") + 1,
                               [LOAD_SOLO] = cluster_where(cluster, "solo") + 1};
    uint64_t running = 0;

    for (unsigned load = 0; load < LOADS; load++)
        running |= (uint64_t)(owners[load] > 0) << load;
    if (running == 0 || one_in(scene->plotter, 5))
        return;
    scene->resource = one_of(scene->plotter, running);
    if (scene->peer == owners[scene->resource])
        scene->peer = scene->victim;
    scene->victim = owners[scene->resource];
}

void takeover_plots_draw(struct scene *scene, const struct cluster *cluster)
{
    aim_at_service(scene, cluster);
    if (one_in(scene->plotter, 4))
        add_trouble(scene, scene->victim);
    else if (one_in(scene->plotter, 6))
        plot_confirm(scene, cluster);
    else
        plot_loss(scene, cluster);
}

static void provide_migration(struct plan *plan)
{
    plan->setting[SETTING_MIGRATE] = 1 + plan->seed % 2;
    plan->load[LOAD_PLAIN] = 1;
}

/* A slow operation needs a resource that has the operation, and a timeout that lets it be slow. */
static void provide_for(struct plotter *plotter, struct plan *plan, enum fault_kind kind)
{
    if (kind == FAULT_SLOW_RELOADS)
        plan->setting[SETTING_RELOAD] = plan->load[LOAD_PLAIN] = 1;
    else if (kind == FAULT_SLOW_MIGRATION)
        provide_migration(plan);
    else if (kind == FAULT_SLOW_NOTIFY)
        plan->setting[SETTING_NOTIFY] = plan->load[LOAD_PROMOTABLE] = 1;
    else
        return;
    if (plan->setting[SETTING_DRAIN] == 0)
        plan->setting[SETTING_TIMEOUT] = 1000 * between(plotter, 10, 20);
}

void takeover_plots_begin(struct plotter *plotter, struct plan *plan)
{
    for (int64_t count = between(plotter, 1, TROUBLES_IN_A_RUN); count > 0; count--) {
        int64_t row =
            between(plotter, 0, (one_in(plotter, 3) ? DELAYING_TROUBLES : HF_ARRAY_LENGTH(troubles)) - 1);

        plotter->troubles |= UINT64_C(1) << row;
        provide_for(plotter, plan, troubles[row].fault);
    }
    plotter->takeover_percent = one_in(plotter, 2) ? 100 : between(plotter, 20, 70);
}
