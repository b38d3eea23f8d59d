/* client.c - see client.h. */
#include "proto/haproxy/client.h"

#include <glob.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/file.h"
#include "lib/socket.h"
#include "proto/haproxy/listeners.h"
#include "proto/haproxy/stat.h"

/* The resource's id is appended; see agents/agent.sh. */
#define STATE_DIRECTORY "/run/resource-agents/holdfast-haproxy-"

bool haproxy_ask(const char *resource, int timeout_ms, struct hf_buf *stat)
{
    static const char request[] = HAPROXY_STAT_REQUEST;
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(STATE_DIRECTORY "%s/stats.sock", resource);
    char bytes[16384];
    ssize_t got = -1;
    int fd;

    hf_error_free(hf_socket_connect(path, SOCK_STREAM | SOCK_NONBLOCK, 0, &fd));
    if (fd < 0)
        return false;
    if (send(fd, request, strlen(request), MSG_NOSIGNAL) > 0)
        while (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, timeout_ms) == 1 &&
               (got = read(fd, bytes, sizeof(bytes))) > 0)
            hf_buf_add(stat, bytes, (size_t)got);
    close(fd);
    return got == 0 && stat->length >= 2 && strcmp(stat->data + stat->length - 2, "\n\n") == 0; /* complete */
}

bool haproxy_ask_all(int timeout_ms, haproxy_visitor *visit, void *context)
{
    glob_t found = {0};
    bool complete = true;

    glob(STATE_DIRECTORY "*/stats.sock", 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *id = found.gl_pathv[i] + strlen(STATE_DIRECTORY);
        HF_CLEANUP(hf_freep) char *resource = hf_strndup(id, strcspn(id, "/"));
        HF_CLEANUP(hf_buf_free) struct hf_buf stat = {0};

        if (haproxy_ask(resource, timeout_ms, &stat))
            visit(context, resource, stat.data, stat.length);
        else
            complete = false;
    }
    globfree(&found);
    return complete;
}

char *haproxy_loaded_path(const char *resource)
{
    return hf_asprintf(STATE_DIRECTORY "%s/loaded.cfg", resource);
}

bool haproxy_clients_read(struct haproxy_clients *clients, const char *path)
{
    enum { FILE_MAX = 16 * 1024 * 1024 };
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    if (hf_read_file(path, FILE_MAX, &text) != 0)
        return false;
    haproxy_clients_add(clients, hf_buf_text(&text));
    return true;
}
