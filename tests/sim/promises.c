/* promises.c - checks that lock servers honour their grants, and that holders do not exceed them.
 *
 * Split-brain needs broken promises on a majority of servers at the same moment.  Checking each promise
 * separately, from the frames on the wire, finds protocol bugs without that coincidence. */
#include <inttypes.h>
#include <string.h>

#include "proto/lock/copy_frame.h"
#include "tests/sim/judge.h"

enum { LOCKS = 8 + WORLD_NODES, BIDS = 8 };

/* One server's latest grant of one lock. */
struct promise {
    const struct machine *holder;
    uint64_t term;
    int64_t until; /* true time, assuming the fastest server clock that is allowed */
    uint64_t boot; /* of the holder */
    uint32_t lease_ms, drain_ms;
};

struct judged_lock {
    char name[FRAME_NAME_MAX + 1];
    struct promise promises[GUARD_SERVERS_MAX];
    char on_disk[GUARD_SERVERS_MAX][FRAME_NAME_MAX + 1]; /* the holder that a restarted server would see */
    uint64_t released[GUARD_SERVERS_MAX][WORLD_NODES];   /* the term in each node's last RELEASE */
    struct {
        uint64_t term;
        uint32_t drain_ms;
    } bids[GUARD_SERVERS_MAX]
          [BIDS]; /* of a node for its own lock, by term; the answers lack the drain time */
    uint64_t tokens[WORLD_NODES], top;
    const struct machine *owner; /* of the top token */
    int64_t until;
};

struct promises {
    struct judged_lock locks[LOCKS];
    uint64_t boots[GUARD_SERVERS_MAX][WORLD_NODES]; /* in the last HELLO */
    uint64_t sums[GUARD_SERVERS_MAX][WORLD_NODES];  /* in the last AGAIN */
    struct {
        uint64_t opening;
        const struct connection *writer;
    } copies[GUARD_SERVERS_MAX];
};

struct promises *promises_new(void)
{
    return hf_calloc(1, sizeof(struct promises));
}

static struct judged_lock *promises_lock(const struct cluster *cluster, const char *name)
{
    for (struct judged_lock *lock = cluster->promises->locks; lock < cluster->promises->locks + LOCKS;
         lock++) {
        if (lock->name[0] == '\0')
            guard_copy(lock->name, sizeof(lock->name), name);
        if (strcmp(lock->name, name) == 0)
            return lock;
    }
    abort();
}

/* --- servers --- */

static bool promises_is_own_lock(const struct machine *machine, const char *name)
{
    const size_t prefix = strlen(NODE_LEASE_LOCK_PREFIX);

    return strncmp(name, NODE_LEASE_LOCK_PREFIX, prefix) == 0 &&
           strtoul(name + prefix, NULL, 10) == machine->number + 1;
}

/* The shortest true time that a server's clock can take for so long. */
static int64_t promises_true_time(int64_t ms)
{
    return ms * SIM_MS * 1000 / ((1000000 + SIM_DRIFT_PPM) / 1000);
}

static void promises_note_bid(const struct connection *connection, const struct frame_item *item)
{
    struct judged_lock *lock = promises_lock(connection->node->cluster, item->lock);
    struct promise *promise = &lock->promises[connection->server->number];

    /* A shorter drain time can reach the disk without a grant, and then applies after a restart. */
    if (promise->holder == connection->node && item->term > promise->term &&
        item->drain_ms < promise->drain_ms) {
        promise->until -= promises_true_time(promise->drain_ms - item->drain_ms);
        promise->drain_ms = item->drain_ms;
    }
    if (item->term > promise->term || promise->holder != connection->node) {
        lock->bids[connection->server->number][item->term % BIDS].term = item->term;
        lock->bids[connection->server->number][item->term % BIDS].drain_ms = item->drain_ms;
    }
}

