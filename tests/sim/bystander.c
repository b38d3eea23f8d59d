/* bystander.c - faults of an idle node do not disturb the node that serves.
 *
 *     bystander [RUNS [FIRST-SEED]]
 *
 * A single run prints the logs. */
#include <inttypes.h>

#include "tests/sim/one_resource.h"
#include "tests/sim/run.h"

enum { DEFAULT_RUNS = 100, FAULTS_MAX = 3, LOOK_MS = 1000, AFTERMATH_MS = 40000 };

/* A failed link between two nodes is a fault of both; see node_lease.c. */
static const enum fault_kind kinds[] = {
    FAULT_ISOLATE,     FAULT_COROSYNC,    FAULT_STOP_COROSYNC, FAULT_POWER,       FAULT_KILL_DAEMON,
    FAULT_STOP_DAEMON, FAULT_KILL_GUARD,  FAULT_STOP_GUARD,    FAULT_KILL_RUNNER, FAULT_STOP_RUNNER,
    FAULT_KILL_SERVER, FAULT_STOP_SERVER, FAULT_FULL_DISK,     FAULT_LEAVE,       FAULT_STANDBY,
    FAULT_MAINTENANCE, FAULT_REFRESH,
};

static int64_t draw_ms(uint64_t *chance)
{
    static const uint64_t limits[] = {1000, 10000, 40000};

    return 1 + (int64_t)sim_random(chance, limits[sim_random(chance, HF_ARRAY_LENGTH(limits))]);
}

/* Returns when the last fault ends. */
static int64_t draw_faults(struct plan *plan, uint64_t *chance, int64_t at, unsigned owner)
{
    int64_t end = at;

    plan->count = 1 + sim_random(chance, FAULTS_MAX);
    for (struct fault *fault = plan->faults; fault < plan->faults + plan->count; fault++) {
        at += 1 + draw_ms(chance) / 2;
        *fault = (struct fault){.at = at, .on = (owner == N1 ? N2 : N1) + 1, .other = owner + 1};
        fault->kind = kinds[sim_random(chance, HF_ARRAY_LENGTH(kinds))];
        fault->lasts = draw_ms(chance);
        end = at + fault->lasts > end ? at + fault->lasts : end;
    }
    return end;
}

/* The owner's daemon restarts shortly after the first fault. */
static void add_restart(struct plan *plan, uint64_t *chance, unsigned owner)
{
    int64_t at = plan->faults[0].at + 1 + (int64_t)sim_random(chance, (uint64_t)3 * TOKEN_MS);

    plan->faults[plan->count++] = (struct fault){
        .kind = FAULT_KILL_DAEMON, .at = at, .lasts = 200, .on = owner + 1, .other = owner + 1};
}

static bool stays_on(struct cluster *cluster, const struct plan *plan, unsigned owner, int64_t end)
{
    for (int64_t now; (now = world_now(cluster_world(cluster))) < end;) {
        int64_t ms = faults_next(plan, now) - now;

        cluster_elapse(cluster, ms < LOOK_MS ? ms : LOOK_MS);
        faults_apply(cluster, plan);
        if (cluster_where(cluster, "r") != (int)owner)
            return false;
    }
    return true;
}

/* As `configure service' does it. */
static void put_behind_vip(struct report *report, struct cluster *cluster, unsigned owner, bool is_gated)
{
    HF_CLEANUP(hf_freep)
    char *change = hf_asprintf(
        "<change>" STORY_VIP "<create into='constraints'>"
        "<rsc_location id='vip-on' rsc='vip-clone' role='Promoted' node='n%u' score='100'/></create>"
        "<create into='constraints'>"
        "<rsc_colocation id='with' rsc='r' with-rsc='vip-clone' with-rsc-role='Promoted' "
        "score='INFINITY'/></create>"
        "<create into='constraints'>"
        "<rsc_order id='after' first='vip-clone' first-action='promote' then='r' "
        "then-action='start'/></create>"
        "%s</change>",
        owner + 1, is_gated ? META("requires", "lease") META("gated", "true") : "");

    expect_done(report, cluster, N1, change);
    cluster_elapse(cluster, AFTERMATH_MS / 4);
}

static void run(uint64_t seed, struct report *totals)
{
    static const char *const vips[] = {"vip", NULL};
    uint64_t chance = seed;
    struct report report = {.story = "bystander", .print = totals->print};
    struct cluster_options options = {
        .nodes = 2, .seed = seed, .configuration = STORY_BEGIN("false") R("20s") "</change>"};
    unsigned owner = sim_random(&chance, 2) == 0 ? N1 : N2;
    struct plan plan = {0};
    struct cluster *cluster;
    int64_t end;

    plan.nodes = options.nodes += (unsigned)(sim_random(&chance, 4) == 0);
    options.lease_ms = sim_random(&chance, 2) == 0 ? 300 : 2000;
    options.watchdog_ms = sim_random(&chance, 2) == 0 ? 0 : WATCHDOG_MS;
    options.vips = seed % 4 == 2 ? vips : NULL;
    cluster = one_resource_cluster(&report, options);
    one_resource_place(&report, cluster, owner);
    if (options.vips != NULL)
        put_behind_vip(&report, cluster, owner, seed % 8 == 2);
    cluster_slow(cluster, owner, "r", "start", (int64_t)2 * LOOK_MS); /* so that a restart shows */
    end = draw_faults(&plan, &chance, world_now(cluster_world(cluster)), owner);
    if (plan.count == 1 && seed % 5 >= 3)
        add_restart(&plan, &chance, owner);
    expect(&report, stays_on(cluster, &plan, owner, end + AFTERMATH_MS), "r keeps running");
    expect(&report, *cluster_wrong(cluster) == '\0', cluster_wrong(cluster));
    if (report.bad)
        printf("FAIL seed %" PRIu64 ", %u nodes, at %" PRId64 " ms\n", seed, options.nodes,
               world_now(cluster_world(cluster)));
    for (size_t i = 0; report.bad && i < plan.count; i++)
        plan_print_fault(&plan, &plan.faults[i], stdout);
    cluster_free(cluster);
    totals->passed += !report.bad;
    totals->failed += report.bad;
}

int main(int argc, char **argv)
{
    static const uint64_t found[] = {
        309,  2172, /* a rebooted node coordinates before any member has the lock */
        2211,       /* the owner gets the lock while corosync is silent */
        5155, 5605, /* a hung holder continues after its expulsion */
        419,        /* the owner's daemon restarts while the holder has none */
        0,
    };

    return story_main_seeded(run, DEFAULT_RUNS, found, argc, argv);
}
