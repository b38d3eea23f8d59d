/* ties.c - replays takeovers in which several nodes of equal rank bid at the same moment.
 *
 *     ties [RUNS]
 *
 * The real holder and the real lock table run in simulated time.  Each node is closest to the server on its
 * own machine, so the votes split when the owner loses power.  The test counts the terms that a takeover uses
 * up, and prints how long it took.  It also times the locks that a restart in place needs, and counts the
 * requests of an idle cluster. */
#include <stdio.h>
#include <string.h>

#include "arbiter/table.h"
#include "daemon/lease/lease.h"

#define US INT64_C(1000)
#define MS (1000 * US)

/* Fencing ends a lease early, which matters only if the lease is long. */
#define SHORT_LEASE (300 * MS)
#define LONG_LEASE (40000 * MS)
#define FENCING_TIME (2000 * MS)
#define TAKEOVER_AFTER_FENCING (1000 * MS)

enum { NODES_MAX = 6, SERVERS_MAX = 5, PACKETS_MAX = 4096, LOCKS_MAX = 10, DISK = -1 };

static const char *const node_names[NODES_MAX] = {"n0", "n1", "n2", "n3", "n4", "n5"};

struct scenario {
    const char *name;
    int nodes, servers; /* n0 is the owner; server i runs on the machine of node i */
    int locks;
    uint32_t drain_ms;
    bool server_survives; /* only the owner's guard stops */
    bool fenced;          /* the owner's locks are revoked while its server still seems to be alive */
    bool slow_disks;      /* a write takes longer than a tied bid waits for a silent server */
    bool young;           /* the guards started less than a lease and their longest drain time ago */
    unsigned old_nodes;   /* a bit for each node that has no rule for ties, as in version 0.2.0 */
};

struct packet {
    int64_t at;
    int node, server; /* node is DISK for a completed write */
    bool to_server;
    uint64_t ticket;
    size_t length;
    uint8_t bytes[FRAME_MAX];
};

struct site {
    const struct scenario *scenario;
    uint64_t random;
    int64_t now, lease;
    struct lease *nodes[NODES_MAX];
    struct table *servers[SERVERS_MAX];
    int64_t delay[NODES_MAX][SERVERS_MAX], write_time[SERVERS_MAX];
    struct packet packets[PACKETS_MAX]; /* by time, the earliest last */
    size_t packet_count;
    unsigned owned, requests[NODES_MAX];
    uint64_t top_token;
};

static int64_t pick(struct site *site, int64_t below)
{
    site->random = frame_summand(site->random, 1, false);
    return (int64_t)(site->random % (uint64_t)below);
}

static void post(struct site *site, struct packet packet, const char *bytes)
{
    size_t at = site->packet_count++;

    if (at == PACKETS_MAX)
        abort();
    if (bytes != NULL)
        memcpy(packet.bytes, bytes, packet.length);
    for (; at > 0 && site->packets[at - 1].at <= packet.at; at--)
        site->packets[at] = site->packets[at - 1];
    site->packets[at] = packet;
}

static void transmit(struct site *site, int node, int server, bool to_server, const char *bytes,
                     size_t length)
{
    post(site,
         (struct packet){.at = site->now + site->delay[node][server],
                         .node = node,
                         .server = server,
                         .to_server = to_server,
                         .length = length},
         bytes);
}

static void step_node(struct site *site, int node, struct lease_event event)
{
    struct lease_updates updates HF_CLEANUP(lease_updates_free) = {0};

    event.now = site->now;
    if (site->nodes[node] != NULL)
        lease_step(site->nodes[node], &event, &updates);
    for (size_t i = 0; i < updates.count; i++) {
        const struct lease_update *update = &updates.items[i];

        if (update->action == LEASE_SEND) {
            site->requests[node]++;
            transmit(site, node, (int)update->server, true, updates.bytes.data + update->offset,
                     update->length);
        } else if (update->action == LEASE_OWNED) {
            site->owned++;
            if (update->token > site->top_token)
                site->top_token = update->token;
        }
    }
}

static void step_server(struct site *site, int server, struct table_event event)
{
    struct table_updates updates HF_CLEANUP(table_updates_free) = {0};

    event.now = site->now;
    event.cluster = "c";
    if (site->servers[server] != NULL)
        table_step(site->servers[server], &event, &updates);
    for (size_t i = 0; i < updates.count; i++) {
        const struct table_update *update = &updates.items[i];
        struct packet written = {.at = site->now + site->write_time[server],
                                 .node = DISK,
                                 .server = server,
                                 .ticket = update->ticket};

        if (update->action == TABLE_SEND)
            transmit(site, (int)update->conn, server, false, updates.bytes.data + update->offset,
                     update->length);
        else if (update->action == TABLE_PERSIST)
            post(site, written, NULL);
    }
}

