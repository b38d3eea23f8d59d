/* alerts.c - see alerts.h. */
#include "daemon/holdfastd/alerts.h"

#include <ctype.h>
#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "lib/child.h"
#include "lib/log.h"
#include "lib/secret.h"

enum {
    QUEUE_LIMIT = 1000,
    RUN_AT_ONCE = 16,     /* agents in total */
    RUN_AT_ONCE_EACH = 4, /* for each alert, so that a slow one cannot block the others */
    KILL_AFTER_MS = 2000,
    BUILTIN_TIMEOUT_MS = 60000,
    OUTPUT_MAX = 1024,
    GROUPS_MAX = 64,
};

#define ALERT_USER "hacluster"
#define MAIL_PROGRAM HF_LIBEXECDIR "/holdfast-mail"
#define WEBHOOK_PROGRAM HF_LIBEXECDIR "/holdfast-webhook"

struct job {
    struct job *next;
    struct alerter *alerter;
    char *alert, *path;
    char **environment;
    char *input;     /* NULL for an agent */
    uint64_t ticket; /* 0 if the node does not want the result */
    char *failure;   /* why the program could not be started */
    uint32_t timeout_ms;
    struct hf_child child;
    bool late;
    qb_loop_timer_handle timer;
    char output[OUTPUT_MAX]; /* the end of its output */
    size_t length;
};

struct alerter {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct job *waiting, **waiting_end, *running;
    size_t n_waiting, n_running, dropped;
    uint64_t sequence;
};

/* --- the time --- */

char *alerter_time(const char *format, int64_t seconds, unsigned microseconds)
{
    enum { NANO_DIGITS = 9 };
    time_t when = (time_t)seconds;
    struct hf_buf plain = {0};
    char digits[NANO_DIGITS + 1], text[512] = "";
    struct tm parts;

    snprintf(digits, sizeof(digits), "%06u000", microseconds % 1000000);
    for (const char *c = format; *c != '\0'; c++) {
        size_t length = *c == '%' ? strspn(c + 1, "0123456789") : 0;

        if (*c == '%' && c[length + 1] == 'N') {
            long width = length > 0 ? strtol(c + 1, NULL, 10) : NANO_DIGITS;

            hf_buf_add(&plain, digits, width > 0 && width < NANO_DIGITS ? (size_t)width : NANO_DIGITS);
            c += length + 1;
        } else {
            hf_buf_putc(&plain, *c);
            if (*c == '%' && c[1] != '\0')
                hf_buf_putc(&plain, *++c);
        }
    }
    hf_buf_putc(&plain, ' '); /* distinguishes an empty result from failure */
    if (localtime_r(&when, &parts) != NULL) {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
        size_t length = strftime(text, sizeof(text), hf_buf_text(&plain), &parts);
#pragma GCC diagnostic pop

        text[length > 0 ? length - 1 : 0] = '\0';
    }
    hf_buf_free(&plain);
    return hf_strdup(text);
}

/* --- jobs --- */

static void free_job(struct job *job)
{
    for (char **entry = job->environment; entry != NULL && *entry != NULL; entry++)
        free(*entry);
    free(job->environment);
    free(job->alert);
    free(job->path);
    free(job->input);
    free(job->failure);
    free(job);
}

static void run_next(struct alerter *alerter);

static void close_fd(struct alerter *alerter, int *fd)
{
    if (*fd < 0)
        return;
    qb_loop_poll_del(alerter->loop, *fd);
    close(*fd);
    *fd = -1;
}

static void forget_child(struct job *job)
{
    struct alerter *alerter = job->alerter;
    struct job **at = &alerter->running;

    while (*at != job)
        at = &(*at)->next;
    *at = job->next;
    alerter->n_running--;
    if (job->timer != 0)
        qb_loop_timer_del(alerter->loop, job->timer);
    close_fd(alerter, &job->child.output);
    close_fd(alerter, &job->child.errors);
    close_fd(alerter, &job->child.pidfd);
}

/* The last line of the job's output, with secrets masked. */
static char *last_words(struct job *job)
{
    size_t end = job->length, start;

    while (end > 0 && isspace((unsigned char)job->output[end - 1]))
        end--;
    for (start = end; start > 0 && job->output[start - 1] != '\n';)
        start--;

    HF_CLEANUP(hf_freep) char *line = hf_strndup(job->output + start, end - start);

    for (char **entry = job->environment; entry != NULL && *entry != NULL; entry++) {
        HF_CLEANUP(hf_freep) char *name = hf_strdup(*entry);
        char *value = name;

        strsep(&value, "=");
        hf_secret_erase_parameter(line, name, value);
    }
    return hf_secret_masked(line);
}

static char *failure_of(struct job *job, int status)
{
    HF_CLEANUP(hf_freep) char *words = last_words(job);

    if (job->failure != NULL)
        return HF_STEAL(job->failure);
    if (job->late)
        return hf_asprintf("%s took longer than %u ms and was killed", job->path, job->timeout_ms);
    if (job->input != NULL && *words != '\0')
        return HF_STEAL(words);
    return hf_asprintf("%s exited with status %d%s%s", job->path, status, *words == '\0' ? "" : ": ", words);
}

