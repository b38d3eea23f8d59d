/* failed_stops.c - see failed_stops.h.
 *
 * holdfastd does not exit while a resource may still be running, and systemctl waits for it without a word.
 */
#include "cli/commands/failed_stops.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/print.h"
#include "lib/xml.h"
#include "status/report.h"

enum { LOOK_MS = 1000 };

/* told has a line for each failure that was reported. */
static void warn_once(const struct status_failure *failure, struct hf_buf *told)
{
    HF_CLEANUP(hf_freep) char *line = hf_asprintf("\n%d %s\n", failure->call_id, failure->resource);
    const char *reason = failure->status != 0 ? failure->status_text : failure->rc_text;

    if (strstr(hf_buf_text(told), line) != NULL)
        return;
    hf_buf_puts(told, line);
    hf_print_message(
        "holdfast: warning: the stop of %s failed on %s: %s\n"
        "The resource may still be running, so the shutdown waits. Interrupting this command does not "
        "cancel the shutdown.\n"
        "hint: fix the cause or stop the service by hand, then run 'holdfast resource cleanup %.*s'\n",
        failure->resource, failure->node, *failure->exit_reason != '\0' ? failure->exit_reason : reason,
        (int)strcspn(failure->resource, ":"), failure->resource);
}

static void look(struct session *session, struct hf_buf *told)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *reply = NULL, *cib = NULL;
    HF_CLEANUP(status_report_freep) struct status_report *report = NULL;
    HF_CLEANUP(hf_error_freep)
    struct hf_error *error = session_call(session, "<query what=\"node\"/>", SESSION_CALL_MS, &reply);
    const char *self = hf_xml_get_or(hf_xml_child(xmlDocGetRootElement(reply), "node"), "name", "");

    if (error == NULL)
        error = session_cib(session, &cib);
    if (error == NULL)
        error = status_report_build(&(struct status_input){.cib = cib, .now = time(NULL)}, &report);
    for (int i = 0; error == NULL && i < report->model->n_failures; i++) {
        const struct status_failure *failure = &report->model->failures[i];

        if (strcmp(failure->operation, "stop") == 0 && strcmp(failure->node, self) == 0)
            warn_once(failure, told);
    }
}

pid_t failed_stops_watch(const struct session *session)
{
    pid_t parent = getpid(), watcher;
    struct hf_buf told = {0};
    struct session own;

    fflush(NULL);
    watcher = fork();
    if (watcher != 0)
        return watcher;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    session_init(&own);
    own.socket = session->socket;
    while (getppid() == parent) {
        hf_sleep_ms(LOOK_MS);
        look(&own, &told);
    }
    _exit(0);
}

void failed_stops_end(pid_t watcher)
{
    if (watcher < 0)
        return;
    kill(watcher, SIGKILL);
    waitpid(watcher, NULL, 0);
}
