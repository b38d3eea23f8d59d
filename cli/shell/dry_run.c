/* dry_run.c - see dry_run.h. */
#include "cli/shell/dry_run.h"

#include <stdbool.h>

#include "cli/session/safeguards.h"
#include "lib/xml.h"

static xmlNode *configuration_of(const xmlDoc *cib)
{
    return hf_xml_child(xmlDocGetRootElement(cib), "configuration");
}

/* Replaces the command's own output, which describes the change as done. */
static struct hf_error *write_edits(struct session *session, bool *changes)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *before = NULL, *after = NULL;
    struct hf_error *error = session_base(session, &before);

    hf_writer_free(session->writer);
    session->writer = hf_writer_new(session->json ? HF_WRITER_JSON : HF_WRITER_TEXT);
    if (error == NULL)
        error = session_cib(session, &after);
    if (error == NULL)
        error = session_check_change(session, before, after, changes);
    if (error == NULL)
        error = safeguards_predict(session, &(struct safeguards_change){before, after, .has_status = true},
                                   &session->result.effects);
    if (error == NULL)
        configure_write_differences(session->writer, configuration_of(before), configuration_of(after));
    return error;
}

static struct hf_error *write_outcome(struct session *session)
{
    bool changes = false;
    struct hf_error *error = session_pending_count(session) > 0 ? write_edits(session, &changes) : NULL;

    if (error != NULL)
        return error;
    changes = changes || session->result.lines.length > 0;
    session->result.attempted = false;
    hf_write_bool(session->writer, "dry-run", NULL, true);
    hf_write_bool(session->writer, "would-change", NULL, changes);
    hf_write_line(session->writer, "Dry run: %s.",
                  changes ? "these changes were not made" : "nothing would change");
    return NULL;
}

struct hf_error *dry_run_command(struct session *session, const struct command *command, int argc,
                                 char **argv)
{
    struct session_pending *outer = session_begin_trial(session);
    struct hf_error *error;

    session->wait_ms = -1;
    error = command->run(session, argc, argv);
    if (error == NULL)
        error = write_outcome(session);
    session_end_trial(session, outer);
    return error;
}
