/* disk.c - the disk with a node's real CIB snapshot and log.  Writes may be slow, torn or lost. */
#include <string.h>

#include "tests/sim/world-private.h"

enum { RESERVE = 32 * 1024 }; /* bytes that a full disk still has for its log */

struct write {
    uint64_t ticket;
    struct hf_buf bytes;
    bool snapshot;
};

static void free_writes(struct disk *disk)
{
    for (size_t i = 0; i < disk->n_writes; i++)
        hf_buf_free(&disk->writes[i].bytes);
    disk->n_writes = disk->in_progress = 0;
}

static void begin_log(struct disk *disk)
{
    hf_buf_free(&disk->log);
    hf_error_free(cib_log_put_header(&disk->log, disk->serial, disk->snapshot.data, disk->snapshot.length));
}

static event_handler finish_write;

/* A snapshot, or all records up to the next snapshot, are written at once. */
static void begin_write(struct host *host)
{
    struct disk *disk = &host->disk;
    int64_t most = (disk->slow > 0 ? disk->slow : 2) * SIM_MS;

    if (disk->in_progress > 0 || disk->n_writes == 0)
        return;
    disk->in_progress = 1;
    while (!disk->writes[0].snapshot && disk->in_progress < disk->n_writes &&
           !disk->writes[disk->in_progress].snapshot)
        disk->in_progress++;
    process_post(&host->process, (int64_t)world_random(host->world, (uint64_t)most), finish_write, host, NULL,
                 0);
}

void world_write(struct world *world, unsigned node, uint64_t ticket, const void *bytes, size_t length,
                 bool snapshot)
{
    struct disk *disk = &world->hosts[node].disk;
    struct write *write;

    hf_grow(&disk->writes, &disk->c_writes, disk->n_writes + 1, sizeof(*disk->writes));
    write = &disk->writes[disk->n_writes++];
    *write = (struct write){.ticket = ticket, .snapshot = snapshot};
    hf_buf_add(&write->bytes, bytes, length);
    world_note_bytes(world, bytes, length);
    begin_write(&world->hosts[node]);
}

static void encode_batch(const struct disk *disk, struct hf_buf *batch)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf records = {0};

    for (size_t i = 0; i < disk->in_progress; i++)
        hf_buf_add(&records, disk->writes[i].bytes.data, disk->writes[i].bytes.length);
    if (records.length > 0)
        cib_log_put_batch(batch, disk->serial, disk->log.length, records.data, records.length);
}

static bool put_snapshot(struct world *world, struct disk *disk)
{
    if (disk->full)
        return false;
    hf_buf_free(&disk->old_snapshot);
    disk->old_snapshot = disk->snapshot;
    disk->snapshot = disk->writes[0].bytes;
    disk->writes[0].bytes = (struct hf_buf){0};
    disk->serial++;
    disk->gap = false;
    disk->unsynced = world->unsynced;
    begin_log(disk);
    return true;
}

static bool put_records(struct disk *disk)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf batch = {0};

    encode_batch(disk, &batch);
    if (disk->gap || (disk->full && batch.length > disk->reserve_left))
        return false;
    if (disk->full)
        disk->reserve_left -= batch.length;
    hf_buf_add(&disk->log, batch.data, batch.length);
    return true;
}

static void finish_write(void *context, const void *bytes, size_t length)
{
    struct host *host = context;
    struct world *world = host->world;
    struct disk *disk = &host->disk;
    size_t count = disk->in_progress;
    struct world_event event = {.low = disk->full};
    bool done = disk->writes[0].snapshot ? put_snapshot(world, disk) : put_records(disk);

    event.type = done ? WORLD_WRITTEN : WORLD_WRITE_FAILED;
    event.ticket = disk->writes[done ? count - 1 : 0].ticket;
    if (!done)
        disk->gap = true;
    for (size_t i = 0; i < count; i++)
        hf_buf_free(&disk->writes[i].bytes);
    disk->n_writes -= count;
    memmove(disk->writes, disk->writes + count, disk->n_writes * sizeof(*disk->writes));
    disk->in_progress = 0;
    begin_write(host);
    disk->was_full = disk->full || (disk->was_full && !done);
    world_note(world, event.ticket << 1 | done);
    world_tell(host, &event);
}

/* After a power cut, an unfinished write may be partly on disk, possibly with wrong bytes. */
static void lose_power(struct world *world, struct disk *disk)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf batch = {0};

    if (disk->in_progress > 0 && !disk->writes[0].snapshot && !disk->gap && !disk->full) {
        encode_batch(disk, &batch);
        batch.length = world_random(world, batch.length + 1);
        for (size_t i = 0; batch.data != NULL && i < batch.length; i++)
            if (world_chance(world, 1))
                batch.data[i] = (char)world_random(world, 256);
        hf_buf_add(&disk->log, batch.data, batch.length);
    }
    if (disk->unsynced && world_chance(world, 50)) {
        hf_buf_free(&disk->snapshot);
        disk->snapshot = disk->old_snapshot;
        disk->old_snapshot = (struct hf_buf){0};
        begin_log(disk);
    }
}

void disk_interrupt(struct host *host, bool power)
{
    struct disk *disk = &host->disk;

    if (disk->in_progress > 0 && world_chance(host->world, 30)) { /* the write completes unreported */
        if (disk->writes[0].snapshot)
            put_snapshot(host->world, disk);
        else
            put_records(disk);
        disk->in_progress = 0;
    }
    if (power)
        lose_power(host->world, disk);
    free_writes(disk);
}

void disk_free(struct disk *disk)
{
    free_writes(disk);
    free(disk->writes);
    hf_buf_free(&disk->snapshot);
    hf_buf_free(&disk->old_snapshot);
    hf_buf_free(&disk->log);
}

struct hf_error *world_disk_load(struct world *world, unsigned node, struct cib_saved *saved)
{
    struct disk *disk = &world->hosts[node].disk;
    struct cib_log_result result;
    struct hf_error *error;

    if (disk->snapshot.length == 0) {
        *saved = (struct cib_saved){.document = cib_document_new(NULL)};
        cib_log_put_snapshot(&disk->snapshot, saved->document, 0);
        disk->serial = 1;
        begin_log(disk);
        return NULL;
    }
    error = cib_log_get_snapshot(NULL, disk->snapshot.data, disk->snapshot.length, "snapshot", saved);
    if (error != NULL)
        return error;
    result = cib_log_replay(disk->serial, disk->log.data, disk->log.length, "log", saved, NULL, NULL);
    if (result.end == CIB_LOG_DAMAGED) {
        cib_saved_free(saved);
        return result.why;
    }
    hf_error_free(result.why);
    disk->log.length = result.good;
    disk->gap = false;
    return NULL;
}

bool world_disk_has(const struct world *world, unsigned node, const char *text)
{
    const struct disk *disk = &world->hosts[node].disk;

    return memmem(disk->log.data, disk->log.length, text, strlen(text)) != NULL ||
           memmem(disk->snapshot.data, disk->snapshot.length, text, strlen(text)) != NULL;
}

bool world_disk_was_full(const struct world *world, unsigned node)
{
    return world->hosts[node].disk.was_full;
}

void world_disk_slow(struct world *world, unsigned node, int64_t ms)
{
    world->hosts[node].disk.slow = ms;
}

void world_disk_full(struct world *world, unsigned node, bool full)
{
    world->hosts[node].disk.full = full;
    world->hosts[node].disk.was_full |= full;
    world->hosts[node].disk.reserve_left = RESERVE;
}

void world_disk_unsynced(struct world *world, bool unsynced)
{
    world->unsynced = unsynced;
}
