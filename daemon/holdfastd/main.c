/* main.c - holdfastd: the shell around a node (daemon/node/node.h).
 *
 * Everything that the daemon decides is decided by node_step().  This file turns what corosync, the control
 * socket, the agent runner, the disk and the clock say into events, and carries out the effects. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/query.h"
#include "daemon/cib/replica.h"
#include "daemon/cib/schema.h"
#include "daemon/holdfastd/agent_server.h"
#include "daemon/holdfastd/alerts.h"
#include "daemon/holdfastd/lock_setup.h"
#include "daemon/holdfastd/inquiries.h"
#include "daemon/holdfastd/attributes.h"
#include "daemon/holdfastd/event_log.h"
#include "daemon/holdfastd/shutdown_request.h"
#include "daemon/holdfastd/copies.h"
#include "daemon/holdfastd/copykeys.h"
#include "daemon/holdfastd/corosync.h"
#include "daemon/holdfastd/delay_store.h"
#include "daemon/holdfastd/disk.h"
#include "daemon/holdfastd/discarded_store.h"
#include "daemon/holdfastd/file_sync.h"
#include "daemon/holdfastd/guard.h"
#include "daemon/holdfastd/start_store.h"
#include "daemon/holdfastd/networks.h"
#include "daemon/holdfastd/observe/observer.h"
#include "daemon/holdfastd/plans.h"
#include "daemon/holdfastd/recalled_nodes.h"
#include "daemon/holdfastd/trim.h"
#include "daemon/holdfastd/client_access.h"
#include "daemon/holdfastd/reports.h"
#include "daemon/holdfastd/tickle.h"
#include "daemon/holdfastd/timer.h"
#include "daemon/holdfastd/check_watch.h"
#include "daemon/holdfastd/host_keeper.h"
#include "daemon/holdfastd/unit_watch.h"
#include "daemon/holdfastd/vote.h"
#include "daemon/node/node.h"
#include "lib/clock.h"
#include "proto/guard/client.h"
#include "proto/runner/client.h"
#include "fence/runner.h"
#include "lib/buf.h"
#include "lib/control.h"
#include "lib/crash_loop.h"
#include "lib/keepalive.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/random.h"
#include "lib/xml.h"
#include "lib/zone.h"
#include "status/finding.h"

#define STARTS_FILE HF_RUNDIR "/holdfastd.starts"
#define NAME "holdfastd"
#define COROSYNC_WAIT_NS 1000000000
#define USUAL_NOTICE_MS 6600 /* the unit's WatchdogSec= allows for a call to corosync that takes so long */
#define KEEPALIVES 9 /* one a second, so that little of that limit has passed when such a call begins */

struct options {
    bool foreground, verbose;
    const char *log_file;
    const char *state_directory;
    const char *runner;       /* program; NULL: the installed one */
    const char *guard_config; /* the guard's file: where it is, there are lock servers */
};

struct daemon {
    struct options options;
    qb_loop_t *loop;
    struct corosync *corosync;
    struct shutdown_request *consent;
    struct hf_control_server *control;
    struct agent_server *agents;
    struct runner_client *runner;
    struct fence_runner *fences;
    struct vote *vote; /* NULL until there is a node */
    struct guard_side *guard;
    struct delay_store *delays;
    struct networks *networks;
    struct host_keeper *hosts;
    struct lock_setup *arrange; /* NULL until there is a node */
    struct observer *observer;
    struct file_sync *file_sync;
    struct tickle_process *tickle;
    struct unit_watch *units;
    struct check_watch *checks;
    struct copies *copies;
    struct cib_schema *schema;
    struct cib_store *store;
    struct cib_saved saved; /* until the node takes it */
    struct disk *disk;
    char *disk_trouble, *given_up; /* NULL: none */
    struct start_store *kept;
    struct plans *plans;
    struct trim trim;
    struct alerter *alerter;
    struct reports *reports;
    struct inquiries *asked;
    struct event_log *event_log;
    struct client_access *readers;
    struct node *node; /* NULL until corosync said who we are */
    char name[256];    /* in corosync.conf */
    struct timer *timer;
    struct hf_keepalive keepalive;
    struct operation_result *history; /* what runner_client_list() has brought so far */
    size_t n_history, history_capacity;
    int exit_status;
};

/* --- events and effects --- */

static void step(struct daemon *daemon, struct node_event *event);

