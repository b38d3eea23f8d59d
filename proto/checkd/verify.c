/* verify.c - see verify.h. */
#include "proto/checkd/verify.h"

#include <stdlib.h>
#include <string.h>

#include "lib/process/program.h"
#include "proto/checkd/watch.h"
#include "proto/guard/track.h"

#define PREFIX "holdfast-checkd: "

enum { LIMIT_MS = 10000, LIMIT_BYTES = 64 * 1024 };

const char *check_watch_program(void)
{
    const char *path = getenv("HOLDFAST_CHECKD");

    return path != NULL ? path : HF_SBINDIR "/holdfast-checkd";
}

struct hf_error *check_verify(const char *name, const char *check)
{
    char *argv[] = {(char *)check_watch_program(), (char *)CHECK_VERIFY_COMMAND, NULL};
    HF_CLEANUP(hf_buf_free) struct hf_buf list = {0};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    struct hf_error *error;
    const char *said;

    check_watch_add(&list, name, check);
    error = program_run(&(struct hf_child_spec){.path = argv[0], .argv = argv, .input = list.data}, LIMIT_MS,
                        LIMIT_BYTES, &result);
    if (error != NULL || result.code == 0)
        return hf_error_wrap(error, "%s", name);
    said = hf_buf_text(&result.errors);
    said += strncmp(said, PREFIX, strlen(PREFIX)) == 0 ? strlen(PREFIX) : 0;
    return hf_error_new(HF_REFUSED, "%.*s", (int)strlen(said) - (*said != '\0'), said);
}

struct hf_error *check_verify_tracked(const char *entries)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(entries);
    struct hf_error *error = NULL;
    struct track_entry entry;

    for (char *rest = text; error == NULL && track_has_next(&rest);) {
        error = hf_error_wrap(track_parse_check(&rest, &entry), "track_check");
        if (error == NULL)
            error = check_verify("track_check", entry.subject);
    }
    return error;
}

enum check_verdict check_try_any(const char *list, char **reason)
{
    char *argv[] = {(char *)check_watch_program(), (char *)CHECK_ANY_COMMAND, NULL};
    HF_CLEANUP(program_result_free) struct program_result result = {0};
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error =
        program_run(&(struct hf_child_spec){.path = argv[0], .argv = argv, .input = list}, LIMIT_MS,
                    LIMIT_BYTES, &result);
    struct check_report report, failure = {0};
    bool is_conclusive = error == NULL && result.code == 0;

    for (char *rest = result.output.data, *line;
         (line = strsep(&rest, "\n")) != NULL && check_report_parse(line, &report);) {
        if (report.verdict == CHECK_PASSES)
            return CHECK_PASSES;
        is_conclusive = is_conclusive && (report.verdict == CHECK_FAILS || report.verdict == CHECK_TIMES_OUT);
        failure = failure.name != NULL ? failure : report;
    }
    if (!is_conclusive || failure.name == NULL)
        return CHECK_UNUSABLE;
    *reason = hf_asprintf("%s: %s", failure.name, failure.reason);
    return CHECK_FAILS;
}
