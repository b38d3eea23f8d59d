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

struct lines {
    struct hf_job head;
    struct hf_buf text;
};

struct chronicle {
    struct hf_worker *worker;
    char *path, *old;
    int fd; /* -1: not open; only the thread uses fd and the paths */
};

static void open_file(struct chronicle *chronicle)
{
    struct stat file;

    if (stat(chronicle->path, &file) == 0 && file.st_size >= CHRONICLE_SIZE)
        rename(chronicle->path, chronicle->old);
    chronicle->fd = open(chronicle->path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
}

/* Write errors only leave a gap in the event log, so they are ignored. */
static void run(void *context, struct hf_job *job)
{
    struct chronicle *chronicle = context;
    const struct lines *lines = (const struct lines *)job;
    struct stat file;

    if (chronicle->fd < 0)
        open_file(chronicle);
    if (chronicle->fd < 0)
        return;
    if (write(chronicle->fd, lines->text.data, lines->text.length) == (ssize_t)lines->text.length &&
        fstat(chronicle->fd, &file) == 0 && file.st_size < CHRONICLE_SIZE && file.st_nlink > 0)
        return;
    close(chronicle->fd);
    chronicle->fd = -1;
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

struct chronicle *chronicle_open(qb_loop_t *loop, const char *directory)
{
    struct chronicle *chronicle = hf_calloc(1, sizeof(*chronicle));

    chronicle->path = hf_asprintf("%s/" CHRONICLE_FILE, directory);
    chronicle->old = hf_asprintf("%s/" CHRONICLE_OLD, directory);
    chronicle->fd = -1;
    chronicle->worker = hf_worker_start(loop, QB_LOOP_LOW, &hooks, chronicle);
    return chronicle;
}

void chronicle_close(struct chronicle *chronicle)
{
    if (chronicle == NULL)
        return;
    hf_worker_stop(chronicle->worker, true);
    if (chronicle->fd >= 0)
        close(chronicle->fd);
    free(chronicle->path);
    free(chronicle->old);
    free(chronicle);
}

void chronicle_add(struct chronicle *chronicle, const struct node *node, int priority, const char *text)
{
    const struct cib_replica *replica = node_replica(node);
    const struct cib_version version = cib_document_version(cib_replica_document(replica));
    HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(text);
    struct timespec now;
    struct lines *lines;

    if (chronicle == NULL || priority > LOG_INFO)
        return;
    lines = hf_calloc(1, sizeof(*lines));
    clock_gettime(CLOCK_REALTIME, &now);
    hf_buf_printf(&lines->text, "%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRId64 " %d ",
                  cib_replica_generation(replica), version.admin_epoch, version.epoch, version.num_updates,
                  (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000, priority);
    for (const char *at = hf_utf8_clean(masked, HF_CHARS_LINES); *at != '\0'; at++)
        hf_buf_putc(&lines->text, *at == '\n' ? ' ' : *at);
    hf_buf_putc(&lines->text, '\n');
    hf_worker_add(chronicle->worker, &lines->head);
}
