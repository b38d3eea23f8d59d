/* wal.c - see wal.h. */
#include "agents/postgres/wal.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/alloc.h"
#include "lib/file.h"

struct page_header {
    uint16_t magic, flags;
    uint32_t timeline;
    uint64_t position;
    uint32_t continued; /* the bytes that remain of a record from the previous page */
};

struct record_header {
    uint32_t length, transaction;
    uint64_t previous;
    uint8_t info, manager, padding[2];
    uint32_t checksum;
};

enum {
    SEGMENT_HEADER_EXTRA = 16,
    DEFAULT_SEGMENT = 16 << 20,
    SMALLEST_SEGMENT = 1 << 20,
    LARGEST_SEGMENT = 1 << 30,
    HISTORY_LIMIT = 16 << 20,
    NEARBY_PAGES = 4,
    PAGE_CONTINUES = 0x1,
    PAGE_OVERWRITES = 0x8, /* the record on the previous page was left incomplete by a crash */
    MANAGER_XLOG = 0,
    XLOG_KIND = 0xf0,
    XLOG_SHUTDOWN = 0x00,
    XLOG_SWITCH = 0x40,
    MANAGER_TRANSACTION = 1,
    TRANSACTION_KIND = 0x70,
    TRANSACTION_COMMIT = 0x00,
    TRANSACTION_PREPARE = 0x10,
    TRANSACTION_COMMIT_PREPARED = 0x30,
};

/* Holds one page of the log. */
struct reader {
    const struct wal *wal;
    uint32_t checksums[256];
    uint32_t timeline; /* of the page's file; 0 without a page */
    struct page_header header;
    unsigned char page[WAL_PAGE];
    bool has_seen_page;
};

/* --- names and small files --- */

uint64_t wal_parse_position(const char *text)
{
    char *end;
    uint64_t high = strtoull(text, &end, 16);

    return *end == '/' ? high << 32 | strtoull(end + 1, NULL, 16) : 0;
}

/* Each line has a timeline and the position at which it ended. */
struct history wal_parse_history(struct hf_arena *arena, uint32_t timeline, const char *text)
{
    struct history history = {0};
    uint64_t begin = 0;
    size_t room = 2;

    for (const char *at = text; *at != '\0'; at++)
        room += *at == '\n';
    history.at = hf_arena_alloc(arena, room * sizeof(*history.at));
    for (char *rest = hf_arena_strdup(arena, text), *line; (line = strsep(&rest, "\n")) != NULL;) {
        uint32_t id = (uint32_t)strtoul(line, &line, 10);

        if (id == 0)
            continue;
        history.at[history.count++] = (struct timeline){id, begin};
        begin = wal_parse_position(line);
    }
    history.at[history.count++] = (struct timeline){timeline, begin};
    return history;
}

bool wal_parse_name(const struct wal *wal, const char *name, struct timeline *segment)
{
    uint64_t part[3];

    if (strspn(name, "0123456789ABCDEF") != WAL_NAME_LENGTH)
        return false;
    for (size_t i = 0; i < 3; i++)
        part[i] = strtoull(memcpy((char[9]){0}, name + 8 * i, 8), NULL, 16);
    *segment = (struct timeline){(uint32_t)part[0], (part[1] << 32) + part[2] * wal->segment_size};
    return true;
}

bool wal_read_control(const char *pgdata, struct wal_control *control)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("%s/global/pg_control", pgdata);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool is_read = fd >= 0 && read(fd, control, sizeof(*control)) == sizeof(*control);

    if (fd >= 0)
        close(fd);
    return is_read && control->timeline != 0;
}

static const char *wal_history_path(const struct wal *wal, uint32_t timeline)
{
    return hf_arena_printf(wal->arena, "%s/pg_wal/%08" PRIX32 ".history", wal->pgdata, timeline);
}

/* Finds the size of a segment, and returns the newest timeline.  The control file names it only after a
 * checkpoint. */