static void on_timer(void *data)
{
    struct daemon *daemon = data;
    struct node_event event = {.type = NODE_TICK};

    step(daemon, &event);
}

/* The runner refuses only what breaks its limits. */
static void complain(struct hf_error *error)
{
    if (error != NULL)
        hf_error_log("agent runner: %s", hf_error_text(error));
    hf_error_free(error);
}

static void send_call(void *context, const struct operation *call)
{
    complain(runner_client_run(((struct daemon *)context)->runner, call));
}

static void leave(struct daemon *daemon, int status)
{
    daemon->exit_status = status;
    qb_loop_stop(daemon->loop);
}

/* Runs are numbered by the coordinator that wants them; there may have been several coordinators. */
static uint64_t fence_key(const struct node_effect *effect)
{
    return effect->client << 32 | (uint32_t)effect->ticket;
}

static void send_reply(struct daemon *daemon, uint64_t client, const char *text, size_t length)
{
    if (!agent_server_reply(daemon->agents, client, text, length))
        hf_control_reply(daemon->control, client, text, length);
}

static void perform(struct daemon *daemon, const struct node_effect *effect)
{
    switch (effect->type) {
    case NODE_SEND:
        corosync_send(daemon->corosync, effect->bytes, effect->length);
        break;
    case NODE_PING:
        corosync_ping(daemon->corosync);
        break;
    case NODE_LEAVE_GROUP:
        if (effect->level != 0)
            corosync_stay_out(daemon->corosync, true);
        corosync_leave(daemon->corosync);
        break;
    case NODE_REJOIN_GROUP:
        corosync_stay_out(daemon->corosync, false);
        break;
    case NODE_STORE:
        disk_store(daemon->disk, effect->ticket, effect->snapshot, effect->bytes, effect->length);
        break;
    case NODE_COPY_OPEN:
    case NODE_COPY_PUT:
    case NODE_COPY_CLOSE:
        copies_perform(daemon->copies, effect);
        break;
    case NODE_COPY_KEYS:
        copykeys_keep(daemon->options.state_directory, effect->bytes);
        break;
    case NODE_TAKE_SERVERS:
    case NODE_SERVE_LOCKS:
        lock_setup_perform(daemon->arrange, effect);
        break;
    case NODE_REPLY:
        send_reply(daemon, effect->client, effect->bytes, effect->length);
        break;
    case NODE_GIVE_UP:
        disk_give_up(daemon->disk, effect->bytes, effect->length);
        break;
    case NODE_KEEP:
        start_store_put(daemon->kept, effect->resource, effect->bytes, effect->length);
        break;
    case NODE_RUN:
        start_store_run(daemon->kept, effect->call);
        break;
    case NODE_CANCEL:
        start_store_hurry(daemon->kept, effect->call->resource);
        complain(runner_client_cancel(daemon->runner, effect->call));
        break;
    case NODE_FORGET:
        start_store_hurry(daemon->kept, effect->resource);
        complain(runner_client_forget(daemon->runner, effect->resource));
        break;
    case NODE_HURRY:
        complain(runner_client_hurry(daemon->runner, effect->resource));
        break;
    case NODE_LIST:
        start_store_hurry(daemon->kept, NULL);
        daemon->n_history = 0;
        runner_client_list(daemon->runner);
        break;
    case NODE_ACK:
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
        guard_side_quorum(daemon->guard, effect->level != 0, corosync_notice_ms(daemon->corosync));
        break;
    case NODE_SERVE_ALONE:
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
        fence_runner_run(daemon->fences, fence_key(effect), effect->resource, effect->bytes,
                         effect->interval_ms);
        break;
    case NODE_FENCE_FORGET:
        fence_runner_forget(daemon->fences, fence_key(effect));
        break;
    case NODE_PLAN:
        plans_order(daemon->plans, effect->job);
        break;
    case NODE_LOG:
        hf_log((uint8_t)effect->level, "%s", effect->bytes);
        event_log_add(daemon->event_log, daemon->node, effect);
        break;
    case NODE_ALERT:
        alerter_call(daemon->alerter, effect->alert);
        break;
    case NODE_REPORT:
        reports_order(daemon->reports, effect, cib_replica_document(node_replica(daemon->node)),
                      guard_side_status(daemon->guard));
        break;
    case NODE_TELL:
        inquiries_perform(daemon->asked, effect);
        if (strcmp(effect->bytes, "check") == 0 && daemon->observer != NULL)
            observer_refresh(daemon->observer);
        break;
    case NODE_REMEMBER:
        attributes_keep(effect->bytes);
        break;
    case NODE_EXIT:
        leave(daemon, effect->level);
        break;
    }
}

