/* unit_watch.c - see unit_watch.h. */
#include "daemon/holdfastd/unit_watch.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "daemon/holdfastd/timer.h"
#include "lib/buf.h"
#include "lib/child.h"
#include "lib/clock.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

enum {
    PAUSE_MS = 500,   /* between two starts, so that a series of changes causes few of them */
    RETRY_MS = 10000, /* after a problem */
    FAILURES_TOLERATED = 1,
};

struct unit_watch {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct timer *timer; /* for the next start */
    uint64_t generation;
    char *list;
    struct hf_child child;
    struct hf_buf output; /* the part of a line that has been read */
    int64_t started_at;
    bool replaced;    /* the program was killed to make room for the next one */
    bool complained;  /* this run has reported a problem */
    bool has_problem; /* the node knows of one */
    int failures;     /* in a row */
};

/* A NULL reason ends the problem. */
static void unit_watch_say_problem(struct unit_watch *watch, const char *reason)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (watch->has_problem == (reason != NULL))
        return;
    watch->has_problem = reason != NULL;
    if (reason != NULL)
        text = hf_asprintf("units that someone else starts may not be gated or stopped: %s", reason);
    watch->step(watch->context, &(struct node_event){.type = NODE_TROUBLE, .trouble = {"units", text}});
}

/* One failure is not reported, because a package upgrade may be replacing the program or restarting systemd.
 */
static void unit_watch_fail(struct unit_watch *watch, const char *reason)
{
    bool tolerated = watch->failures++ < FAILURES_TOLERATED;

    watch->complained = true;
    timer_set(watch->timer, hf_boottime_ms() + (tolerated ? PAUSE_MS : RETRY_MS));
    if (!tolerated)
        unit_watch_say_problem(watch, reason);
}

static void unit_watch_succeed(struct unit_watch *watch)
{
    if (watch->complained)
        return;
    watch->failures = 0;
    unit_watch_say_problem(watch, NULL);
}

static void unit_watch_take_line(struct unit_watch *watch, const char *line)
{
    bool is_starting = strncmp(line, UNITS_STARTING, strlen(UNITS_STARTING)) == 0;
    bool active = is_starting || strncmp(line, UNITS_ACTIVE, strlen(UNITS_ACTIVE)) == 0;

    if (strncmp(line, UNITS_PROBLEM, strlen(UNITS_PROBLEM)) == 0) {
        unit_watch_fail(watch, line + strlen(UNITS_PROBLEM));
    } else if (active || strncmp(line, UNITS_INACTIVE, strlen(UNITS_INACTIVE)) == 0) {
        unit_watch_succeed(watch);
        watch->step(
            watch->context,
            &(struct node_event){.type = NODE_UNIT, .unit = {strchr(line, ' ') + 1, active, is_starting}});
    }
}

static void unit_watch_close(struct unit_watch *watch, int *fd)
{
    if (*fd < 0)
        return;
    qb_loop_poll_del(watch->loop, *fd);
    close(*fd);
    *fd = -1;
}

/* Returns whether more may be read at once. */
static bool unit_watch_read(struct unit_watch *watch, int *fd)
{
    char bytes[4096];
    ssize_t got = *fd < 0 ? 0 : read(*fd, bytes, sizeof(bytes));

    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR))
        unit_watch_close(watch, fd);
    for (ssize_t i = 0; i < got && fd == &watch->child.output; i++) {
        if (bytes[i] != '\n') {
            hf_buf_putc(&watch->output, bytes[i]);
            continue;
        }
        unit_watch_take_line(watch, hf_buf_text(&watch->output));
        hf_buf_reset(&watch->output);
    }
    return got > 0;
}

static int32_t unit_watch_on_output(int32_t fd, int32_t revents, void *data)
{
    struct unit_watch *watch = data;

    unit_watch_read(watch, fd == watch->child.output ? &watch->child.output : &watch->child.errors);
    return 0;
}

static void unit_watch_release(struct unit_watch *watch)
{
    unit_watch_close(watch, &watch->child.output);
    unit_watch_close(watch, &watch->child.errors);
    unit_watch_close(watch, &watch->child.pidfd);
    hf_buf_free(&watch->output);
}

/* With an empty list, the program only removes the standing gates, and then exits. */
static int32_t unit_watch_on_exit(int32_t fd, int32_t revents, void *data)
{
    struct unit_watch *watch = data;
    int status;

    if (!hf_child_reap(&watch->child, &status))
        return 0;
    while (unit_watch_read(watch, &watch->child.output))
        continue;
    unit_watch_release(watch);
    if (watch->replaced)
        timer_set(watch->timer, hf_boottime_ms());
    else if (status == 0)
        unit_watch_succeed(watch);
    else
        unit_watch_fail(watch, "holdfast-units keeps exiting");
    return 0;
}

static void unit_watch_on_timer(void *data)
{
    struct unit_watch *watch = data;
    char *argv[] = {(char *)UNITS_PROGRAM, (char *)"watch", NULL};
    struct hf_child child;
    int failure;

    watch->replaced = watch->child.pidfd >= 0;
    if (watch->replaced) {
        hf_child_signal(&watch->child, SIGKILL);
        return;
    }
    watch->started_at = hf_boottime_ms();
    watch->complained = false;
    failure =
        hf_child_start(&(struct hf_child_spec){.path = argv[0], .argv = argv, .input = watch->list}, &child);
    if (failure != 0) {
        HF_CLEANUP(hf_freep)
        char *reason = hf_asprintf("cannot start " UNITS_PROGRAM ": %s", strerror(failure));

        unit_watch_fail(watch, reason);
        return;
    }
    watch->child = child;
    qb_loop_poll_add(watch->loop, QB_LOOP_MED, child.output, POLLIN, watch, unit_watch_on_output);
    qb_loop_poll_add(watch->loop, QB_LOOP_MED, child.errors, POLLIN, watch, unit_watch_on_output);
    qb_loop_poll_add(watch->loop, QB_LOOP_MED, child.pidfd, POLLIN, watch, unit_watch_on_exit);
}

void unit_watch_update(struct unit_watch *watch, struct node_units units)
{
    if (units.generation == watch->generation)
        return;
    watch->generation = units.generation;
    free(watch->list);
    watch->list = hf_strdup(units.list);
    if (access(UNIT_RUNTIME_DIRECTORY, F_OK) == 0) /* systemd has booted this machine */
        timer_set(watch->timer, watch->started_at + PAUSE_MS);
}

struct unit_watch *unit_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                  void *context)
{
    struct unit_watch *watch = hf_calloc(1, sizeof(*watch));

    *watch = (struct unit_watch){
        .loop = loop, .step = step, .context = context, .child = {.pidfd = -1, .output = -1, .errors = -1}};
    watch->timer = timer_new(loop, QB_LOOP_MED, unit_watch_on_timer, watch);
    return watch;
}

void unit_watch_free(struct unit_watch *watch)
{
    if (watch == NULL)
        return;
    if (watch->child.pidfd >= 0)
        hf_child_signal(&watch->child, SIGKILL);
    unit_watch_release(watch);
    timer_free(watch->timer);
    free(watch->list);
    free(watch);
}
