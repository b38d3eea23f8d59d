/* events.c - opens the guard's inputs and turns them into events. */
#include "daemon/guardd/guardd.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"

#define SECOND INT64_C(1000000000)

static void on_network(void *context, uint32_t events);

/* --- clients --- */

/* A VIP is started or promoted with the network as it is now, not as it was at the last check. */
static void on_order(void *context, uint64_t client, const struct guard_frame *frame)
{
    struct guardd *guardd = context;
    struct survey survey HF_CLEANUP(survey_free) = {.network = guardd->network};
    struct guard_event event = {.type = GUARD_ON_ORDER, .client = client, .frame = frame};
    const struct vip_config *vip = NULL;

    if ((frame->type == GUARD_VIP_START || frame->type == GUARD_VIP_PROMOTE) &&
        poll(&(struct pollfd){.fd = network_fd(guardd->network), .events = POLLIN}, 1, 0) > 0)
        on_network(guardd, EPOLLIN);
    if (frame->type == GUARD_VIP_START && frame->vip.address_count == 0)
        guardd->sockets_stale = true; /* no GUARD_DO_PROTECT opens its socket */
    if (frame->type == GUARD_VIP_START)
        vip = &frame->vip;
    else if (frame->type == GUARD_VIP_PROMOTE)
        vip = guard_vip(guardd->guard, frame->vip_order.id);
    if (vip != NULL) {
        survey_vip(&survey, vip);
        event.network = &survey.seen;
    }
    guardd_step(guardd, event);
    if (frame->type == GUARD_SET_LEASE)
        links_set_lease(guardd->links, guard_lease_ms(guardd->guard));
}

static void on_owner(void *context, bool present)
{
    guardd_step(context, (struct guard_event){.type = GUARD_ON_OWNER, .present = present});
}

static void on_client(void *context, uint64_t client, uint32_t only)
{
    struct guardd *guardd = context;

    guardd_step(guardd, (struct guard_event){.type = GUARD_ON_CLIENT, .client = client, .only = only});
    if (only == 0)
        links_describe(guardd->links, guardd->control, client);
}

/* --- the network --- */

static void on_link(void *context, struct guard_event event)
{
    struct guardd *guardd = context;

    if (event.type == GUARD_ON_LINK_FRAME)
        delay_meter_answered(&guardd->delays, event.server, hf_boottime_ns());
    else if (event.type == GUARD_ON_LINK_DOWN)
        delay_meter_asked(&guardd->delays, event.server, hf_boottime_ns());
    guardd_step(guardd, event);
}

static void on_packet(void *context, const char *interface, const struct vrrp_received *packet, int64_t age)
{
    guardd_step(context, (struct guard_event){
                             .type = GUARD_ON_PACKET, .interface = interface, .packet = packet, .age = age});
}

static void on_claim(void *context, int ifindex, const struct gate_address *address, const uint8_t mac[6])
{
    struct guardd *guardd = context;
    const struct gate_address *key = addresses_key_on(guardd->addresses, address, ifindex);

    if (key == NULL || network_is_own_mac(guardd->network, mac))
        return;
    guardd_step(guardd, (struct guard_event){.type = GUARD_ON_CLAIM,
                                             .interface = addresses_interface(guardd->addresses, key),
                                             .claimed = key,
                                             .mac = mac});
}

static void on_address(void *context, const struct gate_address *key, const struct guard_address *address)
{
    guardd_step(context, (struct guard_event){.type = GUARD_ON_ADDRESS, .key = key, .address = address});
}

static void on_routing(void *context, const char *vip, const char *text)
{
    guardd_step(context, (struct guard_event){.type = GUARD_ON_ROUTING, .vip = vip, .text = text});
}

/* The connections to the lock servers may have used the interface that has failed. */
static void on_carriers(void *context)
{
    struct guardd *guardd = context;
    bool failed = carriers_any_failed(guardd->carriers);

    if (failed)
        links_suspect(guardd->links);
    guardd_step(guardd, (struct guard_event){.type = GUARD_ON_NETWORK, .present = failed});
}

static void on_network(void *context, uint32_t events)
{
    struct guardd *guardd = context;
    uint64_t links = network_changes(guardd->network).links;
    int64_t now = hf_boottime_ns();

    network_drain(guardd->network);
    if (network_changes(guardd->network).links == links) {
        guardd_step(guardd, (struct guard_event){.type = GUARD_ON_NETWORK});
        return;
    }
    if (addresses_any_open(guardd->addresses, now))
        carriers_poll(guardd->carriers, now);
    on_carriers(guardd);
}

/* --- signals --- */

