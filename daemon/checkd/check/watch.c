/* watch.c - see watch.h. */
#include "daemon/checkd/check/watch.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/checkd/check/local.h"
#include "daemon/checkd/check/probe.h"
#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/file.h"
#include "proto/checkd/watch.h"

/* A service that is starting should not have to wait a whole interval for its first pass. */
enum { EAGER_MS = 20000, EAGER_INTERVAL_MS = 250 };
enum { LAG_MARGIN_MS = 200 };
enum {
    STALL_GAP_INTERVALS = 5, /* timeouts that are further apart have nothing to do with each other */
    STALL_VERDICTS = 2,      /* related timeouts fail a check if there are enough for so many verdicts */
};

struct watched {
    struct watched *next;
    char *name, *text;
    bool is_begun;
    struct check_job *job; /* NULL if the check is invalid */
    enum check_verdict verdict;
    char *reason;
    uint32_t lag_ms;
    bool is_refused;      /* its last request was */
    int64_t silent_since; /* ms: when the first request began that has timed out, or 0 */
    int64_t eager_until;  /* ms; 0 after the first pass */
    unsigned stalls;      /* related timeouts */
    int64_t stalled_at;   /* ms: the last of them */
};

struct watch {
    struct schedule *schedule;
    struct prober *prober;
    struct watched *list;
    int64_t report_at; /* ms */
};

static void watch_set(struct watch *watch, struct watched *watched, enum check_verdict verdict,
                      const char *reason)
{
    bool has_other_reason = (verdict == CHECK_FAILS || verdict == CHECK_TIMES_OUT) && reason != NULL &&
                            watched->reason != NULL && strcmp(reason, watched->reason) != 0;

    if (watched->verdict == verdict && !has_other_reason)
        return;
    watched->verdict = verdict;
    free(watched->reason);
    watched->reason = hf_strdup(reason);
    watch->report_at = 0;
}

/* A hung program still accepts connections, so the lack of an answer shows only in the time. */
static bool watch_has_timed_out(const struct check_job *job, enum probe_outcome outcome)
{
    return outcome == PROBE_SILENT || job->took_ms >= job->check->timeout_ms * 9 / 10;
}

static void watch_note_silence(struct watch *watch, struct watched *watched, bool is_silent)
{
    if (is_silent == (watched->silent_since != 0))
        return;
    watched->silent_since = is_silent ? hf_monotonic_ms() - watched->job->took_ms : 0;
    watch->report_at = 0;
}

static uint32_t watch_stall_gap(const struct check *check)
{
    return STALL_GAP_INTERVALS * check->interval_ms + check->timeout_ms;
}

/* A program that freezes again and again can answer every retry, although its clients mostly wait.  Returns
 * whether that is so. */
static bool watch_count_stalls(struct watched *watched, bool is_silent)
{
    const struct check *check = watched->job->check;
    int64_t now = hf_monotonic_ms();

    /* A lasting failure has its own verdict, and must not outlast its repair. */
    if (watched->job->verdict != VERDICT_GOOD || now > watched->stalled_at + watch_stall_gap(check))
        watched->stalls = 0;
    if (is_silent && watched->job->verdict == VERDICT_GOOD) {
        watched->stalls++;
        watched->stalled_at = now;
    }
    return watched->stalls >= STALL_VERDICTS * (check->retries + 1) * check->fall;
}

static enum check_verdict watch_verdict(const struct check_job *job, enum probe_outcome outcome)
{
    if (outcome == PROBE_IMPOSSIBLE)
        return CHECK_UNUSABLE;
    if (job->verdict != VERDICT_BAD)
        return job->verdict == VERDICT_GOOD ? CHECK_PASSES : CHECK_PENDING;
    return watch_has_timed_out(job, outcome) ? CHECK_TIMES_OUT : CHECK_FAILS;
}

/* A port that closes on this machine says nothing about the others.  Any other result, including a port that
 * was never open, can have a common cause, which another node notices with its next check. */
static uint32_t watch_lag(const struct watched *watched, enum probe_outcome outcome)
{
    const struct check *check = watched->job->check;
    bool has_closed = outcome == PROBE_REFUSED && watched->eager_until == 0 && local_check_is_loopback(check);

    return has_closed ? 0 : check->interval_ms + LAG_MARGIN_MS;
}

