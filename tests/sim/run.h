/* run.h - one random run: a cluster is set up, suffers for the rest of a minute, and has to get well. */
#ifndef SIM_RUN_H
#define SIM_RUN_H

#include "tests/sim/cluster.h"
#include "tests/sim/plan.h"

struct verdict {
    const char *rule; /* that was broken; NULL: none */
    char text[512];
    struct cib_digest trace; /* of all bytes that were sent or stored, and when */
    unsigned acknowledged;
    int64_t well_after_ms; /* the end of the faults */
};

/* run.c.  The first draws its faults as it goes, aimed at whoever owns something then, and leaves a plan with
 * which the second makes the very same run. */
struct verdict run_seed(int64_t seed, struct plan *plan, bool print);
struct verdict run_plan(struct plan *plan, bool print);

/* shrink.c: takes from a failing plan until the rule holds without any one of the faults that are left. */
struct verdict shrink(struct plan *plan, struct verdict verdict);

/* plots.c: draws the kind of cluster; and faults that begin now or soon, and when to draw the next. */
struct plotter {
    uint64_t random;
    uint64_t kinds; /* of faults that this run has, a bit for each */
    uint64_t plots; /* the same */
    int64_t pause_ms;
    int64_t draws; /* that are left: later faults may mend what an earlier one has broken */
};
struct plotter plots_begin(int64_t seed, struct plan *plan);
int64_t plots_draw(struct plotter *plotter, struct plan *plan, const struct cluster *cluster);

/* faults.c: makes the cluster as the plan has it at this moment; when that changes next, INT64_MAX: never. */
void faults_apply(struct cluster *cluster, const struct plan *plan);
int64_t faults_next(const struct plan *plan, int64_t now);
/* What an operator asks to begin or end such a fault; the caller's.  NULL: it is no operator's. */
char *faults_request(const struct fault *fault, bool begins);

/* load.c: the <change> that configures the cluster, the caller's; and what does not run as it says, or NULL.
 */
char *load_configuration(const struct plan *plan);
const char *load_missing(const struct cluster *cluster, const struct plan *plan);
extern const char *const load_exclusive[], *const load_vips[];

#endif
