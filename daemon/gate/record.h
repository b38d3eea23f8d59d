/* record.h - what holdfast-gate remembers about a resource from its start to its stop. */
#ifndef HF_GATE_RECORD_H
#define HF_GATE_RECORD_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"

struct record {
    char *cgroup;     /* NULL: the resource was not started in a gate */
    uint64_t token;   /* of the start or promotion that the gate is bound to, or 0 */
    int64_t bound_at; /* CLOCK_BOOTTIME, ms */
    bool had_sockets;
    char *leak; /* the first thing that was seen to bypass the gate, or NULL */
};

void record_encode(const struct record *record, struct hf_buf *bytes);
/* Anything but a whole record of a known format gives an empty record. */
struct record record_decode(const void *bytes, size_t length);

/* A missing or damaged file gives an empty record. */
struct record record_load(const char *resource);
struct hf_error *record_save(const char *resource, const struct record *record) HF_MUST_CHECK;
void record_remove(const char *resource);
void record_clear(struct record *record);

#endif
