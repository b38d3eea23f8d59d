/* protection.h - the section of the status that says what keeps each running resource from running twice when
 * its node hangs or is cut off (doc/fencing.md). */
#ifndef HF_STATUS_PROTECTION_H
#define HF_STATUS_PROTECTION_H

#include <libxml/tree.h>

#include "daemon/sched/status.h"
#include "lib/writer.h"

/* How many resources the text names for each protection; JSON has all. */
enum protection_names { PROTECTION_NO_TEXT = 0, PROTECTION_FEW = 6, PROTECTION_ALL = INT32_MAX };

void protection_write(struct hf_writer *writer, const xmlDoc *cib, const struct status_model *model,
                      enum protection_names names);

#endif
