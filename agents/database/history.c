/* history.c - see history.h. */
#include "agents/database/history.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

const char *mark_format(struct mark mark, char text[MARK_TEXT])
{
    snprintf(text, MARK_TEXT, "%" PRIX64 ":%" PRIX32 ":%" PRIX64 ":%" PRIX32, mark.system, mark.timeline,
             mark.position, mark.checksum);
    return text;
}

struct mark mark_parse(const char *text)
{
    uint64_t field[4];

    for (int i = 0; i < 4; i++) {
        char *end;

        if (text == NULL || !isxdigit((unsigned char)*text))
            return (struct mark){0};
        field[i] = strtoull(text, &end, 16);
        text = *end == ':' ? end + 1 : NULL;
    }
    return (struct mark){field[0], (uint32_t)field[1], field[2], (uint32_t)field[3]};
}

struct mark mark_later(struct mark one, struct mark other)
{
    return other.position > one.position ? other : one;
}

uint32_t history_current(const struct history *history)
{
    return history_timeline_at(history, HISTORY_OPEN_END);
}

uint32_t history_timeline_at(const struct history *history, uint64_t position)
{
    for (size_t i = history->count; i > 0; i--)
        if (history->at[i - 1].begin <= position)
            return history->at[i - 1].id;
    return 0;
}

static uint64_t history_begin(const struct history *history, size_t index)
{
    return index < history->count ? history->at[index].begin : HISTORY_OPEN_END;
}

uint64_t history_fork(const struct history *one, const struct history *other)
{
    size_t i = 0;

    while (i < one->count && i < other->count && one->at[i].id == other->at[i].id &&
           one->at[i].begin == other->at[i].begin)
        i++;
    return history_begin(one, i) < history_begin(other, i) ? history_begin(one, i) : history_begin(other, i);
}