/* Whether the nodes have arranged lock servers since this guard began without any. */
static bool has_new_servers(const struct guardd *guardd)
{
    struct guard_config config;
    struct hf_error *error HF_CLEANUP(hf_error_freep) = NULL;
    bool found;

    if (guardd->config.server_count > 0 || guardd->config.quorum)
        return false;
    guard_config_init(&config);
    error = guard_config_read(guardd->config_path, &config);
    found = error == NULL && config.is_arranged;
    guard_config_free(&config);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
    return found;
}

/* Quorum no longer grants ownership.  Shut the gates that depend on it before the guard restarts with
 * leases. */
static void begin_anew(struct guardd *guardd)
{
    hf_notice("the nodes now act as lock servers; restarting to use them");
    on_order(guardd, 0, &(struct guard_frame){.type = GUARD_QUORUM, .quorum.quorate = false});
    guardd->ending = guardd->again = true;
}

static void on_signal(void *context, uint32_t events)
{
    struct guardd *guardd = context;
    struct signalfd_siginfo info;

    if (read(guardd->signals, &info, sizeof(info)) != (ssize_t)sizeof(info))
        return;
    switch (info.ssi_signo) {
    case SIGHUP:
        if (has_new_servers(guardd))
            begin_anew(guardd);
        else
            links_reload_keys(guardd->links);
        break;
    case SIGINT:
        hf_notice("shutting down and releasing all locks");
        guardd_step(guardd, (struct guard_event){.type = GUARD_ON_RETIRE});
        break;
    default:
        hf_notice("shutting down; locks will expire unless the next guard renews them");
        guardd->ending = true;
        break;
    }
}

static sigset_t our_signals(void)
{
    sigset_t set;

    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    return set;
}

void guardd_block_signals(void)
{
    const sigset_t signals = our_signals();

    sigprocmask(SIG_BLOCK, &signals, NULL);
}

/* --- start and end --- */

static uint64_t random_number(void)
{
    uint64_t number = (uint64_t)hf_boottime_ns() ^ (uint64_t)getpid() << 32;

    if (getrandom(&number, sizeof(number), 0) != (ssize_t)sizeof(number))
        number ^= (uint64_t)(uintptr_t)&number;
    return number;
}

static struct guard *new_guard(const struct guardd *guardd)
{
    const struct guard_config *config = &guardd->config;
    bool kernel = gate_mode(guardd->gate) == GATE_KERNEL;
    struct guard_settings settings = {
        .lease = {.servers = config->server_count,
                  .lease_ms = config->lease_ms,
                  .drain_ms = config->drain_ms,
                  .node = config->node,
                  .seed = random_number()},
        .cluster = config->cluster,
        .quorum_by_name = config->quorum,
        .gate.kernel = kernel,
        .watchdog = watchdog_device(guardd->watchdog),
    };

    memcpy(settings.lease.boot, guardd->boot, sizeof(guardd->boot));
    for (unsigned i = 0; i < config->server_count; i++)
        settings.servers[i] = config->servers[i].address;
    guard_copy(settings.gate.reason, sizeof(settings.gate.reason),
               kernel ? gate_hook(guardd->gate) : gate_reason(guardd->gate));
    return guard_new(&settings);
}

/* A damaged file counts as empty.  holdfastd repeats its orders, and gates without an order stay shut. */
static struct orders load_orders(const struct guardd *guardd)
{
    const char *path = guardd->config.orders;
    struct orders orders;
    struct hf_error *error HF_CLEANUP(hf_error_freep) = orders_load(path, guardd->boot, &orders);

    if (error != NULL) {
        char *aside HF_CLEANUP(hf_freep) = hf_asprintf("%s.damaged", path);

        rename(path, aside);
        hf_error_log("%s; set aside as %s", hf_error_text(error), aside);
    }
    return orders;
}

static char *reset_record(const struct guardd *guardd)
{
    return hf_asprintf("%s.reset", guardd->config.orders);
}

static int64_t reset_deadline(const struct node_lease *lease)
{
    enum { MARGIN_MS = 500 }; /* until the machine has stopped */

    return lease->is_bound && lease->is_sufficient ? lease->held_until / (SECOND / 1000) - MARGIN_MS
                                                   : INT64_MAX;
}

void guardd_keep_reset(const struct guardd *guardd)
{
    char *record HF_CLEANUP(hf_freep) = reset_record(guardd);
    const struct node_lease lease = node_lease_read();

    watchdog_keep_deadline(guardd->config.orders, record, reset_deadline(&lease));
}

/* Starts with the state that the previous guard of this boot left: orders, open gates and a running
 * watchdog. */
