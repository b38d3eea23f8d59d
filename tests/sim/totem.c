/* totem.c - simulates corosync: rings of machines, and the closed process group on them.
 *
 * A ring orders messages while all its machines reach each other.  After a fault, each machine notices at a
 * different time and forms a ring of fully connected machines, while the rest still assume the old ring.  In
 * a partial partition, this takes several rounds and never settles. */
#include <string.h>

#include "tests/sim/world-private.h"

enum {
    QUICK_LEAST_MS = 20, /* until a broken ring is noticed, where no token timeout is given */
    QUICK_MOST_MS = 300,
    BOOT_MS = 50,
    REJOIN_MS = 500,
    PARTIAL_ROUNDS = 3, /* the lab saw 7 s with a token timeout of 1 s */
};

struct item {
    uint64_t ring, position; /* of a message; 0 for a view */
    struct hf_buf bytes;     /* the message; the members of a view */
    struct world_event event;
};

#define EACH_HOST(each, world, set)                                                                          \
    for (struct host * (each) = (world)->hosts; (each) < (world)->hosts + (world)->n; (each)++)              \
        if (world_has(set, (each)->number))

/* --- queues --- */

static void queue_push(struct queue *queue, struct item item)
{
    if (queue->head == queue->count)
        queue->head = queue->count = 0;
    hf_grow(&queue->list, &queue->capacity, queue->count + 1, sizeof(*queue->list));
    queue->list[queue->count++] = item;
}

static void queue_free(struct queue *queue)
{
    for (size_t i = queue->head; i < queue->count; i++)
        hf_buf_free(&queue->list[i].bytes);
    free(queue->list);
    *queue = (struct queue){0};
}

/* --- delivery --- */

/* A program that has left the group loops its messages back without corosync. */
static bool totem_is_stuck(const struct host *host)
{
    return host->hung && !host->alone;
}

static void totem_enqueue(struct host *host, const struct item *model)
{
    struct item item = *model;

    if (!host->process.runs || host->listed != host->member)
        return;
    item.bytes = (struct hf_buf){0};
    hf_buf_add(&item.bytes, model->bytes.data, model->bytes.length);
    queue_push(&host->inbox, item);
    if (host->deliver.at == SIM_NEVER)
        alarm_set(&host->deliver, world_within(host->world, 0, 2));
}

static enum cib_quorum totem_quorum(const struct host *host)
{
    return world_quorate(host->world, host->view, host->n_view) ? CIB_QUORUM_YES : CIB_QUORUM_NO;
}

static void totem_say_quorum(void *context)
{
    world_tell(context, &(struct world_event){.type = WORLD_QUORUM, .quorum = totem_quorum(context)});
}

static void totem_take_view(struct host *host, struct item *item)
{
    bool known = item->event.quorum != CIB_QUORUM_UNKNOWN;

    host->n_view = item->bytes.length / sizeof(cib_member);
    memcpy(host->view, item->bytes.data, item->bytes.length);
    item->event.members = host->view;
    item->event.n_members = host->n_view;
    item->event.quorum = known ? totem_quorum(host) : CIB_QUORUM_UNKNOWN;
    alarm_set(&host->quorum, known ? SIM_NEVER : world_within(host->world, 1, 30));
}

static void totem_deliver_next(struct host *host)
{
    struct item item = host->inbox.list[host->inbox.head++];

    if (host->inbox.head < host->inbox.count)
        alarm_set(&host->deliver, host->world->events.now + 20 * SIM_US);
    if (item.event.type == WORLD_VIEW)
        totem_take_view(host, &item);
    else if (item.ring == host->ring.id)
        host->delivered = item.position;
    item.event.bytes = item.bytes.data;
    item.event.length = item.bytes.length;
    world_note(host->world, host->number);
    world_tell(host, &item.event);
    hf_buf_free(&item.bytes);
}

static void totem_deliver(void *context)
{
    struct host *host = context;

    if (host->inbox.head < host->inbox.count && !totem_is_stuck(host))
        totem_deliver_next(host);
}

