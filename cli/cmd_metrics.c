/* cmd_metrics.c - `holdfast metrics`: prints the metrics, writes them to a file for node_exporter, or serves
 * them to Prometheus. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cli/command.h"
#include "cli/metrics.h"
#include "daemon/guardd/report.h"
#include "lib/xml.h"

enum {
    PORT = 9664, /* as in ha_cluster_exporter */
    GUARD_MS = 2000,
    CLIENT_MS = 5000, /* timeout for reading a request */
    REQUEST_MAX = 8192,
};

/* Omits the metrics of a daemon that does not answer; see holdfast_up. */
static struct hf_error *gather(struct session *session, struct hf_buf *out)
{
    HF_CLEANUP(hf_xml_doc_freep) xmlDoc *cib = NULL, *reply = NULL;
    struct guard_status guard = {0};
    struct metrics_input input = {.now = time(NULL)};
    struct timespec now;
    struct hf_error *error = session_cib(session, &cib);
    bool guarded = false;

    if (error != NULL && session->file != NULL)
        return error;
    hf_error_free(error);
    if (session->file == NULL && cib != NULL)
        hf_error_free(session_call(session, "<query what=\"metrics\"/>", SESSION_CALL_MS, &reply));
    if (session->file == NULL && access(HF_SYSCONFDIR "/holdfast/guard.conf", F_OK) == 0) {
        error = guard_ask(NULL, GUARD_MS, &guard);
        guarded = error == NULL;
        hf_error_free(error);
    }
    clock_gettime(CLOCK_BOOTTIME, &now);
    input.boottime = (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
    input.cib = cib;
    input.measures = hf_xml_child(xmlDocGetRootElement(reply), "metrics");
    input.guard = guarded ? &guard : NULL;
    error = metrics_write(&input, out);
    guard_status_clear(&guard);
    return error;
}

/* --- a file --- */

/* A new file is made world-readable, because node_exporter runs as another user. */
static struct hf_error *write_file(const char *path, const char *text)
{
    bool is_new = access(path, F_OK) != 0;
    struct hf_error *error = session_write_text(path, text);

    if (error == NULL && is_new && strcmp(path, "-") != 0 && chmod(path, 0644) != 0)
        error = hf_error_errno(errno, "cannot let others read %s", path);
    return error;
}

/* --- a port --- */

/* Parses [IPv4-ADDRESS:]PORT. An empty text selects the defaults. */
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

static struct hf_error *listen_on(const char *text, int *fd)
{
    struct sockaddr_in address;
    struct hf_error *error = read_address(text, &address);
    int on = 1;

    if (error != NULL)
        return error;
    *fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (*fd < 0)
        return hf_error_errno(errno, "cannot make a socket");
    setsockopt(*fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    if (bind(*fd, (struct sockaddr *)&address, sizeof(address)) == 0 && listen(*fd, 8) == 0)
        return NULL;
    error = hf_error_errno(errno, "cannot listen on port %d", ntohs(address.sin_port));
    close(*fd);
    return error;
}

/* Reads the head of a request; false if none comes. */
static bool read_request(int fd, char *text, size_t size)
{
    size_t length = 0;
    struct pollfd wait = {.fd = fd, .events = POLLIN};

    while (length + 1 < size && poll(&wait, 1, CLIENT_MS) > 0) {
        ssize_t got = recv(fd, text + length, size - 1 - length, MSG_DONTWAIT);

        if (got <= 0)
            return false;
        length += (size_t)got;
        text[length] = '\0';
        if (strstr(text, "\r\n\r\n") != NULL || strstr(text, "\n\n") != NULL)
            return true;
    }
    return false;
}

static void send_all(int fd, const char *bytes, size_t length)
{
    struct timeval limit = {.tv_sec = CLIENT_MS / 1000};

    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
    while (length > 0) {
        ssize_t sent = send(fd, bytes, length, MSG_NOSIGNAL);

        if (sent <= 0)
            return;
        bytes += sent;
        length -= (size_t)sent;
    }
}

static void answer(struct session *session, int fd)
{
    char request[REQUEST_MAX];
    HF_CLEANUP(hf_buf_free) struct hf_buf body = {0}, whole = {0};
    const char *status = "200 OK";
    struct hf_error *error = NULL;

    if (!read_request(fd, request, sizeof(request)))
        return;
    if (strncmp(request, "GET /metrics", 12) != 0 || strchr(" ?", request[12]) == NULL) {
        status = "404 Not Found";
        hf_buf_puts(&body, "The metrics are at /metrics.\n");
    } else if ((error = gather(session, &body)) != NULL) {
        status = "500 Internal Server Error";
        hf_buf_reset(&body);
        hf_buf_printf(&body, "%s\n", hf_error_text(error));
    }
    hf_error_free(error);
    hf_buf_printf(
        &whole,
        "HTTP/1.1 %s\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: %zu\r\n"
        "Connection: close\r\n\r\n%s",
        status, body.length, hf_buf_text(&body));
    send_all(fd, whole.data, whole.length);
}

/* Serves one request at a time until the process is terminated. */
static struct hf_error *serve(struct session *session, const char *text)
{
    int listener;
    struct hf_error *error = listen_on(text, &listener);

    while (error == NULL) {
        int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

        if (fd >= 0) {
            answer(session, fd);
            close(fd);
        } else if (errno != EINTR && errno != ECONNABORTED) {
            error = hf_error_errno(errno, "cannot accept a connection");
        }
    }
    return error;
}

/* --- the command --- */

/* --json is the only global option that this command accepts. */
static int take_json(struct session *session, int argc, char **argv)
{
    if (argc < 2 || strcmp(argv[argc - 1], "--json") != 0)
        return argc;
    session->json = true;
    hf_writer_free(session->writer);
    session->writer = hf_writer_new(HF_WRITER_JSON);
    return argc - 1;
}

/* Parses its own options, because --file names the output file here, not a CIB. */
struct hf_error *run_metrics(struct session *session, int argc, char **argv)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf text = {0};

    argc = take_json(session, argc, argv);

    const char *word = argc > 1 ? argv[1] : "", *value = strchr(word, '=');
    size_t length = strcspn(word, "=");
    bool file = length == 6 && strncmp(word, "--file", 6) == 0,
         port = length == 8 && strncmp(word, "--listen", 8) == 0;
    struct hf_error *error;

    if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0)
        return command_named(&area_main, "help")
            ->run(session, 2, (char *[]){(char *)"help", (char *)"metrics", NULL});
    if ((argc > 1 && !file && !port) || argc > 3 || (value != NULL && argc > 2))
        return hf_error_new(HF_USAGE, "found '%s', expected --file FILE or --listen [[ADDRESS:]PORT]",
                            file || port ? argv[argc - 1] : word);
    value = value != NULL ? value + 1 : argc > 2 ? argv[2] : "";
    if (port)
        return serve(session, value);
    error = gather(session, &text);
    if (error == NULL && file)
        return write_file(value, hf_buf_text(&text));
    hf_write_string(session->writer, "text", NULL, hf_buf_text(&text));
    hf_write_raw(session->writer, hf_buf_text(&text));
    return error;
}
