/* notice.h - how a lock server tells connected nodes that it is unwell.
 *
 * Pure.  See "Notices" in doc/internals/protocol.md. */
#ifndef HF_PROTO_LOCK_NOTICE_H
#define HF_PROTO_LOCK_NOTICE_H

#include "proto/lock/frame.h"

enum lock_notice { LOCK_NOTICE_OVERLOAD, LOCK_NOTICE_DISK, LOCK_NOTICES };

/* Writes the frame that says whether the condition applies.  header is any frame of the node's session. */
void notice_write(struct frame_writer *writer, const uint8_t header[FRAME_HEADER], enum lock_notice notice,
                  bool applies);
/* Updates the entry that the frame is about.  Returns false if the frame is not a notice. */
bool notice_read(const uint8_t *bytes, size_t length, bool applies[LOCK_NOTICES]);

#endif