/* Tells the members on these machines that they now form the group. */
static void totem_announce(struct world *world, world_set machines, const struct ring *ring, bool with_quorum)
{
    struct item view = {.event = {.type = WORLD_VIEW,
                                  .ring = ++world->names,
                                  .sequence = ring->sequence,
                                  .heard = ring->machines,
                                  .stayed = machines,
                                  .quorum = with_quorum ? CIB_QUORUM_YES : CIB_QUORUM_UNKNOWN}};

    EACH_HOST (host, world, machines) {
        if (host->listed != 0)
            hf_buf_add(&view.bytes, &host->listed, sizeof(host->listed));
        if (host->leftover != 0 && host->leftover != host->listed)
            hf_buf_add(&view.bytes, &host->leftover, sizeof(host->leftover));
    }
    EACH_HOST (host, world, machines) {
        host->ring.safe = host->ring.position;
        view.event.alone = host->alone;
        totem_enqueue(host, &view);
    }
    hf_buf_free(&view.bytes);
}

/* --- sending --- */

static cib_member totem_member(const struct host *host)
{
    return host->process.runs ? host->member : 0;
}

/* The host has the token.  Joins and leaves are ordered like messages. */
static void totem_send(void *context)
{
    struct host *host = context;
    struct world *world = host->world;

    if (!host->ring.turns)
        return;
    while (host->listed != totem_member(host)) {
        host->listed = host->listed != 0 ? 0 : host->member;
        totem_announce(world, host->ring.machines, &host->ring, world_chance(world, 50));
    }
    while (host->outbox.head < host->outbox.count) {
        struct item item = host->outbox.list[host->outbox.head++];

        item.ring = host->ring.id;
        item.position = host->ring.position + 1;
        EACH_HOST (other, world, host->ring.machines) {
            other->ring.position = item.position;
            totem_enqueue(other, &item);
        }
        hf_buf_free(&item.bytes);
    }
}

static void totem_want_token(struct host *host)
{
    if (host->send.at == SIM_NEVER)
        alarm_set(&host->send, world_within(host->world, 0, 1));
}

void world_lose_messages(struct world *world, unsigned node, unsigned count)
{
    world->hosts[node].losses = count;
}

void world_multicast(struct world *world, unsigned node, const void *bytes, size_t length)
{
    struct host *host = &world->hosts[node];
    struct item item = {.event = {.type = WORLD_MESSAGE, .sender = host->member}};

    if (host->losses > 0) {
        host->losses--;
        return;
    }
    world_note_bytes(world, bytes, length);
    hf_buf_add(&item.bytes, bytes, length);
    queue_push(&host->outbox, item);
    totem_want_token(host);
}

/* --- from one ring to the next --- */

/* Drops the old ring's messages after position.  The host's own messages are sent again in the next ring. */
static void totem_cut_inbox(struct host *host, uint64_t position)
{
    struct queue kept = {0}, again = {0};

    for (size_t i = host->inbox.head; i < host->inbox.count; i++) {
        struct item *item = &host->inbox.list[i];

        if (item->ring != host->ring.id || item->position <= position)
            queue_push(&kept, *item);
        else if (item->event.sender == host->member)
            queue_push(&again, *item);
        else
            hf_buf_free(&item->bytes);
    }
    for (size_t i = host->outbox.head; i < host->outbox.count; i++)
        queue_push(&again, host->outbox.list[i]);
    free(host->inbox.list);
    free(host->outbox.list);
    host->inbox = kept;
    host->outbox = again;
}

static world_set totem_in_ring(struct world *world, uint64_t id)
{
    world_set set = 0;

    for (unsigned i = 0; i < world->n; i++)
        set |= (world_set)(id != 0 && world->hosts[i].ring.id == id) << i;
    return set;
}

/* Machines that move from one ring to the next together deliver the same messages of the old ring.  They may
 * see leaves before joins, and always do for a machine that both leaves and joins. */
static void totem_flush(struct world *world, world_set together, struct ring old, const struct ring *next)
{
    world_set left = old.machines & ~together;
    uint64_t least = left == 0 ? old.position : old.safe, cut;

    EACH_HOST (host, world, together) {
        least = host->delivered > least ? host->delivered : least;
    }
    cut = least + world_random(world, old.position - least + 1);
    EACH_HOST (host, world, together) {
        totem_cut_inbox(host, cut);
    }
    if ((left & next->machines) != 0 || world_chance(world, world->steps))
        totem_announce(world, together, next, false);
}

