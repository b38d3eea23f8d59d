/* message.h - the messages with which nodes exchange their lists of connections.  Pure.
 *
 * A message is a sequence of sections.  doc/internals/protocol.md describes the format. */
#ifndef HF_TICKLE_MESSAGE_H
#define HF_TICKLE_MESSAGE_H

#include "daemon/tickle/connection.h"
#include "lib/wire.h"

enum { TICKLE_MESSAGE_MAX = 16384 /* bytes */ };

/* The numbers are part of the protocol. */
enum tickle_section_type {
    TICKLE_REQUEST = 1,  /* the sender needs the whole list */
    TICKLE_TAKEOVER = 2, /* the sender is the new owner, so all earlier lists are obsolete */
    TICKLE_CLEAR = 3,    /* the sender's own earlier list is obsolete */
    TICKLE_ADD = 4,
    TICKLE_REMOVE = 5,
};

struct tickle_section {
    uint8_t type; /* enum tickle_section_type, or a type of a later version */
    struct gate_address vip;
    struct tickle_set connections; /* sorted; only for ADD and REMOVE */
};

/* The messages that wait to be sent, oldest first.  Zero-initialised is empty. */
struct tickle_outbox {
    struct hf_buf *messages;
    size_t first, end, capacity;
    uint64_t total; /* all bytes that were ever added */
};

/* Adds a section without connections. */
void tickle_outbox_put(struct tickle_outbox *outbox, enum tickle_section_type type,
                       const struct gate_address *vip);
/* Adds as many sections as the connections need.  All connections must have the same VIP. */
void tickle_outbox_put_connections(struct tickle_outbox *outbox, enum tickle_section_type type,
                                   const struct tickle_set *connections);
/* Returns the oldest message, which is borrowed, or NULL. */
const struct hf_buf *tickle_outbox_peek(const struct tickle_outbox *outbox);
void tickle_outbox_pop(struct tickle_outbox *outbox);
/* Leaves the outbox empty. */
void tickle_outbox_free(struct tickle_outbox *outbox);

/* Reads the next section of a message from `node'.  The section must be zero-initialised before the first
 * call, and the caller frees its connections after the last.  Returns false at the end of the message, and
 * for a malformed section, which also marks the reader as failed. */
bool tickle_section_read(struct hf_reader *reader, uint32_t node, struct tickle_section *section);

#endif
