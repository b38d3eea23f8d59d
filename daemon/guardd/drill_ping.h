/* drill_ping.h - measures the takeover of a VIP without layer 2 by pinging it every millisecond. */
#ifndef GUARDD_DRILL_PING_H
#define GUARDD_DRILL_PING_H

#include "daemon/guard/drill_meter.h"
#include "lib/error.h"
#include "proto/guard/gate_map.h"

/* Pings for at most limit_ms, or until an answer ends a silence of silence_ms. */
struct hf_error *drill_ping(const struct gate_address *address, int64_t limit_ms, int64_t silence_ms,
                            struct drill_meter *meter) HF_MUST_CHECK;

#endif
