/* node_lease_file.h - the guard's end of NODE_LEASE_FILE (proto/node_lease.h). */
#ifndef GUARDD_NODE_LEASE_FILE_H
#define GUARDD_NODE_LEASE_FILE_H

#include "lib/error.h"
#include "proto/node_lease.h"

/* The file is rewritten in place at each renewal, so it stays open. */
struct node_lease_file {
    bool is_open;
    int fd;
    struct hf_buf bytes;
};

struct hf_error *node_lease_file_save(struct node_lease_file *file,
                                      const struct node_lease *lease) HF_MUST_CHECK;
void node_lease_file_close(struct node_lease_file *file);

#endif
