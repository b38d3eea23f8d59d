/* nagios.h - the verdict as the output of a Nagios plugin: one line with performance data. */
#ifndef HF_STATUS_RENDER_NAGIOS_H
#define HF_STATUS_RENDER_NAGIOS_H

#include "lib/writer.h"
#include "status/finding.h"

/* Both return the plugin's exit code. name is what the verdict is about; performance is further performance
 * data, or "". */
int nagios_write(struct hf_writer *writer, const char *name, const struct findings *findings,
                 const char *performance);
int nagios_write_unknown(struct hf_writer *writer, const char *reason);

#endif