static uint32_t wal_scan(struct wal *wal)
{
    DIR *directory = opendir(hf_arena_printf(wal->arena, "%s/pg_wal", wal->pgdata));
    uint32_t newest = wal->control.timeline;
    struct timeline segment;
    struct stat status;

    if (directory == NULL)
        return newest;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (!wal_parse_name(wal, entry->d_name, &segment))
            continue;
        if (segment.id > newest && stat(wal_history_path(wal, segment.id), &status) == 0)
            newest = segment.id;
        if (wal->segment_size == 0 && fstatat(dirfd(directory), entry->d_name, &status, 0) == 0 &&
            status.st_size >= SMALLEST_SEGMENT && status.st_size <= LARGEST_SEGMENT &&
            (status.st_size & (status.st_size - 1)) == 0)
            wal->segment_size = (uint64_t)status.st_size;
    }
    closedir(directory);
    return newest;
}

bool wal_open(struct wal *wal, struct hf_arena *arena, const char *pgdata)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    uint32_t timeline;

    *wal = (struct wal){.arena = arena, .pgdata = pgdata};
    if (!wal_read_control(pgdata, &wal->control))
        return false;
    timeline = wal_scan(wal);
    if (wal->segment_size == 0)
        wal->segment_size = DEFAULT_SEGMENT;
    hf_read_file(wal_history_path(wal, timeline), HISTORY_LIMIT, &text);
    wal->history = wal_parse_history(arena, timeline, hf_buf_text(&text));
    return true;
}

/* --- pages --- */

static uint64_t round_up(uint64_t position, uint64_t unit)
{
    return (position + unit - 1) / unit * unit;
}

static uint64_t wal_skip_header(const struct wal *wal, uint64_t position)
{
    if (position % WAL_PAGE != 0)
        return position;
    return position + sizeof(struct page_header) +
           (position % wal->segment_size == 0 ? SEGMENT_HEADER_EXTRA : 0);
}

static int wal_open_segment(const struct wal *wal, uint32_t timeline, uint64_t position)
{
    HF_CLEANUP(hf_freep)
    char *path = hf_asprintf("%s/pg_wal/%08" PRIX32 "%08" PRIX64 "%08" PRIX64, wal->pgdata, timeline,
                             position >> 32, (position & UINT32_MAX) / wal->segment_size);

    return open(path, O_RDONLY | O_CLOEXEC);
}

/* The first segment of a timeline repeats the end of the previous one, so it can have records of several
 * timelines. */
static uint32_t wal_file_timeline(const struct wal *wal, uint64_t position)
{
    return history_timeline_at(&wal->history, position | (wal->segment_size - 1));
}

static void reader_init(struct reader *reader, const struct wal *wal)
{
    *reader = (struct reader){.wal = wal};
    for (uint32_t byte = 0; byte < HF_ARRAY_LENGTH(reader->checksums); byte++) {
        uint32_t value = byte;

        for (int bit = 0; bit < 8; bit++)
            value = value >> 1 ^ (value & 1 ? UINT32_C(0x82f63b78) : 0); /* CRC-32C */
        reader->checksums[byte] = value;
    }
}

static uint32_t reader_sum(const struct reader *reader, uint32_t sum, const void *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        sum = reader->checksums[(sum ^ ((const unsigned char *)bytes)[i]) & 0xff] ^ sum >> 8;
    return sum;
}

/* Loads the page of a position, from no later timeline than `newest'.  A recycled segment has pages of other
 * positions. */
