/* keeper.h - stores a copy of the configuration on a majority of the lock servers.
 *
 * Pure: timestamped events go in, and updates come out.
 *
 * A copy is open once a majority of the servers have reported what they store.  A part is durable once a
 * majority has it on disk.  A server that connects later receives everything since the last whole part.
 *
 * Each opening has a number.  The high bits are the lock's term, and the low bits order the openings within a
 * term.  Servers therefore also refuse a coordinator that does not yet know that the lock's owner has left
 * its partition.
 *
 * A server that lost its disk is blank, and its reply does not count towards the majority.  It has forgotten
 * which openings it must refuse, so it receives nothing until a majority of other servers has confirmed this
 * opening again. */
#ifndef COPY_KEEPER_H
#define COPY_KEEPER_H

#include <stdint.h>

#include "lib/buf.h"

enum { KEEPER_SERVERS_MAX = 9 };

struct keeper;

enum keeper_link {
    KEEPER_DOWN,
    KEEPER_CONNECTING,
    KEEPER_UP,
    KEEPER_OLD, /* reachable, but version 0.1.0 */
};

enum keeper_action { KEEPER_CONNECT, KEEPER_CLOSE, KEEPER_SEND };

struct keeper_update {
    enum keeper_action action;
    unsigned server;
    const char *why;       /* CLOSE: the reason; NULL: a normal close */
    size_t offset, length; /* SEND: a range in keeper_updates.bytes */
};

struct keeper_updates {
    struct keeper_update *items; /* in this order */
    size_t count, capacity;
    struct hf_buf bytes;
    struct hf_buf news; /* for holdfastd (orders.h) */
};

/* Empties the updates for the next step. */
void keeper_updates_reset(struct keeper_updates *updates);
void keeper_updates_free(struct keeper_updates *updates);

/* seed must be random, and different on each node. */
struct keeper *keeper_new(uint64_t seed);
/* NULL is fine. */
void keeper_free(struct keeper *keeper);

/* Sets the servers for the next opening.  The names are borrowed.  If count is 0, why gives the reason. */
void keeper_servers(struct keeper *keeper, const char *const *names, unsigned count, const char *why);
/* holdfastd's order (orders.h). */
void keeper_order(struct keeper *keeper, int64_t now, const void *order, size_t length,
                  struct keeper_updates *updates);
/* Reports the state of the connection to a server.  why (borrowed) describes its problem. */
void keeper_link(struct keeper *keeper, unsigned server, enum keeper_link link, const char *why);
/* Handles a server's message, without its length prefix. */
void keeper_answer(struct keeper *keeper, unsigned server, const void *message, size_t length,
                   struct keeper_updates *updates);
/* Call this after any of the above, and periodically. */
void keeper_step(struct keeper *keeper, int64_t now, struct keeper_updates *updates);
/* Whether keeper_step() must be called periodically. */
bool keeper_is_open(const struct keeper *keeper);

#endif