static void watch_on_result(void *context, struct check_job *job, enum probe_outcome outcome,
                            const char *reason, int weight)
{
    struct watch *watch = context;
    size_t count;
    void *const *users = check_users(job, &count);
    bool had_passed = job->verdict == VERDICT_GOOD, is_silent;

    if (outcome == PROBE_IMPOSSIBLE)
        schedule_postpone(watch->schedule, job, reason, hf_monotonic_ms());
    else
        schedule_result(watch->schedule, job, reason, weight, hf_monotonic_ms());
    is_silent = outcome != PROBE_IMPOSSIBLE && reason != NULL && watch_has_timed_out(job, outcome);
    for (size_t i = 0; i < count; i++) {
        struct watched *watched = users[i];

        watched->is_refused = outcome == PROBE_REFUSED;
        if (watch_count_stalls(watched, is_silent)) {
            watch_set(watch, watched, CHECK_TIMES_OUT,
                      "requests keep timing out, although their retries pass");
            watched->lag_ms = watch_stall_gap(job->check);
        } else {
            bool has_recovered = watched->verdict == CHECK_TIMES_OUT && had_passed;

            watch_set(watch, watched, watch_verdict(job, outcome), reason != NULL ? reason : job->reason);
            watched->lag_ms = has_recovered ? watch_stall_gap(job->check) : watch_lag(watched, outcome);
        }
        watch_note_silence(watch, watched, is_silent);
        if (job->verdict == VERDICT_GOOD)
            watched->eager_until = 0;
        if (job->verdict == VERDICT_BAD && hf_monotonic_ms() < watched->eager_until)
            schedule_hurry(watch->schedule, job, hf_monotonic_ms() + EAGER_INTERVAL_MS);
    }
}

static void watch_on_drop(void *context, struct check_job *job)
{
    probe_cancel(context, job);
}

/* Returns the check of the next line, and sets *name.  Returns NULL after the last line. */
static char *watch_next_line(char **list, const char **name)
{
    char *line = strsep(list, "\n");

    *name = strsep(&line, " ");
    return line;
}

static void watch_begin(struct watch *watch, struct watched *watched)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(watched->text);
    struct check *check = NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = local_check_parse(text, &check);

    watched->is_begun = true;
    watched->eager_until = hf_monotonic_ms() + EAGER_MS;
    if (error == NULL) {
        watched->job = schedule_hold(watch->schedule, check, &check->at, watched, hf_monotonic_ms());
    } else {
        watched->verdict = CHECK_UNUSABLE;
        watched->reason =
            hf_strndup(hf_error_text(error), (size_t)hf_length_before_hint(hf_error_text(error)));
    }
    check_release(check);
}

static void watch_end_all(struct watch *watch, struct watched *list)
{
    for (struct watched *next; list != NULL; list = next) {
        next = list->next;
        if (list->job != NULL)
            schedule_release(watch->schedule, list->job, list);
        free(list->name);
        free(list->text);
        free(list->reason);
        free(list);
    }
}

/* Unlinks the entry with that name and text, or makes one. */
static struct watched *watch_claim(struct watched **link, const char *name, const char *text)
{
    struct watched *watched;

    while (*link != NULL && (strcmp((*link)->name, name) != 0 || strcmp((*link)->text, text) != 0))
        link = &(*link)->next;
    if (*link == NULL)
        return hf_memdup(&(struct watched){.name = hf_strdup(name), .text = hf_strdup(text)},
                         sizeof(*watched));
    watched = *link;
    *link = HF_STEAL(watched->next);
    return watched;
}

/* Equal checks share a job, so the check of a new instance begins only after that of the old one has ended.
 */
static void watch_take_list(struct watch *watch, char *list)
{
    struct watched *old = HF_STEAL(watch->list), **end = &watch->list;
    const char *name;

    for (char *text; (text = watch_next_line(&list, &name)) != NULL; end = &(*end)->next)
        *end = watch_claim(&old, name, text);
    watch_end_all(watch, old);
    for (struct watched *each = watch->list; each != NULL; each = each->next)
        if (!each->is_begun)
            watch_begin(watch, each);
}

