/* hooks_main.c - holdfast-hookd: runs the transition hooks of VIPs (daemon/guard/hooks.h), and their prepare
 * and announce steps (daemon/guard/step_runner.h).
 *
 * It is a process of its own because hooks need all of root's rights and the guard must not have them.  It
 * listens to the guard and reports the results of steps.  The guard never waits for it. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/guard/hooks.h"
#include "daemon/guardd/hooks_files.h"
#include "daemon/guardd/hooks_process.h"
#include "daemon/guardd/step_process.h"
#include "lib/clock.h"
#include "lib/keepalive.h"
#include "lib/log.h"
#include "lib/program.h"
#include "lib/socket.h"

#define NAME "holdfast-hookd"
#define RECONNECT_NS INT64_C(50000000)

enum { SEND_BUFFER = 2 * 1024 * 1024 /* bytes; the results of all VIPs fit */ };
enum { BACKLOG = 256, NICE = -10 /* hooks themselves run at 0 */ };

/* A connection of holdfast-vip. */
struct caller {
    struct caller *next;
    int fd;
    bool gone;
    char request[GUARD_NAME_MAX + 2]; /* "" until it has come */
};

struct hookd {
    const char *guard_socket;
    struct hooks *hooks;
    struct step_runner *steps;
    struct loop *loop;
    int claim, listener, signals, guard;
    int64_t connect_at;
    struct caller *callers;
    struct hf_buf saved;
    struct hf_keepalive keepalive;
    bool ending;
};

/* --- the guard --- */

static void disconnect_guard(struct hookd *hookd)
{
    hf_notice("lost the connection to holdfast-guard");
    loop_unwatch(hookd->loop, hookd->guard);
    close(hookd->guard);
    hookd->guard = -1;
    hooks_lose_guard(hookd->hooks, hf_boottime_ns());
    step_runner_lose_guard(hookd->steps);
}

/* After a failure, the next connection repeats the requests that have no result. */
static void tell_guard(struct hookd *hookd, const struct guard_frame *frame)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = guard_encode(frame, &bytes);

    if (error != NULL || send(hookd->guard, bytes.data, bytes.length, MSG_NOSIGNAL) < 0)
        disconnect_guard(hookd);
}

static void read_guard(void *context, uint32_t events)
{
    struct hookd *hookd = context;

    while (hookd->guard >= 0) {
        uint8_t bytes[GUARD_FRAME_MAX + 1];
        ssize_t length = recv(hookd->guard, bytes, sizeof(bytes), MSG_DONTWAIT);
        HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
        struct guard_frame frame;

        if (length < 0 && errno == EAGAIN)
            return;
        if (length > 0)
            error = guard_decode(bytes, (size_t)length, &frame);
        if (length <= 0 || error != NULL) {
            disconnect_guard(hookd);
            return;
        }
        hooks_hear(hookd->hooks, &frame, hf_boottime_ns());
        step_runner_hear(hookd->steps, &frame, hf_boottime_ns());
    }
}

static void connect_guard(struct hookd *hookd)
{
    const struct guard_frame hello = {.type = GUARD_HELLO,
                                      .instance =
                                          GUARD_HEARS_FITNESS | GUARD_HEARS_ROUNDS | GUARD_HEARS_STEPS,
                                      .kind = GUARD_AGENT,
                                      .pid = (uint32_t)getpid()};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    hookd->connect_at = hf_boottime_ns() + RECONNECT_NS;
    error =
        hf_socket_connect(hookd->guard_socket, SOCK_SEQPACKET | SOCK_NONBLOCK, SEND_BUFFER, &hookd->guard);
    if (error != NULL)
        return;
    loop_watch(hookd->loop, hookd->guard, EPOLLIN, read_guard, hookd);
    tell_guard(hookd, &hello);
}

/* --- holdfast-vip --- */

