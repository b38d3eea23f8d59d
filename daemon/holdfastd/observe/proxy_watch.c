/* proxy_watch.c - see proxy_watch.h. */
#include "daemon/holdfastd/observe/proxy_watch.h"

#include <glob.h>
#include <libxml/hash.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/holdfastd/observe/proxy_process.h"
#include "daemon/holdfastd/observe/proxy_sockets.h"
#include "daemon/holdfastd/timer.h"
#include "lib/clock.h"
#include "lib/worker.h"
#include "proto/files.h"
#include "proto/haproxy/client.h"
#include "proto/haproxy/health.h"

/* The agent's name and the resource's id follow; see agents/agent.sh. */
#define STATE_DIRECTORY "/run/resource-agents/holdfast-"

enum {
    INTERVAL_MS = 500,
    LISTENERS_MS = 1400, /* every third round */
    ANSWER_MS = 1000,
    INCONCLUSIVE_MS = 3500,
    BYTES_PER_SECOND = 1024 * 1024, /* about 3,000 servers; a larger HAProxy is asked less often */
};

/* The looks own their resource names. */
struct looks {
    struct node_proxy *at;
    size_t count, capacity;
};

/* What is remembered about an HAProxy, also across its restarts. */
struct memo {
    int64_t loaded_at; /* identifies the configuration in use, or 0 */
    int group;         /* of the processes at the last look */
    struct haproxy_clients clients;
    struct haproxy_health health;
    struct proxy_rivals rivals;
    bool was_stuck; /* at the last look */
    bool has_news;  /* since the last report */
};

/* The thread's results of one round. */
struct round {
    struct hf_job head;
    bool asks; /* HAProxy is asked for its servers; otherwise only the processes are examined */
    bool seeks_listeners;
    struct looks looks;
    xmlHashTable *memos; /* the watch's, which only the thread uses during a round */
    struct backend_facts facts;
    size_t bytes;
    bool is_incomplete;
};

struct proxy_watch {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct timer *timer;
    struct hf_worker *worker; /* NULL until the first round */
    bool is_needed, is_busy;
    bool repeats; /* the next looks are reported even if they have not changed */
    struct looks reported;
    xmlHashTable *memos; /* by resource */
    struct backend_facts facts;
    int64_t ask_at, seek_at, conclusive_at; /* ms */
};

static void looks_clear(struct looks *looks)
{
    for (size_t i = 0; i < looks->count; i++)
        free((char *)looks->at[i].resource);
    free(looks->at);
    *looks = (struct looks){0};
}

static const struct node_proxy *looks_find(const struct looks *looks, const char *resource)
{
    for (size_t i = 0; i < looks->count; i++)
        if (strcmp(looks->at[i].resource, resource) == 0)
            return &looks->at[i];
    return NULL;
}

/* --- in the thread --- */

static void round_ask_haproxy(struct round *round, struct memo *memo, struct node_proxy *look)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf stat = {0};

    if (!haproxy_ask(look->resource, ANSWER_MS, &stat)) {
        round->is_incomplete = true;
        look->state = proxy_process_state(look->group, true);
        return;
    }
    look->state = PROXY_ANSWERS;
    memo->has_news |= haproxy_health_update(&memo->health, &memo->clients, stat.data, hf_boottime_ms());
    backend_facts_add_haproxy(&round->facts, look->resource, &memo->clients, &memo->health, stat.data);
    round->bytes += stat.length;
}

static void memo_read_configuration(struct memo *memo, const char *resource)
{
    HF_CLEANUP(hf_freep) char *path = haproxy_loaded_path(resource);
    struct stat status;
    int64_t loaded_at = 0;

    if (stat(path, &status) == 0)
        loaded_at = (int64_t)status.st_mtim.tv_sec * 1000000000 + status.st_mtim.tv_nsec;
    if (loaded_at == 0 || loaded_at == memo->loaded_at)
        return;
    haproxy_clients_clear(&memo->clients);
    memo->loaded_at = haproxy_clients_read(&memo->clients, path) ? loaded_at : 0;
    memo->has_news = true;
}

static void memo_seek_listeners(struct memo *memo, struct node_proxy *look)
{
    uint32_t digest = memo->rivals.digest;

    look->has_listened = proxy_sockets_look(look->group, &memo->rivals);
    memo->has_news |= memo->rivals.digest != digest;
}

