/* metrics.h - the cluster's state in the Prometheus text format.
 *
 * Metrics that match those of ha_cluster_exporter keep its ha_cluster prefix, so that existing dashboards and
 * alerts work. The others start with holdfast. */
#ifndef HF_STATUS_METRICS_H
#define HF_STATUS_METRICS_H

#include <libxml/tree.h>
#include <stdint.h>

#include "proto/guard/client.h"
#include "lib/buf.h"
#include "lib/error.h"

/* A snapshot of the state. Any pointer may be NULL. */
struct metrics_input {
    const xmlDoc *cib;
    const xmlNode *measures;          /* holdfastd's <metrics> */
    const struct guard_status *guard; /* of this machine */
    int64_t now;                      /* epoch seconds */
    int64_t boottime;                 /* ns */
};

struct hf_error *metrics_write(const struct metrics_input *input, struct hf_buf *out) HF_MUST_CHECK;

#endif
