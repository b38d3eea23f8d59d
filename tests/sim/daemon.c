/* daemon.c - simulates holdfastd: the counterpart of daemon/holdfastd/main.c around the real node. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/holdfastd/lock_setup.h"
#include "daemon/holdfastd/copies.h"
#include "daemon/node/alert/alert.h"
#include "daemon/node/base/message.h"
#include "daemon/node/coordinator/planner.h"
#include "daemon/node/quorum/quorum.h"
#include "proto/runner/client.h"
#include "daemon/sched/history.h"
#include "lib/xml.h"
#include "proto/guard/client.h"
#include "status/report.h"
#include "tests/sim/judge.h"

enum {
    OBSERVE_MS = 1000,
    PLAN_MS = 8,
    PLAN_SLOW_MS = 500,
    RESTART_MS = 200, /* as in holdfastd.service */
    SPINS = 1000,     /* limit of consecutive ticks that leave the deadline in the past */
};

struct daemon {
    struct process *process;
    struct node *node;
    struct guard_side *guard;
    struct lock_setup *arrange;
    struct copies *copies;
    struct runner_client *runner;
    struct operation_result *history;
    size_t n_history, history_capacity;
    struct planner *planner;
    struct planner_job *job; /* NULL: the scheduler does not run */
    struct alarm tick, planned, observe;
    char *facts; /* of the last NODE_FACTS event about daemons */
    cib_member members[WORLD_NODES];
    size_t n_members;
    struct world_event ring;        /* the last view, without its members */
    uint32_t notice_ms;             /* as the node was told last */
    uint64_t judged;                /* the generation that the ledger saw last */
    struct operation_result result; /* of the last start or stop */
    unsigned spins;
    bool ending, performing;
};

/* --- the scheduler's thread --- */

static void daemon_run_planner(struct daemon *daemon, struct planner_result *result)
{
    planner_run(daemon->planner, daemon->job, result);
    planner_job_free(HF_STEAL(daemon->job));
}

static void daemon_planned(void *context)
{
    struct machine *machine = context;
    struct planner_result result;

    daemon_run_planner(machine->daemon, &result);
    daemon_step(machine, &(struct node_event){.type = NODE_PLANNED, .planned = &result});
}

/* The thread finishes its previous job before it begins another. */
static void daemon_plan(struct machine *machine, struct planner_job *job)
{
    struct daemon *daemon = machine->daemon;
    int64_t ms = machine->cluster->options.plan_ms;
    struct planner_result late;

    if (daemon->job != NULL) {
        daemon_run_planner(daemon, &late);
        planner_result_clear(&late);
    }
    daemon->job = planner_job_take(job);
    if (ms == 0)
        ms = machine_random(machine, machine_chance(machine, 5) ? PLAN_SLOW_MS : PLAN_MS);
    alarm_set(&daemon->planned, machine->cluster->events->now + ms * SIM_MS);
}

void cluster_spoil_planner(struct cluster *cluster, unsigned node)
{
    struct daemon *daemon = cluster->machines[node].daemon;

    planner_free(daemon->planner);
    daemon->planner = planner_new();
}

/* --- effects --- */

static void daemon_send(struct machine *machine, const struct node_effect *effect)
{
    enum { KIND_AT = 1 };
    char kind = effect->bytes[KIND_AT];

    if (kind != NODE_MESSAGE_REPLICA && kind != NODE_MESSAGE_ACTION && kind != NODE_MESSAGE_BUNDLE &&
        memmem(effect->bytes, effect->length, SIM_SECRET, strlen(SIM_SECRET)) != NULL)
        judge_fail(machine->cluster, "no password in an order", "there is one in a message of kind %d", kind);
    machine->cluster->multicasts++;
    world_multicast(machine->cluster->world, machine->number, effect->bytes, effect->length);
}

static void daemon_reply(struct machine *machine, const struct node_effect *effect)
{
    struct cluster *cluster = machine->cluster;
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = hf_xml_parse(effect->bytes, effect->length, "reply", &document);
    enum hf_error_kind answer;

    if (error != NULL) {
        judge_fail(cluster, "replies are XML", "%s", effect->bytes);
        return;
    }
    answer = hf_error_kind_parse(hf_xml_get(xmlDocGetRootElement(document), "status"));
    if (effect->client >= LEDGER_CLIENTS) {
        ledger_answer(machine, effect->client, answer);
    } else if (effect->client == cluster->requests) {
        machine_log(machine, "%s", effect->bytes);
        free(cluster->reply);
        cluster->reply = hf_strdup(effect->bytes);
        cluster->answer = answer;
    }
}

