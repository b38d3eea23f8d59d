/* listen.c - the privileged process of `holdfast-join --listen'.
 *
 * It opens the port for the gateway (gateway.h), and starts a process for each machine that the gateway has
 * authenticated (answer.h).  It never reads from the network. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include "lib/descriptor.h"
#include "lib/program.h"
#include "setup/answer.h"
#include "setup/channel.h"
#include "setup/gateway.h"
#include "setup/join.h"

enum { LOOK_MS = 1000, BACKLOG = 1024 };

/* Work that is finished even if no token is open any more, so that a machine learns why it is refused. */
struct pending {
    int conversations, handshakes;
    int64_t handshakes_end;
};

static bool is_busy(const struct pending *pending)
{
    return pending->conversations > 0 || (pending->handshakes > 0 && tokens_now() <= pending->handshakes_end);
}

static bool any_open(void)
{
    struct given_tokens tokens;
    int64_t now = tokens_now();
    bool found = false;

    tokens_load(&tokens);
    for (size_t i = 0; i < tokens.count; i++)
        found = found || token_is_open(&tokens.list[i], now);
    return found;
}

static struct hf_error *open_port(int *result)
{
    const int yes = 1, no = 0;
    struct given_tokens tokens;
    struct sockaddr_in6 both = {.sin6_family = AF_INET6};
    struct sockaddr_in old = {.sin_family = AF_INET};
    int fd = socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    bool six = fd >= 0;

    tokens_load(&tokens);
    both.sin6_port = old.sin_port = htons((uint16_t)tokens.port);
    if (!six)
        fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
    if (six)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
    if (fd < 0 || bind(fd, six ? (void *)&both : (void *)&old, six ? sizeof(both) : sizeof(old)) != 0 ||
        listen(fd, BACKLOG) != 0)
        return hf_error_errno(errno,
                              "cannot listen on TCP port %u\n"
                              "hint: choose another port with 'holdfast setup --port'",
                              tokens.port);
    *result = fd;
    return NULL;
}

/* The gateway starts before any token is read, so that it inherits none. */
static struct hf_error *start_gateway(int *gateway)
{
    struct hf_descriptors port = {.count = 1};
    struct hf_error *error;
    int pair[2];
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0)
        return hf_error_errno(errno, "cannot create a socket pair");
    child = fork();
    if (child == 0) {
        close(pair[0]);
        _exit(hf_daemon_fail("holdfast-join", gateway_run(pair[1])));
    }
    error = child < 0 ? hf_error_errno(errno, "cannot start a process") : open_port(&port.at[0]);
    close(pair[1]);
    *gateway = pair[0];
    if (error != NULL)
        return error;
    if (!hf_descriptors_send(*gateway, "", 1, &port))
        error = hf_error_errno(errno, "cannot pass the port to the network process");
    hf_descriptors_close(&port);
    return error;
}

static struct hf_error *take_request(int gateway, struct pending *pending)
{
    static const struct lock_key unknown;
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors fds = {0};
    struct gateway_request request;
    struct given_tokens tokens;
    const struct given_token *token;

    if (hf_descriptors_receive(gateway, &request, sizeof(request), 0, &fds) != sizeof(request))
        return hf_error_new(HF_FAILED, "the network process has ended");
    request.key_id[LOCK_KEY_ID] = '\0';
    request.address[sizeof(request.address) - 1] = '\0';
    tokens_load(&tokens);
    token = tokens_find(&tokens, request.key_id);
    if (fds.count == 0) {
        send(gateway, token != NULL ? &token->key : &unknown, sizeof(unknown), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (token != NULL) {
            pending->handshakes++;
            pending->handshakes_end = tokens_now() + CHANNEL_HANDSHAKE_S + 1;
        }
    } else if (token != NULL && pending->conversations < GATEWAY_RELAYS_MAX) {
        pid_t child = fork();

        if (child == 0) {
            close(gateway);
            answer_join(fds.at[0], request.key_id, request.address);
            _exit(0);
        }
        pending->handshakes--;
        pending->conversations += child > 0;
    }
    return NULL;
}

struct hf_error *join_listen(void)
{
    struct pollfd gateway = {.fd = -1, .events = POLLIN};
    struct hf_error *error = start_gateway(&gateway.fd);
    struct pending pending = {0};

    if (error == NULL) /* `holdfast setup' prints the tokens only once the port is open. */
        sd_notify(1, "READY=1");
    while (error == NULL && (is_busy(&pending) || any_open())) {
        if (poll(&gateway, 1, LOOK_MS) == 1)
            error = take_request(gateway.fd, &pending);
        while (pending.conversations > 0 && waitpid(-1, NULL, WNOHANG) > 0)
            pending.conversations--;
    }
    if (gateway.fd >= 0)
        close(gateway.fd);
    /* A join that is in progress must finish or be undone, even if the gateway has failed. */
    while (error != NULL && wait(NULL) > 0)
        continue;
    return error;
}
