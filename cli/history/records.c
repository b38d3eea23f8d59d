/* records.c - see records.h. */
#include "cli/history/records.h"

#include <stdlib.h>
#include <string.h>

/* --- version 0.2.0 wrote only text, and this is the one place that interprets it --- */

/* Ends text at the separator, and returns what follows it, or NULL. */
static char *split(char *text, const char *separator)
{
    char *at = text == NULL ? NULL : strstr(text, separator);

    if (at == NULL)
        return NULL;
    *at = '\0';
    return at + strlen(separator);
}

/* The first and the last word of "web_start_0 on n1" */
static void read_old_order(char *key, const char *node, struct event_record *record)
{
    char *interval = strrchr(key, '_');
    char *task = interval == NULL ? NULL : memrchr(key, '_', (size_t)(interval - key));

    if (task == NULL)
        return;
    *interval = *task = '\0';
    record->kind = RECORD_ORDERED;
    record->subject = key;
    record->task = task + 1;
    record->node = node;
}

/* What follows "start of " in "start of web: done, exit code 0 (ok), 28 ms" */
static void read_old_result(const char *task, char *text, struct event_record *record)
{
    char *status = split(text, ": "), *code = split(status, ", exit code ");
    const char *took = code == NULL ? NULL : strrchr(code, ',');

    if (took == NULL || strcmp(status, "done") != 0 || *code != '0')
        return; /* a failure is shown as it was logged */
    record->kind = RECORD_DONE;
    record->subject = text;
    record->task = task;
    record->ms = (uint32_t)strtoul(took + 1, NULL, 10);
}

/* Splits text in place. */
static struct event_record record_of_old_text(char *text)
{
    /* A NULL first word is a name, and a NULL rest is anything. */
    static const struct {
        const char *first, *rest;
        enum record_type kind;
    } phrases[] = {
        {"in", "sync with the group", RECORD_JOINED},
        {NULL, "is in sync", RECORD_JOINED},
        {NULL, "left: its machine is not heard", RECORD_LOST},
        {NULL, "its machine is not heard", RECORD_LOST},
        {NULL, "left: its daemon ended", RECORD_CRASHED},
        {"everything", "here is stopped", RECORD_LEFT},
        {"this", "partition has quorum", RECORD_QUORUM},
        {"this", "partition has no quorum", RECORD_NO_QUORUM},
        {"this", "trouble is over", RECORD_NOTICE},
        {"configuration:", NULL, RECORD_DETAIL},
        {"fencing", NULL, RECORD_NOTICE},
        {NULL, "the guard promoted it", RECORD_DONE},
    };
    struct event_record record = {RECORD_LOG, "", "", "", "", "", 0};
    char *rest = split(text, " ");

    for (size_t i = 0; i < HF_ARRAY_LENGTH(phrases) && rest != NULL; i++) {
        if ((phrases[i].first != NULL && strcmp(phrases[i].first, text) != 0) ||
            (phrases[i].rest != NULL && strncmp(phrases[i].rest, rest, strlen(phrases[i].rest)) != 0))
            continue;
        split(text, ":");
        record.kind = phrases[i].kind;
        record.subject = record.node = phrases[i].first == NULL ? text : "";
        record.task = record.kind == RECORD_DONE ? "promote" : "";
        return record;
    }
    if (rest != NULL && strncmp(rest, "of ", 3) == 0)
        read_old_result(text, rest + 3, &record);
    else if (rest != NULL && strncmp(rest, "on ", 3) == 0 && strchr(rest + 3, ' ') == NULL)
        read_old_order(text, rest + strlen("on "), &record);
    return record;
}

/* --- lines --- */

/* Consumes a number and the following space. */
static bool take_number(const char **text, uint64_t *number)
{
    char *end;

    *number = strtoull(*text, &end, 10);
    if (end == *text || *end != ' ')
        return false;
    *text = end + 1;
    return true;
}

static bool read_line(const char *text, struct logged *line)
{
    uint64_t ms, priority;

    for (int i = 0; i < PLACE_PARTS; i++)
        if (!take_number(&text, &line->place[i]))
            return false;
    if (!take_number(&text, &ms) || !take_number(&text, &priority) || *text == '\0' || ms > INT64_MAX / 2)
        return false;
    line->ms = (int64_t)ms;
    line->priority = (int)priority;
    line->text = text;
    return true;
}

static void append(struct records *records, const struct logged *line)
{
    hf_grow(&records->item, &records->capacity, records->count + 1, sizeof(*records->item));
    records->item[records->count++] = *line;
}

static void read_log(struct hf_arena *arena, struct records *records, size_t writer,
                     const struct node_log *log)
{
    char *rest = log->text == NULL ? NULL : hf_arena_strdup(arena, log->text);
    struct logged line = {.writer = writer, .legacy = true};

    for (char *text; (text = strsep(&rest, "\n")) != NULL;) {
        if (event_record_decode(text, &line.record)) {
            line.legacy = false;
            continue;
        }
        if (read_line(text, &line)) {
            if (line.legacy)
                line.record = record_of_old_text(hf_arena_strdup(arena, line.text));
            append(records, &line);
        }
        line.legacy = true;
    }
}

static bool precedes(const struct logged *one, const struct logged *other)
{
    for (int i = 0; i < PLACE_PARTS; i++)
        if (one->place[i] != other->place[i])
            return one->place[i] < other->place[i];
    /* An operation can end before the CIB changes again. */
    return one->record.kind != RECORD_DONE && other->record.kind == RECORD_DONE;
}

/* The lines of each node keep their own order. */
struct records records_merge(struct hf_arena *arena, const struct node_log *logs, size_t count)
{
    struct records *of = hf_calloc(count + 1, sizeof(*of)), all = {0};
    size_t *next = hf_calloc(count + 1, sizeof(*next));

    for (size_t i = 0; i < count; i++)
        read_log(arena, &of[i], i, &logs[i]);
    for (;;) {
        const struct logged *best = NULL;

        for (size_t i = 0; i < count; i++)
            if (next[i] < of[i].count && (best == NULL || precedes(&of[i].item[next[i]], best)))
                best = &of[i].item[next[i]];
        if (best == NULL)
            break;
        append(&all, best);
        next[best->writer]++;
    }
    for (size_t i = 0; i < count; i++)
        free(of[i].item);
    free(of);
    free(next);
    return all;
}
