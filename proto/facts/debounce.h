/* debounce.h - withholds facts that may be part of a normal transition. This module is pure.
 *
 * A fault such as a stopped daemon is published only after it has lasted for DEBOUNCE_MS, and is withdrawn at
 * once. A file that was added, changed or removed is published as `changing' for that time, so that a copy to
 * all nodes is not reported as a difference. */
#ifndef HF_PROTO_FACTS_DEBOUNCE_H
#define HF_PROTO_FACTS_DEBOUNCE_H

#include "proto/facts/facts.h"

enum { DEBOUNCE_MS = 3000, DEBOUNCE_TEXT_LIMIT = 48 * 1024 };

/* Zero-initialised is empty. */
struct debounce {
    struct facts facts;
    int64_t *due; /* for each fact, when its waiting time ends */
};

/* Replaces the facts. Times are monotonic, in ms. */
void debounce_set(struct debounce *debounce, const char *text, int64_t now);
/* Appends the facts to publish. Returns when they will next change, or INT64_MAX. */
int64_t debounce_write(const struct debounce *debounce, int64_t now, struct hf_buf *text);
void debounce_clear(struct debounce *debounce);

#endif
