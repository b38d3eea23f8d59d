/* mounts.h - notices when a file system that starts depend on is full or has been replaced.
 *
 * These file systems are in memory, so the calls do not block. */
#ifndef HF_HOLDFASTD_OBSERVE_MOUNTS_H
#define HF_HOLDFASTD_OBSERVE_MOUNTS_H

#include "lib/buf.h"

/* Appends a fact for each fault. */
void mounts_probe(struct hf_buf *facts);

#endif
