/* copyfile.h - the copy of one cluster's configuration on a lock server's disk.
 *
 * The file holds a magic line, the number of the last opening, and length-prefixed parts.  A truncated part
 * is discarded, because it was never acknowledged.  A missing file may have been lost, so the copy counts as
 * blank until it receives a whole configuration. */
#ifndef ARBITER_COPYFILE_H
#define ARBITER_COPYFILE_H

#include <stdint.h>

#include "lib/buf.h"
#include "lib/error.h"

struct copyfile;

/* Opens the cluster's file in this directory.  The file need not exist. */
struct hf_error *copyfile_open(const char *folder, const char *cluster, struct copyfile **file) HF_MUST_CHECK;
/* NULL is fine. */
void copyfile_close(struct copyfile *file);

uint64_t copyfile_opening(const struct copyfile *file);
bool copyfile_blank(const struct copyfile *file);
/* The total size of the parts in bytes. */
size_t copyfile_size(const struct copyfile *file);
/* Durable when it returns. */
struct hf_error *copyfile_set_opening(struct copyfile *file, uint64_t opening) HF_MUST_CHECK;
/* Creates an empty copy that is not blank, unless the file exists.  For a cluster that never had a copy
 * here. */
struct hf_error *copyfile_begin(const char *folder, const char *cluster) HF_MUST_CHECK;
/* Appends the number of parts and the parts to out, in wire format. */
struct hf_error *copyfile_read(struct copyfile *file, struct hf_buf *out) HF_MUST_CHECK;
/* Stores a part durably.  If whole is set, the part replaces all earlier ones. */
struct hf_error *copyfile_add(struct copyfile *file, bool whole, const void *bytes,
                              size_t length) HF_MUST_CHECK;

#endif
