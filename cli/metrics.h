/* metrics.h - the cluster in Prometheus' text format.
 *
 * Names begin with ha_cluster where they mean what ha_cluster_exporter's mean, so that its dashboards and
 * alerts go on working, and with holdfast otherwise. */
#ifndef HF_CLI_METRICS_H
#define HF_CLI_METRICS_H

#include <libxml/tree.h>
#include <stdint.h>

#include "daemon/guardd/client.h"
#include "lib/buf.h"
#include "lib/error.h"

/* What is known at one moment; any of the pointers may be NULL. */
struct metrics_input {
    const xmlDoc *cib;
    const xmlNode *measures;          /* holdfastd's <metrics> */
    const struct guard_status *guard; /* of this machine */
    int64_t now;                      /* epoch seconds */
    int64_t boottime;                 /* ns */
};

struct hf_error *metrics_write(const struct metrics_input *input, struct hf_buf *out) HF_MUST_CHECK;

#endif
