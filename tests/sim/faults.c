/* faults.c - applies a plan's faults to a cluster.
 *
 * The state is computed from all active faults, so faults may overlap and any one can be removed.  Anything
 * that no fault keeps down is restarted, as a BIOS or systemd would do. */
#include <inttypes.h>
#include <string.h>

#include "tests/locksim/copydisk.h"
#include "tests/sim/judge.h"
#include "tests/sim/run.h"

#define BOOT_TIME (3000 * SIM_MS) /* at least, after a fence device or a watchdog has reset the machine */

/* For each kind of fault on one machine: 0 if it is inactive, otherwise its size, or 1 if it has no size. */
typedef int64_t fault_sizes[FAULTS];

int64_t faults_next(const struct plan *plan, int64_t now)
{
    int64_t next = INT64_MAX;

    for (const struct fault *fault = plan->faults; fault < plan->faults + plan->count; fault++) {
        int64_t at = fault->at > now ? fault->at : fault->at + fault->lasts;

        next = at > now && at < next ? at : next;
    }
    return next;
}

/* --- one-time faults --- */

/* The lock protocol tolerates only one lost disk at a time. */
static void faults_lose_disk(struct machine *machine)
{
    for (unsigned i = 0; i < machine->cluster->n_servers; i++)
        if (!copydisk_knows((int)i) || machine->cluster->machines[i].records.length == 0)
            return;
    sim_server_lose_disk(machine);
}

static void faults_strike(struct cluster *cluster, const struct plan *plan, const struct fault *fault,
                          bool begins)
{
    struct machine *machine = &cluster->machines[fault->on - 1];

    operator_act(cluster, plan, fault, begins);
    if (!begins)
        return;
    if (fault->kind == FAULT_WRITE)
        ledger_write(machine);
    else if (fault->kind == FAULT_LOST_DISK)
        faults_lose_disk(machine);
    else if (fault->kind == FAULT_LEAVE)
        daemon_sigterm(machine);
    else if (fault->kind == FAULT_CRASH)
        for (const struct service *service = machine->services; service != NULL; service = service->next)
            cluster_break(cluster, machine->number, service->id);
    else if (fault->kind == FAULT_SICKEN)
        for (struct service *service = machine->services; service != NULL; service = service->next)
            service->sick |= service->state != SERVICE_STOPPED;
}

/* --- lasting faults --- */

static void faults_cut_cables(struct cluster *cluster, const struct fault *fault)
{
    cluster->cables[fault->on - 1][fault->other - 1].cut |=
        fault->kind == FAULT_CUT || fault->kind == FAULT_MUTE;
    cluster->cables[fault->other - 1][fault->on - 1].cut |= fault->kind == FAULT_CUT;
    for (unsigned from = 0; fault->kind == FAULT_SPLIT && from < cluster->n_machines; from++)
        for (unsigned to = 0; to < cluster->n_machines; to++)
            cluster->cables[from][to].cut |=
                world_has((world_set)fault->size, from) != world_has((world_set)fault->size, to);
}

/* Corosync treats a one-way link as dead. */
static void faults_lay_cables(struct cluster *cluster, fault_sizes *has)
{
    world_set cut[SIM_MACHINES] = {0};

    for (unsigned from = 0; from < cluster->n_machines; from++)
        for (unsigned to = 0; to < cluster->n_machines; to++) {
            struct cable *cable = &cluster->cables[from][to];
            int64_t garble = has[from][FAULT_GARBLE] + has[to][FAULT_GARBLE];

            cable->cut = from != to && (cable->cut || has[from][FAULT_ISOLATE] || has[to][FAULT_ISOLATE]);
            cable->garbles = from != to && garble > 0;
            cable->lag_ms = from == to ? 0 : has[from][FAULT_LAG_OUT] + has[to][FAULT_LAG_IN] + garble;
            if (cable->cut || has[from][FAULT_RING]) {
                cut[from] |= 1U << to;
                cut[to] |= 1U << from;
            }
        }
    world_cables(cluster->world, cut);
}

