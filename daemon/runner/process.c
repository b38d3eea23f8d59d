/* process.c - one running agent; see process.h. */
#include "daemon/runner/process.h"

#include <errno.h>
#include <poll.h>
#include <qb/qbutil.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/runner/agentlog.h"
#include "daemon/runner/capture.h"
#include "daemon/runner/held_pipe.h"
#include "daemon/runner/hidden_mount.h"
#include "daemon/runner/leftover.h"
#include "daemon/runner/reason.h"
#include "daemon/runner/relay.h"
#include "daemon/runner/stuck.h"
#include "lib/child.h"
#include "lib/clock.h"
#include "lib/log.h"

struct runner_process {
    qb_loop_t *loop;
    uint64_t run;
    enum runner_class class;
    struct operation call;   /* a copy: what failed may have to be told without its secrets */
    char *log;               /* NULL: the agent's log goes only to the system's */
    uint64_t began;          /* ms */
    qb_loop_timer_handle look;
    struct hf_child child;
    struct runner_capture output, errors;
    bool output_open, errors_open, pidfd_open;
    bool gated;     /* the child is holdfast-gate, and the agent is its first child */
    bool signalled; /* by us: what is left of its group must go with it */
    char *waited;   /* for which program, when it was signalled; NULL: none */
    char *stuck;    /* why the result has waited after the agent exited; NULL: it has not */
    runner_process_done *done;
    void *context;
};

enum {
    READS_AT_ONCE = 16, /* an agent that prints without end must not starve the others */
    PATIENCE = 20000,   /* ms, for an agent without a timeout */
    STUCK_LOOK_MS = 250,
};

/* Reads what there is, at most a few times. False at the end of the stream. */
static bool drain(int fd, struct runner_capture *capture, int reads)
{
    char bytes[4096];

    while (reads-- > 0) {
        ssize_t length = read(fd, bytes, sizeof(bytes));

        if (length > 0)
            runner_capture_add(capture, bytes, (size_t)length);
        else if (length == 0 || (errno != EINTR && errno != EAGAIN))
            return false;
        else if (errno == EAGAIN)
            return true;
    }
    return true;
}

