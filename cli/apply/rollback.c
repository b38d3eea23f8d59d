/* rollback.c - see rollback.h. */
#include "cli/apply/rollback.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "cli/session/snapshot.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/print.h"

enum { RETRY_MS = 1000, PATIENCE_MS = 5 * 60 * 1000, REPORT_FD = 3, REPORT_LIMIT = 65536 };

/* Returns why the cluster is not healthy, or NULL.  The verdict counts a start in progress as healthy, but
 * that start may still fail. */
static char *health_problem(struct session *session)
{
    HF_CLEANUP(snapshot_clear) struct snapshot snapshot = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = snapshot_take(session, &snapshot);

    if (error != NULL)
        return hf_strndup(hf_error_text(error), strcspn(hf_error_text(error), "\n"));

    const struct findings *findings = &snapshot.report->findings;
    const struct finding *finding = snapshot.report->verdict != VERDICT_HEALTHY
                                        ? &findings->item[0]
                                        : findings_find(findings, FINDING_RESOURCE_STARTING, NULL, NULL);

    return finding != NULL ? hf_strdup(finding->message) : NULL;
}

/* The reverse change is merged into the newest configuration, which preserves later changes. */
static struct hf_error *undo(struct session *session, const xmlNode *original, const xmlNode *applied)
{
    int64_t deadline = hf_monotonic_ms() + PATIENCE_MS;

    for (;;) {
        struct hf_error *error = session_change_step(session, applied, original, STEP_UNDONE, NULL);
        enum hf_error_kind kind = hf_error_kind(error);

        if ((kind != HF_FAILED && kind != HF_NO_QUORUM && kind != HF_TIMED_OUT) ||
            hf_monotonic_ms() > deadline)
            return error;
        hf_error_free(error);
        hf_sleep_ms(RETRY_MS);
    }
}

static struct hf_error *decide(struct session *session, const xmlNode *before, const xmlNode *after)
{
    HF_CLEANUP(hf_freep) char *problem = health_problem(session);
    HF_CLEANUP(hf_error_freep) struct hf_error *error = problem != NULL ? undo(session, before, after) : NULL;

    if (problem == NULL)
        return NULL;
    if (error == NULL)
        return hf_error_new(HF_FAILED, "the change was rolled back, because the cluster was not healthy: %s",
                            problem);
    return hf_error_new(hf_error_kind(error),
                        "the cluster is not healthy, but the change cannot be rolled back: %.*s\n"
                        "hint: see 'holdfast status' and 'holdfast configure history'",
                        (int)strcspn(hf_error_text(error), "\n"), hf_error_text(error));
}

static void detach(int report)
{
    setsid();
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    dup2(report, REPORT_FD);

    int null = open("/dev/null", O_RDWR | O_CLOEXEC);

    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO && null >= 0; fd++)
        dup2(null, fd);
    close_range(REPORT_FD + 1, ~0U, 0);
}

/* The error's text goes to the pipe, and its kind is the exit status. */
static int run_timer(const char *socket, const xmlNode *before, const xmlNode *after, int64_t delay_ms)
{
    HF_CLEANUP(session_free) struct session session = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    int64_t deadline = hf_monotonic_ms() + delay_ms;

    session_init(&session);
    session.socket = socket;
    session.origin = "automatic rollback of apply";
    for (int64_t left = delay_ms; left > 0; left = deadline - hf_monotonic_ms())
        hf_sleep_ms(left);
    error = decide(&session, before, after);
    if (error != NULL) {
        syslog(LOG_DAEMON | LOG_WARNING, "apply: %.*s", (int)strcspn(hf_error_text(error), "\n"),
               hf_error_text(error));
        hf_write_all(REPORT_FD, hf_error_text(error), strlen(hf_error_text(error)));
    }
    return (int)hf_error_kind(error);
}

struct hf_error *rollback_arm(struct rollback_timer *timer, struct session *session, const xmlNode *before,
                              const xmlNode *after, int64_t delay_ms)
{
    HF_CLEANUP(hf_freep) char *problem = health_problem(session);
    struct hf_error *error = NULL;
    int ends[2];

    if (problem != NULL)
        hf_print_message("holdfast: warning: the cluster is not healthy now: %s\n"
                         "hint: the change will be rolled back unless this problem ends in time\n",
                         problem);
    if (pipe2(ends, O_CLOEXEC) != 0)
        return hf_error_errno(errno, "cannot start the rollback timer");
    *timer = (struct rollback_timer){fork(), ends[0]};
    if (timer->process == 0) {
        detach(ends[1]);
        _exit(run_timer(session->socket, before, after, delay_ms));
    }
    if (timer->process < 0) {
        error = hf_error_errno(errno, "cannot start the rollback timer");
        close(ends[0]);
    }
    close(ends[1]);
    return error;
}

void rollback_cancel(struct rollback_timer *timer)
{
    kill(timer->process, SIGKILL);
    hf_error_free(rollback_wait(timer));
}

struct hf_error *rollback_wait(struct rollback_timer *timer)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    int status = 0;

    hf_read_all(timer->report, REPORT_LIMIT, &text);
    close(timer->report);
    if (waitpid(timer->process, &status, 0) < 0 || !WIFEXITED(status))
        return hf_error_new(HF_FAILED, "the rollback timer was stopped, so the change remains in effect");
    return WEXITSTATUS(status) == 0
               ? NULL
               : hf_error_new((enum hf_error_kind)WEXITSTATUS(status), "%s", hf_buf_text(&text));
}