static void daemon_keep(struct machine *machine, const struct node_effect *effect)
{
    for (size_t i = 0; i < machine->n_kept; i++) {
        if (strcmp(machine->kept[i].resource, effect->resource) != 0)
            continue;
        free((char *)machine->kept[i].resource);
        free((void *)machine->kept[i].bytes);
        machine->kept[i] = machine->kept[--machine->n_kept];
        break;
    }
    if (effect->bytes == NULL)
        return;
    hf_grow(&machine->kept, &machine->kept_capacity, machine->n_kept + 1, sizeof(*machine->kept));
    machine->kept[machine->n_kept++] = (struct node_kept){
        hf_strdup(effect->resource), hf_memdup(effect->bytes, effect->length), effect->length};
}

static void daemon_write_file(char **file, const char *text)
{
    free(*file);
    *file = hf_strdup(text);
}

static void daemon_alerted(void *context, const void *bytes, size_t length)
{
    struct node_event event = {.type = NODE_ALERTED};

    memcpy(&event.alerted.ticket, bytes, length);
    daemon_step(context, &event);
}

static struct status_input daemon_status_input(const struct machine *machine)
{
    const struct guard_status *guard = guard_side_status(machine->daemon->guard);

    return (struct status_input){.cib = node_cib(machine->daemon->node)->doc,
                                 .now = machine_wall(machine),
                                 .local_node = machine->name,
                                 .guard = guard != NULL && guard->attached ? guard : NULL,
                                 .boottime = machine_now(machine)};
}

static void daemon_report(void *context, const void *bytes, size_t length)
{
    struct machine *machine = context;
    struct status_input input = daemon_status_input(machine);
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *members = NULL;
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;

    if (hf_xml_parse(bytes, length, "members", &members) != NULL)
        abort();
    input.node = xmlDocGetRootElement(members);
    hf_error_free(status_report_build(&input, &report));
    daemon_step(machine, &(struct node_event){.type = NODE_REPORTED,
                                              .findings = report == NULL ? NULL : &report->findings});
}

static void daemon_pinged(void *context, const void *bytes, size_t length)
{
    daemon_step(context, &(struct node_event){.type = NODE_PINGED});
}

static void daemon_told(void *context, const void *bytes, size_t length)
{
    const struct node_effect *effect = bytes;
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("machine %u", ((struct machine *)context)->number + 1);

    daemon_step(context, &(struct node_event){.type = NODE_TOLD,
                                              .told = {(uint32_t)effect->client, effect->ticket, text}});
}

/* The runner will not repeat this result, so the CIB must no longer show the operation as pending.  A
 * withdrawn start is the exception: the stop that was ordered with the withdrawal replaces its entry.  So is
 * a start that the runner refused, after which the node publishes its whole history again. */
static void daemon_check_result(struct machine *machine, uint64_t sequence)
{
    const struct operation_result *result = &machine->daemon->result;
    const struct cib_replica *replica = node_replica(machine->daemon->node);
    const xmlNode *last;
    int64_t call_id = 0;
    char id[12];

    if (sequence != result->sequence || result->status == RUNNER_CANCELLED ||
        result->status == RUNNER_NOT_CONNECTED || !cib_replica_in_sync(replica))
        return;
    snprintf(id, sizeof(id), "%u", machine->number + 1);
    last = history_last(
        history_resource(cib_document_node_state(cib_replica_document(replica), id), result->op.resource));
    if (hf_parse_int64(hf_xml_get(last, "call-id"), &call_id) && (uint64_t)call_id == result->op.call_id &&
        strcmp(hf_xml_get_or(last, "op-status", ""), "-1") == 0)
        judge_fail(machine->cluster, "no result is dropped",
                   "%s is done with the %s of %s, which its CIB calls pending", machine->name,
                   result->op.task, result->op.resource);
}

static void daemon_exit(struct machine *machine, int status)
{
    machine->daemon->ending = true;
    machine->cluster->exits++;
    if (status != 0)
        alarm_set(&machine->restart, machine->cluster->events->now + RESTART_MS * SIM_MS);
    world_exit_later(machine->cluster->world, machine->number);
}

