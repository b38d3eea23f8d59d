/* log_thread.c - see log_thread.h. Each line in the pipe begins with the digit of its priority. */
#include "daemon/guardd/log_thread.h"

#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <qb/qblog.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/log.h"

enum { QUEUE_BYTES = 512 * 1024 };

/* This state is global, like the log itself. */
static struct {
    log_thread_sink *sink;
    pthread_t thread;
    int target, pipe;
    atomic_uint dropped;
    bool running;
} queue;

static void log_thread_post(int32_t target, struct qb_log_callsite *site, struct timespec *time,
                            const char *text)
{
    char formatted[QB_LOG_MAX_LEN], line[PIPE_BUF];

    qb_log_target_format(target, site, time, text, formatted);
    snprintf(line, sizeof(line), "%d%.*s\n", site->priority, (int)strcspn(formatted, "\n"), formatted);
    if (write(queue.pipe, line, strlen(line)) < 0)
        queue.dropped++;
}

static void *log_thread_run(void *input)
{
    char line[PIPE_BUF];

    while (fgets(line, sizeof(line), input) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        queue.sink(line[0] - '0', line + 1);

        unsigned dropped = atomic_exchange(&queue.dropped, 0);

        if (dropped > 0) {
            snprintf(line, sizeof(line), "%u log lines were dropped because syslog was too slow", dropped);
            queue.sink(LOG_WARNING, line);
        }
    }
    fclose(input);
    return NULL;
}

static bool log_thread_create(void)
{
    int ends[2];
    FILE *input;

    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;
    queue.pipe = ends[1];
    fcntl(queue.pipe, F_SETFL, O_NONBLOCK);
    fcntl(queue.pipe, F_SETPIPE_SZ, QUEUE_BYTES);
    input = fdopen(ends[0], "r");
    if (input != NULL && pthread_create(&queue.thread, NULL, log_thread_run, input) == 0)
        return true;
    if (input != NULL)
        fclose(input);
    else
        close(ends[0]);
    close(ends[1]);
    return false;
}

bool log_thread_start(log_thread_sink *sink, bool verbose)
{
    queue.sink = sink;
    queue.target = qb_log_custom_open(log_thread_post, NULL, NULL, NULL);
    queue.running = queue.target >= 0 && log_thread_create();
    if (!queue.running)
        return false;
    qb_log_filter_ctl(queue.target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*",
                      verbose ? LOG_DEBUG : LOG_INFO);
    hf_log_leave_syslog();
    qb_log_ctl(queue.target, QB_LOG_CONF_ENABLED, QB_TRUE);
    return true;
}

void log_thread_stop(int wait_ms)
{
    int64_t deadline = hf_monotonic_ms() + wait_ms;

    if (!queue.running)
        return;
    queue.running = false;
    qb_log_custom_close(queue.target);
    close(queue.pipe);
    while (pthread_tryjoin_np(queue.thread, NULL) != 0 && hf_monotonic_ms() < deadline)
        hf_sleep_ms(1);
}
