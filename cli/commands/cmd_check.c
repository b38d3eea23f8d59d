/* cmd_check.c - `holdfast check': the health report, built from freshly collected facts. */
#include <unistd.h>

#include "cli/check/answers.h"
#include "cli/check/commands.h"
#include "cli/check/facts.h"
#include "cli/session/snapshot.h"
#include "cli/shell/command.h"
#include "status/observed/observed.h"
#include "status/render/check.h"

static void check_this_machine(struct session *session, bool daemon_hangs)
{
    HF_CLEANUP(survey_clear) struct survey survey = survey_begin(NULL, false);
    HF_CLEANUP(findings_clear) struct findings findings = {0};
    char host[256] = "";
    struct status_fresh_facts fresh = {.node = host};

    gethostname(host, sizeof(host) - 1);
    survey_machine(&survey, NULL);
    if (daemon_hangs)
        finding_set_remedy(findings_add(&findings, FINDING_DAEMON_NOT_RUNNING, SEVERITY_DEGRADED, "holdfastd",
                                        host, "holdfastd is not responding on %s", host),
                           "systemctl restart holdfastd");
    fresh.text = hf_buf_text(&survey.facts);
    observed_judge_without_cluster(&fresh, 1, &findings);
    check_write(session->writer, &findings, &fresh, 1, false);
    session->verdict = !check_is_ready(&findings);
}

struct hf_error *run_check(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(check_answers_clear) struct check_answers answers = check_answers_ask(session, false);
    HF_CLEANUP(snapshot_clear)
    struct snapshot snapshot = {.fresh = answers.list, .fresh_count = answers.count};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = snapshot_take(session, &snapshot);

    if (snapshot_arbiter_instead(session, &error, ARBITER_VIEW_CHECK))
        return NULL;
    if (snapshot.cib == NULL) {
        check_this_machine(session, hf_error_kind(error) == HF_TIMED_OUT);
        return NULL;
    }
    if (error != NULL)
        return HF_STEAL(error);
    check_commands_beside_vips(snapshot.cib, &snapshot.report->findings);
    check_write(session->writer, &snapshot.report->findings, answers.list, answers.count, true);
    session->verdict = !check_is_ready(&snapshot.report->findings);
    return NULL;
}
