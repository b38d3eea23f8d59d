/* unit_journal.c - see unit_journal.h. */
#include "daemon/runner/unit_journal.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "lib/process/program.h"
#include "lib/secret.h"
#include "lib/utf8.h"

/* A failover waits for this. */
enum { JOURNAL_MS = 150, JOURNAL_BYTES = 256 * 1024, LINE_BYTES = 160, LINES = 3 };
enum { RECENT_S = 60, US_PER_S = 1000000 };

/* The unit then keeps the result of its previous run. */
static bool was_skipped(sd_bus *bus, const char *path)
{
    uint64_t tested = 0;
    int is_met = 1;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Unit", "ConditionResult", NULL, 'b', &is_met);
    if (!is_met)
        sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Unit", "ConditionTimestampMonotonic", NULL,
                                    't', &tested);
    return tested != 0;
}

static void put_ending(sd_bus *bus, const char *unit, const char *otherwise, struct hf_buf *text)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    HF_CLEANUP(hf_freep) char *result = systemd_get_text(bus, path, SYSTEMD ".Service", "Result");
    const char *how = result != NULL ? result : "";
    int status = 0;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Service", "ExecMainStatus", NULL, 'i', &status);
    if (was_skipped(bus, path))
        hf_buf_puts(text, "systemd has skipped its start, because a condition is not met");
    else if (strcmp(how, "exit-code") == 0 && status != 0)
        hf_buf_printf(text, "it exited with status %d", status);
    else if (strcmp(how, "exit-code") == 0)
        hf_buf_puts(text, "one of its commands failed");
    else if ((strcmp(how, "signal") == 0 || strcmp(how, "core-dump") == 0) && status != 0)
        hf_buf_printf(text, "it was ended by signal %d", status);
    else if (strcmp(how, "oom-kill") == 0)
        hf_buf_puts(text, "it ran out of memory");
    else
        hf_buf_puts(text, otherwise);
}

/* Returns 0 if systemd has unloaded the unit, which it does with one that is inactive and has not failed. */
static uint64_t last_start_us(sd_bus *bus, const char *unit)
{
    HF_CLEANUP(hf_freep) char *path = systemd_unit_path(unit);
    uint64_t started_us = 0;

    sd_bus_get_property_trivial(bus, SYSTEMD, path, SYSTEMD ".Unit", "InactiveExitTimestamp", NULL, 't',
                                &started_us);
    return started_us;
}

/* What an earlier instance has written may describe a fault that has been repaired since. */
static char *since_option(uint64_t started_us)
{
    uint64_t oldest_us = (uint64_t)(time(NULL) - RECENT_S) * US_PER_S;

    if (started_us > oldest_us)
        oldest_us = started_us;
    return hf_asprintf("--since=@%" PRIu64 ".%06" PRIu64, oldest_us / US_PER_S, oldest_us % US_PER_S);
}

/* With --since, older versions of journalctl print the first lines, unless the order is reversed.  If the
 * time of the start is unknown, systemd's own messages are included.  They tell what has happened, and
 * displace old lines. */
static void put_last_lines(sd_bus *bus, const char *unit, struct hf_buf *text)
{
    uint64_t started_us = last_start_us(bus, unit);
    HF_CLEANUP(hf_freep) char *since = since_option(started_us), *about = hf_asprintf("UNIT=%s", unit);
    HF_CLEANUP(hf_freep)
    char *program = program_find("journalctl"), *match = hf_asprintf("_SYSTEMD_UNIT=%s", unit);
    char *argv[] = {program,
                    (char *)"--quiet",
                    (char *)"--output=cat",
                    (char *)"--lines=3",
                    (char *)"--reverse",
                    since,
                    match,
                    started_us == 0 ? (char *)"+" : NULL,
                    about,
                    NULL};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    const char *separator = "; its last messages: ", *lines[LINES];
    size_t count = 0;

    if (program != NULL)
        hf_error_free(program_run(&(struct hf_child_spec){.path = program, .argv = argv}, JOURNAL_MS,
                                  JOURNAL_BYTES, &result));
    for (char *rest = result.output.data, *line; count < LINES && (line = strsep(&rest, "\n")) != NULL;)
        if (*line != '\0')
            lines[count++] = line;
    while (count > 0) {
        HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(lines[--count]);

        hf_buf_printf(text, "%s%.*s", separator, LINE_BYTES, masked);
        separator = " | ";
    }
}

char *unit_journal_explain(sd_bus *bus, const char *unit, const char *otherwise)
{
    struct hf_buf text = {0};

    put_ending(bus, unit, otherwise, &text);
    put_last_lines(bus, unit, &text);
    return hf_utf8_clean(hf_buf_take(&text), HF_CHARS_LINE);
}
