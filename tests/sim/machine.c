/* machine.c - a machine's power, clock, watchdog and log. */
#include "tests/sim/judge.h"

#include <stdio.h>

enum { WALL = 1700000000, MILLION = 1000000 };

int64_t machine_now(const struct machine *machine)
{
    int64_t passed = machine->cluster->events->now - machine->clock.since;

    return machine->clock.base + passed + passed * machine->clock.ppm / MILLION;
}

int64_t machine_when(const struct machine *machine, int64_t local)
{
    const int64_t day = SIM_MS * 1000 * 86400;
    int64_t left = local - machine_now(machine), now = machine->cluster->events->now;

    if (left > day)
        return SIM_NEVER;
    return left <= 0 ? now : now + left - left * machine->clock.ppm / (MILLION + machine->clock.ppm) + 2;
}

int64_t machine_wall(const struct machine *machine)
{
    return WALL + machine->clock.wall_step + world_now(machine->cluster->world) / 1000;
}

void machine_drift(struct machine *machine, int64_t ppm)
{
    machine->clock.base = machine_now(machine);
    machine->clock.since = machine->cluster->events->now;
    machine->clock.ppm = ppm;
}

int64_t machine_random(const struct machine *machine, int64_t limit)
{
    return (int64_t)world_random(machine->cluster->world, (uint64_t)limit);
}

bool machine_chance(const struct machine *machine, unsigned percent)
{
    return percent > 0 && world_chance(machine->cluster->world, percent);
}

void machine_log(const struct machine *machine, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    if (!machine->cluster->options.print)
        return;
    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    printf("%9.1f %s: %s\n", (double)machine->cluster->events->now / SIM_MS, machine->name, text);
}

static void machine_reset(void *context)
{
    struct machine *machine = context;

    machine_log(machine, "reset by its watchdog");
    machine->cluster->resets++;
    machine_halt(machine);
}

static void machine_restart_daemon(void *context)
{
    struct machine *machine = context;

    sim_runner_start(machine);
    world_start(machine->cluster->world, machine->number);
}

void machine_boot(struct machine *machine)
{
    if (machine->kernel.runs)
        return;
    machine_log(machine, "power on");
    process_begin(&machine->kernel, machine->cluster->events);
    alarm_init(&machine->watchdog, &machine->kernel, machine_reset, machine);
    lease_judge_boot(machine);
    alarm_init(&machine->restart, &machine->kernel, machine_restart_daemon, machine);
    machine->boot = 1 + (uint64_t)machine_random(machine, INT64_MAX);
    machine->clock.since = machine->cluster->events->now;
    machine->clock.base = (2000 + machine_random(machine, 20000)) * SIM_MS;
}

/* The kernel stops first, so that peers are not notified of closed connections. */
void machine_halt(struct machine *machine)
{
    if (!machine->kernel.runs)
        return;
    machine_log(machine, "power off");
    process_end(&machine->kernel);
    machine->halted_at = machine->cluster->events->now;
    if (machine->number < machine->cluster->options.nodes)
        world_kill(machine->cluster->world, machine->number);
    sim_runner_kill(machine);
    sim_hookd_kill(machine);
    sim_guard_kill(machine);
    sim_server_kill(machine);
    services_free(machine->former_services);
    machine->former_services = HF_STEAL(machine->services);
    free(HF_STEAL(machine->attributes));
    hf_buf_free(&machine->guard_orders);
    machine->node_lease = (struct node_lease){0};
    for (unsigned i = 0; i < SIM_VIPS; i++) {
        machine->gates[i].until = 0;
        machine->gates[i].assigned = false;
        machine->steps[i] = (struct machine_steps){0};
    }
    machine->restart.at = SIM_NEVER;
}

void machine_free(struct machine *machine)
{
    machine_halt(machine);
    services_free(machine->former_services);
    for (size_t i = 0; i < machine->n_kept; i++) {
        free((char *)machine->kept[i].resource);
        free((void *)machine->kept[i].bytes);
    }
    free(machine->kept);
    hf_buf_free(&machine->given_up);
    hf_buf_free(&machine->records);
    free(machine->copy_keys);
    free(machine->arranged);
}
