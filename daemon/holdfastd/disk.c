/* disk.c - see disk.h. */
#include "daemon/holdfastd/disk.h"

#include <inttypes.h>

#include "daemon/holdfastd/discarded_store.h"
#include "lib/buf.h"
#include "lib/log.h"
#include "lib/worker.h"
#include "lib/xml.h"

enum job_kind { JOB_APPEND, JOB_SNAPSHOT, JOB_QUERY, JOB_PROBE, JOB_GIVE_UP };

/* A disk may break while nothing is changed; who asks for the state of the cluster is to hear of it. */
enum { PROBE_MS = 30000, PROBE_AGAIN_MS = 1000 /* after a failure */ };

struct job {
    struct hf_job head;
    enum job_kind kind;
    uint64_t ticket; /* of the last record in an append */
    uint64_t first;  /* of its first */
    uint64_t client, number;
    uint64_t given_up; /* QUERY: this one; GIVE_UP: it was looked at, or 0 */
    struct hf_buf bytes;
    bool low;
    struct hf_error *error;
};

struct disk {
    struct hf_worker *worker;
    struct cib_store *store; /* the thread's alone */
    const char *directory;
    struct disk_handlers on;
    qb_loop_t *loop;
    qb_loop_timer_handle timer;
    bool store_ill, probe_ill; /* what the last write, and the last probe, met */
    bool told;
};

/* --- in the thread --- */

static void list_revisions(struct disk *disk, struct job *job)
{
    struct cib_revision *revisions = NULL;
    size_t count = 0;
    char version[CIB_VERSION_TEXT];

    job->error = cib_store_revisions(disk->store, &revisions, &count);
    for (size_t i = 0; i < count && job->error == NULL; i++) {
        hf_buf_printf(&job->bytes,
                      "<revision number=\"%" PRIu64 "\" time=\"%" PRId64
                      "\" version=\"%s\" size=\"%zu\" origin=\"",
                      revisions[i].number, revisions[i].time, cib_version_text(revisions[i].version, version),
                      revisions[i].size);
        hf_buf_xml(&job->bytes, revisions[i].origin == NULL ? "" : revisions[i].origin);
        hf_buf_puts(&job->bytes, "\" user=\"");
        hf_buf_xml(&job->bytes, revisions[i].user == NULL ? "" : revisions[i].user);
        hf_buf_puts(&job->bytes, "\"/>");
    }
    cib_revisions_free(revisions, count);
    if (job->error == NULL)
        discarded_store_list(disk->directory, &job->bytes);
}

static void read_revision(struct disk *disk, struct job *job)
{
    struct cib_document *document = NULL;

    job->error = cib_store_revision(disk->store, job->number, &document);
    if (job->error == NULL) {
        HF_CLEANUP(hf_freep) char *text = hf_xml_text(cib_document_configuration(document), false);

        hf_buf_puts(&job->bytes, text);
    }
    cib_document_free(document);
}

/* Keeps the bytes, or notes that somebody looked; then bytes are what is to be said. */
static void give_up(struct disk *disk, struct job *job)
{
    HF_CLEANUP(hf_freep) char *text = NULL;

    if (job->bytes.length > 0)
        job->error = discarded_store_keep(disk->directory, job->bytes.data, job->bytes.length);
    if (job->given_up != 0)
        discarded_store_seen(disk->directory, job->given_up);
    hf_buf_reset(&job->bytes);
    text = discarded_store_trouble(disk->directory);
    if (text != NULL)
        hf_buf_puts(&job->bytes, text);
}

static void do_job(void *context, struct hf_job *head)
{
    struct disk *disk = context;
    struct job *job = (struct job *)head;

    switch (job->kind) {
    case JOB_APPEND:
        job->error = cib_store_append(disk->store, job->bytes.data, job->bytes.length, &job->low);
        break;
    case JOB_SNAPSHOT:
        job->error = cib_store_snapshot(disk->store, job->bytes.data, job->bytes.length, &job->low);
        break;
    case JOB_PROBE:
        job->error = cib_store_probe(disk->store);
        break;
    case JOB_QUERY:
        if (job->given_up != 0)
            job->error = discarded_store_read(disk->directory, job->given_up, &job->bytes);
        else if (job->number == 0)
            list_revisions(disk, job);
        else
            read_revision(disk, job);
        break;
    case JOB_GIVE_UP:
        give_up(disk, job);
        break;
    }
}

/* Appends that wait behind an append become part of it: one write, one flush. */
static bool join(struct hf_job *head, struct hf_job *next)
{
    struct job *job = (struct job *)head;
    const struct job *more = (struct job *)next;

    if (job->kind != JOB_APPEND || more->kind != JOB_APPEND)
        return false;
    hf_buf_add(&job->bytes, more->bytes.data, more->bytes.length);
    job->ticket = more->ticket;
    return true;
}

/* --- on the loop --- */

