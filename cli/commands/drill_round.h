/* drill_round.h - one failover of `holdfast drill': asks the nodes to carry it out, and reads their answers.
 */
#ifndef HF_CLI_COMMANDS_DRILL_ROUND_H
#define HF_CLI_COMMANDS_DRILL_ROUND_H

#include "cli/session/session.h"

struct drill_round {
    const char *vip, *owner, *observer;
    bool pings; /* the VIP has no layer 2; pings cannot show which node answers, and so no overlap */
    /* The results. */
    bool measured;
    int64_t outage_us, overlap_us, resolution_us;
    bool observer_took_over;
};

/* step is one of those in proto/drill.h. Returns HF_REFUSED if the owner or the observer reports a problem.
 */
struct hf_error *drill_round_run(struct session *session, const char *step,
                                 struct drill_round *round) HF_MUST_CHECK;

#endif
