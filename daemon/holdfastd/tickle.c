/* tickle.c - see tickle.h. */
#include "daemon/holdfastd/tickle.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/holdfastd/pulse.h"
#include "lib/clock.h"
#include "lib/log.h"

#define PROGRAM HF_LIBEXECDIR "/holdfast-tickle"
#define SECOND_NS UINT64_C(1000000000)

enum {
    LINGER_S = 10, /* the program may still have to hand its last list to the next owner */
    LONGEST_PAUSE_S = 256,
    FAILING_PAUSE_S = 4, /* the pause after the third failure in a row */
    RECOVERED_MS = 5000, /* a program that has run for this long no longer counts as failing */
};

struct tickle_process {
    qb_loop_t *loop;
    bool foreground, needed;
    pid_t pid; /* 0 if the program is not running */
    int fd;    /* the other end of its standard input */
    struct pulse *pulse;
    int64_t started_ms;
    unsigned pause_s;
    qb_loop_timer_handle timer; /* for the next start, or for the stop */
};

static void tickle_on_timer(void *data);

static void tickle_cancel_timer(struct tickle_process *process)
{
    if (process->timer != 0)
        qb_loop_timer_del(process->loop, process->timer);
    process->timer = 0;
}

static void tickle_set_timer(struct tickle_process *process, unsigned seconds)
{
    tickle_cancel_timer(process);
    qb_loop_timer_add(process->loop, QB_LOOP_LOW, seconds * SECOND_NS, process, tickle_on_timer,
                      &process->timer);
}

/* The program keeps nothing on disk.  SIGKILL also ends it while it is suspended or waits for corosync. */
static void tickle_stop(struct tickle_process *process)
{
    if (process->pid == 0)
        return;
    qb_loop_poll_del(process->loop, process->fd);
    pulse_stop(process->pulse);
    kill(process->pid, SIGKILL);
    waitpid(process->pid, NULL, 0);
    close(process->fd);
    process->pid = 0;
}

static void tickle_retry(struct tickle_process *process)
{
    if (process->pause_s == 0 || hf_boottime_ms() - process->started_ms > LONGEST_PAUSE_S * INT64_C(1000))
        process->pause_s = 1;
    else if (process->pause_s < LONGEST_PAUSE_S)
        process->pause_s *= 2;
    tickle_set_timer(process, process->pause_s);
}

static int32_t tickle_on_exit(int32_t fd, int32_t events, void *data)
{
    struct tickle_process *process = data;

    tickle_stop(process);
    tickle_retry(process);
    hf_warn("holdfast-tickle has exited; restarting it in %u s", process->pause_s);
    return 0;
}

static void tickle_ping(void *data)
{
    const struct tickle_process *process = data;

    send(process->fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* Returns 0 or an errno value. */
static int tickle_spawn(struct tickle_process *process)
{
    char *argv[] = {(char *)PROGRAM, process->foreground ? (char *)"--foreground" : NULL, NULL};
    posix_spawn_file_actions_t actions;
    int sockets[2], number;

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0)
        return errno;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, sockets[1], STDIN_FILENO);
    number = posix_spawn(&process->pid, PROGRAM, &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    close(sockets[1]);
    if (number != 0) {
        close(sockets[0]);
        process->pid = 0;
        return number;
    }
    process->fd = sockets[0];
    process->pulse =
        pulse_start(process->loop, "holdfast-tickle", process->pid, process->fd, tickle_ping, process);
    qb_loop_poll_add(process->loop, QB_LOOP_LOW, process->fd, POLLIN, process, tickle_on_exit);
    return 0;
}

static void tickle_start(struct tickle_process *process)
{
    int number;

    if (process->pid != 0)
        return;
    process->started_ms = hf_boottime_ms();
    number = tickle_spawn(process);
    if (number == 0)
        return;
    hf_error_log("cannot start %s: %s", PROGRAM, strerror(number));
    tickle_retry(process);
}

static void tickle_on_timer(void *data)
{
    struct tickle_process *process = data;

    process->timer = 0;
    (process->needed ? tickle_start : tickle_stop)(process);
}

void tickle_process_set_needed(struct tickle_process *process, bool needed)
{
    if (process->needed == needed)
        return;
    process->needed = needed;
    tickle_cancel_timer(process);
    if (needed)
        tickle_start(process);
    else
        tickle_set_timer(process, LINGER_S);
}

bool tickle_process_is_failing(const struct tickle_process *process)
{
    return process->needed && process->pause_s >= FAILING_PAUSE_S &&
           (process->pid == 0 || hf_boottime_ms() - process->started_ms < RECOVERED_MS);
}

struct tickle_process *tickle_process_new(qb_loop_t *loop, bool foreground)
{
    return hf_memdup(&(struct tickle_process){.loop = loop, .foreground = foreground},
                     sizeof(struct tickle_process));
}

void tickle_process_free(struct tickle_process *process)
{
    if (process == NULL)
        return;
    tickle_cancel_timer(process);
    tickle_stop(process);
    free(process);
}
