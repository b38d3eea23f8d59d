/* event_record.h - the typed records in holdfastd's event log, from which the timeline is built.
 *
 * Pure. doc/internals/cib.md describes the format. */
#ifndef HF_PROTO_EVENT_RECORD_H
#define HF_PROTO_EVENT_RECORD_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"

enum record_type {
    RECORD_LOG,       /* a message without a type; only its priority is known */
    RECORD_DETAIL,    /* a message that repeats another record or a finding */
    RECORD_NOTICE,    /* a message that belongs in the timeline, whatever its priority */
    RECORD_JOINED,    /* node, which is empty if the writer speaks of itself */
    RECORD_LOST,      /* node: its machine is unreachable */
    RECORD_CRASHED,   /* node: its daemon ended or left the group */
    RECORD_LEFT,      /* node: it was stopped cleanly */
    RECORD_QUORUM,    /* the writer's partition has quorum */
    RECORD_NO_QUORUM, /* or has none */
    RECORD_ORDERED,   /* subject, task, node: the coordinator began an operation */
    RECORD_DONE,      /* subject, task, ms: an operation succeeded on the writer's node */
    RECORD_FAILED,    /* subject, task, ms, reason */
    RECORD_MOVED,     /* subject, node, from, reason, ms (longest outage, or 0): a VIP has a new owner */
    RECORD_VERDICT,   /* subject is the verdict */
    RECORD_ADOPTED,   /* subject is a verdict that another node has announced */
    RECORD_FINDING,   /* subject is the code of a new finding, and node is where it applies */
    RECORD_RESOLVED,  /* subject and node as for a finding */
    RECORD_REMOVED,   /* subject: a resource has left the configuration */
    RECORD_ALONE,     /* the writer has formed a group without another node */
    RECORD_TAKEN, /* subject as for RECORD_MOVED, which can follow much later: the writer's guard has it */
};

/* An encoded RECORD_LOG. */
#define EVENT_RECORD_PLAIN "@log"

/* The strings are borrowed. A writer may leave them NULL, and a reader gets "" instead. */
struct event_record {
    enum record_type kind;
    const char *subject, *task, *node, *from, *reason;
    int64_t ms;
};

/* Returns one line without its line feed. The caller frees it. */
char *event_record_encode(const struct event_record *record);
/* Splits line in place. Returns false, with line unchanged, if it is not a record. */
bool event_record_decode(char *line, struct event_record *record);
/* Appends what follows the subject of a move, as in
 * "moved from a to b (a stopped responding; outage at most 0.3 s)". */
void event_record_describe_move(struct hf_buf *out, const struct event_record *record);

#endif
