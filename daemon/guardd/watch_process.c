/* watch_process.c - starting and stopping the watcher of a VIP; see watch.h.
 *
 * The file of proto/guard/watcher.h holds the watcher's entries. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "daemon/guardd/watch.h"
#include "lib/log.h"
#include "lib/pidfd.h"
#include "proto/guard/watcher.h"

enum { STOP_MS = 2000, MARGIN_MS = 1000, LOCK_FD = 3, READY_FD = 4 };

static char *lock_path(const char *id)
{
    const char *directory = getenv("HOLDFAST_RUNDIR");
    char *path = hf_asprintf("%s/" WATCHER_PREFIX "%s", directory != NULL ? directory : "/run/holdfast", id);

    for (char *at = path + strlen(path) - strlen(id); (at = strchr(at, '/')) != NULL;)
        *at = '%';
    return path;
}

static bool needs_watcher(const char *script)
{
    HF_CLEANUP(hf_freep) char *text = hf_strdup(script);
    struct track_entry entry;

    for (char *rest = text; track_has_next(&rest);) {
        HF_CLEANUP(hf_error_freep) struct hf_error *error = track_parse_next(&rest, &entry);

        if (error != NULL || entry.kind != TRACK_BY_MONITOR)
            return error == NULL;
    }
    return false;
}

/* Without checks, this is what version 0.3.0 writes. */
static char *entries_of(const struct watch_order *order)
{
    return hf_asprintf("%s%s%s", order->script, *order->checks != '\0' ? "\n\n" : "", order->checks);
}

/* Returns the running watcher, or 0.  *same: it works, and has the order's entries. */
static pid_t find_watcher(const char *path, const struct watch_order *order, bool *same)
{
    HF_CLEANUP(hf_freep) char *script = entries_of(order);
    size_t length = strlen(script);
    HF_CLEANUP(hf_freep) char *text = hf_calloc(length + 1, 1);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    pid_t pid = 0;

    *same = fd >= 0 && watcher_works(fd, &pid) && read(fd, text, length + 1) == (ssize_t)length &&
            memcmp(text, script, length) == 0;
    if (fd >= 0)
        close(fd);
    return pid;
}

static void stop_watcher(pid_t pid)
{
    struct pollfd end = {.fd = hf_pidfd_open(pid), .events = POLLIN};

    if (end.fd < 0)
        return;
    hf_pidfd_signal(end.fd, SIGTERM);
    hf_pidfd_signal(end.fd, SIGCONT);
    if (poll(&end, 1, STOP_MS) <= 0)
        hf_pidfd_signal(end.fd, SIGKILL);
    close(end.fd);
}

/* In the child.  The agent's caller waits until every copy of its pipes is closed. */
static void __attribute__((noreturn)) become_watcher(const struct watch_order *order, int file, int ready)
{
    int high_file = fcntl(file, F_DUPFD, READY_FD + 1), high_ready = fcntl(ready, F_DUPFD, READY_FD + 1);
    int null = open("/dev/null", O_RDWR);
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    HF_CLEANUP(hf_freep) char *entries = entries_of(order);
    sigset_t stop;

    sigemptyset(&stop);
    sigaddset(&stop, SIGTERM);
    sigprocmask(SIG_SETMASK, &stop, NULL);
    setsid();
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        dup2(null, fd);
    dup2(high_file, LOCK_FD);
    dup2(high_ready, READY_FD);
    close_range(READY_FD + 1, ~0U, 0);
    if (chdir("/") != 0 || fcntl(LOCK_FD, F_SETLK, &lock) != 0 ||
        write(LOCK_FD, entries, strlen(entries)) < 0)
        _exit(1);
    hf_log_open("holdfast-vip", false, false);
    watch_run(order, READY_FD, LOCK_FD);
    hf_log_close();
    _exit(0);
}

static struct hf_error *start_watcher(const struct watch_order *order, const char *path)
{
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600), ready[2];
    struct hf_error *error = NULL;
    pid_t pid;

    if (file < 0)
        return hf_error_errno(errno, "cannot create %s", path);
    if (pipe2(ready, O_CLOEXEC) != 0) {
        error = hf_error_errno(errno, "cannot create a pipe");
        close(file);
        return error;
    }
    pid = fork();
    if (pid == 0)
        become_watcher(order, file, ready[1]);
    if (pid < 0)
        error = hf_error_errno(errno, "cannot start the watcher of tracked items");
    close(file);
    close(ready[1]);
    poll(&(struct pollfd){.fd = ready[0], .events = POLLIN}, 1, order->wait_ms + MARGIN_MS);
    close(ready[0]);
    return error;
}

struct hf_error *watch_ensure(const struct watch_order *order)
{
    HF_CLEANUP(hf_freep) char *path = lock_path(order->id);
    bool same;
    pid_t running = find_watcher(path, order, &same);

    if (same && !order->starting)
        return NULL;
    if (running > 0)
        stop_watcher(running);
    unlink(path);
    return *order->checks != '\0' || needs_watcher(order->script) ? start_watcher(order, path) : NULL;
}
