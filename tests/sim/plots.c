/* plots.c - generates random faults.
 *
 * Each run uses only some kinds of fault.  That finds more bugs than using all kinds, because little can go
 * wrong in a cluster that is always down.  Faults come alone or in plots, which are related faults at random
 * intervals.  Most are aimed at a node that owns something. */
#include "tests/sim/machine.h"
#include "tests/sim/scene.h"

enum { PLAIN_EVERY = 5 }; /* seeds; these keep the default settings, and have no plots about takeovers */

/* --- plots --- */

/* A single fault of any kind, often with a client's request at the same time. */
static void plot_single(struct scene *scene)
{
    enum fault_kind kind = one_of(scene->plotter, scene->plotter->kinds);
    bool anywhere = kind <= FAULT_ISOLATE || kind == FAULT_POWER || kind == FAULT_DRIFT ||
                    (kind >= FAULT_KILL_SERVER && kind <= FAULT_LOST_DISK);

    if (one_in(scene->plotter, 2))
        scene_add(scene, FAULT_WRITE, between(scene->plotter, 1, scene->plan->nodes), 0);
    later(scene, 0, 5);
    scene_add(scene, kind, anywhere && one_in(scene->plotter, 3) ? scene->third : scene->victim,
              a_while(scene));
}

/* One node is away while another changes something; then the other way round, and a third has a fault. */
static void plot_turns(struct scene *scene)
{
    static const enum fault_kind away[] = {FAULT_ISOLATE, FAULT_ISOLATE, FAULT_POWER, FAULT_KILL_DAEMON};
    int64_t turn = 3 * scene->plan->token_ms + between(scene->plotter, 1000, 5000), begin = scene->at;

    scene_add(scene, away[between(scene->plotter, 0, 3)], scene->victim, turn);
    later(scene, turn - 1000, turn);
    scene_add(scene, FAULT_WRITE, scene->peer, 0);
    scene->at = begin + turn;
    scene_add(scene, away[between(scene->plotter, 0, 3)], scene->peer, turn);
    scene_add(scene, FAULT_WRITE, scene->peer, 0);
    if (one_in(scene->plotter, 2))
        scene_add(scene, scene->third > scene->plan->nodes ? FAULT_LOST_DISK : FAULT_KILL_DAEMON,
                  scene->third, turn);
    later(scene, turn - 1000, turn);
    scene_add(scene, FAULT_WRITE, scene->victim, 0);
}

/* Something happens while agents are at work. */
static void plot_busy(struct scene *scene)
{
    static const enum fault_kind blows[] = {FAULT_STOP_GUARD, FAULT_POWER, FAULT_ISOLATE, FAULT_KILL_DAEMON,
                                            FAULT_KILL_RUNNER};
    enum fault_kind blow = blows[between(scene->plotter, 0, HF_ARRAY_LENGTH(blows) - 1)];

    scene_add(scene, FAULT_SLOW_AGENTS, scene->victim, 15000);
    scene_add(scene, one_in(scene->plotter, 2) ? FAULT_CRASH : FAULT_STANDBY, scene->victim, 10000);
    later(scene, 0, one_in(scene->plotter, 2) ? 1000 : 8000);
    scene_add(scene, blow, blow == FAULT_POWER ? scene->peer : scene->victim,
              scene->plan->lease_ms + a_while(scene));
}

/* The owner's requests are delayed, so that others bid.  A server has disk problems and then dies. */
static void plot_contest(struct scene *scene)
{
    int64_t lease = scene->plan->lease_ms;

    scene_add(scene, one_in(scene->plotter, 2) ? FAULT_LAG_OUT : FAULT_GARBLE, scene->victim, 6 * lease);
    scene_add(scene, one_in(scene->plotter, 2) ? FAULT_SLOW_DISK : FAULT_FULL_DISK, scene->third, 6 * lease);
    later(scene, lease, 3 * lease);
    scene_add(scene, one_in(scene->plotter, 4) ? FAULT_LOST_DISK : FAULT_KILL_SERVER, scene->third,
              between(scene->plotter, 1, 50));
}

