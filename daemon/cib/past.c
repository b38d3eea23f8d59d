/* past.c - see past.h. */
#include "daemon/cib/past.h"

#include <string.h>

#include "daemon/cib/log.h"
#include "lib/buf.h"

enum { PAST_LIMIT = 1024 }; /* changes */

/* Digest a covers only the operations, without the header that names the requester and the version.  Digest b
 * identifies this exact request. */
static struct cib_digest digest_of(const struct cib_record *record)
{
    const char *head = record->length == 0 ? NULL : memchr(record->change, '>', record->length);
    size_t skip = head == NULL ? 0 : (size_t)(head + 1 - record->change);
    struct cib_digest when = {(uint64_t)record->time, 0};

    return (struct cib_digest){
        .a = cib_digest_bytes(record->change + skip, record->length - skip).a,
        .b = cib_digest_pair(when, cib_digest_bytes(record->change, record->length)).b,
    };
}

static void forget_oldest(struct cib_past *past)
{
    size_t half = past->count / 2;

    past->count -= half;
    past->base += half;
    memmove(past->changes, past->changes + half, past->count * sizeof(*past->changes));
}

static void note_last(struct cib_past *past, const struct cib_record *record, struct cib_digest change)
{
    free(past->origin);
    free(past->user);
    past->number = record->lineage.version.epoch;
    past->change = change;
    past->time = record->time;
    past->origin = hf_strdup(record->origin == NULL ? "" : record->origin);
    past->user = hf_strdup(record->user == NULL ? "" : record->user);
}

void cib_past_add(struct cib_past *past, const struct cib_record *record)
{
    uint64_t number = record->lineage.version.epoch;
    struct cib_digest change = digest_of(record);

    if (past->base + past->count + 1 != number) {
        past->base = number - 1;
        past->count = 0;
    }
    if (past->count == PAST_LIMIT)
        forget_oldest(past);
    hf_grow(&past->changes, &past->capacity, past->count + 1, sizeof(*past->changes));
    past->changes[past->count++] = change;
    if (record->origin == NULL || strcmp(record->origin, CIB_ORIGIN_MEMBERS) != 0)
        note_last(past, record, change);
}

enum cib_past_verdict cib_past_find(const struct cib_past *past, uint64_t head, uint64_t number,
                                    struct cib_digest change)
{
    bool known = past->base + past->count == head;

    /* This history is shorter than the other, so it cannot contain all of the other's changes. */
    if (number > head)
        return CIB_PAST_LACKS;
    for (size_t i = 0; known && i < past->count; i++)
        if (past->changes[i].a == change.a &&
            (past->changes[i].b == change.b ||
             past->base + 1 + i >= number)) /* the same request, or a retry */
            return CIB_PAST_HAS;
    return known && number > past->base ? CIB_PAST_LACKS : CIB_PAST_UNKNOWN;
}

void cib_past_clear(struct cib_past *past)
{
    free(past->changes);
    free(past->origin);
    free(past->user);
    *past = (struct cib_past){0};
}
