/* world.c - machines, the program on each, and time; see world.h. */
#include "tests/sim/world-private.h"

uint64_t world_random(struct world *world, uint64_t limit)
{
    return sim_random(&world->seed, limit);
}

int64_t world_within(struct world *world, int64_t least_ms, int64_t most_ms)
{
    return world->events.now + least_ms * SIM_MS +
           (int64_t)world_random(world, (uint64_t)((most_ms - least_ms) * SIM_MS));
}

bool world_chance(struct world *world, unsigned percent)
{
    return world_random(world, 100) < percent;
}

void world_note(struct world *world, uint64_t what)
{
    world->trace = cib_digest_pair(world->trace, (struct cib_digest){what, (uint64_t)world->events.now});
}

void world_note_bytes(struct world *world, const void *bytes, size_t length)
{
    world_note(world, cib_digest_bytes(bytes, length).a);
}

struct cib_digest world_trace(const struct world *world)
{
    return world->trace;
}

int64_t world_now(const struct world *world)
{
    return world->events.now / SIM_MS;
}

unsigned world_size(const struct world *world)
{
    return world->n;
}

struct events *world_events(struct world *world)
{
    return &world->events;
}

static void world_announce_quorum(struct world *world)
{
    for (unsigned i = 0; i < world->n; i++)
        if (world->hosts[i].process.runs && world->hosts[i].n_view > 0)
            alarm_set(&world->hosts[i].quorum, world_within(world, 1, 20));
}

void world_token(struct world *world, int64_t ms)
{
    world->token_ms = ms;
    world_announce_quorum(world);
}

void world_views_in_steps(struct world *world, unsigned percent)
{
    world->steps = percent;
}

/* --- quorum --- */

bool world_quorate(const struct world *world, const cib_member *members, size_t count)
{
    bool witness = false;

    for (size_t i = 0; i < count; i++)
        witness |= cib_member_node(members[i]) == world->witness + 1;
    return 2 * count > world->n || (2 * count == world->n && witness);
}

unsigned world_spare(const struct world *world, size_t count)
{
    return 2 * count > world->n ? (unsigned)count - world->n / 2 - 1 : 0;
}

uint32_t world_term(const struct world *world)
{
    return world->n % 2 == 0 ? world->term : 0;
}

unsigned world_witness(const struct world *world)
{
    return world->witness;
}

void world_move_witness(struct world *world, unsigned node)
{
    if (world->witness == node)
        return;
    world->witness = node;
    world->term++;
    world_announce_quorum(world);
}

/* --- programs --- */

static void ask_deadline(struct host *host)
{
    int64_t ms;

    if (!host->process.runs || host->world->program->deadline == NULL)
        return;
    ms = host->world->program->deadline(host->program);
    alarm_set(&host->tick, ms == INT64_MAX ? SIM_NEVER : ms * SIM_MS);
}

void world_tell(struct host *host, struct world_event *event)
{
    event->now = world_now(host->world);
    event->term = world_term(host->world);
    host->world->program->event(host->program, event);
    ask_deadline(host);
}

static void tick(void *context)
{
    world_tell(context, &(struct world_event){.type = WORLD_TICK});
}

void world_start(struct world *world, unsigned node)
{
    struct host *host = &world->hosts[node];

    if (host->process.runs)
        return;
    world_note(world, 100 + node);
    if (!host->corosync.runs) {
        host->starts = ++host->boots % 3; /* after a boot, process numbers are used again */
        totem_boot(host);
    }
    host->member = cib_member_make(node + 1, 1000 * (node + 1) + host->starts++);
    process_begin(&host->process, &world->events);
    alarm_init(&host->tick, &host->process, tick, host);
    totem_join(host);
    host->program = world->program->start(world->context, world, node, host->member);
    ask_deadline(host);
}

static void end_process(struct host *host, bool power)
{
    host->world->exiting &= ~(1U << host->number);
    if (!host->process.runs)
        return;
    world_note(host->world, 200 + host->number);
    disk_interrupt(host, power);
    process_end(&host->process);
    totem_leave(host);
    host->world->program->stop(HF_STEAL(host->program));
}

void world_kill(struct world *world, unsigned node)
{
    end_process(&world->hosts[node], true);
    totem_halt(&world->hosts[node]);
}

void world_exit(struct world *world, unsigned node)
{
    end_process(&world->hosts[node], false);
}

void world_exit_later(struct world *world, unsigned node)
{
    world->exiting |= 1U << node;
}

void world_freeze(struct world *world, unsigned node)
{
    process_stop(&world->hosts[node].process, true);
}

void world_thaw(struct world *world, unsigned node)
{
    process_stop(&world->hosts[node].process, false);
}

bool world_is_on(const struct world *world, unsigned node)
{
    return world->hosts[node].process.runs;
}

void *world_process(const struct world *world, unsigned node)
{
    return world->hosts[node].program;
}

struct process *world_place(struct world *world, unsigned node)
{
    return &world->hosts[node].process;
}

/* --- time --- */

bool world_until(struct world *world, bool (*condition)(struct world *, void *), void *context, int64_t ms)
{
    int64_t until = world->events.now + ms * SIM_MS;

    for (unsigned node = 0; node < world->n; node++)
        ask_deadline(&world->hosts[node]); /* a test may have spoken to the program */
    do {
        while (world->exiting != 0)
            world_exit(world, (unsigned)__builtin_ctz(world->exiting));
        if (condition != NULL && condition(world, context))
            return true;
    } while (events_next(&world->events, until));
    return condition != NULL && condition(world, context);
}

void world_elapse(struct world *world, int64_t ms)
{
    world_until(world, NULL, NULL, ms);
}

struct world *world_new(unsigned nodes, uint64_t seed, const struct world_program *program, void *context)
{
    struct world *world = hf_calloc(1, sizeof(*world));

    world->n = nodes;
    world->seed = seed;
    world->program = program;
    world->context = context;
    world->term = 1;
    world->trace = (struct cib_digest){seed, nodes};
    for (unsigned node = 0; node < nodes; node++)
        world->hosts[node] = (struct host){.world = world, .number = node};
    return world;
}

void world_free(struct world *world)
{
    for (unsigned node = 0; node < world->n; node++) {
        world_exit(world, node);
        disk_free(&world->hosts[node].disk);
    }
    events_free(&world->events);
    free(world);
}