static void ended(struct job *job, int status)
{
    struct alerter *alerter = job->alerter;
    HF_CLEANUP(hf_freep) char *reason = status == 0 ? NULL : failure_of(job, status);
    struct node_event event = {.type = NODE_ALERTED, .alerted = {job->ticket, status, reason}};

    forget_child(job);
    if (job->ticket != 0)
        alerter->step(alerter->context, &event);
    else if (reason != NULL)
        hf_warn("alert %s: %s", job->alert, reason);
    free_job(job);
    run_next(alerter);
}

static void on_not_started(void *data)
{
    struct job *job = data;

    job->timer = 0;
    ended(job, HF_FAILED);
}

/* Reads available output and keeps its tail.  Returns false at end of file. */
static bool drain(struct job *job, int fd)
{
    char bytes[OUTPUT_MAX / 2];
    ssize_t got = read(fd, bytes, sizeof(bytes));

    if (got <= 0)
        return got < 0 && (errno == EAGAIN || errno == EINTR);
    if (job->length + (size_t)got > OUTPUT_MAX) {
        size_t extra = job->length + (size_t)got - OUTPUT_MAX;

        memmove(job->output, job->output + extra, job->length - extra);
        job->length -= extra;
    }
    memcpy(job->output + job->length, bytes, (size_t)got);
    job->length += (size_t)got;
    return true;
}

static int32_t on_output(int32_t fd, int32_t revents, void *data)
{
    struct job *job = data;

    if (!drain(job, fd))
        close_fd(job->alerter, fd == job->child.output ? &job->child.output : &job->child.errors);
    return 0;
}

static int32_t on_end(int32_t fd, int32_t revents, void *data)
{
    struct job *job = data;
    int status;

    if (job->late)
        hf_child_signal(&job->child, SIGKILL); /* also kills its leftover children */
    if (!hf_child_reap(&job->child, &status))
        return 0;
    if (job->child.output >= 0)
        drain(job, job->child.output);
    if (job->child.errors >= 0)
        drain(job, job->child.errors);
    ended(job, WIFEXITED(status) && !job->late ? WEXITSTATUS(status) : HF_FAILED);
    return 0;
}

static void on_late(void *data)
{
    struct job *job = data;

    hf_child_signal(&job->child, job->late ? SIGKILL : SIGTERM);
    job->timer = 0;
    if (!job->late)
        qb_loop_timer_add(job->alerter->loop, QB_LOOP_MED, KILL_AFTER_MS * UINT64_C(1000000), job, on_late,
                          &job->timer);
    job->late = true;
}

/* --- starting --- */

/* Finds the user that agents run as.  The result is cached, because the lookup may use the network. */
static bool find_user(struct hf_child_user *found)
{
    static gid_t groups[GROUPS_MAX];
    static struct hf_child_user user;
    int count = GROUPS_MAX;

    if (user.uid == 0) {
        const struct passwd *entry = getpwnam(ALERT_USER);

        if (entry == NULL || entry->pw_uid == 0)
            return false;
        if (getgrouplist(ALERT_USER, entry->pw_gid, groups, &count) < 0)
            count = GROUPS_MAX;
        user = (struct hf_child_user){entry->pw_uid, entry->pw_gid, groups, (size_t)count};
    }
    *found = user;
    return true;
}

/* Returns NULL, or the reason why the program cannot run. */
static char *start(struct job *job)
{
    struct hf_child_user user;
    char *argv[] = {job->path, NULL};
    struct hf_child_spec spec = {
        .path = job->path, .argv = argv, .environment = job->environment, .input = job->input};
    int error;

    if (geteuid() == 0) {
        if (!find_user(&user))
            return hf_strdup("the user " ALERT_USER " does not exist; "
                             "hint: run systemd-sysusers to create it");
        spec.user = &user;
    }
    error = hf_child_start(&spec, &job->child);
    return error == 0 ? NULL
                      : hf_asprintf("cannot run %s as user " ALERT_USER ": %s", job->path, strerror(error));
}

static void run(struct job *job)
{
    struct alerter *alerter = job->alerter;
    qb_loop_t *loop = alerter->loop;

    job->next = alerter->running;
    alerter->running = job;
    alerter->n_running++;
    job->failure = start(job);
    if (job->failure != NULL) {
        job->child = (struct hf_child){.output = -1, .errors = -1, .pidfd = -1};
        qb_loop_timer_add(loop, QB_LOOP_LOW, 0, job, on_not_started, &job->timer);
        return;
    }
    qb_loop_poll_add(loop, QB_LOOP_LOW, job->child.output, POLLIN, job, on_output);
    qb_loop_poll_add(loop, QB_LOOP_LOW, job->child.errors, POLLIN, job, on_output);
    qb_loop_poll_add(loop, QB_LOOP_LOW, job->child.pidfd, POLLIN, job, on_end);
    qb_loop_timer_add(loop, QB_LOOP_MED, job->timeout_ms * UINT64_C(1000000), job, on_late, &job->timer);
}

