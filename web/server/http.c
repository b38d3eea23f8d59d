/* http.c - see http.h.  holdfast-webd(8) lists the limits.
 *
 * The connections are spread over shards, each of which is an instance of libmicrohttpd.  Normally the main
 * thread runs them all.  When many responses are ready at once, each shard encrypts and sends its share in a
 * thread of its own, and the main loop waits for these threads.  The callbacks hold a lock, so the code
 * outside this file never runs in two threads at once. */
#include "web/server/http.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <qb/qblist.h>
#include <sched.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/clock.h"

#ifndef MHD_HTTP_CONTENT_TOO_LARGE
#define MHD_HTTP_CONTENT_TOO_LARGE MHD_HTTP_PAYLOAD_TOO_LARGE /* before libmicrohttpd 0.9.74 */
#endif

enum {
    CONNECTIONS_MOST = 16384,
    SPARE_DESCRIPTORS = 512, /* for jobs and DNS */
    /* The memory per connection for request and response headers. TLS needs another 10 KB. The limit is
     * higher for localhost, where browsers also send the cookies of other local programs. */
    HEAD_MOST = 8192,
    LOCAL_HEAD_MOST = 16384,
    BODY_MOST = 8192,
    REQUEST_MS = 15000, /* from the connect or the last response to the end of a request */
    STALLED_S = 30,     /* how long a client may go without reading its response */
    SHARDS_MOST = 4,
    THREAD_FROM = 64, /* the number of ready responses in a shard that is worth a thread */
    ACCEPT_AT_ONCE = 16,
};

struct shard {
    struct http *http;
    struct MHD_Daemon *daemon;
    size_t connections;
    size_t resumed; /* connections, since the shard last ran */
    bool due;       /* it has work that its descriptor does not signal */
};

struct http {
    struct http_spec spec;
    struct shard shards[SHARDS_MOST];
    size_t shard_count;
    pthread_mutex_t lock;
    int again; /* readable: a shard is due */
    bool woken;
    bool accepts;                 /* the loop watches the listener */
    struct qb_list_head expected; /* connections awaiting a request, oldest first */
};

struct connection {
    struct request request; /* must be first: a request is cast to its connection */
    struct http *http;
    struct shard *shard;
    struct MHD_Connection *mhd;
    struct qb_list_head link;
    int64_t since;
    struct hf_buf bytes; /* the request body, and later the unsent stream data */
    size_t sent;
    bool answered, suspended, ending;
    void (*gone)(void *context);
    void *context;
};

/* Wakes the loop, because libmicrohttpd's descriptor does not signal a resumed connection. */
static void shard_wake(struct shard *shard)
{
    struct http *http = shard->http;

    shard->due = true;
    if (!http->woken)
        http->woken = eventfd_write(http->again, 1) == 0;
}

/* The lock is recursive, because libmicrohttpd may call back from a function that a callback calls. */
static void http_init_lock(struct http *http)
{
    pthread_mutexattr_t attributes;

    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_RECURSIVE);
    pthread_mutex_init(&http->lock, &attributes);
    pthread_mutexattr_destroy(&attributes);
}

static struct http *http_lock(struct http *http)
{
    pthread_mutex_lock(&http->lock);
    return http;
}

static void http_unlockp(struct http **http)
{
    pthread_mutex_unlock(&(*http)->lock);
}

static struct connection *connection_of(const struct request *request)
{
    return (struct connection *)request;
}

