/* server.c - holdfast-arbiterd: the real lock table, its records and its copy of the configuration, on a disk
 * that is slow, full, torn or lost. */
#include <stdio.h>
#include <string.h>

#include "arbiter/copy_session.h"
#include "proto/lock/copy_frame.h"
#include "tests/locksim/copydisk.h"
#include "tests/sim/judge.h"

enum { COPY_MOST = 1024 * 1024, MAX_HOLD_MS = 60000 };

struct sim_server {
    struct table *table;
    struct table_updates updates;
    struct alarm tick;
    struct copybook book;
    char folder[12];
    int64_t copies_busy_until;
    struct record *queue; /* for the next batch */
    size_t queued, capacity;
    struct hf_buf writing;        /* the batch being written; empty: none */
    uint64_t batch;               /* its number */
    uint64_t first, last, ticket; /* its tickets, and the last one queued */
    bool must_snapshot;
};

static void server_step(struct machine *machine, struct table_event event);

/* --- records --- */

static int64_t server_write_time(const struct machine *machine)
{
    return 100 * SIM_US + machine_random(machine, (1 + machine->ailments.server_disk_ms) * SIM_MS);
}

/* An unfinished write reaches the disk fully, partly or not at all.  A file is replaced atomically. */
static void server_put_batch(struct machine *machine, bool done)
{
    struct sim_server *server = machine->server;
    size_t length = server->writing.length;

    if (!done && machine_chance(machine, 50))
        length = server->must_snapshot ? 0 : (size_t)machine_random(machine, (int64_t)length);
    else if (server->must_snapshot)
        hf_buf_reset(&machine->records);
    hf_buf_add(&machine->records, server->writing.data, length);
    server->must_snapshot = !done;
    promises_written(machine);
}

static void server_commit(struct machine *machine);

static void server_committed(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    struct sim_server *server = machine->server;
    bool done = !machine->ailments.server_disk_full;

    server_put_batch(machine, done);
    for (uint64_t ticket = done ? server->last : server->first; ticket <= server->last; ticket++)
        server_step(machine, (struct table_event){.type = done ? TABLE_PERSISTED : TABLE_DISK_FAILED,
                                                  .ticket = ticket});
    hf_buf_reset(&server->writing);
    server_commit(machine);
}

static void server_commit(struct machine *machine)
{
    struct sim_server *server = machine->server;

    if (server->writing.length > 0 || server->queued == 0)
        return;
    if (server->must_snapshot) {
        HF_CLEANUP(hf_freep) struct record *records = NULL;
        size_t count = 0;

        table_snapshot(server->table, &records, &count);
        record_batch(&server->writing, ++server->batch, records, count);
    }
    record_batch(&server->writing, ++server->batch, server->queue, server->queued);
    server->first = server->last + 1;
    server->last = server->ticket;
    server->queued = 0;
    process_post(&machine->server_process, server_write_time(machine), server_committed, machine, NULL, 0);
}

/* --- locks --- */

static void server_closed(void *context, const void *bytes, size_t length)
{
    const struct connection *connection = context;

    server_step(connection->server, (struct table_event){.type = TABLE_CLOSED, .conn = connection->number});
}

static void server_perform(struct machine *machine, const struct table_update *update)
{
    struct sim_server *server = machine->server;
    struct connection *connection;

    if (update->action == TABLE_PERSIST) {
        hf_grow(&server->queue, &server->capacity, server->queued + 1, sizeof(*server->queue));
        server->queue[server->queued++] = update->record;
        server->ticket = update->ticket;
        return;
    }
    connection = machine->cluster->connections[update->conn];
    if (connection->at_server && update->action == TABLE_SEND) {
        promises_frame(connection, server->table, server->updates.bytes.data + update->offset,
                       update->length);
        tcp_send(&connection->to_node, server->updates.bytes.data + update->offset, update->length);
    } else if (connection->at_server) {
        tcp_close(&connection->to_node);
        process_post(&machine->server_process, 0, server_closed, connection, NULL, 0);
    }
}

static void server_step(struct machine *machine, struct table_event event)
{
    struct sim_server *server = machine->server;

    event.now = machine_now(machine);
    event.cluster = SIM_CLUSTER_NAME;
    table_step(server->table, &event, &server->updates);
    for (size_t i = 0; i < server->updates.count; i++)
        server_perform(machine, &server->updates.items[i]);
    table_updates_reset(&server->updates);
    server_commit(machine);
    alarm_set(&server->tick, machine_when(machine, table_deadline(server->table)));
}

static void server_tick(void *context)
{
    server_step(context, (struct table_event){.type = TABLE_TICK});
}

/* Copies a request without its items for one lock.  Returns false if the frame is not a request. */
static bool server_bar(const char *lock, const void *bytes, size_t length, struct frame_writer *rest)
{
    struct frame frame;
    struct frame_item items[FRAME_ITEMS_MAX];
    HF_CLEANUP(hf_error_freep) struct hf_error *error = frame_decode(bytes, length, &frame, items);

    if (error != NULL || frame.type != FRAME_REQUEST)
        return false;
    frame_begin(rest, FRAME_REQUEST, frame.session, frame.seq);
    for (unsigned i = 0; i < frame.items; i++)
        if (strcmp(items[i].lock, lock) != 0)
            frame_add(rest, &items[i]);
    return true;
}

