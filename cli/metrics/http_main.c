/* http_main.c - holdfast-metrics-http: the HTTP server of `holdfast metrics --listen'; see
 * cli/metrics/server.h. */
#include <microhttpd.h>
#include <poll.h>
#include <qb/qblist.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "cli/metrics/server.h"
#include "lib/descriptor.h"
#include "lib/privilege.h"
#include "lib/program.h"
#include "proto/conf/web_conf.h"

enum {
    IDLE_S = 10,
    WAITING_MAX = 256, /* connections whose request is incomplete */
    SENDING_MAX = 32,  /* connections that hold a copy of the metrics */
};

/* Connections in the order of their arrival.  A full queue drops its oldest, so slow clients cannot keep
 * others out. */
struct queue {
    struct qb_list_head clients;
    size_t count, limit;
};

struct client {
    struct qb_list_head link;
    struct queue *queue; /* NULL after it was dropped */
    int fd;
};

struct server {
    struct queue waiting, sending;
};

static void client_dequeue(struct client *client)
{
    if (client->queue == NULL)
        return;
    qb_list_del(&client->link);
    client->queue->count--;
    client->queue = NULL;
}

static void client_enqueue(struct client *client, struct queue *queue)
{
    client_dequeue(client);
    if (queue->count == queue->limit) {
        struct client *oldest = qb_list_first_entry(&queue->clients, struct client, link);

        client_dequeue(oldest);
        shutdown(oldest->fd, SHUT_RDWR);
    }
    qb_list_add_tail(&client->link, &queue->clients);
    queue->count++;
    client->queue = queue;
}

static void on_connection(void *context, struct MHD_Connection *connection, void **slot,
                          enum MHD_ConnectionNotificationCode code)
{
    struct server *server = context;
    struct client *client = *slot;

    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        *slot = client = hf_calloc(1, sizeof(*client));
        client->fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
        client_enqueue(client, &server->waiting);
    } else if (client != NULL) {
        client_dequeue(client);
        free(client);
    }
}

/* Asks the parent process.  Returns NULL after a failure. */
static struct MHD_Response *fetch_metrics(const struct client *client, unsigned *status)
{
    HF_CLEANUP(hf_descriptors_close) struct hf_descriptors body = {0};
    struct MHD_Response *response;
    enum hf_error_kind kind;
    struct stat file;

    if (!hf_descriptors_send(METRICS_CHANNEL, "?", 1, &(struct hf_descriptors){{client->fd}, 1}) ||
        hf_descriptors_receive(METRICS_CHANNEL, &kind, sizeof(kind), 0, &body) != (ssize_t)sizeof(kind) ||
        body.count != 1 || fstat(body.at[0], &file) != 0)
        return NULL;
    *status = kind == HF_OK        ? MHD_HTTP_OK
              : kind == HF_REFUSED ? MHD_HTTP_FORBIDDEN
                                   : MHD_HTTP_INTERNAL_SERVER_ERROR;
    response = MHD_create_response_from_fd((size_t)file.st_size, body.at[0]);
    if (response != NULL)
        body.count = 0; /* the response closes the file */
    return response;
}

static enum MHD_Result on_request(void *context, struct MHD_Connection *connection, const char *path,
                                  const char *method, const char *version, const char *upload,
                                  size_t *upload_size, void **state)
{
    static const char elsewhere[] = "The metrics are at /metrics.\n";
    struct server *server = context;
    struct client *client =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    unsigned status = MHD_HTTP_NOT_FOUND;
    struct MHD_Response *response;
    enum MHD_Result result;

    if (strcmp(path, "/metrics") == 0 && (strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0)) {
        client_enqueue(client, &server->sending);
        response = fetch_metrics(client, &status);
    } else {
        response =
            MHD_create_response_from_buffer(strlen(elsewhere), (void *)elsewhere, MHD_RESPMEM_PERSISTENT);
    }
    if (response == NULL)
        return MHD_NO;
    MHD_add_response_header(response, "Content-Type", "text/plain; version=0.0.4; charset=utf-8");
    MHD_add_response_header(response, "Connection", "close");
    /* Collecting can outlast the idle timeout when holdfastd hangs.  Enabling the timeout again restarts it.
     */
    MHD_set_connection_option(connection, MHD_CONNECTION_OPTION_TIMEOUT, 0U);
    MHD_set_connection_option(connection, MHD_CONNECTION_OPTION_TIMEOUT, (unsigned)IDLE_S);
    result = MHD_queue_response(connection, status, response);
    MHD_destroy_response(response);
    return result;
}

/* The channel becomes readable between requests only when the parent has exited. */
static void run_until_orphaned(struct MHD_Daemon *daemon)
{
    struct pollfd ready[] = {{METRICS_CHANNEL, POLLIN, 0},
                             {MHD_get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd, POLLIN, 0}};

    while (ready[0].revents == 0 && MHD_run(daemon) == MHD_YES) {
        MHD_UNSIGNED_LONG_LONG ms;

        poll(ready, HF_ARRAY_LENGTH(ready), MHD_get_timeout(daemon, &ms) == MHD_YES ? (int)ms : -1);
    }
}

static struct hf_error *serve(void)
{
    struct server server = {.waiting.limit = WAITING_MAX, .sending.limit = SENDING_MAX};
    struct MHD_Daemon *daemon;
    struct hf_error *error;
    struct stat listener;

    if (fstat(METRICS_LISTENER, &listener) != 0 || !S_ISSOCK(listener.st_mode))
        return hf_error_new(HF_USAGE, "this program is internal\nhint: run 'holdfast metrics --listen'");
    error = hf_privilege_drop(WEB_USER);
    if (error != NULL)
        return error;
    qb_list_init(&server.waiting.clients);
    qb_list_init(&server.sending.clients);
    daemon = MHD_start_daemon(MHD_USE_EPOLL, 0, NULL, NULL, on_request, &server, MHD_OPTION_LISTEN_SOCKET,
                              METRICS_LISTENER, MHD_OPTION_CONNECTION_LIMIT, 2U * WAITING_MAX,
                              MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S, MHD_OPTION_NOTIFY_CONNECTION,
                              on_connection, &server, MHD_OPTION_END);
    if (daemon == NULL)
        return hf_error_new(HF_FAILED, "cannot start libmicrohttpd");
    run_until_orphaned(daemon);
    MHD_stop_daemon(daemon);
    return NULL;
}

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    return hf_program_fail("holdfast-metrics-http", serve());
}
