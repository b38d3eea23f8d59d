/* duration.h - the grammar of all durations that users write.
 *
 * A duration is a number with an optional unit ("10", "0.5s", "2 min"), or an ISO 8601 period ("PT1M30S").
 * The units are us, usec, ms, msec, s, sec, m, min, h, hr, d and day.  Letter case and surrounding white
 * space are ignored.  A duration is never negative.  Callers check their own limits. */
#ifndef HF_LIB_DURATION_H
#define HF_LIB_DURATION_H

#include <stdbool.h>
#include <stdint.h>

/* The unit of a number that has none, in microseconds. */
enum hf_bare_unit { HF_BARE_MS = 1000, HF_BARE_SECONDS = 1000000 };

/* About 31,000 years.  A larger number is read as this value, and a longer ISO 8601 period is invalid. */
#define HF_DURATION_MAX_US INT64_C(1000000000000000000)

/* Returns false and leaves the result unchanged if text is NULL or invalid.  Rounds to the nearest
 * microsecond. */
bool hf_duration_us(const char *text, enum hf_bare_unit bare, int64_t *us);
/* Like hf_duration_us(), but drops fractions of a millisecond. */
bool hf_duration_ms(const char *text, enum hf_bare_unit bare, int64_t *ms);
/* Like hf_duration_ms(), but tolerates the mistakes that a stored CIB may contain: it ignores words after the
 * unit
 * ("10s each") and a malformed fraction ("1.2.3s"). */
bool hf_duration_ms_lenient(const char *text, enum hf_bare_unit bare, int64_t *ms);

#endif
