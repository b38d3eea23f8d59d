/* brief.h - a short summary of the cluster's state, with problems first.
 *
 * The report is turned into a list of items. The text, the JSON, the watch screen and the list of changes are
 * all produced from that list. */
#ifndef HF_STATUS_BRIEF_H
#define HF_STATUS_BRIEF_H

#include <stdbool.h>

#include "status/report.h"
#include "lib/writer.h"

enum brief_level {
    BRIEF_GOOD,
    BRIEF_NOTE, /* requested by a user, or in progress */
    BRIEF_BAD,
};

enum brief_kind { BRIEF_TROUBLE, BRIEF_NODE, BRIEF_RESOURCE };

struct brief_item {
    enum brief_kind kind;
    enum brief_level level;
    char *name; /* the resource or node; "" for the cluster */
    char *says;
    char *remedy; /* or NULL */
    bool idle;    /* a resource that is stopped, or waits for a takeover */
};

struct brief {
    char *summary;
    bool well;
    const struct findings *findings; /* borrowed from the report for JSON, or NULL */
    struct brief_item *item;         /* in the order in which they are shown */
    size_t count, capacity;
};

struct brief brief_of(const struct status_report *report);
void brief_free(struct brief *brief);

void brief_write(struct hf_writer *writer, const struct brief *brief, bool colour);
/* Appends a line "NAME: BEFORE -> AFTER" for each node and resource whose state changed. */
void brief_changes(const struct brief *before, const struct brief *after, struct hf_buf *lines);

#endif