static void on_delays(void *context, const struct guard_delays *delays)
{
    const struct daemon *daemon = context;

    delay_store_add(daemon->delays, delays);
}

static void on_lease_extended(void *context, int64_t left_ms)
{
    const struct daemon *daemon = context;

    node_lease_extended(daemon->node, left_ms);
}

static size_t size_of(const struct node_event *event)
{
    if (event->type == NODE_RUNNER_HISTORY)
        return event->history.count * sizeof(*event->history.entries);
    return event->type == NODE_MESSAGE ? event->message.length : 0;
}

static void step(struct daemon *daemon, struct node_event *event)
{
    size_t count;

    if (daemon->node == NULL)
        return;
    event->now = hf_boottime_ms();
    event->wall = time(NULL);
    event->utc_offset = hf_utc_offset(event->wall);

    const struct node_effect *effects = node_step(daemon->node, event, &count);

    for (size_t i = 0; i < count; i++)
        perform(daemon, &effects[i]);
    trim_note(&daemon->trim, size_of(event));
    guard_side_duty(daemon->guard, node_duty(daemon->node));
    vote_refresh(daemon->vote);
    file_sync_check(daemon->file_sync);
    unit_watch_update(daemon->units, node_units(daemon->node));
    check_watch_update(daemon->checks, node_checks(daemon->node));
    timer_set(daemon->timer, node_deadline(daemon->node));
}

/* --- corosync --- */

static void make_uuid(char text[37])
{
    unsigned char bytes[16];
    size_t at = 0;

    hf_random(bytes, sizeof(bytes));
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    for (size_t i = 0; i < sizeof(bytes); i++)
        at += (size_t)sprintf(text + at, "%02x%s", bytes[i], i == 3 || i == 5 || i == 7 || i == 9 ? "-" : "");
}

static const struct runner_client_hooks runner_hooks;

static bool holds_lock(void *context, const uint32_t *nodes, size_t count)
{
    return node_lock_among(((struct daemon *)context)->node, nodes, count);
}

static void on_event(void *context, struct node_event *event)
{
    step(context, event);
}

static void check_guard_name(struct daemon *daemon);

static void on_guard(void *context, struct node_event *event)
{
    struct daemon *daemon = context;

    step(daemon, event);
    if (event->type == NODE_LEASE_NEWS && event->node_lease.is_first)
        check_guard_name(daemon);
    lock_setup_guard(daemon->arrange);
    tickle_process_set_needed(daemon->tickle, guard_side_status(daemon->guard)->address_count > 0);
}

static bool runs_something(void *context)
{
    const struct daemon *daemon = context;

    return daemon->node != NULL && node_runs_something(daemon->node);
}

/* Corosync said who this node is: from now on there is a node. */
static void make_node(struct daemon *daemon, const struct corosync_node *nodes, int count)
{
    struct node_config config = {.self = corosync_self(daemon->corosync), .pid = (uint32_t)getpid()};
    struct runner_client_settings settings = {.program = daemon->options.runner};
    HF_CLEANUP(hf_freep) char *copy_keys = NULL;
    char host[256] = "";

    gethostname(host, sizeof(host) - 1);
    config.name = host;
    for (int i = 0; i < count; i++)
        if (nodes[i].id == config.self)
            config.name = nodes[i].name;
    make_uuid(config.uuid);
    config.logs_health = true;
    config.attributes = attributes_load();
    config.kept = start_store_list(daemon->kept, &config.n_kept);
    config.copy_keys = copy_keys = copykeys_load(daemon->options.state_directory);
    hf_notice("this node is %s (id %" PRIu32 ")", config.name, config.self);
    daemon->units = unit_watch_new(daemon->loop, on_event, daemon);
    daemon->checks = check_watch_new(daemon->loop, on_event, daemon);
    daemon->node = node_new(&config, &daemon->saved);
    daemon->file_sync = file_sync_new(daemon->loop, daemon->node, config.self);
    daemon->runner = runner_client_new(daemon->loop, &settings, &runner_hooks, daemon);
    daemon->hosts = host_keeper_start(daemon->loop, daemon->options.guard_config);
    daemon->copies = copies_start(daemon->loop, daemon->schema, daemon->options.guard_config, on_event, daemon);
    daemon->tickle = tickle_process_new(daemon->loop, daemon->options.foreground);
    daemon->guard = guard_side_open(daemon->loop, daemon->options.guard_config, on_guard, daemon);
    daemon->networks = networks_start(daemon->loop);
    daemon->arrange = lock_setup_start(daemon->loop, daemon->guard, on_event, daemon);
    daemon->observer = observer_start(daemon->loop, daemon->node, daemon->corosync, daemon->tickle, on_event,
                                      daemon);
    guard_side_measure(daemon->guard, on_lease_extended);
    daemon->delays = delay_store_new(daemon->loop, daemon->options.state_directory);
    guard_side_report_delays(daemon->guard, on_delays);
    guard_side_start(daemon->guard);
    daemon->vote = vote_open(daemon->loop, daemon->corosync, holds_lock, daemon);
}

