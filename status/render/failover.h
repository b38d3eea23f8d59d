/* failover.h - the expected failover times in the status (doc/fencing.md). */
#ifndef HF_STATUS_RENDER_FAILOVER_H
#define HF_STATUS_RENDER_FAILOVER_H

#include "lib/writer.h"
#include "status/failover.h"

/* The resources that have the same estimate. */
struct failover_line {
    struct failover failover;
    struct hf_buf names;
    int count;
};

struct failover_table {
    int limit;                   /* of lines, and of names on a line */
    struct failover_line *lines; /* sorted */
    size_t count, capacity;
};

/* Writes the JSON member "failover", which is null if failover is NULL. */
void failover_write_json(struct hf_writer *writer, const struct failover *failover);

void failover_table_add(struct failover_table *table, const char *resource, const struct failover *failover);
void failover_table_write(struct hf_writer *writer, const struct failover_table *table);
void failover_table_clear(struct failover_table *table);

#endif
