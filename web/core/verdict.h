/* verdict.h - renders the verdict and findings of `holdfast --json status'.  The page judges nothing itself.
 */
#ifndef WEB_VERDICT_H
#define WEB_VERDICT_H

#include "web/core/html.h"

/* Writes the page's first section, and returns a static title.  status may also be an error. */
const char *verdict_write(struct hf_buf *out, const json_t *status);
/* Writes the findings, with each consequence under its root cause. */
void verdict_write_findings(struct hf_buf *out, const json_t *status);

#endif