/* text NULL: there is none, or none any more. */
static void say_trouble(struct daemon *daemon, const char *name, const char *text)
{
    struct node_event event = {.type = NODE_TROUBLE};

    event.trouble.name = name;
    event.trouble.text = text;
    step(daemon, &event);
}

/* The locks and the VIPs know this node by the name that the guard's file has. */
static void check_guard_name(struct daemon *daemon)
{
    const char *known = guard_side_node(daemon->guard);
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (known != NULL && *daemon->name != '\0' && strcmp(known, daemon->name) != 0)
        text = hf_asprintf("%s calls this node %s, and corosync.conf calls it %s\n"
                           "hint: correct 'node =' in the guard's file, then run "
                           "'systemctl restart holdfast-guard holdfastd'",
                           daemon->options.guard_config, known, daemon->name);
    say_trouble(daemon, "name", text);
}

static void name_nodes(struct daemon *daemon, const struct corosync_node *nodes, int count, const char *cluster)
{
    struct node_name names[COROSYNC_NODES_MAX];
    struct node_event event = {.type = NODE_NAMES};

    if (daemon->node == NULL) {
        make_node(daemon, nodes, count);
        say_trouble(daemon, "disk", daemon->disk_trouble);
        say_trouble(daemon, "given-up", daemon->given_up);
    }
    for (int i = 0; i < count; i++)
        if (nodes[i].id == corosync_self(daemon->corosync))
            memcpy(daemon->name, nodes[i].name, sizeof(daemon->name));
    check_guard_name(daemon);
    for (int i = 0; i < count; i++)
        names[i] = (struct node_name){nodes[i].id, nodes[i].name};
    event.names.names = names;
    event.names.count = count;
    event.names.cluster = cluster;
    event.names.notice_ms = corosync_notice_ms(daemon->corosync);
    hf_keepalive_allow(&daemon->keepalive,
                       event.names.notice_ms > USUAL_NOTICE_MS ? event.names.notice_ms - USUAL_NOTICE_MS : 0);
    step(daemon, &event);
}

/* The node treats the missing first view like any other silence of corosync. */
static void begin_without_corosync(void *context)
{
    struct daemon *daemon = context;
    struct corosync_node nodes[COROSYNC_NODES_MAX];
    const xmlNode *cib;

    if (daemon->node != NULL || daemon->saved.document == NULL)
        return;
    hf_warn("corosync: not reachable: the resources of this node will be stopped unless it answers soon");
    cib = cib_document_root(daemon->saved.document);
    name_nodes(daemon, nodes, recalled_nodes(cib, nodes), cib_property(cib, "cluster-name"));
}

static void on_nodes(void *context, const struct corosync_node *nodes, int count, const char *cluster)
{
    struct daemon *daemon = context;

    shutdown_request_attach(daemon->consent);
    name_nodes(daemon, nodes, count, cluster);
    observer_set_nodes(daemon->observer, nodes, count);
    networks_set(daemon->networks, nodes, count);
    lock_setup_nodes(daemon->arrange, nodes, count, corosync_notice_ms(daemon->corosync));
}

static struct node_member *members_of(const struct corosync_member *from, int count)
{
    struct node_member *members = hf_calloc((size_t)count, sizeof(*members));

    for (int i = 0; i < count; i++)
        members[i] = (struct node_member){from[i].node, from[i].pid, from[i].left == COROSYNC_LEFT_MACHINE};
    return members;
}

