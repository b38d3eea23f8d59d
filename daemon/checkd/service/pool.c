/* pool.c - see pool.h. */
#include "daemon/checkd/service/pool.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/checkd/service/hashing.h"
#include "lib/alloc.h"

enum {
    LOOK_AGAIN_MS = 5000, /* interval for counting draining connections */
    CLOCK_MS = 60 * 1000, /* orders expire by the wall clock, which may be stepped */
    STEPS = 20,           /* steps of a slow start */
    WEIGHT_MOST = 65535,
};

const char *server_state_name(enum server_state state)
{
    static const char *const names[] = {"checking", "up", "draining", "down", "maintenance"};

    return names[state];
}

const char *pool_mode_name(enum pool_mode mode)
{
    static const char *const names[] = {"checking", "quorate", "short", "sorry", "panic"};

    return names[mode];
}

const char *pool_mode_text(enum pool_mode mode)
{
    static const char *const texts[] = {
        "the first checks are running", "enough servers are up",
        "too few servers are up; the remaining servers stay in use",
        "too few servers are up; the sorry server is in use",
        "nearly all servers failed together; the check may be faulty, so all stay in use"};

    return texts[mode];
}

bool pool_is_quorate(const struct pool *pool)
{
    return pool->mode == POOL_QUORATE;
}

/* --- members --- */

/* Slow start scales all weights up, because a weight of 1 cannot be reached in steps. */
static uint32_t scale_of(const struct service *service)
{
    uint32_t most = 1;

    if (service->slow_ms == 0)
        return 1;
    for (size_t i = 0; i < service->count; i++)
        if (service->servers[i].weight > most)
            most = service->servers[i].weight;
    return most > WEIGHT_MOST / STEPS ? WEIGHT_MOST / most : STEPS;
}

static void join(struct pool *pool, struct schedule *checks, struct service *service, int64_t now, bool added)
{
    pool->service = service;
    pool->scale = scale_of(service);
    pool->members = hf_calloc(service->count, sizeof(*pool->members));
    for (size_t i = 0; i < service->count; i++) {
        const struct real_server *server = &service->servers[i];
        struct via_service via = via_service_of(service, server);

        pool->members[i] =
            (struct member){.server = server,
                            .job = schedule_hold_through(checks, server->check, &server->at, &via, pool, now),
                            .since = now,
                            .idle = now,
                            .grows = POOL_GROWN,
                            .added = added};
    }
}

static void leave(struct member *members, struct service *service, struct schedule *checks, void *user)
{
    for (size_t i = 0; i < service->count; i++)
        schedule_release(checks, (struct check_job *)members[i].job, user);
    free(members);
    service_free(service);
}

struct pool *pool_new(struct schedule *checks, struct service *service, int64_t now)
{
    struct pool *pool = hf_calloc(1, sizeof(*pool));

    join(pool, checks, service, now, false);
    pool->mode_since = now;
    return pool;
}

/* Both lists are sorted. */
static void take_over(struct pool *pool, const struct pool *old)
{
    size_t k = 0;

    for (size_t i = 0; i < pool->service->count; i++) {
        const struct endpoint *at = &pool->members[i].server->at;
        struct member member = pool->members[i];

        while (k < old->service->count && memcmp(&old->members[k].server->at, at, sizeof(*at)) < 0)
            k++;
        if (k == old->service->count || !endpoint_equal(&old->members[k].server->at, at))
            continue;
        pool->members[i] = old->members[k];
        pool->members[i].server = member.server;
        pool->members[i].job = member.job;
    }
}

void pool_change(struct pool *pool, struct schedule *checks, struct service *service, int64_t now)
{
    struct pool old = *pool;

    join(pool, checks, service, now, true); /* join first, so that unchanged checks keep running */
    take_over(pool, &old);
    leave(old.members, old.service, checks, pool);
}

void pool_free(struct pool *pool, struct schedule *checks)
{
    if (pool == NULL)
        return;
    leave(pool->members, pool->service, checks, pool);
    free(pool->leavers);
    free(pool);
}

/* --- states --- */

static bool is_ordered(const struct pool *pool, const struct member *member, enum order order, int64_t now)
{
    int64_t until = member->server->orders[order];

    return until == ORDER_STANDS || (until != 0 && (now + pool->epoch) / 1000 < until);
}

/* An administrator's order overrides the server's agent, which overrides the health check. */
static enum server_state state_of(const struct pool *pool, const struct member *member, int64_t now)
{
    const struct check_job *agent = member->job->agent;
    enum agent_order said = agent == NULL ? AGENT_READY : agent->said.order;

