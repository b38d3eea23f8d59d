/* records.h - reads the event logs of several nodes, and merges their records in cluster order.
 *
 * Pure. The order comes from the version of the CIB, so clock differences and clock steps cannot change it.
 */
#ifndef HF_CLI_HISTORY_RECORDS_H
#define HF_CLI_HISTORY_RECORDS_H

#include <stddef.h>

#include "lib/arena.h"
#include "proto/event_record.h"

enum { PLACE_GENERATION, PLACE_ADMIN_EPOCH, PLACE_EPOCH, PLACE_UPDATES, PLACE_PARTS };

struct node_log {
    const char *node;
    const char *text; /* NULL if the node did not answer; lines in unknown formats are skipped */
};

struct logged {
    uint64_t place[PLACE_PARTS];
    int64_t ms; /* by the writer's clock */
    int priority;
    size_t writer; /* the index of its log */
    bool legacy;   /* written by version 0.2.0, which recorded no moves */
    const char *text;
    struct event_record record;
};

struct records {
    struct logged *item;
    size_t count, capacity;
};

/* The caller frees the result's items. Their strings belong to the arena. */
struct records records_merge(struct hf_arena *arena, const struct node_log *logs, size_t count);

#endif