/* Leases are lost again while the cluster is still recovering from the previous loss. */
static void plot_flutter(struct scene *scene)
{
    scene_add(scene, FAULT_SLOW_AGENTS, scene->victim, 20000);
    for (int64_t times = between(scene->plotter, 2, 3); times > 0; times--) {
        scene_add(scene, FAULT_STOP_GUARD, scene->victim, scene->plan->lease_ms * 3 / 2);
        later(scene, 2 * scene->plan->lease_ms, 6000);
    }
}

/* Machines that corosync counts have no daemon. */
static void plot_few(struct scene *scene)
{
    scene_add(scene, FAULT_KILL_DAEMON, scene->victim, between(scene->plotter, 5000, 30000));
    if (one_in(scene->plotter, 2))
        scene_add(scene, one_in(scene->plotter, 2) ? FAULT_KILL_DAEMON : FAULT_ISOLATE, scene->third, 10000);
    later(scene, 0, 10000);
    scene_add(scene, FAULT_WRITE, scene->peer, 0);
}

/* A node's programs are upgraded while its services run. */
static void plot_upgrade(struct scene *scene)
{
    scene_add(scene, FAULT_MAINTENANCE, scene->victim, 30000);
    later(scene, 100, 2000);
    scene_add(scene, FAULT_LEAVE, scene->victim, 25000);
    later(scene, 1000, 2000);
    scene_add(scene, FAULT_COROSYNC, scene->victim, 22000);
}

/* A node is away for longer than the others wait for it, and has a fault of its own. */
static void plot_exile(struct scene *scene)
{
    static const enum fault_kind troubles[] = {FAULT_SLOW_AGENTS, FAULT_SLOW_AGENTS, FAULT_STOP_DAEMON,
                                               FAULT_BAD_STOPS, FAULT_MAINTENANCE};
    static const enum fault_kind away[] = {FAULT_ISOLATE, FAULT_ISOLATE,     FAULT_CUT,
                                           FAULT_RING,    FAULT_KILL_DAEMON, FAULT_STOP_COROSYNC};

    scene_add(scene, troubles[between(scene->plotter, 0, HF_ARRAY_LENGTH(troubles) - 1)], scene->victim,
              30000);
    later(scene, 0, 1000);
    scene_add(scene, away[between(scene->plotter, 0, HF_ARRAY_LENGTH(away) - 1)], scene->victim,
              between(scene->plotter, 12000, 30000));
    later(scene, 0, 15000);
}

/* An owner has to give way, with gates that do not shut or answers that come late. */
static void plot_handover(struct scene *scene)
{
    static const enum fault_kind troubles[] = {FAULT_STUCK_GATES, FAULT_STUCK_GATES, FAULT_LAG_IN,
                                               FAULT_GARBLE};

    scene_add(scene, troubles[between(scene->plotter, 0, HF_ARRAY_LENGTH(troubles) - 1)], scene->victim,
              3 * scene->plan->lease_ms);
    later(scene, 0, scene->plan->lease_ms / 2);
    scene_add(scene, one_in(scene->plotter, 2) ? FAULT_STANDBY : FAULT_LINK, scene->victim, a_while(scene));
}

/* A node misses a change; of the two that have it, one loses its disk and the other then its power. */
static void plot_amnesia(struct scene *scene)
{
    int64_t turn = 3 * scene->plan->token_ms + 2000, pause = between(scene->plotter, 1000, 6000);

    scene_add(scene, FAULT_POWER, scene->victim, turn);
    scene_add(scene, FAULT_KILL_DAEMON, scene->victim, turn + pause);
    scene->at += turn - 200;
    scene_add(scene, FAULT_WRITE, scene->peer, 0);
    later(scene, 0, 200);
    scene_add(scene, FAULT_KILL_DAEMON, scene->peer, pause + turn);
    scene_add(scene, FAULT_LOST_DISK, scene->third, 0);
    scene->at += pause;
    scene_add(scene, FAULT_POWER, scene->peer, turn);
    later(scene, 0, turn);
}

