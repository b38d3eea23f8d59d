/* safety_net.c - see safety_net.h. */
#include "cli/commands/safety_net.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/clock.h"

enum { ATTEMPTS = 30, PAUSE_MS = 1000 }; /* holdfastd may be restarting */

static bool safety_net_try(const struct session *session, safety_net_step *step, void *context)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct session own;

    session_init(&own);
    own.socket = session->socket;
    own.origin = session->origin;
    own.force = true;
    error = step(&own, context);
    session_free(&own);
    return error == NULL;
}

/* The pipe ends when the parent does. */
static void safety_net_wait(int fd)
{
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);
    char nothing;

    setsid();
    for (int i = STDIN_FILENO; null >= 0 && i <= STDERR_FILENO; i++)
        dup2(null, i);
    TEMP_FAILURE_RETRY(read(fd, &nothing, 1));
}

struct safety_net safety_net_spread(const struct session *session, safety_net_step *step, void *context)
{
    int ends[2];
    pid_t pid;

    if (session->file != NULL || session->dry_run || session_is_collecting(session) ||
        pipe2(ends, O_CLOEXEC) != 0)
        return (struct safety_net){.pid = -1, .fd = -1};
    fflush(NULL);
    pid = fork();
    if (pid != 0) {
        close(ends[0]);
        return (struct safety_net){.pid = pid, .fd = ends[1]};
    }
    close(ends[1]);
    safety_net_wait(ends[0]);
    for (int i = 0; i < ATTEMPTS && !safety_net_try(session, step, context); i++)
        hf_sleep_ms(PAUSE_MS);
    _exit(0);
}

void safety_net_remove(struct safety_net net)
{
    if (net.pid > 0) {
        kill(net.pid, SIGKILL);
        waitpid(net.pid, NULL, 0);
    }
    if (net.fd >= 0)
        close(net.fd);
}

void safety_net_use(struct safety_net net)
{
    if (net.fd >= 0)
        close(net.fd);
    if (net.pid > 0)
        waitpid(net.pid, NULL, 0);
}
