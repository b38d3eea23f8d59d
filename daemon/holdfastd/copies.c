/* copies.c - see copies.h. */
#include "daemon/holdfastd/copies.h"

#include <errno.h>
#include <poll.h>
#include <spawn.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "proto/lock/copy_frame.h"
#include "daemon/cib/copy.h"
#include "daemon/holdfastd/pulse.h"
#include "proto/copy/orders.h"
#include "lib/log.h"

#define PROGRAM HF_LIBEXECDIR "/holdfast-copy"

struct copies {
    qb_loop_t *loop;
    const struct cib_schema *schema;
    char *guard_config;
    void (*step)(void *context, struct node_event *event);
    void *context;
    pid_t program; /* 0: it does not run */
    int fd;
    struct pulse *pulse;
    struct hf_buf in, out;
};

static void tell(struct copies *copies, struct node_copy copy)
{
    struct node_event event = {.type = NODE_COPY, .copy = &copy};

    copies->step(copies->context, &event);
}

/* --- the program --- */

static void end_program(struct copies *copies)
{
    if (copies->program == 0)
        return;
    qb_loop_poll_del(copies->loop, copies->fd);
    pulse_stop(copies->pulse);
    close(copies->fd);
    kill(copies->program, SIGKILL); /* it keeps nothing on disk, and may be suspended */
    waitpid(copies->program, NULL, 0);
    copies->program = 0;
    hf_buf_free(&copies->in);
    hf_buf_free(&copies->out);
}

static int32_t ready(int32_t fd, int32_t events, void *data);
static void ping(void *data);

static bool start_program(struct copies *copies)
{
    char *argv[] = {(char *)PROGRAM, copies->guard_config, NULL};
    posix_spawn_file_actions_t actions;
    int sockets[2], error;

    if (copies->program != 0)
        return true;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0)
        return false;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, sockets[1], STDIN_FILENO);
    error = posix_spawn(&copies->program, PROGRAM, &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    close(sockets[1]);
    if (error != 0) {
        hf_error_log("cannot start %s: %s", PROGRAM, strerror(error));
        close(sockets[0]);
        copies->program = 0;
        return false;
    }
    copies->fd = sockets[0];
    copies->pulse = pulse_start(copies->loop, "holdfast-copy", copies->program, copies->fd, ping, copies);
    qb_loop_poll_add(copies->loop, QB_LOOP_HIGH, copies->fd, POLLIN, copies, ready);
    return true;
}

static void flush(struct copies *copies)
{
    ssize_t sent = send(copies->fd, copies->out.data, copies->out.length, MSG_DONTWAIT | MSG_NOSIGNAL);

    if (sent > 0) {
        memmove(copies->out.data, copies->out.data + sent, copies->out.length - (size_t)sent);
        copies->out.length -= (size_t)sent;
    }
    qb_loop_poll_mod(copies->loop, QB_LOOP_HIGH, copies->fd, POLLIN | (copies->out.length > 0 ? POLLOUT : 0),
                     copies, ready);
}

/* --- its news --- */

static int compare(const struct cib_saved *one, const struct cib_saved *other)
{
    const struct cib_lineage a = {one->generation, cib_document_version(one->document)};
    const struct cib_lineage b = {other->generation, cib_document_version(other->document)};

    return cib_lineage_compare(&a, &b);
}

/* The servers may hold copies from different writers.  Picks the latest. */
static struct hf_error *read_copies(const struct copies *copies, struct hf_reader *news,
                                    struct cib_saved *best)
{
    uint32_t count = hf_get_u32(news);
    struct hf_error *error = NULL;

    for (uint32_t i = 0; i < count && !news->failed && error == NULL; i++) {
        struct cib_copy copy = {0};
        struct cib_saved saved = {0};

        for (uint32_t parts = hf_get_u32(news); parts > 0 && !news->failed; parts--) {
            bool whole = hf_get_u8(news) != 0;
            size_t length;
            const void *bytes = hf_get_bytes(news, &length);

            cib_copy_add(&copy, whole, bytes, length);
        }
        error = cib_copy_read(&copy, copies->schema, "the copy at the lock servers", &saved);
        cib_copy_clear(&copy);
        if (saved.document != NULL && (best->document == NULL || compare(&saved, best) > 0)) {
            cib_saved_free(best);
            *best = saved;
        } else {
            cib_saved_free(&saved);
        }
    }
    return error;
}

static void opened(struct copies *copies, struct hf_reader *news)
{
    struct cib_saved saved = {0};
    struct node_copy copy = {.what = NODE_COPY_OPENED, .ticket = hf_get_u64(news), .saved = &saved};
    struct hf_error *error = read_copies(copies, news, &saved);

    if (error != NULL)
        copy = (struct node_copy){.what = NODE_COPY_LOST, .why = hf_error_text(error)};
    tell(copies, copy);
    hf_error_free(error);
    cib_saved_free(&saved);
}

