/* delays.c - see delays.h. */
#include "proto/delays.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/fields.h"

#define DAY_MS INT64_C(86400000)

enum { LONGEST_MS = 2000000000 };

const char *delay_kind_name(enum delay_kind kind)
{
    return kind == DELAY_PAUSE ? "pause" : "round-trip";
}

uint32_t delays_day(int64_t realtime_ms)
{
    return realtime_ms < 0 ? 0 : (uint32_t)(realtime_ms / DAY_MS);
}

uint32_t delay_round(int64_t ms)
{
    int64_t unit = 1;

    if (ms >= LONGEST_MS)
        return LONGEST_MS;
    while (ms > 100 * unit)
        unit *= 10;
    return (uint32_t)((ms + unit - 1) / unit * unit);
}

uint32_t delay_resolution_ms(uint32_t lease_ms)
{
    return lease_ms > 1000 ? lease_ms / 10 : 100;
}

/* An owner uses 90 % of the lease, and renews it after 25 %. */
uint32_t delay_allowed_ms(uint32_t lease_ms)
{
    return (uint32_t)((uint64_t)lease_ms * 65 / 100);
}

const char *delay_format(char text[32], int64_t ms)
{
    if (ms < 1000 || ms % 100 != 0)
        snprintf(text, 32, "%" PRId64 " ms", ms);
    else if (ms % 1000 != 0)
        snprintf(text, 32, "%" PRId64 ".%d s", ms / 1000, (int)(ms % 1000 / 100));
    else
        snprintf(text, 32, "%" PRId64 " s", ms / 1000);
    return text;
}

/* --- the record --- */

static bool delays_precedes(const struct delay_entry *a, const struct delay_entry *b)
{
    if (a->day != b->day)
        return a->day < b->day;
    return a->kind != b->kind ? a->kind < b->kind : a->ms < b->ms;
}

static void delays_drop_first(struct delays *record, size_t count)
{
    if (count == 0)
        return;
    record->count -= count;
    memmove(record->item, record->item + count, record->count * sizeof(*record->item));
}

void delays_add(struct delays *record, struct delay_entry entry)
{
    size_t at = record->count;

    while (at > 0 && delays_precedes(&entry, &record->item[at - 1]))
        at--;
    if (at > 0 && !delays_precedes(&record->item[at - 1], &entry)) {
        uint32_t *times = &record->item[at - 1].times;

        *times = entry.times > UINT32_MAX - *times ? UINT32_MAX : *times + entry.times;
        return;
    }
    hf_grow(&record->item, &record->capacity, record->count + 1, sizeof(*record->item));
    memmove(record->item + at + 1, record->item + at, (record->count++ - at) * sizeof(*record->item));
    record->item[at] = entry;
    delays_drop_first(record, record->count > DELAYS_ENTRIES_MAX);
}

static bool delays_has_expired(const struct delay_entry *entry, uint32_t today)
{
    return (uint64_t)entry->day + DELAYS_DAYS < today;
}

/* Entries from the future stay, because it may be the present clock that is wrong. */
void delays_expire(struct delays *record, uint32_t today)
{
    size_t expired = 0;

    while (expired < record->count && delays_has_expired(&record->item[expired], today))
        expired++;
    delays_drop_first(record, expired);
}

static bool delays_read_number(char **line, uint32_t *number)
{
    const char *field = hf_field_next(line);
    size_t digits = strspn(field, "0123456789");
    unsigned long long value = strtoull(field, NULL, 10);

    *number = (uint32_t)value;
    return digits > 0 && field[digits] == '\0' && value <= UINT32_MAX;
}

static bool delays_read_kind(char **line, enum delay_kind *kind)
{
    const char *name = hf_field_next(line);

    for (*kind = 0; *kind < DELAY_KINDS; (*kind)++)
        if (strcmp(name, delay_kind_name(*kind)) == 0)
            return true;
    return false;
}

void delays_parse(struct delays *record, const char *text)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    char *rest = copy;

    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        struct delay_entry entry;

        if (delays_read_number(&line, &entry.day) && delays_read_kind(&line, &entry.kind) &&
            delays_read_number(&line, &entry.ms) && delays_read_number(&line, &entry.times) &&
            entry.times > 0)
            delays_add(record, entry);
    }
}

void delays_write(const struct delays *record, struct hf_buf *text)
{
    hf_buf_puts(text, "# day since 1970, kind, milliseconds, number of times\n");
    for (size_t i = 0; i < record->count; i++) {
        const struct delay_entry *entry = &record->item[i];

        hf_buf_printf(text, "%" PRIu32 "\t%s\t%" PRIu32 "\t%" PRIu32 "\n", entry->day,
                      delay_kind_name(entry->kind), entry->ms, entry->times);
    }
}

void delays_clear(struct delays *record)
{
    free(record->item);
    *record = (struct delays){0};
}

/* --- advice --- */

/* Returns the shortest usual lease that allows a delay, or 0. */
static uint32_t delays_lease_for(const struct delay_entry *entry)
{
    static const uint32_t leases[] = {200, 300, 500, 1000, 2000, 3000, 5000, DELAY_ADVISED_LEASE_MAX_MS};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(leases); i++) {
        uint64_t unseen = entry->kind == DELAY_PAUSE ? delay_resolution_ms(leases[i]) : 0;

        if (entry->ms + unseen <= delay_allowed_ms(leases[i]))
            return leases[i];
    }
    return 0;
}

struct delay_summary delays_summarize(const struct delays *record, enum delay_kind kind, uint32_t lease_ms,
                                      uint32_t today)
{
    HF_CLEANUP(delays_clear) struct delays by_length = {0};
    struct delay_summary summary = {0};
    uint64_t shorter = 0;

    for (size_t i = 0; i < record->count; i++) {
        const struct delay_entry *entry = &record->item[i];

        if (entry->kind == kind && entry->day <= today && !delays_has_expired(entry, today))
            delays_add(&by_length,
                       (struct delay_entry){.kind = kind, .ms = entry->ms, .times = entry->times});
    }
    for (size_t i = 0; i < by_length.count; i++)
        summary.times += by_length.item[i].times;
    for (size_t i = 0; i < by_length.count; i++) {
        const struct delay_entry *entry = &by_length.item[i];

        if (2 * shorter < summary.times)
            summary.median_ms = entry->ms;
        shorter += entry->times;
        summary.longest_ms = entry->ms;
        if (entry->ms <= delay_allowed_ms(lease_ms))
            continue;
        summary.excessive += entry->times;
        if (delays_lease_for(entry) != 0) {
            summary.coverable += entry->times;
            summary.advised_lease_ms = delays_lease_for(entry);
        }
    }
    return summary;
}
