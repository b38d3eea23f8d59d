/* dates.h - evaluates a <date_expression> outside a run of the scheduler. The code is in rules.c. */
#ifndef HF_SCHED_DATES_H
#define HF_SCHED_DATES_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdint.h>

enum sched_date { SCHED_DATE_FUTURE, SCHED_DATE_CURRENT, SCHED_DATE_PAST };

/* Where the expression's period lies, seen from `now`. For a <date_spec>, the largest unit that does not
 * match decides. */
enum sched_date sched_date_state(const xmlNode *expression, int64_t now, int utc_offset);
/* Like sched_parse_time(), but a time without a zone has this offset. */
bool sched_date_parse(const char *text, int64_t now, int utc_offset, int64_t *epoch);

#endif
