/* unit_watch.c - see unit_watch.h. */
#include "daemon/holdfastd/unit_watch.h"

#include <string.h>
#include <unistd.h>

#include "daemon/holdfastd/helper.h"
#include "lib/alloc.h"
#include "proto/systemd/unit.h"
#include "proto/systemd/watch.h"

enum {
    PAUSE_MS = 500,   /* after a failure that is tolerated */
    RETRY_MS = 10000, /* after a problem */
    FAILURES_TOLERATED = 1,
};

struct unit_watch {
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct helper *helper;
    uint64_t generation;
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
    helper_retry(watch->helper, tolerated ? PAUSE_MS : RETRY_MS);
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

static void unit_watch_on_line(void *context, char *line)
{
    struct unit_watch *watch = context;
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

static void unit_watch_on_start(void *context)
{
    struct unit_watch *watch = context;

    watch->complained = false;
}

/* With an empty list, the program only removes the standing gates, and then exits. */
static void unit_watch_on_end(void *context, const char *failure)
{
    if (failure == NULL)
        unit_watch_succeed(context);
    else
        unit_watch_fail(context, failure);
}

void unit_watch_update(struct unit_watch *watch, struct node_list units)
{
    if (units.generation == watch->generation)
        return;
    watch->generation = units.generation;
    if (access(UNIT_RUNTIME_DIRECTORY, F_OK) == 0) /* systemd has booted this machine */
        helper_run(watch->helper, units.list);
}

struct unit_watch *unit_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                  void *context)
{
    static const struct helper_spec spec = {.path = UNITS_PROGRAM,
                                            .argument = "watch",
                                            .hung_ms = UNITS_HUNG_MS,
                                            .started = unit_watch_on_start,
                                            .line = unit_watch_on_line,
                                            .ended = unit_watch_on_end};
    struct unit_watch *watch = hf_calloc(1, sizeof(*watch));

    *watch = (struct unit_watch){.step = step, .context = context, .helper = helper_new(loop, &spec, watch)};
    return watch;
}

void unit_watch_free(struct unit_watch *watch)
{
    if (watch == NULL)
        return;
    helper_free(watch->helper);
    free(watch);
}
