/* hookd.c - simulates holdfast-hookd around the real step runner, the processes of steps, and the provider.
 *
 * A step's process belongs to the kernel, so it runs on while its daemon hangs or is dead.  A call that has
 * been sent takes effect even if its machine is switched off. */
#include <string.h>

#include "tests/sim/judge.h"

#define RECONNECT (50 * SIM_MS)
#define USUAL_STEP (20 * SIM_MS)

struct sim_hookd {
    struct step_runner *runner;
    struct alarm wake, reconnect;
    bool connected;
    int64_t last_result_at; /* results arrive in order */
};

struct step_event {
    unsigned vip;
    uint64_t run;
    bool succeeded;
};

/* --- the provider --- */

static void provider_apply(void *context, const void *bytes, size_t length)
{
    const struct machine *machine = context;
    const struct step_event *call = bytes;

    machine_log(machine, "the provider routes %s here", machine->cluster->options.vips[call->vip]);
    machine->cluster->steps[call->vip].route = machine->number + 1;
    machine->cluster->steps[call->vip].calls--;
}

const char *sim_provider_misrouted(const struct cluster *cluster)
{
    for (unsigned vip = 0; vip < SIM_VIPS; vip++) {
        const struct cluster_steps *steps = &cluster->steps[vip];

        if (steps->config.announce_ms > 0 &&
            (steps->calls > 0 || (int)steps->route - 1 != cluster_where(cluster, cluster->options.vips[vip])))
            return cluster->options.vips[vip];
    }
    return NULL;
}

/* --- processes --- */

static void hookd_wake_soon(struct machine *machine)
{
    alarm_set(&machine->hookd->wake, machine->cluster->events->now + SIM_LOCAL_DELAY);
}

static void hookd_reap(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    const struct step_event *end = bytes;

    step_runner_ended(machine->hookd->runner, HF_STEAL(machine->steps[end->vip].job),
                      end->succeeded ? NULL : "the simulated step failed", machine_now(machine));
    hookd_wake_soon(machine);
}

static void step_exit(struct machine *machine, unsigned vip, bool succeeded)
{
    machine->steps[vip].run = 0;
    if (machine->steps[vip].job != NULL)
        process_post(&machine->hookd_process, SIM_LOCAL_DELAY, hookd_reap, machine,
                     &(struct step_event){.vip = vip, .succeeded = succeeded}, sizeof(struct step_event));
}

static void step_answered(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    const struct step_event *event = bytes;

    if (machine->steps[event->vip].run == event->run)
        step_exit(machine, event->vip, true);
}

static void step_act(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    const struct step_event *event = bytes;
    const struct step_ailments *ailments = &machine->ailments.steps;
    const struct machine_steps *steps = &machine->steps[event->vip];
    struct cluster_steps *provider = &machine->cluster->steps[event->vip];
    int64_t delay = machine_random(machine, USUAL_STEP + ailments->api_ms * SIM_MS);

    if (steps->run != event->run)
        return;
    if (steps->kind == STEP_PREPARE) {
        bool succeeded = !machine_chance(machine, ailments->prepare_percent);

        step_rules_prepared(machine, event->vip, succeeded);
        step_exit(machine, event->vip, succeeded);
        return;
    }
    step_rules_call(machine, event->vip);
    if (ailments->api_down || steps->monitors) {
        step_exit(machine, event->vip, !ailments->api_down && provider->route == machine->number + 1);
        return;
    }
    provider->calls++;
    process_post(&machine->cluster->provider, delay, provider_apply, machine, event, length);
    process_post(&machine->kernel, delay + SIM_MS, step_answered, machine, event, length);
}

static void step_begin(struct machine *machine, struct step_job *job)
{
    const struct step_event event = {.vip = (unsigned)vip_agent_index(machine->cluster, job->id),
                                     .run = ++machine->cluster->step_runs};
    struct machine_steps *steps = &machine->steps[event.vip];

    if (!job->monitors)
        machine_log(machine, "hookd: %s step of %s", step_kind_name(job->kind), job->id);
    steps->run = event.run;
    steps->job = job;
    steps->kind = job->kind;
    steps->monitors = job->monitors;
    steps->token = job->token;
    steps->began_at = machine_now(machine);
    steps->unsupervised = false;
    process_post(&machine->kernel,
                 machine_random(machine, USUAL_STEP + machine->ailments.steps.step_ms * SIM_MS), step_act,
                 machine, &event, sizeof(event));
}

/* --- the daemon --- */

