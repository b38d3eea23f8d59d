/* observed.h - findings that follow from the facts which nodes report about their machines. */
#ifndef HF_STATUS_OBSERVED_OBSERVED_H
#define HF_STATUS_OBSERVED_OBSERVED_H

#include "status/report.h"

/* Judges machines by their fresh facts alone, for `holdfast check' without a running cluster. */
void observed_judge_without_cluster(const struct status_fresh_facts *fresh, size_t count,
                                    struct findings *findings);

/* Whether the resource exists, and no constraint excludes it from the node permanently. */
bool observed_may_run(const xmlNode *cib, const char *id, const char *node);

/* Returns a line "ID ADDRESS" for each VIP that leads to a proxy on an unmonitored node, or NULL if there is
 * none. The caller frees the result. */
char *observed_vips_to_probe(const struct status_report *report);

/* Returns the name of the arbiter that runs this lock server, or NULL. The caller frees the result. */
char *observed_arbiter_name(const struct status_report *report, const char *server);
/* The name of the node that runs this lock server, or NULL. The caller frees the result. */
char *observed_lock_node(const struct status_report *report, const char *server);
/* Whether the node would have a majority of the lock servers after the loss of another node.  True without
 * lock servers. */
bool observed_reaches_majority(const struct status_report *report, const char *node, const char *lost);
/* Whether the node serves an address that is colocated with the resource. */
bool observed_has_its_address(const struct status_report *report, const char *resource, const char *node);

#endif