static void daemon_perform(struct machine *machine, const struct node_effect *effect)
{
    struct cluster *cluster = machine->cluster;
    struct daemon *daemon = machine->daemon;

    switch (effect->type) {
    case NODE_SEND:
        daemon_send(machine, effect);
        break;
    case NODE_PING:
        if (cluster->options.corosync_answers || !world_corosync_hangs(cluster->world, machine->number))
            process_post(daemon->process, SIM_MS, daemon_pinged, machine, NULL, 0);
        break;
    case NODE_LEAVE_GROUP:
        if (effect->level != 0)
            world_stay_out(cluster->world, machine->number, true);
        world_leave_group(cluster->world, machine->number);
        break;
    case NODE_REJOIN_GROUP:
        world_stay_out(cluster->world, machine->number, false);
        break;
    case NODE_STORE:
        world_write(cluster->world, machine->number, effect->ticket, effect->bytes, effect->length,
                    effect->snapshot);
        break;
    case NODE_COPY_OPEN:
    case NODE_COPY_PUT:
    case NODE_COPY_CLOSE:
        copies_perform(daemon->copies, effect);
        break;
    case NODE_COPY_KEYS:
        daemon_write_file(&machine->copy_keys, effect->bytes);
        break;
    case NODE_TAKE_SERVERS:
    case NODE_SERVE_LOCKS:
        lock_setup_perform(daemon->arrange, effect);
        break;
    case NODE_REPLY:
        daemon_reply(machine, effect);
        break;
    case NODE_GIVE_UP:
        hf_buf_reset(&machine->given_up);
        hf_buf_add(&machine->given_up, effect->bytes, effect->length);
        break;
    case NODE_KEEP:
        daemon_keep(machine, effect);
        break;
    case NODE_RUN:
        hf_buf_printf(&cluster->calls, "%s\n", effect->call->task);
        hf_error_free(runner_client_run(daemon->runner, effect->call));
        break;
    case NODE_CANCEL:
        hf_error_free(runner_client_cancel(daemon->runner, effect->call));
        break;
    case NODE_FORGET:
        excuses_forget(machine, effect->resource);
        hf_error_free(runner_client_forget(daemon->runner, effect->resource));
        break;
    case NODE_HURRY:
        hf_buf_puts(&cluster->calls, "hurry\n");
        hf_error_free(runner_client_hurry(daemon->runner, effect->resource));
        break;
    case NODE_LIST:
        runner_client_list(daemon->runner);
        break;
    case NODE_ACK:
        daemon_check_result(machine, effect->ticket);
        runner_client_ack(daemon->runner, effect->ticket);
        break;
    case NODE_WANT_LOCK:
        guard_side_want(daemon->guard, effect->resource, effect->interval_ms, effect->level != 0);
        break;
    case NODE_ORDER_LEASE:
        guard_side_node_lease(daemon->guard, &effect->lease_order);
        break;
    case NODE_UNWANT_LOCK:
        guard_side_unwant(daemon->guard, effect->resource);
        break;
    case NODE_VIP_PRIORITY:
        guard_side_priority(daemon->guard, effect->resource, (unsigned)effect->level, effect->interval_ms,
                            (unsigned)effect->ticket);
        break;
    case NODE_QUORATE:
        guard_side_quorum(daemon->guard, effect->level != 0, (uint32_t)world_notice_ms(cluster->world));
        break;
    case NODE_SERVE_ALONE:
        machine->served_alone = true;
        guard_side_serve_alone(daemon->guard, effect->level != 0, effect->ticket);
        break;
    case NODE_REVOKE:
        guard_side_revoke(daemon->guard, effect->resource, &effect->boot);
        break;
    case NODE_HINT:
        guard_side_hint(daemon->guard, effect->resource, effect->level != 0);
        break;
    case NODE_TEST_GUARD:
        guard_side_test(daemon->guard);
        break;
    case NODE_FENCE:
        sim_fence(machine, effect);
        break;
    case NODE_FENCE_FORGET: /* the power switch may already have the command */
        machine->cluster->power.ended++;
        break;
    case NODE_PLAN:
        daemon_plan(machine, effect->job);
        break;
    case NODE_LOG:
        cluster->transitions += strncmp(effect->bytes, "transition ", strlen("transition ")) == 0 &&
                                strstr(effect->bytes, ", because ") != NULL;
        machine_log(machine, "%s", effect->bytes);
        break;
    case NODE_ALERT:
        hf_buf_printf(&cluster->alerted, "%s: %s\n", machine->name, effect->alert->text);
        hf_buf_puts(&cluster->mailed, effect->alert->input != NULL ? effect->alert->input : "");
        if (effect->alert->ticket != 0)
            process_post(daemon->process, SIM_MS, daemon_alerted, machine, &effect->alert->ticket,
                         sizeof(uint64_t));
        break;
    case NODE_REPORT:
        process_post(daemon->process, SIM_MS, daemon_report, machine, effect->bytes, strlen(effect->bytes));
        break;
    case NODE_TELL:
        process_post(daemon->process, SIM_MS, daemon_told, machine, effect, sizeof(*effect));
        break;
    case NODE_REMEMBER:
        daemon_write_file(&machine->attributes, effect->bytes);
        break;
    case NODE_EXIT:
        daemon_exit(machine, effect->level);
        break;
    }
}

