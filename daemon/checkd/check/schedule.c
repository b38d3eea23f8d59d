/* schedule.c - see schedule.h. */
#include "daemon/checkd/check/schedule.h"

#include <qb/qbmap.h>
#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/fnv.h"
#include "lib/hex.h"

enum { KEY_TEXT = 2 * (sizeof(uint32_t) + sizeof(uint32_t) + sizeof(struct endpoint)) + 1 };

/* A definition shared by all checks with the same canonical text. */
struct check_way {
    struct check *check;
    char *text;
    uint32_t hash;
    unsigned number; /* unique */
    size_t jobs;
};

struct schedule {
    void (*drop)(void *context, struct check_job *job);
    void *context;
    qb_map_t *by_key, *ways;
    unsigned way_number;
    struct check *last; /* caches the last lookup, since the servers of a service share a check */
    struct check_way *last_way;
    struct hf_heap heap; /* of jobs, by due time */
};

struct schedule *schedule_new(void (*drop)(void *context, struct check_job *job), void *context)
{
    struct schedule *checks = hf_calloc(1, sizeof(*checks));

    checks->drop = drop;
    checks->context = context;
    checks->by_key = qb_hashtable_create(16384);
    checks->ways = qb_hashtable_create(1024);
    return checks;
}

void schedule_free(struct schedule *checks)
{
    check_release(checks->last);
    qb_map_destroy(checks->by_key);
    qb_map_destroy(checks->ways);
    hf_heap_free(&checks->heap);
    free(checks);
}

/* --- jobs and their users --- */

/* Builds the key that identifies a job.  Avoids printf, because a reload builds a key for every server. */
static void key_of(const struct check_way *way, const struct endpoint *at, uint32_t mark, char key[KEY_TEXT])
{
    key = hex_put(key, &way->number, sizeof(way->number));
    key = hex_put(key, &mark, sizeof(mark));
    key = hex_put(key, &at->port, sizeof(at->port));
    hex_put(key, at->address, at->family == AF_INET ? 4 : sizeof(at->address));
}

static struct check_way *find_way(struct schedule *checks, struct check *check)
{
    struct check_way *way;
    char *text;

    if (check == checks->last)
        return checks->last_way;
    text = check_text(check);
    way = qb_map_get(checks->ways, text);
    if (way == NULL) {
        way = hf_calloc(1, sizeof(*way));
        *way = (struct check_way){.check = check_hold(check),
                                  .text = text,
                                  .hash = hf_fnv32(HF_FNV32_START, text, strlen(text)),
                                  .number = ++checks->way_number};
        qb_map_put(checks->ways, way->text, way);
    } else {
        free(text);
    }
    check_release(checks->last);
    checks->last = check_hold(check);
    checks->last_way = way;
    return way;
}

static void leave_way(struct schedule *checks, struct check_way *way)
{
    if (--way->jobs > 0)
        return;
    if (checks->last_way == way) {
        check_release(HF_STEAL(checks->last));
        checks->last_way = NULL;
    }
    qb_map_rm(checks->ways, way->text);
    check_release(way->check);
    free(way->text);
    free(way);
}

static struct check_job *new_job(struct schedule *checks, struct check_way *way, const struct endpoint *at,
                                 const char *key, int64_t now)
{
    struct check_job *job = hf_calloc(1, sizeof(*job));
    const struct check *check = way->check;
    uint32_t hash = way->hash ^ hf_fnv32(HF_FNV32_START, at, sizeof(*at));

    *job = (struct check_job){.check = way->check,
                              .at = *at,
                              .weight = check->file == FILE_WEIGHT ? 0 : -1,
                              .said = AGENT_STATE_NEW,
                              .since = now,
                              .its_way = way,
                              .its_key = hf_strdup(key),
                              .its_users = hf_calloc(1, sizeof(void *)), /* most jobs have only one user */
                              .its_user_capacity = 1};
    way->jobs++;
    job->verdict = check->kind == CHECK_NONE ? VERDICT_GOOD : VERDICT_NONE;
    /* The first check runs at once, because clients are waiting.  Later checks run at a fixed offset in the
     * interval, which is the same after every restart. */
    job->its_planned = now + hash % check->interval_ms - check->interval_ms;
    qb_map_put(checks->by_key, job->its_key, job);
    hf_heap_set(&checks->heap, &job->its_due, check->kind == CHECK_NONE ? INT64_MAX : now);
    return job;
}

struct check_job *schedule_hold_through(struct schedule *checks, struct check *check,
                                        const struct endpoint *server, const struct via_service *via,
                                        void *user, int64_t now)
{
    struct endpoint at = check->at.family != 0 ? check->at : *server;
    struct check_way *way = find_way(checks, check);
    char key[KEY_TEXT];
    struct check_job *job;

    at.port = check->at.port != 0 ? check->at.port : server->port;
    if (via->mark != 0)
        at = via->to;
    key_of(way, &at, via->mark, key);
    job = qb_map_get(checks->by_key, key);
    if (job == NULL) {
        job = new_job(checks, way, &at, key, now);
        job->via = *via;
    }
    hf_grow(&job->its_users, &job->its_user_capacity, job->its_user_count + 1, sizeof(void *));
    job->its_users[job->its_user_count++] = user;
    if (job->check->agent != NULL)
        job->agent = schedule_hold(checks, job->check->agent, server, user, now);
    return job;
}

