/* main.c - holdfast-tickle: makes the clients of a VIP reconnect after a takeover.
 *
 * This is the shell around lists.h.  It is a process of its own, so that neither a long scan nor a busy
 * holdfastd delays the other.  It only listens to the guard, which never waits for it.  holdfastd starts it
 * with a socket as standard input, and it exits when that socket is closed. */
#include <errno.h>
#include <linux/capability.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include "daemon/tickle/group.h"
#include "daemon/tickle/scan.h"
#include "daemon/tickle/sender.h"
#include "daemon/tickle/stale.h"
#include "daemon/tickle/vips.h"
#include "lib/clock.h"
#include "lib/log.h"
#include "lib/privilege.h"
#include "lib/program.h"

#define NAME "holdfast-tickle"
#define MS_NS INT64_C(1000000)

enum {
    UPDATE_MS = 1000, /* how often the VIPs with reset_clients=false are read */
    MESSAGE_MS = 5,   /* the pause after each message, which leaves room for the cluster's own */
    STALE_PER_STEP = 100,
    WARNING_MS = 3600 * 1000,
};

enum warning { WARN_SCAN, WARN_NAT, WARN_TRUNCATED, WARN_OVERFLOW, WARN_MALFORMED, WARN_COUNT };

struct tickle {
    qb_loop_t *loop;
    struct guard_client *guard;
    struct group *group;
    struct sender sender;
    struct lists lists;
    struct scan_memory scans;
    char *excluded;
    bool addresses_changed, postponed;
    int timer;
    int64_t changed_at, update_at, message_at, quiet_until[WARN_COUNT];
    size_t tickled, failed; /* connections of the first round, since the last report */
    int failure;            /* the errno value of the last one that failed */
};

static int64_t earlier(int64_t one, int64_t other)
{
    return one < other ? one : other;
}

static bool may_warn(struct tickle *tickle, enum warning warning)
{
    int64_t now = hf_boottime_ms();

    if (now < tickle->quiet_until[warning])
        return false;
    tickle->quiet_until[warning] = now + WARNING_MS;
    return true;
}

/* --- the work of one step --- */

/* Postpones the takeover of addresses that the kernel is not ready for, and returns whether there are any. */
static bool postpone_unready(const struct lists *lists, struct lists_address *addresses, size_t count)
{
    bool any = false;

    for (struct lists_address *address = addresses; address < addresses + count; address++) {
        const struct lists_address *before = lists_find(lists, &address->address);

        if (!address->owned || (before != NULL && before->owned))
            continue;
        address->owned = sender_is_ready(&address->address, &address->interface);
        any = any || !address->owned;
    }
    return any;
}

static void update_addresses(struct tickle *tickle, int64_t now)
{
    HF_CLEANUP(hf_freep) struct lists_address *addresses = NULL;
    HF_CLEANUP(hf_freep) char *before = NULL;
    size_t count;

    if (!tickle->addresses_changed && now < tickle->update_at)
        return;
    before = tickle->excluded;
    tickle->excluded = vips_read_excluded();
    tickle->update_at = now + UPDATE_MS;
    if (!tickle->addresses_changed && !tickle->postponed && strcmp(before, tickle->excluded) == 0)
        return;
    if (tickle->addresses_changed)
        tickle->changed_at = now;
    tickle->addresses_changed = false;
    addresses = vips_addresses(guard_client_status(tickle->guard), tickle->excluded, &count);
    tickle->postponed = postpone_unready(&tickle->lists, addresses, count);
    if (tickle->postponed) /* The checks become rarer the longer it takes. */
        tickle->update_at = now + earlier(1 + (now - tickle->changed_at) / 4, UPDATE_MS);
    tickle->scans = (struct scan_memory){0};
    lists_set_addresses(&tickle->lists, addresses, count, now);
}

static void report_tickled(struct tickle *tickle)
{
    if (tickle->tickled > 0)
        hf_notice("asked the clients of %zu connection%s to the previous owner to reconnect", tickle->tickled,
                  tickle->tickled == 1 ? "" : "s");
    if (tickle->failed > 0)
        hf_warn("cannot send to the clients of %zu connection%s: %s", tickle->failed,
                tickle->failed == 1 ? "" : "s", strerror(tickle->failure));
    tickle->tickled = tickle->failed = 0;
}