static int connection_fd(const struct connection *connection)
{
    return MHD_get_connection_info(connection->mhd, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
}

static void connection_unlink(struct connection *connection)
{
    qb_list_del(&connection->link);
    qb_list_init(&connection->link);
}

static void connection_expect(struct connection *connection)
{
    connection_unlink(connection);
    connection->since = hf_monotonic_ms();
    qb_list_add_tail(&connection->link, &connection->http->expected);
}

static void connection_suspend(struct connection *connection)
{
    connection->suspended = true;
    MHD_suspend_connection(connection->mhd);
}

static void connection_resume(struct connection *connection)
{
    if (!connection->suspended)
        return;
    connection->suspended = false;
    MHD_resume_connection(connection->mhd);
    connection->shard->resumed++;
    shard_wake(connection->shard);
}

/* --- answers --- */

static struct MHD_Response *response_guarded(struct MHD_Response *response, const char *type)
{
    MHD_add_response_header(response, "Content-Type", type);
    MHD_add_response_header(response, "Cache-Control", "no-store");
    MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    if (strcmp(type, HTTP_HTML) == 0)
        MHD_add_response_header(
            response, "Content-Security-Policy",
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'");
    return response;
}

struct MHD_Response *response_new(const char *type, const char *body)
{
    return response_guarded(
        MHD_create_response_from_buffer(strlen(body), (void *)body, MHD_RESPMEM_MUST_COPY), type);
}

struct MHD_Response *response_json(const json_t *value)
{
    /* Jansson would not escape the C1 controls otherwise, and curl prints to a terminal. */
    HF_CLEANUP(hf_freep)
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_ENSURE_ASCII), *line = hf_asprintf("%s\n", text);

    return response_new(HTTP_JSON, line);
}

struct MHD_Response *response_error(struct hf_error *error)
{
    json_auto_t *value = js_error(error);

    return response_json(value);
}

void request_share(struct request *request, unsigned status, struct MHD_Response *response)
{
    struct connection *connection = connection_of(request);

    connection->answered = true;
    MHD_queue_response(connection->mhd, status, response);
    connection_resume(connection);
}

void request_answer(struct request *request, unsigned status, struct MHD_Response *response)
{
    request_share(request, status, response);
    MHD_destroy_response(response);
}

static ssize_t stream_read(void *context, uint64_t position, char *to, size_t room)
{
    struct connection *connection = context;
    HF_CLEANUP(http_unlockp) __attribute__((unused)) struct http *locked = http_lock(connection->http);
    size_t length = connection->bytes.length - connection->sent;

    length = length < room ? length : room;
    if (length == 0 && connection->ending)
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (length == 0)
        connection_suspend(connection);
    memcpy(to, hf_buf_text(&connection->bytes) + connection->sent, length);
    connection->sent += length;
    return (ssize_t)length;
}

void request_stream(struct request *request, void (*gone)(void *context), void *context)
{
    struct connection *connection = connection_of(request);

    connection->gone = gone;
    connection->context = context;
    request_answer(request, MHD_HTTP_OK,
                   response_guarded(MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, HEAD_MOST,
                                                                      stream_read, connection, NULL),
                                    "text/event-stream"));
}

bool request_event(struct request *request, const char *event, const char *data)
{
    struct connection *connection = connection_of(request);

    if (connection->sent < connection->bytes.length)
        return false;
    connection->sent = 0;
    hf_buf_reset(&connection->bytes);
    hf_buf_printf(&connection->bytes, "event: %s\ndata: %s\n\n", event, data);
    connection_resume(connection);
    return true;
}

void request_end_stream(struct request *request)
{
    connection_of(request)->ending = true;
    connection_resume(connection_of(request));
}

/* --- requests --- */

const char *request_header(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(connection_of(request)->mhd, MHD_HEADER_KIND, name);
}

const char *request_cookie(const struct request *request, const char *name)
{
    return MHD_lookup_connection_value(connection_of(request)->mhd, MHD_COOKIE_KIND, name);
}

bool request_is_abandoned(const struct request *request)
{
    return poll(&(struct pollfd){.fd = connection_fd(connection_of(request)), .events = POLLRDHUP}, 1, 0) ==
           1;
}

/* A duplicate parameter or invalid text discards all parameters. */
static enum MHD_Result request_take(void *context, enum MHD_ValueKind kind, const char *name,
                                    size_t name_length, const char *value, size_t length)
{
    struct request *request = context;

    value = value != NULL ? value : "";
    if (strlen(name) == name_length && strlen(value) == length &&
        json_object_get(request->parameters, name) == NULL &&
        json_object_set_new(request->parameters, name, json_string(value)) == 0)
        return MHD_YES;
    json_decref(HF_STEAL(request->parameters));
    return MHD_NO;
}

static void request_take_form(struct request *request, char *form)
{
    char *value;

    for (char *plus = strchr(form, '+'); plus != NULL; plus = strchr(plus, '+'))
        *plus = ' ';
    while ((value = strsep(&form, "&")) != NULL) {
        char *name = strsep(&value, "=");

        request_take(request, MHD_POSTDATA_KIND, name, MHD_http_unescape(name), value,
                     value == NULL ? 0 : MHD_http_unescape(value));
    }
}

