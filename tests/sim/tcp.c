/* tcp.c - simulates the connections from nodes to lock servers.
 *
 * A cut loses no data.  The sender's kernel retransmits with backoff, even after the program has closed the
 * connection, so a request may arrive very late.  An empty message represents FIN. */
#include "lib/wire.h"
#include "tests/sim/machine.h"

#define TCP_ATTEMPT (1000 * SIM_MS)
#define TCP_RETRANSMIT (200 * SIM_MS)

static bool tcp_is_to_server(const struct tcp_way *way)
{
    return way == &way->connection->to_server;
}

static struct machine *tcp_sender(const struct tcp_way *way)
{
    return tcp_is_to_server(way) ? way->connection->node : way->connection->server;
}

static struct cable tcp_cable(const struct tcp_way *way)
{
    const struct connection *connection = way->connection;
    const struct machine *to = tcp_is_to_server(way) ? connection->server : connection->node;

    return to->cluster->cables[tcp_sender(way)->number][to->number];
}

static int64_t tcp_delay(const struct tcp_way *way, struct cable cable)
{
    return SIM_LOCAL_DELAY + machine_random(way->connection->node, 500 * SIM_US + cable.lag_ms * SIM_MS);
}

/* --- arriving --- */

static void tcp_at_node(void *context, const void *bytes, size_t length)
{
    struct connection *connection = context;

    if (!connection->at_node)
        return;
    if (length > 0) {
        connection->client->data(connection, bytes, length);
        return;
    }
    connection->at_node = false;
    connection->client->changed(connection, false);
}

static void tcp_at_server(void *context, const void *bytes, size_t length)
{
    struct connection *connection = context;

    if (connection->at_server)
        sim_server_receive(connection, bytes, length);
    else if (length > 0 && !tcp_cable(&connection->to_node).cut) /* RST */
        process_post(connection->process, SIM_MS, tcp_at_node, connection, NULL, 0);
}

static void tcp_post(struct tcp_way *way, int64_t delay, const void *bytes, size_t length)
{
    struct connection *connection = way->connection;

    if (tcp_is_to_server(way))
        process_post(&connection->server->server_process, delay, tcp_at_server, connection, bytes, length);
    else
        process_post(connection->process, delay, tcp_at_node, connection, bytes, length);
}

/* --- sending --- */

static void tcp_retransmit(void *context, const void *bytes, size_t length)
{
    struct tcp_way *way = context;
    HF_CLEANUP(hf_buf_free) struct hf_buf unsent = way->unsent;
    struct hf_reader reader = hf_reader(unsent.data, unsent.length);

    way->unsent = (struct hf_buf){0};
    while (reader.left > 0) {
        bytes = hf_get_bytes(&reader, &length);
        tcp_send(way, bytes, length);
    }
}

void tcp_send(struct tcp_way *way, const void *bytes, size_t length)
{
    struct machine *sender = tcp_sender(way);
    struct cable cable = tcp_cable(way);
    int64_t now = sender->cluster->events->now, at;

    if (!sender->kernel.runs)
        return;
    if (cable.cut && way->unsent.length == 0) {
        way->pause = way->pause == 0 ? TCP_RETRANSMIT : 2 * way->pause;
        process_post(&sender->kernel, way->pause, tcp_retransmit, way, NULL, 0);
    }
    if (cable.cut || way->unsent.length > 0) {
        hf_put_bytes(&way->unsent, length > 0 ? bytes : "", length);
        return;
    }
    way->pause = 0;
    world_note_bytes(sender->cluster->world, length > 0 ? bytes : "", length);
    if (cable.garbles && length > 0 && !way->connection->client->copies) {
        for (int64_t copies = machine_random(sender, 4); copies > 0; copies--)
            tcp_post(way, machine_chance(sender, 50) ? SIM_MS : tcp_delay(way, cable), bytes, length);
        return;
    }
    at = now + tcp_delay(way, cable);
    way->last = at > way->last ? at : way->last;
    tcp_post(way, way->last - now, bytes, length);
}

void tcp_close(struct tcp_way *way)
{
    struct connection *connection = way->connection;

    *(tcp_is_to_server(way) ? &connection->at_node : &connection->at_server) = false;
    if (connection->up)
        tcp_send(way, NULL, 0);
}

/* --- connecting --- */

static void tcp_shake_hands(void *context, const void *bytes, size_t length)
{
    struct connection *connection = context;
    const struct machine *server = connection->server;

    if (!connection->at_node)
        return;
    if (!server->kernel.runs || server->server_process.stopped || tcp_cable(&connection->to_server).cut ||
        tcp_cable(&connection->to_node).cut) {
        process_post(connection->process, TCP_ATTEMPT, tcp_at_node, connection, NULL, 0);
    } else if (!sim_server_accepts(server, connection->client->copies)) {
        tcp_at_node(connection, NULL, 0);
    } else {
        connection->up = connection->at_server = true;
        connection->client->changed(connection, true);
    }
}

struct connection *tcp_connect(struct machine *node, struct process *process, unsigned server,
                               const struct tcp_client *client)
{
    struct cluster *cluster = node->cluster;
    struct connection *connection = hf_calloc(1, sizeof(*connection));
    struct tcp_way *way = &connection->to_server;

    *connection = (struct connection){.number = (uint32_t)cluster->n_connections,
                                      .node = node,
                                      .server = &cluster->machines[server],
                                      .process = process,
                                      .client = client,
                                      .at_node = true,
                                      .to_server.connection = connection,
                                      .to_node.connection = connection};
    hf_grow(&cluster->connections, &cluster->connections_capacity, cluster->n_connections + 1,
            sizeof(connection));
    cluster->connections[cluster->n_connections++] = connection;
    process_post(process, SIM_MS + tcp_delay(way, tcp_cable(way)), tcp_shake_hands, connection, NULL, 0);
    return connection;
}

void tcp_free(struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->n_connections; i++) {
        hf_buf_free(&cluster->connections[i]->to_server.unsent);
        hf_buf_free(&cluster->connections[i]->to_node.unsent);
        free(cluster->connections[i]);
    }
    free(cluster->connections);
}