static void send_packets(struct tickle *tickle, int64_t now)
{
    struct tickle_connection connection;
    unsigned round;

    while (tickle_queue_next(&tickle->lists.queue, now, &connection, &round)) {
        int number = sender_send(&tickle->sender, &connection, round,
                                 &lists_find(&tickle->lists, &connection.vip)->interface);

        if (round > 0) {
            report_tickled(tickle);
        } else if (number == 0) {
            tickle->tickled++;
        } else {
            tickle->failed++;
            tickle->failure = number;
        }
    }
    if (tickle->lists.overflows > 0 && may_warn(tickle, WARN_OVERFLOW))
        hf_warn("other nodes list more than %d connections to VIPs; the rest will not be reset",
                LISTS_RECEIVED_MAX);
    tickle->lists.overflows = 0;
}

static void remove_stale(struct lists *lists)
{
    struct tickle_connection connection;

    for (int i = 0; i < STALE_PER_STEP && lists_next_stale(lists, &connection); i++)
        stale_remove(&connection, &lists_find(lists, &connection.vip)->interface);
}

static int64_t cpu_time_us(void)
{
    struct timespec used = {0};

    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
    return (int64_t)used.tv_sec * 1000000 + used.tv_nsec / 1000;
}

static void scan(struct tickle *tickle, int64_t now)
{
    HF_CLEANUP(tickle_set_free) struct tickle_set found = {0};
    int64_t began = cpu_time_us();
    struct scan_gaps gaps;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = scan_connections(&tickle->lists, &tickle->scans, &found, &gaps);

    lists_scanned(&tickle->lists, error == NULL ? &found : NULL, cpu_time_us() - began, now);
    if (error != NULL && may_warn(tickle, WARN_SCAN))
        hf_warn("%s; clients will not be reset after a takeover", hf_error_text(error));
    if (gaps.nat_error != 0 && may_warn(tickle, WARN_NAT))
        hf_warn("cannot list the connections that NAT forwards: %s; they will not be reset after a takeover",
                strerror(gaps.nat_error));
    if (gaps.truncated && may_warn(tickle, WARN_TRUNCATED))
        hf_warn("this node's VIPs have more than %d connections; the rest will not be reset after a takeover",
                TICKLE_CONNECTIONS_MAX);
}

static void send_message(struct tickle *tickle, int64_t now)
{
    const struct hf_buf *message = tickle_outbox_peek(&tickle->lists.outbox);

    if (message == NULL || now < tickle->message_at)
        return;
    if (group_send(tickle->group, message->data, message->length))
        tickle_outbox_pop(&tickle->lists.outbox);
    tickle->message_at = now + MESSAGE_MS;
}

