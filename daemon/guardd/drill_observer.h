/* drill_observer.h - probes an address every millisecond, and feeds the answers to a drill meter. */
#ifndef GUARDD_DRILL_OBSERVER_H
#define GUARDD_DRILL_OBSERVER_H

#include "daemon/guard/drill_meter.h"
#include "lib/error.h"
#include "proto/guard/gate_map.h"

/* Returns when the meter is complete, or after limit_ms. */
struct hf_error *drill_observe(const char *interface, const struct gate_address *address, int64_t limit_ms,
                               struct drill_meter *meter) HF_MUST_CHECK;

#endif
