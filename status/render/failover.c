/* failover.c - see failover.h. */
#include "status/render/failover.h"

#include <string.h>

#include "status/timing.h"

static const struct {
    const char *name; /* in JSON */
    const char *text;
} waits[] = {
    [FAILOVER_LEASE] = {"lease", " (lease)"},
    [FAILOVER_ADVERTS] = {"adverts", " (missed VRRP adverts)"},
    [FAILOVER_DETECTION] = {"detection", " (detection by corosync)"},
    [FAILOVER_FENCING] = {"fencing", " plus fencing"},
    [FAILOVER_WATCHDOG] = {"watchdog", " (watchdog)"},
    [FAILOVER_DRAIN] = {"drain", " (drain)"},
    [FAILOVER_STOP_TIMEOUT] = {"stop-timeout", " (stop timeouts)"},
    [FAILOVER_OPERATOR] = {"operator", "no automatic failover"},
};

void failover_write_json(struct hf_writer *writer, const struct failover *failover)
{
    if (failover == NULL) {
        hf_write_string(writer, "failover", NULL, NULL);
        return;
    }
    hf_write_object(writer, "failover");
    hf_write_string(writer, "waits-for", NULL, waits[failover->wait].name);
    if (failover->wait == FAILOVER_OPERATOR)
        hf_write_string(writer, "ms", NULL, NULL);
    else
        hf_write_int(writer, "ms", NULL, failover->ms);
    hf_write_string(writer, "standby", NULL, failover->standby);
    hf_write_end(writer);
}

static int64_t duration(const struct failover *failover)
{
    return failover->wait == FAILOVER_OPERATOR ? INT64_MAX : failover->ms;
}

static int compare(const struct failover *a, const struct failover *b)
{
    if (duration(a) != duration(b))
        return duration(a) < duration(b) ? -1 : 1;
    if (a->wait != b->wait)
        return a->wait < b->wait ? -1 : 1;
    return strcmp(a->standby != NULL ? a->standby : "", b->standby != NULL ? b->standby : "");
}

void failover_table_add(struct failover_table *table, const char *resource, const struct failover *failover)
{
    size_t at = 0;

    while (at < table->count && compare(&table->lines[at].failover, failover) < 0)
        at++;
    if (at == table->count || compare(&table->lines[at].failover, failover) != 0) {
        hf_grow(&table->lines, &table->capacity, table->count + 1, sizeof(*table->lines));
        memmove(&table->lines[at + 1], &table->lines[at], (table->count++ - at) * sizeof(*table->lines));
        table->lines[at] = (struct failover_line){.failover = *failover};
    }
    if (table->lines[at].count++ < table->limit)
        hf_buf_printf(&table->lines[at].names, " %s", resource);
}

static void write_line(struct hf_writer *writer, const struct failover_line *line, int limit)
{
    const struct failover *failover = &line->failover;
    HF_CLEANUP(hf_freep) char *time = status_timing_text(failover->ms);
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (failover->standby != NULL)
        hf_buf_printf(&text, "%s (lease; %s is ready to take over)", time, failover->standby);
    else
        hf_buf_printf(&text, "%s%s", failover->wait == FAILOVER_OPERATOR ? "" : time,
                      waits[failover->wait].text);
    hf_buf_printf(&text, ": [%s ]", hf_buf_text(&line->names));
    if (line->count > limit)
        hf_buf_printf(&text, " and %d more (holdfast status protection)", line->count - limit);
    hf_write_line(writer, "  * %s", hf_buf_text(&text));
}

void failover_table_write(struct hf_writer *writer, const struct failover_table *table)
{
    int omitted = 0;

    if (table->count == 0)
        return;
    hf_write_line(writer, "\nExpected Failover Time (until the start on another node):");
    for (size_t i = 0; i < table->count; i++) {
        /* The last line is the worst case, so it is always shown. */
        if (i < (size_t)table->limit || i + 1 == table->count)
            write_line(writer, &table->lines[i], table->limit);
        else
            omitted += table->lines[i].count;
    }
    if (omitted > 0)
        hf_write_line(writer, "  * %d more with other times (holdfast status protection)", omitted);
}

void failover_table_clear(struct failover_table *table)
{
    for (size_t i = 0; i < table->count; i++)
        hf_buf_free(&table->lines[i].names);
    free(table->lines);
    *table = (struct failover_table){0};
}
