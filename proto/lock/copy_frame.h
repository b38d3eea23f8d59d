/* copy_frame.h - the protocol for storing a cluster's configuration on lock servers
 * (doc/internals/protocol.md).
 *
 * TLS negotiation distinguishes a copy connection from a lock connection (tls.h).  A message consists of a
 * four-byte length, which excludes itself, a type and a body.  All numbers are big endian.  The nodes define
 * the content of the copy; the servers store parts that they cannot read. */
#ifndef HF_PROTO_LOCK_COPY_FRAME_H
#define HF_PROTO_LOCK_COPY_FRAME_H

#include "lib/wire.h"

enum {
    COPY_MESSAGE_MAX = 20 * 1024 * 1024, /* bytes: a whole CIB, sealed */
    COPY_HEAD = 4,
    COPY_PUT_FIELDS = 1 + 8 + 4, /* bytes between the head and the part: type, number, length */
};

enum copy_type {
    COPY_OPEN = 1,   /* node: opening number; reads the copy and becomes its only writer */
    COPY_PUT = 2,    /* node: number, part */
    COPY_WHOLE = 3,  /* node: number, part that replaces all stored parts */
    COPY_HAVE = 129, /* server: answer, previous opening number, count, parts */
    COPY_KEPT = 130, /* server: answer, number up to which all parts are on disk */
};

enum copy_answer {
    COPY_DONE = 0,
    COPY_TAKEN = 1, /* another connection opened the copy later, or with a higher number */
    COPY_DISK = 2,  /* the disk cannot be written */
    COPY_LIMIT = 3, /* the copy exceeds the server's limit for a cluster */
    COPY_BLANK = 4, /* HAVE: opened, but an earlier copy may have been lost */
};

/* Begins a message.  Pass the result to copy_end() to complete it. */
size_t copy_begin(struct hf_buf *out, enum copy_type type);
void copy_end(struct hf_buf *out, size_t begin);
/* Returns the size of the message including its length prefix, 0 if the prefix is incomplete, or -1 if the
 * length is invalid. */
int64_t copy_size(const void *bytes, size_t length);

#endif