static void request_take_json(struct request *request, const char *text)
{
    json_auto_t *body = json_loads(text, JSON_REJECT_DUPLICATES, NULL);

    if (json_object_update(request->parameters, body) != 0)
        json_decref(HF_STEAL(request->parameters));
}

static bool request_has_type(const struct request *request, const char *type)
{
    const char *own = request_header(request, "Content-Type");

    return own != NULL && strncasecmp(own, type, strlen(type)) == 0 &&
           request_header(request, "Content-Encoding") == NULL;
}

static void request_refuse(struct request *request, unsigned status, const char *why)
{
    request_answer(request, status, response_error(hf_error_new(HF_USAGE, "%s", why)));
}

/* Called when the headers have arrived. */
static void connection_begin(struct connection *connection)
{
    struct request *request = &connection->request;
    const char *text = request_header(request, "Content-Length");
    unsigned long long length = text == NULL ? 0 : strtoull(text, NULL, 10);

    if (request_header(request, "Transfer-Encoding") != NULL)
        request_refuse(request, MHD_HTTP_LENGTH_REQUIRED, "the request must have a Content-Length header");
    else if (length > BODY_MOST)
        request_refuse(request, MHD_HTTP_CONTENT_TOO_LARGE, "the body is longer than 8192 bytes");
    else if (length > 0 && !request_has_type(request, HTTP_JSON) &&
             !request_has_type(request, MHD_HTTP_POST_ENCODING_FORM_URLENCODED))
        request_refuse(request, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE,
                       "the body must be " HTTP_JSON " or " MHD_HTTP_POST_ENCODING_FORM_URLENCODED
                       ", without compression");
}

/* Called when the whole request has arrived. */
static void connection_handle(struct connection *connection)
{
    struct request *request = &connection->request;
    HF_CLEANUP(hf_buf_free) struct hf_buf body = connection->bytes;

    connection->bytes = (struct hf_buf){0};
    connection_unlink(connection);
    request->parameters = strlen(hf_buf_text(&body)) == body.length ? json_object() : NULL;
    MHD_get_connection_values_n(connection->mhd, MHD_GET_ARGUMENT_KIND, request_take, request);
    if (body.length > 0 && request_has_type(request, HTTP_JSON))
        request_take_json(request, body.data);
    else if (body.length > 0)
        request_take_form(request, body.data);
    if (request->parameters == NULL)
        request_refuse(request, MHD_HTTP_BAD_REQUEST,
                       "parameters must be unique and in UTF-8, and a JSON body must be one object");
    else
        connection->http->spec.handle(connection->http->spec.context, request);
    if (!connection->answered)
        connection_suspend(connection);
}

static enum MHD_Result http_on_request(void *context, struct MHD_Connection *mhd, const char *path,
                                       const char *method, const char *version, const char *bytes,
                                       size_t *length, void **begun)
{
    HF_CLEANUP(http_unlockp) __attribute__((unused)) struct http *locked = http_lock(context);
    struct connection *connection =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;

    if (connection->answered)
        return MHD_NO; /* libmicrohttpd did not accept the response */
    if (*begun == NULL) {
        *begun = connection;
        connection->request.method = method;
        connection->request.path = path;
        connection_begin(connection);
    } else if (*length > 0) {
        hf_buf_add(&connection->bytes, bytes, *length);
        *length = 0;
    } else {
        connection_handle(connection);
    }
    return connection->gone == NULL && connection->bytes.length > BODY_MOST ? MHD_NO : MHD_YES;
}

static void http_on_completed(void *context, struct MHD_Connection *mhd, void **begun,
                              enum MHD_RequestTerminationCode how)
{
    HF_CLEANUP(http_unlockp) __attribute__((unused)) struct http *locked = http_lock(context);
    struct connection *connection = HF_STEAL(*begun);

    if (connection == NULL)
        return;
    if (connection->gone != NULL)
        HF_STEAL(connection->gone)(connection->context);
    json_decref(HF_STEAL(connection->request.parameters));
    hf_buf_free(&connection->bytes);
    connection->sent = 0;
    connection->answered = connection->ending = false;
    connection_expect(connection);
}

