/* watch.c - see watch.h. */
#include "proto/checkd/watch.h"

#include <stdlib.h>
#include <string.h>

#include "lib/alloc.h"

static const char *const verdict_words[] = {
    [CHECK_PENDING] = "pending",     [CHECK_PASSES] = "passes",     [CHECK_FAILS] = "fails",
    [CHECK_TIMES_OUT] = "times-out", [CHECK_UNUSABLE] = "unusable",
};

static const char refused_word[] = "refused";

static void finish_line(struct hf_buf *out, const char *text)
{
    for (; *text != '\0'; text++)
        hf_buf_putc(out, *text == '\n' ? ' ' : *text);
    hf_buf_putc(out, '\n');
}

void check_watch_add(struct hf_buf *list, const char *name, const char *check)
{
    hf_buf_printf(list, "%s ", name);
    finish_line(list, check);
}

void check_report_print(struct hf_buf *out, const struct check_report *report)
{
    hf_buf_printf(out, "%s %u %u %s ", report->is_refused ? refused_word : verdict_words[report->verdict],
                  report->lag_ms, report->silence_ms, report->name);
    finish_line(out, report->reason != NULL ? report->reason : "");
}

bool check_report_parse(char *line, struct check_report *report)
{
    const char *word = strsep(&line, " "), *lag = strsep(&line, " "), *silence = strsep(&line, " ");

    report->lag_ms = lag != NULL ? (uint32_t)strtoul(lag, NULL, 10) : 0;
    report->silence_ms = silence != NULL ? (uint32_t)strtoul(silence, NULL, 10) : 0;
    report->name = strsep(&line, " ");
    report->reason = line;
    report->is_refused = strcmp(word, refused_word) == 0;
    if (report->is_refused)
        word = verdict_words[CHECK_FAILS];
    for (size_t i = 0; line != NULL && i < HF_ARRAY_LENGTH(verdict_words); i++) {
        report->verdict = (enum check_verdict)i;
        if (strcmp(word, verdict_words[i]) == 0)
            return true;
    }
    return false;
}
