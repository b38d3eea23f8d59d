/* job.c - see job.h. */
#include "web/server/job.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/socket.h"
#include "web/broker/broker.h"

struct job {
    qb_loop_t *loop;
    int fd;
    bool follows;
    struct hf_buf line;
    job_listener *listener;
    void *context;
};

void job_cancel(struct job *job)
{
    if (job == NULL)
        return;
    qb_loop_poll_del(job->loop, job->fd);
    close(job->fd);
    hf_buf_free(&job->line);
    free(job);
}

static void job_end(struct job *job)
{
    json_auto_t *line = json_loads(hf_buf_text(&job->line), 0, NULL);
    job_listener *listener = job->listener;
    void *context = job->context;

    if (line == NULL)
        line = json_pack("{si so}", "code", HF_TIMED_OUT, "answer",
                         js_error(hf_error_new(HF_TIMED_OUT,
                                               "the cluster's daemons on this node did not answer in time")));
    job_cancel(job);
    listener(context, line, true);
}

static int32_t job_on_readable(int32_t fd, int32_t events, void *context)
{
    struct job *job = context;
    char bytes[65536], *at = bytes, *end;
    ssize_t got = read(fd, bytes, sizeof(bytes));

    if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR))
        job_end(job);
    if (got <= 0)
        return 0;
    for (; job->follows && (end = memchr(at, '\n', (size_t)(bytes + got - at))) != NULL; at = end + 1) {
        json_auto_t *line = NULL;

        hf_buf_add(&job->line, at, (size_t)(end - at));
        line = json_loads(hf_buf_text(&job->line), 0, NULL);
        hf_buf_reset(&job->line);
        job->listener(job->context, line, false);
    }
    hf_buf_add(&job->line, at, (size_t)(bytes + got - at));
    return 0;
}

struct job *job_start(qb_loop_t *loop, json_t *request, job_listener *listener, void *context)
{
    struct job made = {.loop = loop,
                       .follows = js_is(request, "job", "follow"),
                       .listener = listener,
                       .context = context},
               *job = NULL;
    HF_CLEANUP(hf_freep) char *text = json_dumps(request, JSON_COMPACT);
    size_t length = strlen(text);

    json_decref(request);
    hf_error_free(hf_socket_connect(BROKER_SOCKET, SOCK_STREAM | SOCK_NONBLOCK, 0, &made.fd));
    if (made.fd >= 0 && send(made.fd, text, length, MSG_NOSIGNAL) == (ssize_t)length &&
        shutdown(made.fd, SHUT_WR) == 0) {
        job = hf_memdup(&made, sizeof(made));
        qb_loop_poll_add(loop, QB_LOOP_HIGH, job->fd, POLLIN, job, job_on_readable);
    } else if (made.fd >= 0) {
        close(made.fd);
    }
    explicit_bzero(text, length);
    return job;
}
