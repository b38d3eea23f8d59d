/* sandbox.c - see sandbox.h.  The process may be compromised, so each of its replies is validated. */
#include "daemon/checkd/check/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/socket.h"
#include "lib/wire.h"

enum { WATCH_S = 1, EXIT_MS = 1000, REPLIES_AT_ONCE = 256 };
/* The process hangs if a result is this late.  One that has had many requests at once may only be busy. */
enum { HUNG_MIN_MS = 1500, HUNG_EACH_MS = 100, HUNG_MAX_MS = 10 * 1000 };

/* A request that has no result yet.  Its index is its id. */
struct slot {
    void *owner; /* NULL: the result is not wanted */
    int64_t due; /* ms; 0: the slot is free */
    uint32_t next_free;
};

struct unsent {
    STAILQ_ENTRY(unsent) link;
    struct hf_buf bytes;
    struct hf_descriptors fds;
};

struct sandbox {
    int epoll, channel, timer;
    pid_t pid; /* 0: the process is not running */
    sandbox_result *result;
    void *context;
    struct slot *slots;
    size_t capacity;
    uint32_t count, first_free;  /* first_free is count if all slots are in use */
    STAILQ_HEAD(, unsent) queue; /* requests that did not fit into the channel */
};

static bool sandbox_watch(struct sandbox *sandbox, int operation, int fd, uint32_t events)
{
    struct epoll_event event = {.events = events, .data.ptr = sandbox};

    return epoll_ctl(sandbox->epoll, operation, fd, &event) == 0;
}

static void sandbox_dequeue(struct sandbox *sandbox)
{
    struct unsent *first = STAILQ_FIRST(&sandbox->queue);

    STAILQ_REMOVE_HEAD(&sandbox->queue, link);
    hf_descriptors_close(&first->fds);
    hf_buf_free(&first->bytes);
    free(first);
}

/* --- the process --- */

/* The program is executed again so that the process has no copy of the daemon's memory. */
static int sandbox_spawn(int channel, pid_t *pid)
{
    char *argv[] = {(char *)SANDBOX_NAME, (char *)SANDBOX_COMMAND, NULL};
    posix_spawn_file_actions_t actions;
    int error;

    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, channel, SANDBOX_CHANNEL);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDWR, 0);
    posix_spawn_file_actions_adddup2(&actions, STDIN_FILENO, STDOUT_FILENO);
    /* Close-on-exec would come after posix_spawn() returns, and keep closed sockets in the epoll set. */
    posix_spawn_file_actions_addclosefrom_np(&actions, SANDBOX_CHANNEL + 1);
    error = posix_spawn(pid, "/proc/self/exe", &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

struct hf_error *sandbox_start(struct sandbox *sandbox)
{
    const struct itimerspec regularly = {.it_interval.tv_sec = WATCH_S, .it_value.tv_sec = WATCH_S};
    int ends[2], error;

    if (sandbox->pid != 0)
        return NULL;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        return hf_error_errno(errno, "cannot start " SANDBOX_NAME);
    fcntl(ends[0], F_SETFL, O_NONBLOCK);
    hf_socket_send_buffer(ends[0], SANDBOX_REQUEST_MAX);
    error = sandbox_watch(sandbox, EPOLL_CTL_ADD, ends[0], EPOLLIN) ? sandbox_spawn(ends[1], &sandbox->pid)
                                                                    : errno;
    close(ends[1]);
    if (error != 0) {
        close(ends[0]);
        sandbox->pid = 0;
        return hf_error_errno(error, "cannot start " SANDBOX_NAME);
    }
    sandbox->channel = ends[0];
    timerfd_settime(sandbox->timer, 0, &regularly, NULL);
    return NULL;
}

static void sandbox_stop(struct sandbox *sandbox)
{
    kill(sandbox->pid, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(sandbox->pid, NULL, 0));
    sandbox->pid = 0;
    close(sandbox->channel);
    timerfd_settime(sandbox->timer, 0, &(struct itimerspec){0}, NULL);
    while (!STAILQ_EMPTY(&sandbox->queue))
        sandbox_dequeue(sandbox);
}

/* --- requests --- */

static struct hf_error *sandbox_send(struct sandbox *sandbox, struct hf_buf *bytes,
                                     struct hf_descriptors *fds)
{
    struct unsent *unsent;

    if (STAILQ_EMPTY(&sandbox->queue)) {
        if (hf_descriptors_send(sandbox->channel, bytes->data, bytes->length, fds))
            return NULL;
        if (errno != EAGAIN)
            return hf_error_errno(errno, "cannot pass the check to " SANDBOX_NAME);
        sandbox_watch(sandbox, EPOLL_CTL_MOD, sandbox->channel, EPOLLIN | EPOLLOUT);
    }
    unsent = hf_calloc(1, sizeof(*unsent));
    *unsent = (struct unsent){.bytes = *bytes, .fds = *fds};
    *bytes = (struct hf_buf){0};
    fds->count = 0;
    STAILQ_INSERT_TAIL(&sandbox->queue, unsent, link);
    return NULL;
}

static bool sandbox_flush(struct sandbox *sandbox)
{
    while (!STAILQ_EMPTY(&sandbox->queue)) {
        const struct unsent *first = STAILQ_FIRST(&sandbox->queue);

        if (!hf_descriptors_send(sandbox->channel, first->bytes.data, first->bytes.length, &first->fds))
            return errno == EAGAIN;
        sandbox_dequeue(sandbox);
        if (STAILQ_EMPTY(&sandbox->queue))
            sandbox_watch(sandbox, EPOLL_CTL_MOD, sandbox->channel, EPOLLIN);
    }
    return true;
}

struct hf_error *sandbox_ask(struct sandbox *sandbox, void *owner, struct session_request *request,
                             const struct check *check, const char *password, struct hf_descriptors *fds)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf bytes = {0};
    HF_CLEANUP(hf_freep) char *text = check->kind == CHECK_AGENT ? NULL : check_text(check);
    struct hf_error *error = sandbox_start(sandbox);
    uint32_t id = sandbox->first_free;

    request->id = id;
    hf_put_bytes(&bytes, request, sizeof(*request));
    hf_put_u32(&bytes, (uint32_t)fds->count);
    hf_put_string(&bytes, text);
    if (password != NULL)
        hf_put_string(&bytes, password);
    if (error == NULL)
        error = sandbox_send(sandbox, &bytes, fds);
    hf_descriptors_close(fds);
    if (error != NULL)
        return error;
    hf_grow(&sandbox->slots, &sandbox->capacity, (size_t)id + 1, sizeof(*sandbox->slots));
    sandbox->first_free = id < sandbox->count ? sandbox->slots[id].next_free : ++sandbox->count;
    sandbox->slots[id] = (struct slot){.owner = owner, .due = hf_monotonic_ms() + request->left_ms};
    return NULL;
}

