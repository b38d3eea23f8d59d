/* director.c - see director.h. */
#include "daemon/checkd/director.h"

#include <errno.h>
#include <glob.h>
#include <poll.h>
#include <qb/qbmap.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/checkd/kernel/host.h"
#include "daemon/checkd/kernel/netlink.h"
#include "daemon/checkd/notifications.h"
#include "daemon/checkd/kernel/features.h"
#include "daemon/checkd/service/pool.h"
#include "daemon/checkd/check/probe.h"
#include "daemon/checkd/kernel/repairs.h"
#include "lib/alloc.h"
#include "lib/buf.h"
#include "lib/clock.h"
#include "lib/ini.h"
#include "lib/log.h"

enum {
    COMPARE_MS = 60 * 1000, /* interval for comparing the kernel's table with the plan */
    BEGIN_AT_ONCE = 256,    /* checks to start before reading answers again */
    STATEMENT_MOST = 1024 * 1024,
    SAY_AGAIN_MS = 60 * 1000,
    TURN_MS = 20,
    CLOSE_MS = 3,
};

/* A service and the statement that defines it. */
struct served {
    struct service_key key;
    char *name; /* of the file */
    char *text; /* contents of the file */
    char *at;   /* service_text() */
    struct pool *pool;
    int64_t look_at; /* ms */
};

struct waiter {
    void (*ready)(void *context, const char *refused);
    void *context;
};

struct director {
    qb_loop_t *loop;
    char *folder;
    struct schedule *checks;
    struct prober *prober;
    struct netlink *kernel;
    struct host *host;
    struct notifications *news;
    struct served *served; /* sorted by key */
    size_t count;
    struct table table; /* the kernel's table after all pending changes */
    bool known;         /* table is valid */
    int64_t repeat_at, compare_at, said_at, look_at;
    struct waiter waiter;
    void (*counted)(void *context);
    void *counted_context;
    char *refused;
    char *offered; /* cache for features_check() */
    struct repairs repairs;
    int64_t plans;
};

static void arm(struct director *director);

/* --- applying plans to the kernel --- */

static void send_change(void *context, enum table_change change, const struct table_service *service,
                        const struct table_server *server)
{
    struct director *director = context;

    netlink_change(director->kernel, change, service, server);
}

/* Changes the kernel's service to match wanted, and empties wanted. */
static void make(struct director *director, struct table_service *wanted)
{
    table_difference(table_find(&director->table, &wanted->key), wanted, send_change, director);
    table_become(&director->table, wanted);
}

/* For checks that go through the service. */
static void make_via_services(struct director *director, const struct service *service)
{
    struct table_service wanted;

    for (size_t i = 0; i < service->count; i++) {
        if (!service->servers[i].check->via)
            continue;
        via_service_plan(service, &service->servers[i], &wanted);
        make(director, &wanted);
    }
}

static void tell(struct director *director, struct served *served)
{
    notifications_tell(director->news, served->name, served->at, served->pool,
                       table_find(&director->table, &served->key), host_is_ready(director->host));
}

static void on_ready(void *context)
{
    struct director *director = context;

    for (size_t i = 0; i < director->count && director->known; i++)
        tell(director, &director->served[i]);
}

static void plan(struct director *director, struct served *served)
{
    const struct table_service *is = table_find(&director->table, &served->key);
    struct table_service wanted;
    int64_t now = hf_monotonic_ms();

    if (!director->known)
        return;
    director->plans++;
    served->pool->epoch = hf_realtime_ms() - now;
    pool_plan(served->pool, is, now, &wanted);
    make(director, &wanted);
    make_via_services(director, served->pool->service);
    tell(director, served);
    served->look_at = pool_deadline(served->pool, now);
    if (served->look_at < director->look_at)
        director->look_at = served->look_at;
}

static int by_served_key(const void *key, const void *served)
{
    return service_key_compare(key, &((const struct served *)served)->key);
}

static struct served *find_among(struct served *served, size_t count, const struct service_key *key)
{
    return count == 0 ? NULL : bsearch(key, served, count, sizeof(*served), by_served_key);
}

static struct served *find_served(const struct director *director, const struct service_key *key)
{
    return find_among(director->served, director->count, key);
}

static void settle(struct director *director)
{
    struct waiter waiter = director->waiter;

    if (waiter.ready == NULL || !director->known || !netlink_idle(director->kernel))
        return;
    director->waiter = (struct waiter){0};
    waiter.ready(waiter.context, director->refused);
    free(HF_STEAL(director->refused));
}

/* --- the kernel's answers --- */

