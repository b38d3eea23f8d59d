/* step_process.c - see step_process.h. */
#include "daemon/guardd/step_process.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/guardd/hooks_process.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/log.h"
#include "lib/secret.h"
#include "lib/user.h"
#include "proto/runner/agent.h"

/* A symbolic link with this prefix and a process id exists while a step runs.  It points to the start time of
 * the process, which tells it from a later process with the same id. */
#define MARK_PREFIX HOOKS_DIRECTORY "/step."
#define REASON_PREFIX "ocf-exit-reason:"

enum { TAIL_MAX = 2048, READS_AT_ONCE = 32, VARIABLES = 7, START_TIME_FIELD = 22 };

struct process {
    struct hf_child child;
    struct loop *loop;
    struct step_runner *runner;
    struct step_job *job;
    struct step step;
    bool killed;
    char errors[TAIL_MAX + 1]; /* the end of its standard error */
};

static const char *action_of(const struct step_job *job)
{
    return job->monitors ? "monitor" : "start";
}

/* The command itself is not logged, because it may contain a password. */
#define LOG_JOB(priority, job, format, ...)                                                                  \
    hf_log(priority, "VIP %s: %s step: " format, (job)->id, step_kind_name((job)->kind), __VA_ARGS__)

/* --- marks --- */

/* "" if there is no such process. */
static char *start_time_of(pid_t pid)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf("/proc/%d/stat", (int)pid);
    HF_CLEANUP(hf_buf_free) struct hf_buf line = {0};
    const char *at = hf_read_file(path, SIZE_MAX, &line) == 0 ? strrchr(hf_buf_text(&line), ')') : NULL;

    for (int field = 2; field < START_TIME_FIELD && at != NULL; field++)
        at = strchr(at + 1, ' ');
    return at == NULL ? hf_strdup("") : hf_strndup(at + 1, strcspn(at + 1, " "));
}

static void set_mark(pid_t pid, bool present)
{
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(MARK_PREFIX "%d", (int)pid);
    HF_CLEANUP(hf_freep) char *started = present ? start_time_of(pid) : NULL;

    if (!present)
        unlink(path);
    else if (symlink(started, path) != 0)
        hf_warn("cannot create %s: %s", path, strerror(errno));
}

void step_process_kill_orphans(void)
{
    glob_t found = {0};

    glob(MARK_PREFIX "[1-9]*", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        pid_t pid = (pid_t)strtol(found.gl_pathv[i] + strlen(MARK_PREFIX), NULL, 10);
        HF_CLEANUP(hf_freep) char *started = start_time_of(pid);
        char marked[32] = "";

        if (pid > 1 && readlink(found.gl_pathv[i], marked, sizeof(marked) - 1) > 0 &&
            strcmp(marked, started) == 0 && kill(-pid, SIGKILL) == 0)
            hf_notice("killed process %d, a step that the previous daemon left running", (int)pid);
        unlink(found.gl_pathv[i]);
    }
    globfree(&found);
}

/* --- the end of a process --- */

static void close_errors(struct process *process)
{
    if (process->child.errors < 0)
        return;
    loop_unwatch(process->loop, process->child.errors);
    close(process->child.errors);
    process->child.errors = -1;
}

static void on_errors(void *context, uint32_t events)
{
    struct process *process = context;

    for (int i = 0; i < READS_AT_ONCE && process->child.errors >= 0; i++) {
        char bytes[2 * TAIL_MAX + 1];
        size_t length = strlen(process->errors);
        ssize_t got = read(process->child.errors, bytes + length, TAIL_MAX);

        if (got < 0 && errno == EAGAIN)
            return;
        if (got <= 0) {
            close_errors(process);
            return;
        }
        memcpy(bytes, process->errors, length);
        for (size_t end = length + (size_t)got; length < end; length++)
            if (bytes[length] != '\n' && (unsigned char)bytes[length] < ' ')
                bytes[length] = ' ';
        bytes[length] = '\0';
        guard_copy(process->errors, sizeof(process->errors),
                   bytes + (length > TAIL_MAX ? length - TAIL_MAX : 0));
    }
}