struct check_job *schedule_hold(struct schedule *checks, struct check *check, const struct endpoint *server,
                                void *user, int64_t now)
{
    return schedule_hold_through(checks, check, server, &(struct via_service){0}, user, now);
}

void schedule_release(struct schedule *checks, struct check_job *job, void *user)
{
    if (job->agent != NULL)
        schedule_release(checks, job->agent, user);
    for (size_t i = 0; i < job->its_user_count; i++) {
        if (job->its_users[i] != user)
            continue;
        job->its_users[i] = job->its_users[--job->its_user_count];
        break;
    }
    if (job->its_user_count > 0)
        return;
    if (job->probe != NULL)
        checks->drop(checks->context, job);
    hf_heap_remove(&checks->heap, &job->its_due);
    qb_map_rm(checks->by_key, job->its_key);
    leave_way(checks, job->its_way);
    free(job->reason);
    free(job->its_key);
    free(job->its_users);
    free(job);
}

void *const *check_users(const struct check_job *job, size_t *count)
{
    *count = job->its_user_count;
    return job->its_users;
}

/* --- time --- */

struct check_job *schedule_next(struct schedule *checks, int64_t now)
{
    struct check_job *job =
        checks->heap.count == 0 ? NULL : HF_HEAP_FIRST(&checks->heap, struct check_job, its_due);

    if (job == NULL || job->its_due.key > now)
        return NULL;
    if (job->probe == NULL)
        job->its_begin = now;
    hf_heap_set(&checks->heap, &job->its_due, job->probe != NULL ? INT64_MAX : now + job->check->timeout_ms);
    return job;
}

int64_t schedule_deadline(const struct schedule *checks)
{
    return hf_heap_first_key(&checks->heap);
}

/* A wake-up costs more than a TCP check, so checks start in batches.  The delay is less than 1 % of the
 * interval, and does not accumulate. */
static int64_t next_batch(int64_t planned, int64_t interval)
{
    int64_t step = interval >= 1000 ? 10 : interval >= 500 ? 5 : interval >= 200 ? 2 : 1;

    return (planned + step - 1) / step * step;
}

/* Returns the next scheduled time, skipping times that have already passed. */
static int64_t next_regular(struct check_job *job, int64_t now)
{
    int64_t interval = job->check->interval_ms;

    job->its_planned += interval;
    if (job->its_planned <= now)
        job->its_planned += (now - job->its_planned + interval) / interval * interval;
    return next_batch(job->its_planned, interval);
}

void schedule_postpone(struct schedule *checks, struct check_job *job, const char *reason, int64_t now)
{
    if (job->verdict != VERDICT_BAD) { /* keep the reason why a server is down */
        free(job->reason);
        job->reason = hf_asprintf("it cannot be checked from here: %s", reason);
    }
    hf_heap_set(&checks->heap, &job->its_due, next_regular(job, now));
}

void schedule_hurry(struct schedule *checks, struct check_job *job, int64_t time)
{
    if (time >= job->its_planned)
        return;
    job->its_planned = time;
    hf_heap_set(&checks->heap, &job->its_due, time);
}

static bool judge(struct check_job *job, enum verdict verdict, int64_t now)
{
    if (job->verdict == verdict)
        return false;
    job->verdict = verdict;
    job->since = now;
    return true;
}

/* A silent agent changes nothing, because the main check decides whether the server is alive. */
static bool hear(struct schedule *checks, struct check_job *job, const char *text, bool spoke, int64_t now)
{
    struct agent_state before = job->said;

    hf_heap_set(&checks->heap, &job->its_due, next_regular(job, now));
    free(job->reason);
    job->reason = hf_strdup(text);
    judge(job, spoke && agent_hear(&job->said, text) ? VERDICT_GOOD : VERDICT_BAD, now);
    return before.order != job->said.order || before.down != job->said.down ||
           before.percent != job->said.percent;
}

static bool succeed(struct schedule *checks, struct check_job *job, int weight, int64_t now)
{
    bool weighs = weight != job->weight;

    job->weight = weight;
    job->its_failures = job->its_falls = 0;
    job->its_successes++;
    hf_heap_set(&checks->heap, &job->its_due, next_regular(job, now));
    if (job->verdict == VERDICT_BAD && job->its_successes < job->check->rise)
        return false;
    free(HF_STEAL(job->reason));
    return judge(job, VERDICT_GOOD, now) || weighs;
}

bool schedule_result(struct schedule *checks, struct check_job *job, const char *reason, int weight,
                     int64_t now)
{
    job->took_ms = (uint32_t)(now - job->its_begin);
    job->answered = now;
    if (job->check->kind == CHECK_AGENT)
        return hear(checks, job, reason, weight >= 0, now);
    if (reason == NULL)
        return succeed(checks, job, weight, now);
    free(job->reason);
    job->reason = hf_strdup(reason);
    job->its_successes = 0;
    if (job->verdict != VERDICT_BAD && ++job->its_failures <= job->check->retries) {
        hf_heap_set(&checks->heap, &job->its_due, now + job->check->retry_ms);
        return false;
    }
    job->its_failures = 0;
    hf_heap_set(&checks->heap, &job->its_due, next_regular(job, now));
    return ++job->its_falls >= job->check->fall && judge(job, VERDICT_BAD, now);
}