static void plot_blackout(struct scene *scene)
{
    scene_add(scene, FAULT_WRITE, scene->victim, 0);
    later(scene, 0, 8);
    for (int64_t node = 1; node <= scene->plan->nodes; node++)
        scene_add(scene, FAULT_POWER, node, a_while(scene));
}

/* Up to three faults last until the end, so that the nodes' verdicts can be checked (verdicts.h). */
static void plot_lasting(struct scene *scene)
{
    static const enum fault_kind kinds[] = {
        FAULT_CUT,          FAULT_MUTE,       FAULT_ISOLATE,     FAULT_POWER,       FAULT_KILL_SERVER,
        FAULT_STOP_SERVER,  FAULT_RING,       FAULT_COROSYNC,    FAULT_LINK,        FAULT_KILL_DAEMON,
        FAULT_STOP_DAEMON,  FAULT_KILL_GUARD, FAULT_STOP_GUARD,  FAULT_KILL_RUNNER, FAULT_BAD_STARTS,
        FAULT_CRASH,        FAULT_STANDBY,    FAULT_MAINTENANCE, FAULT_LEAVE,       FAULT_BAN,
        FAULT_STOP_COROSYNC};
    enum { ARBITER_KINDS = 6 }; /* the first ones */
    const int64_t machines[] = {scene->victim, scene->peer, scene->third};

    for (int64_t count = between(scene->plotter, 1, 3); count > 0; count--) {
        int64_t kind = between(scene->plotter, 0, HF_ARRAY_LENGTH(kinds) - 1);

        scene_add(scene, kinds[kind], machines[between(scene->plotter, 0, kind < ARBITER_KINDS ? 2 : 1)],
                  PLAN_END_MS);
        later(scene, 0, 8000);
    }
}

/* A hypervisor pauses a machine.  Its gated resources keep running, which is the worst case. */
static void pause_machine(struct scene *scene, int64_t node, int64_t lasts)
{
    scene_add(scene, FAULT_STOP_GUARD, node, lasts);
    scene_add(scene, FAULT_STOP_DAEMON, node, lasts);
    scene_add(scene, FAULT_ISOLATE, node, lasts);
}

/* The owner of a gated resource pauses.  Its successor may fail next, so that the owner wins the lock again.
 */
static void plot_gate(struct scene *scene)
{
    int64_t lasts = scene->plan->lease_ms + a_while(scene);

    if (one_in(scene->plotter, 5)) {
        scene_add(scene, FAULT_LEAK, scene->victim, 5000);
        scene_add(scene, FAULT_CRASH, scene->victim, 0);
        later(scene, 0, 10000);
        scene_add(scene, FAULT_SLOW_AGENTS, scene->victim, lasts);
        scene_add(scene, FAULT_ISOLATE, scene->victim, lasts);
        return;
    }
    pause_machine(scene, scene->victim, lasts);
    if (one_in(scene->plotter, 2))
        return;
    scene_add(scene, FAULT_STOP_DAEMON, scene->victim, lasts + a_while(scene));
    later(scene, 0, lasts);
    if (one_in(scene->plotter, 2))
        pause_machine(scene, scene->peer, a_while(scene));
    else
        scene_add(scene, FAULT_POWER, scene->peer, a_while(scene));
}

/* Steps have problems while the VIP changes its owner, perhaps several times. */
static void plot_steps(struct scene *scene)
{
    static const enum fault_kind blows[] = {FAULT_STOP_GUARD, FAULT_STOP_GUARD, FAULT_KILL_GUARD, FAULT_POWER,
                                            FAULT_ISOLATE,    FAULT_STANDBY,    FAULT_CUT};

    for (int64_t count = between(scene->plotter, 1, 3); count > 0; count--)
        scene_add(scene, between(scene->plotter, FAULT_KILL_HOOKD, FAULT_API_LAG),
                  one_in(scene->plotter, 2) ? scene->victim : scene->peer,
                  between(scene->plotter, 1000, 15000));
    for (int64_t count = between(scene->plotter, 1, 4); count > 0; count--) {
        scene_add(scene, blows[between(scene->plotter, 0, HF_ARRAY_LENGTH(blows) - 1)],
                  count % 2 == 1 ? scene->victim : scene->peer,
                  between(scene->plotter, 1, 3 * scene->plan->lease_ms));
        later(scene, 0, 2000);
    }
}

