/* step_rules.c - checks that prepare steps come before the gates, and that announce steps end with the lease.
 */
#include <string.h>

#include "tests/sim/judge.h"

#define KILL_TIME SIM_MS /* for the guard's news to reach holdfast-hookd */

void step_rules_news(struct machine *machine, const struct guard_frame *frame)
{
    struct machine_steps *steps;

    if (frame->type != GUARD_STEPS || frame->steps.phase != STEP_PHASE_PREPARING)
        return;
    steps = &machine->steps[vip_agent_index(machine->cluster, frame->steps.id)];
    if (steps->ticket == frame->steps.ticket)
        return;
    steps->ticket = frame->steps.ticket;
    steps->prepared_token = frame->steps.token;
    steps->requested_at = machine_now(machine);
    steps->prepared = false;
}

void step_rules_prepared(struct machine *machine, unsigned vip, bool succeeded)
{
    struct machine_steps *steps = &machine->steps[vip];

    if (steps->began_at >= steps->requested_at && steps->token == steps->prepared_token)
        steps->prepared = succeeded || !machine->cluster->steps[vip].config.releases;
}

static uint64_t step_rules_token(const struct machine *machine, unsigned vip)
{
    return sim_guard_has_servers(machine) ? promises_token(machine, machine->cluster->vip_locks[vip]) : 0;
}

static bool step_rules_is_prepared(const struct machine *machine, unsigned vip)
{
    const struct vip_steps *config = &machine->cluster->steps[vip].config;
    const struct machine_steps *steps = &machine->steps[vip];

    if (config->prepare_ms == 0 || sim_guard_vip(machine, machine->cluster->options.vips[vip]) == NULL)
        return true;
    if (steps->requested_at == 0 || steps->prepared_token != step_rules_token(machine, vip))
        return false;
    return steps->prepared ||
           (!config->releases && machine_now(machine) - steps->requested_at >= config->prepare_ms * SIM_MS);
}

/* A VIP that joins a serving group waits only for its own step. */
static void step_rules_check_opening(struct machine *machine, unsigned vip)
{
    struct cluster *cluster = machine->cluster;
    bool group_served = false;

    for (unsigned other = 0; other < SIM_VIPS; other++)
        if (strcmp(cluster->vip_locks[other], cluster->vip_locks[vip]) == 0)
            group_served = group_served || machine->steps[other].was_open;
    for (unsigned other = 0; other < SIM_VIPS; other++)
        if (strcmp(cluster->vip_locks[other], cluster->vip_locks[vip]) == 0 &&
            (other == vip || !group_served) && !step_rules_is_prepared(machine, other))
            judge_fail(cluster, "prepare before open", "%s opens the gate of %s before it has prepared %s",
                       machine->name, cluster->options.vips[vip], cluster->options.vips[other]);
}

void step_rules_gates(struct machine *machine)
{
    int64_t now = machine_now(machine);

    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        machine->steps[vip].was_open = machine->steps[vip].open_until > now;
    for (unsigned vip = 0; vip < SIM_VIPS; vip++) {
        struct machine_steps *steps = &machine->steps[vip];
        bool open = machine->gates[vip].until > now;

        if (open && !steps->was_open)
            step_rules_check_opening(machine, vip);
        if (open) /* a restarted guard has a new token for the same ownership */
            steps->prepared_token = step_rules_token(machine, vip);
        if (open || steps->was_open)
            steps->open_until = open ? machine->gates[vip].until : now;
    }
}

/* Without a lease, holdfast-hookd learns only after some seconds that a guard hangs. */
void step_rules_call(struct machine *machine, unsigned vip)
{
    const struct machine_steps *steps = &machine->steps[vip];

    if (steps->token != 0 && !steps->unsupervised && machine->cluster->events->now > machine->stuck_until &&
        machine_now(machine) > steps->open_until + KILL_TIME)
        judge_fail(machine->cluster, "only the owner announces",
                   "the announce step of %s calls the provider on %s, whose gate is shut",
                   machine->cluster->options.vips[vip], machine->name);
}
