/* log.c - see log.h. */
#include "lib/log.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/error_hint.h"
#include "lib/log_socket.h"
#include "lib/secret.h"
#include "lib/utf8.h"

/* What nobody takes is not even written: the loudest of the targets. -1: there is none. */
static int loudest = -1;

static struct {
    pthread_mutex_t mutex;
    char *path; /* NULL: there is none */
    int target;
} file = {.mutex = PTHREAD_MUTEX_INITIALIZER};

static struct {
    char program[64];
    int target; /* -1: there is none */
    bool is_foreground;
    atomic_uint dropped;
} journal = {.target = -1};

static void select_all(int target, bool verbose)
{
    if (loudest < (verbose ? LOG_DEBUG : LOG_INFO))
        loudest = verbose ? LOG_DEBUG : LOG_INFO;
    qb_log_filter_ctl(target, QB_LOG_FILTER_CLEAR_ALL, QB_LOG_FILTER_FILE, "*", LOG_TRACE);
    qb_log_filter_ctl(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*", verbose ? LOG_DEBUG : LOG_INFO);
}

static void to_syslog(int32_t target, struct qb_log_callsite *site, struct timespec *time, const char *text)
{
    enum log_socket_result result = log_socket_send(LOG_SOCKET_PATH, journal.program, site->priority, text);

    if (result == LOG_SOCKET_UNUSABLE)
        syslog(site->priority, "%s", text);
    journal.dropped += result == LOG_SOCKET_FULL;
}

void hf_log_leave_syslog(void)
{
    if (journal.target >= 0)
        qb_log_custom_close(journal.target);
    journal.target = -1;
}

void hf_log_open(const char *name, bool foreground, bool verbose)
{
    hf_log_leave_syslog();
    qb_log_init(name, LOG_DAEMON, LOG_INFO);
    qb_log_ctl(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
    snprintf(journal.program, sizeof(journal.program), "%s", name);
    journal.is_foreground = foreground;
    if (!foreground) {
        openlog(journal.program, LOG_PID, LOG_DAEMON);
        journal.target = qb_log_custom_open(to_syslog, NULL, NULL, NULL);
        select_all(journal.target, verbose);
        qb_log_ctl(journal.target, QB_LOG_CONF_ENABLED, QB_TRUE);
    }
    select_all(QB_LOG_STDERR, verbose);
    qb_log_format_set(QB_LOG_STDERR, "%T %N[%P] %p: %b");
    qb_log_ctl(QB_LOG_STDERR, QB_LOG_CONF_ENABLED, foreground);
}

bool hf_log_to_file(const char *path, bool verbose)
{
    int target = qb_log_file_open(path);

    if (target < 0) {
        errno = -target;
        return false;
    }
    file.path = hf_strdup(path);
    file.target = target;
    select_all(target, verbose);
    qb_log_format_set(target, "%T %N[%P] %p: %b");
    qb_log_ctl(target, QB_LOG_CONF_ENABLED, QB_TRUE);
    return true;
}

/* A file that somebody else has moved away is made anew, too. */
static void rotate(void)
{
    HF_CLEANUP(hf_freep) char *old = NULL;
    struct stat now;

    if (lstat(file.path, &now) == 0) {
        if (!S_ISREG(now.st_mode) || now.st_size < HF_LOG_FILE_SIZE)
            return;
        old = hf_asprintf("%s.1", file.path);
        if (rename(file.path, old) != 0)
            return;
    }
    qb_log_file_reopen(file.target, NULL);
}

static void write_line(uint8_t priority, const char *text)
{
    if (journal.is_foreground && !log_socket_has_room(STDERR_FILENO)) {
        journal.dropped++;
        return;
    }
    if (file.path != NULL) {
        pthread_mutex_lock(&file.mutex);
        rotate();
    }
    qb_log_from_external_source(__func__, __FILE__, "%s", priority, __LINE__, 0, text);
    if (file.path != NULL)
        pthread_mutex_unlock(&file.mutex);
}

static void report_dropped(void)
{
    unsigned dropped = atomic_exchange(&journal.dropped, 0);
    char text[80];

    if (dropped == 0)
        return;
    snprintf(text, sizeof(text), "%u log lines were dropped because the log was too slow", dropped);
    write_line(LOG_WARNING, text);
    if (journal.dropped > 0)
        journal.dropped += dropped - 1;
}

/* The system's log is not ours to rotate, so routine must not fill it. */
static bool is_too_much(void)
{
    enum { SAY_EVERY_S = 3600 };
    static _Atomic time_t paid_until, say_at;
    time_t now = hf_monotonic_ms() / 1000;

    if (paid_until < now)
        paid_until = now;
    if (paid_until - now < HF_LOG_BURST * HF_LOG_PACE_S) {
        paid_until += HF_LOG_PACE_S;
        return false;
    }
    if (say_at <= now) {
        say_at = now + SAY_EVERY_S;
        write_line(LOG_NOTICE, "log rate limit reached: most info messages are left out");
    }
    return true;
}

void hf_log(uint8_t priority, const char *format, ...)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    HF_CLEANUP(hf_freep) char *masked = NULL, *line = NULL;
    va_list arguments;

    if (priority > loudest || (priority == LOG_INFO && loudest == LOG_INFO && is_too_much()))
        return;
    va_start(arguments, format);
    text = hf_vasprintf(format, arguments);
    va_end(arguments);
    masked = hf_secret_masked(text);
    line = hf_hints_inline(masked, '\n');
    for (char *at = line; (at = strchr(at, '\n')) != NULL;)
        *at = ' ';
    report_dropped();
    write_line(priority, hf_utf8_clean(line, HF_CHARS_LINE));
}

void hf_log_close(void)
{
    loudest = -1;
    hf_log_leave_syslog();
    free(HF_STEAL(file.path));
    qb_log_fini();
}