    if (is_ordered(pool, member, ORDER_MAINTENANCE, now) || said == AGENT_MAINTENANCE)
        return SERVER_MAINTENANCE;
    if (is_ordered(pool, member, ORDER_DRAIN, now) || said == AGENT_DRAIN)
        return SERVER_DRAINING;
    if (member->job->verdict == VERDICT_BAD || (agent != NULL && agent->said.down))
        return SERVER_DOWN;
    return member->job->verdict == VERDICT_GOOD || pool->service->initial_up ? SERVER_UP : SERVER_CHECKING;
}

/* A script may replace the configured weight, and a file may add to it. */
static uint32_t checked_weight(const struct member *member)
{
    int64_t sum = (int64_t)member->server->weight + member->job->weight;

    if (member->job->check->file == FILE_WEIGHT)
        return sum < 0 ? 0 : sum > WEIGHT_MOST ? WEIGHT_MOST : (uint32_t)sum;
    return member->job->weight >= 0 ? (uint32_t)member->job->weight : member->server->weight;
}

/* The weight of a server that is up.  The server's agent may ask for a percentage of it. */
static uint32_t full_weight(const struct member *member)
{
    uint32_t weight = checked_weight(member);
    uint64_t part;

    if (member->job->agent == NULL)
        return weight;
    part = ((uint64_t)weight * member->job->agent->said.percent + 99) / 100;
    return part > WEIGHT_MOST ? WEIGHT_MOST : (uint32_t)part;
}

const char *member_reason(const struct member *member)
{
    const struct check_job *agent = member->job->agent;
    bool by_itself = agent != NULL && (agent->said.order != AGENT_READY || agent->said.down);

    if (by_itself && agent->reason != NULL && member->job->verdict != VERDICT_BAD)
        return agent->reason;
    return member->job->reason == NULL ? "" : member->job->reason;
}

unsigned pool_share(const struct pool *pool, const struct member *member, int64_t now)
{
    int64_t step = pool->service->slow_ms / STEPS;

    if (member->state != SERVER_UP || member->grows == POOL_GROWN || step == 0 ||
        now - member->grows >= pool->service->slow_ms)
        return 100;
    return (unsigned)((now - member->grows) / step + 1) * 100 / STEPS;
}

/* Returns the weight to set in the kernel.  Until its first check ends, a server that is already in the
 * kernel keeps its weight, and a new server gets 0. */
static uint32_t weight_of(const struct pool *pool, const struct member *member, const struct table_server *is,
                          int64_t now)
{
    uint64_t full = (uint64_t)full_weight(member) * pool->scale;
    uint64_t weight = full * pool_share(pool, member, now) / 100;

    if (member->state == SERVER_CHECKING && is != NULL)
        return is->weight;
    if (member->state != SERVER_UP)
        return 0;
    weight = weight == 0 && full > 0 ? 1 : weight;
    return weight > WEIGHT_MOST ? WEIGHT_MOST : (uint32_t)weight;
}

/* Begins the slow start of a server that has come up, if one is configured.  A slow start that was in
 * progress when the daemon started resumes from the kernel's weight. */
static void begin_to_grow(const struct pool *pool, struct member *member, enum server_state before,
                          const struct table_server *is, int64_t now)
{
    uint64_t full = (uint64_t)full_weight(member) * pool->scale;

    member->grows = POOL_GROWN;
    if (pool->service->slow_ms == 0 || full == 0)
        return;
    if (before != SERVER_CHECKING || member->added)
        member->grows = now;
    else if (is != NULL && is->weight > 0 && is->weight < full && pool->scale > 1)
        member->grows = now - (int64_t)(pool->service->slow_ms * (uint64_t)is->weight / full);
}

/* --- the quorum --- */

/* The longest time that a check takes to detect a failure. */
static int64_t notice_ms(const struct check *check)
{
    return (int64_t)check->interval_ms * check->fall + check->timeout_ms +
           (int64_t)check->retries * (check->retry_ms + check->timeout_ms);
}

/* Whether three quarters of the servers, and at least two, went down within one detection time. */
static bool failed_together(const struct pool *pool)
{
    const struct service *service = pool->service;
    int64_t last = INT64_MIN;
    size_t count = 0;

    for (size_t i = 0; i < service->count; i++)
        if (pool->members[i].state == SERVER_DOWN && pool->members[i].since > last)
            last = pool->members[i].since;
    for (size_t i = 0; i < service->count; i++)
        count += pool->members[i].state == SERVER_DOWN &&
                 last - pool->members[i].since <= notice_ms(service->servers[i].check);
    return count >= 2 && count * 4 >= service->count * 3;
}

