/* server.c - see server.h. */
#include "cli/metrics/server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <spawn.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/metrics/tcp_peer.h"
#include "lib/descriptor.h"
#include "lib/xml.h"

#define HTTP_PROGRAM HF_LIBEXECDIR "/holdfast-metrics-http"

enum { PORT = 9664 }; /* the same as ha_cluster_exporter's */

/* Reads [[ADDRESS:]PORT], with an IPv4 address. */
static struct hf_error *read_address(const char *text, struct sockaddr_in *address)
{
    const char *colon = strrchr(text, ':');
    HF_CLEANUP(hf_freep)
    char *host = colon != NULL ? hf_strndup(text, (size_t)(colon - text)) : hf_strdup("127.0.0.1");
    int64_t port = PORT;

    *address = (struct sockaddr_in){.sin_family = AF_INET};
    if ((*text != '\0' &&
         (!hf_parse_int64(colon != NULL ? colon + 1 : text, &port) || port < 1 || port > 65535)) ||
        inet_pton(AF_INET, host, &address->sin_addr) != 1)
        return hf_error_new(HF_USAGE, "found --listen '%s', expected a port, or IPv4-ADDRESS:PORT", text);
    address->sin_port = htons((uint16_t)port);
    return NULL;
}

static struct hf_error *start_child(const struct sockaddr_in *address, int channel, pid_t *child)
{
    char *argv[] = {(char *)HTTP_PROGRAM, NULL};
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), on = 1, number;
    posix_spawn_file_actions_t actions;

    if (listener < 0)
        return hf_error_errno(errno, "cannot create a socket");
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (bind(listener, (const struct sockaddr *)address, sizeof(*address)) != 0 ||
        listen(listener, SOMAXCONN) != 0) {
        number = errno;
        close(listener);
        return hf_error_errno(number, "cannot listen on port %d", ntohs(address->sin_port));
    }
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, listener, METRICS_LISTENER);
    posix_spawn_file_actions_adddup2(&actions, channel, METRICS_CHANNEL);
    number = posix_spawn(child, HTTP_PROGRAM, &actions, NULL, argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    close(listener);
    return number == 0 ? NULL : hf_error_errno(number, "cannot run " HTTP_PROGRAM);
}

/* Returns false when the child is gone. */
static bool answer_next(int channel, metrics_scraper *scrape, void *context)
{
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors client = {0}, file = {0};
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0};
    HF_CLEANUP(hf_error_freep) struct hf_error *error = NULL;
    HF_CLEANUP(hf_freep) char *user = NULL;
    enum hf_error_kind kind;
    char byte;

    if (hf_descriptors_receive(channel, &byte, 1, 0, &client) <= 0 || client.count != 1)
        return false;
    user = tcp_peer_user(client.at[0]);
    error = scrape(context, user != NULL ? user : METRICS_REMOTE_USER, &body);
    kind = hf_error_kind(error);
    if (error != NULL) {
        hf_buf_reset(&body);
        hf_buf_printf(&body, "%s\n", hf_error_text(error));
    }
    file.at[0] = memfd_create("metrics", MFD_CLOEXEC);
    file.count = file.at[0] >= 0;
    if (file.count == 0 || write(file.at[0], hf_buf_text(&body), body.length) != (ssize_t)body.length)
        kind = HF_FAILED;
    return hf_descriptors_send(channel, &kind, sizeof(kind), &file);
}

struct hf_error *metrics_serve(const char *where, metrics_scraper *scrape, void *context)
{
    struct sockaddr_in address;
    struct hf_error *error = read_address(where, &address);
    int channel[2];
    pid_t child = 0;

    if (error != NULL)
        return error;
    if (!HF_WITH_WEB)
        return hf_error_new(HF_REFUSED, "this build of Holdfast has no HTTP server (--disable-web)\n"
                                        "hint: use 'holdfast metrics --file' with node_exporter");
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0)
        return hf_error_errno(errno, "cannot create a socket");
    error = start_child(&address, channel[1], &child);
    close(channel[1]);
    while (error == NULL && answer_next(channel[0], scrape, context))
        continue;
    close(channel[0]);
    if (error != NULL)
        return error;
    waitpid(child, NULL, 0);
    return hf_error_new(HF_FAILED, HTTP_PROGRAM " has exited");
}