static void hookd_report(struct machine *machine, const struct guard_step_result *result)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    struct sim_hookd *hookd = machine->hookd;
    int64_t now = machine->cluster->events->now;
    int64_t at = now + SIM_LOCAL_DELAY + machine_random(machine, machine->ailments.steps.step_ms * SIM_MS);

    if (guard_encode(&(struct guard_frame){.type = GUARD_STEP_RESULT, .step_result = *result}, &bytes) !=
        NULL)
        abort();
    hookd->last_result_at = at > hookd->last_result_at ? at : hookd->last_result_at;
    process_post(&machine->guard_process, hookd->last_result_at - now, sim_guard_read_hookd, machine,
                 bytes.data, bytes.length);
}

static void hookd_run(void *context)
{
    struct machine *machine = context;
    struct sim_hookd *hookd = machine->hookd;
    int64_t now = machine_now(machine);

    for (struct step_effect effect; step_runner_next(hookd->runner, now, &effect);) {
        if (effect.action == STEP_DO_START) {
            step_begin(machine, effect.job);
        } else if (effect.action == STEP_DO_REPORT) {
            hookd_report(machine, &effect.result);
        } else {
            unsigned vip = (unsigned)vip_agent_index(machine->cluster, effect.job->id);

            machine_log(machine, "hookd: kills the step of %s", effect.job->id);
            if (machine->steps[vip].run != 0)
                step_exit(machine, vip, false);
        }
    }
    alarm_set(&hookd->wake, machine_when(machine, step_runner_deadline(hookd->runner, now)));
}

/* As in the real daemon, all frames that have arrived are read before the next effect. */
static void hookd_read(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    struct sim_hookd *hookd = machine->hookd;
    struct guard_frame frame;

    if (length == 0) {
        step_runner_lose_guard(hookd->runner);
        alarm_set(&hookd->reconnect, machine->cluster->events->now + RECONNECT);
    } else if (guard_decode(bytes, length, &frame) == NULL) {
        step_runner_hear(hookd->runner, &frame, machine_now(machine));
    } else {
        abort();
    }
    hookd_wake_soon(machine);
}

void sim_hookd_tell(struct machine *machine, const struct guard_frame *frame)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (machine->hookd == NULL || !machine->hookd->connected)
        return;
    if (frame != NULL && guard_encode(frame, &bytes) != NULL)
        abort();
    /* The next guard cannot write to this connection, even if a hung daemon has not seen its end yet. */
    machine->hookd->connected = frame != NULL;
    process_post(&machine->hookd_process, SIM_LOCAL_DELAY, hookd_read, machine, bytes.data, bytes.length);
}

static void hookd_connect(void *context)
{
    struct machine *machine = context;

    if (machine->guard == NULL) {
        alarm_set(&machine->hookd->reconnect, machine->cluster->events->now + RECONNECT);
    } else if (!machine->hookd->connected) {
        machine->hookd->connected = true;
        process_post(&machine->guard_process, SIM_LOCAL_DELAY, sim_guard_read_hookd, machine, NULL, 0);
    }
}

static void hookd_read_steps(void *context, const char *id, struct step_set *set)
{
    const struct cluster *cluster = context;
    const struct step_set *configured = &cluster->steps[vip_agent_index(cluster, id)].set;

    for (enum step_kind kind = 0; kind < STEP_KINDS; kind++)
        set->values[kind] = hf_strdup(configured->values[kind]);
}

void sim_hookd_start(struct machine *machine)
{
    struct cluster *cluster = machine->cluster;
    bool needed = false;

    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        needed = needed || step_set_has_any(&cluster->steps[vip].set);
    if (!needed || machine->hookd != NULL || machine->ailments.steps.hookd_dead)
        return;
    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        machine->steps[vip].run = 0; /* it kills what its predecessor left */
    machine->hookd = hf_calloc(1, sizeof(*machine->hookd));
    machine->hookd->runner = step_runner_new(hookd_read_steps, cluster);
    process_begin(&machine->hookd_process, cluster->events);
    alarm_init(&machine->hookd->wake, &machine->hookd_process, hookd_run, machine);
    alarm_init(&machine->hookd->reconnect, &machine->hookd_process, hookd_connect, machine);
    hookd_connect(machine);
}

void sim_hookd_kill(struct machine *machine)
{
    if (machine->hookd == NULL)
        return;
    for (unsigned vip = 0; vip < SIM_VIPS; vip++) {
        machine->steps[vip].job = NULL;
        machine->steps[vip].unsupervised = true;
    }
    process_end(&machine->hookd_process);
    step_runner_free(machine->hookd->runner);
    free(HF_STEAL(machine->hookd));
}
