/* fuzz_web_form.c - query strings, forms and JSON bodies, through libmicrohttpd and the real routes.
 *
 * The input is a byte that selects the path, a byte of flags, the query, a line break and the body.  No input
 * may become markup or redirect to another site.  This file plays the broker.
 *
 * Links: tests/fuzz/client.c web/server/http.o web/server/routes.o web/server/views.o
 * Links: web/server/endpoints.o libweb.a libconf.a libholdfast.a */
#include <assert.h>
#include <string.h>

#include "tests/fuzz/client.h"
#include "web/server/job.h"
#include "web/server/routes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { POST = 1, JSON = 2, REFUSED = 4, NEEDS_LOGIN = 8, INPUT_MAX = 4096 };

struct job {
    json_t *line;
    job_listener *listener;
    void *context;
};

static const struct web_config config;
static struct site site = {.config = &config, .node = "a", .names = "localhost"};
static int server_socket;
static uint8_t flags;

static void job_finish(void *context)
{
    struct job *job = context;

    job->listener(job->context, job->line, true);
    job_cancel(job);
}

/* The answer quotes the request, as the broker's error messages do. */
struct job *job_start(qb_loop_t *loop, json_t *request, job_listener *listener, void *context)
{
    HF_CLEANUP(hf_freep) char *text = json_dumps(request, JSON_COMPACT);
    json_t *line = json_pack("{si sb s{ss ss}}", "code", (flags & REFUSED) != 0 ? HF_REFUSED : HF_OK, "login",
                             (flags & NEEDS_LOGIN) != 0, "answer", "message", text, "command", text);
    struct job *job = hf_memdup(&(struct job){line, listener, context}, sizeof(*job));

    assert(line != NULL);
    json_decref(request);
    qb_loop_job_add(loop, QB_LOOP_HIGH, job, job_finish);
    return job;
}

void job_cancel(struct job *job)
{
    json_decref(job->line);
    free(job);
}

static void start_server(void)
{
    struct http *http;

    site.loop = qb_loop_create();
    server_socket = client_listen();
    if (http_start(&(struct http_spec){site.loop, server_socket, NULL, NULL, routes_handle, &site}, &http) !=
        NULL)
        abort();
}

static void write_request(const uint8_t *data, size_t size, struct hf_buf *request)
{
    static const char *const paths[] = {"/login",   "/logout",  "/do/node/standby",
                                        "/explain", "/what-if", "/api/v1/ipvs/drain"};
    size_t at = 2;

    hf_buf_printf(request, "%s %s?", (flags & POST) != 0 ? "POST" : "GET",
                  paths[data[0] % HF_ARRAY_LENGTH(paths)]);
    while (at < size && data[at] > ' ')
        hf_buf_putc(request, (char)data[at++]);
    at += at < size;
    hf_buf_printf(request,
                  " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: %s\r\nContent-Length: "
                  "%zu\r\n\r\n",
                  (flags & JSON) != 0 ? HTTP_JSON : MHD_HTTP_POST_ENCODING_FORM_URLENCODED, size - at);
    hf_buf_add(request, data + at, size - at);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf request = {0}, answer = {0};
    char *body;

    if (site.loop == NULL)
        start_server();
    if (size < 2 || size > INPUT_MAX)
        return 0;
    flags = data[1];
    memset(&site.logins, 0, sizeof(site.logins));
    write_request(data, size, &request);
    client_ask(site.loop, server_socket, &request, request.length, false, &answer);
    assert(site.calls == 0);
    if (answer.length ==
        0) /* libmicrohttpd may just close when the query has used up the connection's memory. */
        return 0;
    body = strstr(answer.data, "\r\n\r\n");
    assert(body != NULL);
    body[2] = '\0';
    assert(strstr(answer.data, "\nContent-Type: " HTTP_HTML) == NULL || strstr(body + 4, "<x") == NULL);
    assert(strstr(answer.data, "\nLocation: ") == NULL || strstr(answer.data, "\nLocation: /\r") != NULL ||
           strstr(answer.data, "\nLocation: /do/") != NULL);
    return 0;
}
