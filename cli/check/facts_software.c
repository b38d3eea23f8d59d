/* facts_software.c - see facts.h: the installed versions and the time service. */
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/timex.h>
#include <unistd.h>

#include "cli/check/facts.h"
#include "lib/distribution.h"
#include "lib/process/program.h"

enum { PROGRAM_MS = 5000 };

static bool runs_any(const char *const *programs, size_t count)
{
    glob_t found = {0};
    bool runs = false;

    glob("/proc/[0-9]*/comm", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && !runs; i++) {
        char name[32] = "";
        FILE *file = fopen(found.gl_pathv[i], "re");

        if (file == NULL)
            continue;
        if (fgets(name, sizeof(name), file) != NULL)
            name[strcspn(name, "\n")] = '\0';
        fclose(file);
        for (size_t p = 0; p < count; p++)
            runs = runs || strcmp(name, programs[p]) == 0;
    }
    globfree(&found);
    return runs;
}

/* Some time services do not tell the kernel that the clock is synchronized. A container uses the host's
 * clock. */
static void add_timekeeper(struct survey *survey)
{
    static const char *const services[] = {"chronyd", "ntpd",    "systemd-timesyn",
                                           "ptp4l",   "phc2sys", "timemaster"};
    struct timex state = {0};
    bool kept = adjtimex(&state) >= 0 && (state.status & STA_UNSYNC) == 0;

    if (access("/run/systemd/container", F_OK) == 0)
        return;
    SURVEY_FACT(survey, FACT_TIMEKEEPER,
                kept || runs_any(services, HF_ARRAY_LENGTH(services)) ? "yes" : "no");
}

/* Parses "Corosync Cluster Engine, version '3.1.7'". */
static void add_corosync_version(struct survey *survey)
{
    char *argv[] = {(char *)"corosync", (char *)"-v", NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf output = {0};
    struct hf_error *error = program_call(argv, NULL, PROGRAM_MS, &output);
    const char *version = error == NULL ? strchr(hf_buf_text(&output), '\'') : NULL;

    if (version != NULL) {
        HF_CLEANUP(hf_freep) char *number = hf_strndup(version + 1, strcspn(version + 1, "'"));

        SURVEY_FACT(survey, FACT_COROSYNC, number);
    }
    hf_error_free(error);
}

/* These facts never affect the verdict, so they are not published. */
void survey_software(struct survey *survey)
{
    if (survey->published)
        return;
    SURVEY_FACT(survey, FACT_VERSION, HF_VERSION);
    SURVEY_FACT(survey, FACT_PACKAGE_MANAGER, hf_package_manager());
    add_corosync_version(survey);
    add_timekeeper(survey);
}
