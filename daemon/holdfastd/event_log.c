/* event_log.c - see event_log.h. */
#include "daemon/holdfastd/event_log.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "daemon/cib/replica.h"
#include "lib/secret.h"
#include "lib/utf8.h"
#include "lib/worker.h"
#include "proto/event_record.h"

struct lines {
    struct hf_job head;
    struct hf_buf text;
};

struct event_log {
    struct hf_worker *worker;
    char *path, *old;
    int fd; /* -1: not open; only the thread uses fd and the paths */
};

static void open_file(struct event_log *log)
{
    struct stat file;

    if (stat(log->path, &file) == 0 && file.st_size >= EVENT_LOG_SIZE)
        rename(log->path, log->old);
    log->fd = open(log->path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
}

/* Write errors only leave a gap in the event log, so they are ignored. */
static void run(void *context, struct hf_job *job)
{
    struct event_log *log = context;
    const struct lines *lines = (const struct lines *)job;
    struct stat file;

    if (log->fd < 0)
        open_file(log);
    if (log->fd < 0)
        return;
    if (write(log->fd, lines->text.data, lines->text.length) == (ssize_t)lines->text.length &&
        fstat(log->fd, &file) == 0 && file.st_size < EVENT_LOG_SIZE && file.st_nlink > 0)
        return;
    close(log->fd);
    log->fd = -1;
}

static void done(void *context, struct hf_job *job)
{
    (void)context;
    (void)job;
}

static bool join(struct hf_job *job, struct hf_job *next)
{
    const struct hf_buf *more = &((struct lines *)next)->text;

    hf_buf_add(&((struct lines *)job)->text, more->data, more->length);
    return true;
}

static void lines_free(struct hf_job *job)
{
    hf_buf_free(&((struct lines *)job)->text);
    free(job);
}

static const struct hf_worker_hooks hooks = {.run = run, .done = done, .free = lines_free, .join = join};

struct event_log *event_log_open(qb_loop_t *loop, const char *directory)
{
    struct event_log *log = hf_calloc(1, sizeof(*log));

    log->path = hf_asprintf("%s/" EVENT_LOG_FILE, directory);
    log->old = hf_asprintf("%s/" EVENT_LOG_OLD, directory);
    log->fd = -1;
    log->worker = hf_worker_start(loop, QB_LOOP_LOW, &hooks, log);
    return log;
}

void event_log_close(struct event_log *log)
{
    if (log == NULL)
        return;
    hf_worker_stop(log->worker, true);
    if (log->fd >= 0)
        close(log->fd);
    free(log->path);
    free(log->old);
    free(log);
}

void event_log_add(struct event_log *log, const struct node *node, const struct node_effect *effect)
{
    const struct cib_replica *replica = node_replica(node);
    const struct cib_version version = cib_document_version(cib_replica_document(replica));
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(effect->bytes);
    int priority = effect->level;
    struct timespec now;
    struct lines *lines;

    if (log == NULL || priority > LOG_INFO)
        return;
    lines = hf_calloc(1, sizeof(*lines));
    clock_gettime(CLOCK_REALTIME, &now);
    hf_buf_printf(&lines->text, "%s\n", effect->resource != NULL ? effect->resource : EVENT_RECORD_PLAIN);
    hf_buf_printf(&lines->text, "%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRId64 " %d ",
                  cib_replica_generation(replica), version.admin_epoch, version.epoch, version.num_updates,
                  (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, priority);
    for (const char *at = hf_utf8_clean(masked, HF_CHARS_LINES); *at != '\0'; at++)
        hf_buf_putc(&lines->text, *at == '\n' ? ' ' : *at);
    hf_buf_putc(&lines->text, '\n');
    hf_worker_add(log->worker, &lines->head);
}
