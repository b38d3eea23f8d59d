/* sandbox_main.c - the process holdfast-probe: gives up root and serves the requests of sandbox.c. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/checkd/check/sandbox.h"
#include "lib/clock.h"
#include "lib/fnv.h"
#include "lib/privilege.h"
#include "lib/wire.h"

enum { AT_ONCE = 256, ROUNDS_MAX = 64, CACHED = 1024 };

struct cached_check {
    char *text;
    struct check *check;
};

struct server {
    int epoll;
    struct sessions *sessions;
    struct hf_error *refusal;          /* why no check may be run */
    struct cached_check cache[CACHED]; /* saves compiling a check's patterns for each request */
    char bytes[SANDBOX_REQUEST_MAX];
};

/* Reverses check_text().  An empty text stands for the check of an agent, which has no words. */
static struct hf_error *server_parse(const char *text, struct check **check)
{
    HF_CLEANUP(hf_freep) char *copy = hf_strdup(text);
    struct words words = {.text = copy, .word = (char *)"check"};
    struct hf_error *error;

    if (*text == '\0') {
        *check = check_new(CHECK_AGENT);
        return NULL;
    }
    error = check_parse(&words, check);
    while (error == NULL && (words.word = words_keyword(&words)) != NULL)
        error = check_has_word(words.word)
                    ? check_take_word(*check, &words)
                    : hf_error_new(HF_FAILED, SANDBOX_NAME " received an invalid check");
    return error;
}

/* The check is borrowed until the next call. */
static struct hf_error *server_find(struct server *server, const char *text, struct check **check)
{
    struct hf_error *error = NULL;
    struct cached_check *entry;

    entry = &server->cache[hf_fnv32_text(HF_FNV32_START, text) % CACHED];
    if (entry->text == NULL || strcmp(entry->text, text) != 0) {
        check_release(HF_STEAL(entry->check));
        free(entry->text);
        error = server_parse(text, &entry->check);
        entry->text = error == NULL ? hf_strdup(text) : NULL;
    }
    *check = entry->check;
    return error;
}

/* False if the message is no request. */
static bool server_begin(struct server *server, size_t length, struct hf_descriptors *fds)
{
    struct hf_reader reader = hf_reader(server->bytes, length);
    const void *head = hf_get_bytes(&reader, &length);
    uint32_t fds_sent = hf_get_u32(&reader);
    HF_CLEANUP(hf_freep) char *text = hf_get_string(&reader);
    HF_CLEANUP(hf_freep) char *password = reader.left > 0 ? hf_get_string(&reader) : NULL;
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    struct session_request request;
    struct check *check;

    if (!hf_reader_done(&reader) || length != sizeof(request))
        return false;
    memcpy(&request, head, sizeof(request));
    error = server_find(server, text, &check);
    if (server->refusal != NULL || error != NULL)
        session_refuse(server->sessions, request.id, hf_error_text(error != NULL ? error : server->refusal));
    else if (fds->count != fds_sent)
        session_refuse(server->sessions, request.id, strerror(EMFILE));
    else
        session_begin(server->sessions, &request, check, password, fds);
    return true;
}

/* False when the daemon is gone. */
static bool server_read(struct server *server)
{
    for (int i = 0; i < AT_ONCE; i++) {
        HF_CLEANUP(hf_descriptors_close) struct hf_descriptors fds = {0};
        ssize_t got =
            hf_descriptors_receive(SANDBOX_CHANNEL, server->bytes, sizeof(server->bytes), MSG_DONTWAIT, &fds);

        if (got < 0)
            return errno == EAGAIN;
        if (!server_begin(server, (size_t)got, &fds))
            return false;
    }
    return true;
}

/* A session times out only after all that had arrived by its deadline was read, because this process may
 * have been late itself. */
static bool server_turn(struct server *server)
{
    struct epoll_event events[AT_ONCE];
    int64_t now = hf_monotonic_ms();
    int count = AT_ONCE, wait_ms = sessions_wait_ms(server->sessions, now);

    for (int round = 0; round < ROUNDS_MAX && count == AT_ONCE; round++) {
        count = epoll_wait(server->epoll, events, AT_ONCE, round == 0 ? wait_ms : 0);
        for (int i = 0; i < count; i++) {
            if (events[i].data.ptr != NULL)
                session_step(events[i].data.ptr, events[i].events);
            else if (!server_read(server))
                return false;
        }
    }
    sessions_expire(server->sessions, now);
    return true;
}

static struct hf_error *server_isolate(void)
{
    prctl(PR_SET_NAME, SANDBOX_NAME);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTERM, SIG_IGN); /* systemd signals the whole unit, but the daemon ends this process. */
    setsid();
    return chdir("/") == 0 ? hf_privilege_drop(SANDBOX_NAME) : hf_error_errno(errno, "cannot change to /");
}

struct hf_error *sandbox_main(void)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *refusal = server_isolate();
    int epoll = epoll_create1(EPOLL_CLOEXEC);
    struct server *server;

    if (epoll < 0 ||
        epoll_ctl(epoll, EPOLL_CTL_ADD, SANDBOX_CHANNEL, &(struct epoll_event){.events = EPOLLIN}) != 0)
        return hf_error_errno(errno, "cannot receive checks from the daemon");
    server = hf_calloc(1, sizeof(*server));
    server->epoll = epoll;
    server->refusal = refusal;
    server->sessions = sessions_new(epoll, SANDBOX_CHANNEL);
    while (server_turn(server))
        continue;
    sessions_free(server->sessions);
    for (size_t i = 0; i < CACHED; i++) {
        check_release(server->cache[i].check);
        free(server->cache[i].text);
    }
    free(server);
    close(epoll);
    return NULL;
}