static void server_take_frame(struct connection *connection, const void *bytes, size_t length)
{
    const char *barred = connection->node->ailments.barred;
    struct frame_writer rest;

    if (*barred != '\0' && server_bar(barred, bytes, length, &rest)) {
        bytes = rest.bytes;
        length = rest.length;
    }
    promises_frame(connection, connection->server->server->table, bytes, length);
    server_step(connection->server, (struct table_event){.type = TABLE_FRAME,
                                                         .conn = connection->number,
                                                         .node = connection->node->name,
                                                         .bytes = bytes,
                                                         .length = length});
}

/* --- the copy --- */

static void server_end_talk(struct connection *connection)
{
    if (connection->talk != NULL)
        copy_session_end(&connection->server->server->book, connection->talk);
    free(HF_STEAL(connection->talk));
}

static void server_take_copy(void *context, const void *bytes, size_t length)
{
    struct connection *connection = context;
    struct machine *machine = connection->server;

    if (connection->talk == NULL)
        connection->talk =
            hf_memdup(&(struct copy_session){.cluster = SIM_CLUSTER_NAME}, sizeof(struct copy_session));
    copydisk_fill((int)machine->number, machine->ailments.server_disk_full);
    for (size_t at = 0, size; at < length; at += size) {
        HF_CLEANUP(hf_buf_free) struct hf_buf answer = {0};
        const char *message = (const char *)bytes + at;

        size = (size_t)copy_size(message, length - at);
        if (!copy_session_take(&machine->server->book, connection->talk, message + COPY_HEAD,
                               size - COPY_HEAD, &answer))
            abort(); /* the keeper sends only valid messages */
        promises_copy(connection, message + COPY_HEAD, answer.data + COPY_HEAD);
        tcp_send(&connection->to_node, answer.data, answer.length);
    }
    if (length == 0)
        server_end_talk(connection);
}

void sim_server_receive(struct connection *connection, const void *bytes, size_t length)
{
    struct machine *machine = connection->server;
    int64_t now = machine->cluster->events->now, *busy = &machine->server->copies_busy_until;

    connection->at_server = length > 0;
    if (connection->client->copies) {
        *busy = (*busy > now ? *busy : now) + server_write_time(machine);
        process_post(&machine->server_process, *busy - now, server_take_copy, connection, bytes, length);
    } else if (length > 0) {
        server_take_frame(connection, bytes, length);
    } else {
        server_closed(connection, NULL, 0);
    }
}

/* --- start and stop --- */

int64_t sim_server_last_copy(const struct machine *machine)
{
    return machine->server->copies_busy_until / SIM_MS;
}

bool sim_server_accepts(const struct machine *machine, bool copies)
{
    return machine->server != NULL && machine->has_key &&
           (!copies || table_grants(machine->server->table, SIM_CLUSTER_NAME, machine_now(machine)));
}

void sim_server_introduce(struct machine *machine, bool is_new, uint64_t term)
{
    machine->has_key = true;
    if (!is_new || machine->server == NULL || table_knows(machine->server->table, SIM_CLUSTER_NAME))
        return;
    server_step(machine, (struct table_event){.type = TABLE_TEACH, .term = term, .fresh = true});
    hf_error_free(copyfile_begin(machine->server->folder, SIM_CLUSTER_NAME));
}

static void server_restore(void *context, const struct record *record)
{
    server_step(context, (struct table_event){.type = TABLE_RESTORE, .record = record});
}

void sim_server_start(struct machine *machine)
{
    const struct cluster_options *options = &machine->cluster->options;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct sim_server *server;
    struct record_file file;

    if (machine->server != NULL || machine->number >= machine->cluster->n_servers)
        return;
    machine->server = server = hf_calloc(1, sizeof(*server));
    process_begin(&machine->server_process, machine->cluster->events);
    alarm_init(&server->tick, &machine->server_process, server_tick, machine);
    snprintf(server->folder, sizeof(server->folder), "%u", machine->number);
    server->book = (struct copybook){.folder = server->folder, .most = COPY_MOST};
    server->table = table_new(&(struct table_config){
        .incarnation = frame_extended_incarnation((uint64_t)machine_random(machine, INT64_MAX)),
        .now = machine_now(machine),
        .max_hold_ms = options->max_hold_ms != 0 ? options->max_hold_ms : MAX_HOLD_MS,
    });
    error = record_read(machine->records.data, machine->records.length, server_restore, machine, &file);
    if (error != NULL)
        judge_fail(machine->cluster, "disks can be read", "the lock server of %s: %s", machine->name,
                   hf_error_text(error));
    machine->records.length = file.good;
    server->batch = file.number;
    promises_restored(machine, server->table);
}

void sim_server_kill(struct machine *machine)
{
    struct sim_server *server = machine->server;

    if (server == NULL)
        return;
    if (server->writing.length > 0)
        server_put_batch(machine, false);
    for (size_t i = 0; i < machine->cluster->n_connections; i++) {
        struct connection *connection = machine->cluster->connections[i];

        if (connection->server != machine)
            continue;
        server_end_talk(connection);
        if (connection->at_server)
            tcp_close(&connection->to_node);
    }
    process_end(&machine->server_process);
    table_free(server->table);
    table_updates_free(&server->updates);
    hf_buf_free(&server->writing);
    free(server->queue);
    free(HF_STEAL(machine->server));
}

void sim_server_lose_disk(struct machine *machine)
{
    sim_server_kill(machine);
    hf_buf_free(&machine->records);
    copydisk_lose((int)machine->number);
    promises_disk_lost(machine);
}
