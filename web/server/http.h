/* http.h - runs libmicrohttpd on libqb's loop. It delivers complete requests, sends immediate or deferred
 * responses, and enforces limits. The handler and gone() may run in another thread, though never at the same
 * time as each other or as the loop. They must not answer other requests than their own. */
#ifndef WEB_HTTP_H
#define WEB_HTTP_H

#include <microhttpd.h>
#include <netinet/in.h>
#include <qb/qbloop.h>

#include "lib/buf.h"
#include "web/core/json.h"

#define HTTP_HTML "text/html; charset=utf-8"
#define HTTP_JSON "application/json"

/* A request stays valid until it is answered, even if the client disconnects. */
struct request {
    const char *method, *path;
    struct in6_addr from;
    json_t *parameters; /* of the query and the body */
};

struct http_spec {
    qb_loop_t *loop;
    int listener;
    const char *certificate, *key; /* PEM; NULL: no TLS */
    void (*handle)(void *context, struct request *request);
    void *context;
};

struct http;

struct hf_error *http_start(const struct http_spec *spec, struct http **http) HF_MUST_CHECK;
/* Call once a second. Closes connections that have not sent a complete request in time. */
void http_tick(struct http *http, int64_t now);

/* NULL if there is none. */
const char *request_header(const struct request *request, const char *name);
const char *request_cookie(const struct request *request, const char *name);
/* Whether the client has hung up; it still has to be answered. */
bool request_is_abandoned(const struct request *request);

/* The caller owns the response, may add headers, and may use it for any number of requests. */
struct MHD_Response *response_new(const char *type, const char *body);
struct MHD_Response *response_json(const json_t *value);
/* Creates a response in the error format of `holdfast --json', and frees error. */
struct MHD_Response *response_error(struct hf_error *error);

void request_share(struct request *request, unsigned status, struct MHD_Response *response);
/* Like request_share(), but takes ownership of response. */
void request_answer(struct request *request, unsigned status, struct MHD_Response *response);

/* Answers with server-sent events; the request lives until gone is called. */
void request_stream(struct request *request, void (*gone)(void *context), void *context);
/* Sends one event. data must not contain a newline. Returns false without sending if the previous event is
 * still pending. */
bool request_event(struct request *request, const char *event, const char *data);
/* Ends the stream after any pending event. */
void request_end_stream(struct request *request);

#endif
