/* verdicts.h - compares each node's health verdict with the simulated reality; see
 * doc/internals/simulation.md. */
#ifndef SIM_VERDICTS_H
#define SIM_VERDICTS_H

#include "tests/sim/run.h"

/* Zero-initialised is ready for a new run. */
struct verdict_judge {
    uint64_t state;      /* a hash of what runs where */
    int64_t changed_at;  /* ms: when the state or a fault last changed */
    int64_t next_ms;     /* how long the cluster must be stable for the next comparison */
    bool suspicious;     /* the last comparison found a wrong verdict */
    size_t alert_offset; /* where the last alert before the current outage begins in cluster->alerted */
    struct verdict_counts counts;
};

/* verdicts.c: call this regularly.  It does nothing until the cluster has been stable for a while. */
void verdicts_look(struct verdict_judge *judge, struct cluster *cluster, const struct plan *plan);

/* survival.c: checks that the service survives one more failure, in addition to the plan's active faults.
 * The cluster itself is unaffected.  Returns the number of failures that were tried. */
unsigned survival_check(struct cluster *cluster, const struct plan *plan, const char *claimant);

#endif
