/* guard.c - simulates holdfast-guard: the counterpart of daemon/guardd around the real guard.
 *
 * Gates, addresses and the watchdog belong to the kernel, so they keep their state when the guard is stopped
 * or killed.  Node N is 192.0.2.N on eth0. */
#include "daemon/guard/guard.h"

#include <string.h>

#include "tests/sim/judge.h"

#define LINK_PAUSE_FIRST (20 * SIM_MS)
#define LINK_PAUSE_LAST (1000 * SIM_MS)
#define OWNER UINT64_MAX /* holdfastd's client id; an agent's is made of its runner's life and its run */

#define HOOKD (UINT64_MAX - 1)
#define COMMAND (UINT64_MAX - 2)
#define ROUND (250 * SIM_MS)

enum { GUARD_PID = 3 };

struct server_link {
    struct machine *machine;
    struct connection *connection; /* NULL: neither connected nor connecting */
    int64_t pause;
    struct alarm retry;
};

struct sim_guard {
    struct guard *core;
    struct guard_updates updates;
    struct alarm tick;
    unsigned servers;
    struct server_link links[GUARD_SERVERS_MAX];
    struct guard_device watchdog;
    uint8_t boot[ORDERS_BOOT_BYTES];
    bool greeted;      /* by holdfastd */
    bool obeyed;       /* the last order of the command line */
    int64_t round_due; /* for holdfast-hookd */
    struct vip_state vips[SIM_VIPS];
};

static void guard_event(struct machine *machine, struct guard_event event);

/* --- links to lock servers --- */

static void link_data(void *context, const void *bytes, size_t length)
{
    const struct connection *connection = context;

    connection->node->guard->links[connection->server->number].pause = LINK_PAUSE_FIRST;
    guard_event(connection->node, (struct guard_event){.type = GUARD_ON_LINK_FRAME,
                                                       .server = connection->server->number,
                                                       .bytes = bytes,
                                                       .length = length});
}

static void link_retry_later(struct server_link *link)
{
    link->connection = NULL;
    alarm_set(&link->retry, link->machine->cluster->events->now + link->pause / 2 +
                                machine_random(link->machine, link->pause / 2));
    link->pause = 2 * link->pause < LINK_PAUSE_LAST ? 2 * link->pause : LINK_PAUSE_LAST;
}

static void link_changed(struct connection *connection, bool up)
{
    if (!up)
        link_retry_later(&connection->node->guard->links[connection->server->number]);
    if (connection->up)
        guard_event(connection->node, (struct guard_event){.type = up ? GUARD_ON_LINK_UP : GUARD_ON_LINK_DOWN,
                                                           .server = connection->server->number,
                                                           .text = "the connection ended"});
}

static void link_connect(void *context)
{
    static const struct tcp_client client = {.data = link_data, .changed = link_changed};
    struct server_link *link = context;

    link->connection = tcp_connect(link->machine, &link->machine->guard_process,
                                   (unsigned)(link - link->machine->guard->links), &client);
}

static void link_begin_anew(struct server_link *link)
{
    if (link->connection != NULL)
        tcp_close(&link->connection->to_server);
    link->pause = LINK_PAUSE_FIRST;
    link_retry_later(link);
}

/* --- gates and adverts --- */

static unsigned guard_vip_of(const struct gate_address *address)
{
    return address->bytes[sizeof(address->bytes) - 1] - SIM_FIRST_VIP;
}

static const char *guard_set_gate(struct machine *machine, const struct gate_address *address, int64_t until)
{
    unsigned vip = guard_vip_of(address);

    if (machine->ailments.gates_stuck) {
        machine->stuck_until = machine->cluster->events->now + 2000 * SIM_MS;
        return "the simulated kernel refuses";
    }
    machine->gates[vip].until = until;
    machine->gates[vip].assigned = until != 0;
    owners_vip(machine, vip);
    return NULL;
}

static void guard_hear(void *context, const void *bytes, size_t length)
{
    const struct guard_update *sent = bytes;
    const struct vrrp_received packet = {sent->advert.source, sent->advert.destination, VRRP_TTL,
                                         sent->advert.bytes, sent->advert.length};

    guard_event(context,
                (struct guard_event){.type = GUARD_ON_PACKET, .interface = "eth0", .packet = &packet});
}

static void guard_advertise(struct machine *machine, const struct guard_update *update)
{
    struct cluster *cluster = machine->cluster;

    if (update->advert.priority == 0)
        owners_resign(machine, (unsigned)vip_agent_index(cluster, update->advert.vip));
    world_note_bytes(cluster->world, update->advert.bytes, update->advert.length);
    if (strcmp(update->advert.interface, "eth0") != 0)
        return;
    for (struct machine *other = cluster->machines; other < cluster->machines + cluster->options.nodes;
         other++) {
        const struct cable *cable = &cluster->cables[machine->number][other->number];

        if (other == machine || machine->link_down || other->link_down || cable->cut ||
            (cable->garbles && machine_chance(machine, 50)))
            continue;
        process_post(&other->guard_process, machine_random(machine, 500 * SIM_US + cable->lag_ms * SIM_MS),
                     guard_hear, other, update,
                     offsetof(struct guard_update, advert.bytes) + update->advert.length);
    }
}

