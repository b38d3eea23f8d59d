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
    unsigned acknowledged, excused[EXCUSES];
    struct verdict_counts checked;
    int64_t well_after_ms; /* recovery time after the end of the faults */
};

/* plots.c: draws the kind of cluster, the faults that begin next, and the time of the next draw. */
struct plotter {
    uint64_t random;
    uint64_t kinds;           /* bit mask of this run's kinds of fault */
    uint64_t plots;           /* bit mask of this run's plots */
    bool lasting;             /* the run has only a few long faults, so that the cluster becomes stable */
    uint64_t troubles;        /* bit mask of this run's rows of the table in takeover_plots.c */
    int64_t takeover_percent; /* the share of that file's plots */
    int64_t pause_ms;
    int64_t draws; /* remaining draws; limited because later faults may hide earlier damage */
};
struct plotter plots_begin(int64_t seed, struct plan *plan);
int64_t plots_draw(struct plotter *plotter, struct plan *plan, const struct cluster *cluster);

/* run.c: run_drawn() draws faults as it goes, aims them at the current owners, and records them in plan.
 * run_plan() replays such a plan exactly. */
struct outcome run_drawn(struct plan *plan, struct plotter plotter, bool print);
struct outcome run_plan(struct plan *plan, bool print);

/* shrink.c: removes faults from a failing plan until each remaining one is needed for the failure. */
struct outcome shrink(struct plan *plan, struct outcome outcome);

/* faults.c: applies the faults that are active now, and returns the time of the next change or INT64_MAX. */
void faults_apply(struct cluster *cluster, const struct plan *plan);
int64_t faults_next(const struct plan *plan, int64_t now);

/* operator.c: does what an operator does when the fault begins or ends; most faults need nothing. */
void operator_act(struct cluster *cluster, const struct plan *plan, const struct fault *fault, bool begins);
/* The actions of the operator since the end of the faults.  All zero means none. */
struct repairs {
    size_t taken_back; /* the number of faults */
    int64_t cleaned_at;
};
/* Takes back the operator's own changes, and clears the failures that the cluster must not clear itself. */
void operator_repair(struct cluster *cluster, const struct plan *plan, struct repairs *repairs);

/* load.c: returns the <change> that configures the cluster, which the caller frees. */
char *load_configuration(const struct plan *plan);
/* Returns the <change> that replaces the configuration in cib, and has the edits that are active now. */
char *load_edited(const struct plan *plan, const xmlNode *cib, int64_t now);
extern const char *const load_exclusive[], *const load_vips[];
extern const struct cluster_order load_orders[];

/* served.c: names a resource that is not running as configured, or returns NULL. */
const char *served_missing(const struct cluster *cluster, const struct plan *plan);
/* Like served_missing(), but accepts a resource that runs twice. */
const char *served_outage(const struct cluster *cluster, const struct plan *plan);

#endif
