/* run.h - one random run: a cluster is set up, suffers faults for the rest of a minute, and must recover. */
#ifndef SIM_RUN_H
#define SIM_RUN_H

#include "status/finding.h"
#include "tests/sim/cluster.h"
#include "tests/sim/plan.h"

/* What verdicts.h has checked. */
struct verdict_counts {
    unsigned verdicts[VERDICT_DOWN + 1];
    unsigned alerts, trials;
};

struct outcome {
    const char *rule; /* that was broken; NULL: none */
    char text[512];
    struct cib_digest trace; /* of all bytes that were sent or stored, and when */
    unsigned acknowledged;
    struct verdict_counts checked;
    int64_t well_after_ms; /* recovery time after the end of the faults */
};

/* run.c: run_seed() draws faults as it goes, aims them at the current owners, and records them in plan.
 * run_plan() replays such a plan exactly. */
struct outcome run_seed(int64_t seed, struct plan *plan, bool print);
struct outcome run_plan(struct plan *plan, bool print);

/* shrink.c: removes faults from a failing plan until each remaining one is needed for the failure. */
struct outcome shrink(struct plan *plan, struct outcome outcome);

/* plots.c: draws the kind of cluster, the faults that begin next, and the time of the next draw. */
struct plotter {
    uint64_t random;
    uint64_t kinds; /* bit mask of this run's kinds of fault */
    uint64_t plots; /* bit mask of this run's plots */
    bool lasting;   /* the run has only a few long faults, so that the cluster becomes stable */
    int64_t pause_ms;
    int64_t draws; /* remaining draws; limited because later faults may hide earlier damage */
};
struct plotter plots_begin(int64_t seed, struct plan *plan);
int64_t plots_draw(struct plotter *plotter, struct plan *plan, const struct cluster *cluster);

/* faults.c: applies the faults that are active now, and returns the time of the next change or INT64_MAX. */
void faults_apply(struct cluster *cluster, const struct plan *plan);
int64_t faults_next(const struct plan *plan, int64_t now);
/* Returns the operator's request that begins or ends a fault, or NULL if it needs none.  The caller frees. */
char *faults_request(const struct fault *fault, bool begins);

/* load.c: returns the <change> that configures the cluster, which the caller frees.  load_missing() names a
 * resource that is not running as configured, or returns NULL. */
char *load_configuration(const struct plan *plan);
const char *load_missing(const struct cluster *cluster, const struct plan *plan);
/* Like load_missing(), but accepts a resource that runs twice. */
const char *load_unserved(const struct cluster *cluster, const struct plan *plan);
extern const char *const load_exclusive[], *const load_vips[];

#endif
