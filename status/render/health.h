/* health.h - the output of `holdfast cluster health`: the verdict, and every finding with its code. */
#ifndef HF_STATUS_RENDER_HEALTH_H
#define HF_STATUS_RENDER_HEALTH_H

#include "lib/writer.h"
#include "status/report.h"

void health_write(struct hf_writer *writer, const struct status_report *report);

#endif