static void close_stream(struct runner_process *process, int *fd, bool *open)
{
    if (*open)
        qb_loop_poll_del(process->loop, *fd);
    *open = false;
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

void runner_process_free(struct runner_process *process)
{
    if (process == NULL)
        return;
    close_stream(process, &process->child.output, &process->output_open);
    close_stream(process, &process->child.errors, &process->errors_open);
    close_stream(process, &process->child.pidfd, &process->pidfd_open);
    qb_loop_timer_del(process->loop, process->look);
    runner_capture_clear(&process->output);
    runner_capture_clear(&process->errors);
    operation_clear(&process->call);
    runner_agentlog_close(process->log);
    free(process->waited);
    free(process->stuck);
    free(process);
}

uint64_t runner_process_run(const struct runner_process *process)
{
    return process->run;
}

static pid_t agent_of(const struct runner_process *process)
{
    return process->gated ? runner_held_first_child(process->child.pid) : process->child.pid;
}

void runner_process_signal(struct runner_process *process, int number)
{
    if (!process->signalled)
        process->waited = runner_held_by(agent_of(process));
    process->signalled = true;
    hf_child_signal(&process->child, number);
}

static int32_t readable(int32_t fd, int32_t revents, void *data)
{
    struct runner_process *process = data;
    bool is_output = fd == process->child.output;

    if (drain(fd, is_output ? &process->output : &process->errors, READS_AT_ONCE))
        return 0;
    if (is_output)
        close_stream(process, &process->child.output, &process->output_open);
    else
        close_stream(process, &process->child.errors, &process->errors_open);
    return 0;
}

static struct operation_result end_of(const struct runner_process *process, int status, char **reason)
{
    /* Only OCF agents (and our own systemd helper) speak of exit reasons. */
    *reason = process->class == RUNNER_LSB ? hf_strdup("") : runner_capture_reason(&process->errors);
    if (!WIFSIGNALED(status))
        return (struct operation_result){
            .rc = runner_exit_code(process->class, process->call.task, WEXITSTATUS(status)),
            .status = RUNNER_DONE};
    if (!process->signalled) {
        free(*reason);
        *reason = hf_asprintf("%s was killed by signal %d (%s)", process->call.task, WTERMSIG(status),
                              strsignal(WTERMSIG(status)));
    }
    return (struct operation_result){.rc = RUNNER_OCF_ERROR, .status = RUNNER_ERROR};
}

/* Of a failure: also what the agent logged, and what it printed. */
static void complete_reason(const struct runner_process *process, const struct operation_result *end,
                            char **reason)
{
    HF_CLEANUP(hf_freep) char *said = *reason, *log = NULL, *printed = NULL, *raw = NULL;

    *reason = NULL;
    if (process->class != RUNNER_OCF || (end->status != RUNNER_DONE && !process->signalled) ||
        !runner_reason_wanted(end->rc)) {
        *reason = HF_STEAL(said);
        return;
    }
    raw = runner_agentlog_read(process->log);
    log = runner_clean_text(raw, strlen(raw));
    printed = end->rc == RUNNER_OCF_NOT_RUNNING ? hf_strdup("") : runner_capture_text(&process->errors);
    *reason = runner_reason_full(said, log, printed, &process->call);
    if (process->waited != NULL) {
        HF_CLEANUP(hf_freep) char *before = *reason;

        *reason = hf_asprintf("%s%sthe agent waited for '%s' to end", before, *before != '\0' ? "; " : "",
                              process->waited);
    }
}

/* What the agent left in a pipe. A service that it started may keep the pipe as its own output. */
static void finish_stream(const struct runner_process *process, int fd, struct runner_capture *capture)
{
    if (drain(fd, capture, READS_AT_ONCE) && runner_relay_wanted(fd))
        runner_relay(&process->call, fd);
}

static int32_t ended(int32_t fd, int32_t revents, void *data);

static void look_for_stuck(void *data)
{
    ended(-1, 0, data);
}

/* A stop or probe must not show that the resource has stopped while a killed operation still works on it, or
 * while its disk is in use.  Its result waits for that, until it times out itself. */
static bool awaits_stuck(struct runner_process *process)
{
    const struct operation *call = &process->call;

    if (process->signalled || call->interval_ms > 0 ||
        (strcmp(call->task, "stop") != 0 && strcmp(call->task, "monitor") != 0))
        return false;
    free(process->stuck);
    process->stuck = runner_stuck_find(call->resource);
    if (process->stuck == NULL)
        process->stuck = runner_hidden_mount_find(call);
    if (process->stuck == NULL)
        return false;
    if (process->pidfd_open)
        qb_loop_poll_del(process->loop, process->child.pidfd);
    process->pidfd_open = false;
    qb_loop_timer_del(process->loop, process->look);
    qb_loop_timer_add(process->loop, QB_LOOP_MED, STUCK_LOOK_MS * QB_TIME_NS_IN_MSEC, process, look_for_stuck,
                      &process->look);
    return true;
}

static void blame_stuck(const struct runner_process *process, char **reason)
{
    if (process->stuck == NULL)
        return;
    free(*reason);
    *reason = hf_strdup(process->stuck);
}

static int32_t ended(int32_t fd, int32_t revents, void *data)
{
    struct runner_process *process = data;
    int status;

    if (awaits_stuck(process))
        return 0;
    /* Before it is reaped its process group cannot be anybody else's. */
    if (process->signalled) {
        hf_child_signal(&process->child, SIGKILL);
        runner_stuck_note(process->call.resource, process->call.task, process->child.pid);
    }
    if (!hf_child_reap(&process->child, &status))
        return 0;
    runner_hidden_mount_note(&process->call);
    if (process->output_open)
        finish_stream(process, process->child.output, &process->output);
    if (process->errors_open)
        finish_stream(process, process->child.errors, &process->errors);

    HF_CLEANUP(hf_freep) char *reason = NULL;
    HF_CLEANUP(hf_freep)
    char *output =
        runner_capture_text(runner_capture_empty(&process->errors) ? &process->output : &process->errors);
    struct operation_result end = end_of(process, status, &reason);

    complete_reason(process, &end, &reason);
    blame_stuck(process, &reason);
    runner_erase_secrets(&process->call, reason);
    runner_erase_secrets(&process->call, output);
    end.reason = reason;
    end.output = output;
    process->done(process->context, process->run, &end);
    runner_process_free(process);
    return 0;
}

/* Fills end for an agent that did not come to run. */
static void refuse(struct operation_result *end, int error, const char *reason)
{
    *end = runner_exec_failure(error);
    end->reason = reason;
    end->output = "";
}

/* An agent that takes long may wait for a service that it started; see held_pipe.h. */
static void look(void *data)
{
    struct runner_process *process = data;
    uint64_t age = (uint64_t)hf_monotonic_ms() - process->began;
    uint64_t orphans_at = process->call.timeout_ms == 0 ? PATIENCE : process->call.timeout_ms / 2;
    uint64_t next = runner_held_next_look(age, orphans_at);
    int pipe = runner_held_release(agent_of(process), age > orphans_at);

    if (pipe >= 0) {
        hf_notice("%s: %s was blocked reading the output of a background service; unblocked it",
                  process->call.resource, process->call.task);
        runner_relay(&process->call, pipe);
        close(pipe);
        next = RUNNER_LOOK_FIRST;
    }
    qb_loop_timer_add(process->loop, QB_LOOP_LOW, next * QB_TIME_NS_IN_MSEC, process, look, &process->look);
}

static void watch(struct runner_process *process)
{
    qb_loop_t *loop = process->loop;
    const struct hf_child *child = &process->child;

    process->output_open = qb_loop_poll_add(loop, QB_LOOP_MED, child->output, POLLIN, process, readable) == 0;
    process->errors_open = qb_loop_poll_add(loop, QB_LOOP_MED, child->errors, POLLIN, process, readable) == 0;
    process->pidfd_open = qb_loop_poll_add(loop, QB_LOOP_MED, child->pidfd, POLLIN, process, ended) == 0;
    qb_loop_timer_add(loop, QB_LOOP_LOW, RUNNER_LOOK_FIRST * QB_TIME_NS_IN_MSEC, process, look,
                      &process->look);
}

static void close_log(char **path)
{
    runner_agentlog_close(*path);
}

/* A missing agent is run directly, so that it is reported as usual. */
static enum gate_step gate_step_of(const struct operation *call, enum runner_class class, const char *agent)
{
    HF_CLEANUP(hf_freep) char *record = gate_record_path(call->resource);
    enum gate_step step = gate_step_for(call, access(record, F_OK) == 0);

    if (step == GATE_NONE || (class != RUNNER_OCF && class != RUNNER_SYSTEMD) || access(agent, X_OK) != 0)
        return GATE_NONE;
    return step;
}

struct runner_process *runner_process_start(qb_loop_t *loop, const struct runner_places *places, uint64_t run,
                                            const struct operation *call, runner_process_done *done,
                                            void *context, struct operation_result *end, char **reason)
{
    struct runner_command command;
    struct hf_child child;
    struct runner_places here = *places;
    HF_CLEANUP(close_log) char *log = NULL;
    enum runner_class class = runner_class_parse(call->class);

    *reason = NULL;
    if (class == RUNNER_SERVICE) {
        HF_CLEANUP(hf_freep) char *script = runner_script_path(places, call->type);

        class = runner_class_resolve(class, access(script, F_OK) == 0);
    }

    if (class == RUNNER_OCF && strcmp(call->task, "meta-data") != 0)
        here.log = log = runner_agentlog_open();

    struct hf_error *error = runner_command_make(call, class, &here, environ, &command);

    if (error != NULL) {
        *reason = hf_strdup(hf_error_text(error));
        refuse(end, ENOENT, *reason);
        hf_error_free(error);
        return NULL;
    }

    enum gate_step step = gate_step_of(call, class, command.path);

    if (step != GATE_NONE)
        runner_command_gate(&command, call, class, step);

    const struct hf_child_spec spec = {
        .path = command.path, .argv = command.argv, .environment = command.environment};
    int failure = hf_child_start(&spec, &child);

    if (failure != 0) {
        *reason = hf_asprintf("%s: %s", command.path, strerror(failure));
        refuse(end, failure, *reason);
        runner_command_clear(&command);
        return NULL;
    }
    runner_command_clear(&command);

    struct runner_process *process = hf_calloc(1, sizeof(*process));
    /* Of meta-data nothing may be missing. */
    bool whole = strcmp(call->task, "meta-data") == 0;

    process->loop = loop;
    process->run = run;
    process->class = class;
    process->began = (uint64_t)hf_monotonic_ms();
    process->child = child;
    process->gated = step != GATE_NONE;
    if (log != NULL)
        runner_leftover_note(log, child.pid, call);
    process->log = HF_STEAL(log);
    operation_copy(&process->call, call);
    runner_capture_init(&process->output, whole ? RUNNER_OUTPUT_LONG : RUNNER_OUTPUT_MAX);
    runner_capture_init(&process->errors, RUNNER_OUTPUT_MAX);
    process->done = done;
    process->context = context;
    watch(process);
    return process;
}
