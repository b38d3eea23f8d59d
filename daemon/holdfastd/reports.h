/* reports.h - builds the health report in a thread, from copies of the CIB and the guard's state. */
#ifndef HF_HOLDFASTD_REPORTS_H
#define HF_HOLDFASTD_REPORTS_H

#include <qb/qbloop.h>

#include "daemon/node/node.h"
#include "daemon/cib/document.h"

struct guard_status;
struct reports;

/* After each report, probe() gets the result of observed_vips_to_probe(). */
struct reports *reports_start(qb_loop_t *loop, void (*step)(void *context, struct node_event *event),
                              void (*probe)(void *context, const char *vips), void *context);
/* Carries out a NODE_REPORT effect. */
void reports_order(struct reports *reports, const struct node_effect *effect, const struct cib_document *cib,
                   const struct guard_status *guard);
/* Accepts NULL. */
void reports_stop(struct reports *reports);

#endif
