/* helper.c - see helper.h. */
#include "daemon/holdfastd/helper.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/holdfastd/timer.h"
#include "lib/buf.h"
#include "lib/child.h"
#include "lib/clock.h"
#include "lib/log.h"

enum {
    PAUSE_MS = 500,            /* between two starts */
    SOCKET_BYTES = 128 * 1024, /* for the lists that the program has yet to read */
};

struct helper {
    qb_loop_t *loop;
    struct helper_spec spec;
    void *context;
    struct timer *start_timer, *hung_timer;
    char *list;
    struct hf_child child;
    int updates;          /* the other end of its standard input, or -1 */
    struct hf_buf output; /* the part of a line that has been read */
    int64_t started_at;
    bool is_replaced; /* the program was killed to make room for the next one */
};

static const char *helper_name(const struct helper *helper)
{
    const char *slash = strrchr(helper->spec.path, '/');

    return slash != NULL ? slash + 1 : helper->spec.path;
}

static void helper_close(struct helper *helper, int *fd)
{
    if (*fd < 0)
        return;
    qb_loop_poll_del(helper->loop, *fd);
    close(*fd);
    *fd = -1;
}

static void helper_take_output(struct helper *helper, const char *bytes, size_t length)
{
    timer_set(helper->hung_timer, hf_boottime_ms() + helper->spec.hung_ms);
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] != '\n') {
            hf_buf_putc(&helper->output, bytes[i]);
        } else if (helper->output.length > 0) {
            helper->spec.line(helper->context, helper->output.data);
            hf_buf_reset(&helper->output);
        }
    }
}

/* Returns whether more may be read at once. */
static bool helper_read(struct helper *helper, int *fd)
{
    char bytes[4096];
    ssize_t got = *fd < 0 ? 0 : read(*fd, bytes, sizeof(bytes));

    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR))
        helper_close(helper, fd);
    if (got > 0 && fd == &helper->child.output)
        helper_take_output(helper, bytes, (size_t)got);
    return got > 0;
}

static int32_t helper_on_output(int32_t fd, int32_t revents, void *data)
{
    struct helper *helper = data;

    helper_read(helper, fd == helper->child.output ? &helper->child.output : &helper->child.errors);
    return 0;
}

static void helper_end_updates(struct helper *helper)
{
    if (helper->updates >= 0)
        close(helper->updates);
    helper->updates = -1;
}

static void helper_release(struct helper *helper)
{
    helper_end_updates(helper);
    helper_close(helper, &helper->child.output);
    helper_close(helper, &helper->child.errors);
    helper_close(helper, &helper->child.pidfd);
    hf_buf_free(&helper->output);
    timer_set(helper->hung_timer, INT64_MAX);
}

static int32_t helper_on_exit(int32_t fd, int32_t revents, void *data)
{
    struct helper *helper = data;
    HF_CLEANUP(hf_freep) char *failure = NULL;
    int status;

    if (!hf_child_reap(&helper->child, &status))
        return 0;
    while (helper_read(helper, &helper->child.output))
        continue;
    helper_release(helper);
    if (helper->is_replaced) {
        timer_set(helper->start_timer, hf_boottime_ms());
        return 0;
    }
    if (status != 0)
        failure = hf_asprintf("%s keeps exiting", helper_name(helper));
    helper->spec.ended(helper->context, failure);
    return 0;
}

/* Returns 0 or an errno value. */
static int helper_send_list(const struct helper *helper)
{
    size_t length = strlen(helper->list);
    int room = (int)length + SOCKET_BYTES;

    setsockopt(helper->updates, SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof(room));
    return send(helper->updates, helper->list, length, MSG_DONTWAIT | MSG_NOSIGNAL) < 0 ? errno : 0;
}

/* Returns 0 or an errno value. */
static int helper_spawn(struct helper *helper, char *const argv[], struct hf_child *child)
{
    struct hf_child_spec spec = {.path = argv[0], .argv = argv, .input = helper->list};
    int pair[2], number;

    if (!helper->spec.takes_updates)
        return hf_child_start(&spec, child);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return errno;
    helper->updates = pair[0];
    spec.input = NULL;
    spec.input_fd = &pair[1];
    number = helper_send_list(helper);
    if (number == 0)
        number = hf_child_start(&spec, child);
    close(pair[1]);
    if (number != 0)
        helper_end_updates(helper);
    return number;
}

static void helper_start(struct helper *helper)
{
    char *argv[] = {(char *)helper->spec.path, (char *)helper->spec.argument, NULL};
    struct hf_child child = {0};
    int number;

    helper->started_at = hf_boottime_ms();
    if (helper->spec.started != NULL)
        helper->spec.started(helper->context);
    number = helper_spawn(helper, argv, &child);
    if (number != 0) {
        HF_CLEANUP(hf_freep) char *failure = hf_asprintf("cannot start %s: %s", argv[0], strerror(number));

        helper->spec.ended(helper->context, failure);
        return;
    }
    helper->child = child;
    qb_loop_poll_add(helper->loop, QB_LOOP_MED, child.output, POLLIN, helper, helper_on_output);
    qb_loop_poll_add(helper->loop, QB_LOOP_MED, child.errors, POLLIN, helper, helper_on_output);
    qb_loop_poll_add(helper->loop, QB_LOOP_MED, child.pidfd, POLLIN, helper, helper_on_exit);
    timer_set(helper->hung_timer, helper->started_at + helper->spec.hung_ms);
}

static void helper_on_start_timer(void *data)
{
    struct helper *helper = data;

    helper->is_replaced = helper->child.pidfd >= 0;
    if (helper->is_replaced)
        hf_child_signal(&helper->child, SIGKILL);
    else if (helper->list != NULL)
        helper_start(helper);
}

/* If this daemon was paused, the program's output is waiting in the pipe. */
static void helper_on_hung_timer(void *data)
{
    struct helper *helper = data;

    if (helper_read(helper, &helper->child.output))
        return;
    hf_warn("%s does not respond; restarting it", helper_name(helper));
    helper_on_start_timer(helper);
}

void helper_run(struct helper *helper, const char *list)
{
    free(helper->list);
    helper->list = hf_strdup(list);
    if (list != NULL && helper->updates >= 0 && helper_send_list(helper) == 0)
        return;
    timer_set(helper->start_timer, helper->started_at + PAUSE_MS);
}

void helper_retry(struct helper *helper, int pause_ms)
{
    timer_set(helper->start_timer, hf_boottime_ms() + pause_ms);
}

struct helper *helper_new(qb_loop_t *loop, const struct helper_spec *spec, void *context)
{
    struct helper *helper = hf_calloc(1, sizeof(*helper));

    *helper = (struct helper){.loop = loop,
                              .spec = *spec,
                              .context = context,
                              .updates = -1,
                              .child = {.pidfd = -1, .output = -1, .errors = -1}};
    helper->start_timer = timer_new(loop, QB_LOOP_MED, helper_on_start_timer, helper);
    helper->hung_timer = timer_new(loop, QB_LOOP_MED, helper_on_hung_timer, helper);
    return helper;
}

void helper_free(struct helper *helper)
{
    if (helper == NULL)
        return;
    if (helper->child.pidfd >= 0)
        hf_child_signal(&helper->child, SIGKILL);
    helper_release(helper);
    timer_free(helper->start_timer);
    timer_free(helper->hung_timer);
    free(helper->list);
    free(helper);
}