static bool reader_load(struct reader *reader, uint32_t newest, uint64_t position)
{
    uint64_t start = position - position % WAL_PAGE;
    uint32_t timeline = wal_file_timeline(reader->wal, start);
    bool is_read;
    int fd;

    if (timeline > newest)
        timeline = newest;
    if (reader->timeline == timeline && reader->header.position == start)
        return true;
    reader->timeline = 0;
    fd = wal_open_segment(reader->wal, timeline, start);
    if (fd < 0)
        return false;
    is_read = pread(fd, reader->page, WAL_PAGE, (off_t)(start % reader->wal->segment_size)) == WAL_PAGE;
    close(fd);
    memcpy(&reader->header, reader->page, sizeof(reader->header));
    if (!is_read || reader->header.position != start)
        return false;
    reader->timeline = timeline;
    reader->has_seen_page = true;
    return true;
}

/* --- records --- */

/* Advances over a part of a record, and either copies it or adds it to a checksum. */
static bool reader_take(struct reader *reader, uint32_t newest, uint64_t *position, size_t length, void *copy,
                        uint32_t *sum)
{
    for (size_t done = 0, part; done < length; done += part, *position += part) {
        if (!reader_load(reader, newest, *position) ||
            (*position % WAL_PAGE == 0 && !(reader->header.flags & PAGE_CONTINUES)))
            return false;
        *position = wal_skip_header(reader->wal, *position);
        part = WAL_PAGE - *position % WAL_PAGE;
        if (part > length - done)
            part = length - done;
        if (copy != NULL)
            memcpy((char *)copy + done, reader->page + *position % WAL_PAGE, part);
        else
            *sum = reader_sum(reader, *sum, reader->page + *position % WAL_PAGE, part);
    }
    return true;
}

static bool is_commit(const struct record_header *header)
{
    int kind = header->info & TRANSACTION_KIND;

    return header->manager == MANAGER_TRANSACTION &&
           (kind == TRANSACTION_COMMIT || kind == TRANSACTION_PREPARE || kind == TRANSACTION_COMMIT_PREPARED);
}

/* After a failure, record->end is where the reading stopped. */
static bool reader_decode(struct reader *reader, uint32_t newest, uint64_t position,
                          struct wal_record *record)
{
    const struct wal *wal = reader->wal;
    size_t on_page = WAL_PAGE - position % WAL_PAGE;
    struct record_header header = {0};
    uint32_t sum = UINT32_MAX;

    *record =
        (struct wal_record){.end = position, .sample_length = on_page < WAL_SAMPLE ? on_page : WAL_SAMPLE};
    if (!reader_load(reader, newest, position))
        return false;
    memcpy(record->sample, reader->page + position % WAL_PAGE, record->sample_length);
    if (!reader_take(reader, newest, &record->end, sizeof(header), &header, NULL) ||
        header.length < sizeof(header) ||
        !reader_take(reader, newest, &record->end, header.length - sizeof(header), NULL, &sum) ||
        ~reader_sum(reader, sum, &header, offsetof(struct record_header, checksum)) != header.checksum)
        return false;
    if (record->sample_length > header.length)
        record->sample_length = header.length;
    record->mark = (struct mark){wal->control.system, history_timeline_at(&wal->history, position), position,
                                 header.checksum};
    record->previous = header.previous;
    record->is_commit = is_commit(&header);
    record->is_shutdown = header.manager == MANAGER_XLOG && (header.info & XLOG_KIND) == XLOG_SHUTDOWN;
    record->next =
        round_up(record->end, header.manager == MANAGER_XLOG && (header.info & XLOG_KIND) == XLOG_SWITCH
                                  ? wal->segment_size
                                  : _Alignof(double));
    return true;
}

static bool reader_read(struct reader *reader, uint64_t position, struct wal_record *record)
{
    const struct history *history = &reader->wal->history;

    if (history->count == 0 || position == 0)
        return false;
    position = wal_skip_header(reader->wal, position);
    for (size_t i = history->count; i > 0; i--) {
        if (reader_decode(reader, history->at[i - 1].id, position, record))
            return true;
        if (record->end % WAL_PAGE == 0 && reader->timeline != 0 && reader->header.position == record->end &&
            (reader->header.flags & PAGE_OVERWRITES))
            return reader_decode(reader, history->at[i - 1].id, wal_skip_header(reader->wal, record->end),
                                 record);
        if (history->at[i - 1].begin <= position)
            break;
    }
    return false;
}

