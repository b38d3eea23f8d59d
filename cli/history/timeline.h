/* timeline.h - builds the cluster's timeline from the event logs of all nodes (daemon/holdfastd/event_log.h).
 *
 * This module is pure. Lines are merged in cluster order, so clock differences and clock steps cannot reorder
 * them. Each time comes from the clock of the node shown with it, and each duration from a single clock. An
 * event after a quiet minute starts a new chapter. */
#ifndef HF_CLI_HISTORY_TIMELINE_H
#define HF_CLI_HISTORY_TIMELINE_H

#include <libxml/tree.h>
#include <stdint.h>

#include "lib/writer.h"

struct story_teller {
    const char *node;
    const char *chronicle; /* its event log; lines in other formats are skipped */
};

struct story_input {
    const struct story_teller *teller;
    size_t count;
    const xmlNode *revisions; /* <revision> elements, which name the authors; may be NULL */
    const xmlDoc *cib;        /* identifies the clones; may be NULL */
    int64_t since, until;     /* epoch seconds; until 0: no end */
};

void story_write(struct hf_writer *writer, const struct story_input *input);

#endif
