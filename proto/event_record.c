/* event_record.c - see event_record.h. */
#include "proto/event_record.h"

#include <inttypes.h>
#include <stdlib.h>

#include "lib/fields.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "lib/xml.h"

static const char *const names[] = {
    [RECORD_LOG] = EVENT_RECORD_PLAIN, [RECORD_DETAIL] = "@detail",     [RECORD_NOTICE] = "@notice",
    [RECORD_JOINED] = "@joined",       [RECORD_LOST] = "@lost",         [RECORD_CRASHED] = "@crashed",
    [RECORD_LEFT] = "@left",           [RECORD_QUORUM] = "@quorum",     [RECORD_NO_QUORUM] = "@no-quorum",
    [RECORD_ORDERED] = "@ordered",     [RECORD_DONE] = "@done",         [RECORD_FAILED] = "@failed",
    [RECORD_MOVED] = "@moved",         [RECORD_VERDICT] = "@verdict",   [RECORD_ADOPTED] = "@adopted",
    [RECORD_FINDING] = "@finding",     [RECORD_RESOLVED] = "@resolved", [RECORD_REMOVED] = "@removed",
    [RECORD_ALONE] = "@alone",         [RECORD_TAKEN] = "@taken",
};

static bool is_set(const char *text)
{
    return text != NULL && *text != '\0';
}

char *event_record_encode(const struct event_record *record)
{
    HF_CLEANUP(hf_freep) char *reason = is_set(record->reason) ? hf_secret_masked(record->reason) : NULL;
    struct hf_buf line = {0};

    hf_buf_puts(&line, names[record->kind]);
    hf_field_put(&line, record->subject);
    hf_field_put(&line, record->task);
    hf_field_put(&line, record->node);
    hf_field_put(&line, record->from);
    hf_field_put(&line, reason);
    if (record->ms > 0)
        hf_buf_printf(&line, "\t%" PRId64, record->ms);
    while (line.data[line.length - 1] == '\t')
        line.data[--line.length] = '\0';
    return hf_utf8_clean(hf_buf_take(&line), HF_CHARS_LINE);
}

bool event_record_decode(char *line, struct event_record *record)
{
    const char *name;

    if (*line != '@')
        return false;
    name = hf_field_next(&line);
    record->kind = RECORD_LOG; /* also for a kind from a later version */
    for (size_t i = 0; i < HF_ARRAY_LENGTH(names); i++)
        if (strcmp(names[i], name) == 0)
            record->kind = (enum record_type)i;
    record->subject = hf_field_next(&line);
    record->task = hf_field_next(&line);
    record->node = hf_field_next(&line);
    record->from = hf_field_next(&line);
    record->reason = hf_field_next(&line);
    if (!hf_parse_int64(hf_field_next(&line), &record->ms) || record->ms < 0 || record->ms > UINT32_MAX)
        record->ms = 0;
    return true;
}

void event_record_describe_move(struct hf_buf *out, const struct event_record *record)
{
    int64_t tenths = record->ms / 100 + (record->ms % 100 > 0); /* rounded up, to remain an upper bound */
    int64_t hundredths = record->ms / 10 + (record->ms % 10 > 0);

    if (!is_set(record->from)) {
        hf_buf_printf(out, "became active on %s", record->node);
        return;
    }
    hf_buf_printf(out, "moved from %s to %s", record->from, record->node);
    if (is_set(record->reason))
        hf_buf_printf(out, " (%s%s", record->reason, tenths > 0 ? "; " : ")");
    if (tenths > 0 && record->ms < 990) /* a tenth would be too coarse */
        hf_buf_printf(out, "%soutage at most %g s)", is_set(record->reason) ? "" : " (",
                      (double)hundredths / 100);
    else if (tenths > 0)
        hf_buf_printf(out, "%soutage at most %" PRId64 ".%d s)", is_set(record->reason) ? "" : " (",
                      tenths / 10, (int)(tenths % 10));
}
