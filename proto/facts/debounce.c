/* debounce.c - see debounce.h. */
#include "proto/facts/debounce.h"

#include <stdlib.h>

static const unsigned char key_field_counts[] = {
#define X(symbol, keyword, key_fields) key_fields,
    FACT_KINDS(X)
#undef X
};

static int64_t debounce_due(const struct debounce *old, const struct fact *fact, int64_t now)
{
    unsigned keys = key_field_counts[fact->kind];
    const struct fact *known;

    if (keys == 0 && fact->kind != FACT_CHANGING)
        return now;
    known = facts_find(&old->facts, fact->kind, fact->field[0], keys > 1 ? fact->field[1] : NULL);
    return known != NULL ? old->due[known - old->facts.item] : now + DEBOUNCE_MS;
}

static void debounce_mark_removed_files(const struct debounce *old, struct facts *facts, int64_t now)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf marks = {0};

    for (size_t i = 0; i < old->facts.count; i++) {
        const struct fact *fact = &old->facts.item[i];

        if ((fact->kind == FACT_FILE || (fact->kind == FACT_CHANGING && old->due[i] > now)) &&
            facts_find(facts, FACT_FILE, fact->field[0], NULL) == NULL)
            FACT_WRITE(&marks, FACT_CHANGING, fact->field[0]);
    }
    facts_parse(facts, marks.data);
}

void debounce_set(struct debounce *debounce, const char *text, int64_t now)
{
    struct debounce next = {0};

    facts_parse(&next.facts, text);
    debounce_mark_removed_files(debounce, &next.facts, now);
    next.due = hf_calloc(next.facts.count + 1, sizeof(*next.due));
    for (size_t i = 0; i < next.facts.count; i++)
        next.due[i] = debounce_due(debounce, &next.facts.item[i], now);
    debounce_clear(debounce);
    *debounce = next;
}

int64_t debounce_write(const struct debounce *debounce, int64_t now, struct hf_buf *text)
{
    int64_t next = INT64_MAX;

    for (size_t i = 0; i < debounce->facts.count; i++) {
        const struct fact *fact = &debounce->facts.item[i];
        bool waiting = debounce->due[i] > now;

        if (text->length > DEBOUNCE_TEXT_LIMIT) {
            FACT_WRITE(text, FACT_UNOBSERVED, "size", "there are too many facts to publish");
            break;
        }
        if (waiting && debounce->due[i] < next)
            next = debounce->due[i];
        if (waiting && (fact->kind == FACT_FILE || fact->kind == FACT_CHANGING))
            FACT_WRITE(text, FACT_CHANGING, fact->field[0]);
        else if (!waiting && fact->kind != FACT_CHANGING)
            fact_write(text, fact->kind, fact->field, FACT_FIELDS);
    }
    return next;
}

void debounce_clear(struct debounce *debounce)
{
    facts_clear(&debounce->facts);
    free(debounce->due);
    debounce->due = NULL;
}
