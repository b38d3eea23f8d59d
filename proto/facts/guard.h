/* guard.h - derives facts from the guard's status. This module is pure. */
#ifndef HF_PROTO_FACTS_GUARD_H
#define HF_PROTO_FACTS_GUARD_H

#include "lib/buf.h"

struct guard_status;

/* The values of the fact `service-gate'. */
#define FACT_GATE_SUPPORTED "yes"
#define FACT_GATE_NO_LOCKS "no-lock-servers"
#define FACT_GATE_NO_GUARD "no-guard"
#define FACT_GATE_NO_BPF "no-kernel-gate"
#define FACT_GATE_NO_CGROUP "no-cgroup2"
/* A second field after no-guard: a lease has run out without a word from the guard. */
#define FACT_GATE_SILENT "silent"

/* Appends a fact for each lock server that is unreachable or grants no locks, and one if the rest are no
 * majority. */
void facts_of_lock_servers(const struct guard_status *status, struct hf_buf *text);
/* The hold time that the lock servers grant, if it is too short for the node lease; otherwise -1. */
int64_t facts_short_hold_ms(const struct guard_status *status);
/* The steps of VIPs that have no result yet, or have failed. */
void facts_of_steps(const struct guard_status *status, struct hf_buf *text);
/* Appends a fact for each failed path to a lock server that is reachable on another path. */
void facts_of_lock_paths(const struct guard_status *status, struct hf_buf *text);

#endif
