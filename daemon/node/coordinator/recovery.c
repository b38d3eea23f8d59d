/* recovery.c - see recovery.h. */
#include "daemon/node/coordinator/recovery.h"

#include <string.h>

#include "lib/alloc.h"

enum {
    SOONEST_MS = 5 * 1000,
    LATEST_MS = 60 * 1000,
    ELSEWHERE_SOONEST_MS = 60 * 1000, /* for a resource that runs on another node */
    ELSEWHERE_LATEST_MS = 15 * 60 * 1000,
    FORGOTTEN_MS = 10 * 60 * 1000, /* a failure after this quiet time counts as a new problem */
    VISIBLE_MS = 2 * 1000,         /* how long an idle cluster shows a new failure, at least */
};

enum attempt {
    NOT_TRYING,
    ORDERED, /* its failures are being cleared */
    TRYING,  /* they are cleared, and a plan has placed it */
};

/* A resource that runs nowhere or, if node is set, cannot run on that node. */
struct trouble {
    char *resource, *node;
    int64_t since; /* ms */
    int64_t seen;  /* ms: when a plan last reported it */
    int64_t due;   /* ms; INT64_MAX: cleared, and not reported again */
    int64_t tried; /* ms: when it was last cleared */
    bool standing; /* the current plan reports it */
    bool stood;    /* the previous plan reported it */
    bool urgent;   /* it lost its last node, or the configuration changed */
    bool retried;  /* its failures were cleared, and it is not known to have recovered */
    enum attempt attempt;
};

struct recovery {
    struct trouble *troubles;
    size_t count, capacity;
    bool unseen; /* there was a new failure since the cluster was last idle */
};

struct recovery *recovery_new(void)
{
    return hf_calloc(1, sizeof(struct recovery));
}

static void trouble_clear(struct trouble *trouble)
{
    free(trouble->resource);
    free(trouble->node);
}

void recovery_free(struct recovery *recovery)
{
    if (recovery == NULL)
        return;
    for (size_t i = 0; i < recovery->count; i++)
        trouble_clear(&recovery->troubles[i]);
    free(recovery->troubles);
    free(recovery);
}

static struct trouble *recovery_find(struct recovery *recovery, const char *resource, const char *node)
{
    for (size_t i = 0; i < recovery->count; i++) {
        struct trouble *trouble = &recovery->troubles[i];

        if (strcmp(trouble->resource, resource) == 0 &&
            (node == NULL ? trouble->node == NULL
                          : trouble->node != NULL && strcmp(trouble->node, node) == 0))
            return trouble;
    }
    return NULL;
}

static int64_t recovery_wait(const struct trouble *trouble, int64_t now)
{
    int64_t soonest = trouble->node == NULL ? SOONEST_MS : ELSEWHERE_SOONEST_MS;
    int64_t latest = trouble->node == NULL ? LATEST_MS : ELSEWHERE_LATEST_MS;
    int64_t quarter = (now - trouble->since) / 4;

    return quarter < soonest ? soonest : quarter > latest ? latest : quarter;
}

/* A resource that has just lost its last node is retried as soon as the blocking failure is old enough,
 * regardless of earlier attempts.  This does not apply after a failed attempt, which never ran anywhere. */
static int64_t recovery_due_at(const struct trouble *trouble, const struct sched_barred *barred, int64_t now,
                               int64_t wall)
{
    int64_t wait = recovery_wait(trouble, now);
    int64_t age = wall > barred->last ? (wall - barred->last) * 1000 : 0;

    if (trouble->node == NULL && !trouble->stood && trouble->attempt != TRYING)
        wait = age >= SOONEST_MS ? 0 : wait - age;
    return now + wait;
}

