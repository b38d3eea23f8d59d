/* histogram.h - histograms of durations.
 *
 * Pure.  All histograms have the same bounds, so they can be compared and added. */
#ifndef HF_HISTOGRAM_H
#define HF_HISTOGRAM_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"

enum { HF_HISTOGRAM_BOUNDS = 16 };

/* The upper bounds of the buckets, ms, rising; the last bucket has none. */
extern const int64_t hf_histogram_bound[HF_HISTOGRAM_BOUNDS];

struct hf_histogram {
    uint64_t bucket[HF_HISTOGRAM_BOUNDS + 1]; /* not cumulative */
    uint64_t count;
    int64_t sum; /* ms */
};

/* A negative duration counts as 0. */
void hf_histogram_add(struct hf_histogram *histogram, int64_t ms);
/* Convert to and from the text "SUM COUNT BUCKET ...".  Invalid text returns false and changes nothing. */
void hf_histogram_put(const struct hf_histogram *histogram, struct hf_buf *out);
bool hf_histogram_get(const char *text, struct hf_histogram *histogram);

#endif