/* The link to the previous record tells a new record from one that is left over in a recycled segment. */
static bool reader_advance(struct reader *reader, struct wal_record *record)
{
    uint64_t previous = record->mark.position;

    return reader_read(reader, record->next, record) && record->previous == previous;
}

static struct mark reader_walk(struct reader *reader, uint64_t position, uint64_t limit)
{
    struct wal_record record;
    struct mark last = {0};

    for (bool more = reader_read(reader, position, &record); more && record.end <= limit;
         more = reader_advance(reader, &record))
        last = record.mark;
    return last;
}

/* A page's header tells where its first record begins, so a record near the limit can be found without a long
 * walk. */
static struct mark reader_walk_nearby(struct reader *reader, uint64_t limit)
{
    uint64_t page = limit - limit % WAL_PAGE;
    struct mark last = {0};

    for (int i = 0; i < NEARBY_PAGES && last.timeline == 0; i++, page -= WAL_PAGE)
        if (reader_load(reader, UINT32_MAX, page) && reader->header.continued < WAL_PAGE)
            last = reader_walk(
                reader,
                round_up(wal_skip_header(reader->wal, page) + reader->header.continued, _Alignof(double)),
                limit);
    return last;
}

bool wal_read(const struct wal *wal, uint64_t position, struct wal_record *record)
{
    struct reader reader;

    reader_init(&reader, wal);
    return reader_read(&reader, position, record);
}

bool wal_has(const struct wal *wal, struct mark mark)
{
    struct wal_control control;
    struct wal_record record;
    struct reader reader;

    if (mark.timeline == 0)
        return true;
    if (mark.system != wal->control.system ||
        history_timeline_at(&wal->history, mark.position) != mark.timeline)
        return false;
    reader_init(&reader, wal);
    if (reader_read(&reader, mark.position, &record))
        return record.mark.checksum == mark.checksum;
    /* A running server may have made a checkpoint since the log was opened. */
    return !reader.has_seen_page && wal_read_control(wal->pgdata, &control) && mark.position < control.redo;
}

struct mark wal_last(const struct wal *wal, struct mark known, uint64_t limit)
{
    struct mark last = {0};
    struct reader reader;

    if (wal->history.count == 0 || limit == 0)
        return last;
    reader_init(&reader, wal);
    if (limit != HISTORY_OPEN_END)
        last = reader_walk_nearby(&reader, limit);
    if (last.timeline == 0 && (known.position > wal->control.checkpoint || limit <= wal->control.checkpoint))
        last = reader_walk(&reader, known.position, limit);
    return last.timeline != 0 ? last : reader_walk(&reader, wal->control.checkpoint, limit);
}

bool wal_has_commit(const struct wal *wal, uint64_t position, struct mark last)
{
    struct wal_record record;
    struct reader reader;

    reader_init(&reader, wal);
    for (bool more = reader_read(&reader, position, &record); more && !record.is_commit;
         more = reader_advance(&reader, &record))
        if (record.mark.position >= last.position)
            return false;
    return true;
}

uint64_t wal_find_restart(const struct wal *wal, uint64_t position)
{
    struct wal_record record;
    struct reader reader;

    reader_init(&reader, wal);
    for (bool more = reader_read(&reader, position, &record); more; more = reader_advance(&reader, &record))
        if (record.is_shutdown)
            return record.next;
    return HISTORY_OPEN_END;
}

void wal_sync(const struct wal *wal, uint64_t position)
{
    for (int fd; (fd = wal_open_segment(wal, wal_file_timeline(wal, position), position)) >= 0;
         position += wal->segment_size) {
        fdatasync(fd);
        close(fd);
    }
}
