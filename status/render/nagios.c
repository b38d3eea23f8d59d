/* nagios.c - see nagios.h. */
#include "status/render/nagios.h"

#include <string.h>

#include "lib/alloc.h"
#include "status/render/findings.h"

/* NRPE passes on only 1024 bytes. */
enum { NAGIOS_UNKNOWN = 3, FINDINGS_SHOWN = 3, MESSAGE_BYTES = 240 };

/* Appends the start of the text's first line. A '|' would begin the performance data. */
static void put_text(struct hf_buf *line, const char *text)
{
    for (size_t i = 0; text[i] != '\0' && text[i] != '\n'; i++) {
        bool inside_character = ((unsigned char)text[i] & 0xc0) == 0x80;

        if (i >= MESSAGE_BYTES && !inside_character) {
            hf_buf_puts(line, "...");
            return;
        }
        hf_buf_add(line, text[i] == '|' ? "/" : &text[i], 1);
    }
}

static void write_line(struct hf_writer *writer, const struct hf_buf *line)
{
    hf_write_string(writer, "summary", NULL, hf_buf_text(line));
    hf_write_line(writer, "%s", hf_buf_text(line));
}

int nagios_write(struct hf_writer *writer, const char *name, const struct findings *findings,
                 const char *performance)
{
    static const char *const states[] = {"OK", "WARNING", "CRITICAL"};
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    enum verdict verdict = findings_verdict(findings);
    int problems = 0;

    hf_buf_printf(&line, "HOLDFAST %s - ", states[verdict]);
    put_text(&line, name);
    hf_buf_printf(&line, " is %s", verdict_name(verdict));
    for (size_t i = 0; i < findings->count; i++) {
        if (findings->item[i].severity == SEVERITY_INFO || ++problems > FINDINGS_SHOWN)
            continue;
        hf_buf_puts(&line, problems == 1 ? ": " : "; ");
        put_text(&line, findings->item[i].message);
    }
    if (problems > FINDINGS_SHOWN)
        hf_buf_printf(&line, "; and %d more", problems - FINDINGS_SHOWN);
    hf_buf_printf(&line, " | %s%sproblems=%d;;;0", performance, *performance != '\0' ? " " : "", problems);
    write_line(writer, &line);
    findings_write_json(writer, findings);
    return (int)verdict;
}

int nagios_write_unknown(struct hf_writer *writer, const char *reason)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};

    hf_buf_puts(&line, "HOLDFAST UNKNOWN - ");
    put_text(&line, reason);
    write_line(writer, &line);
    return NAGIOS_UNKNOWN;
}
