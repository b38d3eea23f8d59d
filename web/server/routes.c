/* routes.c - see routes.h. Pages authenticate with a cookie, and API actions with a token, so another site
 * cannot make a browser act through the API. */
#include "web/server/routes.h"

#include <arpa/inet.h>
#include <string.h>

#include "lib/clock.h"
#include "lib/ini.h"
#include "web/core/dialogs.h"
#include "proto/conf/web_settings.h"
#include "web/server/job.h"

#define COOKIE "holdfast"

enum { CALLS_MOST = 32, ASSET_MOST = 1024 * 1024 };

/* Answers a request with the broker's line. */
typedef void finisher(struct site *site, struct request *request, json_t *line);

struct call {
    struct site *site;
    struct request *request;
    finisher *finish;
};

static bool is_post(const struct request *request)
{
    return strcmp(request->method, "POST") == 0;
}

static const char *session_of(const struct request *request)
{
    const char *session = request_cookie(request, COOKIE);

    return session != NULL ? session : "";
}

/* Computes the CSRF token that forms must send. It appears only in this session's pages. */
static void proof_of(const struct request *request, char proof[WEB_DIGEST_TEXT])
{
    HF_CLEANUP(hf_freep) char *text = hf_asprintf("form %s", session_of(request));

    web_digest(text, proof);
}

static void refuse(struct request *request, unsigned status, const char *header, const char *value,
                   const char *why)
{
    struct MHD_Response *response = response_error(hf_error_new(HF_REFUSED, "%s", why));

    if (header != NULL)
        MHD_add_response_header(response, header, value);
    request_answer(request, status, response);
}

static void refuse_busy(struct request *request)
{
    refuse(request, MHD_HTTP_TOO_MANY_REQUESTS, "Retry-After", "1",
           "too many requests are in progress; this one was not carried out");
}

static void refuse_method(struct request *request, const char *allowed)
{
    refuse(request, MHD_HTTP_METHOD_NOT_ALLOWED, "Allow", allowed,
           "method not allowed\nhint: the Allow header lists the methods for this path");
}

static void refuse_path(struct request *request)
{
    refuse(request, MHD_HTTP_NOT_FOUND, NULL, NULL,
           "path not found\nhint: /api/v1/openapi.json lists all paths");
}

static unsigned status_of(const json_t *line)
{
    static const unsigned statuses[] = {[HF_OK] = MHD_HTTP_OK,
                                        [HF_FAILED] = MHD_HTTP_INTERNAL_SERVER_ERROR,
                                        [HF_USAGE] = MHD_HTTP_BAD_REQUEST,
                                        [HF_REFUSED] = MHD_HTTP_FORBIDDEN,
                                        [HF_NO_QUORUM] = MHD_HTTP_SERVICE_UNAVAILABLE,
                                        [HF_TIMED_OUT] = MHD_HTTP_GATEWAY_TIMEOUT,
                                        [HF_CONFLICT] = MHD_HTTP_CONFLICT};
    size_t code = (size_t)js_number(line, "code");

    return statuses[code < HF_ARRAY_LENGTH(statuses) ? code : HF_FAILED];
}

/* --- the broker --- */

static void call_hear(void *context, json_t *line, bool last)
{
    struct call *call = context;

    call->site->calls--;
    call->finish(call->site, call->request, line);
    free(call);
}

/* Takes ownership of job. */
static void call_broker(struct site *site, struct request *request, json_t *job, finisher *finish)
{
    struct call *call = hf_memdup(&(struct call){site, request, finish}, sizeof(*call));
    json_auto_t *owned = job;

    if (site->calls < CALLS_MOST && job_start(site->loop, json_incref(owned), call_hear, call) != NULL) {
        site->calls++;
        return;
    }
    free(call);
    refuse_busy(request);
}

static json_t *job_for(const struct request *request, const char *job, const char *path)
{
    return json_pack("{ss ss sO so}", "job", job, "path", path, "parameters", request->parameters, "session",
                     js_string(session_of(request)));
}

/* --- the API --- */

static void finish_api(struct site *site, struct request *request, json_t *line)
{
    const json_t *answer = json_object_get(line, "answer");

    if (js_flag(line, "login"))
        refuse(request, MHD_HTTP_UNAUTHORIZED, "WWW-Authenticate", "Bearer", js_text(answer, "message"));
    else if (json_is_string(answer))
        request_answer(request, status_of(line),
                       response_new("text/plain; version=0.0.4; charset=utf-8", json_string_value(answer)));
    else
        request_answer(request, status_of(line), response_json(answer));
}

