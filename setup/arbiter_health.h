/* arbiter_health.h - `holdfast status', `check' and `cluster health' on an arbiter, which has no CIB. */
#ifndef HF_SETUP_ARBITER_HEALTH_H
#define HF_SETUP_ARBITER_HEALTH_H

#include "lib/writer.h"

enum arbiter_view { ARBITER_VIEW_FULL, ARBITER_VIEW_BRIEF, ARBITER_VIEW_NAGIOS, ARBITER_VIEW_CHECK };

/* Inspects this machine and writes the result. Returns the command's exit status. */
int arbiter_health_write(struct hf_writer *writer, enum arbiter_view view);
/* Warns of each cluster that probably needs this arbiter for its majority. Returns whether there is one. */
bool arbiter_health_warn_of_stop(void);

#endif