/* --- events --- */

static void daemon_arm(struct machine *machine, const struct node_event *event)
{
    struct daemon *daemon = machine->daemon;
    int64_t deadline = node_deadline(daemon->node);

    daemon->spins = deadline > event->now ? 0 : daemon->spins + (event->type == NODE_TICK);
    if (daemon->spins == SPINS)
        judge_fail(machine->cluster, "no busy loop", "holdfastd on %s asks for a tick again and again",
                   machine->name);
    if (daemon->spins > 0)
        deadline = event->now + 1;
    alarm_set(&daemon->tick,
              deadline > INT64_MAX / SIM_MS ? SIM_NEVER : machine_when(machine, deadline * SIM_MS));
}

void daemon_step(struct machine *machine, struct node_event *event)
{
    struct daemon *daemon = machine->daemon;
    const struct cib_replica *replica = node_replica(daemon->node);
    const struct node_effect *effects;
    size_t count;

    if (daemon->ending)
        return;
    if (daemon->performing) {
        judge_fail(machine->cluster, "one step at a time", "%s is stepped, which frees the effects in hand",
                   machine->name);
        return;
    }
    system_enter(machine);
    event->now = machine_now(machine) / SIM_MS;
    event->wall = machine_wall(machine);
    effects = node_step(daemon->node, event, &count);
    daemon->performing = true;
    for (size_t i = 0; i < count; i++)
        daemon_perform(machine, &effects[i]);
    daemon->performing = false;
    guard_side_duty(daemon->guard, node_duty(daemon->node));
    daemon_arm(machine, event);
    if (daemon->judged != cib_replica_generation(replica) && cib_replica_in_sync(replica) &&
        cib_replica_open(replica) && !quorum_is_blind(daemon->node)) {
        daemon->judged = cib_replica_generation(replica);
        ledger_check(machine, false);
    }
}

static void daemon_on_event(void *context, struct node_event *event)
{
    daemon_step(context, event);
}

static void daemon_on_guard(void *context, struct node_event *event)
{
    struct machine *machine = context;

    daemon_step(machine, event);
    lock_setup_guard(machine->daemon->arrange);
}

static void daemon_tick(void *context)
{
    daemon_step(context, &(struct node_event){.type = NODE_TICK});
}

static void daemon_on_request(void *context, const void *bytes, size_t length)
{
    const uint64_t *client = bytes;
    const char *text = (const char *)(client + 1);

    daemon_step(context,
                &(struct node_event){.type = NODE_REQUEST,
                                     .request = {.client = *client, .text = text, .length = strlen(text)}});
}

void daemon_request(struct machine *machine, uint64_t client, const char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    hf_buf_add(&bytes, &client, sizeof(client));
    hf_buf_puts(&bytes, text);
    process_post(world_place(machine->cluster->world, machine->number), 0, daemon_on_request, machine,
                 bytes.data, bytes.length + 1);
}

static void daemon_on_sigterm(void *context, const void *bytes, size_t length)
{
    daemon_step(context, &(struct node_event){.type = NODE_SHUTDOWN});
}

void daemon_sigterm(struct machine *machine)
{
    process_post(world_place(machine->cluster->world, machine->number), 0, daemon_on_sigterm, machine, NULL,
                 0);
}

/* --- health --- */

