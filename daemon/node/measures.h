/* measures.h - how long this node's work took, since its daemon began: for `holdfast metrics`. */
#ifndef HF_NODE_MEASURES_H
#define HF_NODE_MEASURES_H

#include <stddef.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/histogram.h"

struct measures_change {
    uint64_t client;
    int64_t since;
};

struct measures {
    struct hf_histogram change; /* a client's change, until it was acknowledged */
    struct hf_histogram
        recovery;               /* as coordinator: from when a member was lost until all was done about it */
    struct hf_histogram margin; /* what was left of a lease when it was extended */
    struct measures_change *pending; /* changes that are not answered yet */
    size_t n_pending, capacity;
    int64_t lost_at; /* ms: when a member was lost; 0: nothing is to be done about one */
};

void measures_free(struct measures *measures);
/* A client's change begins, and ends: done if it was acknowledged. Other clients may end, too. */
void measures_begin(struct measures *measures, uint64_t client, int64_t now);
void measures_end(struct measures *measures, uint64_t client, bool done, int64_t now);
void measures_lost(struct measures *measures, int64_t now);
/* Whether this node coordinates, and nothing is left to do. */
void measures_settled(struct measures *measures, bool coordinates, bool settled, int64_t now);
/* <metrics>, with a histogram in each attribute. */
void measures_write(const struct measures *measures, struct hf_buf *out);

#endif
