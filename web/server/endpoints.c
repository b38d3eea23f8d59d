/* endpoints.c - see endpoints.h. */
#include "web/server/endpoints.h"

#include <qb/qbmap.h>
#include <string.h>

#include "lib/clock.h"
#include "lib/duration.h"
#include "proto/conf/web_settings.h"
#include "web/server/job.h"

enum { WAIT_MOST_S = 300, ETAG_DIGITS = 16, SWEEP_TICKS = 10 };

struct waiter {
    struct request *request;
    int64_t until;
};

/* A requested service name. Its response is built once and shared by all clients. */
struct topic {
    struct topic *next;
    char *name;
    json_t *listing;
    char etag[ETAG_DIGITS + 3];
    unsigned status;
    struct MHD_Response *response;
    struct waiter *waiters;
    size_t count, capacity;
};

struct feed {
    struct endpoints *endpoints;
    enum source source;
    struct job *job;
};

struct endpoints {
    qb_loop_t *loop;
    struct directory *directory;
    struct feed feeds[SOURCES];
    struct topic *topics;
    qb_map_t *by_name;
    size_t ticks;
};

/* --- topics --- */

static struct MHD_Response *endpoints_refusal(const struct directory *directory, const char *name,
                                              unsigned *status)
{
    bool unknown = directory_find(directory, name) == NULL && !directory_is_partial(directory);

    *status = unknown ? MHD_HTTP_NOT_FOUND : MHD_HTTP_SERVICE_UNAVAILABLE;
    return response_error(
        unknown ? hf_error_new(HF_REFUSED,
                               "service '%.80s' does not exist\nhint: /endpoints lists the services", name)
                : hf_error_new(HF_FAILED, "this node has no server list for service '%.80s' yet", name));
}

/* The ETag depends only on the content, so that it is valid on every node. */
static void topic_renew(struct topic *topic, const struct directory *directory)
{
    HF_CLEANUP(hf_freep) char *text = NULL;
    char digest[WEB_DIGEST_TEXT];

    json_decref(topic->listing);
    MHD_destroy_response(topic->response);
    topic->listing = json_incref(directory_find(directory, topic->name));
    if (json_object_get(topic->listing, "endpoints") == NULL) {
        topic->response = endpoints_refusal(directory, topic->name, &topic->status);
        return;
    }
    text = json_dumps(topic->listing, JSON_COMPACT);
    web_digest(text, digest);
    snprintf(topic->etag, sizeof(topic->etag), "\"%.*s\"", ETAG_DIGITS, digest);
    topic->status = MHD_HTTP_OK;
    topic->response = response_json(topic->listing);
    MHD_add_response_header(topic->response, "ETag", topic->etag);
}

static struct topic *topic_get(struct endpoints *endpoints, const char *name)
{
    struct topic *topic = qb_map_get(endpoints->by_name, name);

    if (topic != NULL)
        return topic;
    topic = hf_calloc(1, sizeof(*topic));
    *topic = (struct topic){.next = endpoints->topics, .name = hf_strdup(name)};
    endpoints->topics = topic;
    qb_map_put(endpoints->by_name, topic->name, topic);
    topic_renew(topic, endpoints->directory);
    return topic;
}

static void topic_free(struct endpoints *endpoints, struct topic *topic)
{
    qb_map_rm(endpoints->by_name, topic->name);
    MHD_destroy_response(topic->response);
    json_decref(topic->listing);
    free(topic->waiters);
    free(topic->name);
    free(topic);
}

/* libmicrohttpd does not notice when a waiting client disconnects, so each tick checks a tenth of them. */
static void topic_expire(struct topic *topic, int64_t now, size_t turn)
{
    size_t kept = 0;

    for (size_t i = 0; i < topic->count; i++) {
        const struct waiter *waiter = &topic->waiters[i];

        if (waiter->until <= now ||
            ((size_t)waiter->until % SWEEP_TICKS == turn && request_is_abandoned(waiter->request)))
            request_share(waiter->request, MHD_HTTP_NOT_MODIFIED, topic->response);
        else
            topic->waiters[kept++] = *waiter;
    }
    topic->count = kept;
}