/* One node loses the lock and wins it again, while the result of its first prepare step is on its way. */
static void plot_slow_result(struct scene *scene)
{
    int64_t lease = scene->plan->lease_ms;

    scene_add(scene, FAULT_SLOW_STEPS, scene->victim, 15000);
    for (int64_t node = 1; node <= scene->plan->nodes; node++)
        if (node != scene->victim)
            scene_add(scene, FAULT_KILL_GUARD, node, 15000);
    for (int64_t times = between(scene->plotter, 2, 5); times > 0; times--) {
        scene_add(scene, FAULT_STOP_GUARD, scene->victim, lease);
        later(scene, lease, lease + 3000);
    }
}

static void (*const plots[])(struct scene *) = {plot_single,   plot_turns,   plot_busy,    plot_contest,
                                                plot_flutter,  plot_few,     plot_upgrade, plot_exile,
                                                plot_handover, plot_amnesia, plot_blackout};

/* --- drawing --- */

static bool has_gates(const struct plan *plan)
{
    return plan->load[LOAD_GATED] || plan->load[LOAD_GATED_PROMOTABLE];
}

static int64_t aim(struct plotter *plotter, const struct plan *plan, const struct cluster *cluster)
{
    const int owners[] = {cluster_holder(cluster, NODE_CLUSTER_LOCK), cluster_where(cluster, "vip"),
                          cluster_where(cluster, "leased"), cluster_where(cluster, "plain")};
    int owner = owners[between(plotter, 0, HF_ARRAY_LENGTH(owners) - 1)];

    if (has_gates(plan) && one_in(plotter, 2))
        owner = plan->load[LOAD_GATED] ? cluster_where(cluster, "gated")
                                       : cluster_promoted(cluster, "gated-database");
    return owner >= 0 ? owner + 1 : between(plotter, 1, cluster->options.nodes);
}

int64_t plots_draw(struct plotter *plotter, struct plan *plan, const struct cluster *cluster)
{
    struct scene scene = {.plotter = plotter,
                          .plan = plan,
                          .at = world_now(cluster->world) + 1,
                          .victim = aim(plotter, plan, cluster)};

    scene.peer = (scene.victim + between(plotter, 0, plan->nodes - 2)) % plan->nodes + 1;
    do
        scene.third = between(plotter, 1, cluster->n_machines);
    while (scene.third == scene.victim || scene.third == scene.peer);
    if (plotter->lasting) {
        plot_lasting(&scene);
        return INT64_MAX;
    }
    if (plotter->takeover_percent > 0 && between(plotter, 1, 100) <= plotter->takeover_percent)
        takeover_plots_draw(&scene, cluster);
    else if (plan->load[LOAD_STEPS] && one_in(plotter, 2))
        (one_in(plotter, 4) ? plot_slow_result : plot_steps)(&scene);
    else if (has_gates(plan) && one_in(plotter, 3))
        plot_gate(&scene);
    else
        plots[one_in(plotter, 3) ? 0 : one_of(plotter, plotter->plots)](&scene);
    if (plan->load[LOAD_VIP_PAIR] && one_in(plotter, 2))
        scene_add(&scene, FAULT_CARRIER, between(plotter, 1, plan->nodes), a_while(&scene));
    return --plotter->draws == 0 ? INT64_MAX : scene.at + between(plotter, 1, plotter->pause_ms);
}

/* The gate matters most without a fence device or watchdog.  This draws from a copy of the generator, so that
 * it does not change the other runs. */