static void on_changed(void *context, enum table_change change, const struct table_service *service,
                       const struct table_server *server, int error)
{
    struct director *director = context;
    char address[ENDPOINT_TEXT] = "";
    const char *what;

    if (error != 0 && !(change == TABLE_REMOVE_SERVICE || change == TABLE_REMOVE_SERVER)) {
        HF_CLEANUP(hf_freep) char *name = service_name(&service->key);

        if (server != NULL)
            endpoint_text(&server->at, address);
        what = strerror(error);
        free(director->refused);
        director->refused = hf_asprintf("%s%s%s, scheduler %s: %s", name, server == NULL ? "" : " server ",
                                        address, service->scheduler, what);
        hf_warn("the kernel rejected %s", director->refused);
        /* The next comparison shows whether the table was changed externally or the kernel lacks support. */
        struct table_service *is = table_find(&director->table, &service->key);

        if (is != NULL && error != ESRCH && error != ENOENT && error != EEXIST)
            is->doubted = true;
        director->compare_at = hf_monotonic_ms() + 1000;
    }
    settle(director);
    arm(director);
}

/* Records external changes to the table.  The next plans undo them. */
static void find_repairs(struct director *director, const struct table *found)
{
    size_t before = director->repairs.count;
    const struct repair *repair;

    for (size_t i = 0; i < director->count && director->known; i++) {
        const struct served *served = &director->served[i];
        const struct table_service *left = table_find(&director->table, &served->key);

        if (left != NULL && !left->doubted)
            repairs_find(&director->repairs, served->at, left, table_find(found, &served->key),
                         hf_realtime_ms() / 1000);
    }
    for (size_t i = before; i < director->repairs.count; i++)
        if ((repair = repairs_get(&director->repairs, i)) != NULL)
            hf_warn("another program changed the kernel's table: %s; repairing it", repair->what);
}

static void on_read(void *context, struct table *table)
{
    struct director *director = context;

    find_repairs(director, table);
    host_compare(director->host);
    table_clear(&director->table);
    director->table = *table;
    for (size_t i = 0; i < table->count; i++)
        director->table.services[i].read = hf_monotonic_ms();
    director->known = true;
    for (size_t i = 0; i < director->count; i++)
        plan(director, &director->served[i]);
    settle(director);
    if (director->counted != NULL)
        HF_STEAL(director->counted)(director->counted_context);
    arm(director);
}

static void on_lost(void *context, const char *why)
{
    struct director *director = context;

    hf_warn("lost replies from the kernel (%s); reading its table again", why);
    director->known = false;
    director->compare_at = hf_monotonic_ms();
    arm(director);
}

static const struct request_queue_hooks hooks = {on_changed, on_read, on_lost};

/* --- checks --- */

static void on_result(void *context, struct check_job *job, enum probe_outcome outcome, const char *reason,
                      int weight)
{
    struct director *director = context;
    int64_t now = hf_monotonic_ms();
    size_t count;
    void *const *users;

    if (outcome == PROBE_IMPOSSIBLE) {
        schedule_postpone(director->checks, job, reason, now);
        if (now - director->said_at >= SAY_AGAIN_MS)
            hf_log(LOG_ERR, "this machine cannot check its servers: %s; their states are unchanged", reason);
        director->said_at = now - director->said_at >= SAY_AGAIN_MS ? now : director->said_at;
        return;
    }
    job->silent = outcome == PROBE_SILENT;
    if (schedule_result(director->checks, job, reason, weight, now)) {
        users = check_users(job, &count);
        for (size_t i = 0; i < count; i++)
            plan(director, find_served(director, &((struct pool *)users[i])->service->key));
    }
}

static void on_drop(void *context, struct check_job *job)
{
    probe_cancel(context, job);
}

static void begin_checks(struct director *director, int64_t now)
{
    struct check_job *job;

    for (int i = 0; i < BEGIN_AT_ONCE && (job = schedule_next(director->checks, now)) != NULL; i++) {
        if (job->probe != NULL)
            probe_expire(director->prober, job);
        else
            probe_begin(director->prober, job);
    }
}

/* Reads the kernel's table if the periodic comparison is due or a pool needs new connection counts. */
static void compare(struct director *director, int64_t now)
{
    bool due = director->compare_at <= now;

    for (size_t i = 0; i < director->count; i++) {
        if (director->served[i].look_at > now)
            continue;
        director->served[i].look_at = INT64_MAX; /* set again after the table has been read */
        due = true;
    }
    if (!due)
        return;
    if (director->repeat_at <= now) {
        director->repeat_at = now + COMPARE_MS;
        notifications_repeat(director->news);
    }
    director->compare_at = now + COMPARE_MS;
    netlink_read(director->kernel);
}