/* A node counts on the drain time only for its own lock. */
static int64_t promises_hold_ms(const struct connection *connection, const struct frame_item *item,
                                struct promise *promise)
{
    const struct judged_lock *lock = promises_lock(connection->node->cluster, item->lock);
    unsigned server = connection->server->number;

    if (!promises_is_own_lock(connection->node, item->lock))
        return item->lease_ms;
    if (lock->bids[server][item->term % BIDS].term == item->term &&
        (item->term != promise->term || promise->holder != connection->node))
        promise->drain_ms = lock->bids[server][item->term % BIDS].drain_ms;
    return (int64_t)item->lease_ms + promise->drain_ms;
}

static void promises_grant(const struct connection *connection, const struct frame_item *item,
                           struct promise *promise)
{
    struct cluster *cluster = connection->node->cluster;
    bool another = promise->holder != NULL && promise->holder != connection->node;
    int64_t now = cluster->events->now;
    const char *on_disk = promises_lock(cluster, item->lock)->on_disk[connection->server->number];

    if (strcmp(on_disk, connection->node->name) != 0)
        judge_fail(cluster, "a lock server keeps its word", "%s promises %s to %s, and its disk says '%s'",
                   connection->server->name, item->lock, connection->node->name, on_disk);
    if (promise->term == 0 && now < promise->until)
        judge_fail(cluster, "a lock server keeps its word",
                   "%s grants %s during a lease that it has forgotten", connection->server->name, item->lock);
    if (another && now < promise->until)
        judge_fail(cluster, "a lock server keeps its word",
                   "%s grants %s to %s, %" PRId64 " ms before the lease of %s ends", connection->server->name,
                   item->lock, connection->node->name, (promise->until - now) / SIM_MS,
                   promise->holder->name);
    if (item->term < promise->term + another)
        judge_fail(cluster, "terms rise", "%s grants %s at term %" PRIu64 " after %" PRIu64,
                   connection->server->name, item->lock, item->term, promise->term);
    promise->until = now + promises_true_time(promises_hold_ms(connection, item, promise)) - SIM_US;
    promise->holder = connection->node;
    promise->term = item->term;
    promise->lease_ms = item->lease_ms;
    promise->boot = cluster->promises->boots[connection->server->number][connection->node->number];
}

/* A revocation voids the grants to a boot that has ended, but not those to the next boot. */
static void promises_revoke(const struct machine *server, uint64_t boot)
{
    struct cluster *cluster = server->cluster;

    for (unsigned i = 0; i < cluster->options.nodes; i++)
        if (cluster->machines[i].boot == boot && cluster->machines[i].kernel.runs)
            judge_fail(cluster, "only the dead lose locks early", "the locks of %s are revoked while it runs",
                       cluster->machines[i].name);
    for (size_t i = 0; i < LOCKS; i++)
        if (cluster->promises->locks[i].promises[server->number].boot == boot)
            cluster->promises->locks[i].promises[server->number].until = 0;
}

static void promises_renew(void *context, const struct table_lock_status *status)
{
    const struct connection *connection = context;
    struct promise *promise =
        &promises_lock(connection->node->cluster, status->lock)->promises[connection->server->number];
    struct frame_item item = {.op = FRAME_RENEWED, .term = status->term, .lease_ms = promise->lease_ms};

    if (status->remaining == 0 || strcmp(status->holder, connection->node->name) != 0)
        return;
    guard_copy(item.lock, sizeof(item.lock), status->lock);
    promises_grant(connection, &item, promise);
    if (promises_is_own_lock(connection->node, item.lock))
        lease_judge_promised(connection->node, false);
}

/* A node with many locks renews them all with one sum.  The answer does not name them. */
static void promises_sum(const struct connection *connection, const struct table *table,
                         const struct frame *frame)
{
    uint64_t *sum =
        &connection->node->cluster->promises->sums[connection->server->number][connection->node->number];

    if (frame->type == FRAME_AGAIN)
        *sum = frame->sum;
    else if (frame->type == FRAME_SUM && frame->sum == *sum)
        table_walk(table, machine_now(connection->server), NULL, promises_renew, (void *)connection);
}

