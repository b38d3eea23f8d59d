/* recovery.c - see recovery.h. */
#include "daemon/node/coordinator/recovery.h"

#include <string.h>

#include "lib/alloc.h"
#include "lib/buf.h"

enum {
    SOONEST_MS = 5 * 1000,
    LATEST_MS = 60 * 1000,
    ELSEWHERE_SOONEST_MS = 60 * 1000, /* for a resource that runs on another node */
    ELSEWHERE_LATEST_MS = 15 * 60 * 1000,
    FORGOTTEN_MS = 10 * 60 * 1000, /* a failure after this quiet time counts as a new problem */
    VISIBLE_MS = 2 * 1000,         /* how long an idle cluster shows a new failure, at least */
    ROAM_MS = 60 * 1000,           /* between attempts on other nodes, for a VIP that serves nothing */
    SERVED_MS = 10 * 1000,         /* a VIP that has needed no other node for this long has a new outage */
    STEADY_MS = 30 * 1000,         /* a resource that has run for this long has ended its outage */
    TRIED_S = 10,                  /* a failure this long before an outage belongs to it */
};

enum attempt {
    NOT_TRYING,
    ORDERED, /* its failures are being cleared */
    TRYING,  /* they are cleared, and a plan has placed it */
};

/* A node whose failure keeps a VIP on a sick node gets one immediate retry in each outage. */
enum chance {
    CHANCE_OPEN,
    CHANCE_TAKEN, /* the failure was cleared, and the next one shows what came of that */
    CHANCE_LOST,  /* the service has failed there again without having worked */
};

/* What the current plan says about a service that follows a VIP. */
struct follower {
    char *home;    /* the VIP's node, if the service has failed there */
    char *oldest;  /* the node with the oldest failure */
    char *untried; /* the same among the nodes that have had no attempt in this outage, or NULL */
    int64_t oldest_at, untried_at; /* epoch seconds: when those failures happened */
    bool has_neighbours, awaits_vip;
};