static void round_look_at_haproxy(struct round *round, struct node_proxy *look)
{
    struct memo *memo = xmlHashLookup(round->memos, BAD_CAST look->resource);

    if (memo == NULL) {
        memo = hf_calloc(1, sizeof(*memo));
        xmlHashAddEntry(round->memos, BAD_CAST look->resource, memo);
    }
    if (memo->group != look->group)
        memo->health.started_at = hf_boottime_ms();
    memo->group = look->group;
    memo_read_configuration(memo, look->resource);
    look->clients = &memo->clients;
    look->health = &memo->health;
    look->is_pushing = access(FILES_PHASE, F_OK) == 0;
    if (round->asks)
        round_ask_haproxy(round, memo, look);
    else if (proxy_process_state(look->group, false) == PROXY_GONE)
        look->state = PROXY_GONE;
    if (round->seeks_listeners || memo->was_stuck)
        memo_seek_listeners(memo, look);
    look->rivals = hf_buf_text(&memo->rivals.listeners);
    if (look->state == PROXY_ANSWERS && memo->rivals.old_worker != 0 &&
        proxy_process_is_stuck(memo->rivals.old_worker))
        look->state = PROXY_STUCK;
    memo->was_stuck = look->state == PROXY_STUCK;
}

static void round_look(struct round *round, const char *pid_file)
{
    const char *agent = pid_file + strlen(STATE_DIRECTORY), *id = strchr(agent, '-') + 1;
    bool is_haproxy = strncmp(agent, "haproxy-", strlen("haproxy-")) == 0;
    struct node_proxy look = {.group = proxy_process_group(pid_file)};

    if (look.group == 0)
        return;
    look.resource = hf_strndup(id, strcspn(id, "/"));
    if (is_haproxy)
        round_look_at_haproxy(round, &look);
    else
        look.state = proxy_process_state(look.group, false);
    look.has_ready_workers =
        !is_haproxy && round->seeks_listeners && proxy_process_has_ready_workers(look.group);
    look.is_master_stopped = round->seeks_listeners && proxy_process_is_stopped(look.group);
    if (!is_haproxy && round->seeks_listeners)
        look.has_listened = proxy_sockets_look(look.group, NULL);
    hf_grow(&round->looks.at, &round->looks.capacity, round->looks.count + 1, sizeof(look));
    round->looks.at[round->looks.count++] = look;
}

static void round_run(void *context, struct hf_job *head)
{
    glob_t found = {0};

    glob(STATE_DIRECTORY "{haproxy,nginx}-*/pid", GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++)
        round_look((struct round *)head, found.gl_pathv[i]);
    globfree(&found);
}

/* --- on the loop --- */

/* A proxy that has never listened on a TCP port may serve UDP or Unix sockets. */
static void proxy_watch_find_closed(struct proxy_watch *watch, const struct round *round,
                                    struct node_proxy *look, const struct node_proxy *last)
{
    bool is_new = last == NULL || last->group != look->group;

    if (is_new)
        watch->seek_at = 0;
    if (is_new || look->has_listened || !last->has_listened)
        return;
    look->has_listened = true;
    if (round->seeks_listeners && look->state != PROXY_GONE) {
        look->state = PROXY_CLOSED;
        watch->seek_at = 0;
    }
}

static void proxy_watch_report(struct proxy_watch *watch, const struct round *round, struct node_proxy *look)
{
    const struct node_proxy *last = looks_find(&watch->reported, look->resource);
    struct memo *memo = xmlHashLookup(watch->memos, BAD_CAST look->resource);

    proxy_watch_find_closed(watch, round, look, last);
    if (!round->seeks_listeners && last != NULL) {
        look->has_ready_workers = last->has_ready_workers;
        look->is_master_stopped = last->is_master_stopped && last->group == look->group;
    }
    if (look->state == PROXY_UNSEEN && last != NULL && last->group == look->group) /* it was not asked */
        look->state = last->state == PROXY_CLOSED ? PROXY_RUNS : last->state;
    if (last == NULL || watch->repeats || (memo != NULL && memo->has_news) ||
        last->is_pushing != look->is_pushing || last->state != look->state || last->group != look->group ||
        last->has_ready_workers != look->has_ready_workers ||
        last->is_master_stopped != look->is_master_stopped)
        watch->step(watch->context, &(struct node_event){.type = NODE_PROXY, .proxy = look});
    if (memo != NULL)
        memo->has_news = false;
}