static size_t running_of(const struct alerter *alerter, const char *alert)
{
    size_t count = 0;

    for (const struct job *job = alerter->running; job != NULL; job = job->next)
        count += strcmp(job->alert, alert) == 0;
    return count;
}

/* Dequeues the first job that is allowed to run. */
static struct job *take_next(struct alerter *alerter)
{
    for (struct job **at = &alerter->waiting; *at != NULL; at = &(*at)->next) {
        struct job *job = *at;

        if (running_of(alerter, job->alert) >= RUN_AT_ONCE_EACH)
            continue;
        *at = job->next;
        if (*at == NULL)
            alerter->waiting_end = at;
        alerter->n_waiting--;
        return job;
    }
    return NULL;
}

static void run_next(struct alerter *alerter)
{
    struct job *job;

    while (alerter->n_running < RUN_AT_ONCE && (job = take_next(alerter)) != NULL)
        run(job);
    if (alerter->waiting == NULL && alerter->dropped > 0) {
        hf_warn("%zu runs of alert agents were dropped because the queue was full", alerter->dropped);
        alerter->dropped = 0;
    }
}

static void add_job(struct alerter *alerter, struct job *job)
{
    job->alerter = alerter;
    if (job->input != NULL) {
        run(job); /* a backlog of agents must not delay it; the node sends one at a time to each recipient */
        return;
    }
    *alerter->waiting_end = job;
    alerter->waiting_end = &job->next;
    alerter->n_waiting++;
    run_next(alerter);
}

/* --- agents --- */

/* Alert agents find the compatibility commands in the same place as resource agents do. */
static char **make_environment(const struct alert_call *call, uint64_t sequence)
{
    static const char *const base[] = {"PATH=" HF_LIBEXECDIR
                                       "/compat:/usr/local/sbin:/usr/local/bin:/usr/sbin"
                                       ":/usr/bin:/sbin:/bin",
                                       "HA_SBIN_DIR=" HF_LIBEXECDIR "/compat",
                                       "USER=" ALERT_USER,
                                       "LOGNAME=" ALERT_USER,
                                       "HOME=/",
                                       "SHELL=/bin/sh"};
    enum { ADDED = 8 };
    char **environment = hf_calloc(HF_ARRAY_LENGTH(base) + call->n_env + ADDED + 1, sizeof(*environment));
    struct timespec now;
    size_t count = 0;

    clock_gettime(CLOCK_REALTIME, &now);

    unsigned microseconds = (unsigned)(now.tv_nsec / 1000);
    HF_CLEANUP(hf_freep) char *when = alerter_time(call->timestamp_format, now.tv_sec, microseconds);

    for (size_t i = 0; i < HF_ARRAY_LENGTH(base); i++)
        environment[count++] = hf_strdup(base[i]);
    for (size_t i = 0; i < 2; i++) {
        const char *prefix = i == 0 ? "CRM_alert" : "CRM_notify";

        environment[count++] = hf_asprintf("%s_node_sequence=%" PRIu64, prefix, sequence);
        environment[count++] = hf_asprintf("%s_timestamp=%s", prefix, when);
        environment[count++] = hf_asprintf("%s_timestamp_epoch=%lld", prefix, (long long)now.tv_sec);
        environment[count++] = hf_asprintf("%s_timestamp_usec=%06u", prefix, microseconds);
    }
    for (uint32_t i = 0; i < call->n_env; i++)
        environment[count++] = hf_asprintf("%s=%s", call->env[i].name, call->env[i].value);
    return environment;
}

/* --- the interface --- */

void alerter_call(struct alerter *alerter, struct alert_call *call)
{
    struct job *job;

    alerter->sequence += call->input == NULL;
    if (alerter->n_waiting >= QUEUE_LIMIT && call->ticket == 0) {
        alerter->dropped++;
        return;
    }
    job = hf_calloc(1, sizeof(*job));
    job->alert = hf_strdup(call->alert);
    job->ticket = call->ticket;
    if (call->input != NULL) {
        job->path = hf_strdup(strcmp(call->path, ALERT_MAIL_PATH) == 0 ? MAIL_PROGRAM : WEBHOOK_PROGRAM);
        job->timeout_ms = BUILTIN_TIMEOUT_MS;
        job->input = hf_strdup(call->input);
    } else {
        job->path = hf_strdup(call->path);
        job->timeout_ms = call->timeout_ms;
        job->environment = make_environment(call, alerter->sequence);
    }
    add_job(alerter, job);
}

struct alerter *alerter_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                            void *context)
{
    struct alerter *alerter = hf_calloc(1, sizeof(*alerter));

    *alerter =
        (struct alerter){.loop = loop, .step = step, .context = context, .waiting_end = &alerter->waiting};
    return alerter;
}

void alerter_free(struct alerter *alerter)
{
    if (alerter == NULL)
        return;
    for (struct job *job = alerter->running, *next; job != NULL; job = next) {
        next = job->next;
        forget_child(job);
        free_job(job);
    }
    while (alerter->waiting != NULL) {
        struct job *job = alerter->waiting;

        alerter->waiting = job->next;
        free_job(job);
    }
    free(alerter);
}