static void on_view(void *context, const struct corosync_view *view)
{
    HF_CLEANUP(hf_freep) struct node_member *members = members_of(view->members, view->n_members);
    HF_CLEANUP(hf_freep) struct node_member *joined = members_of(view->joined, view->n_joined);
    HF_CLEANUP(hf_freep) struct node_member *left = members_of(view->left, view->n_left);
    struct node_event event = {.type = NODE_VIEW};

    event.view.members = members;
    event.view.n_members = view->n_members;
    event.view.joined = joined;
    event.view.n_joined = view->n_joined;
    event.view.left = left;
    event.view.n_left = view->n_left;
    event.view.heard = corosync_heard(((struct daemon *)context)->corosync, &event.view.machines);
    event.view.notice_ms = corosync_notice_ms(((struct daemon *)context)->corosync);
    event.view.quorate = view->quorate;
    event.view.lock_votes = vote_is_cast(((struct daemon *)context)->vote);
    event.view.ring = view->ring;
    step(context, &event);
}

static void on_quorum(void *context, bool quorate, uint64_t ring)
{
    struct node_event event = {.type = NODE_QUORUM};

    event.view.heard = corosync_heard(((struct daemon *)context)->corosync, &event.view.machines);
    event.view.notice_ms = corosync_notice_ms(((struct daemon *)context)->corosync);
    event.view.quorate = quorate;
    event.view.lock_votes = vote_is_cast(((struct daemon *)context)->vote);
    event.view.ring = ring;
    step(context, &event);
}

static void on_pinged(void *context)
{
    step(context, &(struct node_event){.type = NODE_PINGED});
}

static void on_message(void *context, uint32_t from, uint32_t pid, const void *bytes, size_t length)
{
    struct node_event event = {.type = NODE_MESSAGE};

    event.message.from = from;
    event.message.pid = pid;
    event.message.bytes = bytes;
    event.message.length = length;
    step(context, &event);
}

/* --- the disk --- */

static void on_stored(void *context, uint64_t ticket, bool low, const char *failure)
{
    struct node_event event = {.type = NODE_STORED};

    event.stored.ticket = ticket;
    event.stored.low = low;
    event.stored.failure = failure;
    step(context, &event);
}

static void on_vips_to_probe(void *context, const char *vips)
{
    struct daemon *daemon = context;

    if (daemon->observer != NULL)
        observer_set_vips(daemon->observer, vips);
}

static void on_disk_trouble(void *context, const char *text)
{
    struct daemon *daemon = context;

    hf_freep(&daemon->disk_trouble);
    daemon->disk_trouble = text == NULL ? NULL : hf_strdup(text);
    say_trouble(daemon, "disk", text);
}

static void on_given_up(void *context, const char *text)
{
    struct daemon *daemon = context;

    if (text == NULL ? daemon->given_up == NULL : daemon->given_up != NULL && strcmp(text, daemon->given_up) == 0)
        return;
    hf_freep(&daemon->given_up);
    daemon->given_up = text == NULL ? NULL : hf_strdup(text);
    say_trouble(daemon, "given-up", text);
}

static void reply(struct daemon *daemon, uint64_t client, const struct hf_error *error, const char *payload)
{
    struct hf_buf text = {0};

    hf_buf_printf(&text, "<reply status=\"%s\"", hf_error_kind_name(hf_error_kind(error)));
    if (error != NULL) {
        hf_buf_puts(&text, " message=\"");
        hf_buf_xml(&text, hf_error_text(error));
        hf_buf_puts(&text, "\"");
    }
    hf_buf_printf(&text, ">%s</reply>", payload);
    send_reply(daemon, client, hf_buf_text(&text), text.length);
    hf_buf_free(&text);
}

/* As far as this machine knows it: with corosync, or as it was saved. */
static const xmlNode *known_cib(const struct daemon *daemon)
{
    const struct cib_document *document =
        daemon->node != NULL ? cib_replica_document(node_replica(daemon->node)) : daemon->saved.document;

    return document == NULL ? NULL : cib_document_root(document);
}

static void on_answered(void *context, uint64_t client, uint64_t given_up, const char *text,
                        const struct hf_error *error)
{
    struct daemon *daemon = context;
    HF_CLEANUP(hf_freep)
    char *visible = client_access_answer(daemon->readers, client, known_cib(daemon), error == NULL ? text : "");

    reply(daemon, client, error, visible != NULL ? visible : text);
    if (given_up != 0 && (error != NULL || visible == NULL)) /* who may not see everything has not seen it */
        disk_seen(daemon->disk, given_up);
}