/* What a stopped proxy has said about its servers must not count for the next instance. */
static void proxy_watch_report_stops(struct proxy_watch *watch, const struct round *round)
{
    for (size_t i = 0; i < watch->reported.count; i++) {
        const struct node_proxy *last = &watch->reported.at[i];
        struct node_proxy look = {.resource = last->resource, .state = PROXY_UNSEEN};

        if ((last->state == PROXY_ANSWERS || last->state == PROXY_RUNS) &&
            looks_find(&round->looks, last->resource) == NULL)
            watch->step(watch->context, &(struct node_event){.type = NODE_PROXY, .proxy = &look});
    }
}

/* After a reload, HAProxy calls every server up until its first check.  That must not look like a recovery.
 */
static void proxy_watch_take_facts(struct proxy_watch *watch, struct round *round, int64_t now)
{
    watch->ask_at = now + (int64_t)(round->bytes / BYTES_PER_SECOND) * 1000;
    if (!round->is_incomplete && !round->facts.checking)
        watch->conclusive_at = now;
    else if (now < watch->conclusive_at + INCONCLUSIVE_MS)
        return;
    backend_facts_clear(&watch->facts);
    watch->facts = round->facts;
    round->facts = (struct backend_facts){0};
}

static void round_done(void *context, struct hf_job *head)
{
    struct proxy_watch *watch = context;
    struct round *round = (struct round *)head;
    int64_t now = hf_boottime_ms();

    watch->is_busy = false;
    if (watch->is_needed || round->looks.count > 0)
        timer_set(watch->timer, now + INTERVAL_MS);
    if (round->asks || round->looks.count == 0)
        proxy_watch_take_facts(watch, round, now);
    for (size_t i = 0; i < round->looks.count; i++)
        proxy_watch_report(watch, round, &round->looks.at[i]);
    proxy_watch_report_stops(watch, round);
    watch->repeats = false;
    looks_clear(&watch->reported);
    watch->reported = round->looks;
    round->looks = (struct looks){0};
}

static void round_free(struct hf_job *head)
{
    struct round *round = (struct round *)head;

    looks_clear(&round->looks);
    backend_facts_clear(&round->facts);
    free(round);
}

static void proxy_watch_on_timer(void *data)
{
    static const struct hf_worker_hooks hooks = {.run = round_run, .done = round_done, .free = round_free};
    struct proxy_watch *watch = data;
    struct round *round = hf_calloc(1, sizeof(*round));
    int64_t now = hf_boottime_ms();

    if (watch->worker == NULL)
        watch->worker = hf_worker_start(watch->loop, QB_LOOP_MED, &hooks, watch);
    round->memos = watch->memos;
    round->asks = now >= watch->ask_at;
    round->seeks_listeners = now >= watch->seek_at;
    if (round->seeks_listeners)
        watch->seek_at = now + LISTENERS_MS;
    watch->is_busy = true;
    hf_worker_add(watch->worker, &round->head);
}

void proxy_watch_configure(struct proxy_watch *watch, bool is_needed)
{
    watch->is_needed = is_needed;
    watch->repeats = true;
    if (is_needed && !watch->is_busy)
        timer_set(watch->timer, hf_boottime_ms());
}

const struct backend_facts *proxy_watch_facts(const struct proxy_watch *watch)
{
    return &watch->facts;
}

struct proxy_watch *proxy_watch_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                    void *context)
{
    struct proxy_watch *watch = hf_calloc(1, sizeof(*watch));

    *watch = (struct proxy_watch){.loop = loop, .step = step, .context = context, .memos = xmlHashCreate(0)};
    watch->timer = timer_new(loop, QB_LOOP_MED, proxy_watch_on_timer, watch);
    return watch;
}

static void memo_free(void *data, const xmlChar *resource)
{
    struct memo *memo = data;

    haproxy_clients_clear(&memo->clients);
    haproxy_health_clear(&memo->health);
    hf_buf_free(&memo->rivals.listeners);
    free(memo);
}

void proxy_watch_free(struct proxy_watch *watch)
{
    timer_free(watch->timer);
    hf_worker_stop(watch->worker, false);
    looks_clear(&watch->reported);
    xmlHashFree(watch->memos, memo_free);
    backend_facts_clear(&watch->facts);
    free(watch);
}
