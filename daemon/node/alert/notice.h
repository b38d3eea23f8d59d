/* notice.h - composes what the built-in alerts send: a subject, a text and a JSON document.  Pure. */
#ifndef HF_NODE_ALERT_NOTICE_H
#define HF_NODE_ALERT_NOTICE_H

#include <stdbool.h>
#include <stdint.h>

#include "status/finding.h"

enum notice_kind {
    NOTICE_HEALTH, /* the findings changed, or there was a failover */
    NOTICE_EVENTS, /* events that an alert has selected */
    NOTICE_TEST,
};

enum { NOTICE_EVENTS_MAX = 200 /* further events are only counted */ };

/* A zeroed structure is empty. */
struct notice_events {
    struct hf_buf lines;
    size_t count;
    char *headline; /* the first urgent event, or else the first event */
    bool urgent;
};

struct notice_input {
    enum notice_kind kind;
    const char *cluster, *node; /* node is the sender */
    int64_t time;               /* epoch seconds */
    int utc_offset;
    const struct findings *findings, *before;
    const struct notice_events *events;
};

struct notice {
    enum notice_kind kind;
    enum verdict verdict;
    char *cluster, *subject, *body, *json;
    unsigned references;
};

/* local_time is in epoch seconds, with the offset from UTC added. */
void notice_events_add(struct notice_events *events, int64_t local_time, const char *text, bool urgent);
void notice_events_clear(struct notice_events *events);

/* Appends the verdict and the most severe change, such as "DOWN: no quorum, 192.0.2.10 is not served".
 * Returns the finding that it names first, or NULL. */
const struct finding *notice_headline(struct hf_buf *out, const struct notice_input *input);
/* The result has one reference. */
struct notice *notice_new(const struct notice_input *input);
void notice_release(struct notice *notice);
/* Appends the body of a webhook request. template is "json", "slack", or JSON with {{placeholders}}. */
void notice_render(struct hf_buf *out, const struct notice *notice, const char *template);

#endif
