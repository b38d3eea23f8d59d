/* queue.h - decides when each connection is tickled.  Pure.
 *
 * A connection is tickled in three rounds, because the ACK or its answer may be lost.  One rate limit covers
 * all VIPs and rounds, and an earlier round always goes first.  Times are in milliseconds. */
#ifndef HF_TICKLE_QUEUE_H
#define HF_TICKLE_QUEUE_H

#include "daemon/tickle/connection.h"

enum {
    TICKLE_ROUNDS = 3,
    TICKLE_PER_MS = 25,
    TICKLE_BURST = 250, /* the most packets that are sent without a pause */
    TICKLE_QUEUE_MAX = 2 * TICKLE_CONNECTIONS_MAX,
};

struct tickle_queue_entry {
    struct tickle_connection connection;
    int64_t due;
};

/* Zero-initialised is empty. */
struct tickle_queue {
    struct tickle_round {
        struct tickle_queue_entry *entries;
        size_t first, end, capacity;
    } rounds[TICKLE_ROUNDS];
    size_t count;
    int64_t credit, credit_at; /* how many packets may be sent, and when that was computed */
};

/* Returns false if the queue became full before all connections were added. */
bool tickle_queue_add(struct tickle_queue *queue, const struct tickle_set *connections, int64_t now);
/* Removes all connections to a VIP. */
void tickle_queue_cancel(struct tickle_queue *queue, const struct gate_address *vip);
/* Returns whether a packet is to be sent now.  *round counts from 0. */
bool tickle_queue_next(struct tickle_queue *queue, int64_t now, struct tickle_connection *connection,
                       unsigned *round);
/* When tickle_queue_next() must be called again; INT64_MAX if the queue is empty. */
int64_t tickle_queue_deadline(const struct tickle_queue *queue);
void tickle_queue_free(struct tickle_queue *queue);

#endif
