/* watch.c - the loop of a VIP's watcher; see watch.h. */
#include "daemon/guardd/watch.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/guard/track_state.h"
#include "lib/clock.h"
#include "proto/guard/agent_client.h"
#include "daemon/guardd/tracked.h"
#include "daemon/guardd/tracked_check.h"
#include "lib/log.h"
#include "lib/pidfd.h"
#include "proto/checkd/flapping.h"

enum {
    GUARD_MS = 500,   /* for an answer of the guard */
    REPEAT_MS = 2000, /* a guard that was restarted has forgotten the states, so they are sent again */
    KILL_MS = 2000,   /* between SIGTERM and SIGKILL for a command that has timed out */
    EMPTY_MS = 100,   /* a file is empty for a moment while it is being rewritten */
    RESTART_MS = 500, /* after the program of a check has ended */
    SHARED_MS = 400,  /* other nodes run a command at the same time, and have reported its result by then */
    RELOAD_MS = 1000, /* they have started their watchers for changed entries by then */
    FDS_EACH = 3,
};

struct item {
    struct track_entry entry;
    char name[24]; /* by which the guard knows it */
    struct track_state state;
    struct track_news news;
    struct flapping flapping;
    int64_t usual_ms;      /* when its last change would be told if it did not flap */
    bool only_flaps;       /* it is told as down for no other reason */
    uint32_t lag_ms;       /* of a check's last report */
    int64_t next_ms;       /* of the next run */
    struct hf_child child; /* the running command; for a process, only the pidfd of one that matches */
    int64_t signal_ms;     /* when the running command gets a signal */
    unsigned signals;      /* sent to it since it timed out */
    bool was_empty;
    char result[160]; /* the last one, in words, for the log */
};