void promises_frame(const struct connection *connection, const struct table *table, const void *bytes,
                    size_t length)
{
    struct frame frame;
    struct frame_item items[FRAME_ITEMS_MAX];
    uint64_t boot;

    if (frame_decode(bytes, length, &frame, items) != NULL)
        abort(); /* the simulated network never corrupts data */
    memcpy(&boot, frame.boot, sizeof(boot));
    if (frame.type == FRAME_HELLO)
        connection->node->cluster->promises->boots[connection->server->number][connection->node->number] =
            boot;
    if (frame.type == FRAME_REVOKE)
        promises_revoke(connection->server, boot);
    promises_sum(connection, table, &frame);
    for (const struct frame_item *item = items; item < items + frame.items; item++) {
        bool grants = frame.type == FRAME_REPLY && (item->op == FRAME_GRANTED || item->op == FRAME_RENEWED);
        bool releases = frame.type == FRAME_REQUEST && item->op == FRAME_RELEASE;
        /* A request can contain a bid and its release.  The grant is then seen after the release. */
        bool confirms = frame.type == FRAME_REPLY && item->op == FRAME_RELEASED;
        struct judged_lock *lock;
        struct promise *promise;
        uint64_t *released;

        if (frame.type == FRAME_REQUEST && item->op == FRAME_ACQUIRE &&
            promises_is_own_lock(connection->node, item->lock))
            promises_note_bid(connection, item);
        if (!grants && !releases && !confirms)
            continue;
        lock = promises_lock(connection->node->cluster, item->lock);
        promise = &lock->promises[connection->server->number];
        released = &lock->released[connection->server->number][connection->node->number];
        if (releases)
            *released = item->term;
        if (grants)
            promises_grant(connection, item, promise);
        else if (promise->holder == connection->node && *released >= promise->term)
            promise->until = 0;
        if (promises_is_own_lock(connection->node, item->lock))
            lease_judge_promised(connection->node, !grants);
    }
}

int64_t promises_held_until(const struct machine *machine, const char *name)
{
    const struct judged_lock *lock = promises_lock(machine->cluster, name);
    const struct promise *end = lock->promises + machine->cluster->n_servers;
    int64_t latest = 0;

    for (const struct promise *one = lock->promises; one < end; one++) {
        unsigned covering = 0;

        for (const struct promise *other = lock->promises; other < end; other++)
            covering +=
                other->holder == machine && other->boot == machine->boot && other->until >= one->until;
        if (covering > machine->cluster->n_servers / 2 && one->until > latest)
            latest = one->until;
    }
    return latest;
}

static void promises_check_restored(void *context, const struct table_lock_status *status)
{
    struct machine *server = context;
    const struct promise *promise = &promises_lock(server->cluster, status->lock)->promises[server->number];

    if (server->cluster->events->now < promise->until && strcmp(status->holder, promise->holder->name) != 0)
        judge_fail(server->cluster, "a lock server keeps its word",
                   "%s starts, and does not know that %s holds %s", server->name, promise->holder->name,
                   status->lock);
}

void promises_restored(struct machine *server, const struct table *table)
{
    table_walk(table, machine_now(server), NULL, promises_check_restored, server);
}

static void promises_record(void *context, const struct record *record)
{
    const struct machine *server = context;

    if (record->kind == RECORD_LOCK)
        guard_copy(promises_lock(server->cluster, record->lock)->on_disk[server->number], FRAME_NAME_MAX + 1,
                   record->node);
}

void promises_written(struct machine *server)
{
    struct record_file file;

    hf_error_free(record_read(server->records.data, server->records.length, promises_record, server, &file));
}