/* The counterpart of the probes in daemon/holdfastd/observe/. */
static void daemon_observe(void *context)
{
    struct machine *machine = context;
    struct daemon *daemon = machine->daemon;
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    alarm_set(&daemon->observe, machine->cluster->events->now + OBSERVE_MS * SIM_MS);
    if (machine->guard != NULL && machine->guard_process.stopped)
        FACT_WRITE(&text, FACT_DAEMON, "holdfast-guard", "hung");
    if (machine->runner_process.stopped)
        FACT_WRITE(&text, FACT_DAEMON, "holdfast-runner", "hung");
    if (daemon->ring.alone)
        FACT_WRITE(&text, FACT_DAEMON, "corosync", "stopped");
    if (daemon->facts != NULL && strcmp(daemon->facts, hf_buf_text(&text)) == 0)
        return;
    free(daemon->facts);
    daemon->facts = hf_buf_take(&text);
    daemon_step(machine, &(struct node_event){.type = NODE_FACTS, .facts = {FACTS_DAEMONS, daemon->facts}});
}

struct status_report *daemon_status(struct machine *machine, xmlDoc **reply)
{
    static const char query[] = "<query what='node'/>";
    struct cluster *cluster = machine->cluster;
    struct status_report *report;
    struct status_input input;

    daemon_step(machine,
                &(struct node_event){
                    .type = NODE_REQUEST,
                    .request = {.client = ++cluster->requests, .text = query, .length = strlen(query)}});
    hf_error_free(hf_xml_parse(cluster_reply(cluster), strlen(cluster_reply(cluster)), "reply", reply));
    input = daemon_status_input(machine);
    input.node = hf_xml_child(xmlDocGetRootElement(*reply), "node");
    if (machine->guard == NULL || machine->guard_process.stopped) {
        input.guard = NULL;
        input.guard_problem = "the guard does not respond";
    }
    if (status_report_build(&input, &report) != NULL)
        abort();
    return report;
}

/* --- the runner --- */

static void daemon_clear_history(struct daemon *daemon)
{
    while (daemon->n_history > 0)
        operation_result_clear(&daemon->history[--daemon->n_history]);
}

static void daemon_on_attached(void *context, bool same)
{
    daemon_step(context, &(struct node_event){.type = NODE_RUNNER_THERE});
}

static void daemon_on_detached(void *context)
{
    ((struct machine *)context)->daemon->result.sequence = 0; /* the next runner restarts its count */
    daemon_step(context, &(struct node_event){.type = NODE_RUNNER_LOST});
}

static void daemon_on_result(void *context, const struct operation_result *result)
{
    struct daemon *daemon = ((struct machine *)context)->daemon;

    if (strcmp(result->op.task, "start") == 0 || strcmp(result->op.task, "stop") == 0) {
        operation_result_clear(&daemon->result);
        operation_result_copy(&daemon->result, result);
    }
    daemon_step(context, &(struct node_event){.type = NODE_RESULT, .result = result});
}

static void daemon_on_history(void *context, const struct operation_result *entry)
{
    struct daemon *daemon = ((struct machine *)context)->daemon;

    hf_grow(&daemon->history, &daemon->history_capacity, daemon->n_history + 1, sizeof(*daemon->history));
    operation_result_copy(&daemon->history[daemon->n_history++], entry);
}

static void daemon_on_history_end(void *context)
{
    struct daemon *daemon = ((struct machine *)context)->daemon;

    daemon_step(context, &(struct node_event){.type = NODE_RUNNER_HISTORY,
                                              .history = {daemon->history, daemon->n_history}});
    daemon_clear_history(daemon);
}

static const struct runner_client_hooks daemon_runner_hooks = {
    .attached = daemon_on_attached,
    .detached = daemon_on_detached,
    .result = daemon_on_result,
    .history = daemon_on_history,
    .history_end = daemon_on_history_end,
};

/* --- corosync and the disk --- */

/* Corosync counts machines, whether or not a daemon runs on them. */
static bool daemon_is_quorate(const struct cluster *cluster, const struct world_event *ring)
{
    unsigned votes = 2 * (unsigned)__builtin_popcount(ring->heard);

    if (ring->alone)
        return false;
    if (cluster->options.majority)
        return votes > cluster->options.nodes;
    return cluster->options.locks ||
           votes + world_has(ring->heard, world_witness(cluster->world)) > cluster->options.nodes;
}