static void http_on_connection(void *context, struct MHD_Connection *mhd, void **own,
                               enum MHD_ConnectionNotificationCode what)
{
    struct shard *shard = context;
    HF_CLEANUP(http_unlockp) struct http *http = http_lock(shard->http);
    const struct sockaddr *from =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
    struct connection *connection = *own;

    if (what == MHD_CONNECTION_NOTIFY_CLOSED) {
        shard->connections--;
        connection_unlink(connection);
        free(connection);
        return;
    }
    shard->connections++;
    *own = connection = hf_calloc(1, sizeof(*connection));
    *connection = (struct connection){
        .http = http, .shard = shard, .mhd = mhd, .request.from.s6_addr = {[10] = 0xff, [11] = 0xff}};
    if (from->sa_family == AF_INET6)
        connection->request.from = ((const struct sockaddr_in6 *)from)->sin6_addr;
    else
        connection->request.from.s6_addr32[3] = ((const struct sockaddr_in *)from)->sin_addr.s_addr;
    qb_list_init(&connection->link);
    connection_expect(connection);
}

/* --- shards --- */

static void *shard_run(void *context)
{
    MHD_run(((struct shard *)context)->daemon);
    return NULL;
}

static void http_run_due(struct http *http)
{
    struct shard *running[SHARDS_MOST];
    pthread_t threads[SHARDS_MOST];
    bool threaded[SHARDS_MOST] = {false};
    size_t count = 0;

    for (struct shard *shard = http->shards; shard < http->shards + http->shard_count; shard++) {
        if (!shard->due)
            continue;
        threaded[count] = count > 0 && shard->resumed >= THREAD_FROM;
        running[count++] = shard;
        shard->due = false;
        shard->resumed = 0;
    }
    for (size_t i = 0; i < count; i++)
        threaded[i] = threaded[i] && pthread_create(&threads[i], NULL, shard_run, running[i]) == 0;
    for (size_t i = 0; i < count; i++)
        if (!threaded[i])
            shard_run(running[i]);
    for (size_t i = 0; i < count; i++)
        if (threaded[i])
            pthread_join(threads[i], NULL);
    for (size_t i = 0; i < count; i++) {
        MHD_UNSIGNED_LONG_LONG timeout;

        if (MHD_get_timeout(running[i]->daemon, &timeout) == MHD_YES && timeout == 0)
            shard_wake(running[i]);
    }
}

static int32_t shard_on_ready(int32_t fd, int32_t events, void *context)
{
    struct shard *shard = context;

    shard->due = true;
    http_run_due(shard->http);
    return 0;
}

static int32_t http_on_woken(int32_t fd, int32_t events, void *context)
{
    struct http *http = context;
    eventfd_t count;

    http->woken = eventfd_read(fd, &count) != 0;
    http_run_due(http);
    return 0;
}

/* Each shard has an equal part of the limits, so a shard refuses a client only if all are equally full. */
static struct shard *http_emptiest(struct http *http)
{
    struct shard *emptiest = http->shards;

    for (struct shard *shard = http->shards; shard < http->shards + http->shard_count; shard++)
        if (shard->connections < emptiest->connections)
            emptiest = shard;
    return emptiest;
}

static int32_t http_on_client(int32_t fd, int32_t events, void *context)
{
    struct http *http = context;

    for (int i = 0; i < ACCEPT_AT_ONCE; i++) {
        struct shard *shard = http_emptiest(http);
        struct sockaddr_storage from;
        socklen_t length = sizeof(from);
        int client = accept4(fd, (struct sockaddr *)&from, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);

        if (client < 0 && errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
            /* The listener stays readable while descriptors or memory are lacking.  The next tick retries. */
            qb_loop_poll_del(http->spec.loop, fd);
            http->accepts = false;
        }
        if (client < 0)
            break;
        /* libmicrohttpd closes a connection that it refuses. */
        if (MHD_add_connection(shard->daemon, client, (struct sockaddr *)&from, length) == MHD_YES)
            shard_wake(shard);
    }
    return 0;
}

