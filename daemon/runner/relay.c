/* relay.c - see relay.h. */
#include "daemon/runner/relay.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "daemon/runner/reason.h"
#include "lib/log.h"

enum { LINE_MAX_BYTES = 8192 };

bool runner_relay_wanted(int fd)
{
    struct pollfd pipe = {.fd = fd, .events = POLLIN};

    return poll(&pipe, 1, 0) >= 0 && (pipe.revents & (POLLHUP | POLLERR | POLLNVAL)) == 0;
}

/* Logs the complete lines, or everything if the buffer is full.  Returns the number of bytes left. */
static size_t log_lines(const struct operation *call, char *text, size_t length)
{
    char *line = text, *end;

    text[length] = '\0';
    runner_erase_secrets(call, text);
    while ((end = memchr(line, '\n', length - (size_t)(line - text))) != NULL) {
        *end = '\0';
        if (end > line)
            hf_info("%s: %s", call->resource, line);
        line = end + 1;
    }
    if (line == text && length == LINE_MAX_BYTES) {
        hf_info("%s: %s", call->resource, text);
        return 0;
    }
    length -= (size_t)(line - text);
    memmove(text, line, length);
    return length;
}

static void relay(const struct operation *call, int fd)
{
    static char text[LINE_MAX_BYTES + 1];
    size_t kept = 0;
    ssize_t length;

    while (true) {
        struct pollfd pipe = {.fd = fd, .events = POLLIN};

        poll(&pipe, 1, -1);
        length = read(fd, text + kept, LINE_MAX_BYTES - kept);
        if (length > 0)
            kept = log_lines(call, text, kept + (size_t)length);
        else if (length == 0 || (errno != EINTR && errno != EAGAIN))
            return;
    }
}

/* Drops the runner's sockets, signal handlers and output, but keeps its log. */
static int leave_runner(int fd)
{
    bool to_stderr = qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_STATE_GET, 0) == QB_LOG_STATE_ENABLED;
    int null = open("/dev/null", O_RDWR);
    sigset_t none;

    for (int number = 1; number < NSIG; number++)
        if (number != SIGKILL && number != SIGSTOP)
            signal(number, number == SIGPIPE ? SIG_IGN : SIG_DFL);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    closelog();
    for (int i = STDIN_FILENO; i <= STDERR_FILENO; i++)
        if (i != STDERR_FILENO || !to_stderr)
            dup2(null, i);
    if (fd != STDERR_FILENO + 1)
        dup2(fd, STDERR_FILENO + 1);
    close_range(STDERR_FILENO + 2, ~0U, 0);
    prctl(PR_SET_NAME, "holdfast-relay");
    return STDERR_FILENO + 1;
}

void runner_relay(const struct operation *call, int fd)
{
    pid_t pid = fork();

    if (pid < 0) {
        hf_warn("%s: cannot capture its output: %s", call->resource, strerror(errno));
    } else if (pid > 0) {
        while (waitpid(pid, NULL, 0) < 0 && errno == EINTR)
            continue;
    } else {
        setsid();
        /* Fork again, so that init reaps the relay. */
        if (fork() == 0)
            relay(call, leave_runner(fd));
        _exit(0);
    }
}
