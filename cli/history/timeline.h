/* timeline.h - describes the records of all nodes' event logs in the user's terms.
 *
 * Pure. An event that several nodes recorded appears once, and consecutive events that differ only in their
 * subject share an entry. Each time comes from the clock of the node shown with it. An event after a quiet
 * minute starts a new chapter. */
#ifndef HF_CLI_HISTORY_TIMELINE_H
#define HF_CLI_HISTORY_TIMELINE_H

#include <libxml/tree.h>
#include <stdint.h>

#include "cli/history/records.h"
#include "lib/writer.h"

struct timeline_input {
    const struct node_log *logs;
    size_t count;
    const xmlNode *revisions; /* <revision> elements, which name the authors; may be NULL */
    const xmlDoc *cib;        /* identifies the cluster, clones and VIPs; may be NULL */
    int64_t since, until;     /* epoch seconds; until 0: no end */
};

void timeline_write(struct hf_writer *writer, const struct timeline_input *input);

#endif