static void take_news(struct copies *copies, const char *bytes, size_t length)
{
    struct hf_reader news = hf_reader(bytes, length);
    enum copy_news type = hf_get_u8(&news);
    HF_CLEANUP(hf_freep) char *why = NULL;

    switch (type) {
    case COPY_NEWS_OPENED:
        opened(copies, &news);
        return;
    case COPY_NEWS_KEPT:
        tell(copies, (struct node_copy){.what = NODE_COPY_KEPT, .ticket = hf_get_u64(&news)});
        return;
    case COPY_NEWS_LOST:
    case COPY_NEWS_NONE:
        why = hf_get_string(&news);
        tell(copies, (struct node_copy){.what = type == COPY_NEWS_LOST ? NODE_COPY_LOST : NODE_COPY_NONE,
                                        .why = why == NULL ? "" : why});
        return;
    }
}

static int32_t ready(int32_t fd, int32_t events, void *data)
{
    struct copies *copies = data;
    char bytes[64 * 1024];
    ssize_t got;
    size_t at = 0;
    int64_t size;

    while ((got = recv(fd, bytes, sizeof(bytes), MSG_DONTWAIT)) > 0)
        hf_buf_add(&copies->in, bytes, (size_t)got);
    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) {
        end_program(copies);
        tell(copies,
             (struct node_copy){.what = NODE_COPY_LOST, .why = "holdfast-copy exited\nhint: see its log"});
        return 0;
    }
    while (copies->program != 0 && (size = copy_size(copies->in.data + at, copies->in.length - at)) > 0 &&
           (size_t)size <= copies->in.length - at) {
        take_news(copies, copies->in.data + at + COPY_HEAD, (size_t)size - COPY_HEAD);
        at += (size_t)size;
    }
    if (copies->program != 0 && at > 0) {
        memmove(copies->in.data, copies->in.data + at, copies->in.length - at);
        copies->in.length -= at;
    }
    if (copies->program != 0 && copies->out.length > 0)
        flush(copies);
    return 0;
}

/* --- orders --- */

static size_t begin_order(struct copies *copies, enum copy_order order)
{
    return copy_begin(&copies->out, (enum copy_type)order);
}

static void ping(void *data)
{
    struct copies *copies = data;

    copy_end(&copies->out, begin_order(copies, COPY_ORDER_PING));
    flush(copies);
}

static void order_open(struct copies *copies, const struct node_effect *effect)
{
    size_t begin = begin_order(copies, COPY_ORDER_KEYS);

    hf_put_string(&copies->out, effect->bytes);
    copy_end(&copies->out, begin);
    begin = begin_order(copies, COPY_ORDER_OPEN);
    hf_put_u64(&copies->out, effect->ticket);
    hf_put_u64(&copies->out, effect->interval_ms);
    copy_end(&copies->out, begin);
}

static void order_put(struct copies *copies, const struct node_effect *effect)
{
    size_t begin = begin_order(copies, COPY_ORDER_PUT);

    hf_put_u64(&copies->out, effect->ticket);
    hf_put_u8(&copies->out, effect->snapshot);
    hf_put_bytes(&copies->out, effect->bytes, effect->length);
    copy_end(&copies->out, begin);
}

/* Runs as a separate job, because the node is in the middle of a step when the start fails. */
static void tell_missing(void *data)
{
    tell(data, (struct node_copy){.what = NODE_COPY_NONE, .why = "cannot start " PROGRAM});
}

void copies_perform(struct copies *copies, const struct node_effect *effect)
{
    if (effect->type == NODE_COPY_OPEN && !start_program(copies))
        qb_loop_job_add(copies->loop, QB_LOOP_HIGH, copies, tell_missing);
    if (copies->program == 0)
        return;
    if (effect->type == NODE_COPY_OPEN)
        order_open(copies, effect);
    else if (effect->type == NODE_COPY_PUT)
        order_put(copies, effect);
    else
        copy_end(&copies->out, begin_order(copies, COPY_ORDER_CLOSE));
    flush(copies);
}

struct copies *copies_start(qb_loop_t *loop, const struct cib_schema *schema, const char *guard_config,
                            void (*step)(void *context, struct node_event *event), void *context)
{
    struct copies *copies = hf_calloc(1, sizeof(*copies));

    copies->loop = loop;
    copies->schema = schema;
    copies->guard_config = hf_strdup(guard_config);
    copies->step = step;
    copies->context = context;
    if (access(guard_config, F_OK) == 0)
        start_program(copies);
    return copies;
}

void copies_stop(struct copies *copies)
{
    if (copies == NULL)
        return;
    end_program(copies);
    free(copies->guard_config);
    free(copies);
}
