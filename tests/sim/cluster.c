/* cluster.c - a cluster's life, what stories do to it and what they see of it; see cluster.h. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tests/locksim/copydisk.h"
#include "tests/sim/judge.h"

enum { USUAL_LEASE_MS = 300, WRONG_MOST = 4096, CALM_MS = 100, LOOK_MS = 10 };

void judge_fail(struct cluster *cluster, const char *rule, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    if (cluster->rule == NULL)
        cluster->rule = rule;
    if (cluster->wrong.length < WRONG_MOST)
        hf_buf_printf(&cluster->wrong, "at %" PRId64 " ms, against '%s': %s\n", world_now(cluster->world),
                      rule, text);
    if (cluster->options.print)
        printf("%9" PRId64 " VIOLATION of '%s': %s\n", world_now(cluster->world), rule, text);
}

/* --- machines and programs --- */

void cluster_power_on(struct cluster *cluster, unsigned node)
{
    struct machine *machine = &cluster->machines[node];

    machine_boot(machine);
    sim_server_start(machine);
    if (node >= cluster->options.nodes)
        return;
    sim_guard_start(machine);
    sim_runner_start(machine);
    world_start(cluster->world, node);
}

void cluster_power_off(struct cluster *cluster, unsigned node)
{
    machine_halt(&cluster->machines[node]);
}

void cluster_crash(struct cluster *cluster, unsigned node, int64_t ms)
{
    if (!cluster->machines[node].kernel.runs)
        return;
    world_exit(cluster->world, node);
    alarm_set(&cluster->machines[node].restart, cluster->events->now + ms * SIM_MS);
}

void cluster_kill(struct cluster *cluster, unsigned node, int64_t ms)
{
    cluster_crash(cluster, node, ms);
    sim_runner_kill(&cluster->machines[node]);
}

void cluster_runner(struct cluster *cluster, unsigned node)
{
    sim_runner_kill(&cluster->machines[node]);
    sim_runner_start(&cluster->machines[node]);
}

void cluster_stop_runner(struct cluster *cluster, unsigned node, bool stopped)
{
    (stopped ? sim_runner_kill : sim_runner_start)(&cluster->machines[node]);
}

void cluster_stop_guard(struct cluster *cluster, unsigned node, bool stopped)
{
    process_stop(&cluster->machines[node].guard_process, stopped);
}

void cluster_upgrade(struct cluster *cluster, unsigned node)
{
    struct machine *machine = &cluster->machines[node];

    machine->first_release = false;
    sim_guard_kill(machine);
    if (machine->kernel.runs)
        sim_guard_start(machine);
}

void cluster_forget_servers(struct cluster *cluster, unsigned node)
{
    free(HF_STEAL(cluster->machines[node].arranged));
    cluster->machines[node].has_key = false;
    sim_server_lose_disk(&cluster->machines[node]);
}

void cluster_break_fencing(struct cluster *cluster, bool broken)
{
    cluster->fencing_broken = broken;
}

void cluster_failures(struct cluster *cluster, unsigned start_percent, unsigned stop_percent)
{
    for (unsigned i = 0; i < cluster->options.nodes; i++) {
        cluster->machines[i].ailments.start_percent = start_percent;
        cluster->machines[i].ailments.stop_percent = stop_percent;
    }
}

/* --- cables --- */

unsigned cluster_decider(const struct cluster *cluster)
{
    int holder = cluster_holder(cluster, NODE_CLUSTER_LOCK);

    return holder >= 0 ? (unsigned)holder : world_witness(cluster->world);
}

void cluster_favour(struct cluster *cluster, unsigned node)
{
    if (!cluster->options.locks)
        world_move_witness(cluster->world, node);
    cluster->side[cluster->options.nodes] = cluster->side[node];
    for (unsigned from = 0; from < cluster->n_machines; from++)
        for (unsigned to = 0; to < cluster->n_machines; to++)
            cluster->cables[from][to].cut = cluster->side[from] != cluster->side[to];
}

void cluster_cut(struct cluster *cluster, const unsigned *side)
{
    memcpy(cluster->side, side, cluster->options.nodes * sizeof(*side));
    world_cut(cluster->world, side);
    cluster_favour(cluster, cluster_decider(cluster));
}