/* A timer of libqb would poll without sleeping during its last millisecond. */
static void step_at(const struct tickle *tickle, int64_t time)
{
    struct itimerspec when = {0};

    if (time != INT64_MAX)
        when.it_value = (struct timespec){time / 1000, time % 1000 * MS_NS + 1};
    timerfd_settime(tickle->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* Setting the timer also resets its count of expirations, so it is never read. */
static int32_t step(int32_t fd, int32_t events, void *data)
{
    struct tickle *tickle = data;
    const struct lists *lists = &tickle->lists;
    int64_t now = hf_boottime_ms(), next;

    update_addresses(tickle, now);
    send_packets(tickle, now);
    remove_stale(&tickle->lists);
    if (now >= lists_scan_due(lists))
        scan(tickle, now);
    send_message(tickle, now);
    next = tickle_outbox_peek(&lists->outbox) != NULL ? tickle->message_at : lists_scan_due(lists);
    if (lists->stale.count > 0)
        next = now;
    /* A new exclusion matters only to a scan or a takeover, and both update the addresses first. */
    if (tickle->postponed || tickle->excluded[0] != '\0')
        next = earlier(next, tickle->update_at);
    step_at(tickle, earlier(next, tickle_queue_deadline(&lists->queue)));
    return 0;
}

/* --- events --- */

static void on_guard_changed(void *context)
{
    struct tickle *tickle = context;

    if (!tickle->addresses_changed)
        step_at(tickle, 0);
    tickle->addresses_changed = true;
}

static void on_guard_attached(void *context, bool same)
{
    on_guard_changed(context);
}

static void on_guard_detached(void *context, const char *why)
{
    on_guard_changed(context);
}

static void on_members(void *context, bool has_peers, bool joined)
{
    struct tickle *tickle = context;

    lists_set_members(&tickle->lists, has_peers, joined);
    step_at(tickle, 0);
}

static void on_message(void *context, uint32_t node, const void *bytes, size_t length)
{
    struct tickle *tickle = context;

    if (!lists_receive(&tickle->lists, node, bytes, length, hf_boottime_ms()) &&
        may_warn(tickle, WARN_MALFORMED))
        hf_warn("ignored a malformed list of connections from the node with id %u", node);
    step_at(tickle, 0);
}

static int32_t on_signal(int32_t number, void *data)
{
    const struct tickle *tickle = data;
    size_t listed, received;

    lists_count(&tickle->lists, &listed, &received);
    hf_notice("connections: %zu listed as owner, %zu known as backup", listed, received);
    return 0;
}

/* holdfastd writes only to see whether this process still reads. */
static int32_t on_input(int32_t fd, int32_t events, void *data)
{
    char ping;

    if (read(fd, &ping, 1) <= 0)
        qb_loop_stop(data);
    return 0;
}

/* --- start and end --- */

static void run(struct tickle *tickle)
{
    static const struct guard_client_hooks hooks = {
        .attached = on_guard_attached, .detached = on_guard_detached, .changed = on_guard_changed};
    qb_loop_signal_handle handle;

    tickle->loop = qb_loop_create();
    qb_loop_signal_add(tickle->loop, QB_LOOP_MED, SIGUSR1, tickle, on_signal, &handle);
    tickle->excluded = vips_read_excluded();
    tickle->guard = guard_client_new(
        tickle->loop, &(struct guard_client_settings){.observer = true, .only_vips = true}, &hooks, tickle);
    tickle->group = group_open(tickle->loop, &(struct group_handlers){tickle, on_members, on_message});
    qb_loop_poll_add(tickle->loop, QB_LOOP_MED, STDIN_FILENO, POLLIN, tickle->loop, on_input);
    qb_loop_poll_add(tickle->loop, QB_LOOP_MED, tickle->timer, POLLIN, tickle, step);
    qb_loop_run(tickle->loop);
    qb_loop_signal_del(tickle->loop, handle);
    group_close(tickle->group);
    guard_client_free(tickle->guard);
    qb_loop_destroy(tickle->loop);
    lists_free(&tickle->lists);
    free(tickle->excluded);
}

int main(int argc, char **argv)
{
    struct tickle tickle = {0};
    bool foreground = false;
    const struct hf_option known[] = {{.name = "foreground", .letter = 'f', .flag = &foreground}};
    const struct hf_program program = {
        .name = NAME,
        .usage = "usage: " NAME " [--foreground]\n"
                 "Makes the clients of a VIP reconnect after a takeover. holdfastd starts this program.\n"
                 "Example: " NAME " --foreground\n",
        .options = known,
        .option_count = HF_ARRAY_LENGTH(known)};
    int code = hf_program_options(&program, argc, argv);
    struct hf_error *error;

    if (code >= 0)
        return code;
    hf_daemon_begin(NAME, foreground, false);
    error = sender_open(&tickle.sender);
    if (error == NULL && (tickle.timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC)) < 0)
        error = hf_error_errno(errno, "cannot create a timer");
    if (error == NULL)
        error = hf_privilege_limit(UINT64_C(1)
                                   << CAP_NET_ADMIN); /* for the tables of NAT and IPVS, and for stale.h */
    if (error == NULL)
        run(&tickle);
    sender_close(&tickle.sender);
    code = hf_daemon_fail(NAME, error);
    hf_log_close();
    return code;
}