static int64_t next_look(const struct director *director)
{
    int64_t next = director->compare_at;

    for (size_t i = 0; i < director->count; i++)
        if (director->served[i].look_at < next)
            next = director->served[i].look_at;
    return next;
}

static void set_timer(struct director *director)
{
    int64_t due = schedule_deadline(director->checks);

    prober_wake(director->prober, due < director->look_at ? due : director->look_at);
}

/* While checks are due in quick succession, this function waits for them itself and seldom returns to the
 * main loop.  That halves the cost of a check.  It returns at once if kernel requests are pending, because
 * their answers arrive through the main loop. */
static int32_t on_turn(int32_t fd, int32_t events, void *context)
{
    struct director *director = context;
    int64_t now = hf_monotonic_ms(), end = now + (netlink_idle(director->kernel) ? TURN_MS : 0), due = now;

    do {
        prober_turn(director->prober, due > now ? (int)(due - now) : 0);
        now = hf_monotonic_ms();
        begin_checks(director, now);
        due = schedule_deadline(director->checks);
    } while (now < end && due - now <= CLOSE_MS);
    if (director->look_at <= now) {
        compare(director, now);
        director->look_at = next_look(director);
    }
    set_timer(director);
    return 0;
}

static void arm(struct director *director)
{
    director->look_at = next_look(director);
    set_timer(director);
}

/* --- statements --- */

struct statement {
    char *name, *text;
    struct service *service;
    bool unchanged; /* service is borrowed from its pool */
};

struct statements {
    struct statement *at;
    size_t count;
};

static void statements_free(struct statements *statements)
{
    for (size_t i = 0; i < statements->count; i++) {
        free(statements->at[i].name);
        free(statements->at[i].text);
        if (!statements->at[i].unchanged)
            service_free(statements->at[i].service);
    }
    free(statements->at);
}

static int by_key(const void *a, const void *b)
{
    return service_key_compare(&((const struct statement *)a)->service->key,
                               &((const struct statement *)b)->service->key);
}

/* running maps the text of each current statement to its service. */
static struct hf_error *read_one(const char *path, qb_map_t *running, struct statement *statement)
{
    const char *name = strrchr(path, '/') + 1;
    HF_CLEANUP(hf_freep) char *text = NULL;
    struct hf_error *error = hf_ini_read(path, STATEMENT_MOST, &text);

    statement->name = hf_strndup(name, strlen(name) - strlen(".service"));
    if (error == NULL) {
        statement->text = hf_strdup(text); /* the copy is smaller than the read buffer */
        statement->service = qb_map_get(running, text);
        statement->unchanged = statement->service != NULL;
    }
    if (error == NULL && !statement->unchanged)
        error = service_parse(text, &statement->service);
    return hf_error_wrap(error, "%s", statement->name);
}

static struct hf_error *read_all(const struct director *director, struct statements *statements)
{
    HF_CLEANUP(hf_freep) char *pattern = hf_asprintf("%s/*.service", director->folder);
    struct hf_error *error = NULL;
    glob_t found;
    qb_map_t *running;

    if (glob(pattern, 0, NULL, &found) != 0)
        return NULL; /* no statements */
    running = qb_hashtable_create(director->count + 1);
    for (size_t i = 0; i < director->count; i++)
        qb_map_put(running, director->served[i].text, director->served[i].pool->service);
    statements->at = hf_calloc(found.gl_pathc, sizeof(*statements->at));
    while (error == NULL && statements->count < found.gl_pathc) {
        error = read_one(found.gl_pathv[statements->count], running, &statements->at[statements->count]);
        statements->count++;
    }
    qb_map_destroy(running);
    globfree(&found);
    if (error != NULL)
        return error;
    qsort(statements->at, statements->count, sizeof(*statements->at), by_key);
    for (size_t i = 1; i < statements->count; i++)
        if (by_key(&statements->at[i - 1], &statements->at[i]) == 0)
            return hf_error_new(HF_REFUSED, "%s and %s describe the same service", statements->at[i - 1].name,
                                statements->at[i].name);
    return NULL;
}

