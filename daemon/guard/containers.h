/* containers.h - a sorted set and a pool that allocate only when they are asked to reserve. */
#ifndef GUARD_CONTAINERS_H
#define GUARD_CONTAINERS_H

#include <stddef.h>

/* A set of pointers to items that begin with their key, sorted by key.  A hash table indexes the same items,
 * because every lease renewal looks up all of its addresses. */
struct sorted {
    size_t key_size; /* 0: the key is a string */
    void **items;
    size_t count, capacity;
    void **slots;      /* linear probing; at least half of the slots are free */
    size_t slot_count; /* a power of 2 */
};

void sorted_reserve(struct sorted *set, size_t more);
/* NULL if there is none. */
void *sorted_find(const struct sorted *set, const void *key);
void sorted_insert(struct sorted *set, void *item);
void sorted_remove(struct sorted *set, const void *item);
/* Frees the items, too. */
void sorted_free(struct sorted *set);

/* Spare items of one size. */
struct spares {
    size_t item_size;
    struct spare *first;
    size_t count;
};

/* Ensures that count items can be taken. */
void spares_reserve(struct spares *spares, size_t count);
/* Returns a zeroed item.  Release it with spares_give() or free(). */
void *spares_take(struct spares *spares) __attribute__((returns_nonnull));
void spares_give(struct spares *spares, void *item);
void spares_free(struct spares *spares);

#endif
