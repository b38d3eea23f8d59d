/* host_keeper.c - see host_keeper.h. */
#include "daemon/holdfastd/host_keeper.h"

#include <string.h>

#include "daemon/holdfastd/timer.h"
#include "lib/clock.h"
#include "lib/durable.h"
#include "lib/file.h"
#include "lib/worker.h"
#include "proto/conf/known_hosts.h"
#include "proto/conf/server_paths.h"
#include "proto/lock/config.h"

enum { REFRESH_MS = 5 * 60 * 1000, RETRY_MS = 5000, LOOKUP_MS = 30000, FILE_MAX = 64 * 1024 };

struct host_keeper {
    qb_loop_t *loop;
    const char *guard_config;
    struct timer *timer;
    struct hf_worker *worker; /* NULL unless a lock server has a name */
    bool is_busy;
};

struct job {
    struct hf_job head;
    struct hf_buf names; /* one on each line */
    bool is_incomplete;
};

/* --- in the thread --- */

/* Returns whether the file has the text. */
static bool write_if_changed(const char *path, const char *text)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf old = {0};

    return (hf_read_file(path, FILE_MAX, &old) == 0 && strcmp(hf_buf_text(&old), text) == 0) ||
           hf_replace_file(path, text, strlen(text), 0644, (gid_t)-1) == 0;
}

/* The copy comes first, because a lookup may take long. */
static void job_run(void *context, struct hf_job *head)
{
    struct job *job = (struct job *)head;
    HF_CLEANUP(hf_freep) char *old = known_hosts_read();
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    write_if_changed(KNOWN_HOSTS_COPY, old);
    for (char *rest = job->names.data, *name; *(name = strsep(&rest, "\n")) != '\0';) {
        HF_CLEANUP(hf_freep) char *address = known_hosts_find(hf_buf_text(&text), name);

        if (address != NULL)
            continue;
        hf_error_free(host_look_up(name, LOOKUP_MS, &address));
        if (address == NULL)
            address = known_hosts_find(old, name);
        if (address != NULL)
            hf_buf_printf(&text, "%s %s\n", name, address);
        job->is_incomplete |= address == NULL;
    }
    job->is_incomplete |= !write_if_changed(KNOWN_HOSTS_COPY, hf_buf_text(&text));
    job->is_incomplete |= !write_if_changed(KNOWN_HOSTS, hf_buf_text(&text));
}

/* --- on the loop --- */

static void job_done(void *context, struct hf_job *head)
{
    struct host_keeper *keeper = context;

    keeper->is_busy = false;
    timer_set(keeper->timer,
              hf_boottime_ms() + (((struct job *)head)->is_incomplete ? RETRY_MS : REFRESH_MS));
}

static void job_free(struct hf_job *head)
{
    hf_buf_free(&((struct job *)head)->names);
    free(head);
}

static void add_names(struct hf_buf *names, const char *first, const char *others)
{
    HF_CLEANUP(hf_freep) char *list = guard_config_addresses(first, others);
    HF_CLEANUP(server_paths_free) struct server_paths paths = {0};
    char host[256], port[8];

    hf_error_free(server_paths_parse(list, &paths));
    for (unsigned i = 0; i < paths.count; i++)
        if (arbiter_address_parse(paths.addresses[i], host, port) && host[0] != '\0' && host_is_name(host))
            hf_buf_printf(names, "%s\n", host);
}

/* The guard reports errors in its file. */
static void host_keeper_on_timer(void *data)
{
    static const struct hf_worker_hooks hooks = {.run = job_run, .done = job_done, .free = job_free};
    struct host_keeper *keeper = data;
    struct job *job = hf_calloc(1, sizeof(*job));
    struct guard_config config;

    guard_config_init(&config);
    hf_error_free(guard_config_read(keeper->guard_config, &config));
    for (unsigned i = 0; i < config.server_count; i++)
        add_names(&job->names, config.servers[i].address, config.servers[i].others);
    if (config.arbiter != NULL)
        add_names(&job->names, config.arbiter, config.arbiter_others);
    guard_config_free(&config);
    if (job->names.length == 0) {
        job_done(keeper, &job->head);
        job_free(&job->head);
        return;
    }
    if (keeper->worker == NULL)
        keeper->worker = hf_worker_start(keeper->loop, QB_LOOP_LOW, &hooks, keeper);
    keeper->is_busy = true;
    hf_worker_add(keeper->worker, &job->head);
}

struct host_keeper *host_keeper_start(qb_loop_t *loop, const char *guard_config)
{
    struct host_keeper *keeper = hf_calloc(1, sizeof(*keeper));

    *keeper = (struct host_keeper){.loop = loop, .guard_config = guard_config};
    keeper->timer = timer_new(loop, QB_LOOP_LOW, host_keeper_on_timer, keeper);
    host_keeper_on_timer(keeper);
    return keeper;
}

/* A lookup must not keep the daemon from exiting, so a busy thread keeps its memory. */
void host_keeper_stop(struct host_keeper *keeper)
{
    if (keeper == NULL)
        return;
    timer_free(keeper->timer);
    if (keeper->is_busy)
        return;
    hf_worker_stop(keeper->worker, false);
    free(keeper);
}
