/* vips.h - the status section about VIPs. */
#ifndef HF_STATUS_RENDER_VIPS_H
#define HF_STATUS_RENDER_VIPS_H

#include "lib/writer.h"
#include "status/report.h"

/* Writes each VIP's owner and its state on every node. Writes nothing if there are no VIPs. */
void vip_status_write(struct hf_writer *writer, const struct status_report *report);

#endif