static void start_guard(struct guardd *guardd)
{
    struct orders orders HF_CLEANUP(orders_clear) = load_orders(guardd);
    struct survey survey HF_CLEANUP(survey_free) = {.network = guardd->network};
    int64_t *deadlines HF_CLEANUP(hf_freep) = NULL;
    char *record HF_CLEANUP(hf_freep) = reset_record(guardd);
    const struct node_lease lease = node_lease_read();
    size_t count = 0, capacity = 0;

    for (size_t i = 0; i < orders.vip_count; i++) {
        hf_grow(&deadlines, &capacity, count + orders.vips[i].address_count, sizeof(*deadlines));
        survey_vip(&survey, &orders.vips[i]);
        for (unsigned k = 0; k < orders.vips[i].address_count; k++) {
            const struct gate_address key = vip_address_key(&orders.vips[i], k);
            struct gate_entry entry = {0};

            if (!gate_look(guardd->gate, &key, &entry)) /* version 0.3.0 has no zones */
                gate_look(guardd->gate, &vip_address_at(&orders.vips[i], k)->address, &entry);
            deadlines[count++] = (int64_t)entry.deadline;
        }
        /* A VIP without an address has no gate, so it gets a lease's time to become MASTER again. */
        routing_inherit(guardd->routing, &orders.vips[i],
                        orders.vips[i].address_count > 0
                            ? deadlines[count - 1]
                            : hf_boottime_ns() + guardd->config.lease_ms * (SECOND / 1000));
    }
    if (watchdog_take_over(guardd->watchdog, record, orders.alive.needed || lease.is_bound,
                           reset_deadline(&lease)))
        orders.alive.late = true; /* only a new heartbeat can call off the reset */
    /* See "Restarting with a shorter lease" in doc/internals/protocol.md. */
    service_gates_shorten(guardd->service_gates,
                          hf_boottime_ns() + guardd->config.lease_ms * (SECOND / 1000) / 10 * 9);
    guardd->guard = new_guard(guardd);
    guardd_step(guardd, (struct guard_event){.type = GUARD_ON_START,
                                             .orders = &orders,
                                             .deadlines = deadlines,
                                             .node_lease = &lease,
                                             .network = &survey.seen});
    addresses_log_stale(guardd->addresses);
}

/* The other lock servers may be a majority. */
static void resolve_servers(struct guard_config *config)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = guard_config_resolve(config);

    if (error != NULL)
        hf_warn("starting without an address for the %s", hf_error_text(error));
}

/* The control socket comes first: its lock is what keeps two guards from using one gate. */
struct hf_error *guardd_open(struct guardd *guardd)
{
    static const struct control_hooks hooks = {.order = on_order, .owner = on_owner, .describe = on_client};
    const sigset_t signals = our_signals();
    struct guard_config *config = &guardd->config;
    struct hf_error *error = orders_boot(guardd->boot);

    if (error == NULL)
        error = loop_new(&guardd->loop);
    if (error == NULL)
        error = control_new(guardd->loop, config->socket, &hooks, guardd, &guardd->control);
    if (error == NULL)
        error = blocking_calls_new(guardd->loop, &guardd->errands);
    if (error == NULL)
        error = network_new(&guardd->network);
    if (error == NULL)
        resolve_servers(config);
    if (error == NULL)
        error = links_new(guardd->loop, config, random_number(), on_link, guardd, &guardd->links);
    if (error != NULL)
        return error;
    guardd->signals = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
    if (guardd->signals < 0)
        return hf_error_errno(errno, "cannot wait for signals");
    guardd->gate = gate_open(config->pins);
    if (gate_is_out_of_reach(guardd->gate))
        return hf_error_new(HF_FAILED, "%s", gate_reason(guardd->gate));
    if (gate_mode(guardd->gate) == GATE_USER_SPACE)
        hf_warn("gate: user space only: %s", gate_reason(guardd->gate));
    guardd->service_gates = service_gates_new(gate_mode(guardd->gate) == GATE_USER_SPACE ? NULL
                                              : config->pins != NULL                     ? config->pins
                                                                                         : GATE_PINS);
    guardd->addresses =
        addresses_new(guardd->gate, guardd->network, guardd->loop, guardd->errands, on_address, guardd);
    guardd->carriers = carriers_new(guardd->network, guardd->errands, on_carriers, guardd);
    guardd->routing = routing_new(guardd->network, on_routing, guardd);
    guardd->watchdog = watchdog_new(config->watchdog, config->watchdog_ms);
    watchdog_use_mark(guardd->watchdog, config->orders);
    watchdog_inherit(guardd->watchdog, config->orders);
    guardd->sockets = sockets_new(guardd->loop, guardd->errands, on_packet, guardd);
    guardd->probe = probe_new(guardd->loop, guardd->errands, on_claim, guardd);
    loop_watch(guardd->loop, guardd->signals, EPOLLIN, on_signal, guardd);
    loop_watch(guardd->loop, network_fd(guardd->network), EPOLLIN, on_network, guardd);
    start_guard(guardd);
    return NULL;
}

