/* start_store.c - see start_store.h. */
#include "daemon/holdfastd/start_store.h"

#include <errno.h>
#include <fcntl.h>
#include <libxml/hash.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/durable.h"
#include "lib/file.h"
#include "lib/log.h"
#include "lib/wire.h"
#include "lib/worker.h"

enum { KEPT_VERSION = 1, KEPT_LIMIT = 64 << 20, PATIENCE_MS = 2000 };

/* A resource's record. */
struct entry {
    struct node_kept head;
    uint64_t change; /* the change that last modified it */
};

struct held {
    struct held *next;
    struct operation call;
};

struct start_store {
    qb_loop_t *loop;
    char *path;
    start_store_send *send;
    void *context;
    struct entry **entries;
    xmlHashTable *by_resource;
    struct node_kept *list; /* their heads, for start_store_list() */
    size_t count, capacity;
    uint64_t change, writing, written; /* the latest change, the one being written, the last on disk */
    struct held *held, **held_end;     /* calls that wait, in their order */
    struct hf_worker *worker;
    qb_loop_timer_handle timer;
    bool timer_set, write_ordered, complained;
};

struct job {
    struct hf_job head;
    const char *path;
    struct hf_buf bytes;
    int error; /* errno; 0: it is on disk */
};

/* --- in the thread --- */

static void do_job(void *context, struct hf_job *head)
{
    struct job *job = (struct job *)head;

    job->error = hf_replace_file(job->path, job->bytes.data, job->bytes.length, 0600, -1);
}

static void job_free(struct hf_job *head)
{
    hf_buf_free(&((struct job *)head)->bytes);
    free(head);
}

/* --- calls that wait --- */

static bool is_safe(const struct start_store *kept, const char *resource)
{
    const struct entry *entry = xmlHashLookup(kept->by_resource, BAD_CAST resource);

    return entry == NULL || entry->change <= kept->written;
}

/* Sends the waiting calls of resource (NULL: of all).  If safe is set, sends only those whose record is on
 * disk. */
static void release(struct start_store *kept, const char *resource, bool safe)
{
    for (struct held **link = &kept->held; *link != NULL;) {
        struct held *held = *link;

        if ((resource != NULL && strcmp(resource, held->call.resource) != 0) ||
            (safe && !is_safe(kept, held->call.resource))) {
            link = &held->next;
            continue;
        }
        *link = held->next;
        kept->send(kept->context, &held->call);
        operation_clear(&held->call);
        free(held);
    }
    kept->held_end = &kept->held;
    while (*kept->held_end != NULL)
        kept->held_end = &(*kept->held_end)->next;
}

static void lose_patience(void *data)
{
    struct start_store *kept = data;

    kept->timer_set = false;
    if (kept->held != NULL)
        hf_warn("%s is not written after %d s; starting resources anyway", kept->path, PATIENCE_MS / 1000);
    release(kept, NULL, false);
}

static void wait_patiently(struct start_store *kept)
{
    if (!kept->timer_set)
        kept->timer_set = qb_loop_timer_add(kept->loop, QB_LOOP_MED, PATIENCE_MS * 1000000ULL, kept,
                                            lose_patience, &kept->timer) == 0;
}

/* --- writing --- */

/* Rewrites the whole file.  Only one write runs at a time; later changes go into the next one. */
static void begin_to_write(struct start_store *kept)
{
    struct job *job;

    if (kept->writing != 0 || kept->written == kept->change)
        return;
    job = hf_calloc(1, sizeof(*job));
    job->path = kept->path;
    hf_put_u8(&job->bytes, KEPT_VERSION);
    for (size_t i = 0; i < kept->count; i++) {
        const struct node_kept *entry = &kept->entries[i]->head;

        if (entry->bytes == NULL)
            continue;
        hf_put_string(&job->bytes, entry->resource);
        hf_put_bytes(&job->bytes, entry->bytes, entry->length);
    }
    kept->writing = kept->change;
    hf_worker_add(kept->worker, &job->head);
}

static void entry_free(struct entry *entry)
{
    free((char *)entry->head.resource);
    free((void *)entry->head.bytes);
    free(entry);
}

static void drop_gone(struct start_store *kept)
{
    size_t left = 0;

    for (size_t i = 0; i < kept->count; i++) {
        struct entry *entry = kept->entries[i];

        if (entry->head.bytes != NULL || entry->change > kept->written) {
            kept->entries[left++] = entry;
            continue;
        }
        xmlHashRemoveEntry(kept->by_resource, BAD_CAST entry->head.resource, NULL);
        entry_free(entry);
    }
    kept->count = left;
}

static void written(void *context, struct hf_job *head)
{
    struct start_store *kept = context;
    const struct job *job = (struct job *)head;

    if (job->error != 0 && !kept->complained)
        hf_error_log(
            "%s cannot be written: %s; resources that are reconfigured while this node is down may not be "
            "cleaned up",
            kept->path, strerror(job->error));
    kept->complained = job->error != 0;
    kept->written = kept->writing;
    kept->writing = 0;
    drop_gone(kept);
    release(kept, NULL, true);
    if (kept->timer_set)
        qb_loop_timer_del(kept->loop, kept->timer);
    kept->timer_set = false;
    if (kept->held != NULL)
        wait_patiently(kept);
    begin_to_write(kept);
}