/* Records our services in a file, so that a restarted daemon knows which ones it may remove. */
static void remember(struct director *director)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/services", director->folder);
    HF_CLEANUP(hf_freep) char *new = hf_asprintf("%s.new", path);
    FILE *file = fopen(new, "we");

    for (size_t i = 0; file != NULL && i < director->count; i++) {
        const struct service *service = director->served[i].pool->service;

        fwrite(&service->key, sizeof(service->key), 1, file);
        for (size_t k = 0; k < service->count; k++) {
            struct service_key via = {.at.family = service->key.at.family,
                                      .mark = via_service_of(service, &service->servers[k]).mark};

            if (via.mark != 0)
                fwrite(&via, sizeof(via), 1, file);
        }
    }
    if (file == NULL || fclose(file) != 0 || rename(new, path) != 0)
        hf_warn("cannot write %s: %s", path, strerror(errno));
}

static bool is_ours(const struct director *director, const struct service_key *key)
{
    bool found = find_served(director, key) != NULL;

    for (size_t i = 0; i < director->count && !found; i++)
        found = via_service_is_of(director->served[i].pool->service, key);
    return found;
}

/* Removes the recorded services that no statement defines any more. */
static void remove_old(struct director *director)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/services", director->folder);
    FILE *file = fopen(path, "re");
    struct table_service old = {0};

    while (file != NULL && fread(&old.key, sizeof(old.key), 1, file) == 1) {
        if (is_ours(director, &old.key))
            continue;

        const struct table_service *is = table_find(&director->table, &old.key);

        table_difference(is == NULL ? &old : is, NULL, send_change, director);
        table_remove(&director->table, &old.key);
    }
    if (file != NULL)
        fclose(file);
}

static void serve(struct director *director, struct statements *statements)
{
    struct served *old = director->served;
    size_t old_count = director->count;
    int64_t now = hf_monotonic_ms();

    director->served = hf_calloc(statements->count, sizeof(*director->served));
    director->count = statements->count;
    for (size_t i = 0; i < statements->count; i++) {
        struct statement *statement = &statements->at[i];
        struct served *served = &director->served[i];
        struct service *service = HF_STEAL(statement->service);
        struct served *before = find_among(old, old_count, &service->key);

        *served = (struct served){.key = service->key,
                                  .name = HF_STEAL(statement->name),
                                  .text = HF_STEAL(statement->text),
                                  .look_at = INT64_MAX};
        if (before != NULL)
            served->pool = HF_STEAL(before->pool);
        /* A group's text is rebuilt, because the order of its addresses may have changed. */
        served->at =
            before != NULL && service->ranges.count < 2 ? HF_STEAL(before->at) : service_text(service);
        if (statement->unchanged)
            continue;
        if (served->pool != NULL)
            notifications_change(director->news, served->pool->service, service);
        if (served->pool == NULL)
            served->pool = pool_new(director->checks, service, now);
        else
            pool_change(served->pool, director->checks, service, now);
    }
    for (size_t i = 0; i < old_count; i++) {
        if (old[i].pool != NULL)
            notifications_end(director->news, old[i].name, old[i].pool);
        pool_free(old[i].pool, director->checks);
        free(old[i].name);
        free(old[i].text);
        free(old[i].at);
    }
    free(old);
}

static struct hf_error *prepare_host(struct director *director, const struct statements *statements)
{
    HF_CLEANUP(hf_freep)
    const struct service **services = hf_calloc(statements->count + 1, sizeof(*services));

    for (size_t i = 0; i < statements->count; i++)
        services[i] = statements->at[i].service;
    return host_serve(director->host, services, statements->count);
}

struct hf_error *director_load(struct director *director)
{
    struct statements statements = {0};
    struct hf_error *error = read_all(director, &statements);

    for (size_t i = 0; i < statements.count && error == NULL; i++)
        error = hf_error_wrap(features_check(statements.at[i].service, &director->offered), "%s",
                              statements.at[i].name);
    if (error == NULL)
        error = prepare_host(director, &statements);
    if (error == NULL) {
        serve(director, &statements);
        remove_old(director);
        remember(director);
        for (size_t i = 0; i < statements.count; i++)
            if (!statements.at[i].unchanged)
                plan(director, &director->served[i]);
        netlink_read(director->kernel); /* all services are planned again with the result */
        arm(director);
    }
    statements_free(&statements);
    return error;
}

void director_settle(struct director *director, void (*ready)(void *context, const char *refused),
                     void *context)
{
    director->waiter = (struct waiter){ready, context};
    settle(director);
}

void director_count(struct director *director, void (*ready)(void *context), void *context)
{
    director->counted = ready;
    director->counted_context = context;
    netlink_read(director->kernel);
}

/* --- status --- */

static void put_repairs(struct hf_buf *out, const struct repairs *repairs)
{
    for (size_t i = 0; i < repairs->count; i++) {
        const struct repair *repair = repairs_get(repairs, i);

        if (repair == NULL)
            continue;
        hf_buf_printf(out, "<repair at='%lld' what='", (long long)repair->at);
        hf_buf_xml(out, repair->what);
        hf_buf_puts(out, "'/>");
    }
}