static void http_accept(struct http *http)
{
    if (!http->accepts)
        http->accepts = qb_loop_poll_add(http->spec.loop, QB_LOOP_HIGH, http->spec.listener, POLLIN, http,
                                         http_on_client) == 0;
}

/* --- the server --- */

/* Enforces a deadline per request, because libmicrohttpd's timeout restarts with every byte. */
void http_tick(struct http *http, int64_t now)
{
    while (!qb_list_empty(&http->expected)) {
        struct connection *connection = qb_list_first_entry(&http->expected, struct connection, link);

        if (now - connection->since < REQUEST_MS)
            break;
        connection_unlink(connection);
        shutdown(connection_fd(connection), SHUT_RDWR);
    }
    for (size_t i = 0; i < http->shard_count; i++)
        shard_wake(&http->shards[i]);
    http_accept(http);
}

static unsigned http_room(void)
{
    struct rlimit limit = {0};

    getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = limit.rlim_max < CONNECTIONS_MOST + SPARE_DESCRIPTORS
                         ? limit.rlim_max
                         : CONNECTIONS_MOST + SPARE_DESCRIPTORS;
    setrlimit(RLIMIT_NOFILE, &limit);
    return (unsigned)(limit.rlim_cur >= 2 * SPARE_DESCRIPTORS ? limit.rlim_cur - SPARE_DESCRIPTORS
                                                              : limit.rlim_cur / 2);
}

static size_t http_count_shards(void)
{
    cpu_set_t processors;
    int count =
        sched_getaffinity(0, sizeof(processors), &processors) == 0 ? CPU_COUNT(&processors) : SHARDS_MOST;

    return count < SHARDS_MOST ? (size_t)count : SHARDS_MOST;
}

static bool shard_start(struct shard *shard, struct http *http, unsigned room)
{
    const struct http_spec *spec = &http->spec;
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_CONNECTION_LIMIT, room, NULL},
        {MHD_OPTION_PER_IP_CONNECTION_LIMIT, room / 4 * 3, NULL}, /* many clients may be behind one address */
        {MHD_OPTION_CONNECTION_MEMORY_LIMIT, spec->key != NULL ? HEAD_MOST : LOCAL_HEAD_MOST, NULL},
        {MHD_OPTION_CONNECTION_TIMEOUT, STALLED_S, NULL},
        {MHD_OPTION_STRICT_FOR_CLIENT, 1, NULL},
        {MHD_OPTION_NOTIFY_CONNECTION, (intptr_t)http_on_connection, shard},
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)http_on_completed, http},
        {spec->key == NULL ? MHD_OPTION_END : MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)spec->key},
        {MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)spec->certificate},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)"NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"},
        {MHD_OPTION_END, 0, NULL},
    };

    shard->http = http;
    shard->daemon =
        MHD_start_daemon(MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME |
                             (spec->key != NULL ? MHD_USE_TLS : 0),
                         0, NULL, NULL, http_on_request, http, MHD_OPTION_ARRAY, options, MHD_OPTION_END);
    return shard->daemon != NULL;
}

struct hf_error *http_start(const struct http_spec *spec, struct http **result)
{
    struct http *http = hf_calloc(1, sizeof(*http));
    size_t count = http_count_shards();
    unsigned room = http_room() / (unsigned)count;

    http->spec = *spec;
    http_init_lock(http);
    qb_list_init(&http->expected);
    while (http->shard_count < count && shard_start(&http->shards[http->shard_count], http, room))
        http->shard_count++;
    if (http->shard_count < count) {
        while (http->shard_count > 0)
            MHD_stop_daemon(http->shards[--http->shard_count].daemon);
        free(http);
        return hf_error_new(HF_FAILED, "cannot start the HTTP server%s",
                            spec->key != NULL ? " with this certificate and key" : "");
    }
    http->again = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    qb_loop_poll_add(spec->loop, QB_LOOP_HIGH, http->again, POLLIN, http, http_on_woken);
    for (struct shard *shard = http->shards; shard < http->shards + count; shard++)
        qb_loop_poll_add(spec->loop, QB_LOOP_HIGH,
                         MHD_get_daemon_info(shard->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd, POLLIN,
                         shard, shard_on_ready);
    fcntl(spec->listener, F_SETFL, O_NONBLOCK);
    http_accept(http);
    *result = http;
    return NULL;
}