static const struct hf_worker_hooks hooks = {.run = do_job, .done = written, .free = job_free};

static struct entry *entry_of(struct start_store *kept, const char *resource)
{
    struct entry *entry = xmlHashLookup(kept->by_resource, BAD_CAST resource);

    if (entry != NULL)
        return entry;
    entry = hf_calloc(1, sizeof(*entry));
    entry->head.resource = hf_strdup(resource);
    xmlHashAddEntry(kept->by_resource, BAD_CAST resource, entry);
    hf_grow(&kept->entries, &kept->capacity, kept->count + 1, sizeof(struct entry *));
    kept->entries[kept->count++] = entry;
    return entry;
}

static void set(struct start_store *kept, const char *resource, const void *bytes, size_t length)
{
    struct entry *entry = entry_of(kept, resource);

    free((void *)entry->head.bytes);
    entry->head.bytes = bytes == NULL ? NULL : hf_memdup(bytes, length);
    entry->head.length = length;
    entry->change = kept->change;
}

static void write_now(void *data)
{
    struct start_store *kept = data;

    kept->write_ordered = false;
    begin_to_write(kept);
}

/* The write begins after the current event, so that all starts that arrive together share it. */
void start_store_put(struct start_store *kept, const char *resource, const void *bytes, size_t length)
{
    kept->change++;
    set(kept, resource, bytes, length);
    if (!kept->write_ordered)
        kept->write_ordered = qb_loop_job_add(kept->loop, QB_LOOP_HIGH, kept, write_now) == 0;
}

void start_store_hurry(struct start_store *kept, const char *resource)
{
    if (kept->held != NULL)
        release(kept, resource, false);
}

/* Only operations that leave state on the machine must wait for the disk. */
static bool leaves_traces(const char *operation)
{
    static const char *const all[] = {"start", "migrate_from", "reload", "reload-agent"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(all); i++)
        if (strcmp(operation, all[i]) == 0)
            return true;
    return false;
}

void start_store_run(struct start_store *kept, const struct operation *call)
{
    struct held *held;

    if (!leaves_traces(call->task) || is_safe(kept, call->resource)) {
        start_store_hurry(kept, call->resource);
        kept->send(kept->context, call);
        return;
    }
    held = hf_calloc(1, sizeof(*held));
    operation_copy(&held->call, call);
    *kept->held_end = held;
    kept->held_end = &held->next;
    wait_patiently(kept);
}

/* --- reading --- */

static void load(struct start_store *kept)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    int error = hf_read_file(kept->path, KEPT_LIMIT, &bytes);
    struct hf_reader in = hf_reader(bytes.data, error == 0 ? bytes.length : 0);
    bool known;

    if (bytes.length == 0)
        return;
    known = hf_get_u8(&in) == KEPT_VERSION;
    while (known && in.left > 0 && !in.failed) {
        HF_CLEANUP(hf_freep) char *resource = hf_get_string(&in);
        size_t size;
        const void *record = hf_get_bytes(&in, &size);

        if (!in.failed)
            set(kept, resource, record, size);
    }
    if (!known || in.failed)
        hf_warn("cannot read all of %s; some resources started on this node may be unknown", kept->path);
}

struct start_store *start_store_open(qb_loop_t *loop, const char *directory, start_store_send *send,
                                     void *context)
{
    struct start_store *kept = hf_calloc(1, sizeof(*kept));

    kept->loop = loop;
    kept->path = hf_asprintf("%s/started", directory);
    kept->send = send;
    kept->context = context;
    kept->held_end = &kept->held;
    kept->by_resource = xmlHashCreate(32);
    load(kept);
    kept->worker = hf_worker_start(loop, QB_LOOP_HIGH, &hooks, kept);
    return kept;
}

const struct node_kept *start_store_list(const struct start_store *kept, size_t *count)
{
    struct start_store *writable = (struct start_store *)kept;

    writable->list = hf_realloc(writable->list, kept->count + 1, sizeof(*kept->list));
    for (size_t i = 0; i < kept->count; i++)
        writable->list[i] = kept->entries[i]->head;
    *count = kept->count;
    return kept->list;
}

void start_store_close(struct start_store *kept)
{
    if (kept == NULL)
        return;
    if (kept->timer_set)
        qb_loop_timer_del(kept->loop, kept->timer);
    if (kept->write_ordered)
        qb_loop_job_del(kept->loop, QB_LOOP_HIGH, kept, write_now);
    kept->writing = 0;
    begin_to_write(kept);
    hf_worker_stop(kept->worker, true);
    for (struct held *held; (held = kept->held) != NULL;) {
        kept->held = held->next;
        operation_clear(&held->call);
        free(held);
    }
    for (size_t i = 0; i < kept->count; i++)
        entry_free(kept->entries[i]);
    xmlHashFree(kept->by_resource, NULL);
    free(kept->entries);
    free(kept->list);
    free(kept->path);
    free(kept);
}