struct watcher {
    const struct watch_order *order;
    struct item items[VIP_TRACKS_MAX];
    size_t count;
    int signals;
    int64_t now, tell_ms;
    bool tells_unknown; /* entries without a result are reported, too */
};

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static void close_fd(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

/* --- results --- */

/* How much later the other nodes may see the same change.  A process that ends says nothing about them. */
static int64_t lag_of(const struct watcher *watcher, struct item *item, bool first, bool up)
{
    int64_t lag_ms = item->entry.kind == TRACK_CHECK     ? item->lag_ms
                     : item->entry.kind == TRACK_PROCESS ? 0
                                                         : SHARED_MS;

    if (!first && item->entry.kind == TRACK_CHECK)
        return (up ? flapping_passes : flapping_fails)(&item->flapping, lag_ms, watcher->now);
    if (!first)
        return lag_ms;
    return up && watcher->order->starting ? 0 : lag_ms + RELOAD_MS;
}

static void take_result(struct watcher *watcher, struct item *item, bool good, int64_t number)
{
    struct track_verdict before = track_verdict(&item->entry, &item->state), after;
    bool first = !item->state.known;
    int64_t due = track_take_result(&item->entry, &item->state, good, watcher->now);
    const char *subject;

    item->state.number = number;
    after = track_verdict(&item->entry, &item->state);
    if (due != 0)
        item->next_ms = earlier(item->next_ms, due);
    if (!first && before.up == after.up && before.amount == after.amount)
        return;
    item->news.shared_ms = watcher->now + lag_of(watcher, item, first, after.up);
    item->usual_ms =
        !first && item->entry.kind == TRACK_CHECK ? watcher->now + item->lag_ms : item->news.shared_ms;
    watcher->tell_ms = watcher->now;
    subject = item->entry.kind == TRACK_COMMAND ? item->entry.words[0] : item->entry.subject;
    /* The rest of a check may contain a password. */
    hf_notice("VIP %s: %s (%.*s) is %s: %s", watcher->order->id, item->name,
              (int)strcspn(subject, item->entry.kind == TRACK_CHECK ? " \t" : ""), subject,
              after.up ? "up" : "down", item->result);
}

static bool knows_all(const struct watcher *watcher)
{
    for (size_t i = 0; i < watcher->count; i++)
        if (!watcher->items[i].state.known)
            return false;
    return true;
}

/* Whether the guard would hear that the item is up if it had not been flapping. */
static bool would_count_as_up(const struct watcher *watcher, const struct item *item, bool up, bool is_owner)
{
    bool flaps = item->only_flaps || item->news.shared_ms < item->usual_ms;

    return up ? watcher->now >= item->usual_ms : flaps && is_owner && watcher->now < item->usual_ms;
}

/* Returns the time at which a withheld change becomes due, or `again_ms' if that is earlier.  After an edit,
 * the failure that a backup's guard remembers may belong to any entry, so it stays until all have a result.
 */
static int64_t update_news(struct watcher *watcher, bool is_owner, int64_t again_ms)
{
    bool holds_back = !is_owner && !watcher->order->starting && !knows_all(watcher);

    for (size_t i = 0; i < watcher->count; i++) {
        struct item *item = &watcher->items[i];
        struct track_verdict verdict = track_verdict(&item->entry, &item->state);

        if ((!item->state.known && !watcher->tells_unknown) || (holds_back && verdict.up))
            continue;
        track_tell(&item->news, verdict, is_owner, watcher->now);
        item->only_flaps = !item->news.told.up && would_count_as_up(watcher, item, verdict.up, is_owner);
        if (item->news.shared_ms > watcher->now)
            again_ms = earlier(again_ms, item->news.shared_ms);
        if (item->usual_ms > watcher->now)
            again_ms = earlier(again_ms, item->usual_ms);
    }
    return again_ms;
}

static struct hf_error *post_news(const struct watcher *watcher, struct guard_agent *agent, bool up)
{
    struct hf_error *error = NULL;

    for (size_t i = 0; i < watcher->count && error == NULL; i++) {
        const struct item *item = &watcher->items[i];
        struct guard_frame frame = {.type = GUARD_VIP_TRACK};

        if (!item->news.is_told || item->news.told.up != up)
            continue;
        guard_copy(frame.vip_order.id, sizeof(frame.vip_order.id), watcher->order->id);
        guard_copy(frame.vip_order.track, sizeof(frame.vip_order.track), item->name);
        frame.vip_order.up = up;
        frame.vip_order.amount = item->only_flaps ? VIP_TRACK_FLAPS : item->news.told.amount;
        error = guard_agent_post(agent, &frame);
    }
    return error;
}

/* Returns false if the guard no longer has the VIP.  Failures go first, or the node could look sound in
 * between. */
static bool tell_guard(struct watcher *watcher)
{
    const struct watch_order *order = watcher->order;
    struct guard_agent *agent = NULL;
    struct hf_error *error = guard_agent_open(order->socket, order->id, GUARD_MS, &agent);
    const struct vip_state *vip = error == NULL ? guard_agent_vip(agent, order->id) : NULL;
    bool gone = error == NULL && vip == NULL, is_owner = vip != NULL && vip->state == VRRP_MASTER;
    int64_t again_ms = watcher->now + REPEAT_MS;

    if (vip != NULL) {
        again_ms = update_news(watcher, is_owner, again_ms);
        error = post_news(watcher, agent, false);
    }
    if (vip != NULL && error == NULL)
        error = post_news(watcher, agent, true);
    if (error == NULL)
        error = guard_agent_post(agent, NULL);
    watcher->tell_ms = error == NULL ? again_ms : watcher->now + GUARD_MS;
    hf_error_free(error);
    guard_agent_close(agent);
    return !gone;
}

/* --- commands --- */

static void start_command(struct watcher *watcher, struct item *item)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = tracked_start(&item->entry, &item->child);

    item->signals = 0;
    item->signal_ms = watcher->now + item->entry.timeout_ms;
    if (error == NULL)
        return;
    guard_copy(item->result, sizeof(item->result), hf_error_text(error));
    take_result(watcher, item, false, 0);
}

static void discard_output(int *fd)
{
    char bytes[16384];
    ssize_t length = *fd < 0 ? 0 : read(*fd, bytes, sizeof(bytes));

    if (length == 0 || (length < 0 && errno != EAGAIN))
        close_fd(fd);
}

static void release_child(struct item *item)
{
    close_fd(&item->child.pidfd);
    close_fd(&item->child.output);
    close_fd(&item->child.errors);
    item->child.pid = -1;
}

