/* unit_properties.c - see unit_properties.h. */
#include "cli/check/unit_properties.h"

#include <string.h>

#include "lib/alloc.h"
#include "lib/clock.h"
#include "lib/process/program.h"

/* Limits each call, and the age of a survey that still makes one, so that the node answers in time. */
enum { SYSTEMCTL_MS = 3000 };

static bool unit_properties_are_late(const struct survey *survey)
{
    return hf_realtime_ns() - survey->began_ns > (int64_t)SYSTEMCTL_MS * 1000000;
}

char *unit_properties_ask(struct survey *survey, const char *units, const char *properties)
{
    HF_CLEANUP(hf_freep) char *option = hf_asprintf("--property=%s", properties), *names = hf_strdup(units);
    char **argv = hf_calloc(strlen(units) + 6, sizeof(*argv)), **next = argv;
    struct hf_buf lines = {0};

    *next++ = (char *)"systemctl";
    *next++ = (char *)"show";
    *next++ = option;
    *next++ = (char *)"--";
    for (char *rest = names, *name; (name = strsep(&rest, " ")) != NULL;)
        if (*name != '\0')
            *next++ = name;
    if (!unit_properties_are_late(survey))
        hf_error_free(program_call(argv, NULL, SYSTEMCTL_MS, &lines));
    free(argv);
    if (lines.length == 0 && unit_properties_are_late(survey))
        survey->has_skipped_units = true;
    return hf_buf_take(&lines);
}

char *unit_properties_get(const char *lines, const char *property)
{
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("\n%s", lines), *start = hf_asprintf("\n%s=", property);
    const char *found = strstr(text, start), *value = found == NULL ? "" : found + strlen(start);

    return hf_strndup(value, strcspn(value, "\n"));
}
