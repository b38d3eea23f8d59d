/* inquiries.c - see inquiries.h. */
#include "daemon/holdfastd/inquiries.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/child.h"
#include "lib/log.h"

#define MS UINT64_C(1000000)

enum { LIMIT_MS = 8000, ANSWER_MAX = 256 * 1024 };

/* The first word of a question selects the program.  The rest goes to the program's standard input. */
static const struct answer {
    const char *what, *program, *option;
} answers[] = {{"check", HF_LIBEXECDIR "/holdfast-facts", "check"},
               {"chronicle", HF_LIBEXECDIR "/holdfast-facts", "chronicle"},
               {"report", HF_LIBEXECDIR "/holdfast-facts", "report"},
               {"settings", HF_LIBEXECDIR "/holdfast-facts", "settings"},
               {"reload-proxy", HF_LIBEXECDIR "/holdfast-facts", "reload-proxy"},
               {"write-proxy-file", HF_LIBEXECDIR "/holdfast-facts", "write-proxy-file"},
               {"unit", HF_LIBEXECDIR "/holdfast-units", "inspect"},
               {"postgres", HF_LIBEXECDIR "/holdfast-postgres", "ask"},
               {"write-postgres", HF_LIBEXECDIR "/holdfast-postgres", "change"},
               {"write-drill", HF_LIBEXECDIR "/holdfast-drill", NULL},
               {"write-files", HF_LIBEXECDIR "/holdfast-filesync", "answer"},
               {"servers", HF_SBINDIR "/holdfast-webd", "--servers"},
               {"write-web", HF_SBINDIR "/holdfast-webd", "--switch"},
               {"write-corosync-conf", HF_LIBEXECDIR "/holdfast-join", "--take"},
               {"corosync-nodes", HF_LIBEXECDIR "/holdfast-join", "--taken"},
               {"lock-majority", HF_LIBEXECDIR "/holdfast-join", "--majority"},
               {"write-lock-server-blank", HF_LIBEXECDIR "/holdfast-join", "--blank"},
               {"write-lock-servers", HF_LIBEXECDIR "/holdfast-join", "--servers"},
               {"write-arbiter", HF_LIBEXECDIR "/holdfast-join", "--arbiter"},
               {"write-arbiter-paths", HF_LIBEXECDIR "/holdfast-join", "--arbiter-paths"},
               {"write-address", HF_LIBEXECDIR "/holdfast-join", "--address"},
               {"write-corosync-key", HF_LIBEXECDIR "/holdfast-join", "--corosync-key"},
               {"write-corosync-keyfile", HF_LIBEXECDIR "/holdfast-join", "--corosync-key"},
               {"write-lock-key", HF_LIBEXECDIR "/holdfast-join", "--lock-key"},
               {"write-lease", HF_LIBEXECDIR "/holdfast-join", "--lease"},
               {"watchdog", HF_LIBEXECDIR "/holdfast-join", "--watchdog-state"},
               {"write-watchdog", HF_LIBEXECDIR "/holdfast-join", "--watchdog"},
               {"write-leave", HF_LIBEXECDIR "/holdfast-join", "--leave"}};

struct question {
    struct question *next;
    struct inquiries *asked;
    uint32_t asker;
    uint64_t ticket;
    struct hf_child child;
    struct hf_buf text;
    qb_loop_timer_handle timer;
};

struct inquiries {
    qb_loop_t *loop;
    void (*step)(void *context, struct node_event *event);
    void *context;
    struct question *questions;
};

static void close_fd(struct inquiries *asked, int *fd)
{
    if (*fd < 0)
        return;
    qb_loop_poll_del(asked->loop, *fd);
    close(*fd);
    *fd = -1;
}

static void forget(struct question *question)
{
    struct inquiries *asked = question->asked;
    struct question **at = &asked->questions;

    while (*at != question)
        at = &(*at)->next;
    *at = question->next;
    if (question->timer != 0)
        qb_loop_timer_del(asked->loop, question->timer);
    close_fd(asked, &question->child.output);
    close_fd(asked, &question->child.errors);
    close_fd(asked, &question->child.pidfd);
    hf_buf_free(&question->text);
    free(question);
}

