/* unit_journal.h - tells why a unit has failed. */
#ifndef HF_RUNNER_UNIT_JOURNAL_H
#define HF_RUNNER_UNIT_JOURNAL_H

#include "proto/systemd/bus.h"

/* Returns how the unit has ended and its last lines in the journal, on one line.  `otherwise' takes the place
 * of the former if systemd does not know.  The caller frees the result. */
char *unit_journal_explain(sd_bus *bus, const char *unit, const char *otherwise);

#endif