/* --- the control socket --- */

/* Revisions are on the disk, which the node does not know; true if this was a question about them. */
static bool ask_disk(struct daemon *daemon, uint64_t client, const char *user, const char *text,
                     size_t length)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *document = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_xml_parse(text, length, "request", &document);
    const xmlNode *root = document == NULL ? NULL : xmlDocGetRootElement(document);
    const char *what = hf_xml_get_or(root, "what", "");
    uint64_t given_up = discarded_store_number(hf_xml_get_or(root, "number", ""));
    int64_t number = 0;

    if (!hf_xml_is(root, "query") || strncmp(what, "revision", 8) != 0)
        return false;
    if (strcmp(what, "revision") == 0 && given_up == 0 &&
        (!hf_parse_int64(hf_xml_get(root, "number"), &number) || number <= 0)) {
        HF_CLEANUP(hf_error_freep)
        struct hf_error *wrong = hf_error_new(HF_USAGE, "a revision query requires a revision number");

        reply(daemon, client, wrong, "");
        return true;
    }
    client_access_ask(daemon->readers, client, user);
    if (given_up != 0)
        disk_query_given_up(daemon->disk, client, given_up);
    else
        disk_query(daemon->disk, client, (uint64_t)number);
    return true;
}

static void on_request(void *context, uint64_t client, const char *user, const char *text, size_t length)
{
    struct daemon *daemon = context;
    struct node_event event = {.type = NODE_REQUEST};
    HF_CLEANUP(hf_error_freep) struct hf_error *refusal = NULL;
    struct reader reader;

    if (length < 256 && ask_disk(daemon, client, user, text, length))
        return;
    if (daemon->node == NULL) {
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error =
            corosync_is_hung(daemon->corosync)
                ? hf_error_new(HF_FAILED, "corosync is not responding on this machine\nhint: " REMEDY_HUNG_COROSYNC)
                : hf_error_new(HF_FAILED, "corosync is not running on this machine\n"
                                          "hint: start it with 'systemctl start corosync'");

        reply(daemon, client, error, "");
        return;
    }
    refusal = reader_of_request(&reader, known_cib(daemon), user, text, length);
    if (refusal != NULL) {
        reply(daemon, client, refusal, "");
        return;
    }
    event.request.client = client;
    event.request.user = reader.user;
    event.request.text = text;
    event.request.length = length;
    event.request.groups = (const char *const *)reader.groups;
    event.request.n_groups = reader.n_groups;
    step(daemon, &event);
    reader_clear(&reader);
}

/* --- the agent runner --- */

static void on_attached(void *context, bool same)
{
    struct node_event event = {.type = NODE_RUNNER_THERE};

    step(context, &event);
}

static void on_detached(void *context)
{
    struct node_event event = {.type = NODE_RUNNER_LOST};

    step(context, &event);
}

static void on_result(void *context, const struct operation_result *result)
{
    struct node_event event = {.type = NODE_RESULT};

    event.result = result;
    step(context, &event);
}

static void clear_history(struct daemon *daemon)
{
    for (size_t i = 0; i < daemon->n_history; i++)
        operation_result_clear(&daemon->history[i]);
    free(HF_STEAL(daemon->history));
    daemon->n_history = daemon->history_capacity = 0;
}

static void on_history(void *context, const struct operation_result *entry)
{
    struct daemon *daemon = context;

    hf_grow(&daemon->history, &daemon->history_capacity, daemon->n_history + 1, sizeof(*daemon->history));
    operation_result_copy(&daemon->history[daemon->n_history++], entry);
}

static void on_history_end(void *context)
{
    struct daemon *daemon = context;
    struct node_event event = {.type = NODE_RUNNER_HISTORY};

    event.history.entries = daemon->history;
    event.history.count = daemon->n_history;
    step(daemon, &event);
    clear_history(daemon);
}

static const struct runner_client_hooks runner_hooks = {
    .attached = on_attached,
    .detached = on_detached,
    .result = on_result,
    .history = on_history,
    .history_end = on_history_end,
};

/* --- fence agents --- */

