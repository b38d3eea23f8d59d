/* watch.h - what `holdfast-checkd watch' and its callers say to each other.
 *
 * The program runs checks of the local machine: those of a VIP's track_check, and those in the meta attribute
 * `check' of a resource.  Its standard input has a line "NAME CHECK" for each.  It prints a line "VERDICT
 * LAG SILENCE NAME REASON" whenever a verdict changes, and repeats all of them periodically to show that it
 * is alive. It exits when its reader does. */
#ifndef HF_PROTO_CHECKD_WATCH_H
#define HF_PROTO_CHECKD_WATCH_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"

#define CHECK_WATCH_COMMAND "watch"
/* This command is the same, but its standard input is a packet socket.  Each packet replaces the list.  A
 * line that was in the previous list keeps its schedule and its count of failures. */
#define CHECK_FOLLOW_COMMAND "follow"
/* This command has the same input as "watch", and only fails with the reason if a check is invalid. */
#define CHECK_VERIFY_COMMAND "verify"
/* This one prints the verdicts once, as soon as one check has passed or all have a result. */
#define CHECK_ANY_COMMAND "any"

enum { CHECK_REPEAT_MS = 1000, CHECK_HUNG_MS = 3000 /* without a line */ };

enum check_verdict {
    CHECK_PENDING, /* there is no result yet */
    CHECK_PASSES,
    CHECK_FAILS,
    CHECK_TIMES_OUT,
    CHECK_UNUSABLE, /* the check is invalid, or this machine cannot run it */
};

struct check_report {
    enum check_verdict verdict;
    const char *name, *reason;
    uint32_t lag_ms;     /* how much later another node can reach this verdict for the same cause */
    uint32_t silence_ms; /* since the first request that has timed out, even if the verdict has yet to follow;
                            or 0 */
    bool is_refused;     /* it fails because nothing listens */
};

/* Appends a line of the program's input.  The name has no blanks. */
void check_watch_add(struct hf_buf *list, const char *name, const char *check);
/* Appends a line of its output. */
void check_report_print(struct hf_buf *out, const struct check_report *report);
/* Splits a line without its newline in place.  Returns false if it is not a report. */
bool check_report_parse(char *line, struct check_report *report);

#endif