static void add_gates(struct plotter plotter, struct plan *plan)
{
    if (plan->right != RIGHT_SERVERS || !one_in(&plotter, plan->protection == PROTECTION_NONE ? 2 : 6))
        return;
    plan->load[LOAD_GATED] = !one_in(&plotter, 3);
    plan->load[LOAD_GATED_PROMOTABLE] = !plan->load[LOAD_GATED] || one_in(&plotter, 3);
    if (one_in(&plotter, 2))
        plan->load[LOAD_PLAIN] = plan->load[LOAD_LEASED] = 0;
}

/* This has a generator of its own, for the same reason. */
static void add_steps(struct plan *plan)
{
    struct plotter plotter = {.random = (uint64_t)plan->seed << 32};

    if (!plan->load[LOAD_VIP] || !one_in(&plotter, 8))
        return;
    plan->load[LOAD_STEPS] = 1;
    plan->load[LOAD_RELEASE] = one_in(&plotter, 2);
    plan->load[LOAD_VIP_PAIR] |= one_in(&plotter, 4);
}

struct plotter plots_begin(int64_t seed, struct plan *plan)
{
    static const int64_t sizes[] = {2, 2, 2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 4, 5, 6, 7};
    static const int64_t leases[] = {100, 300, 300, 300, 1000, 1000, 1000, 1000, 1000, 1000};
    struct plotter plotter = {.random = ~(uint64_t)seed, .kinds = UINT64_C(1) << FAULT_WRITE};

    *plan = (struct plan){.seed = seed, .nodes = sizes[between(&plotter, 0, HF_ARRAY_LENGTH(sizes) - 1)]};
    plan->right = plan->nodes == 2 ? RIGHT_SERVERS : between(&plotter, RIGHT_SERVERS, RIGHT_QUORUM);
    plan->protection = between(&plotter, PROTECTION_FENCE, PROTECTION_NONE);
    if (plan->right == RIGHT_QUORUM && plan->protection == PROTECTION_WATCHDOG)
        plan->protection = PROTECTION_NONE; /* the watchdog needs locks */
    plan->lease_ms = leases[between(&plotter, 0, HF_ARRAY_LENGTH(leases) - 1)];
    if (plan->nodes > 3 && plan->lease_ms == 100)
        plan->lease_ms = 300; /* renewals would dominate the simulation's run time */
    plan->token_ms = one_in(&plotter, 3) ? 3000 : 1000;
    plan->load[LOAD_VIP] = !one_in(&plotter, 3);
    plan->load[LOAD_VIP_PAIR] = one_in(&plotter, 10);
    plan->load[LOAD_LEASED] = plan->right == RIGHT_SERVERS && one_in(&plotter, 2);
    plan->load[LOAD_PLAIN] = !plan->load[LOAD_LEASED];
    plan->load[LOAD_GROUP] = one_in(&plotter, 6);
    plan->load[LOAD_PROMOTABLE] = one_in(&plotter, 6);
    for (unsigned kind = 0; kind < FAULT_CARRIER; kind++) /* plots_draw() adds that one */
        plotter.kinds |= (uint64_t)one_in(&plotter, 4) << kind;
    for (int i = 0; i < 3; i++)
        plotter.plots |= UINT64_C(1) << between(&plotter, 0, HF_ARRAY_LENGTH(plots) - 1);
    plotter.pause_ms = between(&plotter, 2000, 15000);
    plotter.draws = one_in(&plotter, 3) ? between(&plotter, 1, 3) : INT64_MAX;
    plotter.lasting = one_in(&plotter, 6);
    plan->load[LOAD_BANS] = plan->load[LOAD_ALERT] = plotter.lasting;
    plan->all_trials = plotter.lasting && plan->nodes <= 3;
    add_gates(plotter, plan);
    add_steps(plan);
    if (seed % PLAIN_EVERY != 0) {
        settings_draw(&plotter, plan);
        takeover_plots_begin(&plotter, plan);
    }
    return plotter;
}
