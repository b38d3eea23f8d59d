/* vip_agent.c - ocf:holdfast:VIP with holdfast-vip: an operation becomes an order to the guard, its answer
 * the exit code.  The agent's promotion score is left to a constraint. */
#include <string.h>

#include "proto/guard/vip_options.h"
#include "tests/sim/machine.h"

enum { AGENT_SPARE_MS = 2000 }; /* part of the timeout that is reserved for reporting the reason */

struct answer {
    uint64_t run;
    bool done;
};

int vip_agent_index(const struct cluster *cluster, const char *id)
{
    for (int i = 0; cluster->options.vips != NULL && cluster->options.vips[i] != NULL; i++)
        if (strcmp(cluster->options.vips[i], id) == 0)
            return i;
    return -1;
}

static void vip_agent_end(void *context, const void *bytes, size_t length)
{
    const struct answer *answer = bytes;

    agent_exit(context, answer->run, answer->done ? RUNNER_OCF_OK : RUNNER_OCF_ERROR);
}

void vip_agent_answered(struct machine *machine, uint64_t run, bool done)
{
    for (size_t i = 0; i < SIM_VIPS; i++)
        if (machine->asking[i] == run)
            machine->asking[i] = 0;
    process_post(&machine->runner_process, machine_random(machine, 5 * SIM_MS), vip_agent_end, machine,
                 &(struct answer){run, done}, sizeof(struct answer));
}

void vip_agents_hang_up(struct machine *machine)
{
    for (size_t i = 0; i < SIM_VIPS; i++)
        if (machine->asking[i] != 0)
            vip_agent_answered(machine, machine->asking[i], false);
}

static void vip_agent_configure(struct cluster *cluster, const struct operation *operation,
                                struct vip_config *vip)
{
    int index = vip_agent_index(cluster, operation->resource);
    HF_CLEANUP(hf_freep) char *ip = hf_asprintf("ip=192.0.2.%d/24", SIM_FIRST_VIP + index);
    HF_CLEANUP(hf_freep) char *group = hf_asprintf("sync_group=%s", agent_param(operation, "sync_group"));
    HF_CLEANUP(hf_freep) char *interval = hf_asprintf("advert_int=%s", agent_param(operation, "advert_int"));
    const char *interface = agent_param(operation, "nic"),
               *tracked = agent_param(operation, "track_interface");
    HF_CLEANUP(hf_freep) char *nic = hf_asprintf("nic=%s", *interface == '\0' ? "eth0" : interface);
    HF_CLEANUP(hf_freep) char *track = hf_asprintf("track_interface=%s", tracked);
    HF_CLEANUP(hf_freep)
    char *prepare = hf_asprintf("prepare_step=%s", agent_param(operation, "prepare_step"));
    HF_CLEANUP(hf_freep)
    char *announce_step = hf_asprintf("announce_step=%s", agent_param(operation, "announce_step"));
    HF_CLEANUP(hf_freep) char *vrid = hf_asprintf("vrid=%s", agent_param(operation, "vrid"));
    char *words[] = {prepare, announce_step, ip, group, interval, nic, track, vrid};
    struct vip_options options;

    if (vip_options_parse(operation->resource, words, HF_ARRAY_LENGTH(words), &options) != NULL)
        abort();
    *vip = options.vip;
    cluster->steps[index].config = vip->steps;
    step_set_take(&cluster->steps[index].set, prepare);
    step_set_take(&cluster->steps[index].set, announce_step);
    guard_copy(cluster->vip_locks[index], sizeof(cluster->vip_locks[index]), vip->lock);
}

static void vip_agent_order(struct machine *machine, uint64_t run, const struct operation *operation)
{
    const char *successor = agent_param(operation, "CRM_meta_notify_promote_uname");
    struct guard_frame order = {.serial = 1, .vip_order = {.wait_ms = 0}};

    guard_copy(order.vip_order.id, sizeof(order.vip_order.id), operation->resource);
    if (strcmp(operation->task, "start") == 0) {
        order.type = GUARD_VIP_START;
        vip_agent_configure(machine->cluster, operation, &order.vip);
        sim_hookd_start(machine);
    } else if (strcmp(operation->task, "promote") == 0) {
        order.type = GUARD_VIP_PROMOTE;
        order.vip_order.wait_ms = (operation->timeout_ms - AGENT_SPARE_MS) / 10 * 9;
    } else {
        order.type = strcmp(operation->task, "stop") == 0 ? GUARD_VIP_STOP : GUARD_VIP_DEMOTE;
        if (guard_name_ok(successor) && strcmp(successor, machine->name) != 0)
            guard_copy(order.vip_order.node, sizeof(order.vip_order.node), successor);
    }
    machine->asking[vip_agent_index(machine->cluster, operation->resource)] = run;
    sim_guard_order(machine, run, &order);
}

bool vip_agent_act(struct machine *machine, uint64_t run, const struct operation *operation)
{
    const struct vip_state *state;

    if (machine->guard == NULL || machine->guard_process.stopped)
        return false;
    state = sim_guard_vip(machine, operation->resource);
    if (strcmp(operation->task, "monitor") != 0)
        vip_agent_order(machine, run, operation);
    else if (state == NULL)
        agent_exit(machine, run, RUNNER_OCF_NOT_RUNNING);
    else
        agent_exit(machine, run, state->state == VRRP_MASTER ? RUNNER_OCF_RUNNING_PROMOTED : RUNNER_OCF_OK);
    return true;
}
