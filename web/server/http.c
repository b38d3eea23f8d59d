/* http.c - see http.h.  doc/web.md lists the limits. */
#include "web/server/http.h"

#include <poll.h>
#include <qb/qblist.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>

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
};

struct http {
    struct http_spec spec;
    struct MHD_Daemon *daemon;
    int again; /* readable: libmicrohttpd has more to do */
    bool woken;
    struct qb_list_head expected; /* connections awaiting a request, oldest first */
};

struct connection {
    struct request request; /* must be first: a request is cast to its connection */
    struct http *http;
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
static void http_wake(struct http *http)
{
    if (!http->woken)
        http->woken = eventfd_write(http->again, 1) == 0;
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
    http_wake(connection->http);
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
    const struct sockaddr *from =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
    struct connection *connection = *own;

    if (what == MHD_CONNECTION_NOTIFY_CLOSED) {
        connection_unlink(connection);
        free(connection);
        return;
    }
    *own = connection = hf_calloc(1, sizeof(*connection));
    *connection =
        (struct connection){.http = context, .mhd = mhd, .request.from.s6_addr = {[10] = 0xff, [11] = 0xff}};
    if (from->sa_family == AF_INET6)
        connection->request.from = ((const struct sockaddr_in6 *)from)->sin6_addr;
    else
        connection->request.from.s6_addr32[3] = ((const struct sockaddr_in *)from)->sin_addr.s_addr;
    qb_list_init(&connection->link);
    connection_expect(connection);
}

/* --- the daemon --- */

static int32_t http_run(int32_t fd, int32_t events, void *context)
{
    struct http *http = context;
    MHD_UNSIGNED_LONG_LONG timeout;
    eventfd_t count;

    if (fd == http->again)
        http->woken = eventfd_read(fd, &count) != 0;
    MHD_run(http->daemon);
    if (MHD_get_timeout(http->daemon, &timeout) == MHD_YES && timeout == 0)
        http_wake(http);
    return 0;
}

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
    http_wake(http);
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

struct hf_error *http_start(const struct http_spec *spec, struct http **result)
{
    struct http *http = hf_calloc(1, sizeof(*http));
    unsigned room = http_room();
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_LISTEN_SOCKET, spec->listener, NULL},
        {MHD_OPTION_CONNECTION_LIMIT, room, NULL},
        {MHD_OPTION_PER_IP_CONNECTION_LIMIT, room / 4 * 3, NULL}, /* many clients may be behind one address */
        {MHD_OPTION_CONNECTION_MEMORY_LIMIT, spec->key != NULL ? HEAD_MOST : LOCAL_HEAD_MOST, NULL},
        {MHD_OPTION_CONNECTION_TIMEOUT, STALLED_S, NULL},
        {MHD_OPTION_STRICT_FOR_CLIENT, 1, NULL},
        {MHD_OPTION_NOTIFY_CONNECTION, (intptr_t)http_on_connection, http},
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)http_on_completed, http},
        {spec->key == NULL ? MHD_OPTION_END : MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)spec->key},
        {MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)spec->certificate},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)"NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"},
        {MHD_OPTION_END, 0, NULL},
    };

    http->spec = *spec;
    qb_list_init(&http->expected);
    http->daemon =
        MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (spec->key != NULL ? MHD_USE_TLS : 0), 0,
                         NULL, NULL, http_on_request, http, MHD_OPTION_ARRAY, options, MHD_OPTION_END);
    if (http->daemon == NULL) {
        free(http);
        return hf_error_new(HF_FAILED, "cannot start the HTTP server%s",
                            spec->key != NULL ? " with this certificate and key" : "");
    }
    http->again = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    qb_loop_poll_add(spec->loop, QB_LOOP_HIGH, http->again, POLLIN, http, http_run);
    qb_loop_poll_add(spec->loop, QB_LOOP_HIGH,
                     MHD_get_daemon_info(http->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd, POLLIN, http,
                     http_run);
    *result = http;
    return NULL;
}
