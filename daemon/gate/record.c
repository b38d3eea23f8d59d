/* record.c - see record.h.  doc/internals/runner.md describes the format. */
#include "daemon/gate/record.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "lib/durable.h"
#include "lib/file.h"
#include "lib/socket.h"
#include "lib/wire.h"
#include "proto/runner/gate.h"

enum { RECORD_VERSION = 1, RECORD_SIZE_MAX = 64 * 1024 };

void record_encode(const struct record *record, struct hf_buf *bytes)
{
    hf_put_u8(bytes, RECORD_VERSION);
    hf_put_string(bytes, record->cgroup);
    hf_put_u64(bytes, record->token);
    hf_put_u64(bytes, (uint64_t)record->bound_at);
    hf_put_u8(bytes, record->had_sockets);
    hf_put_string(bytes, record->leak);
}

struct record record_decode(const void *bytes, size_t length)
{
    struct hf_reader in = hf_reader(bytes, length);
    struct record record = {0};

    if (hf_get_u8(&in) != RECORD_VERSION)
        return record;
    record.cgroup = hf_get_string(&in);
    record.token = hf_get_u64(&in);
    record.bound_at = (int64_t)hf_get_u64(&in);
    record.had_sockets = hf_get_u8(&in) != 0;
    record.leak = hf_get_string(&in);
    if (!hf_reader_done(&in))
        record_clear(&record);
    else if (record.leak[0] == '\0')
        free(HF_STEAL(record.leak));
    return record;
}

struct record record_load(const char *resource)
{
    HF_CLEANUP(hf_freep) char *path = gate_record_path(resource);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};

    if (hf_read_file(path, RECORD_SIZE_MAX, &bytes) != 0)
        return (struct record){0};
    return record_decode(bytes.data, bytes.length);
}

/* For a full /run: the memory page of the old record has room for the new one. */
static bool overwrite(const char *path, const struct hf_buf *bytes)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool done = fd >= 0 && hf_write_all(fd, bytes->data, bytes->length) == 0 &&
                ftruncate(fd, (off_t)bytes->length) == 0;

    if (fd >= 0)
        close(fd);
    return done;
}

struct hf_error *record_save(const char *resource, const struct record *record)
{
    HF_CLEANUP(hf_freep) char *path = gate_record_path(resource);
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    int failure;

    record_encode(record, &bytes);
    hf_make_folder_of(path);
    failure = hf_replace_file(path, bytes.data, bytes.length, 0600, (gid_t)-1);
    if (failure == ENOSPC && overwrite(path, &bytes))
        return NULL;
    return failure == 0 ? NULL : hf_error_errno(failure, "cannot write %s", path);
}

void record_remove(const char *resource)
{
    HF_CLEANUP(hf_freep) char *path = gate_record_path(resource);

    unlink(path);
}

void record_clear(struct record *record)
{
    free(record->cgroup);
    free(record->leak);
    *record = (struct record){0};
}