static enum pool_mode mode_of(const struct pool *pool, const struct table_service *is)
{
    const struct service *service = pool->service;
    uint64_t up = 0, unknown = 0;
    bool before = pool->mode == POOL_QUORATE;

    for (size_t i = 0; i < service->count; i++) {
        const struct member *member = &pool->members[i];
        const struct table_server *old = is == NULL ? NULL : table_find_server(is, &member->server->at);
        bool serves = member->state == SERVER_CHECKING && old != NULL && old->weight > 0;

        if (member->state == SERVER_UP || serves)
            up += full_weight(member);
        else if (member->state == SERVER_CHECKING)
            unknown += full_weight(member);
        before = before || (pool->mode == POOL_BEGINS && serves);
    }
    if (up >= (before ? service->least : service->enough))
        return POOL_QUORATE;
    if (service->panic && (pool->mode == POOL_PANIC || failed_together(pool)))
        return POOL_PANIC;
    if (pool->mode == POOL_BEGINS && up + unknown >= service->enough)
        return POOL_BEGINS;
    return service->sorry.family != 0 ? POOL_SORRY : POOL_SHORT;
}

static void update_states(struct pool *pool, const struct table_service *is, int64_t now)
{
    enum pool_mode mode;

    for (size_t i = 0; i < pool->service->count; i++) {
        struct member *member = &pool->members[i];
        enum server_state before = member->state, state = state_of(pool, member, now);

        if (state == before)
            continue;
        member->state = state;
        member->since = now;
        if (state == SERVER_UP)
            begin_to_grow(pool, member, before,
                          is == NULL ? NULL : table_find_server(is, &member->server->at), now);
    }
    mode = mode_of(pool, is);
    if (mode != pool->mode)
        pool->mode_since = now;
    pool->mode = mode;
}

/* --- the plan --- */

static struct table_server *want(struct table_service *wanted, const struct real_server *server,
                                 uint32_t weight)
{
    struct table_server *entry = table_get_server(wanted, &server->at);

    *entry = (struct table_server){.at = server->at,
                                   .forward = server->forward,
                                   .tunnel = server->tunnel,
                                   .weight = weight,
                                   .most = server->most,
                                   .least = server->least};
    return entry;
}

/* Whether a server that gets no new clients stays in the table.  It stays until the drain timeout, or until a
 * count taken after `since' shows no connections. */
static bool lingers(const struct pool *pool, const struct table_service *is,
                    const struct table_server *server, int64_t since, int64_t now)
{
    return server != NULL && now - since < pool->service->drain_ms &&
           (server->connections > 0 || is->read <= since);
}

/* Like weight_of(), but takes the panic and sorry modes into account. */
static uint32_t planned_weight(const struct pool *pool, const struct member *member,
                               const struct table_server *is, int64_t now)
{
    bool ordered = member->state == SERVER_DRAINING || member->state == SERVER_MAINTENANCE;

    if (pool->mode == POOL_PANIC && !ordered)
        return member->server->weight * pool->scale;
    return pool->mode == POOL_SORRY ? 0 : weight_of(pool, member, is, now);
}

static void plan_members(struct pool *pool, const struct table_service *is, int64_t now,
                         struct table_service *wanted)
{
    const struct service *service = pool->service;

    for (size_t i = 0; i < service->count; i++) {
        struct member *member = &pool->members[i];
        const struct table_server *old = is == NULL ? NULL : table_find_server(is, &member->server->at);
        uint32_t weight = planned_weight(pool, member, old, now);

        if (weight > 0)
            member->idle = INT64_MAX;
        else if (member->idle == INT64_MAX)
            member->idle = now;
        if (weight > 0 || (member->state == SERVER_UP && pool->mode != POOL_SORRY))
            want(wanted, member->server, weight);
        else if (!(service->cut && member->state == SERVER_DOWN) && lingers(pool, is, old, member->idle, now))
            want(wanted, member->server, 0);
    }
}

static struct leaver *find_leaver(struct pool *pool, const struct endpoint *at)
{
    for (size_t i = 0; i < pool->leaver_count; i++)
        if (endpoint_equal(&pool->leavers[i].at, at))
            return &pool->leavers[i];
    return NULL;
}

