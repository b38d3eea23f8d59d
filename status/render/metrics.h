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
#include "status/report.h"

/* A snapshot of the state. Any pointer may be NULL. */
struct metrics_input {
    const struct status_report *report;
    const xmlNode *measures;          /* holdfastd's <metrics> */
    const struct guard_status *guard; /* of this machine */
    int64_t boottime;                 /* ns */
};

void metrics_write(const struct metrics_input *input, struct hf_buf *out);

#endif
