/* hooks_process.c - see hooks_process.h. */
#include "daemon/guardd/hooks_process.h"

#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/user.h"

/* Output goes nowhere, as under keepalived: a service that a hook starts would inherit a pipe. */
#define PROLOGUE "umask 022; exec >/dev/null 2>&1\n"

struct process {
    struct hf_child child;
    struct loop *loop;
};

static const char *parameter_of(const struct hook_job *job)
{
    return hook_parameter(job->scope, job->generic ? HOOK_NONE : job->state);
}

/* The command itself is not logged, because it may contain a password. */
static void log_job(uint8_t priority, const struct hook_job *job, const char *format, ...) HF_PRINTF(3, 4);
static void log_job(uint8_t priority, const struct hook_job *job, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    hf_log(priority, "%s %s, state %s: %s %s", job->scope == HOOK_GROUP ? "sync group" : "VIP", job->subject,
           hook_state_name(job->state), parameter_of(job), text);
}

static void log_end(const struct hook_job *job, int status)
{
    if (job->step != HOOK_RUNNING)
        return;
    if (WIFSIGNALED(status))
        log_job(LOG_ERR, job, "was killed by signal %d", WTERMSIG(status));
    else if (WEXITSTATUS(status) == SHELL_NOT_FOUND)
        log_job(LOG_ERR, job, "failed: a program was not found (exit status %d)", SHELL_NOT_FOUND);
    else if (WEXITSTATUS(status) == SHELL_CANNOT_EXECUTE)
        log_job(LOG_ERR, job, "failed: a program is not executable (exit status %d)", SHELL_CANNOT_EXECUTE);
    else if (WEXITSTATUS(status) != 0)
        log_job(LOG_ERR, job, "failed with exit status %d", WEXITSTATUS(status));
}

static void on_end(void *context, uint32_t events)
{
    struct hook_job *job = context;
    struct process *process = job->process;
    int status;

    /* The shell may have obeyed SIGTERM and left its command behind. */
    if (job->step == HOOK_TERMINATED)
        hf_child_signal(&process->child, SIGKILL);
    if (!hf_child_reap(&process->child, &status))
        return;
    log_end(job, status);
    loop_unwatch(process->loop, process->child.pidfd);
    close(process->child.pidfd);
    free(process);
    hook_job_end(job);
}

static struct hf_error *spawn(const struct hook_job *job, struct hf_child *child)
{
    const struct hook *hook = &job->hook;
    HF_CLEANUP(hf_freep)
    char *line = hf_asprintf(PROLOGUE "%s%s", hook->command, job->generic ? " \"$@\"" : "");
    HF_CLEANUP(hf_freep) char *priority = hf_asprintf("%u", job->priority);
    const char *argv[] = {"sh",
                          "-c",
                          line,
                          parameter_of(job),
                          job->generic ? hook_scope_name(job->scope) : NULL,
                          hook->name[0] != '\0' ? hook->name : job->subject,
                          hook_state_name(job->state),
                          priority,
                          NULL};
    char *const environment[] = {(char *)HOOKS_SEARCH_PATH, NULL};
    struct hf_child_user user;
    const struct hf_child_spec spec = {.path = "/bin/sh",
                                       .argv = (char *const *)argv,
                                       .environment = environment,
                                       .user = hook->user[0] != '\0' ? &user : NULL};
    struct hf_error *error = spec.user != NULL ? hf_user_find(hook->user, &user) : NULL;
    int number = error == NULL ? hf_child_start(&spec, child) : 0;

    return number != 0 ? hf_error_errno(number, "%s", spec.path) : error;
}

static void start(struct loop *loop, struct hook_job *job)
{
    struct process process = {.loop = loop};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = spawn(job, &process.child);

    if (error != NULL) {
        log_job(LOG_ERR, job, "cannot be started: %s", hf_error_text(error));
        hook_job_end(job);
        return;
    }
    close(process.child.output);
    close(process.child.errors);
    job->process = hf_memdup(&process, sizeof(process));
    loop_watch(loop, process.child.pidfd, EPOLLIN, on_end, job);
    log_job(LOG_NOTICE, job, "started as process %d", (int)process.child.pid);
}

void hooks_process_step(struct loop *loop, struct hook_job *job)
{
    const struct process *process = job->process;

    if (job->step == HOOK_RUNNING) {
        start(loop, job);
        return;
    }
    if (job->step == HOOK_TERMINATED)
        log_job(LOG_ERR, job, "timed out after %g s and is being killed", job->hook.timeout_ms / 1000.0);
    hf_child_signal(&process->child, job->step == HOOK_TERMINATED ? SIGTERM : SIGKILL);
}