void cluster_heal(struct cluster *cluster)
{
    cluster_cut(cluster, (const unsigned[WORLD_NODES]){0});
}

void cluster_bar(struct cluster *cluster, unsigned node, const char *lock, bool barred)
{
    struct ailments *ailments = &cluster->machines[node].ailments;

    guard_copy(ailments->barred, sizeof(ailments->barred), barred ? lock : "");
}

/* --- time --- */

void cluster_elapse(struct cluster *cluster, int64_t ms)
{
    world_elapse(cluster->world, ms);
}

bool cluster_is_settled(const struct cluster *cluster)
{
    bool coordinated = false;

    for (const struct machine *machine = cluster->machines;
         machine < cluster->machines + cluster->options.nodes; machine++) {
        const struct node *node = daemon_node(machine);

        if (machine->restart.at != SIM_NEVER)
            return false;
        if (node != NULL && (!daemon_knows_all(machine) || !cib_replica_in_sync(node_replica(node))))
            return false;
        coordinated |= node != NULL && node_settled(node) &&
                       (!cluster->options.locks || cib_replica_open(node_replica(node)));
    }
    return coordinated;
}

bool cluster_settle(struct cluster *cluster, int64_t ms)
{
    for (int64_t calm = 0; ms > 0; ms -= LOOK_MS) {
        cluster_elapse(cluster, LOOK_MS);
        calm = cluster_is_settled(cluster) ? calm + LOOK_MS : 0;
        if (calm == CALM_MS)
            return true;
    }
    return false;
}

static bool is_answered(struct world *world, void *context)
{
    return ((const struct cluster *)context)->reply != NULL;
}

enum hf_error_kind cluster_request(struct cluster *cluster, unsigned node, const char *request, int64_t ms)
{
    if (!world_is_on(cluster->world, node))
        return HF_FAILED;
    free(HF_STEAL(cluster->reply));
    daemon_request(&cluster->machines[node], ++cluster->requests, request);
    return world_until(cluster->world, is_answered, cluster, ms) ? cluster->answer : HF_TIMED_OUT;
}

/* --- for those who watch --- */

static int where_at_least(const struct cluster *cluster, const char *resource, enum service_state state)
{
    int where = -1, vip = vip_agent_index(cluster, resource);

    for (unsigned i = 0; i < cluster->options.nodes; i++) {
        const struct service *service = service_find(&cluster->machines[i], resource);

        if (vip >= 0 ? owners_answers(&cluster->machines[i], (unsigned)vip)
                     : service != NULL && service->state >= state &&
                           sim_gate_passes(&cluster->machines[i], service))
            where = where == -1 ? (int)i : -2;
    }
    return where;
}

int cluster_where(const struct cluster *cluster, const char *resource)
{
    return where_at_least(cluster, resource, SERVICE_STARTED);
}

int cluster_promoted(const struct cluster *cluster, const char *resource)
{
    return where_at_least(cluster, resource, SERVICE_PROMOTED);
}

const char *cluster_runs_with(const struct cluster *cluster, unsigned node, const char *resource)
{
    const struct service *service = service_find(&cluster->machines[node], resource);

    return service == NULL ? NULL : service->runs_with;
}

bool cluster_has_leases(const struct cluster *cluster, unsigned node)
{
    return sim_guard_has_servers(&cluster->machines[node]);
}

const xmlNode *cluster_cib(const struct cluster *cluster, unsigned number)
{
    const struct node *node = daemon_node(&cluster->machines[number]);

    return node == NULL ? NULL : cib_document_root(cib_replica_document(node_replica(node)));
}

static unsigned count_in(const struct hf_buf *lines, const char *text)
{
    unsigned count = 0;

    for (const char *at = hf_buf_text(lines); (at = strstr(at, text)) != NULL; at++)
        count++;
    return count;
}

unsigned cluster_count(const struct cluster *cluster, const char *operation)
{
    return count_in(&cluster->calls, operation);
}

unsigned cluster_alerts(const struct cluster *cluster, const char *text)
{
    return count_in(&cluster->alerted, text);
}

unsigned cluster_transitions(const struct cluster *cluster)
{
    return cluster->transitions;
}

