/* server.h - the port of `holdfast metrics --listen'.
 *
 * An unprivileged child, holdfast-metrics-http, speaks HTTP, so that `holdfast' need not load libmicrohttpd.
 * For each scrape the child passes the client's socket to its parent, which finds the client's user and
 * collects the metrics. The parent answers with an enum hf_error_kind, and with a file in memory that holds
 * the body. */
#ifndef HF_CLI_METRICS_SERVER_H
#define HF_CLI_METRICS_SERVER_H

#include "lib/buf.h"
#include "lib/error.h"

/* The name under which ACLs know every client that is not a process on this machine. */
#define METRICS_REMOTE_USER "holdfast-metrics"

/* The child's descriptors. */
enum { METRICS_LISTENER = 0, METRICS_CHANNEL = 1 };

typedef struct hf_error *metrics_scraper(void *context, const char *user, struct hf_buf *out);

/* Serves [[ADDRESS:]PORT] until the process is terminated.  Returns only after a failure. */
struct hf_error *metrics_serve(const char *where, metrics_scraper *scrape, void *context) HF_MUST_CHECK;

#endif
