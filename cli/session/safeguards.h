/* safeguards.h - the checks that every change of the configuration passes, whichever command makes it.
 *
 * before and after are CIBs, whose status may be empty. */
#ifndef HF_CLI_SESSION_SAFEGUARDS_H
#define HF_CLI_SESSION_SAFEGUARDS_H

#include "cli/session/session.h"

/* Refuses values that cannot work. */
struct hf_error *safeguards_validate(struct session *session, xmlDoc *before, xmlDoc *after) HF_MUST_CHECK;
/* Only those of its rules that --force overrides.  It takes <configuration> elements. */
struct hf_error *safeguards_review_values(struct session *session, const xmlNode *before,
                                          const xmlNode *after) HF_MUST_CHECK;

struct safeguards_change {
    xmlDoc *before, *after;
    bool has_status;
    bool replaces; /* the command brings a whole configuration */
};

/* Predicts the effect on what is running, and appends sentences about it.  On a terminal, asks before the
 * change takes down a resource that the command has not named.  Elsewhere, refuses only what is plainly a
 * mistake. */
struct hf_error *safeguards_predict(struct session *session, const struct safeguards_change *change,
                                    struct hf_buf *sentences) HF_MUST_CHECK;

/* Prints the warnings about a change that has been made. */
void safeguards_warn(struct session *session, xmlDoc *before, xmlDoc *after);

#endif