static void faults_ail(struct machine *machine, const int64_t *has)
{
    struct cluster *cluster = machine->cluster;

    if (machine->number < cluster->options.nodes) {
        if (machine->ailments.server_disk_full != (has[FAULT_FULL_DISK] != 0))
            world_disk_full(cluster->world, machine->number, has[FAULT_FULL_DISK] != 0);
        world_disk_slow(cluster->world, machine->number, has[FAULT_SLOW_DISK]);
        cluster_link(cluster, machine->number, !has[FAULT_LINK]);
        cluster_carrier(cluster, machine->number, !has[FAULT_CARRIER]);
    }
    machine->ailments = (struct ailments){
        .server_disk_ms = has[FAULT_SLOW_DISK],
        .server_disk_full = has[FAULT_FULL_DISK] != 0,
        .gates_stuck = has[FAULT_STUCK_GATES] != 0,
        .leaks = has[FAULT_LEAK] != 0,
        .start_percent = (unsigned)has[FAULT_BAD_STARTS],
        .stop_percent = (unsigned)has[FAULT_BAD_STOPS],
        .lie_percent = (unsigned)has[FAULT_LIES],
        .agent_ms = has[FAULT_SLOW_AGENTS],
        .steps = {.hookd_dead = has[FAULT_KILL_HOOKD] != 0,
                  .api_down = has[FAULT_API_DOWN] != 0,
                  .prepare_percent = (unsigned)has[FAULT_BAD_PREPARES],
                  .step_ms = has[FAULT_SLOW_STEPS],
                  .api_ms = has[FAULT_API_LAG]},
    };
    for (enum agent_work work = WORK_START; work < WORK_OTHER; work++)
        machine->ailments.slow_percent[work] = has[FAULT_SLOW_STARTS + work];
    machine->lacks_watchdog = has[FAULT_NO_WATCHDOG] || cluster->options.no_watchdog == machine->number + 1;
    if (machine->clock.ppm != has[FAULT_DRIFT])
        machine_drift(machine, has[FAULT_DRIFT]);
    machine->clock.wall_step = has[FAULT_SET_CLOCK];
    cluster->fencing_broken |= has[FAULT_BAD_FENCE] != 0;
}

static void faults_power(struct machine *machine, bool off)
{
    if (off) {
        machine_halt(machine);
        machine->halted_at = machine->confirmed_at;
    } else if (!machine->kernel.runs && machine->cluster->events->now >= machine->halted_at + BOOT_TIME) {
        cluster_power_on(machine->cluster, machine->number);
    }
}

static void faults_run_programs(struct machine *machine, const int64_t *has)
{
    struct world *world = machine->cluster->world;

    (has[FAULT_KILL_SERVER] ? sim_server_kill : sim_server_start)(machine);
    process_stop(&machine->server_process, has[FAULT_STOP_SERVER] != 0);
    if (machine->number >= machine->cluster->options.nodes)
        return;
    (has[FAULT_KILL_GUARD] ? sim_guard_kill : sim_guard_start)(machine);
    process_stop(&machine->guard_process, has[FAULT_STOP_GUARD] != 0);
    (has[FAULT_KILL_HOOKD] ? sim_hookd_kill : sim_hookd_start)(machine);
    process_stop(&machine->hookd_process, has[FAULT_STOP_HOOKD] != 0);
    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        machine->steps[vip].unsupervised |= has[FAULT_STOP_HOOKD] != 0;
    (has[FAULT_KILL_RUNNER] ? sim_runner_kill : sim_runner_start)(machine);
    process_stop(&machine->runner_process, has[FAULT_STOP_RUNNER] != 0);
    world_corosync(world, machine->number, !has[FAULT_COROSYNC]);
    world_hang_corosync(world, machine->number, has[FAULT_STOP_COROSYNC] != 0);
    if (has[FAULT_KILL_DAEMON]) {
        world_exit(world, machine->number);
        alarm_set(&machine->restart, SIM_NEVER);
    } else if (!has[FAULT_LEAVE]) {
        world_start(world, machine->number);
    }
    process_stop(world_place(world, machine->number), has[FAULT_STOP_DAEMON] != 0);
}

void faults_apply(struct cluster *cluster, const struct plan *plan)
{
    int64_t now = world_now(cluster->world);
    fault_sizes has[SIM_MACHINES] = {{0}};

    excuses_look(cluster);
    memset(cluster->cables, 0, sizeof(cluster->cables));
    cluster->fencing_broken = cluster->is_split = false;
    for (const struct fault *fault = plan->faults; fault < plan->faults + plan->count; fault++)
        cluster->is_split |= (fault->kind <= FAULT_STOP_COROSYNC || fault->kind == FAULT_SPLIT) &&
                             now >= fault->at && now <= fault->at + fault->lasts;
    for (const struct fault *fault = plan->faults; fault < plan->faults + plan->count; fault++) {
        if (now == fault->at && cluster->options.print)
            plan_print_fault(plan, fault, stdout);
        if (now == fault->at || now == fault->at + fault->lasts)
            faults_strike(cluster, plan, fault, now == fault->at);
        if (!fault_is_active(fault, now))
            continue;
        has[fault->on - 1][fault->kind] = fault->size != 0 ? fault->size : 1;
        faults_cut_cables(cluster, fault);
    }
    faults_lay_cables(cluster, has);
    for (struct machine *machine = cluster->machines; machine < cluster->machines + cluster->n_machines;
         machine++) {
        faults_ail(machine, has[machine->number]);
        faults_power(machine, has[machine->number][FAULT_POWER] != 0);
        if (machine->kernel.runs)
            faults_run_programs(machine, has[machine->number]);
    }
    excuses_look(cluster);
}