static void totem_form(struct world *world, world_set machines)
{
    struct ring ring = {.id = ++world->names, .machines = machines};
    world_set flushed = 0;

    EACH_HOST (host, world, machines) {
        if (ring.sequence <= host->ring.sequence)
            ring.sequence = host->ring.sequence + 1;
    }
    EACH_HOST (host, world, machines & ~flushed) {
        world_set together = totem_in_ring(world, host->ring.id) & machines;

        if (together != 0)
            totem_flush(world, together, host->ring, &ring);
        else
            host->listed = totem_member(host);
        flushed |= together;
    }
    EACH_HOST (host, world, machines) {
        host->ring = ring;
        host->delivered = 0;
    }
    totem_announce(world, machines, &ring, world_chance(world, 50));
}

/* --- reachability --- */

static world_set totem_heard_by(const struct host *host)
{
    world_set set = 1U << host->number;

    EACH_HOST (other, host->world, ~host->cut) {
        if (other->corosync.runs && !other->alone && !host->alone && !other->hung && !host->hung)
            set |= 1U << other->number;
    }
    return set;
}

static bool totem_all_hear(struct world *world, world_set machines)
{
    EACH_HOST (host, world, machines) {
        if ((machines & ~totem_heard_by(host)) != 0)
            return false;
    }
    return true;
}

/* Whether the host reaches a machine whose set of reachable machines differs from its own. */
static bool totem_is_partial(const struct host *host)
{
    world_set heard = totem_heard_by(host);

    EACH_HOST (other, host->world, heard) {
        if (totem_heard_by(other) != heard)
            return true;
    }
    return false;
}

bool world_share_ring(const struct world *world, unsigned one, unsigned other)
{
    const struct host *a = &world->hosts[one], *b = &world->hosts[other];

    return a->ring.id != 0 && a->ring.id == b->ring.id && a->ring.turns && !a->alone && !b->alone &&
           !a->hung && !b->hung;
}

int64_t world_notice_ms(const struct world *world)
{
    return world->token_ms == 0 ? QUICK_MOST_MS : world->token_ms * 11 / 5; /* token and consensus */
}

static int64_t totem_gather_at(const struct host *host)
{
    struct world *world = host->world;
    int64_t least = world->token_ms == 0 ? QUICK_LEAST_MS : world->token_ms;

    if (totem_is_partial(host))
        return world_within(world, least, PARTIAL_ROUNDS * world_notice_ms(world));
    return world_within(world, host->ring.turns ? QUICK_LEAST_MS : least, world_notice_ms(world));
}

/* After any change, determines which rings still work and which hosts will form a new one. */
static void totem_review(struct world *world)
{
    for (struct host *host = world->hosts; host < world->hosts + world->n; host++) {
        struct ring *ring = &host->ring;
        bool turned = ring->turns;

        if (ring->id == 0)
            continue;
        ring->turns = !totem_is_stuck(host) && totem_in_ring(world, ring->id) == ring->machines &&
                      totem_all_hear(world, ring->machines);
        if (ring->turns && !turned)
            totem_want_token(host);
        if (totem_is_stuck(host) || (ring->turns && totem_heard_by(host) == ring->machines))
            alarm_set(&host->gather, SIM_NEVER);
        else if (ring->turns != turned || host->gather.at == SIM_NEVER)
            alarm_set(&host->gather, totem_gather_at(host));
    }
}

/* A working ring usually joins the new ring as a whole or not at all, but is occasionally split. */
static void totem_gather(void *context)
{
    struct host *host = context;
    struct world *world = host->world;
    world_set machines = host->ring.turns ? host->ring.machines : 1U << host->number;
    unsigned first = (unsigned)world_random(world, world->n);
    bool tears = world_chance(world, 25);
    bool boots_alone =
        host->ring.id == 0 && host->boots > 1 && world->token_ms != 0 && world_chance(world, 50);

    if (totem_is_stuck(host)) { /* it hung before it formed its first ring */
        alarm_set(&host->gather, totem_gather_at(host));
        return;
    }
    for (unsigned i = 0; i < world->n && !boots_alone; i++) {
        const struct host *other = &world->hosts[(first + i) % world->n];
        world_set more = other->ring.turns && !tears ? other->ring.machines : 1U << other->number;

        if (totem_all_hear(world, machines | more))
            machines |= more;
    }
    if (!host->ring.turns || machines != host->ring.machines)
        totem_form(world, machines);
    totem_review(world);
}

/* --- inputs --- */

static void totem_update_alone(struct host *host)
{
    if (host->alone == (host->dead || host->left))
        return;
    host->alone = !host->alone;
    totem_form(host->world, 1U << host->number);
    queue_free(&host->outbox);
    totem_review(host->world);
}

