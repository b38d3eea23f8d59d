/* protection.h - the section of the status that says what keeps each running resource from running twice when
 * its node hangs or is cut off, and how long its failover would take (doc/fencing.md). */
#ifndef HF_STATUS_RENDER_PROTECTION_H
#define HF_STATUS_RENDER_PROTECTION_H

#include "status/report.h"
#include "lib/writer.h"

/* How many resources the text names for each protection; JSON has all. */
enum protection_names { PROTECTION_NO_TEXT = 0, PROTECTION_FEW = 6, PROTECTION_ALL = INT32_MAX };

void protection_write(struct hf_writer *writer, const struct status_report *report,
                      enum protection_names names);

#endif