/* --- clients --- */

static void guard_say(struct machine *machine, const struct guard_frame *frame)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (!machine->guard->greeted ||
        ((frame->type == GUARD_RIGHT || frame->type == GUARD_NODE_LEASE) && machine->first_release))
        return;
    if (guard_encode(frame, &bytes) != NULL)
        abort();
    system_write(machine, SIM_SOCKET_GUARD, bytes.data, bytes.length);
}

static void guard_tell(struct machine *machine, const struct guard_frame *frame)
{
    if (frame->type == GUARD_VIP_STATE)
        machine->guard->vips[vip_agent_index(machine->cluster, frame->vip_state.id)] = frame->vip_state;
    if (frame->type == GUARD_VIP_STATE || frame->type == GUARD_STEPS)
        machine->guard->round_due = 0;
    promises_news(machine, frame);
    step_rules_news(machine, frame);
    sim_hookd_tell(machine, frame);
    guard_say(machine, frame);
}

static void guard_reply(struct machine *machine, uint64_t client, const struct guard_frame *frame)
{
    if (client == OWNER)
        guard_say(machine, frame);
    else if (client == HOOKD)
        sim_hookd_tell(machine, frame);
    else if (client == COMMAND)
        machine->guard->obeyed = frame->type == GUARD_ANSWER && frame->answer.done;
    else if (client >> 32 == machine->runner_process.life && frame->type == GUARD_ANSWER)
        vip_agent_answered(machine, (uint32_t)client, frame->answer.done);
}

void sim_guard_read(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    struct guard_frame frame;

    if (length > 0 && guard_decode(bytes, length, &frame) != NULL)
        abort();
    if (length > 0 && frame.type != GUARD_HELLO) {
        guard_event(machine, (struct guard_event){.type = GUARD_ON_ORDER, .client = OWNER, .frame = &frame});
        return;
    }
    machine->guard->greeted = length > 0;
    guard_event(machine, (struct guard_event){.type = GUARD_ON_OWNER, .present = length > 0});
    if (length == 0)
        return;
    guard_say(machine, &(struct guard_frame){.type = GUARD_HELLO,
                                             .instance = machine->guard_process.life + 1,
                                             .kind = GUARD_OWNER,
                                             .pid = GUARD_PID});
    guard_event(machine, (struct guard_event){.type = GUARD_ON_CLIENT, .client = OWNER});
    guard_say(machine, &(struct guard_frame){.type = GUARD_SYNCED});
}

void sim_guard_read_hookd(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    struct guard_frame frame;

    if (length == 0) {
        machine->guard->round_due = 0;
        guard_event(machine, (struct guard_event){.type = GUARD_ON_CLIENT, .client = HOOKD});
    } else if (guard_decode(bytes, length, &frame) == NULL) {
        guard_event(machine, (struct guard_event){.type = GUARD_ON_ORDER, .client = HOOKD, .frame = &frame});
    } else {
        abort();
    }
}

void sim_guard_order(struct machine *machine, uint64_t run, const struct guard_frame *order)
{
    guard_event(machine, (struct guard_event){.type = GUARD_ON_ORDER,
                                              .client = (uint64_t)machine->runner_process.life << 32 | run,
                                              .frame = order});
}

bool sim_guard_command(struct machine *machine, const struct guard_frame *order)
{
    if (machine->guard == NULL || machine->guard_process.stopped)
        return false;
    machine->guard->obeyed = false;
    guard_event(machine, (struct guard_event){.type = GUARD_ON_ORDER, .client = COMMAND, .frame = order});
    return machine->guard->obeyed;
}

const struct vip_state *sim_guard_vip(const struct machine *machine, const char *id)
{
    return guard_vip(machine->guard->core, id) == NULL
               ? NULL
               : &machine->guard->vips[vip_agent_index(machine->cluster, id)];
}

/* --- events and updates --- */

static void guard_save(struct machine *machine)
{
    hf_buf_reset(&machine->guard_orders);
    guard_orders(machine->guard->core, &machine->guard_orders);
}

static void guard_send(struct machine *machine, const struct guard_update *update)
{
    struct connection *connection = machine->guard->links[update->link.server].connection;

    owners_request(machine, update->link.bytes, update->link.length);
    if (connection != NULL && connection->up)
        tcp_send(&connection->to_server, update->link.bytes, update->link.length);
}