static void on_fenced(void *context, const struct fence_end *end)
{
    struct node_fence_result result = {
        .run = end->run & UINT32_MAX,
        .requester = (uint32_t)(end->run >> 32),
        .exit_status = end->exit_status,
        .timed_out = end->timed_out,
        .output = end->output,
        .reason = end->reason,
    };
    struct node_event event = {.type = NODE_FENCED};

    event.fenced = &result;
    step(context, &event);
}

/* --- the scheduler --- */

static void on_planned(void *context, struct planner_result *result)
{
    struct node_event event = {.type = NODE_PLANNED};

    event.planned = result;
    step(context, &event);
}

/* --- start and end --- */

static int32_t on_signal(int32_t number, void *data)
{
    struct daemon *daemon = data;
    struct node_event event = {.type = NODE_SHUTDOWN};

    hf_notice("got signal %d", number);
    if (runs_something(daemon))
        guard_side_keep_running(daemon->guard);
    if (daemon->node == NULL)
        leave(daemon, 0);
    else
        step(daemon, &event);
    return 0;
}

static const char usage_text[] = "usage: holdfastd [-f] [-v] [-l FILE] [-d DIRECTORY] [-r PROGRAM]\n"
                                 "  -f, --foreground       log to standard error instead of syslog\n"
                                 "  -v, --verbose          log debug messages too\n"
                                 "  -l, --log-file FILE    log to FILE too\n"
                                 "  -d, --directory DIR    keep the CIB in DIR [" HF_STATEDIR "]\n"
                                 "  -r, --runner PROGRAM   the agent runner to start if none is running\n"
                                 "  -g, --guard-config FILE  the guard's configuration file\n"
                                 "  -V, --version\n"
                                 "holdfastd stays in the foreground; see holdfastd(8).\n"
                                 "Example: holdfastd --foreground --verbose\n";

/* The exit status, or -1 to go on. */
static int parse_options(int argc, char **argv, struct options *options)
{
    const struct hf_option known[] = {
        {.name = "foreground", .letter = 'f', .flag = &options->foreground},
        {.name = "verbose", .letter = 'v', .flag = &options->verbose},
        {.name = "log-file", .letter = 'l', .text = &options->log_file},
        {.name = "directory", .letter = 'd', .text = &options->state_directory},
        {.name = "runner", .letter = 'r', .text = &options->runner},
        {.name = "guard-config", .letter = 'g', .text = &options->guard_config},
    };
    const struct hf_program program = {
        .name = NAME, .usage = usage_text, .options = known, .option_count = HF_ARRAY_LENGTH(known)};

    *options = (struct options){.state_directory = HF_STATEDIR,
                                .guard_config = HF_SYSCONFDIR "/holdfast/guard.conf"};
    return hf_program_options(&program, argc, argv);
}

static struct hf_error *open_store(struct daemon *daemon)
{
    struct cib_store_options options = {.directory = daemon->options.state_directory,
                                        .schema = daemon->schema};
    struct disk_handlers handlers = {.context = daemon, .stored = on_stored, .trouble = on_disk_trouble, .answered = on_answered,
                                     .given_up = on_given_up};
    struct hf_buf said = {0};
    struct hf_error *error = cib_store_open(&options, &daemon->store, &daemon->saved, &said);

    for (char *rest = said.data, *line; (line = strsep(&rest, "\n")) != NULL;)
        if (*line != '\0')
            hf_warn("%s", line);
    hf_buf_free(&said);
    if (error == NULL)
        daemon->disk = disk_start(daemon->loop, daemon->store, daemon->options.state_directory, &handlers);
    return error;
}

static struct hf_error *start(struct daemon *daemon)
{
    struct corosync_handlers handlers = {
        .context = daemon, .view = on_view, .quorum = on_quorum, .message = on_message, .nodes = on_nodes,
        .pinged = on_pinged};
    qb_loop_signal_handle handle;
    qb_loop_timer_handle timer;
    struct hf_error *error;

