/* nagios.h - the verdict as the output of a Nagios plugin: one line with performance data. */
#ifndef HF_STATUS_RENDER_NAGIOS_H
#define HF_STATUS_RENDER_NAGIOS_H

#include "lib/writer.h"
#include "status/report.h"

/* Both return the plugin's exit code. */
int nagios_write(struct hf_writer *writer, const struct status_report *report);
int nagios_write_unknown(struct hf_writer *writer, const char *reason);

#endif
