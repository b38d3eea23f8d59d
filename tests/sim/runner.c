/* runner.c - holdfast-runner: the real queue, and simulated agents as its children.  They end with it. */
#include <string.h>

#include "daemon/runner/queue.h"
#include "tests/sim/machine.h"

struct child {
    uint64_t run;
    const struct operation *operation;
};

struct sim_runner {
    struct runner_queue *queue;
    struct alarm tick;
    bool greeted;
    uint64_t sent; /* the last result, on this connection */
    struct child *children;
    size_t n_children, capacity;
};

static void runner_say(struct machine *machine, const struct runner_frame *frame)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (runner_encode(frame, &bytes) != NULL)
        abort();
    system_write(machine, SIM_SOCKET_RUNNER, bytes.data, bytes.length);
}

static void runner_say_results(struct machine *machine)
{
    struct sim_runner *runner = machine->runner;
    const struct operation_result *result;

    while (runner->greeted && (result = runner_queue_outbox(runner->queue, runner->sent)) != NULL) {
        runner->sent = result->sequence;
        runner_say(machine, &(struct runner_frame){.type = RUNNER_RESULT, .result = *result});
    }
}

static void runner_say_history(void *context, const struct operation_result *entry)
{
    runner_say(context, &(struct runner_frame){.type = RUNNER_HISTORY, .result = *entry});
}

static void runner_signalled(void *context, const void *bytes, size_t length)
{
    agent_exit(context, *(const uint64_t *)bytes, RUNNER_OCF_ERROR);
}

static void runner_end(struct machine *machine, uint64_t run, struct operation_result end);

static void runner_refused(void *context, const void *bytes, size_t length)
{
    runner_end(context, *(const uint64_t *)bytes, runner_queue_refusal());
}

static void runner_step(struct machine *machine, struct runner_event event)
{
    struct sim_runner *runner = machine->runner;
    struct runner_update update;
    int64_t deadline;

    event.now = machine_now(machine) / SIM_MS;
    event.wall = machine_wall(machine);
    update = runner_queue_step(runner->queue, &event);
    for (size_t i = 0; i < update.count; i++) {
        const struct runner_todo *todo = &update.todo[i];
        const char *token;

        if (todo->type != RUNNER_START) {
            process_post(&machine->runner_process, SIM_MS, runner_signalled, machine, &todo->run,
                         sizeof(todo->run));
            continue;
        }
        hf_grow(&runner->children, &runner->capacity, runner->n_children + 1, sizeof(*runner->children));
        runner->children[runner->n_children++] = (struct child){todo->run, todo->call};
        token = operation_param(todo->call, NODE_LEASE_TOKEN_PARAM);
        if ((token == NULL || node_lease_admits(&machine->node_lease, token, machine_now(machine))) &&
            !runner_queue_is_overdue(todo->call, event.now))
            agent_begin(machine, todo->run, todo->call);
        else
            process_post(&machine->runner_process, 0, runner_refused, machine, &todo->run, sizeof(todo->run));
    }
    runner_say_results(machine);
    deadline = runner_queue_deadline(runner->queue);
    alarm_set(&runner->tick, deadline == INT64_MAX ? SIM_NEVER : machine_when(machine, deadline * SIM_MS));
}

static void runner_tick(void *context)
{
    runner_step(context, (struct runner_event){.type = RUNNER_TICK});
}

const struct operation *sim_runner_operation(const struct machine *machine, uint64_t run)
{
    for (size_t i = 0; machine->runner != NULL && i < machine->runner->n_children; i++)
        if (machine->runner->children[i].run == run)
            return machine->runner->children[i].operation;
    return NULL;
}

/* Only the agent `Reloadable' has meta-data.  A change of any of its parameters causes a reload. */
static const char *output_of(const struct operation *operation)
{
    if (operation == NULL || strcmp(operation->task, "meta-data") != 0 ||
        strcmp(operation->type, "Reloadable") != 0)
        return "";
    return "<resource-agent><actions><action name='reload-agent'/></actions></resource-agent>";
}

static void runner_end(struct machine *machine, uint64_t run, struct operation_result end)
{
    struct sim_runner *runner = machine->runner;

    for (size_t i = 0; i < runner->n_children; i++)
        if (runner->children[i].run == run)
            runner->children[i] = runner->children[--runner->n_children];
    runner_step(machine, (struct runner_event){.type = RUNNER_ENDED, .run = run, .end = end});
}

void sim_runner_exit(struct machine *machine, uint64_t run, int rc, const char *reason)
{
    const char *output = output_of(sim_runner_operation(machine, run));

    runner_end(
        machine, run,
        (struct operation_result){.rc = rc, .status = RUNNER_DONE, .reason = reason, .output = output});
}

void sim_runner_read(void *context, const void *bytes, size_t length)
{
    static const enum runner_event_type events[] = {[RUNNER_RUN] = RUNNER_ASKED,
                                                    [RUNNER_CANCEL] = RUNNER_UNASKED,
                                                    [RUNNER_FORGET] = RUNNER_FORGOTTEN,
                                                    [RUNNER_ACK] = RUNNER_ACKED,
                                                    [RUNNER_HURRY] = RUNNER_HURRIED};
    struct machine *machine = context;
    struct runner_frame frame;

    machine->runner->greeted = length > 0;
    if (length == 0)
        return;
    if (runner_decode(bytes, length, &frame) != NULL)
        abort();
    if (frame.type == RUNNER_HELLO) {
        machine->runner->sent = 0;
        runner_say(machine, &(struct runner_frame){.type = RUNNER_HELLO,
                                                   .instance = machine->runner_process.life + 1});
        runner_say_results(machine);
    } else if (frame.type == RUNNER_LIST) {
        runner_queue_history(machine->runner->queue, runner_say_history, machine);
        runner_say(machine, &(struct runner_frame){.type = RUNNER_END});
    } else {
        runner_step(machine, (struct runner_event){.type = events[frame.type],
                                                   .call = &frame.call,
                                                   .resource = frame.resource,
                                                   .sequence = frame.sequence});
    }
    runner_frame_clear(&frame);
}

void sim_runner_start(struct machine *machine)
{
    if (machine->runner != NULL)
        return;
    machine->runner = hf_calloc(1, sizeof(*machine->runner));
    machine->runner->queue = runner_queue_new();
    process_begin(&machine->runner_process, machine->cluster->events);
    alarm_init(&machine->runner->tick, &machine->runner_process, runner_tick, machine);
}

void sim_runner_kill(struct machine *machine)
{
    if (machine->runner == NULL)
        return;
    for (struct service *service = machine->services; service != NULL; service = service->next)
        if (service->claim > service->state)
            service->claim = service->state;
    process_end(&machine->runner_process);
    vip_agents_hang_up(machine);
    system_hang_up(machine, SIM_SOCKET_RUNNER);
    runner_queue_free(machine->runner->queue);
    free(machine->runner->children);
    free(HF_STEAL(machine->runner));
}