/* Unlike the real corosync, this one also leaves the ring with its program. */
static void totem_rejoin(void *context)
{
    struct host *host = context;

    if (host->left && !host->alone) {
        queue_free(&host->inbox);
        if (host->process.runs)
            alarm_set(&host->deliver, SIM_NEVER);
    } else {
        host->left = host->stays_out || world_corosync_hangs(host->world, host->number);
    }
    totem_update_alone(host);
    if (host->left)
        alarm_set(&host->rejoin, host->world->events.now + REJOIN_MS * SIM_MS);
}

void world_stay_out(struct world *world, unsigned node, bool stays_out)
{
    world->hosts[node].stays_out = stays_out;
}

void world_keep_listed(struct world *world, unsigned node)
{
    world->hosts[node].leftover = world->hosts[node].listed;
}

bool world_keeps_listed(const struct world *world, unsigned node)
{
    return world->hosts[node].leftover != 0;
}

void world_leave_group(struct world *world, unsigned node)
{
    world->hosts[node].left = true;
    alarm_set(&world->hosts[node].rejoin, world->events.now);
}

void totem_boot(struct host *host)
{
    host->dead = host->hung = host->left = false;
    process_begin(&host->corosync, &host->world->events);
    alarm_init(&host->gather, &host->corosync, totem_gather, host);
    alarm_init(&host->send, &host->corosync, totem_send, host);
    alarm_init(&host->rejoin, &host->corosync, totem_rejoin, host);
    alarm_set(&host->gather, world_within(host->world, 0, BOOT_MS));
}

void totem_halt(struct host *host)
{
    process_end(&host->corosync);
    host->ring = (struct ring){.sequence = host->ring.sequence};
    host->listed = host->leftover = 0;
    host->alone = false;
    totem_review(host->world);
}

void totem_join(struct host *host)
{
    host->n_view = 0;
    alarm_init(&host->deliver, &host->process, totem_deliver, host);
    alarm_init(&host->quorum, &host->process, totem_say_quorum, host);
    alarm_set(&host->send, world_within(host->world, 0, BOOT_MS));
}

void totem_leave(struct host *host)
{
    queue_free(&host->inbox);
    queue_free(&host->outbox);
    totem_want_token(host);
}

void world_corosync(struct world *world, unsigned node, bool runs)
{
    struct host *host = &world->hosts[node];

    if (!host->corosync.runs)
        return;
    host->dead = !runs;
    if (host->alone || host->dead)
        totem_update_alone(host);
}

void world_hang_corosync(struct world *world, unsigned node, bool hung)
{
    struct host *host = &world->hosts[node];

    if (!host->corosync.runs || host->hung == hung)
        return;
    host->hung = hung;
    if (!hung && host->process.runs)
        alarm_set(&host->deliver, world->events.now);
    totem_review(world);
}

void world_report_empty_ring(struct world *world, world_set machines)
{
    EACH_HOST (host, world, machines) {
        if (!totem_is_stuck(host) || !host->process.runs)
            return;
    }
    totem_form(world, machines);
    totem_review(world);
    EACH_HOST (host, world, machines) {
        while (host->inbox.head < host->inbox.count)
            totem_deliver_next(host);
    }
}

void world_report_lone_ring(struct world *world, unsigned node)
{
    world_report_empty_ring(world, 1U << node);
}

bool world_corosync_hangs(const struct world *world, unsigned node)
{
    return world->hosts[node].hung || world->hosts[node].held_until > world->events.now;
}

void world_hold_deliveries(struct world *world, unsigned node, int64_t ms)
{
    world->hosts[node].held_until = world->events.now + ms * SIM_MS;
    alarm_set(&world->hosts[node].deliver, world->hosts[node].held_until);
}

void world_cables(struct world *world, const world_set *cut)
{
    for (unsigned i = 0; i < world->n; i++)
        world->hosts[i].cut = cut[i];
    totem_review(world);
}

void world_cut(struct world *world, const unsigned *side)
{
    world_set cut[WORLD_NODES] = {0};

    for (unsigned i = 0; i < world->n; i++)
        for (unsigned k = 0; k < world->n; k++)
            cut[i] |= (world_set)(side[i] != side[k]) << k;
    world_cables(world, cut);
}

void world_heal(struct world *world)
{
    world_cables(world, (const world_set[WORLD_NODES]){0});
}
