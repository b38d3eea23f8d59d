/* hooks_client.c - see hooks_client.h. */
#include "daemon/guardd/hooks_client.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/guardd/hooks_files.h"
#include "lib/child.h"
#include "lib/clock.h"
#include "lib/socket.h"

enum { RETRY_MS = 10, START_EVERY = 100 /* tries */ };

static int start_daemon(const char *guard_socket)
{
    char *const argv[] = {(char *)HF_SBINDIR "/holdfast-hookd",
                          guard_socket == NULL ? NULL : (char *)"--socket", (char *)guard_socket, NULL};

    return hf_child_start_daemon(guard_socket == NULL ? "holdfast-hookd.service" : NULL, argv);
}

static bool is_answered(int fd, const char *request, int64_t until)
{
    struct pollfd wait = {.fd = fd, .events = POLLIN};
    int64_t left = until - hf_boottime_ms();
    char answer;

    return send(fd, request, strlen(request), MSG_NOSIGNAL) > 0 &&
           poll(&wait, 1, left > 0 ? (int)left : 0) > 0 && recv(fd, &answer, 1, 0) == 1;
}

/* A request may be repeated, so a daemon that ends meanwhile does no harm. */
static struct hf_error *ask(const struct hooks_client *client, enum hooks_request kind)
{
    HF_CLEANUP(hf_freep) char *request = hf_asprintf("%c%s", kind, client->id);
    int64_t until = hf_boottime_ms() + client->timeout_ms;

    for (unsigned tries = 0; hf_boottime_ms() < until; tries++) {
        int fd, number = 0;
        bool answered = false;

        hf_error_free(hf_socket_connect(HOOKS_SOCKET, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, &fd));
        if (fd >= 0) {
            answered = is_answered(fd, request, until);
            close(fd);
        } else if (tries % START_EVERY == 0) {
            number = start_daemon(client->guard_socket);
        }
        if (answered)
            return NULL;
        if (number != 0)
            return hf_error_errno(number, "cannot start holdfast-hookd");
        hf_sleep_ms(RETRY_MS);
    }
    if (kind == HOOKS_STOPPED)
        return hf_error_new(HF_FAILED, "the hooks of VIP %s have not finished yet", client->id);
    return hf_error_new(
        HF_FAILED,
        "holdfast-hookd did not answer for VIP %s: it is not running, or cannot reach holdfast-guard",
        client->id);
}

struct hf_error *hooks_client_configure(const struct hooks_client *client, char *const *words, int count)
{
    bool had_hooks = hooks_file_exists(client->id);
    struct hf_error *error = hooks_file_write(client->id, words, count);

    if (error != NULL || (!had_hooks && !hooks_file_exists(client->id)))
        return error;
    return ask(client, HOOKS_CONFIGURE);
}

struct hf_error *hooks_client_monitored(const struct hooks_client *client)
{
    return hooks_file_exists(client->id) ? ask(client, HOOKS_MONITORED) : NULL;
}

struct hf_error *hooks_client_stopped(const struct hooks_client *client)
{
    struct hf_error *error;

    if (!hooks_file_exists(client->id))
        return NULL;
    error = ask(client, HOOKS_STOPPED);
    hf_error_free(hooks_file_write(client->id, NULL, 0));
    return error;
}