static void call_api(struct site *site, struct request *request, json_t *job, finisher *finish)
{
    const char *bearer = request_header(request, "Authorization");

    if (is_post(request))
        json_object_del(job, "session");
    if (bearer != NULL && strncasecmp(bearer, "Bearer ", strlen("Bearer ")) == 0)
        json_object_set_new(job, "token", js_string(bearer + strlen("Bearer ")));
    call_broker(site, request, job, finish);
}

/* A GET request for an action returns a preview. */
static void route_api(struct site *site, struct request *request, const char *path)
{
    const struct web_command *command = web_command_find(path);

    if (command == NULL) {
        refuse_path(request);
    } else if (command->effect == NULL && is_post(request)) {
        refuse_method(request, "GET, HEAD");
    } else {
        const char *job = command->effect != NULL && !is_post(request) ? "preview" : "run";

        call_api(site, request, job_for(request, job, command->path), finish_api);
    }
}

static void finish_health(struct site *site, struct request *request, json_t *line)
{
    const json_t *status = json_object_get(line, "answer");
    json_auto_t *health =
        json_pack("{sO? sO sO}", "cluster", json_object_get(status, "cluster"), "verdict",
                  json_object_get(status, "verdict"), "findings", json_object_get(status, "findings"));

    if (health == NULL)
        finish_api(site, request, line);
    else
        request_answer(request, js_is(health, "verdict", "down") ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_OK,
                       response_json(health));
}

static void route_health(struct site *site, struct request *request, const char *rest)
{
    call_api(site, request, job_for(request, "run", "status"), finish_health);
}

static void route_metrics(struct site *site, struct request *request, const char *rest)
{
    route_api(site, request, "metrics");
}

static void route_endpoints(struct site *site, struct request *request, const char *service)
{
    endpoints_serve(site->endpoints, request, service);
}

/* Only the names in the table of routes come here. */
static void route_asset(struct site *site, struct request *request, const char *rest)
{
    static const char *const types[][2] = {
        {".css", "text/css"}, {".js", "text/javascript"}, {".svg", "image/svg+xml"}};
    HF_CLEANUP(hf_freep) char *path = hf_asprintf(HF_WEBDIR "%s", strrchr(request->path, '/')), *text = NULL;
    struct hf_error *error = hf_ini_read(path, ASSET_MOST, &text);
    const char *type = HTTP_JSON;

    for (size_t i = 0; i < HF_ARRAY_LENGTH(types); i++)
        if (strcmp(strrchr(path, '.'), types[i][0]) == 0)
            type = types[i][1];
    if (error != NULL)
        request_answer(request, MHD_HTTP_INTERNAL_SERVER_ERROR, response_error(error));
    else
        request_answer(request, MHD_HTTP_OK, response_new(type, text));
}

/* --- pages --- */

static struct MHD_Response *page_for(const struct site *site, const struct request *request,
                                     const json_t *line, const char *title, bool live, const char *content)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};
    char proof[WEB_DIGEST_TEXT];

    proof_of(request, proof);
    html_frame(&out, &(struct visitor){site->node, js_text(line, "user"), proof}, title, live, content);
    return response_new(HTTP_HTML, hf_buf_text(&out));
}

/* An empty session deletes the cookie. */
static void set_cookie(const struct site *site, struct MHD_Response *response, const char *session)
{
    HF_CLEANUP(hf_freep)
    char *cookie = hf_asprintf(COOKIE "=%s; Path=/; HttpOnly; SameSite=Strict%s%s", session,
                               site->config->tls ? "; Secure" : "", *session == '\0' ? "; Max-Age=0" : "");

    MHD_add_response_header(response, "Set-Cookie", cookie);
}

/* Returns the page to open after a login: the action that required it, and never another site. The caller
 * frees the result. */
