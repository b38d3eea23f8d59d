/* check_watch.c - see check_watch.h. */
#include "daemon/holdfastd/check_watch.h"

#include "daemon/holdfastd/helper.h"
#include "lib/alloc.h"
#include "proto/checkd/verify.h"

enum { RETRY_MS = 1000, FAILURES_TOLERATED = 1 };

struct check_watch {
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct helper *helper;
    uint64_t generation;
    int failures; /* in a row */
};

/* A NULL failure ends the problem. */
static void check_watch_count(struct check_watch *watch, const char *failure)
{
    bool had_problem = watch->failures > FAILURES_TOLERATED;
    HF_CLEANUP(hf_freep) char *text = NULL;

    watch->failures = failure == NULL ? 0 : watch->failures + !had_problem;
    if (had_problem == (watch->failures > FAILURES_TOLERATED))
        return;
    if (failure != NULL)
        text = hf_asprintf("the checks of resources do not run: %s", failure);
    watch->step(watch->context, &(struct node_event){.type = NODE_TROUBLE, .trouble = {"checks", text}});
}

static void check_watch_on_line(void *context, char *line)
{
    struct check_watch *watch = context;
    struct check_report report;

    if (!check_report_parse(line, &report) || report.verdict == CHECK_PENDING)
        return;
    check_watch_count(watch, NULL);
    watch->step(watch->context, &(struct node_event){.type = NODE_CHECKED, .checked = &report});
}

static void check_watch_on_end(void *context, const char *failure)
{
    struct check_watch *watch = context;

    helper_retry(watch->helper, RETRY_MS);
    check_watch_count(watch, failure);
}

void check_watch_update(struct check_watch *watch, struct node_list checks)
{
    if (checks.generation == watch->generation)
        return;
    watch->generation = checks.generation;
    helper_run(watch->helper, *checks.list != '\0' ? checks.list : NULL);
    if (*checks.list == '\0')
        check_watch_count(watch, NULL);
}

struct check_watch *check_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                    void *context)
{
    const struct helper_spec spec = {.path = check_watch_program(),
                                     .argument = CHECK_FOLLOW_COMMAND,
                                     .takes_updates = true,
                                     .hung_ms = CHECK_HUNG_MS,
                                     .line = check_watch_on_line,
                                     .ended = check_watch_on_end};
    struct check_watch *watch = hf_calloc(1, sizeof(*watch));

    *watch = (struct check_watch){.step = step, .context = context, .helper = helper_new(loop, &spec, watch)};
    return watch;
}

void check_watch_free(struct check_watch *watch)
{
    if (watch == NULL)
        return;
    helper_free(watch->helper);
    free(watch);
}