static void deliver(struct site *site, struct packet packet)
{
    if (packet.node == DISK)
        step_server(site, packet.server,
                    (struct table_event){.type = TABLE_PERSISTED, .ticket = packet.ticket});
    else if (packet.to_server)
        step_server(site, packet.server,
                    (struct table_event){.type = TABLE_FRAME,
                                         .conn = (uint32_t)packet.node,
                                         .node = node_names[packet.node],
                                         .bytes = packet.bytes,
                                         .length = packet.length});
    else
        step_node(site, packet.node,
                  (struct lease_event){.type = LEASE_FRAME,
                                       .server = (unsigned)packet.server,
                                       .bytes = packet.bytes,
                                       .length = packet.length});
}

static int64_t node_due(const struct site *site, int node)
{
    return site->nodes[node] != NULL ? lease_deadline(site->nodes[node]) : INT64_MAX;
}

static int64_t server_due(const struct site *site, int server)
{
    return site->servers[server] != NULL ? table_deadline(site->servers[server]) : INT64_MAX;
}

/* Runs for so long, or until all locks have got an owner. */
static void run(struct site *site, int64_t length)
{
    int64_t until = site->now + length;

    for (site->owned = 0; site->now < until && site->owned < (unsigned)site->scenario->locks;) {
        int64_t next = until;

        if (site->packet_count > 0 && site->packets[site->packet_count - 1].at < next)
            next = site->packets[site->packet_count - 1].at;
        for (int i = 0; i < NODES_MAX; i++)
            next = node_due(site, i) < next ? node_due(site, i) : next;
        for (int i = 0; i < SERVERS_MAX; i++)
            next = server_due(site, i) < next ? server_due(site, i) : next;
        site->now = next > site->now ? next : site->now + 1;
        while (site->packet_count > 0 && site->packets[site->packet_count - 1].at <= site->now)
            deliver(site, site->packets[--site->packet_count]);
        for (int i = 0; i < NODES_MAX; i++)
            if (node_due(site, i) <= site->now)
                step_node(site, i, (struct lease_event){.type = LEASE_TICK});
        for (int i = 0; i < SERVERS_MAX; i++)
            if (server_due(site, i) <= site->now)
                step_server(site, i, (struct table_event){.type = TABLE_TICK});
    }
}

static void start_node(struct site *site, int node)
{
    static const char *const locks[LOCKS_MAX] = {"cluster", "vip/a", "vip/b", "vip/c", "vip/d",
                                                 "vip/e",   "vip/f", "vip/g", "vip/h", "vip/i"};
    const struct scenario *scenario = site->scenario;
    struct lease_config config = {.servers = (unsigned)scenario->servers,
                                  .lease_ms = (uint32_t)(site->lease / MS),
                                  .drain_ms = scenario->drain_ms,
                                  .boot = {(uint8_t)node},
                                  .node = (scenario->old_nodes >> node & 1) != 0 ? NULL : node_names[node],
                                  .seed = (uint64_t)pick(site, INT64_MAX),
                                  .sum_from = LOCKS_MAX,
                                  .now = site->now,
                                  .open_until = scenario->young ? site->now + 30 * site->lease : 1};

    site->nodes[node] = lease_new(&config);
    for (int i = 0; i < scenario->servers; i++) {
        site->delay[node][i] = i == node ? 30 * US : (600 + pick(site, 600)) * US;
        step_node(site, node, (struct lease_event){.type = LEASE_LINK_UP, .server = (unsigned)i});
    }
    for (int i = 0; i < scenario->locks; i++)
        step_node(
            site, node,
            (struct lease_event){.type = LEASE_WANT, .lock = locks[i], .drain_ms = LEASE_DRAIN_DEFAULT});
}

static struct site *site_new(const struct scenario *scenario, uint64_t seed)
{
    struct site *site = hf_calloc(1, sizeof(*site));

    site->scenario = scenario;
    site->random = seed;
    site->now = site->lease = scenario->fenced ? LONG_LEASE : SHORT_LEASE;
    for (int i = 0; i < scenario->servers; i++) {
        site->write_time[i] = (200 + pick(site, 3000)) * US + (scenario->slow_disks ? site->lease / 3 : 0);
        site->servers[i] = table_new(&(struct table_config){
            .incarnation = frame_extended_incarnation((uint64_t)i << 32), .now = site->now});
        step_server(site, i, (struct table_event){.type = TABLE_TEACH, .fresh = true});
    }
    for (int i = 0; i < scenario->nodes; i++) {
        start_node(site, i);
        run(site, site->lease + pick(site, site->lease));
    }
    return site;
}