static char *next_of(const struct request *request)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf next = {0};
    const char *name, *separator = "?";
    json_t *value;

    if (strcmp(request->path, "/login") == 0) {
        hf_buf_puts(&next, js_text(request->parameters, "next"));
    } else {
        hf_buf_puts(&next, request->path);
        json_object_foreach (request->parameters, name, value) {
            hf_buf_printf(&next, "%s%s=%s", separator, name, js_text(request->parameters, name));
            separator = "&";
        }
    }
    if (strncmp(hf_buf_text(&next), "/do/", strlen("/do/")) != 0 ||
        strpbrk(hf_buf_text(&next), "\t\r\n") != NULL)
        return hf_strdup("/");
    return hf_buf_take(&next);
}

static void show_login(struct site *site, struct request *request, unsigned status, const char *why)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf out = {0};
    HF_CLEANUP(hf_freep) char *next = next_of(request);
    struct MHD_Response *response;

    dialog_login(&out, why, next);
    response = page_for(site, request, NULL, "Log in", false, hf_buf_text(&out));
    if (status == MHD_HTTP_FORBIDDEN && *session_of(request) != '\0')
        set_cookie(site, response, "");
    request_answer(request, status, response);
}

/* Shows content, or the broker's error if the job failed. Frees content. */
static void show_dialog(struct site *site, struct request *request, const json_t *line, const char *title,
                        struct hf_buf *content)
{
    const char *message = js_text(json_object_get(line, "answer"), "message");
    long long code = js_number(line, "code");

    if (code != HF_OK) {
        title = code == HF_TIMED_OUT ? "No answer" : code == HF_FAILED ? "Failed" : "Refused";
        hf_buf_reset(content);
        dialog_message(content, title, message);
    }
    if (js_flag(line, "login"))
        show_login(site, request, MHD_HTTP_FORBIDDEN, message);
    else
        request_answer(request, status_of(line),
                       page_for(site, request, line, title, false, hf_buf_text(content)));
    hf_buf_free(content);
}

void routes_present(void *context, struct request *request, const json_t *status, const char *verdict,
                    const char *content)
{
    if (js_flag(status, "login"))
        show_dialog(context, request, status, "", &(struct hf_buf){0});
    else
        request_answer(request, MHD_HTTP_OK, page_for(context, request, status, verdict, true, content));
}

static void route_overview(struct site *site, struct request *request, const char *rest)
{
    if (!views_join(site->views, request, session_of(request), strcmp(request->path, "/events") == 0))
        refuse_busy(request);
}

static void finish_explain(struct site *site, struct request *request, json_t *line)
{
    struct hf_buf out = {0};

    dialog_explain(&out, js_text(request->parameters, "resource"), json_object_get(line, "answer"));
    show_dialog(site, request, line, "Why", &out);
}

static void route_explain(struct site *site, struct request *request, const char *rest)
{
    call_broker(site, request, job_for(request, "run", "explain"), finish_explain);
}

static void finish_what_if(struct site *site, struct request *request, json_t *line)
{
    struct hf_buf out = {0};

    dialog_what_if(&out, js_text(request->parameters, "node"), json_object_get(line, "answer"));
    show_dialog(site, request, line, "What if", &out);
}

static void route_what_if(struct site *site, struct request *request, const char *rest)
{
    call_broker(site, request, job_for(request, "what-if", ""), finish_what_if);
}

/* --- forms --- */

static void finish_confirm(struct site *site, struct request *request, json_t *line)
{
    struct hf_buf out = {0};
    char proof[WEB_DIGEST_TEXT];

    proof_of(request, proof);
    dialog_confirm(&out, &(struct visitor){site->node, js_text(line, "user"), proof}, request->path,
                   request->parameters, json_object_get(line, "answer"));
    show_dialog(site, request, line, "Run this?", &out);
}

static void finish_form(struct site *site, struct request *request, json_t *line)
{
    bool logs_in = strcmp(request->path, "/login") == 0;
    HF_CLEANUP(hf_freep) char *next = logs_in ? next_of(request) : hf_strdup("/");
    struct MHD_Response *response;

    if (js_number(line, "code") != HF_OK) {
        show_dialog(site, request, line, "", &(struct hf_buf){0});
        return;
    }
    response = response_new(HTTP_HTML, "");
    MHD_add_response_header(response, "Location", next);
    if (logs_in || strcmp(request->path, "/logout") == 0)
        set_cookie(site, response, js_text(json_object_get(line, "answer"), "session"));
    request_answer(request, MHD_HTTP_SEE_OTHER, response);
}