    if (mkdir(HF_RUNDIR, 0755) == 0)
        chmod(HF_RUNDIR, 0755); /* the umask would keep holdfast-webd from its socket there */
    daemon->loop = qb_loop_create();
    daemon->timer = timer_new(daemon->loop, QB_LOOP_HIGH, on_timer, daemon);
    daemon->schema = cib_schema_new();
    daemon->fences = fence_runner_new(daemon->loop, NULL, on_fenced, daemon);
    daemon->readers = client_access_new();
    daemon->alerter = alerter_new(daemon->loop, on_event, daemon);
    daemon->reports = reports_start(daemon->loop, on_event, on_vips_to_probe, daemon);
    daemon->asked = inquiries_new(daemon->loop, on_event, daemon);
    trim_start(&daemon->trim, daemon->loop);
    daemon->plans = plans_start(daemon->loop, on_planned, daemon);
    error = hf_control_listen(daemon->loop, HF_CONTROL_NAME, on_request, daemon, &daemon->control);
    if (error == NULL)
        error = open_store(daemon);
    if (error != NULL)
        return error;
    daemon->agents = agent_server_start(daemon->loop, on_request, daemon);
    daemon->event_log = event_log_open(daemon->loop, daemon->options.state_directory);
    daemon->kept = start_store_open(daemon->loop, daemon->options.state_directory, send_call, daemon);
    qb_loop_signal_add(daemon->loop, QB_LOOP_HIGH, SIGTERM, daemon, on_signal, &handle);
    qb_loop_signal_add(daemon->loop, QB_LOOP_HIGH, SIGINT, daemon, on_signal, &handle);
    daemon->consent = shutdown_request_open(daemon->loop, runs_something, daemon);
    daemon->corosync = corosync_open(daemon->loop, &handlers);
    corosync_assume_self(daemon->corosync, recalled_self());
    if (corosync_self(daemon->corosync) != 0)
        qb_loop_timer_add(daemon->loop, QB_LOOP_HIGH, COROSYNC_WAIT_NS, daemon, begin_without_corosync, &timer);
    return NULL;
}

static void finish(struct daemon *daemon)
{
    observer_stop(daemon->observer);
    corosync_close(daemon->corosync);
    shutdown_request_close(daemon->consent);
    start_store_close(daemon->kept);
    runner_client_free(daemon->runner);
    networks_stop(daemon->networks);
    host_keeper_stop(daemon->hosts);
    lock_setup_stop(daemon->arrange);
    guard_side_close(daemon->guard);
    tickle_process_free(daemon->tickle);
    unit_watch_free(daemon->units);
    check_watch_free(daemon->checks);
    delay_store_free(daemon->delays);
    copies_stop(daemon->copies);
    vote_close(daemon->vote);
    fence_runner_free(daemon->fences);
    plans_stop(daemon->plans);
    trim_stop(&daemon->trim);
    reports_stop(daemon->reports);
    alerter_free(daemon->alerter);
    inquiries_close(daemon->asked);
    event_log_close(daemon->event_log);
    client_access_free(daemon->readers);
    disk_stop(daemon->disk);
    agent_server_stop(daemon->agents);
    hf_control_unlisten(daemon->control);
    file_sync_free(daemon->file_sync);
    timer_free(daemon->timer);
    node_free(daemon->node);
    cib_saved_free(&daemon->saved);
    cib_store_close(daemon->store);
    cib_schema_free(daemon->schema);
    clear_history(daemon);
    free(daemon->history);
    free(daemon->disk_trouble);
    free(daemon->given_up);
}

int main(int argc, char **argv)
{
    struct daemon daemon = {0};
    int status = parse_options(argc, argv, &daemon.options);

    if (status >= 0)
        return status;
    hf_keepalive_init(&daemon.keepalive);
    daemon.keepalive.messages = KEEPALIVES;
    hf_keepalive_hide();
    hf_xml_init();
    umask(027);
    hf_daemon_begin(NAME, daemon.options.foreground, daemon.options.verbose);
    if (daemon.options.log_file != NULL && !hf_log_to_file(daemon.options.log_file, daemon.options.verbose)) {
        fprintf(stderr, "holdfastd: cannot write %s: %s\n", daemon.options.log_file, strerror(errno));
        return HF_FAILED;
    }

    hf_crash_loop_begin(STARTS_FILE);

    struct hf_error *error = start(&daemon);

    if (error != NULL) {
        daemon.exit_status = hf_daemon_fail(NAME, error);
    } else {
        hf_notice("holdfastd " HF_VERSION " started");
        hf_keepalive_attach(&daemon.keepalive, daemon.loop);
        qb_loop_run(daemon.loop);
        hf_notice("holdfastd ends");
    }
    finish(&daemon);
    hf_crash_loop_end(STARTS_FILE);
    hf_log_close();
    return daemon.exit_status;
}