void disk_store(struct disk *disk, uint64_t ticket, bool snapshot, const void *bytes, size_t length)
{
    struct job *job = hf_calloc(1, sizeof(*job));

    job->kind = snapshot ? JOB_SNAPSHOT : JOB_APPEND;
    job->ticket = job->first = ticket;
    hf_buf_add(&job->bytes, bytes, length);
    hf_worker_add(disk->worker, &job->head);
}

void disk_query(struct disk *disk, uint64_t client, uint64_t number)
{
    struct job *job = hf_calloc(1, sizeof(*job));

    job->kind = JOB_QUERY;
    job->client = client;
    job->number = number;
    hf_worker_add(disk->worker, &job->head);
}

void disk_query_given_up(struct disk *disk, uint64_t client, uint64_t number)
{
    struct job *job = hf_calloc(1, sizeof(*job));

    job->kind = JOB_QUERY;
    job->client = client;
    job->given_up = number;
    hf_worker_add(disk->worker, &job->head);
}

void disk_give_up(struct disk *disk, const void *bytes, size_t length)
{
    struct job *job = hf_calloc(1, sizeof(*job));

    job->kind = JOB_GIVE_UP;
    hf_buf_add(&job->bytes, bytes, length);
    hf_worker_add(disk->worker, &job->head);
}

void disk_seen(struct disk *disk, uint64_t number)
{
    struct job *job = hf_calloc(1, sizeof(*job));

    job->kind = JOB_GIVE_UP;
    job->given_up = number;
    hf_worker_add(disk->worker, &job->head);
}

static void on_timer(void *data)
{
    struct disk *disk = data;
    struct job *job = hf_calloc(1, sizeof(*job));

    disk->timer = 0;
    job->kind = JOB_PROBE;
    hf_worker_add(disk->worker, &job->head);
}

/* The first words for it stay while it lasts: those of each try name another file. */
static void note_health(struct disk *disk, const struct job *job)
{
    if (job->kind == JOB_PROBE)
        disk->probe_ill = job->error != NULL;
    else
        disk->store_ill = job->error != NULL || job->low;

    bool ill = disk->store_ill || disk->probe_ill;

    if (ill == disk->told)
        return;
    disk->told = ill;
    if (!ill) {
        disk->on.trouble(disk->on.context, NULL);
        return;
    }

    HF_CLEANUP(hf_freep)
    char *text = hf_asprintf("its disk cannot be written: %s",
                             job->error != NULL ? hf_error_text(job->error) : "no space left on device");

    disk->on.trouble(disk->on.context, text);
}

static void tell_given_up(struct disk *disk, const struct job *job)
{
    if (job->error != NULL)
        hf_error_log("a configuration that only this node had is lost: %s",
                     hf_error_text(job->error));
    disk->on.given_up(disk->on.context, job->bytes.length > 0 ? hf_buf_text(&job->bytes) : NULL);
}

static void tell(void *context, struct hf_job *head)
{
    struct disk *disk = context;
    const struct job *job = (struct job *)head;

    if (job->kind == JOB_GIVE_UP) {
        tell_given_up(disk, job);
        return;
    }
    if (job->kind != JOB_QUERY)
        note_health(disk, job);
    if (job->kind == JOB_PROBE)
        qb_loop_timer_add(disk->loop, QB_LOOP_LOW, (disk->probe_ill ? PROBE_AGAIN_MS : PROBE_MS) * UINT64_C(1000000),
                          disk, on_timer, &disk->timer);
    else if (job->kind == JOB_QUERY)
        disk->on.answered(disk->on.context, job->client, job->given_up, hf_buf_text(&job->bytes), job->error);
    else if (job->error != NULL)
        disk->on.stored(disk->on.context, job->first, job->low, hf_error_text(job->error));
    else
        disk->on.stored(disk->on.context, job->ticket, job->low, NULL);
}

static void job_free(struct hf_job *head)
{
    struct job *job = (struct job *)head;

    hf_buf_free(&job->bytes);
    hf_error_free(job->error);
    free(job);
}

static const struct hf_worker_hooks hooks = {.run = do_job, .done = tell, .free = job_free, .join = join};

struct disk *disk_start(qb_loop_t *loop, struct cib_store *store, const char *directory,
                        const struct disk_handlers *handlers)
{
    struct disk *disk = hf_calloc(1, sizeof(*disk));

    disk->store = store;
    disk->directory = directory;
    disk->on = *handlers;
    disk->loop = loop;
    disk->worker = hf_worker_start(loop, QB_LOOP_HIGH, &hooks, disk);
    on_timer(disk);
    disk_give_up(disk, NULL, 0); /* there may be one since earlier */
    return disk;
}

void disk_stop(struct disk *disk)
{
    if (disk == NULL)
        return;
    if (disk->timer != 0)
        qb_loop_timer_del(disk->loop, disk->timer);
    hf_worker_stop(disk->worker, true);
    free(disk);
}