static const char *guard_set_watchdog(struct machine *machine, bool running)
{
    struct guard_device *watchdog = &machine->guard->watchdog;

    if (machine->lacks_watchdog && !watchdog->running)
        return "cannot open the simulated watchdog";
    if (watchdog->timeout_ms < machine->least_watchdog_ms)
        watchdog->timeout_ms = machine->least_watchdog_ms;
    if (running || watchdog->running)
        alarm_set(&machine->watchdog,
                  running ? machine->cluster->events->now + watchdog->timeout_ms * SIM_MS : SIM_NEVER);
    watchdog->running = running;
    return NULL;
}

/* Returns the reason for a failure, or NULL. */
static const char *guard_perform(struct machine *machine, const struct guard_update *update)
{
    switch (update->action) {
    case GUARD_DO_OPEN:
        return guard_set_gate(machine, &update->gate.address, update->gate.until);
    case GUARD_DO_SHUT:
    case GUARD_DO_UNPROTECT:
        return guard_set_gate(machine, &update->gate.address, 0);
    case GUARD_DO_ADVERT:
        guard_advertise(machine, update);
        break;
    case GUARD_DO_SEND:
        guard_send(machine, update);
        break;
    case GUARD_DO_RECONNECT:
        link_begin_anew(&machine->guard->links[update->link.server]);
        break;
    case GUARD_DO_FEED:
    case GUARD_DO_DISARM:
        return guard_set_watchdog(machine, update->action == GUARD_DO_FEED);
    case GUARD_DO_SERVICE_GATE:
        sim_gate_set_lease(machine, update->service.lock, update->service.until, update->service.token);
        break;
    case GUARD_DO_SAVE:
        guard_save(machine);
        break;
    case GUARD_DO_SAVE_NODE_LEASE:
        machine->node_lease = update->node_lease;
        break;
    case GUARD_DO_TELL:
        guard_tell(machine, &update->news.frame);
        break;
    case GUARD_DO_REPLY:
        guard_reply(machine, update->news.client, &update->news.frame);
        break;
    case GUARD_DO_LOG:
        machine_log(machine, "guard: %s", update->log.text);
        break;
    default: /* neighbours, routes and the external removal of gates are not simulated */
        break;
    }
    return NULL;
}

static void guard_event(struct machine *machine, struct guard_event event)
{
    const struct gate_address own = {{[10] = 0xff, 0xff, 192, 0, 2, (uint8_t)(machine->number + 1)}};
    const bool up = !machine->link_down;
    const struct guard_interface interfaces[] = {{"eth0", 2, up, up, &own, 1, {0}},
                                                 {"eth1", 3, up, up && !machine->no_carrier, &own, 1, {0}}};
    const struct guard_network network = {interfaces, HF_ARRAY_LENGTH(interfaces)};
    struct sim_guard *guard = machine->guard;
    struct guard_update update;

    event.now = machine_now(machine);
    event.network = &network;
    guard_reserve(guard->core, &event, &guard->updates);
    guard_step(guard->core, &event, &guard->updates);
    while (guard_updates_take(&guard->updates, &update)) {
        const char *fault = guard_perform(machine, &update);

        if (fault == NULL && !update.awaited)
            continue;
        event = (struct guard_event){.type = GUARD_ON_RESULT,
                                     .now = event.now,
                                     .network = &network,
                                     .text = fault,
                                     .update = &update,
                                     .watchdog = guard->watchdog};
        guard_reserve(guard->core, &event, &guard->updates);
        guard_step(guard->core, &event, &guard->updates);
    }
    step_rules_gates(machine);
    if (machine->hookd != NULL && event.now >= guard->round_due) {
        guard->round_due = event.now + ROUND;
        sim_hookd_tell(machine, &(struct guard_frame){.type = GUARD_SYNCED});
    }
    alarm_set(&guard->tick, machine_when(machine, guard_deadline(guard->core)) + SIM_LOCAL_DELAY);
}

static void guard_tick(void *context)
{
    guard_event(context, (struct guard_event){.type = GUARD_ON_TICK});
}

static void guard_on_network(void *context, const void *bytes, size_t length)
{
    guard_event(context, (struct guard_event){.type = GUARD_ON_NETWORK});
}

void cluster_link(struct cluster *cluster, unsigned node, bool up)
{
    struct machine *machine = &cluster->machines[node];

    if (machine->link_down == !up)
        return;
    machine->link_down = !up;
    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        owners_vip(machine, vip);
    process_post(&machine->guard_process, SIM_LOCAL_DELAY, guard_on_network, machine, NULL, 0);
}

void cluster_carrier(struct cluster *cluster, unsigned node, bool up)
{
    struct machine *machine = &cluster->machines[node];

    if (machine->no_carrier == !up)
        return;
    machine->no_carrier = !up;
    process_post(&machine->guard_process, SIM_LOCAL_DELAY, guard_on_network, machine, NULL, 0);
}

