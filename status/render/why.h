/* why.h - the status section that explains why resources are stopped or not on their preferred node. */
#ifndef HF_STATUS_WHY_H
#define HF_STATUS_WHY_H

#include <libxml/tree.h>

#include "status/why_locks.h"
#include "daemon/sched/sched.h"
#include "lib/writer.h"

/* Writes the section, or the JSON list "why". The text is empty if there are no problems. live means that cib
 * is from this machine's cluster, so the local guard can explain a missing quorum. */
struct hf_error *why_write(struct hf_writer *writer, const xmlDoc *cib, bool live) HF_MUST_CHECK;
/* Describes the cause. For a missing quorum, appends the lock servers' reasons. The caller frees the
 * result. */
char *why_cause(const struct sched_reason *reason, const struct why_locks *locks);
/* Returns the remedy, borrowed from reason or locks, or NULL. */
const char *why_remedy(const struct sched_reason *reason, const struct why_locks *locks);

#endif
