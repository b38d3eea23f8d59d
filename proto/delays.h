/* delays.h - a node's record of pauses and lock round trips, and the advice that follows from it.
 *
 * This module is pure. The guard measures the delays, holdfastd writes the record, and `holdfast check' reads
 * it. doc/internals/protocol.md specifies the format. */
#ifndef HF_PROTO_DELAYS_H
#define HF_PROTO_DELAYS_H

#include <stdint.h>

#include "lib/buf.h"

#define DELAYS_FILE "delays"
#define DELAYS_PATH HF_STATEDIR "/" DELAYS_FILE

enum {
    DELAYS_DAYS = 30,
    DELAYS_ENTRIES_MAX = 16384,
    DELAYS_FILE_MAX = 1024 * 1024,
    DELAY_PAUSE_MIN_MS = 20,            /* shorter pauses are not recorded */
    DELAY_ADVISED_LEASE_MAX_MS = 10000, /* a longer lease would defeat the purpose of a fast failover */
};

/* The numbers are part of the guard's protocol. */
enum delay_kind { DELAY_PAUSE, DELAY_ROUND_TRIP, DELAY_KINDS };

struct delay_entry {
    uint32_t day; /* since 1970, UTC */
    enum delay_kind kind;
    uint32_t ms, times;
};

/* Sorted by day, kind and length. Initialise it with zeros. */
struct delays {
    struct delay_entry *item;
    size_t count, capacity;
};

struct delay_summary {
    uint64_t times;
    uint32_t median_ms, longest_ms;
    uint64_t excessive;        /* how many were longer than the lease allows */
    uint64_t coverable;        /* how many of those the advised lease allows */
    uint32_t advised_lease_ms; /* 0 if coverable is 0 */
};

const char *delay_kind_name(enum delay_kind kind);
uint32_t delays_day(int64_t realtime_ms);
/* Rounds up to two significant digits, which limits the size of the record. */
uint32_t delay_round(int64_t ms);
/* A pause may have been longer than recorded by this much. */
uint32_t delay_resolution_ms(uint32_t lease_ms);
/* The longest pause or round trip that never costs an owner its locks. */
uint32_t delay_allowed_ms(uint32_t lease_ms);
/* Formats a duration as "300 ms" or "1.5 s". The result is valid until the end of the enclosing block. */
#define DELAY_TEXT(ms) delay_format((char[32]){0}, (ms))
const char *delay_format(char text[32], int64_t ms);

/* If the record is full, its oldest entry is dropped. */
void delays_add(struct delays *record, struct delay_entry entry);
/* Drops the entries that are older than DELAYS_DAYS. */
void delays_expire(struct delays *record, uint32_t today);
/* Adds the entries in text, and skips lines that it does not understand. */
void delays_parse(struct delays *record, const char *text);
void delays_write(const struct delays *record, struct hf_buf *text);
void delays_clear(struct delays *record);

/* Summarizes the last DELAYS_DAYS. */
struct delay_summary delays_summarize(const struct delays *record, enum delay_kind kind, uint32_t lease_ms,
                                      uint32_t today);

#endif
