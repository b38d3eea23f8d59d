/* vip_scores.h - supplies the promotion scores that VIPs will set, so that a prediction can go beyond their
 * start.
 *
 * A VIP gets its score on a node only when it has started there.  Without a score, the scheduler would
 * neither promote it nor start what depends on it. */
#ifndef HF_CLI_CONFIG_VIP_SCORES_H
#define HF_CLI_CONFIG_VIP_SCORES_H

#include <libxml/tree.h>
#include <stdbool.h>

/* Adds the missing scores to the status of the CIB.  Returns whether some VIP had none at all. */
bool vip_scores_assume(xmlNode *cib);

#endif
