/* copier.c - simulates holdfast-copy with the real keeper.  It starts, pauses and ends with its holdfastd. */
#include "proto/lock/copy_frame.h"
#include "daemon/copy/keeper.h"
#include "proto/copy/orders.h"
#include "tests/sim/machine.h"

#define COPIER_PAUSE (50 * SIM_MS)

struct copier {
    struct keeper *keeper;
    struct keeper_updates updates;
    unsigned servers;
    struct connection *connections[KEEPER_SERVERS_MAX];
    struct alarm look;
};

static const struct tcp_client copier_client;

static void copier_hang_up(struct copier *copier, unsigned server)
{
    if (copier->connections[server] != NULL)
        tcp_close(&copier->connections[server]->to_server);
    copier->connections[server] = NULL;
}

static void copier_step(void *context)
{
    struct machine *machine = context;
    struct copier *copier = machine->copier;
    struct keeper_updates *updates = &copier->updates;

    keeper_step(copier->keeper, machine_now(machine) / SIM_MS, updates);
    for (size_t i = 0; i < updates->count; i++) {
        const struct keeper_update *update = &updates->items[i];
        struct connection **connection = &copier->connections[update->server];

        if (update->action == KEEPER_CONNECT)
            *connection = tcp_connect(machine, copier->look.process, update->server, &copier_client);
        else if (update->action == KEEPER_CLOSE)
            copier_hang_up(copier, update->server);
        else if (*connection != NULL && (*connection)->up)
            tcp_send(&(*connection)->to_server, updates->bytes.data + update->offset, update->length);
    }
    if (updates->news.length > 0)
        system_write(machine, SIM_SOCKET_COPY, updates->news.data, updates->news.length);
    keeper_updates_reset(updates);
    alarm_set(&copier->look,
              keeper_is_open(copier->keeper) ? machine->cluster->events->now + COPIER_PAUSE : SIM_NEVER);
}

static void copier_data(void *context, const void *bytes, size_t length)
{
    const struct connection *connection = context;
    struct copier *copier = connection->node->copier;

    keeper_answer(copier->keeper, connection->server->number, (const char *)bytes + COPY_HEAD,
                  length - COPY_HEAD, &copier->updates);
    copier_step(connection->node);
}

static void copier_changed(struct connection *connection, bool up)
{
    struct copier *copier = connection->node->copier;
    enum keeper_link link = connection->node->cluster->options.old_servers ? KEEPER_OLD : KEEPER_UP;

    if (!up)
        copier->connections[connection->server->number] = NULL;
    keeper_link(copier->keeper, connection->server->number, up ? link : KEEPER_DOWN, "no connection");
    copier_step(connection->node);
}

static const struct tcp_client copier_client = {
    .copies = true, .data = copier_data, .changed = copier_changed};

static void copier_read_config(struct machine *machine)
{
    struct copier *copier = machine->copier;
    const char *names[KEEPER_SERVERS_MAX];

    if (copier->servers == sim_lock_servers(machine))
        return;
    copier->servers = sim_lock_servers(machine);
    for (unsigned i = 0; i < copier->servers; i++)
        names[i] = machine->cluster->machines[i].name;
    keeper_servers(copier->keeper, names, copier->servers, NULL);
}

void copier_read(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;

    for (size_t at = 0, size; at < length; at += size) {
        const char *order = (const char *)bytes + at;

        size = (size_t)copy_size(order, length - at);
        if (order[COPY_HEAD] == COPY_ORDER_OPEN)
            copier_read_config(machine);
        keeper_order(machine->copier->keeper, machine_now(machine) / SIM_MS, order + COPY_HEAD,
                     size - COPY_HEAD, &machine->copier->updates);
    }
    copier_step(machine);
}

void copier_start(struct machine *machine)
{
    machine->copier = hf_calloc(1, sizeof(*machine->copier));
    machine->copier->keeper = keeper_new((uint64_t)machine_random(machine, INT64_MAX));
    alarm_init(&machine->copier->look, world_place(machine->cluster->world, machine->number), copier_step,
               machine);
}

void copier_end(struct machine *machine)
{
    for (unsigned i = 0; i < KEEPER_SERVERS_MAX; i++)
        copier_hang_up(machine->copier, i);
    keeper_free(machine->copier->keeper);
    keeper_updates_free(&machine->copier->updates);
    free(HF_STEAL(machine->copier));
}
