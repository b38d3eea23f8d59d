/* delay_store.c - see delay_store.h. */
#include "daemon/holdfastd/delay_store.h"

#include <errno.h>
#include <string.h>

#include "lib/clock.h"
#include "lib/durable.h"
#include "lib/file.h"
#include "lib/log.h"
#include "lib/worker.h"
#include "proto/delays.h"

struct delay_store {
    qb_loop_t *loop;
    char *path;
    struct hf_worker *worker; /* started by the first report */
    struct delays unwritten;  /* belongs to the thread; kept while the file cannot be written */
    int last_error;
};

struct delay_job {
    struct hf_job job;
    struct delays delays;
    int error;
};

static void delay_store_merge(struct delays *to, const struct delays *from)
{
    for (size_t i = 0; i < from->count; i++)
        delays_add(to, from->item[i]);
}

/* The file is read each time, so that an administrator can delete it to start a new record. */
static int delay_store_write(const struct delay_store *store)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(delays_clear) struct delays record = {0};
    int number = hf_read_file(store->path, DELAYS_FILE_MAX, &text);

    if (number != 0 && number != ENOENT && number != EFBIG)
        return number;
    delays_parse(&record, hf_buf_text(&text));
    delay_store_merge(&record, &store->unwritten);
    delays_expire(&record, delays_day(hf_realtime_ms()));
    hf_buf_reset(&text);
    delays_write(&record, &text);
    return hf_replace_file(store->path, text.data, text.length, 0644, (gid_t)-1);
}

static void delay_store_run(void *context, struct hf_job *job)
{
    struct delay_store *store = context;
    struct delay_job *own = (struct delay_job *)job;

    delay_store_merge(&store->unwritten, &own->delays);
    own->error = delay_store_write(store);
    if (own->error == 0)
        delays_clear(&store->unwritten);
}

static void delay_store_done(void *context, struct hf_job *job)
{
    struct delay_store *store = context;
    int error = ((struct delay_job *)job)->error;

    if (error != 0 && error != store->last_error)
        hf_warn("cannot record pauses and round trips in %s: %s", store->path, strerror(error));
    store->last_error = error;
}

static bool delay_store_join(struct hf_job *job, struct hf_job *next)
{
    delay_store_merge(&((struct delay_job *)job)->delays, &((struct delay_job *)next)->delays);
    return true;
}

static void delay_store_free_job(struct hf_job *job)
{
    delays_clear(&((struct delay_job *)job)->delays);
    free(job);
}

void delay_store_add(struct delay_store *store, const struct guard_delays *delays)
{
    static const struct hf_worker_hooks hooks = {.run = delay_store_run,
                                                 .done = delay_store_done,
                                                 .free = delay_store_free_job,
                                                 .join = delay_store_join};
    uint32_t today = delays_day(hf_realtime_ms());
    struct delay_job *job;

    if (delays->count == 0)
        return;
    job = hf_calloc(1, sizeof(*job));
    for (const struct guard_delay *item = delays->items; item < delays->items + delays->count; item++)
        if (item->kind < DELAY_KINDS)
            delays_add(&job->delays, (struct delay_entry){today, item->kind, item->ms, item->times});
    if (store->worker == NULL)
        store->worker = hf_worker_start(store->loop, QB_LOOP_LOW, &hooks, store);
    hf_worker_add(store->worker, &job->job);
}

struct delay_store *delay_store_new(qb_loop_t *loop, const char *directory)
{
    struct delay_store *store = hf_calloc(1, sizeof(*store));

    *store = (struct delay_store){.loop = loop, .path = hf_asprintf("%s/" DELAYS_FILE, directory)};
    return store;
}

void delay_store_free(struct delay_store *store)
{
    if (store == NULL)
        return;
    hf_worker_stop(store->worker, true);
    delays_clear(&store->unwritten);
    free(store->path);
    free(store);
}