static void endpoints_publish(struct endpoints *endpoints)
{
    for (struct topic *topic = endpoints->topics; topic != NULL; topic = topic->next) {
        if (topic->listing == directory_find(endpoints->directory, topic->name))
            continue;
        topic_renew(topic, endpoints->directory);
        while (topic->count > 0)
            request_share(topic->waiters[--topic->count].request, topic->status, topic->response);
    }
}

void endpoints_serve(struct endpoints *endpoints, struct request *request, const char *service)
{
    const char *known = request_header(request, "If-None-Match"),
               *wait = js_text(request->parameters, "wait");
    int64_t wait_ms = 0;
    struct topic *topic;

    if (*service == '\0') {
        json_auto_t *list = json_pack("{so}", "services", directory_names(endpoints->directory));

        request_answer(request, MHD_HTTP_OK, response_json(list));
        return;
    }
    if (*wait != '\0' &&
        (!hf_duration_ms(wait, HF_BARE_SECONDS, &wait_ms) || wait_ms > WAIT_MOST_S * 1000LL)) {
        request_answer(
            request, MHD_HTTP_BAD_REQUEST,
            response_error(hf_error_new(HF_USAGE, "parameter 'wait' must be a number of seconds from 0 to %d",
                                        WAIT_MOST_S)));
        return;
    }
    topic = topic_get(endpoints, service);
    if (topic->status != MHD_HTTP_OK || known == NULL || strstr(known, topic->etag) == NULL) {
        request_share(request, topic->status, topic->response);
    } else if (wait_ms == 0) {
        request_share(request, MHD_HTTP_NOT_MODIFIED, topic->response);
    } else {
        hf_grow(&topic->waiters, &topic->capacity, topic->count + 1, sizeof(*topic->waiters));
        topic->waiters[topic->count++] = (struct waiter){request, hf_monotonic_ms() + wait_ms};
    }
}

/* --- feeds --- */

static void feed_hear(void *context, json_t *line, bool last)
{
    struct feed *feed = context;

    if (last)
        feed->job = NULL;
    else if (directory_hear(feed->endpoints->directory, feed->source, line, hf_monotonic_ms()))
        endpoints_publish(feed->endpoints);
}

void endpoints_tick(struct endpoints *endpoints, int64_t now)
{
    for (struct feed *feed = endpoints->feeds; feed < endpoints->feeds + SOURCES; feed++) {
        if (feed->source == SOURCE_NODES && !directory_needs_nodes(endpoints->directory))
            job_cancel(HF_STEAL(feed->job));
        else if (feed->job == NULL)
            feed->job =
                job_start(endpoints->loop, json_pack("{ss si}", "job", "follow", "source", feed->source),
                          feed_hear, feed);
    }
    if (directory_tick(endpoints->directory, now))
        endpoints_publish(endpoints);
    endpoints->ticks++;
    for (struct topic **at = &endpoints->topics, *topic; (topic = *at) != NULL;) {
        topic_expire(topic, now, endpoints->ticks % SWEEP_TICKS);
        if (topic->count > 0) {
            at = &topic->next;
            continue;
        }
        *at = topic->next;
        topic_free(endpoints, topic);
    }
}

struct endpoints *endpoints_new(qb_loop_t *loop, struct directory *directory)
{
    struct endpoints *endpoints = hf_calloc(1, sizeof(*endpoints));

    *endpoints = (struct endpoints){.loop = loop, .directory = directory, .by_name = qb_skiplist_create()};
    for (enum source source = 0; source < SOURCES; source++)
        endpoints->feeds[source] = (struct feed){.endpoints = endpoints, .source = source};
    return endpoints;
}