static uint32_t daemon_notice_ms(const struct machine *machine)
{
    return machine->notice_ms != 0 ? machine->notice_ms : (uint32_t)world_notice_ms(machine->cluster->world);
}

static void daemon_tell_ring(struct machine *machine, struct node_event event)
{
    const struct world_event *ring = &machine->daemon->ring;
    uint32_t heard[WORLD_NODES];

    for (unsigned i = 0; i < machine->cluster->options.nodes; i++)
        if (world_has(ring->heard, i))
            heard[event.view.machines++] = i + 1;
    event.view.heard = heard;
    event.view.notice_ms = machine->daemon->notice_ms = daemon_notice_ms(machine);
    event.view.quorate = daemon_is_quorate(machine->cluster, ring);
    event.view.ring = ring->sequence;
    daemon_step(machine, &event);
}

/* Copies the members of some that are not in others, and returns their number. */
static int daemon_except(const cib_member *some, size_t count, const cib_member *others, size_t n_others,
                         world_set stayed, struct node_member *to)
{
    int found = 0;

    for (size_t i = 0; i < count; i++) {
        uint32_t id = cib_member_node(some[i]);
        bool among = false;

        for (size_t k = 0; k < n_others; k++)
            among |= others[k] == some[i];
        if (!among)
            to[found++] = (struct node_member){id, (uint32_t)some[i], !world_has(stayed, id - 1)};
    }
    return found;
}

static void daemon_take_view(struct machine *machine, const struct world_event *view)
{
    struct daemon *daemon = machine->daemon;
    struct node_member members[WORLD_NODES], joined[WORLD_NODES], left[WORLD_NODES];
    struct node_event event = {.view = {.members = members, .joined = joined, .left = left}};

    event.view.n_members = daemon_except(view->members, view->n_members, NULL, 0, view->stayed, members);
    event.view.n_joined = daemon_except(view->members, view->n_members, daemon->members, daemon->n_members,
                                        view->stayed, joined);
    if (!view->alone)
        event.view.n_left = daemon_except(daemon->members, daemon->n_members, view->members, view->n_members,
                                          view->stayed, left);
    event.type = event.view.n_joined + event.view.n_left > 0 || view->alone || daemon->ring.alone
                     ? NODE_VIEW
                     : NODE_QUORUM;
    memcpy(daemon->members, view->members, view->n_members * sizeof(*view->members));
    daemon->n_members = view->n_members;
    daemon->ring = *view;
    machine_log(machine, "corosync: ring %" PRIu64 " of machines %#x, %zu members", view->sequence,
                view->heard, view->n_members);
    daemon_tell_ring(machine, event);
}

static void daemon_event(void *process, const struct world_event *event)
{
    struct machine *machine = process;
    const char *failure = event->type == WORLD_WRITE_FAILED ? "the simulated disk failed" : NULL;

    if (event->type == WORLD_VIEW) {
        daemon_take_view(machine, event);
    } else if (event->type == WORLD_MESSAGE) {
        daemon_step(machine,
                    &(struct node_event){.type = NODE_MESSAGE,
                                         .message = {cib_member_node(event->sender), (uint32_t)event->sender,
                                                     event->bytes, event->length}});
    } else if (event->type != WORLD_QUORUM) {
        daemon_step(machine, &(struct node_event){.type = NODE_STORED,
                                                  .stored = {event->ticket, event->low, failure}});
    } else if (event->term != machine->daemon->ring.term || /* the witness has moved */
               machine->daemon->notice_ms != daemon_notice_ms(machine)) {
        machine->daemon->ring.term = event->term;
        daemon_tell_ring(machine, (struct node_event){.type = NODE_QUORUM});
    }
}

/* --- start and stop --- */

static struct node *daemon_make_node(struct machine *machine, cib_member self)
{
    struct node_config config = {.self = cib_member_node(self),
                                 .pid = (uint32_t)self,
                                 .name = machine->name,
                                 .kept = machine->kept,
                                 .n_kept = machine->n_kept};
    struct cib_saved saved = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = world_disk_load(machine->cluster->world, machine->number, &saved);

