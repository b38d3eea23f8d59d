/* why.h - the status section that explains why resources are stopped or not on their preferred node. */
#ifndef HF_STATUS_WHY_H
#define HF_STATUS_WHY_H

#include "lib/writer.h"
#include "status/report.h"

struct why_locks {
    char *said;   /* the servers that do not grant the lock, each with its reason; NULL: enough of them do */
    char *remedy; /* a command to run on this machine, other advice, or NULL */
};

/* Writes the section, or the JSON list "why". The text is empty if there are no problems. */
void why_write(struct hf_writer *writer, const struct status_report *report, const struct why_locks *locks);
/* Describes the cause. For a missing quorum, appends the lock servers' reasons. The caller frees the
 * result. */
char *why_cause(const struct sched_reason *reason, const struct why_locks *locks);
/* Returns the remedy, borrowed from reason or locks, or NULL. */
const char *why_remedy(const struct sched_reason *reason, const struct why_locks *locks);

#endif