/* A timeout counts at once, so that a command that cannot be killed is still a failure. */
static void follow_command(struct watcher *watcher, struct item *item, bool ended)
{
    int status;

    discard_output(&item->child.output);
    discard_output(&item->child.errors);
    if (ended && item->signals > 0)
        hf_child_signal(&item->child, SIGKILL); /* for its children */
    if (ended && hf_child_reap(&item->child, &status)) {
        release_child(item);
        if (item->signals > 0)
            return;
        snprintf(item->result, sizeof(item->result), "%s %d", WIFEXITED(status) ? "exit status" : "signal",
                 WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
        take_result(watcher, item, status == 0, 0);
    } else if (watcher->now >= item->signal_ms) {
        hf_child_signal(&item->child, item->signals++ == 0 ? SIGTERM : SIGKILL);
        item->signal_ms = watcher->now + KILL_MS;
        if (item->signals == 2)
            return; /* The timeout has been counted already. */
        guard_copy(item->result, sizeof(item->result), "timed out");
        take_result(watcher, item, false, 0);
    }
}

/* --- checks --- */

static void start_check(struct watcher *watcher, struct item *item)
{
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = tracked_check_start(item->entry.subject, &item->child);

    item->next_ms = watcher->now + RESTART_MS;
    item->signal_ms = watcher->now + CHECK_HUNG_MS;
    if (error == NULL)
        return;
    guard_copy(item->result, sizeof(item->result), hf_error_text(error));
    take_result(watcher, item, false, 0);
}

/* A check that cannot run for the moment, as for lack of memory, keeps its state. */
static void follow_check(struct watcher *watcher, struct item *item, bool ended)
{
    struct check_report report;
    char text[4096];
    int status;

    discard_output(&item->child.errors);
    if (tracked_check_read(&item->child.output, text, sizeof(text), &report)) {
        item->signal_ms = watcher->now + CHECK_HUNG_MS;
        item->lag_ms = report.lag_ms;
        guard_copy(item->result, sizeof(item->result),
                   report.verdict == CHECK_PASSES ? "it passes" : report.reason);
        if (report.verdict != CHECK_PENDING && (report.verdict != CHECK_UNUSABLE || !item->state.known))
            take_result(watcher, item, report.verdict == CHECK_PASSES, 0);
    }
    if (ended && hf_child_reap(&item->child, &status)) {
        release_child(item);
    } else if (watcher->now >= item->signal_ms) {
        hf_child_signal(&item->child, SIGKILL);
        item->signal_ms = watcher->now + KILL_MS;
    }
}

/* --- files and processes --- */

static void read_file(struct watcher *watcher, struct item *item)
{
    int64_t number;
    enum tracked_content content = tracked_read_file(&item->entry, &number);
    bool newly_empty = content == TRACKED_EMPTY && !item->was_empty;

    item->was_empty = content == TRACKED_EMPTY;
    if (newly_empty) {
        item->next_ms = watcher->now + EMPTY_MS;
        return;
    }
    if (content == TRACKED_OUT_OF_RANGE)
        number = item->state.number;
    snprintf(item->result, sizeof(item->result), "its value is %lld", (long long)number);
    take_result(watcher, item, number != 0, number);
}

static void count_processes(struct watcher *watcher, struct item *item)
{
    pid_t first;
    int32_t count = tracked_count_processes(&item->entry, &first);

    close_fd(&item->child.pidfd);
    if (first > 0)
        item->child.pidfd = hf_pidfd_open(first);
    snprintf(item->result, sizeof(item->result), "%d found", count);
    take_result(watcher, item, count >= item->entry.least && count <= item->entry.most, 0);
}

/* --- the loop --- */

/* ended: the item's pidfd is readable. */
static void step(struct watcher *watcher, struct item *item, bool ended)
{
    if (item->child.pid > 0)
        (item->entry.kind == TRACK_CHECK ? follow_check : follow_command)(watcher, item, ended);
    if (ended && item->entry.kind == TRACK_PROCESS)
        item->next_ms = watcher->now;
    if (item->child.pid > 0 || watcher->now < item->next_ms)
        return;
    if (item->entry.kind == TRACK_CHECK) {
        start_check(watcher, item);
        return;
    }
    item->next_ms = watcher->now + track_next_run_ms(&item->entry, hf_realtime_ms());
    if (item->entry.kind == TRACK_COMMAND)
        start_command(watcher, item);
    else if (item->entry.kind == TRACK_FILE)
        read_file(watcher, item);
    else
        count_processes(watcher, item);
}

/* Waits for the next event, but not past until, and handles it.  Returns false on SIGTERM. */
static bool turn(struct watcher *watcher, int64_t until)
{
    struct pollfd fds[1 + FDS_EACH * VIP_TRACKS_MAX] = {{.fd = watcher->signals, .events = POLLIN}};
    int64_t left;

    for (size_t i = 0; i < watcher->count; i++) {
        const struct item *item = &watcher->items[i];
        const int own[FDS_EACH] = {item->child.pidfd, item->child.output, item->child.errors};

        for (size_t n = 0; n < FDS_EACH; n++)
            fds[1 + FDS_EACH * i + n] = (struct pollfd){.fd = own[n], .events = POLLIN};
        until = earlier(until, item->child.pid > 0 ? item->signal_ms : item->next_ms);
    }
    left = until - hf_monotonic_ms();
    poll(fds, 1 + FDS_EACH * watcher->count, left > 0 ? (int)left : 0);
    if (fds[0].revents != 0)
        return false;
    watcher->now = hf_monotonic_ms();
    for (size_t i = 0; i < watcher->count; i++)
        step(watcher, &watcher->items[i], fds[1 + FDS_EACH * i].revents != 0);
    return true;
}

static void read_entries(struct watcher *watcher, char *rest, bool are_checks)
{
    for (unsigned number = 1; watcher->count < VIP_TRACKS_MAX && track_has_next(&rest); number++) {
        struct item *item = &watcher->items[watcher->count];
        HF_CLEANUP(hf_error_freep)
        struct hf_error *error = (are_checks ? track_parse_check : track_parse_next)(&rest, &item->entry);

        if (error != NULL)
            return; /* The agent has validated the script. */
        if (item->entry.kind == TRACK_BY_MONITOR)
            continue;
        snprintf(item->name, sizeof(item->name), "%s-%u", are_checks ? "check" : "script", number);
        item->entry.starts_failed = item->entry.starts_failed && watcher->order->starting;
        item->child = (struct hf_child){.pid = -1, .pidfd = -1, .output = -1, .errors = -1};
        watcher->count++;
        error = tracked_prepare_file(&item->entry, watcher->order->starting);
        if (error != NULL)
            hf_warn("VIP %s: %s", watcher->order->id, hf_error_text(error));
    }
}

void watch_run(const struct watch_order *order, int ready, int sign)
{
    HF_CLEANUP(hf_freep) char *script = hf_strdup(order->script), *checks = hf_strdup(order->checks);
    struct watcher watcher = {.order = order, .now = hf_monotonic_ms()};
    int64_t ready_ms = watcher.now + order->wait_ms;
    sigset_t blocked;

    sigprocmask(SIG_SETMASK, NULL, &blocked);
    watcher.signals = signalfd(-1, &blocked, SFD_CLOEXEC);
    watcher.tell_ms = watcher.now + REPEAT_MS;
    read_entries(&watcher, script, false);
    read_entries(&watcher, checks, true);
    while (turn(&watcher, ready >= 0 ? earlier(ready_ms, watcher.tell_ms) : watcher.tell_ms)) {
        bool is_ready = ready >= 0 && (knows_all(&watcher) || watcher.now >= ready_ms);

        if (is_ready)
            watcher.tells_unknown = order->starting;
        if (!is_ready && watcher.now < watcher.tell_ms)
            continue;
        futimens(sign, NULL);
        if (!tell_guard(&watcher))
            break;
        if (is_ready)
            close_fd(&ready);
    }
    for (size_t i = 0; i < watcher.count; i++)
        if (watcher.items[i].child.pid > 0)
            hf_child_signal(&watcher.items[i].child, SIGKILL);
}
