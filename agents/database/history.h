/* history.h - positions in the log of a replicated database, and the history of its primaries.  This module
 * is pure.
 *
 * Each promotion of a standby begins a timeline, which branches off the previous one at some position. */
#ifndef HF_AGENTS_DATABASE_HISTORY_H
#define HF_AGENTS_DATABASE_HISTORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define HISTORY_OPEN_END UINT64_MAX

/* Identifies one log record.  Two copies that were written separately can have different records at the same
 * position of the same timeline, and the checksum tells them apart. */
struct mark {
    uint64_t system;   /* identifies the database; all its copies share it */
    uint32_t timeline; /* 0 if there is no mark */
    uint64_t position; /* where the record begins */
    uint32_t checksum;
};

struct timeline {
    uint32_t id;
    uint64_t begin;
};

/* The oldest timeline comes first. */
struct history {
    struct timeline *at;
    size_t count;
};

enum { MARK_TEXT = 64 };

/* The text is one word.  It is valid until the end of the enclosing block. */
#define MARK_FORMAT(mark) mark_format((mark), (char[MARK_TEXT]){0})
const char *mark_format(struct mark mark, char text[MARK_TEXT]);
/* Reads the first word of the text.  Returns no mark if the text is NULL or invalid. */
struct mark mark_parse(const char *text);
/* Returns the later of two marks from one history. */
struct mark mark_later(struct mark one, struct mark other);

/* These two return 0 for an empty history. */
uint32_t history_current(const struct history *history);
uint32_t history_timeline_at(const struct history *history, uint64_t position);
/* Returns the position at which two histories part, or HISTORY_OPEN_END if they are equal. */
uint64_t history_fork(const struct history *one, const struct history *other);

#endif
