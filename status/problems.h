/* problems.h - reads the problems that holdfastd records in the CIB: its own, and those with fencing. */
#ifndef HF_STATUS_PROBLEMS_H
#define HF_STATUS_PROBLEMS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "status/finding.h"

/* A NODE_TROUBLE_ATTRIBUTE. The strings belong to the CIB. */
struct status_problem {
    enum finding_code code;
    const char *name; /* the attribute's name without the prefix */
    const char *node; /* the node that has the problem, which need not be the one that reports it */
    const char *text;
    int message_length; /* of the text without its hint */
    const char *hint;   /* or NULL */
    const char *when;   /* follows the node's name; empty unless the node can no longer withdraw the report */
};

struct status_problems {
    struct status_problem *item;
    size_t count, capacity;
};

/* The caller frees the array `item`. */
struct status_problems status_problems_read(const xmlNode *cib);
/* Whether a <fence-event> is pending, or has failed without a later success for the same node. */
bool status_fencing_is_open(const xmlNode *event);
/* What a reader must know about the result of a <fence-event>, or NULL. */
const char *status_fencing_remark(const xmlNode *event);
/* Returns a node that reports an instance of the primitive which the cluster has not started, or NULL. */
const char *status_stray_node(const xmlNode *cib, const char *id);
/* Whether the CIB comes from a running node without quorum, which cannot see what the other nodes run. */
bool status_is_partial(const xmlNode *cib);
/* Returns the words to use instead of "nowhere" if an unseen node may be running resources, or else NULL. */
const char *status_limited_nowhere(const xmlNode *cib);

#endif
