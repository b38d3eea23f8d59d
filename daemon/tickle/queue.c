/* queue.c - see queue.h. */
#include "daemon/tickle/queue.h"

#include <string.h>

#include "lib/alloc.h"

/* The time since the previous round.  Linux answers only one unexpected segment of a connection in 500 ms,
 * and an early repetition would compete with the clients that are reconnecting. */
static const int64_t round_delay_ms[TICKLE_ROUNDS] = {0, 1000, 3000};

static void round_push(struct tickle_round *round, const struct tickle_connection *connection, int64_t due)
{
    if (round->end == round->capacity && round->first > round->end / 2) {
        round->end -= round->first;
        memmove(round->entries, round->entries + round->first, round->end * sizeof(*round->entries));
        round->first = 0;
    }
    hf_grow(&round->entries, &round->capacity, round->end + 1, sizeof(*round->entries));
    round->entries[round->end++] = (struct tickle_queue_entry){*connection, due};
}

static void round_free(struct tickle_round *round)
{
    free(round->entries);
    *round = (struct tickle_round){0};
}

static int64_t round_due(const struct tickle_round *round)
{
    return round->first < round->end ? round->entries[round->first].due : INT64_MAX;
}

bool tickle_queue_add(struct tickle_queue *queue, const struct tickle_set *connections, int64_t now)
{
    for (size_t i = 0; i < connections->count; i++) {
        if (queue->count == TICKLE_QUEUE_MAX)
            return false;
        round_push(&queue->rounds[0], &connections->items[i], now);
        queue->count++;
    }
    return true;
}

void tickle_queue_cancel(struct tickle_queue *queue, const struct gate_address *vip)
{
    for (struct tickle_round *round = queue->rounds; round < queue->rounds + TICKLE_ROUNDS; round++) {
        size_t kept = round->first;

        for (size_t i = round->first; i < round->end; i++)
            if (!guard_address_equal(&round->entries[i].connection.vip, vip))
                round->entries[kept++] = round->entries[i];
        queue->count -= round->end - kept;
        round->end = kept;
        if (round->first == round->end)
            round_free(round);
    }
}

bool tickle_queue_next(struct tickle_queue *queue, int64_t now, struct tickle_connection *connection,
                       unsigned *round)
{
    queue->credit += (now - queue->credit_at) * TICKLE_PER_MS;
    queue->credit_at = now;
    if (queue->credit > TICKLE_BURST)
        queue->credit = TICKLE_BURST;
    for (unsigned i = 0; i < TICKLE_ROUNDS && queue->credit > 0; i++) {
        struct tickle_round *current = &queue->rounds[i];

        if (round_due(current) > now)
            continue;
        *connection = current->entries[current->first++].connection;
        *round = i;
        queue->credit--;
        if (current->first == current->end)
            round_free(current);
        if (i + 1 < TICKLE_ROUNDS)
            round_push(&queue->rounds[i + 1], connection, now + round_delay_ms[i + 1]);
        else
            queue->count--;
        return true;
    }
    return false;
}

int64_t tickle_queue_deadline(const struct tickle_queue *queue)
{
    int64_t first = INT64_MAX;

    for (size_t i = 0; i < TICKLE_ROUNDS; i++)
        if (round_due(&queue->rounds[i]) < first)
            first = round_due(&queue->rounds[i]);
    return queue->credit == 0 && first <= queue->credit_at ? queue->credit_at + 1 : first;
}

void tickle_queue_free(struct tickle_queue *queue)
{
    for (size_t i = 0; i < TICKLE_ROUNDS; i++)
        round_free(&queue->rounds[i]);
    queue->count = 0;
}
