/* cmd_apply.c - `holdfast apply', which makes the configuration match a description in files. */
#include <stdbool.h>
#include <string.h>

#include "cli/apply/description.h"
#include "cli/apply/equivalence.h"
#include "cli/apply/prediction.h"
#include "cli/apply/rollback.h"
#include "cli/postgres/setup.h"
#include "cli/session/outages.h"
#include "cli/session/result.h"
#include "cli/shell/command.h"
#include "lib/print.h"
#include "lib/xml.h"

#define ROLLBACK_OPTION "--rollback-after"

enum { ROLLBACK_MIN_MS = 1000, ROLLBACK_MAX_MS = 60 * 60 * 1000, EXIT_DIFFERS = 1 };

struct request {
    char **files;
    int count;
    bool check;
    const char *rollback; /* as typed, or NULL */
    int64_t rollback_ms;
};

static xmlNode *configuration_of(const xmlDoc *cib)
{
    return hf_xml_child(xmlDocGetRootElement(cib), "configuration");
}

static struct hf_error *read_request(const struct session *session, int argc, char **argv,
                                     struct request *request)
{
    *request = (struct request){.files = argv + 1};
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--check") == 0)
            request->check = true;
        else if (strcmp(argv[i], ROLLBACK_OPTION) == 0 && i + 1 < argc)
            request->rollback = argv[++i];
        else if (strncmp(argv[i], ROLLBACK_OPTION "=", strlen(ROLLBACK_OPTION "=")) == 0)
            request->rollback = strchr(argv[i], '=') + 1;
        else
            request->files[request->count++] = argv[i];
    }
    if (request->rollback == NULL)
        return NULL;
    if (!parse_duration(request->rollback, &request->rollback_ms) || request->rollback_ms < ROLLBACK_MIN_MS ||
        request->rollback_ms > ROLLBACK_MAX_MS)
        return hf_error_new(HF_USAGE,
                            "invalid time '%s' for " ROLLBACK_OPTION "\nhint: use a time from 1s to 1h",
                            request->rollback);
    if (!request->check && !session->dry_run && (session->file != NULL || session_is_collecting(session)))
        return hf_error_new(HF_USAGE,
                            ROLLBACK_OPTION " works only for an immediate change to a running cluster");
    return NULL;
}

static void write_result(struct hf_writer *writer, bool changed)
{
    hf_write_bool(writer, "changed", NULL, changed);
    hf_write_string(writer, "result", NULL, changed ? "changed" : "unchanged");
}

static struct hf_error *write_preview(struct hf_writer *writer, const xmlDoc *before, const xmlDoc *after,
                                      bool differs)
{
    configure_write_differences(writer, configuration_of(before), configuration_of(after));
    if (differs)
        return prediction_write(writer, after);
    hf_write_list(writer, "actions");
    hf_write_end(writer);
    return NULL;
}

static struct hf_error *check(struct session *session, const struct request *request, xmlDoc *before,
                              xmlDoc *after)
{
    bool differs = false;
    struct hf_error *error = session_check_change(session, before, after, &differs);

    write_result(session->writer, differs);
    if (error == NULL)
        error = write_preview(session->writer, before, after, differs);
    if (error != NULL)
        return error;
    if (!differs) {
        hf_write_line(session->writer, "The configuration matches the description, and would be unchanged.");
        return NULL;
    }
    outages_warn(configuration_of(before), configuration_of(after), session->file == NULL);
    session->verdict = request->check ? EXIT_DIFFERS : 0;
    return result_add(session, NULL, "The configuration differs from the description:");
}

static struct hf_error *commit_with_timer(struct session *session, const struct request *request,
                                          const xmlNode *before, const xmlNode *after, bool *changed)
{
    struct rollback_timer timer;
    struct hf_error *error = rollback_arm(&timer, session, before, after, request->rollback_ms);

    if (error != NULL)
        return error;
    session->wait_ms = -1;
    error = session_change_step(session, before, after, STEP_DESCRIBED, changed);

    /* Without an answer, the change may have been made. */
    bool uncertain = hf_error_kind(error) == HF_TIMED_OUT || hf_error_kind(error) == HF_FAILED;

    if (!*changed && !uncertain) {
        rollback_cancel(&timer);
        return error;
    }
    result_print(session, error == NULL);
    hf_print_message(
        "Waiting %s. The change is rolled back unless the cluster is healthy then, even if you disconnect.\n",
        request->rollback);

    struct hf_error *outcome = rollback_wait(&timer);

    if (outcome == NULL)
        return result_add(session, error, "The cluster is healthy.");
    hf_error_free(error);
    return outcome;
}

static struct hf_error *commit(struct session *session, const struct request *request, const xmlDoc *before,
                               const xmlDoc *after)
{
    const xmlNode *old = configuration_of(before), *wanted = configuration_of(after);
    bool changed = false;
    struct hf_error *error = request->rollback != NULL && !equivalence_holds(old, wanted)
                                 ? commit_with_timer(session, request, old, wanted, &changed)
                                 : session_change_step(session, old, wanted, STEP_DESCRIBED, &changed);

    if (error != NULL)
        return error;
    write_result(session->writer, changed);
    hf_write_line(session->writer, "Configuration %s.", changed ? "changed" : "unchanged");
    return session->json ? write_preview(session->writer, before, after, changed) : NULL;
}

static struct hf_error *apply(struct session *session, const struct request *request)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
    struct hf_error *error = session_cib(session, &before);

    if (error != NULL)
        return error;
    if (configuration_of(before) == NULL)
        return hf_error_new(HF_REFUSED, "the CIB has no <configuration>");
    after = xmlCopyDoc(before, 1);
    error = description_build(session, request->files, request->count, configuration_of(before),
                              configuration_of(after));
    if (error == NULL && !request->check)
        error = postgres_setup(session, configuration_of(before), configuration_of(after));
    if (error != NULL)
        return error;
    return request->check || session->dry_run ? check(session, request, before, after)
                                              : commit(session, request, before, after);
}

struct hf_error *run_apply(struct session *session, int argc, char **argv)
{
    struct request request;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = read_request(session, argc, argv, &request);

    if (error == NULL)
        error = apply(session, &request);
    /* With --check, exit status 1 must mean a difference and nothing else. */
    if (request.check && hf_error_kind(error) == HF_FAILED)
        return hf_error_new(HF_REFUSED, "%s", hf_error_text(error));
    return HF_STEAL(error);
}