static void recovery_note(struct recovery *recovery, const struct sched_barred *barred, int64_t now,
                          int64_t wall)
{
    const char *node = barred->idle ? NULL : barred->node;
    struct trouble *trouble = recovery_find(recovery, barred->resource, node);

    if (trouble == NULL) {
        hf_grow(&recovery->troubles, &recovery->capacity, recovery->count + 1, sizeof(*recovery->troubles));
        trouble = &recovery->troubles[recovery->count++];
        *trouble = (struct trouble){
            .resource = hf_strdup(barred->resource),
            .node = node == NULL ? NULL : hf_strdup(node),
            .since = now,
            .due = INT64_MAX,
            .tried = now - SOONEST_MS,
        };
    }
    trouble->seen = now;
    trouble->standing = true;
    if (trouble->due == INT64_MAX) {
        trouble->due = recovery_due_at(trouble, barred, now, wall);
        trouble->urgent = trouble->due <= now;
        recovery->unseen = true;
    }
    if (trouble->attempt == TRYING)
        trouble->attempt = NOT_TRYING;
}

void recovery_planned(struct recovery *recovery, const struct sched_barred *barred, int count, int64_t now,
                      int64_t wall)
{
    for (size_t i = 0; i < recovery->count; i++) {
        recovery->troubles[i].stood = recovery->troubles[i].standing;
        recovery->troubles[i].standing = false;
    }
    for (int i = 0; i < count; i++)
        recovery_note(recovery, &barred[i], now, wall);
    for (size_t i = recovery->count; i-- > 0;) {
        struct trouble *trouble = &recovery->troubles[i];

        if (trouble->standing)
            continue;
        trouble->due = INT64_MAX;
        if (trouble->attempt == ORDERED)
            trouble->attempt = TRYING;
        if (now - trouble->seen >= FORGOTTEN_MS && !trouble->retried) {
            trouble_clear(trouble);
            *trouble = recovery->troubles[--recovery->count];
        }
    }
}

void recovery_idle(struct recovery *recovery, int64_t now)
{
    if (!recovery->unseen)
        return;
    recovery->unseen = false;
    for (size_t i = 0; i < recovery->count; i++) {
        struct trouble *trouble = &recovery->troubles[i];

        if (!trouble->urgent && trouble->due < now + VISIBLE_MS)
            trouble->due = now + VISIBLE_MS;
    }
}

bool recovery_next(struct recovery *recovery, int64_t now, struct recovery_due *due)
{
    for (size_t i = 0; i < recovery->count; i++) {
        struct trouble *trouble = &recovery->troubles[i];

        if (trouble->due > now)
            continue;
        trouble->due = INT64_MAX;
        trouble->tried = now;
        trouble->retried = true;
        if (trouble->node == NULL)
            trouble->attempt = ORDERED;
        *due = (struct recovery_due){trouble->resource, trouble->node};
        return true;
    }
    return false;
}

static struct trouble *recovery_recovered(const struct recovery *recovery)
{
    for (size_t i = 0; i < recovery->count; i++)
        if (recovery->troubles[i].retried && !recovery->troubles[i].standing)
            return &recovery->troubles[i];
    return NULL;
}

bool recovery_any_recovered(const struct recovery *recovery)
{
    return recovery_recovered(recovery) != NULL;
}

const char *recovery_next_recovered(struct recovery *recovery)
{
    struct trouble *trouble = recovery_recovered(recovery);

    if (trouble == NULL)
        return NULL;
    trouble->retried = false;
    return trouble->resource;
}

void recovery_changed(struct recovery *recovery, int64_t now)
{
    for (size_t i = 0; i < recovery->count; i++) {
        struct trouble *trouble = &recovery->troubles[i];

        if (trouble->node != NULL)
            continue;
        trouble->since = now;
        trouble->urgent = true;
        if (trouble->due != INT64_MAX)
            trouble->due = trouble->tried + SOONEST_MS > now ? trouble->tried + SOONEST_MS : now;
    }
}

bool recovery_trying(const struct recovery *recovery)
{
    for (size_t i = 0; i < recovery->count; i++)
        if (recovery->troubles[i].attempt != NOT_TRYING)
            return true;
    return false;
}

bool recovery_tried(struct recovery *recovery)
{
    bool ended = false;

    for (size_t i = 0; i < recovery->count; i++) {
        if (recovery->troubles[i].attempt != TRYING)
            continue;
        recovery->troubles[i].attempt = NOT_TRYING;
        ended = true;
    }
    return ended;
}

int64_t recovery_deadline(const struct recovery *recovery)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < recovery->count; i++)
        if (recovery->troubles[i].due < deadline)
            deadline = recovery->troubles[i].due;
    return deadline;
}
