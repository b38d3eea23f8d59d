/* thresholds.h - finds how many servers a backend needs, from the rules that compare nbsrv() with a number.
 */
#ifndef HF_PROTO_HAPROXY_THRESHOLDS_H
#define HF_PROTO_HAPROXY_THRESHOLDS_H

#include <stddef.h>

/* Begin with zeros. */
struct haproxy_thresholds {
    struct haproxy_threshold *at; /* sorted by backend, and then by number */
    size_t count, capacity;
};

/* Adds one of the configuration's files. */
void haproxy_thresholds_add(struct haproxy_thresholds *thresholds, const char *configuration);
/* The lowest number above 1 at which a rule begins to treat the backend differently, or 0. */
long haproxy_thresholds_find(const struct haproxy_thresholds *thresholds, const char *backend);
void haproxy_thresholds_clear(struct haproxy_thresholds *thresholds);

#endif
