/* measures.h - durations measured since the daemon started, for `holdfast metrics`. */
#ifndef HF_NODE_BASE_MEASURES_H
#define HF_NODE_BASE_MEASURES_H

#include <stddef.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/histogram.h"

struct measures_change {
    uint64_t client;
    int64_t since;
};

struct measures {
    struct hf_histogram change;      /* a client's change, until it was acknowledged */
    struct hf_histogram recovery;    /* as coordinator: from losing a member until the cluster settled */
    struct hf_histogram margin;      /* what was left of a lease when it was extended */
    struct measures_change *pending; /* changes that are not answered yet */
    size_t n_pending, capacity;
    int64_t lost_at; /* ms: when a member was lost; 0: no recovery in progress */
};

void measures_free(struct measures *measures);
/* Time a client's change.  done means that it was acknowledged.  measures_end() ignores unknown clients. */
void measures_begin(struct measures *measures, uint64_t client, int64_t now);
void measures_end(struct measures *measures, uint64_t client, bool done, int64_t now);
void measures_lost(struct measures *measures, int64_t now);
/* Ends the measurement of a recovery once this node, as coordinator, has settled. */
void measures_settled(struct measures *measures, bool coordinates, bool settled, int64_t now);
/* <metrics>, with a histogram in each attribute. */
void measures_write(const struct measures *measures, struct hf_buf *out);

#endif
