/* dial.c - see dial.h. */
#include "setup/dial.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/clock.h"
#include "lib/privilege.h"
#include "setup/tcp.h"

enum { CONNECT_MS = 5000, ATTEMPTS = 4, PAUSE_MS = 500, DIAL_S = 300 };

static struct hf_error *connect_any(const struct setup_token *token, const char *name,
                                    struct channel **channel)
{
    HF_CLEANUP(hf_freep) char *addresses = hf_strdup(token->addresses);
    HF_CLEANUP(hf_buf_free) struct hf_buf why = {0};
    char *rest = addresses, *host;
    struct lock_key key;
    int fd = -1;

    while (fd < 0 && (host = strsep(&rest, ",")) != NULL) {
        struct hf_error *error = tcp_connect(host, token->port, CONNECT_MS, &fd);

        if (error != NULL)
            hf_buf_printf(&why, "%s%s: %s", why.length > 0 ? ", " : "", host, hf_error_text(error));
        hf_error_free(error);
    }
    if (fd < 0)
        return hf_error_new(
            HF_REFUSED,
            "cannot connect to TCP port %u (%s)\n"
            "hint: the token may be used or expired; run 'holdfast setup' on the node for a new one\n"
            "hint: check that no firewall blocks the port",
            token->port, hf_buf_text(&why));
    fcntl(fd, F_SETFL, 0); /* use blocking I/O from here on */
    token_key(token->secret, &key);
    return channel_connect(fd, &key, name, channel);
}

/* A busy node closes connections before their handshake to make room, so that failure is not final. */
static struct hf_error *dial_connect(const struct setup_token *token, const char *name,
                                     struct channel **channel)
{
    struct hf_error *error = connect_any(token, name, channel);

    for (int i = 1; i < ATTEMPTS && hf_error_kind(error) == HF_FAILED; i++) {
        hf_error_free(error);
        hf_sleep_ms(PAUSE_MS);
        error = connect_any(token, name, channel);
    }
    return error;
}

/* The first message tells the parent whether the connection was made. */
static void dial_relay(const struct setup_token *token, const char *name, struct channel *parent)
{
    HF_CLEANUP(hf_error_freep) struct hf_error *error = hf_privilege_drop(CHANNEL_USER);
    struct channel *network = NULL;

    if (error == NULL)
        error = dial_connect(token, name, &network);
    if (error == NULL)
        error = channel_tell(parent, "connected", "yes");
    if (error == NULL)
        channel_relay(network, parent);
    else
        hf_error_free(channel_tell(parent, "refused", hf_error_text(error)));
}

struct hf_error *dial_begin(const struct setup_token *token, const char *name, struct dial *dial)
{
    HF_CLEANUP(channel_clear) struct channel_word word = {0};
    struct hf_error *error;
    int pair[2];

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return hf_error_errno(errno, "cannot create a socket pair");
    dial->relay = fork();
    if (dial->relay == 0) {
        close(pair[0]);
        dial_relay(token, name, channel_local(pair[1]));
        _exit(0);
    }
    error = dial->relay < 0 ? hf_error_errno(errno, "cannot start a process") : NULL;
    close(pair[1]);
    dial->channel = channel_local(pair[0]);
    return error != NULL ? error : channel_hear(dial->channel, DIAL_S, &word);
}

void dial_end(struct dial *dial)
{
    channel_free(dial->channel);
    if (dial->relay > 0 && kill(dial->relay, SIGKILL) == 0)
        waitpid(dial->relay, NULL, 0);
    *dial = (struct dial){0};
}
