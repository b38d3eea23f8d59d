/* overview.h - the status on one screen: the verdict, the problems, and what runs where. */
#ifndef HF_STATUS_RENDER_OVERVIEW_H
#define HF_STATUS_RENDER_OVERVIEW_H

#include "lib/writer.h"
#include "status/report.h"

/* Resources without a problem are left out if they do not fit into the rows. */
void overview_write(struct hf_writer *writer, const struct status_report *report, int rows, bool colour);

#endif
