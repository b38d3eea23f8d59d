/* check.h - writes findings in the format of `holdfast check'. */
#ifndef HF_STATUS_RENDER_CHECK_H
#define HF_STATUS_RENDER_CHECK_H

#include <stdbool.h>

#include "lib/writer.h"
#include "status/report.h"

bool check_is_ready(const struct findings *findings);
/* The findings must be sorted. fresh has the machines that were asked. */
void check_write(struct hf_writer *writer, const struct findings *findings,
                 const struct status_fresh_facts *fresh, size_t count, bool has_cluster);

#endif