/* The rest of the last line of standard error that has this prefix, without secrets; "" if there is none. */
static char *last_line(const struct process *process, const char *prefix)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(process->errors);
    char *rest = copy;
    const char *found = "";

    for (unsigned i = 0; i < process->step.parameter_count; i++)
        hf_secret_erase_parameter(copy, process->step.parameters[i].name, process->step.parameters[i].value);
    hf_secret_erase_parameter(copy, "command", process->step.command);
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;)
        if (*line != '\0' && strncmp(line, prefix, strlen(prefix)) == 0)
            found = line + strlen(prefix);
    return hf_secret_masked(found);
}

/* NULL if it succeeded.  Everybody who may read the status sees this text, so it has only the line that the
 * step has marked as its reason. */
static char *describe_failure(const struct process *process, int status)
{
    const char *action = action_of(process->job);
    int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    HF_CLEANUP(hf_freep) char *reason = NULL;

    if (code == 0 || (code == RUNNER_OCF_DEGRADED && process->step.command == NULL))
        return NULL;
    if (WIFSIGNALED(status))
        return hf_asprintf("%s was killed by signal %d", action, WTERMSIG(status));
    reason = last_line(process, REASON_PREFIX);
    if (*reason != '\0')
        return hf_asprintf("%s failed: %s", action, reason);
    if (code == SHELL_NOT_FOUND || code == SHELL_CANNOT_EXECUTE)
        return hf_asprintf("%s failed: a program %s (exit status %d)", action,
                           code == SHELL_NOT_FOUND ? "was not found" : "is not executable", code);
    return hf_asprintf("%s failed with exit status %d", action, code);
}

static void log_failure(const struct process *process, const char *failure)
{
    HF_CLEANUP(hf_freep) char *line = last_line(process, "");
    bool adds = *line != '\0' && strncmp(line, REASON_PREFIX, strlen(REASON_PREFIX)) != 0;

    LOG_JOB(LOG_WARNING, process->job, "%s%s%s", failure, adds ? ": " : "", adds ? line : "");
}

static void on_end(void *context, uint32_t events)
{
    struct process *process = context;
    HF_CLEANUP(hf_freep) char *failure = NULL;
    int status;

    if (!hf_child_reap(&process->child, &status))
        return;
    set_mark(process->child.pid, false);
    on_errors(process, 0);
    close_errors(process);
    loop_unwatch(process->loop, process->child.pidfd);
    close(process->child.pidfd);
    failure = describe_failure(process, status);
    if (failure != NULL && !process->killed)
        log_failure(process, failure);
    step_runner_ended(process->runner, process->job, failure, hf_boottime_ns());
    free(process);
}

/* There is no SIGTERM first: once the time is up or the lease is over, the step must not change anything. */
void step_process_kill(const struct step_job *job, bool timed_out)
{
    struct process *process = job->process;

    process->killed = true;
    hf_child_signal(&process->child, SIGKILL);
    LOG_JOB(timed_out ? LOG_WARNING : LOG_NOTICE, job, "%s was killed, because %s", action_of(job),
            timed_out ? "it timed out" : "the lease has ended or the VIP has changed");
}

/* --- the start of a process --- */

static char *addresses_variable(const char *ip)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(ip);
    struct hf_buf text = {0};
    const char *separator = "";
    char *rest = copy;

    hf_buf_puts(&text, "HOLDFAST_ADDRESSES=");
    for (const char *word; (word = strsep(&rest, " ,\t\n")) != NULL;) {
        if (*word == '\0')
            continue;
        hf_buf_printf(&text, "%s%.*s", separator, (int)strcspn(word, "/"), word);
        separator = " ";
    }
    return hf_buf_take(&text);
}

static void make_variables(const struct step_job *job, char *variables[VARIABLES])
{
    variables[0] = hf_strdup(HOOKS_SEARCH_PATH);
    variables[1] = hf_asprintf("HOLDFAST_STEP=%s", step_kind_name(job->kind));
    variables[2] = hf_asprintf("HOLDFAST_ACTION=%s", action_of(job));
    variables[3] = hf_asprintf("HOLDFAST_VIP_ID=%s", job->id);
    variables[4] = hf_asprintf("HOLDFAST_TERM=%" PRIu64, job->token);
    variables[5] = addresses_variable(job->addresses);
    variables[6] = NULL;
}

