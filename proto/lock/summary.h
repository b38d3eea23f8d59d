/* summary.h - the parts of a lock server's JSON status that other programs act on.  Pure. */
#ifndef HF_PROTO_LOCK_SUMMARY_H
#define HF_PROTO_LOCK_SUMMARY_H

#include <stdbool.h>
#include <stddef.h>

#include "proto/lock/overload.h"

struct lock_summary_cluster {
    char *identity;
    bool has_record;
    unsigned nodes; /* that the server knows */
    unsigned connected;
};

struct lock_summary {
    bool disk_failed;
    enum lock_overload overload;
    struct lock_summary_cluster *clusters;
    size_t count, capacity;
};

/* Reads the answer to `status json' from a server of any version. */
struct lock_summary lock_summary_parse(const char *json);
void lock_summary_clear(struct lock_summary *summary);

#endif