void guardd_close(struct guardd *guardd)
{
    if (guardd->guard != NULL)
        guardd_step(guardd, (struct guard_event){.type = GUARD_ON_END});
    control_free(guardd->control);
    links_free(guardd->links);
    guard_free(guardd->guard);
    guard_updates_free(&guardd->updates);
    addresses_free(guardd->addresses);
    routing_free(guardd->routing);
    watchdog_free(guardd->watchdog);
    node_lease_file_close(&guardd->node_lease);
    service_gates_free(guardd->service_gates);
    gate_close(guardd->gate);
    network_free(guardd->network);
    sockets_free(guardd->sockets);
    probe_free(guardd->probe);
    blocking_calls_free(guardd->errands);
    carriers_free(guardd->carriers);
    loop_free(guardd->loop);
}

/* --- time --- */

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* The guard ticks once a second and more often, so this needs no deadline of its own. */
static void look_at_clock(struct guardd *guardd, int64_t now)
{
    if (now < guardd->clock_at)
        return;
    guardd->clock_at = now + SECOND;
    guardd_step(guardd, (struct guard_event){.type = GUARD_ON_CLOCK, .wall = hf_realtime_ns()});
}

/* Gated services cannot start without a gate in the kernel.  All parts of the guard depend on the gate's
 * mode, so it starts again once the shortage is over. */
static void retry_gate(struct guardd *guardd, int64_t now)
{
    struct gate *gate;

    if (!gate_lacks_resources(guardd->gate) || now < guardd->gate_at)
        return;
    guardd->gate_at = now + 2 * SECOND;
    gate = gate_open(guardd->config.pins);
    if (gate_mode(gate) == GATE_KERNEL) {
        hf_notice("the gate can now be loaded into the kernel; restarting to use it");
        guardd->ending = guardd->again = true;
    }
    gate_close(gate);
}

/* holdfastd stores the delays, because the guard must not touch a disk. */
static void report_delays(struct guardd *guardd, int64_t now)
{
    const struct guard_frame frame = {.type = GUARD_DELAYS, .delays = guardd->delays.unreported};

    delay_meter_reported(&guardd->delays, control_tell_owner(guardd->control, GUARD_HEARS_DELAYS, &frame),
                         now);
}

/* The kernel feeds a watchdog when its guard dies, so systemd must not kill a hung guard before the reset. */
static void show_life(struct guardd *guardd, int64_t now)
{
    struct guard_device device = watchdog_device(guardd->watchdog);

    hf_keepalive_allow(&guardd->keepalive, device.configured ? device.timeout_ms : 0);
    hf_keepalive_step(&guardd->keepalive, now);
}

void guardd_run(struct guardd *guardd)
{
    guardd->delays = delay_meter_new(guardd->config.server_count, hf_boottime_ns());
    while (!guardd->ending && (guardd->backlog || !guard_retired(guardd->guard))) {
        int64_t due = earlier(links_deadline(guardd->links), addresses_deadline(guardd->addresses)), now;

        due = earlier(due, earlier(carriers_deadline(guardd->carriers), guardd->keepalive.due));
        sockets_defer(guardd->sockets, guard_adverts_can_wait(guardd->guard));
        loop_once(guardd->loop, delay_meter_sleep(&guardd->delays, guard_lease_ms(guardd->guard),
                                                  earlier(due, guard_deadline(guardd->guard))));
        now = hf_boottime_ns();
        delay_meter_wake(&guardd->delays, now);
        if (now >= guard_deadline(guardd->guard))
            guardd_step(guardd, (struct guard_event){.type = GUARD_ON_TICK});
        if (now >= addresses_deadline(guardd->addresses))
            addresses_tick(guardd->addresses, now);
        if (guardd->backlog && !addresses_have_backlog(guardd->addresses)) {
            guardd->backlog = false;
            guardd_step(guardd, (struct guard_event){.type = GUARD_ON_BACKLOG, .present = false});
        }
        carriers_tick(guardd->carriers, now);
        look_at_clock(guardd, now);
        retry_gate(guardd, now);
        links_tick(guardd->links, now);
        links_tell_notices(guardd->links, guardd->control);
        if (delay_meter_is_due(&guardd->delays, now))
            report_delays(guardd, now);
        control_end_round(guardd->control, now);
        show_life(guardd, now);
    }
    report_delays(guardd, hf_boottime_ns());
}
