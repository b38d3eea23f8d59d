/* copy.h - the configuration as lock servers store it: a snapshot and the later records.
 *
 * Pure.  Each part of the copy is one disk write of the replica.  A snapshot replaces all earlier parts.
 * Reading verifies the parts in the same way as a node verifies its own disk. */
#ifndef CIB_COPY_H
#define CIB_COPY_H

#include "daemon/cib/log.h"

struct cib_copy {
    struct hf_buf snapshot, log;
};

/* The next part; records without a snapshot before them are dropped. */
void cib_copy_add(struct cib_copy *copy, bool snapshot, const void *bytes, size_t length);
/* Replays the copy; an empty one yields no document.  HF_REFUSED if it is damaged.  source names it in
 * errors. */
struct hf_error *cib_copy_read(const struct cib_copy *copy, const struct cib_schema *schema,
                               const char *source, struct cib_saved *saved) HF_MUST_CHECK;
/* Leaves it empty. */
void cib_copy_clear(struct cib_copy *copy);

#endif