/* A resource that runs nowhere or, if node is set, cannot run on that node. */
struct trouble {
    char *resource, *node;
    int64_t since;  /* ms */
    int64_t seen;   /* ms: when it was last known to stand */
    int64_t due;    /* ms; INT64_MAX: cleared, and not reported again */
    int64_t tried;  /* ms: when it was last cleared */
    bool standing;  /* the current plan reports it */
    bool stood;     /* the previous plan reported it */
    bool urgent;    /* it lost its last node, or the configuration changed */
    bool retried;   /* its failures were cleared, and it is not known to have recovered */
    bool is_idle;   /* an instance runs nowhere, so a retry disturbs no client */
    bool holds_vip; /* clients are waiting for the retry */
    enum chance chance;
    enum attempt attempt;
    struct follower follower;
    char *only_node; /* a clone that runs elsewhere is barred from no other node in this plan, or NULL */
    int64_t began;   /* epoch seconds: when this outage did */
    struct hf_buf visited; /* the untried nodes that have had their attempt since, each between blanks */
    int64_t roamed;        /* ms: when all nodes last had an attempt */
    int64_t steady_at; /* ms: the outage is over then, unless the resource fails again; 0: it does not run */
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

static void follower_clear(struct follower *follower)
{
    free(follower->home);
    free(follower->oldest);
    free(follower->untried);
    *follower = (struct follower){0};
}

static void trouble_clear(struct trouble *trouble)
{
    follower_clear(&trouble->follower);
    hf_buf_free(&trouble->visited);
    free(trouble->resource);
    free(trouble->node);
    free(trouble->only_node);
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
    int64_t soonest = trouble->is_idle ? SOONEST_MS : ELSEWHERE_SOONEST_MS;
    int64_t latest = trouble->is_idle ? LATEST_MS : ELSEWHERE_LATEST_MS;
    int64_t quarter = (now - trouble->since) / 4;

    return quarter < soonest ? soonest : quarter > latest ? latest : quarter;
}

/* A resource that has just lost its last node is retried as soon as the blocking failure is old enough,
 * regardless of earlier attempts.  This does not apply after a failed attempt, which never ran anywhere.
 * The same holds for a failure that keeps a VIP on a sick node, unless an attempt during the same outage has
 * just left it. */
static int64_t recovery_due_at(const struct trouble *trouble, const struct sched_barred *barred, int64_t now,
                               int64_t wall)
{
    int64_t wait = recovery_wait(trouble, now);
    int64_t age = wall > barred->last ? (wall - barred->last) * 1000 : 0;

    if (trouble->node == NULL && !trouble->stood && trouble->attempt != TRYING)
        wait = age >= SOONEST_MS ? 0 : wait - age;
    if (trouble->holds_vip && !trouble->stood &&
        (trouble->chance == CHANCE_OPEN || age >= ELSEWHERE_SOONEST_MS))
        wait = age >= SOONEST_MS ? 0 : SOONEST_MS - age;
    return now + wait;
}

/* The time of a failure is from the other node's clock, which may be slow. */
static bool recovery_is_untried(const struct trouble *trouble, const struct sched_barred *barred)
{
    HF_CLEANUP(hf_freep) char *word = hf_asprintf(" %s ", barred->node);

    return (barred->is_untried || barred->last < trouble->began - TRIED_S) &&
           strstr(hf_buf_text(&trouble->visited), word) == NULL;
}

static void recovery_keep_older(char **node, int64_t *time, const struct sched_barred *barred)
{
    if (*node != NULL && *time <= barred->last)
        return;
    free(*node);
    *node = hf_strdup(barred->node);
    *time = barred->last;
}

static void recovery_note_follower(struct trouble *trouble, const struct sched_barred *barred, int64_t now)
{
    struct follower *follower = &trouble->follower;

    follower->has_neighbours = barred->has_neighbours;
    follower->awaits_vip = barred->awaits_vip;
    if (follower->home == NULL && strcmp(barred->node, barred->home) == 0)
        follower->home = hf_strdup(barred->home);
    recovery_keep_older(&follower->oldest, &follower->oldest_at, barred);
    if (!recovery_is_untried(trouble, barred))
        return;
    recovery_keep_older(&follower->untried, &follower->untried_at, barred);
    trouble->due = trouble->tried + SOONEST_MS > now ? trouble->tried + SOONEST_MS : now;
    trouble->urgent = true;
}

static void recovery_begin_outage(struct trouble *trouble, int64_t now, int64_t wall)
{
    trouble->began = wall;
    hf_buf_reset(&trouble->visited);
    trouble->roamed = now;
}

/* An instance that has worked has ended the previous outage.  Only such an instance leaves its node untried.
 */
static void recovery_note_relapse(struct recovery *recovery, const struct sched_barred *barred, int64_t now)
{
    int64_t began = barred->is_untried ? barred->last : barred->worked_until;
    struct trouble *trouble =
        barred->idle && began != 0 ? recovery_find(recovery, barred->resource, NULL) : NULL;

    if (trouble != NULL && began > trouble->began)
        recovery_begin_outage(trouble, now, began);
}

/* Whether a move has just ended with an instance that never worked.  That move was the node's attempt. */
static bool recovery_has_turned_back(const struct sched_barred *barred, int64_t wall)
{
    return barred->runs_elsewhere && barred->last >= wall - 1 && !barred->is_untried &&
           barred->worked_until < barred->last - TRIED_S;
}

/* Returns the node's chance when a plan begins to report a failure on it.  A service can take longer to fail
 * than a VIP needs to count as served, so a chance that was taken is judged by its outcome. */
static enum chance recovery_next_chance(const struct trouble *trouble, const struct sched_barred *barred,
                                        int64_t now, int64_t wall)
{
    bool was_served = now - trouble->seen >= SERVED_MS;
    bool has_worked = barred->is_untried || barred->worked_until >= wall - (now - trouble->tried) / 1000;
    bool has_just_failed = !barred->idle && barred->last >= wall - TRIED_S;

    switch (trouble->chance) {
    case CHANCE_TAKEN:
        return was_served && (has_worked || !has_just_failed) ? CHANCE_OPEN : CHANCE_LOST;
    case CHANCE_LOST:
        return was_served ? CHANCE_OPEN : CHANCE_LOST;
    case CHANCE_OPEN:
        break;
    }
    return recovery_has_turned_back(barred, wall) ? CHANCE_LOST : CHANCE_OPEN;
}

static void recovery_note(struct recovery *recovery, const struct sched_barred *barred, const char *node,
                          int64_t now, int64_t wall)
{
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
    if (trouble->began == 0 || (trouble->steady_at != 0 && trouble->steady_at <= now))
        recovery_begin_outage(trouble, now, wall);
    if (!trouble->stood && !trouble->standing)
        trouble->chance = recovery_next_chance(trouble, barred, now, wall);
    if (node != NULL && barred->idle && !trouble->stood && trouble->chance == CHANCE_OPEN)
        trouble->since = now;
    trouble->is_idle = barred->idle;
    free(trouble->only_node);
    trouble->only_node = barred->has_siblings && !trouble->standing ? hf_strdup(barred->node) : NULL;
    trouble->steady_at = 0;
    trouble->standing = true;
    trouble->holds_vip = node != NULL && barred->holds_vip;
    if (trouble->due == INT64_MAX) {
        trouble->due = recovery_due_at(trouble, barred, now, wall);
        trouble->urgent = trouble->due <= now;
        recovery->unseen = true;
    }
    trouble->seen = now;
    if (barred->home != NULL && barred->node != NULL)
        recovery_note_follower(trouble, barred, now);
    if (trouble->attempt == TRYING)
        trouble->attempt = NOT_TRYING;
}

void recovery_planned(struct recovery *recovery, const struct sched_barred *barred, int count, int64_t now,
                      int64_t wall)
{
    for (size_t i = 0; i < recovery->count; i++) {
        recovery->troubles[i].stood = recovery->troubles[i].standing;
        recovery->troubles[i].standing = false;
        follower_clear(&recovery->troubles[i].follower);
    }
    for (int i = 0; i < count; i++)
        recovery_note_relapse(recovery, &barred[i], now);
    for (int i = 0; i < count; i++) {
        if (barred[i].idle)
            recovery_note(recovery, &barred[i], NULL, now, wall);
        if (!barred[i].idle || barred[i].holds_vip)
            recovery_note(recovery, &barred[i], barred[i].node, now, wall);
    }
    for (size_t i = recovery->count; i-- > 0;) {
        struct trouble *trouble = &recovery->troubles[i];

        if (trouble->standing)
            continue;
        if (trouble->stood)
            trouble->seen = now;
        trouble->due = INT64_MAX;
        if (trouble->attempt == ORDERED)
            trouble->attempt = TRYING;
        if (trouble->attempt == NOT_TRYING && trouble->steady_at == 0)
            trouble->steady_at = now + STEADY_MS;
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

        if (!trouble->urgent && !trouble->holds_vip && trouble->due < now + VISIBLE_MS)
            trouble->due = now + VISIBLE_MS;
    }
}

/* Returns the node whose failures a retry clears, or NULL for all. */
static const char *recovery_choose_node(struct trouble *trouble, int64_t now)
{
    const struct follower *follower = &trouble->follower;

    if (trouble->node != NULL)
        return trouble->node;
    if (follower->home == NULL) /* a working instance that is probed is unknown for a moment */
        return trouble->only_node;
    if (follower->untried != NULL) {
        hf_buf_printf(&trouble->visited, " %s ", follower->untried);
        return follower->untried;
    }
    if (follower->has_neighbours || now < trouble->roamed + ROAM_MS)
        return follower->home;
    trouble->roamed = now;
    return follower
        ->oldest; /* If all failures were cleared, a preference could choose the same node again. */
}

static bool recovery_take(struct trouble *trouble, int64_t now, struct recovery_due *due)
{
    if (trouble->due > now)
        return false;
    trouble->due = INT64_MAX;
    trouble->tried = now;
    trouble->retried = true;
    trouble->chance = CHANCE_TAKEN;
    if (trouble->node == NULL)
        trouble->attempt = ORDERED;
    *due = (struct recovery_due){trouble->resource, recovery_choose_node(trouble, now)};
    return true;
}

bool recovery_next(struct recovery *recovery, int64_t now, struct recovery_due *due)
{
    for (size_t i = 0; i < recovery->count; i++)
        if (recovery_take(&recovery->troubles[i], now, due))
            return true;
    return false;
}

bool recovery_next_urgent(struct recovery *recovery, int64_t now, struct recovery_due *due)
{
    for (size_t i = 0; i < recovery->count; i++) {
        const struct follower *follower = &recovery->troubles[i].follower;

        if (recovery->troubles[i].holds_vip && recovery_take(&recovery->troubles[i], now, due))
            return true;
        /* If the VIP stayed away, the failure would be erased without an attempt. */
        if (follower->awaits_vip)
            continue;
        /* The node of a fresh failure may still be stopping the service. */
        if (follower->home != NULL && follower->untried != NULL &&
            follower->untried_at + SOONEST_MS / 1000 < recovery->troubles[i].began &&
            recovery_take(&recovery->troubles[i], now, due))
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

int64_t recovery_urgent_deadline(const struct recovery *recovery)
{
    int64_t deadline = INT64_MAX;

    for (size_t i = 0; i < recovery->count; i++)
        if (recovery->troubles[i].holds_vip && recovery->troubles[i].due < deadline)
            deadline = recovery->troubles[i].due;
    return deadline;
}
