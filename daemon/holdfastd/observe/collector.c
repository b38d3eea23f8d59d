/* collector.c - see collector.h. */
#include "daemon/holdfastd/observe/collector.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/child.h"
#include "lib/fnv.h"
#include "proto/facts/facts.h"

/* Times are in ticks. Each run costs credit and each tick earns some, so that something that changes all the
 * time causes only one run in RUN_COST ticks. */
enum {
    RETRY_TICKS = 30,  /* after a fault whose repair may not touch a watched file */
    CONFIRM_TICKS = 5, /* after a new result, which a change during the run may have falsified */
    TIMEOUT_TICKS = 120,
    RUN_COST = 4,
    CREDIT_LIMIT = 100 * RUN_COST,
    OUTPUT_LIMIT = 8 * 1024 * 1024,
};

struct collector {
    qb_loop_t *loop;
    struct collector_task task;
    collector_done *done;
    void *context;
    struct cib_digest configuration;
    bool reconfigured; /* since the last run began */
    uint64_t result;   /* a hash of the last facts */
    int due, age, credit, failures;
    struct hf_child child;
    struct hf_buf output;
};

static bool collector_is_running(const struct collector *collector)
{
    return collector->child.pidfd >= 0;
}

static int collector_at_most(const struct collector *collector, int ticks)
{
    return ticks < collector->task.refresh_ticks ? ticks : collector->task.refresh_ticks;
}

static void collector_close(struct collector *collector, int *fd)
{
    if (*fd < 0)
        return;
    qb_loop_poll_del(collector->loop, *fd);
    close(*fd);
    *fd = -1;
}

static void collector_release_child(struct collector *collector)
{
    collector_close(collector, &collector->child.output);
    collector_close(collector, &collector->child.errors);
    collector_close(collector, &collector->child.pidfd);
    hf_buf_free(&collector->output);
}

/* One failure is not reported, because a package upgrade may have been replacing the program. */
static void collector_fail(struct collector *collector)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_freep)
    char *reason = hf_asprintf("%s failed or timed out", strrchr(collector->task.program, '/') + 1);

    collector->due = ++collector->failures > 1 ? collector_at_most(collector, RETRY_TICKS) : 2;
    if (collector->failures == 1)
        return;
    FACT_WRITE(&text, FACT_UNOBSERVED, collector->task.query, reason);
    collector->done(collector->context, text.data, "");
}

static void collector_deliver(struct collector *collector)
{
    HF_CLEANUP(facts_clear) struct facts facts = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0}, watches = {0};
    uint64_t result;

    collector->failures = 0;
    collector->due = collector->task.refresh_ticks;
    facts_parse(&facts, collector->output.data);
    for (size_t i = 0; i < facts.count; i++) {
        enum fact_kind kind = facts.item[i].kind;

        fact_write(kind == FACT_WATCH ? &watches : &text, kind, facts.item[i].field, FACT_FIELDS);
        if (kind == FACT_PROXY_REFUSED || kind == FACT_UNKNOWN_HOST || kind == FACT_COROSYNC_CONF ||
            kind == FACT_UNOBSERVED)
            collector->due = RETRY_TICKS;
    }
    result = hf_fnv64_text(HF_FNV64_START, hf_buf_text(&text));
    if (result != collector->result && collector->due > CONFIRM_TICKS)
        collector->due = CONFIRM_TICKS;
    collector->result = result;
    collector->done(collector->context, hf_buf_text(&text), hf_buf_text(&watches));
}

/* Returns whether more may be read at once. */
static bool collector_read(struct collector *collector, int *fd)
{
    char bytes[4096];
    ssize_t got = *fd < 0 ? 0 : read(*fd, bytes, sizeof(bytes));

    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR) || collector->output.length > OUTPUT_LIMIT)
        collector_close(collector, fd);
    else if (got > 0 && fd == &collector->child.output)
        hf_buf_add(&collector->output, bytes, (size_t)got);
    return got > 0;
}

static int32_t collector_on_output(int32_t fd, int32_t revents, void *data)
{
    struct collector *collector = data;

    collector_read(collector,
                   fd == collector->child.output ? &collector->child.output : &collector->child.errors);
    return 0;
}

static int32_t collector_on_exit(int32_t fd, int32_t revents, void *data)
{
    struct collector *collector = data;
    int status;

    if (!hf_child_reap(&collector->child, &status))
        return 0;
    while (collector_read(collector, &collector->child.output))
        continue;
    if (status == 0)
        collector_deliver(collector);
    else
        collector_fail(collector);
    collector_release_child(collector);
    return 0;
}

static void collector_start(struct collector *collector)
{
    char *argv[] = {(char *)collector->task.program, (char *)collector->task.query, NULL};
    struct hf_child child;

    if (collector_is_running(collector) || collector->credit < RUN_COST)
        return;
    collector->credit -= collector_at_most(collector, RUN_COST);
    collector->age = 0;
    collector->reconfigured = false;
    if (hf_child_start(&(struct hf_child_spec){.path = argv[0], .argv = argv}, &child) != 0) {
        collector_fail(collector);
        return;
    }
    collector->child = child;
    qb_loop_poll_add(collector->loop, QB_LOOP_LOW, child.output, POLLIN, collector, collector_on_output);
    qb_loop_poll_add(collector->loop, QB_LOOP_LOW, child.errors, POLLIN, collector, collector_on_output);
    qb_loop_poll_add(collector->loop, QB_LOOP_LOW, child.pidfd, POLLIN, collector, collector_on_exit);
}

void collector_tick(struct collector *collector, struct cib_digest configuration)
{
    bool changed = !cib_digest_equal(configuration, collector->configuration);

    collector->configuration = configuration;
    collector->reconfigured = collector->reconfigured || changed;
    collector->credit += collector->credit < CREDIT_LIMIT;
    collector->due -= collector->due > 0;
    if (collector_is_running(collector) && ++collector->age == TIMEOUT_TICKS)
        hf_child_signal(&collector->child, SIGKILL);
    /* A series of configuration changes causes one run at its end. */
    if (collector->due == 0 || (collector->reconfigured && !changed))
        collector_start(collector);
}

/* A change during a run is not lost, because the run's own signatures are compared afterwards. */
void collector_invalidate(struct collector *collector)
{
    collector->due = 0;
    collector_start(collector);
}

struct collector *collector_new(qb_loop_t *loop, struct collector_task task, collector_done *done,
                                void *context)
{
    const struct collector collector = {.loop = loop,
                                        .task = task,
                                        .done = done,
                                        .context = context,
                                        .credit = CREDIT_LIMIT,
                                        .child = {.pidfd = -1, .output = -1, .errors = -1}};

    return hf_memdup(&collector, sizeof(collector));
}

void collector_free(struct collector *collector)
{
    if (collector == NULL)
        return;
    if (collector_is_running(collector))
        hf_child_signal(&collector->child, SIGKILL);
    collector_release_child(collector);
    free(collector);
}