static void on_caller(void *context, uint32_t events)
{
    struct caller *caller = context;
    char *request = caller->request;

    if (request[0] != '\0' || recv(caller->fd, request, sizeof(caller->request) - 1, MSG_DONTWAIT) <= 0 ||
        !guard_name_ok(request + 1))
        caller->gone = true;
}

static void on_listener(void *context, uint32_t events)
{
    struct hookd *hookd = context;
    struct caller caller = {.next = hookd->callers};

    caller.fd = accept4(hookd->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (caller.fd < 0)
        return;
    hookd->callers = hf_memdup(&caller, sizeof(caller));
    loop_watch(hookd->loop, caller.fd, EPOLLIN, on_caller, hookd->callers);
}

/* Whether it can be answered now.  A request that has to wait is simply carried out again. */
static bool carry_out(struct hookd *hookd, const char *request)
{
    struct hooks *hooks = hookd->hooks;
    const char *id = request + 1;
    struct hook_set set = {0};

    if (request[0] == '\0' || (request[0] != HOOKS_STOPPED && !hooks_have_guard(hooks)))
        return false;
    if (request[0] == HOOKS_STOPPED) {
        hooks_stopped(hooks, id);
        return !hooks_are_busy(hooks, id) && !step_runner_is_busy(hookd->steps, id);
    }
    hooks_file_read(id, &set); /* for a monitor too: it restores what a damaged file of states has lost */
    hooks_configure(hooks, id, &set);
    step_runner_reread(hookd->steps, id);
    if (request[0] == HOOKS_MONITORED)
        hooks_monitored(hooks, id, hf_boottime_ns());
    return true;
}

static void save_states(struct hookd *hookd)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;

    hooks_save(hookd->hooks, &text);
    if (strcmp(hf_buf_text(&text), hf_buf_text(&hookd->saved)) == 0)
        return;
    error = hooks_states_write(&text);
    if (error != NULL)
        hf_error_log("%s", hf_error_text(error));
    hf_buf_reset(&hookd->saved);
    hf_buf_puts(&hookd->saved, hf_buf_text(&text));
}