static void submit(struct site *site, struct request *request, const char *job, const char *path)
{
    char proof[WEB_DIGEST_TEXT];
    bool proved;

    proof_of(request, proof);
    proved = js_is(request->parameters, "proof", proof);
    json_object_del(request->parameters, "proof");
    if (proved)
        call_broker(site, request, job_for(request, job, path), finish_form);
    else
        show_login(site, request, MHD_HTTP_BAD_REQUEST,
                   "This form belongs to another session. Nothing was changed.");
}

static void route_action(struct site *site, struct request *request, const char *path)
{
    const struct web_command *command = web_command_find(path);

    if (command == NULL || command->effect == NULL)
        refuse_path(request);
    else if (is_post(request))
        submit(site, request, "run", command->path);
    else
        call_broker(site, request, job_for(request, "preview", command->path), finish_confirm);
}

static void route_login(struct site *site, struct request *request, const char *rest)
{
    bool four = IN6_IS_ADDR_V4MAPPED(&request->from);
    char from[INET6_ADDRSTRLEN];

    inet_ntop(four ? AF_INET : AF_INET6, &request->from.s6_addr[four ? 12 : 0], from, sizeof(from));
    if (!is_post(request))
        show_login(site, request, MHD_HTTP_OK, "");
    else if (!admission_may_log_in(&site->logins, &request->from, hf_monotonic_ms()))
        show_login(site, request, MHD_HTTP_TOO_MANY_REQUESTS,
                   "Too many attempts from your address; try again in a minute.");
    else
        call_broker(site, request,
                    json_pack("{ss ss ss ss}", "job", "login", "user", js_text(request->parameters, "user"),
                              "password", js_text(request->parameters, "password"), "from", from),
                    finish_form);
}

static void route_logout(struct site *site, struct request *request, const char *rest)
{
    submit(site, request, "logout", "");
}

/* --- the table --- */

static const struct route {
    const char *path; /* a trailing * matches any suffix */
    const char *methods;
    void (*serve)(struct site *site, struct request *request, const char *rest);
} routes[] = {
    {"/endpoints/*", "GET, HEAD", route_endpoints},
    {"/endpoints", "GET, HEAD", route_endpoints},
    {"/api/v1/openapi.json", "GET, HEAD", route_asset},
    {"/api/v1/health", "GET, HEAD", route_health},
    {"/api/v1/*", "GET, HEAD, POST", route_api},
    {"/metrics", "GET, HEAD", route_metrics},
    {"/", "GET, HEAD", route_overview},
    {"/events", "GET", route_overview},
    {"/explain", "GET, HEAD", route_explain},
    {"/what-if", "GET, HEAD", route_what_if},
    {"/do/*", "GET, HEAD, POST", route_action},
    {"/login", "GET, HEAD, POST", route_login},
    {"/logout", "POST", route_logout},
    {"/page.css", "GET, HEAD", route_asset},
    {"/page.js", "GET, HEAD", route_asset},
    {"/icon.svg", "GET, HEAD", route_asset},
};

static const struct route *route_find(const char *path)
{
    for (const struct route *route = routes; route < routes + HF_ARRAY_LENGTH(routes); route++) {
        size_t length = strcspn(route->path, "*");

        if (strncmp(path, route->path, length) == 0 && (route->path[length] == '*' || path[length] == '\0'))
            return route;
    }
    return NULL;
}

void routes_handle(void *context, struct request *request)
{
    struct site *site = context;
    const struct route *route = route_find(request->path);
    const char *host = request_header(request, "Host");
    bool known =
        is_post(request) || strcmp(request->method, "GET") == 0 || strcmp(request->method, "HEAD") == 0;

    if (host == NULL || !admission_knows_host(host, site->names))
        refuse(request, MHD_HTTP_MISDIRECTED_REQUEST, NULL, NULL,
               "unknown host name\nhint: use the node's address, or run 'holdfast web on --name NAME'");
    else if (route == NULL)
        refuse_path(request);
    else if (!known || strstr(route->methods, request->method) == NULL)
        refuse_method(request, route->methods);
    else if (is_post(request) && admission_is_foreign(host, request_header(request, "Origin"),
                                                      request_header(request, "Sec-Fetch-Site")))
        refuse(request, MHD_HTTP_FORBIDDEN, NULL, NULL, "cross-site requests are not allowed");
    else
        route->serve(site, request, request->path + strcspn(route->path, "*"));
}
