/* file_sync.h - runs holdfast-filesync while this node's managed files do not match the CIB. */
#ifndef HF_HOLDFASTD_FILE_SYNC_H
#define HF_HOLDFASTD_FILE_SYNC_H

#include <qb/qbloop.h>
#include <stdint.h>

#include "daemon/node/node.h"

struct file_sync;

struct file_sync *file_sync_new(qb_loop_t *loop, const struct node *node, uint32_t self);
/* Call this after each step of the node. */
void file_sync_check(struct file_sync *sync);
/* Accepts NULL. */
void file_sync_free(struct file_sync *sync);

#endif
