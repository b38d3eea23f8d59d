/* intervals.h - finds how often a configuration of HAProxy checks each server.  The statistics do not show
 * that.  This module is pure. */
#ifndef HF_PROTO_HAPROXY_INTERVALS_H
#define HF_PROTO_HAPROXY_INTERVALS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/haproxy/defaults.h"

/* Begin with zeros. */
struct haproxy_intervals {
    struct haproxy_interval *at; /* sorted by server */
    size_t count, capacity;
    struct haproxy_defaults defaults; /* their `default-server' lines */
};

/* Adds one of the configuration's files. */
void haproxy_intervals_add(struct haproxy_intervals *intervals, const char *configuration);
/* Returns the time between two health checks, or agent checks, of a server that works.  The server is
 * BACKEND/NAME.  The result is 0 if the files do not show it. */
int64_t haproxy_intervals_find(const struct haproxy_intervals *intervals, const char *server, bool of_agent);
void haproxy_intervals_clear(struct haproxy_intervals *intervals);

#endif