/* The agent gets the environment that holdfast-runner would give it. */
static struct hf_error *make_agent_command(const struct process *process, char *const *variables,
                                           struct runner_command *command)
{
    const struct step_job *job = process->job;
    const struct step *step = &process->step;
    const struct runner_places places = runner_places_default();
    HF_CLEANUP(hf_freep) char *instance = hf_asprintf("%s-%s", job->id, step_kind_name(job->kind));
    HF_CLEANUP(hf_freep) char *timeout = hf_asprintf("%" PRIu32, job->timeout_ms);
    HF_CLEANUP(hf_freep) char *interval = hf_asprintf("%" PRIu32, job->monitors ? step->interval_ms : 0);
    struct operation_param parameters[STEP_AGENT_PARAMETERS_MAX + 2] = {{"CRM_meta_timeout", timeout},
                                                                        {"CRM_meta_interval", interval}};
    struct operation call = {.resource = instance,
                             .task = action_of(job),
                             .class = "ocf",
                             .provider = step->provider,
                             .type = step->type,
                             .params = parameters,
                             .n_params = 2};

    for (unsigned i = 0; i < step->parameter_count; i++)
        parameters[call.n_params++] =
            (struct operation_param){step->parameters[i].name, step->parameters[i].value};
    return runner_command_make(&call, RUNNER_OCF, &places, variables, command);
}

/* A shell starts an agent too, to discard its standard output. */
static struct hf_error *spawn(struct process *process, char *const *variables)
{
    const struct step *step = &process->step;
    HF_CLEANUP(runner_command_clear) struct runner_command agent = {0};
    HF_CLEANUP(hf_freep)
    char *line =
        hf_asprintf("umask 022; exec >/dev/null\n%s", step->command != NULL ? step->command : "exec \"$@\"");
    const char *argv[] = {"sh", "-c", line, step_parameter_name(process->job->kind), NULL, NULL, NULL};
    struct hf_child_user user;
    struct hf_child_spec spec = {.path = "/bin/sh",
                                 .argv = (char *const *)argv,
                                 .environment = variables,
                                 .user = step->user[0] != '\0' ? &user : NULL};
    struct hf_error *error = spec.user != NULL ? hf_user_find(step->user, &user) : NULL;
    int number;

    if (error == NULL && step->command == NULL) {
        error = make_agent_command(process, variables, &agent);
        if (error == NULL && access(agent.path, X_OK) != 0)
            error =
                hf_error_new(HF_FAILED, "the agent ocf:%s:%s is not installed", step->provider, step->type);
        argv[4] = agent.path;
        argv[5] = action_of(process->job);
        spec.environment = agent.environment;
    }
    if (error != NULL)
        return error;
    number = hf_child_start(&spec, &process->child);
    return number != 0 ? hf_error_errno(number, "cannot start %s", spec.path) : NULL;
}

void step_process_start(struct loop *loop, struct step_runner *runner, struct step_job *job)
{
    struct process *process = hf_calloc(1, sizeof(*process));
    HF_CLEANUP(hf_error_freep) struct hf_error *error = step_parse(job->kind, job->value, &process->step);
    char *variables[VARIABLES];

    process->loop = loop;
    process->runner = runner;
    process->job = job;
    make_variables(job, variables);
    if (error == NULL)
        error = spawn(process, variables);
    for (size_t i = 0; i < VARIABLES; i++)
        free(variables[i]);
    if (error != NULL) {
        LOG_JOB(LOG_ERR, job, "%s", hf_error_text(error));
        step_runner_ended(runner, job, hf_error_text(error), hf_boottime_ns());
        free(process);
        return;
    }
    job->process = process;
    set_mark(process->child.pid, true);
    close(process->child.output);
    loop_watch(loop, process->child.errors, EPOLLIN, on_errors, process);
    loop_watch(loop, process->child.pidfd, EPOLLIN, on_end, process);
    if (!job->monitors)
        LOG_JOB(LOG_NOTICE, job, "started as process %d", (int)process->child.pid);
}