/* Returns false at end of file.  Output beyond ANSWER_MAX is dropped. */
static bool drain(struct question *question, int fd)
{
    char bytes[4096];
    ssize_t got = read(fd, bytes, sizeof(bytes));

    if (got <= 0)
        return got < 0 && (errno == EAGAIN || errno == EINTR);
    if (fd == question->child.output && question->text.length + (size_t)got <= ANSWER_MAX)
        hf_buf_add(&question->text, bytes, (size_t)got);
    return true;
}

static int32_t on_output(int32_t fd, int32_t revents, void *data)
{
    struct question *question = data;

    if (!drain(question, fd))
        close_fd(question->asked,
                 fd == question->child.output ? &question->child.output : &question->child.errors);
    return 0;
}

/* Sends the collected output, which is "" for an unknown question. */
static void answer(void *data)
{
    struct question *question = data;
    struct inquiries *asked = question->asked;
    HF_CLEANUP(hf_freep) char *text = hf_buf_take(&question->text);
    struct node_event event = {.type = NODE_TOLD};

    if (question->child.pidfd < 0)
        question->timer = 0;
    event.told.asker = question->asker;
    event.told.ticket = question->ticket;
    event.told.text = text;
    forget(question);
    asked->step(asked->context, &event);
}

static int32_t on_end(int32_t fd, int32_t revents, void *data)
{
    struct question *question = data;
    int status;

    if (!hf_child_reap(&question->child, &status))
        return 0;
    for (size_t before = SIZE_MAX; question->child.output >= 0 && before != question->text.length;) {
        before = question->text.length;
        drain(question, question->child.output);
    }
    answer(question);
    return 0;
}

static void on_late(void *data)
{
    struct question *question = data;

    question->timer = 0;
    hf_buf_puts(&question->text, "\nunread\tthe rest, which took too long\n");
    hf_child_signal(&question->child, SIGKILL);
}

static const struct answer *answer_to(const char *what, size_t length)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(answers); i++)
        if (strlen(answers[i].what) == length && strncmp(answers[i].what, what, length) == 0)
            return &answers[i];
    return NULL;
}

static int start(struct question *question, const struct answer *known, const char *input)
{
    char *argv[] = {(char *)known->program, (char *)known->option, NULL};
    const struct hf_child_spec spec = {
        .path = known->program, .argv = argv, .input = *input == '\0' ? NULL : input + 1};

    return hf_child_start(&spec, &question->child);
}

void inquiries_perform(struct inquiries *asked, const struct node_effect *effect)
{
    size_t length = strcspn(effect->bytes, " ");
    const struct answer *known = answer_to(effect->bytes, length);
    struct question *question = hf_calloc(1, sizeof(*question));
    int number = known == NULL ? ENOENT : start(question, known, effect->bytes + length);
    struct timespec now;

    question->asked = asked;
    question->asker = (uint32_t)effect->client;
    question->ticket = effect->ticket;
    question->next = asked->questions;
    asked->questions = question;
    if (number != 0) {
        hf_warn("cannot answer a node's request for '%.*s': %s", (int)length, effect->bytes,
                strerror(number));
        question->child = (struct hf_child){.output = -1, .errors = -1, .pidfd = -1};
        qb_loop_timer_add(asked->loop, QB_LOOP_MED, 0, question, answer, &question->timer);
        return;
    }
    /* All members get the question in the same moment, so that their clocks can be compared. */
    clock_gettime(CLOCK_REALTIME, &now);
    hf_buf_printf(&question->text, "clock\t%" PRId64 "\n",
                  (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000);
    qb_loop_poll_add(asked->loop, QB_LOOP_LOW, question->child.output, POLLIN, question, on_output);
    qb_loop_poll_add(asked->loop, QB_LOOP_LOW, question->child.errors, POLLIN, question, on_output);
    qb_loop_poll_add(asked->loop, QB_LOOP_LOW, question->child.pidfd, POLLIN, question, on_end);
    qb_loop_timer_add(asked->loop, QB_LOOP_MED, LIMIT_MS * MS, question, on_late, &question->timer);
}

struct inquiries *inquiries_new(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                                void *context)
{
    struct inquiries *asked = hf_calloc(1, sizeof(*asked));

    *asked = (struct inquiries){.loop = loop, .step = step, .context = context};
    return asked;
}

void inquiries_close(struct inquiries *asked)
{
    if (asked == NULL)
        return;
    for (struct question *question = asked->questions, *next; question != NULL; question = next) {
        next = question->next;
        if (question->child.pidfd >= 0)
            hf_child_signal(&question->child, SIGKILL);
        forget(question);
    }
    free(asked);
}
