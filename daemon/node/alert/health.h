/* health.h - compares the current findings with those last reported, and decides when to report again.
 *
 * Pure. A change is reported only after it has lasted, so a transient state causes no alert. A finding that
 * keeps coming and going must last longer, unless it makes the verdict worse. */
#ifndef HF_NODE_ALERT_HEALTH_H
#define HF_NODE_ALERT_HEALTH_H

#include <stdbool.h>
#include <stdint.h>

#include "status/finding.h"

enum {
    HEALTH_STABLE_MS = 3000,    /* the findings must stay the same for this long, */
    HEALTH_LATEST_MS = 12000,   /* or differ from the reported ones for this long */
    HEALTH_FLAPPING_MS = 60000, /* replaces both times for flapping findings */
    HEALTH_FLAPS = 4,           /* a finding flaps if it was reported this often */
    HEALTH_FLAP_WINDOW_MS = 600000,
    HEALTH_FINDINGS_MAX = 100, /* only the most severe ones are tracked */
};

/* What the recipients were told last. Members share it and keep it on disk (doc/internals/cib.md). */
struct health_record {
    uint64_t serial; /* the record with the highest serial is the latest; 0 if nothing was reported */
    bool pending;    /* some recipient may not have received it yet */
    struct findings findings;
};

/* A zeroed structure means that the cluster is healthy and that nothing was reported. */
struct health {
    struct health_record reported;
    struct findings current; /* without those of severity info */
    bool differs;
    int64_t differs_since, changed_at, due;
    struct findings recent; /* reported as new within the flap window, oldest first */
    int64_t *recent_at;
};

void health_clear(struct health *health);
/* Copies the sorted findings of a new report. Times are monotonic milliseconds. */
void health_observe(struct health *health, const struct findings *findings, int64_t now);
/* Returns when the current findings should be reported, or INT64_MAX. */
int64_t health_due(const struct health *health);
/* Marks the current findings as reported. */
void health_commit(struct health *health, int64_t now);
/* Whether the list has the same finding with the same severity. */
bool health_lists(const struct findings *list, const struct finding *finding);

/* The caller frees the result. */
char *health_encode(const struct health_record *record);
/* Takes over an encoded record if it is valid and later than the known one. Nothing is due until the next
 * report. */
bool health_adopt(struct health *health, const char *text);

#endif
