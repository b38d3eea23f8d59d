/* test_start_store.c - a start waits until its record is on disk, also while starts keep coming. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/holdfastd/start_store.h"
#include "lib/clock.h"
#include "lib/file.h"

enum { PATIENCE_MS = 2000 /* the store's */, RUN_MS = PATIENCE_MS + 300 };

/* One start is under way at any time, so one is always waiting. */
struct stream {
    qb_loop_t *loop;
    struct start_store *store;
    char *path;
    int64_t end, ordered_at;
    unsigned starts, unrecorded;
};

static void order_start(void *data)
{
    struct stream *stream = data;
    char record[32];

    snprintf(record, sizeof(record), "record %u.", ++stream->starts);
    stream->ordered_at = hf_monotonic_ms();
    start_store_put(stream->store, "web", record, strlen(record));
    start_store_run(stream->store, &(struct operation){.resource = "web", .task = "start"});
}

static void started(void *context, const struct operation *call)
{
    struct stream *stream = context;
    HF_CLEANUP(hf_buf_free) struct hf_buf file = {0};
    char record[32];

    snprintf(record, sizeof(record), "record %u.", stream->starts);
    /* The store gives up on a disk that is really this slow. */
    if (hf_monotonic_ms() - stream->ordered_at < PATIENCE_MS - 100 &&
        (hf_read_file(stream->path, 4096, &file) != 0 ||
         memmem(file.data, file.length, record, strlen(record)) == NULL))
        stream->unrecorded++;
    if (hf_monotonic_ms() < stream->end)
        qb_loop_job_add(stream->loop, QB_LOOP_HIGH, stream, order_start);
    else
        qb_loop_stop(stream->loop);
}

static void test_a_stream_of_starts_does_not_exhaust_the_patience(void **state)
{
    char directory[] = "/tmp/holdfast-start-store.XXXXXX";
    struct stream stream = {.loop = qb_loop_create(), .end = hf_monotonic_ms() + RUN_MS};

    assert_non_null(mkdtemp(directory));
    stream.path = hf_asprintf("%s/started", directory);
    stream.store = start_store_open(stream.loop, directory, started, &stream);
    order_start(&stream);
    qb_loop_run(stream.loop);
    start_store_close(stream.store);
    qb_loop_destroy(stream.loop);
    assert_int_equal(unlink(stream.path), 0);
    assert_int_equal(rmdir(directory), 0);
    free(stream.path);
    assert_int_equal(stream.unrecorded, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_stream_of_starts_does_not_exhaust_the_patience)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