void sandbox_forget(struct sandbox *sandbox, uint32_t id)
{
    sandbox->slots[id].owner = NULL;
}

/* --- results --- */

static void sandbox_report(struct sandbox *sandbox, uint32_t id, enum probe_outcome outcome,
                           const char *reason, int weight)
{
    void *owner = sandbox->slots[id].owner;

    sandbox->slots[id] = (struct slot){.next_free = sandbox->first_free};
    sandbox->first_free = id;
    if (owner != NULL)
        sandbox->result(sandbox->context, owner, outcome, reason, weight);
}

/* The servers are not to blame, so their verdicts stay.  The next check starts a new process. */
static void sandbox_fail(struct sandbox *sandbox, const char *reason)
{
    sandbox_stop(sandbox);
    for (uint32_t id = 0; id < sandbox->count; id++)
        if (sandbox->slots[id].due != 0)
            sandbox_report(sandbox, id, PROBE_IMPOSSIBLE, reason, -1);
}

/* False if the process has ended or sent an invalid reply. */
static bool sandbox_read(struct sandbox *sandbox)
{
    const ssize_t head = offsetof(struct session_reply, reason);

    for (int i = 0; i < REPLIES_AT_ONCE; i++) {
        struct session_reply reply;
        ssize_t got = recv(sandbox->channel, &reply, sizeof(reply), 0);

        if (got < 0)
            return errno == EAGAIN || errno == EINTR;
        if (got <= head || reply.reason[got - head - 1] != '\0' || reply.id >= sandbox->count ||
            sandbox->slots[reply.id].due == 0 || reply.outcome > PROBE_IMPOSSIBLE)
            return false;
        sandbox_report(sandbox, reply.id, (enum probe_outcome)reply.outcome,
                       reply.outcome == PROBE_GOOD ? NULL : reply.reason,
                       reply.outcome == PROBE_BAD && reply.agent_spoke != 0 ? 0 : -1);
    }
    return true;
}

static bool sandbox_is_hung(struct sandbox *sandbox)
{
    int64_t patience_ms = HUNG_MIN_MS + (int64_t)sandbox->count * HUNG_EACH_MS;
    int64_t limit = hf_monotonic_ms() - (patience_ms < HUNG_MAX_MS ? patience_ms : HUNG_MAX_MS);
    uint64_t ticks;

    if (read(sandbox->timer, &ticks, sizeof(ticks)) <= 0)
        return false;
    for (uint32_t id = 0; id < sandbox->count; id++)
        if (sandbox->slots[id].due != 0 && sandbox->slots[id].due <= limit)
            return true;
    return false;
}

void sandbox_turn(struct sandbox *sandbox)
{
    if (sandbox->pid == 0)
        return;
    if (!sandbox_read(sandbox) || !sandbox_flush(sandbox))
        sandbox_fail(sandbox, SANDBOX_NAME " ended unexpectedly");
    else if (sandbox_is_hung(sandbox))
        sandbox_fail(sandbox, SANDBOX_NAME " stopped responding");
}

struct sandbox *sandbox_new(int epoll, sandbox_result *result, void *context)
{
    struct sandbox *sandbox = hf_calloc(1, sizeof(*sandbox));

    *sandbox = (struct sandbox){.epoll = epoll, .result = result, .context = context};
    STAILQ_INIT(&sandbox->queue);
    sandbox->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    if (sandbox->timer < 0 || !sandbox_watch(sandbox, EPOLL_CTL_ADD, sandbox->timer, EPOLLIN))
        abort();
    return sandbox;
}

void sandbox_free(struct sandbox *sandbox)
{
    if (sandbox->pid != 0) {
        /* The process gets time to close its connections cleanly. */
        shutdown(sandbox->channel, SHUT_WR);
        poll(&(struct pollfd){.fd = sandbox->channel}, 1, EXIT_MS);
        sandbox_stop(sandbox);
    }
    close(sandbox->timer);
    free(sandbox->slots);
    free(sandbox);
}
