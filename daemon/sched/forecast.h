/* forecast.h - predicts how long a takeover would wait if a node were lost now. */
#ifndef HF_SCHED_FORECAST_H
#define HF_SCHED_FORECAST_H

#include "daemon/sched/sched.h"

enum { SCHED_NO_WAIT = -1 };

/* Returns the time in ms that the instance's node is given to stop resources before the instance can start on
 * another node, or SCHED_NO_WAIT, or SCHED_NO_END if the node would not stop them.  This includes the wait
 * for the resources that the instance depends on.  The instance is a primitive of the output's status that
 * runs on one node.  The result assumes that fencing is disabled. */
int64_t sched_forecast_stop_ms(struct sched_output *output, const struct status_resource *instance);

#endif
