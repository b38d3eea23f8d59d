/* outage.h - warns before a command that takes nodes out of service stops the service itself. */
#ifndef HF_CLI_SIMULATE_OUTAGE_H
#define HF_CLI_SIMULATE_OUTAGE_H

#include "cli/session/session.h"

enum node_absence {
    ABSENCE_RESOURCES, /* the nodes run no resources, but keep their corosync votes */
    ABSENCE_VOTE,      /* corosync stops as well */
};

/* Prints a warning if resources that run now could run nowhere without these nodes. A count of 0 means this
 * machine's node. The function prints nothing if it cannot read the cluster's state. Returns whether the
 * service would go down. */
bool outage_warn(struct session *session, enum node_absence absence, char *const *nodes, int count);
/* Like outage_warn(), but on a terminal it also asks before the service goes down. */
struct hf_error *outage_confirm(struct session *session, enum node_absence absence, char *const *nodes,
                                int count) HF_MUST_CHECK;

struct simulate_changes;
struct status_report;

/* Returns the names of the resources that the changes would stop, or NULL if there are none. */
char *outage_stopped_by(const struct status_report *report, const struct simulate_changes *changes);

#endif