static void serve_callers(struct hookd *hookd)
{
    for (struct caller **link = &hookd->callers, *caller; (caller = *link) != NULL;) {
        if (!caller->gone && !carry_out(hookd, caller->request)) {
            link = &caller->next;
            continue;
        }
        save_states(hookd);
        if (!caller->gone)
            send(caller->fd, caller->request, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
        *link = caller->next;
        loop_unwatch(hookd->loop, caller->fd);
        close(caller->fd);
        free(caller);
    }
}

/* --- the daemon --- */

static void on_signal(void *context, uint32_t events)
{
    struct hookd *hookd = context;
    struct signalfd_siginfo info;

    if (read(hookd->signals, &info, sizeof(info)) <= 0)
        return;
    hookd->ending = true;
    step_runner_retire(hookd->steps);
}

/* The guard's news is read again before each step, so that a delay of this process never looks like the
 * guard's silence. */
static void run_hooks(struct hookd *hookd)
{
    for (;;) {
        int64_t now = hf_boottime_ns();
        struct hook_job *job;

        read_guard(hookd, 0);
        job = hooks_next(hookd->hooks, now);
        if (job == NULL)
            return;
        hooks_process_step(hookd->loop, job);
    }
}

static void read_steps(void *context, const char *id, struct step_set *set)
{
    hooks_file_read_steps(id, set);
}

static void run_steps(struct hookd *hookd)
{
    for (;;) {
        struct step_effect effect;

        read_guard(hookd, 0);
        if (!step_runner_next(hookd->steps, hf_boottime_ns(), &effect))
            return;
        if (effect.action == STEP_DO_START)
            step_process_start(hookd->loop, hookd->steps, effect.job);
        else if (effect.action == STEP_DO_KILL)
            step_process_kill(effect.job, effect.timed_out);
        else
            tell_guard(hookd, &(struct guard_frame){.type = GUARD_STEP_RESULT, .step_result = effect.result});
    }
}

static int64_t next_deadline(const struct hookd *hookd)
{
    int64_t hooks = hooks_deadline(hookd->hooks),
            steps = step_runner_deadline(hookd->steps, hf_boottime_ns());
    int64_t deadline = hooks < steps ? hooks : steps;

    if (hookd->keepalive.due < deadline)
        deadline = hookd->keepalive.due;
    return hookd->guard < 0 && hookd->connect_at < deadline ? hookd->connect_at : deadline;
}

/* After a signal it ends once no hook or step runs or waits, so that its successor keeps their order. */
static void run(struct hookd *hookd)
{
    hooks_states_read(&hookd->saved);
    hooks_restore(hookd->hooks, hf_buf_text(&hookd->saved), hooks_file_read);
    hooks_lose_guard(hookd->hooks, hf_boottime_ns());
    step_process_kill_orphans();
    while (!hookd->ending || hooks_are_busy(hookd->hooks, NULL) || step_runner_is_busy(hookd->steps, NULL)) {
        loop_once(hookd->loop, next_deadline(hookd));
        hf_keepalive_step(&hookd->keepalive, hf_boottime_ns());
        if (hookd->guard < 0 && hf_boottime_ns() >= hookd->connect_at)
            connect_guard(hookd);
        run_steps(hookd);
        run_hooks(hookd);
        serve_callers(hookd);
        save_states(hookd);
    }
}

static struct hf_error *open_descriptors(struct hookd *hookd)
{
    struct hf_error *error = loop_new(&hookd->loop);
    sigset_t signals;

    if (error == NULL)
        error = hf_socket_listen(HOOKS_SOCKET, SOCK_SEQPACKET, 0600, BACKLOG, &hookd->listener);
    if (error != NULL)
        return error;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    sigprocmask(SIG_BLOCK, &signals, NULL);
    hookd->signals = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
    if (hookd->signals < 0)
        return hf_error_errno(errno, "cannot wait for signals");
    loop_watch(hookd->loop, hookd->signals, EPOLLIN, on_signal, hookd);
    loop_watch(hookd->loop, hookd->listener, EPOLLIN, on_listener, hookd);
    return NULL;
}

/* Several agents may start a daemon at the same time; all but one end at once. */
static struct hf_error *serve(struct hookd *hookd)
{
    struct hf_error *error;
    bool taken;

    mkdir(HOOKS_DIRECTORY, 0700);
    error = hf_socket_claim(HOOKS_SOCKET, &hookd->claim, &taken);
    if (error != NULL || taken)
        return error;
    error = open_descriptors(hookd);
    if (error != NULL)
        return error;
    setpriority(PRIO_PROCESS, 0, NICE);
    hf_notice("running the hooks of VIPs");
    run(hookd);
    hf_notice("ended");
    return NULL;
}

int main(int argc, char **argv)
{
    static struct hookd hookd = {.guard_socket = GUARD_SOCKET, .guard = -1};
    bool foreground = false;
    const struct hf_option known[] = {
        {.name = "socket", .text = &hookd.guard_socket},
        {.name = "foreground", .letter = 'f', .flag = &foreground},
    };
    const struct hf_program program = {.name = NAME,
                                       .usage =
                                           "usage: " NAME " [--foreground] [--socket PATH]\n"
                                           "Runs the transition hooks of VIPs; PATH is the guard's socket.\n"
                                           "Example: " NAME " --foreground\n",
                                       .options = known,
                                       .option_count = HF_ARRAY_LENGTH(known)};
    int code = hf_program_options(&program, argc, argv);

    if (code >= 0)
        return code;
    hf_keepalive_init(&hookd.keepalive);
    hf_keepalive_hide();
    hf_daemon_begin(NAME, foreground, false);
    hookd.hooks = hooks_new();
    hookd.steps = step_runner_new(read_steps, NULL);
    code = hf_daemon_fail(NAME, serve(&hookd));
    hooks_free(hookd.hooks);
    step_runner_free(hookd.steps);
    loop_free(hookd.loop);
    hf_buf_free(&hookd.saved);
    hf_log_close();
    return code;
}