/* --- start and stop --- */

static void guard_take_orders(struct machine *machine)
{
    struct orders orders = {0};
    const struct node_lease lease = machine->node_lease;
    int64_t deadlines[SIM_VIPS] = {0};

    if (machine->guard_orders.length > 0 &&
        orders_decode(machine->guard_orders.data, machine->guard_orders.length, machine->guard->boot,
                      &orders) != NULL)
        abort();
    for (size_t i = 0; i < orders.vip_count; i++)
        deadlines[i] = machine->gates[guard_vip_of(&orders.vips[i].addresses[0].address)].until;
    guard_event(machine,
                (struct guard_event){
                    .type = GUARD_ON_START, .orders = &orders, .deadlines = deadlines, .node_lease = &lease});
    orders_clear(&orders);
}

static struct guard *guard_make_core(const struct machine *machine)
{
    const struct cluster_options *options = &machine->cluster->options;
    struct guard_settings settings = {
        .lease = {.servers = machine->guard->servers,
                  .lease_ms = machine->lease_ms,
                  .drain_ms = options->drain_ms,
                  .node = machine->name,
                  .seed = (uint64_t)machine_random(machine, INT64_MAX),
                  .now = machine_now(machine)},
        .cluster = SIM_CLUSTER_NAME,
        .quorum_by_name = !options->locks && !options->arranges,
        .gate = {.kernel = true},
        .watchdog = machine->guard->watchdog,
    };

    memcpy(settings.lease.boot, machine->guard->boot, sizeof(settings.lease.boot));
    for (unsigned i = 0; i < settings.lease.servers; i++)
        settings.servers[i] = machine->cluster->machines[i].name;
    return guard_new(&settings);
}

/* Like watchdog_take_over(), a new guard keeps an armed device that the node lease forbids it to feed. */
static bool guard_finds_reset_pending(const struct machine *machine)
{
    const struct node_lease *lease = &machine->node_lease;

    return machine->watchdog.at != SIM_NEVER && lease->is_bound && lease->is_sufficient &&
           machine_now(machine) + machine->cluster->options.watchdog_ms * SIM_MS > lease->held_until;
}

void sim_guard_start(struct machine *machine)
{
    uint32_t watchdog_ms = machine->cluster->options.watchdog_ms;
    struct sim_guard *guard;

    if (machine->guard != NULL)
        return;
    machine->guard = guard = hf_calloc(1, sizeof(*guard));
    process_begin(&machine->guard_process, machine->cluster->events);
    alarm_init(&guard->tick, &machine->guard_process, guard_tick, machine);
    memcpy(guard->boot, &machine->boot, sizeof(machine->boot));
    guard->watchdog =
        (struct guard_device){.configured = watchdog_ms > 0, .can_stop = true, .timeout_ms = watchdog_ms};
    if (guard_finds_reset_pending(machine))
        guard->watchdog.running = true;
    guard->servers = sim_lock_servers(machine);
    for (struct server_link *link = guard->links; link < guard->links + guard->servers; link++) {
        *link = (struct server_link){.machine = machine, .pause = LINK_PAUSE_FIRST};
        alarm_init(&link->retry, &machine->guard_process, link_connect, link);
        link_connect(link);
    }
    guard->core = guard_make_core(machine);
    guard_take_orders(machine);
}

void sim_guard_kill(struct machine *machine)
{
    struct sim_guard *guard = HF_STEAL(machine->guard);

    if (guard == NULL)
        return;
    for (unsigned i = 0; i < guard->servers; i++)
        if (guard->links[i].connection != NULL)
            tcp_close(&guard->links[i].connection->to_server);
    process_end(&machine->guard_process);
    system_hang_up(machine, SIM_SOCKET_GUARD);
    vip_agents_hang_up(machine);
    sim_hookd_tell(machine, NULL);
    guard_free(guard->core);
    guard_updates_free(&guard->updates);
    free(guard);
}

bool sim_guard_has_servers(const struct machine *machine)
{
    return machine->guard != NULL && machine->guard->servers > 0;
}

/* Once the nodes have arranged lock servers, the guard gives up what it owns by quorum and restarts. */
static void guard_on_sighup(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;

    if (machine->guard->servers == sim_lock_servers(machine))
        return;
    guard_event(machine, (struct guard_event){.type = GUARD_ON_ORDER,
                                              .client = OWNER,
                                              .frame = &(struct guard_frame){.type = GUARD_QUORUM}});
    guard_event(machine, (struct guard_event){.type = GUARD_ON_END});
    sim_guard_kill(machine);
    sim_guard_start(machine);
}

void sim_guard_sighup(struct machine *machine)
{
    process_post(&machine->guard_process, machine_random(machine, 50 * SIM_MS), guard_on_sighup, machine,
                 NULL, 0);
}