/* The server's leases remain valid even though its disk is lost. */
void promises_disk_lost(struct machine *server)
{
    struct promises *promises = server->cluster->promises;

    for (size_t i = 0; i < LOCKS; i++)
        promises->locks[i].promises[server->number].term = 0;
    promises->copies[server->number].opening = 0;
}

void promises_copy(const struct connection *connection, const void *message, const void *answer)
{
    struct cluster *cluster = connection->node->cluster;
    struct hf_reader reader = hf_reader(message, 1 + sizeof(uint64_t));
    bool opens = hf_get_u8(&reader) == COPY_OPEN;
    uint64_t number = hf_get_u64(&reader);
    enum copy_answer said = ((const uint8_t *)answer)[1];
    unsigned server = connection->server->number;

    if (said != COPY_DONE && said != COPY_BLANK)
        return;
    if (opens ? number < cluster->promises->copies[server].opening
              : connection != cluster->promises->copies[server].writer)
        judge_fail(cluster, "a copy has one writer", "%s lets %s %s it after a later opening",
                   connection->server->name, connection->node->name, opens ? "open" : "write");
    if (opens) {
        cluster->promises->copies[server].opening = number;
        cluster->promises->copies[server].writer = connection;
    }
}

/* --- holders --- */

static void promises_counted_on(struct machine *machine, struct judged_lock *lock, int64_t local)
{
    struct cluster *cluster = machine->cluster;
    int64_t until = machine_when(machine, local);
    unsigned covering = 0;

    if (until <= cluster->events->now)
        return;
    lock->until = until;
    for (unsigned i = 0; i < cluster->n_servers; i++)
        covering += lock->promises[i].holder == machine && lock->promises[i].until >= until;
    if (covering <= cluster->n_servers / 2 && !machine->served_alone)
        judge_fail(cluster, "a lease is a majority's",
                   "%s counts on %s for longer than %u of %u servers keep it", machine->name, lock->name,
                   cluster->n_servers - covering, cluster->n_servers);
}

static void promises_lock_news(struct machine *machine, const struct guard_lock *news)
{
    struct judged_lock *lock = promises_lock(machine->cluster, news->want.lock);

    if (news->state != LEASE_OWNING) {
        if (lock->owner == machine)
            lock->until = 0;
        return;
    }
    if (news->until <= machine_now(machine))
        return;
    /* A node's own token only has to change, and the servers may not have heard of a node that served alone.
     */
    if (news->token < lock->top + (lock->owner != machine || lock->until == 0) &&
        !(promises_is_own_lock(machine, lock->name) && lock->owner->served_alone))
        judge_fail(machine->cluster, "terms rise", "%s owns %s with token %" PRIu64 " after %" PRIu64,
                   machine->name, lock->name, news->token, lock->top);
    lock->top = lock->tokens[machine->number] = news->token;
    lock->owner = machine;
    promises_counted_on(machine, lock, news->until);
}

void promises_news(struct machine *machine, const struct guard_frame *frame)
{
    if (frame->type == GUARD_LOCK)
        promises_lock_news(machine, &frame->lock);
    if (frame->type == GUARD_NODE_LEASE && frame->node_lease.token != 0) {
        HF_CLEANUP(hf_freep) char *name = hf_asprintf(NODE_LEASE_LOCK_PREFIX "%u", machine->number + 1);

        promises_counted_on(machine, promises_lock(machine->cluster, name), frame->node_lease.held_until);
    }
    for (unsigned i = 0; frame->type == GUARD_TIMES && i < frame->times.count; i++)
        promises_counted_on(machine, promises_lock(machine->cluster, frame->times.items[i].lock),
                            frame->times.items[i].until);
}

uint64_t promises_token(const struct machine *machine, const char *lock)
{
    return promises_lock(machine->cluster, lock)->tokens[machine->number];
}

int cluster_holder(const struct cluster *cluster, const char *name)
{
    const struct judged_lock *lock = promises_lock(cluster, name);

    return lock->owner != NULL && lock->until > cluster->events->now ? (int)lock->owner->number : -1;
}
