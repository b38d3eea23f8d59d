/* forecast.h - predicts how long a takeover would wait if a node were lost now. */
#ifndef HF_SCHED_FORECAST_H
#define HF_SCHED_FORECAST_H

#include <libxml/hash.h>

#include "daemon/sched/sched.h"

enum { SCHED_NO_WAIT = -1 };

/* Returns the time in ms that the instance's node is given to stop resources before the instance can start on
 * another node, or SCHED_NO_WAIT, or SCHED_NO_END if the node would not stop them.  This includes the wait
 * for the resources that the instance depends on.  The instance is a primitive of the output's status that
 * runs on one node.  The result assumes that fencing is disabled. */
int64_t sched_forecast_stop_ms(struct sched_output *output, const struct status_resource *instance);

/* Adds an instance to a set of those that would not fail over. */
void sched_forecast_strand(xmlHashTable *stranded, const struct status_resource *instance);
/* Whether the instance is in that set, or depends on one that is and that runs on the same node.  The output
 * caches the answers, so the set must have the same members in every call. */
bool sched_forecast_is_stranded(struct sched_output *output, const struct status_resource *instance,
                                xmlHashTable *stranded);

#endif