static void site_free(struct site *site)
{
    for (int i = 0; i < NODES_MAX; i++)
        lease_free(site->nodes[i]);
    for (int i = 0; i < SERVERS_MAX; i++)
        table_free(site->servers[i]);
    free(site);
}

static int by_size(const void *a, const void *b)
{
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

static void fence_owner(struct site *site)
{
    static const uint8_t boot[FRAME_BOOT_BYTES] = {0};

    run(site, FENCING_TIME);
    step_node(site, 1, (struct lease_event){.type = LEASE_REVOKE, .node = node_names[0], .boot = boot});
}

/* Without old nodes, a takeover needs the tied bid and one more. */
static bool replay(const struct scenario *scenario, size_t runs)
{
    HF_CLEANUP(hf_freep) double *times = hf_calloc(runs, sizeof(double));
    unsigned tied = 0, late = 0, allowed = scenario->old_nodes != 0 ? 4 : 2;
    uint64_t most = 0;

    for (size_t i = 0; i < runs; i++) {
        struct site *site = site_new(scenario, i);
        int64_t off = site->now + scenario->drain_ms * MS;
        uint64_t token = site->top_token;

        lease_free(HF_STEAL(site->nodes[0]));
        if (!scenario->server_survives)
            table_free(HF_STEAL(site->servers[0]));
        if (scenario->fenced)
            fence_owner(site);
        run(site, scenario->fenced ? TAKEOVER_AFTER_FENCING : off - site->now + 40 * site->lease);
        times[i] = (double)(site->now - off) / (double)site->lease;
        late += site->owned < (unsigned)scenario->locks;
        tied += site->top_token > token + 1;
        most = site->top_token - token > most ? site->top_token - token : most;
        site_free(site);
    }
    qsort(times, runs, sizeof(double), by_size);
    printf("%-48s %3zu %% tied, at most %u terms; in leases: median %.2f, p99 %.2f, worst %.2f\n",
           scenario->name, 100 * tied / runs, (unsigned)most, times[runs / 2], times[runs * 99 / 100],
           times[runs - 1]);
    if (tied > 0 && late == 0 && most <= allowed)
        return true;
    printf("FAILED: %u runs were tied, %u got no owner in time, and %u terms are allowed\n", tied, late,
           allowed);
    return false;
}

static void give_up(struct site *site, int node)
{
    step_node(site, node, (struct lease_event){.type = LEASE_UNWANT, .lock = "cluster"});
    step_node(site, node, (struct lease_event){.type = LEASE_GATE_CLOSED, .lock = "cluster"});
}

static void choose(struct site *site, int node)
{
    step_node(site, node, (struct lease_event){.type = LEASE_WANT, .lock = "cluster", .is_chosen = true});
}

/* A service that is restarted in place gives its lock up, and a standby has it for a moment.  The first node
 * has not seen that term. */
static bool owner_returns_promptly(size_t runs)
{
    const struct scenario scenario = {.nodes = 2, .servers = 3, .locks = 1, .fenced = true};
    int64_t worst = 0;

    for (size_t i = 0; i < runs; i++) {
        struct site *site = site_new(&scenario, i);

        for (int k = 0; k < scenario.servers; k++)
            site->delay[i % 2][k] = (30 + pick(site, 3000)) * US;
        for (int node = 0; node < scenario.nodes; node++) {
            int64_t wanted_at;

            give_up(site, node);
            run(site, site->lease);
            give_up(site, !node);
            run(site, 100 * MS);
            wanted_at = site->now;
            choose(site, node);
            run(site, site->lease);
            worst = site->now - wanted_at > worst ? site->now - wanted_at : worst;
            give_up(site, node); /* In the next round, the two have changed places. */
            choose(site, !node);
            run(site, site->lease);
            choose(site, node);
            run(site, site->lease);
        }
        site_free(site);
    }
    printf("%sa former owner gets a free lock within %d ms\n",
           worst < 50 * MS ? "" : "FAILED: ", (int)(worst / MS));
    return worst < 50 * MS;
}

static void want_drain(struct site *site, uint32_t drain_ms)
{
    step_node(
        site, 0,
        (struct lease_event){.type = LEASE_WANT, .lock = "node/1", .drain_ms = drain_ms, .lasting = true});
}

/* Between the stop and the start of such a service, the node lease has a shorter drain time.  The servers may
 * still be writing that when the start needs the longer one again. */
static bool drain_returns_promptly(size_t runs)
{
    enum { SHORT_MS = 1000, LONG_MS = 15000 };
    const struct scenario scenario = {.nodes = 1, .servers = 3, .locks = 1, .fenced = true};
    unsigned late = 0;

    for (size_t i = 0; i < runs; i++) {
        struct site *site = site_new(&scenario, i);
        struct lease_lock_status status;

        want_drain(site, LONG_MS);
        run(site, site->lease);
        run(site, site->lease);
        want_drain(site, SHORT_MS);
        run(site, pick(site, 6 * MS));
        want_drain(site, LONG_MS);
        run(site, 50 * MS);
        lease_lock_status(site->nodes[0], "node/1", &status);
        late += status.state != LEASE_OWNING || status.drain_ms != LONG_MS;
        site_free(site);
    }
    printf("%sa drain time that changes twice was granted late in %u runs\n",
           late == 0 ? "" : "FAILED: ", late);
    return late == 0;
}

/* The owner sends each server four requests in a lease, and a waiting node sends two. */
static bool idle_cluster_is_quiet(int locks)
{
    enum { LEASES = 10, SERVERS = 3 };
    const struct scenario scenario = {.nodes = 3, .servers = SERVERS, .locks = locks};
    struct site *site = site_new(&scenario, 1);
    bool quiet;

    run(site, site->lease);
    memset(site->requests, 0, sizeof(site->requests));
    run(site, LEASES * site->lease);
    quiet = site->requests[0] == 4 * LEASES * SERVERS && site->requests[1] == 2 * LEASES * SERVERS;
    printf("%sidle with %d locks: in %d leases, the owner sent %u requests and a waiting node %u\n",
           quiet ? "" : "FAILED: ", locks, LEASES, site->requests[0], site->requests[1]);
    site_free(site);
    return quiet;
}

int main(int argc, char **argv)
{
    static const struct scenario scenarios[] = {
        {"2 bidders, 3 servers", 3, 3, 1, .drain_ms = 0},
        {"2 bidders, 3 servers, 10 locks", 3, 3, LOCKS_MAX, .drain_ms = 0},
        {"2 bidders, 3 servers, with a drain time", 3, 3, 1, .drain_ms = 1000},
        {"2 bidders, 3 servers, the first is old", 3, 3, 1, .old_nodes = 1 << 1},
        {"2 bidders, 3 servers, the second is old", 3, 3, 1, .old_nodes = 1 << 2},
        {"2 bidders, 3 servers, soon after their start", 3, 3, 1, .young = true},
        {"the same, the first is old", 3, 3, 1, .young = true, .old_nodes = 1 << 1},
        {"the same, the second is old", 3, 3, 1, .young = true, .old_nodes = 1 << 2},
        {"2 bidders, 3 servers, after fencing", 3, 3, 1, .fenced = true},
        {"2 bidders, 5 servers with slow disks", 3, 5, 1, .slow_disks = true},
        {"5 bidders, 3 servers, after fencing", 6, 3, 1, .fenced = true},
        {"4 bidders, 5 servers, after fencing", 5, 5, 1, .fenced = true},
        {"5 bidders, 3 servers", 6, 3, 1, .drain_ms = 0},
        {"5 bidders, 3 servers that all survive", 6, 3, 1, .server_survives = true},
        {"2 bidders, 5 servers", 3, 5, 1, .drain_ms = 0},
        {"4 bidders, 5 servers", 5, 5, 1, .drain_ms = 0},
        {"5 bidders, 5 servers that all survive", 6, 5, 1, .server_survives = true},
        {"4 bidders, 5 servers, two are old", 5, 5, 1, .old_nodes = 1 << 1 | 1 << 3},
    };
    size_t runs = argc > 1 ? strtoul(argv[1], NULL, 10) : 100;
    bool passed = runs > 0;

    for (size_t i = 0; runs > 0 && i < HF_ARRAY_LENGTH(scenarios); i++)
        passed = replay(&scenarios[i], runs) && passed;
    passed = owner_returns_promptly(runs) && passed;
    passed = drain_returns_promptly(runs) && passed;
    passed = idle_cluster_is_quiet(1) && passed;
    passed = idle_cluster_is_quiet(LOCKS_MAX) && passed;
    return passed ? 0 : 1;
}
