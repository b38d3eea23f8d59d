/* wal.h - reads the control file and the write-ahead log of a data directory, whether or not its server is
 * running.
 *
 * Only the framing of records is interpreted, which is the same in PostgreSQL 14 to 18.  Pages must have the
 * default size. */
#ifndef HF_AGENTS_POSTGRES_WAL_H
#define HF_AGENTS_POSTGRES_WAL_H

#include <stdbool.h>

#include "agents/database/history.h"
#include "lib/arena.h"

enum { WAL_PAGE = 8192, WAL_NAME_LENGTH = 24, WAL_SAMPLE = 64 };

/* The values of PostgreSQL's DBState that matter here. */
enum wal_state { WAL_SHUT_DOWN = 1, WAL_SHUT_DOWN_IN_RECOVERY = 2, WAL_IN_PRODUCTION = 6 };

/* The beginning of global/pg_control. */
struct wal_control {
    uint64_t system;
    uint32_t control_version, catalog_version;
    uint32_t state;
    int64_t time;
    uint64_t checkpoint, redo;
    uint32_t timeline;
};

struct wal {
    struct hf_arena *arena;
    const char *pgdata;
    struct wal_control control;
    struct history history; /* up to the newest timeline that has a segment */
    uint64_t segment_size;
};

struct wal_record {
    struct mark mark;
    uint64_t previous, end, next;
    bool is_commit;
    bool is_shutdown; /* the checkpoint of a shutdown, or of the end of a crash recovery */
    /* The first bytes, as they are in the file. */
    unsigned char sample[WAL_SAMPLE];
    size_t sample_length;
};

/* These two return false if the directory has no control file. */
bool wal_read_control(const char *pgdata, struct wal_control *control);
bool wal_open(struct wal *wal, struct hf_arena *arena, const char *pgdata);

/* Reads a position such as "0/16B3748".  Returns 0 for anything else. */
uint64_t wal_parse_position(const char *text);
/* Reads the history file of a timeline. */
struct history wal_parse_history(struct hf_arena *arena, uint32_t timeline, const char *text);
/* Returns false unless the name begins with that of a segment. */
bool wal_parse_name(const struct wal *wal, const char *name, struct timeline *segment);

/* Reads the record that begins at the position.  Returns false unless it is complete and intact. */
bool wal_read(const struct wal *wal, uint64_t position, struct wal_record *record);
/* Whether the record is in the log, or is so old that its segment has been removed. */
bool wal_has(const struct wal *wal, struct mark mark);
/* Returns the last record that ends at or before the limit, or no mark.  `known' is an earlier record, or no
 * mark. */
struct mark wal_last(const struct wal *wal, struct mark known, uint64_t limit);
/* Whether a transaction commits between the position and the last record.  If the log cannot be read, the
 * answer is yes. */
bool wal_has_commit(const struct wal *wal, uint64_t position, struct mark last);
/* Returns the position after the first shutdown from this position on, or HISTORY_OPEN_END. */
uint64_t wal_find_restart(const struct wal *wal, uint64_t position);
/* Makes the log durable from this position on. */
void wal_sync(const struct wal *wal, uint64_t position);

#endif