static void put_server(struct hf_buf *out, const struct pool *pool, const struct member *member,
                       const struct table_service *is, int64_t now)
{
    static const struct table_server none;
    const struct table_server *entry = is == NULL ? NULL : table_find_server(is, &member->server->at);
    char address[ENDPOINT_TEXT];

    uint32_t share = pool_share(pool, member, now);

    entry = entry == NULL ? &none : entry;
    endpoint_text(&member->server->at, address);
    hf_buf_printf(
        out, "<server at='%s' state='%s' for-ms='%lld' weight='%u' share='%u' connections='%u' active='%u' ",
        address, server_state_name(member->state), (long long)(now - member->since),
        entry->weight * 100 / share / pool->scale, share, entry->connections, entry->load.active);
    hf_buf_printf(out, "new-per-s='%u' bytes-in-per-s='%u' bytes-out-per-s='%u' ", entry->load.new_ones,
                  entry->load.bytes_in, entry->load.bytes_out);
    if (member->job->answered != 0)
        hf_buf_printf(out, "checked-ms-ago='%lld' took-ms='%u' ", (long long)(now - member->job->answered),
                      member->job->took_ms);
    hf_buf_printf(out, "silent='%d' reason='", member->job->silent);
    hf_buf_xml(out, member_reason(member));
    hf_buf_puts(out, "'/>");
}

int64_t director_plans(const struct director *director)
{
    return director->plans;
}

bool director_is_idle(const struct director *director)
{
    return director->count == 0;
}

bool director_is_telling(const struct director *director)
{
    return notifications_are_under_way(director->news);
}

char *director_status(struct director *director, const char *resource)
{
    static const char *const forwards[] = {"nat", "?", "tun", "dr"};
    struct hf_buf out = {0};
    int64_t now = hf_monotonic_ms();

    for (size_t i = 0; i < director->count; i++) {
        const struct served *served = &director->served[i];
        const struct pool *pool = served->pool;
        const struct table_service *is = table_find(&director->table, &served->key);

        if (resource != NULL && strcmp(served->name, resource) != 0)
            continue;
        hf_buf_puts(&out, "<service resource='");
        hf_buf_xml(&out, served->name);
        hf_buf_printf(&out, "' at='%s' scheduler='%s' forward='%s' mode='%s' mode-text='%s' for-ms='%lld'>",
                      served->at, pool->service->scheduler, forwards[pool->service->forward],
                      pool_mode_name(pool->mode), pool_mode_text(pool->mode),
                      (long long)(now - pool->mode_since));
        for (size_t k = 0; k < pool->service->count; k++)
            put_server(&out, pool, &pool->members[k], is, now);
        hf_buf_puts(&out, "</service>");
    }
    host_status(director->host, &out);
    put_repairs(&out, &director->repairs);
    return hf_buf_take(&out);
}

/* --- creation and cleanup --- */

struct hf_error *director_new(qb_loop_t *loop, const char *folder, struct director **result)
{
    struct director *director = hf_calloc(1, sizeof(*director));
    const struct host_spec host = {folder, &director->table, &director->repairs, on_ready, director};
    struct hf_error *error;

    director->loop = loop;
    director->folder = hf_strdup(folder);
    director->news = notifications_new(loop);
    director->prober = prober_new(on_result, director);
    qb_loop_poll_add(loop, QB_LOOP_MED, prober_fd(director->prober), POLLIN, director, on_turn);
    director->checks = schedule_new(on_drop, director->prober);
    director->said_at = -SAY_AGAIN_MS;
    error = netlink_open(loop, &hooks, director, &director->kernel);
    if (error == NULL)
        error = host_new(loop, &host, &director->host);
    if (error != NULL)
        director_free(HF_STEAL(director));
    *result = director;
    return error;
}

void director_free(struct director *director)
{
    if (director == NULL)
        return;
    qb_loop_poll_del(director->loop, prober_fd(director->prober));
    for (size_t i = 0; i < director->count; i++) {
        pool_free(director->served[i].pool, director->checks);
        free(director->served[i].name);
        free(director->served[i].text);
        free(director->served[i].at);
    }
    free(director->served);
    schedule_free(director->checks);
    prober_free(director->prober);
    host_free(director->host);
    netlink_close(director->kernel);
    notifications_free(director->news);
    table_clear(&director->table);
    free(director->refused);
    free(director->offered);
    repairs_free(&director->repairs);
    free(director->folder);
    free(director);
}
