/* fuzz_wal.c - libFuzzer target: reads the input as a WAL segment, a timeline's history and a mark.
 *
 * Links: agents/postgres/wal.c agents/database/history.c libholdfast.a */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/postgres/wal.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { SEGMENT = 1 << 20, PAGES = 2, PAGE_POSITION = 8, FIRST_RECORD = SEGMENT + 40 };

/* Each page gets the input and the right position, so that the reader looks at its records. */
static void write_segment(const char *path, const uint8_t *data, size_t size)
{
    int fd = open(path, O_WRONLY | O_CREAT, 0600);

    if (fd < 0 || ftruncate(fd, SEGMENT) != 0)
        abort();
    for (off_t page = 0; page < PAGES * WAL_PAGE; page += WAL_PAGE)
        if (pwrite(fd, data, size, page) < 0 ||
            pwrite(fd, &(uint64_t){SEGMENT + page}, sizeof(uint64_t), page + PAGE_POSITION) < 0)
            abort();
    close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char pgdata[] = "/tmp/holdfast-fuzz-wal.XXXXXX";
    struct wal wal = {.arena = hf_arena_new(),
                      .pgdata = mkdtemp(pgdata),
                      .segment_size = SEGMENT,
                      .control.checkpoint = FIRST_RECORD};
    const char *text = hf_arena_strndup(wal.arena, (const char *)data, size),
               *directory = hf_arena_printf(wal.arena, "%s/pg_wal", pgdata);
    const char *segment = hf_arena_printf(wal.arena, "%s/000000010000000000000001", directory);
    struct mark last;

    mkdir(directory, 0700);
    write_segment(segment, data, size);
    wal.history = wal_parse_history(wal.arena, 1, text);
    wal_parse_name(&wal, text, &(struct timeline){0});
    wal_has(&wal, mark_parse(text));
    last = wal_last(&wal, mark_parse(text), SEGMENT + PAGES * WAL_PAGE);
    if (!wal_has(&wal, last) || history_current(&wal.history) != 1)
        abort();
    wal_has_commit(&wal, FIRST_RECORD, last);
    remove(segment);
    remove(directory);
    remove(pgdata);
    hf_arena_free(wal.arena);
    return 0;
}