    if (error != NULL) {
        judge_fail(machine->cluster, "disks can be read", "%s: %s", machine->name, hf_error_text(error));
        saved.document = cib_document_new(NULL);
    }
    snprintf(config.uuid, sizeof(config.uuid), "%08" PRIx32 "-0000-4000-8000-000000000000",
             (uint32_t)machine_random(machine, UINT32_MAX));
    if (machine->attributes != NULL && *machine->attributes != '\0')
        hf_error_free(
            hf_xml_parse(machine->attributes, strlen(machine->attributes), "attributes", &config.attributes));
    if (machine->copy_keys == NULL)
        machine->copy_keys = hf_asprintf("%064" PRIx64 "\n", machine->boot);
    config.copy_keys = machine->copy_keys;
    return node_new(&config, &saved);
}

static void daemon_tell_names(struct machine *machine)
{
    const struct cluster *cluster = machine->cluster;
    int count = (int)cluster->options.nodes;
    uint32_t notice_ms = daemon_notice_ms(machine);
    struct node_name names[WORLD_NODES];
    struct corosync_node nodes[WORLD_NODES];

    for (int i = 0; i < count; i++) {
        names[i] = (struct node_name){(uint32_t)i + 1, cluster->machines[i].name};
        nodes[i].id = names[i].id;
        guard_copy(nodes[i].name, sizeof(nodes[i].name), names[i].name);
        guard_copy(nodes[i].address, sizeof(nodes[i].address), names[i].name);
    }
    daemon_step(machine, &(struct node_event){.type = NODE_NAMES,
                                              .names = {names, count, SIM_CLUSTER_NAME, notice_ms}});
    lock_setup_nodes(machine->daemon->arrange, nodes, count, notice_ms);
}

static void *daemon_start(void *context, struct world *world, unsigned number, cib_member self)
{
    struct machine *machine = &((struct cluster *)context)->machines[number];
    struct daemon *daemon = hf_calloc(1, sizeof(*daemon));

    machine_log(machine, "holdfastd starts");
    machine->daemon = daemon;
    daemon->process = world_place(world, number);
    alarm_set(&machine->restart, SIM_NEVER);
    alarm_init(&daemon->tick, daemon->process, daemon_tick, machine);
    alarm_init(&daemon->planned, daemon->process, daemon_planned, machine);
    alarm_init(&daemon->observe, daemon->process, daemon_observe, machine);
    alarm_set(&daemon->observe, machine->cluster->events->now + OBSERVE_MS * SIM_MS);
    system_open(machine);
    daemon->planner = planner_new();
    daemon->node = daemon_make_node(machine, self);
    daemon->runner = runner_client_new(NULL, &(struct runner_client_settings){.program = ""},
                                       &daemon_runner_hooks, machine);
    daemon->copies = copies_start(NULL, NULL, "guard.conf", daemon_on_event, machine);
    daemon->guard = guard_side_open(NULL, "guard.conf", daemon_on_guard, machine);
    daemon->arrange = lock_setup_start(NULL, daemon->guard, daemon_on_event, machine);
    guard_side_start(daemon->guard);
    daemon_tell_names(machine);
    return machine;
}

static void daemon_stop(void *process)
{
    struct machine *machine = process;
    struct daemon *daemon = HF_STEAL(machine->daemon);

    world_stay_out(machine->cluster->world, machine->number, false);
    system_enter(machine);
    runner_client_free(daemon->runner);
    lock_setup_stop(daemon->arrange);
    guard_side_close(daemon->guard);
    copies_stop(daemon->copies);
    system_close(machine);
    node_free(daemon->node);
    planner_job_free(daemon->job);
    planner_free(daemon->planner);
    daemon_clear_history(daemon);
    operation_result_clear(&daemon->result);
    free(daemon->history);
    free(daemon->facts);
    free(daemon);
}

const struct world_program daemon_program = {
    .start = daemon_start, .stop = daemon_stop, .event = daemon_event};

const struct node *daemon_node(const struct machine *machine)
{
    return machine->daemon == NULL ? NULL : machine->daemon->node;
}

uint64_t daemon_ring(const struct machine *machine)
{
    return machine->daemon->ring.sequence;
}

bool daemon_knows_all(const struct machine *machine)
{
    const struct cluster *cluster = machine->cluster;
    size_t daemons = 0;

    for (unsigned i = 0; i < cluster->options.nodes; i++) {
        if (world_has(machine->daemon->ring.heard, i) != cluster->machines[i].kernel.runs)
            return false;
        daemons += world_is_on(cluster->world, i) + world_keeps_listed(cluster->world, i);
    }
    return machine->daemon->n_members == daemons;
}