/* Drains the kernel's servers that are not members, regardless of who added them. */
static void plan_leavers(struct pool *pool, const struct table_service *is, int64_t now,
                         struct table_service *wanted)
{
    struct leaver *before = pool->leavers;
    size_t count = pool->leaver_count, capacity = 0;
    struct pool old = {.leavers = before, .leaver_count = count};

    pool->leavers = NULL;
    pool->leaver_count = 0;
    for (size_t i = 0; is != NULL && i < is->count; i++) {
        const struct table_server *server = &is->servers[i];
        const struct leaver *known = find_leaver(&old, &server->at);
        int64_t since = known == NULL ? now : known->since;

        if (service_server(pool->service, &server->at) != NULL ||
            table_find_server(wanted, &server->at) != NULL || !lingers(pool, is, server, since, now))
            continue;
        *table_get_server(wanted, &server->at) = *server;
        table_get_server(wanted, &server->at)->weight = 0;
        hf_grow(&pool->leavers, &capacity, pool->leaver_count + 1, sizeof(*pool->leavers));
        pool->leavers[pool->leaver_count++] = (struct leaver){server->at, since};
    }
    free(before);
}

/* The highest weight that the kernel may remember of a server that has left. */
static uint32_t heaviest(const struct pool *pool)
{
    uint64_t most = 1;

    for (size_t i = 0; i < pool->service->count; i++) {
        uint32_t configured = pool->service->servers[i].weight, full = full_weight(&pool->members[i]);

        most = most > configured ? most : configured;
        most = most > full ? most : full;
    }
    most *= pool->scale;
    return most > WEIGHT_MOST ? WEIGHT_MOST : (uint32_t)most;
}

void pool_plan(struct pool *pool, const struct table_service *is, int64_t now, struct table_service *wanted)
{
    const struct service *service = pool->service;

    *wanted = (struct table_service){.key = service->key,
                                     .flags = service->flags,
                                     .persist = service->persist,
                                     .netmask = service->netmask};
    memcpy(wanted->scheduler, service->scheduler, sizeof(wanted->scheduler));
    memcpy(wanted->engine, service->engine, sizeof(wanted->engine));
    update_states(pool, is, now);
    plan_members(pool, is, now, wanted);
    if (pool->mode == POOL_SORRY)
        want(wanted,
             &(struct real_server){
                 .at = service->sorry, .forward = service->forward, .tunnel = service->tunnel},
             1);
    plan_leavers(pool, is, now, wanted);
    hashing_adjust(wanted, heaviest(pool), pool->mode == POOL_SORRY ? &service->sorry : NULL);
}

/* --- time --- */

static int64_t sooner(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* When an order ends. */
static int64_t order_deadline(const struct pool *pool, const struct member *member, int64_t now)
{
    int64_t deadline = INT64_MAX;

    for (enum order order = 0; order < ORDERS; order++)
        if (member->server->orders[order] != ORDER_STANDS && is_ordered(pool, member, order, now))
            deadline =
                sooner(deadline, sooner(member->server->orders[order] * 1000 - pool->epoch, now + CLOCK_MS));
    return deadline;
}

static int64_t member_deadline(const struct pool *pool, const struct member *member, int64_t now)
{
    int64_t deadline = order_deadline(pool, member, now), step = pool->service->slow_ms / STEPS;

    if (member->idle != INT64_MAX && now - member->idle < pool->service->drain_ms)
        deadline = sooner(deadline, sooner(now + LOOK_AGAIN_MS, member->idle + pool->service->drain_ms));
    if (member->state == SERVER_UP && pool_share(pool, member, now) < 100)
        deadline = sooner(deadline, member->grows + ((now - member->grows) / step + 1) * step);
    return deadline;
}

int64_t pool_deadline(const struct pool *pool, int64_t now)
{
    int64_t deadline = pool->leaver_count > 0 ? now + LOOK_AGAIN_MS : INT64_MAX;

    for (size_t i = 0; i < pool->service->count; i++)
        deadline = sooner(deadline, member_deadline(pool, &pool->members[i], now));
    return deadline;
}

/* --- news --- */

void pool_news(struct pool *pool, pool_listener *listener, void *context)
{
    for (size_t i = 0; i < pool->service->count; i++) {
        struct member *member = &pool->members[i];
        bool first = member->told == SERVER_CHECKING;

        if (member->state == member->told || member->state == SERVER_CHECKING)
            continue;
        member->told = member->state;
        listener(context, pool, member, first);
    }
    if (pool->mode != POOL_BEGINS && pool->mode != pool->told) {
        bool first = pool->told == POOL_BEGINS;

        pool->told = pool->mode;
        listener(context, pool, NULL, first);
    }
}