/* Returns false if the reader has gone. */
static bool watch_report(struct watch *watch)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf lines = {0};

    for (const struct watched *each = watch->list; each != NULL; each = each->next) {
        int64_t silence_ms = each->silent_since != 0 ? hf_monotonic_ms() - each->silent_since : 0;

        check_report_print(&lines,
                           &(struct check_report){each->verdict, each->name, each->reason, each->lag_ms,
                                                  silence_ms < INT32_MAX ? (uint32_t)silence_ms : INT32_MAX,
                                                  each->is_refused && each->verdict == CHECK_FAILS});
    }
    watch->report_at = hf_monotonic_ms() + CHECK_REPEAT_MS;
    return hf_write_all(STDOUT_FILENO, lines.data, lines.length) == 0;
}

static int watch_wait_ms(const struct watch *watch)
{
    int64_t due = schedule_deadline(watch->schedule);
    int64_t wait = (due < watch->report_at ? due : watch->report_at) - hf_monotonic_ms();

    return wait < 0 ? 0 : (int)wait;
}

static void watch_turn(struct watch *watch, int wait_ms)
{
    prober_turn(watch->prober, wait_ms);
    prober_run_due(watch->prober, watch->schedule, hf_monotonic_ms());
}

static bool watch_is_decided(const struct watch *watch)
{
    bool is_pending = false;

    for (const struct watched *each = watch->list; each != NULL; each = each->next) {
        if (each->verdict == CHECK_PASSES)
            return true;
        is_pending = is_pending || each->verdict == CHECK_PENDING;
    }
    return !is_pending;
}

static void watch_until_decided(struct watch *watch)
{
    while (!watch_is_decided(watch)) {
        watch->report_at = hf_monotonic_ms() + CHECK_REPEAT_MS;
        watch_turn(watch, watch_wait_ms(watch));
    }
    watch_report(watch);
}

static void watch_for_reader(struct watch *watch)
{
    while (watch->list != NULL && (hf_monotonic_ms() < watch->report_at || watch_report(watch)))
        watch_turn(watch, watch_wait_ms(watch));
}

static void watch_open(struct watch *watch)
{
    watch->prober = prober_new(watch_on_result, watch);
    watch->schedule = schedule_new(watch_on_drop, watch->prober);
}

static void watch_close(struct watch *watch)
{
    watch_end_all(watch, watch->list);
    schedule_free(watch->schedule);
    prober_free(watch->prober);
}

void watch_checks(char *list, enum watch_end end)
{
    struct watch watch = {0};

    watch_open(&watch);
    watch_take_list(&watch, list);
    if (end == WATCH_UNTIL_DECIDED)
        watch_until_decided(&watch);
    else
        watch_for_reader(&watch);
    watch_close(&watch);
}

/* Returns false if the socket has been closed. */
static bool watch_receive(struct watch *watch, int input)
{
    ssize_t length = recv(input, NULL, 0, MSG_PEEK | MSG_TRUNC);
    HF_CLEANUP(hf_freep) char *list = length > 0 ? hf_calloc((size_t)length + 1, 1) : NULL;

    if (list == NULL || recv(input, list, (size_t)length, 0) != length)
        return false;
    watch_take_list(watch, list);
    return true;
}

void watch_follow(int input)
{
    struct watch watch = {0};

    watch_open(&watch);
    while (hf_monotonic_ms() < watch.report_at || watch_report(&watch)) {
        struct pollfd fds[] = {{.fd = input, .events = POLLIN},
                               {.fd = prober_fd(watch.prober), .events = POLLIN}};

        if (poll(fds, HF_ARRAY_LENGTH(fds), watch_wait_ms(&watch)) > 0 && fds[0].revents != 0 &&
            !watch_receive(&watch, input))
            break;
        watch_turn(&watch, 0);
    }
    watch_close(&watch);
}

struct hf_error *watch_verify(char *list)
{
    struct hf_error *error = NULL;
    const char *name;

    for (char *text; error == NULL && (text = watch_next_line(&list, &name)) != NULL;) {
        struct check *check = NULL;

        error = hf_error_wrap(local_check_parse(text, &check), "%s", name);
        check_release(check);
    }
    return error;
}
