/* copydisk.c - see copydisk.h. */
#include "tests/locksim/copydisk.h"

#include <stdlib.h>

#include "arbiter/copyfile.h"
#include "lib/wire.h"

struct disk {
    struct hf_buf parts; /* each with its length */
    uint64_t opening;
    uint32_t count;
    bool there, knows, full;
};

static struct disk disks[COPYDISKS];

struct copyfile {
    struct disk *disk;
};

static void forget(struct disk *disk)
{
    hf_buf_free(&disk->parts);
    *disk = (struct disk){.full = disk->full};
}

void copydisks_reset(void)
{
    for (int i = 0; i < COPYDISKS; i++) {
        disks[i].full = false;
        forget(&disks[i]);
    }
}

void copydisk_lose(int server)
{
    forget(&disks[server]);
}

void copydisk_fill(int server, bool full)
{
    disks[server].full = full;
}

bool copydisk_knows(int server)
{
    return disks[server].knows;
}

static struct hf_error *full(void)
{
    return hf_error_new(HF_FAILED, "the disk is full");
}

/* --- the interface of copyfile.h --- */

struct hf_error *copyfile_open(const char *folder, const char *cluster, struct copyfile **file)
{
    *file = hf_calloc(1, sizeof(**file));
    (*file)->disk = &disks[strtol(folder, NULL, 10)];
    return NULL;
}

void copyfile_close(struct copyfile *file)
{
    free(file);
}

uint64_t copyfile_opening(const struct copyfile *file)
{
    return file->disk->opening;
}

bool copyfile_blank(const struct copyfile *file)
{
    return !file->disk->knows;
}

size_t copyfile_size(const struct copyfile *file)
{
    return file->disk->parts.length;
}

struct hf_error *copyfile_set_opening(struct copyfile *file, uint64_t opening)
{
    if (file->disk->full)
        return full();
    file->disk->there = true;
    file->disk->opening = opening;
    return NULL;
}

struct hf_error *copyfile_begin(const char *folder, const char *cluster)
{
    struct disk *disk = &disks[strtol(folder, NULL, 10)];

    disk->knows = disk->knows || !disk->there;
    disk->there = true;
    return NULL;
}

struct hf_error *copyfile_read(struct copyfile *file, struct hf_buf *out)
{
    hf_put_u32(out, file->disk->count);
    hf_buf_add(out, file->disk->parts.data, file->disk->parts.length);
    return NULL;
}

struct hf_error *copyfile_add(struct copyfile *file, bool whole, const void *bytes, size_t length)
{
    struct disk *disk = file->disk;

    if (disk->full)
        return full();
    if (whole) {
        hf_buf_free(&disk->parts);
        disk->count = 0;
        disk->knows = true;
    }
    hf_put_bytes(&disk->parts, bytes, length);
    disk->count++;
    return NULL;
}
