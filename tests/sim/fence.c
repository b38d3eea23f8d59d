/* fence.c - simulates a fence agent and its power switch.  The machine goes off after a delay, and the agent
 * reports that after a further delay. */
#include <string.h>

#include "tests/sim/machine.h"

#define FENCE_ACTS (40 * SIM_MS)
#define FENCE_TELLS_LATE (800 * SIM_MS)

static const char fence_metadata[] =
    "<resource-agent name='fence_sim'><parameters><parameter name='port'/></parameters><actions>"
    "<action name='off'/><action name='reboot'/><action name='on'/><action name='status'/>"
    "<action name='monitor'/><action name='list'/></actions></resource-agent>";

struct shot {
    struct node_fence_result result;
    unsigned life; /* the run of the daemon that awaits the result */
    int64_t ordered_ms;
    char input[1024];
};

static void fence_tell(void *context, const void *bytes, size_t length)
{
    daemon_step(context, &(struct node_event){.type = NODE_FENCED, .fenced = bytes});
}

static struct machine *fence_target(struct cluster *cluster, const char *input)
{
    static const char key[] = "nodename=n";
    const char *line = strstr(input, key);
    unsigned long number = line == NULL ? 0 : strtoul(line + strlen(key), NULL, 10);

    return number == 0 || number > cluster->options.nodes ? NULL : &cluster->machines[number - 1];
}

static bool shot_has(const struct shot *shot, const char *text)
{
    return text != NULL && strstr(shot->input, text) != NULL;
}

static bool shot_fences(const struct shot *shot)
{
    return shot_has(shot, "action=off") || shot_has(shot, "action=reboot");
}

static void fence_switch(struct machine *target, const struct shot *shot)
{
    free(target->cluster->last_shot);
    target->cluster->last_shot = hf_strdup(shot->input);
    target->cluster->last_shot_at = shot->ordered_ms;
    if (!shot_fences(shot))
        return;
    target->shots++;
    machine_halt(target);
}

static void fence_act(void *context, const void *bytes, size_t length)
{
    const struct shot *shot = bytes;
    struct machine *machine = context, *target = fence_target(machine->cluster, shot->input);
    struct process *daemon = world_place(machine->cluster->world, machine->number);
    struct node_fence_result result = shot->result;
    const struct sim_switch *power = &machine->cluster->power;
    int64_t delay = 0;

    if (shot_has(shot, power->silent))
        return;
    if (shot_has(shot, "action=metadata")) {
        result.output = fence_metadata;
    } else if (machine->cluster->fencing_broken || world_has(power->cut_off, machine->number)) {
        result.exit_status = 1;
        result.reason = "no route to the switch";
    } else if (shot_has(shot, "action=list")) {
        result.output = "n1 n2 n3 n4 n5";
    } else if (shot_has(shot, "action=status")) {
        result.exit_status = shot_has(shot, "port=empty") ? 2 : 0;
    } else if (target != NULL) {
        fence_switch(target, shot);
        delay = power->tells_ms * SIM_MS +
                machine_random(machine, machine_chance(machine, 30) ? FENCE_TELLS_LATE : SIM_MS);
    }
    if (daemon->life == shot->life)
        process_post(daemon, delay, fence_tell, machine, &result, sizeof(result));
}

void sim_fence(struct machine *machine, const struct node_effect *effect)
{
    struct shot shot = {
        .result = {.run = effect->ticket, .requester = (uint32_t)effect->client, .output = "", .reason = ""},
        .life = world_place(machine->cluster->world, machine->number)->life,
        .ordered_ms = world_now(machine->cluster->world),
    };
    struct sim_switch *power = &machine->cluster->power;
    int64_t delay = SIM_MS + machine_random(machine, FENCE_ACTS);

    guard_copy(shot.input, sizeof(shot.input), effect->bytes);
    power->logins += shot_has(&shot, "action=monitor");
    if (shot_fences(&shot)) {
        power->orders++;
        delay += power->acts_ms * SIM_MS;
    }
    process_post(&machine->kernel, delay, fence_act, machine, &shot, sizeof(shot));
}

struct sim_switch *cluster_switch(struct cluster *cluster)
{
    return &cluster->power;
}