unsigned cluster_exits(const struct cluster *cluster)
{
    return cluster->exits;
}

unsigned cluster_resets(const struct cluster *cluster)
{
    return cluster->resets;
}

unsigned cluster_shots(const struct cluster *cluster, unsigned node)
{
    return cluster->machines[node].shots;
}

const char *cluster_shot(const struct cluster *cluster)
{
    return cluster->last_shot == NULL ? "" : cluster->last_shot;
}

int64_t cluster_shot_at(const struct cluster *cluster)
{
    return cluster->last_shot_at;
}

const char *cluster_given_up(const struct cluster *cluster, unsigned node)
{
    return hf_buf_text(&cluster->machines[node].given_up);
}

const char *cluster_reply(const struct cluster *cluster)
{
    return cluster->reply == NULL ? "" : cluster->reply;
}

const char *cluster_wrong(const struct cluster *cluster)
{
    return hf_buf_text(&cluster->wrong);
}

struct world *cluster_world(struct cluster *cluster)
{
    return cluster->world;
}

/* --- life --- */

/* An odd number, as `holdfast setup' has them: the nodes and the arbiter, or all nodes but the last. */
static unsigned count_servers(const struct cluster_options *options)
{
    if (options->locks)
        return options->nodes | 1;
    return options->arranges ? (options->nodes - 1) | 1 : 0;
}

struct cluster *cluster_new(const struct cluster_options *options)
{
    struct cluster *cluster = hf_calloc(1, sizeof(*cluster));

    cluster->options = *options;
    if (options->lease_ms == 0)
        cluster->options.lease_ms = USUAL_LEASE_MS;
    cluster->world = world_new(options->nodes, options->seed, &daemon_program, cluster);
    cluster->events = world_events(cluster->world);
    process_begin(&cluster->provider, cluster->events);
    cluster->promises = promises_new();
    cluster->n_servers = count_servers(options);
    cluster->n_machines = options->locks ? cluster->n_servers : options->nodes;
    world_views_in_steps(cluster->world, 30);
    for (unsigned i = 0; i < cluster->n_machines; i++) {
        struct machine *machine = &cluster->machines[i];

        *machine = (struct machine){
            .cluster = cluster, .number = i, .name = "arbiter", .first_release = options->first_release};
        machine->lease_ms = cluster->options.lease_ms;
        machine->lacks_watchdog = options->no_watchdog == i + 1;
        machine->least_watchdog_ms = options->slow_watchdog.node == i + 1 ? options->slow_watchdog.ms : 0;
        if (i < options->nodes)
            snprintf(machine->name, sizeof(machine->name), "n%u", i + 1);
    }
    for (unsigned i = 0; i < cluster->n_machines; i++) {
        cluster_power_on(cluster, i);
        if (options->locks)
            sim_server_introduce(&cluster->machines[i], true, 0);
    }
    if (options->last_is_late)
        cluster_crash(cluster, options->nodes - 1, 3600000);
    world_token(cluster->world, options->token_ms);
    if (!cluster_settle(cluster, 60000))
        judge_fail(cluster, "a new cluster comes up", "it does not come to rest");
    if (options->configuration != NULL && cluster_request(cluster, 0, options->configuration, 10000) != HF_OK)
        judge_fail(cluster, "a new cluster comes up", "its configuration is not accepted: %s",
                   cluster_reply(cluster));
    return cluster;
}

void cluster_free(struct cluster *cluster)
{
    cluster->options.print = false;
    for (unsigned i = 0; i < cluster->n_machines; i++)
        machine_free(&cluster->machines[i]);
    process_end(&cluster->provider);
    for (unsigned vip = 0; vip < SIM_VIPS; vip++)
        step_set_clear(&cluster->steps[vip].set);
    world_free(cluster->world);
    tcp_free(cluster);
    copydisks_reset();
    free(cluster->promises);
    free(cluster->ledger);
    free(cluster->reply);
    free(cluster->last_shot);
    hf_buf_free(&cluster->wrong);
    hf_buf_free(&cluster->alerted);
    hf_buf_free(&cluster->mailed);
    hf_buf_free(&cluster->calls);
    free(cluster);
}
