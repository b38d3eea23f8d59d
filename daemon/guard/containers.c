/* containers.c - see containers.h. */
#include "daemon/guard/containers.h"

#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "lib/alloc.h"
#include "lib/fnv.h"

static int sorted_compare(const struct sorted *set, const void *item, const void *key)
{
    return set->key_size == 0 ? strcmp(item, key) : memcmp(item, key, set->key_size);
}

/* Where a key is, or would be. */
static size_t sorted_place(const struct sorted *set, const void *key)
{
    size_t low = 0, high = set->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (sorted_compare(set, set->items[middle], key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static size_t sorted_hash(const struct sorted *set, const void *key)
{
    uint32_t hash = set->key_size == 0 ? hf_fnv32_text(HF_FNV32_START, key)
                                       : hf_fnv32(HF_FNV32_START, key, set->key_size);

    return hash ^ hash >> 16;
}

/* The slot that holds this key, or the free slot where it belongs. */
static size_t sorted_slot(const struct sorted *set, const void *key)
{
    size_t mask = set->slot_count - 1, slot = sorted_hash(set, key) & mask;

    while (set->slots[slot] != NULL && sorted_compare(set, set->slots[slot], key) != 0)
        slot = (slot + 1) & mask;
    return slot;
}

/* Reinserts the following items, because a lookup would stop at the gap. */
static void sorted_free_slot(struct sorted *set, size_t slot)
{
    size_t mask = set->slot_count - 1;

    set->slots[slot] = NULL;
    for (slot = (slot + 1) & mask; set->slots[slot] != NULL; slot = (slot + 1) & mask) {
        void *item = set->slots[slot];

        set->slots[slot] = NULL;
        set->slots[sorted_slot(set, item)] = item;
    }
}

void sorted_reserve(struct sorted *set, size_t more)
{
    hf_grow(&set->items, &set->capacity, set->count + more, sizeof(*set->items));
    if (set->slot_count >= 2 * set->capacity)
        return;
    while (set->slot_count < 2 * set->capacity)
        set->slot_count = set->slot_count == 0 ? 2 : 2 * set->slot_count;
    free(set->slots);
    set->slots = hf_calloc(set->slot_count, sizeof(*set->slots));
    for (size_t i = 0; i < set->count; i++)
        set->slots[sorted_slot(set, set->items[i])] = set->items[i];
}

void *sorted_find(const struct sorted *set, const void *key)
{
    return set->count == 0 ? NULL : set->slots[sorted_slot(set, key)];
}

void sorted_insert(struct sorted *set, void *item)
{
    size_t place = sorted_place(set, item);

    assert(set->count < set->capacity);
    memmove(&set->items[place + 1], &set->items[place], (set->count - place) * sizeof(*set->items));
    set->items[place] = item;
    set->count++;
    set->slots[sorted_slot(set, item)] = item;
}

void sorted_remove(struct sorted *set, const void *item)
{
    size_t place = sorted_place(set, item);

    assert(place < set->count && set->items[place] == item);
    sorted_free_slot(set, sorted_slot(set, item));
    set->count--;
    memmove(&set->items[place], &set->items[place + 1], (set->count - place) * sizeof(*set->items));
}

void sorted_free(struct sorted *set)
{
    for (size_t i = 0; i < set->count; i++)
        free(set->items[i]);
    free(set->items);
    free(set->slots);
}

struct spare {
    struct spare *next;
};

void spares_reserve(struct spares *spares, size_t count)
{
    while (spares->count < count)
        spares_give(spares, hf_realloc(NULL, 1, spares->item_size));
}

void *spares_take(struct spares *spares)
{
    struct spare *item = spares->first;

    assert(item != NULL);
    spares->first = item->next;
    spares->count--;
    return memset(item, 0, spares->item_size);
}

void spares_give(struct spares *spares, void *item)
{
    struct spare *spare = item;

    spare->next = spares->first;
    spares->first = spare;
    spares->count++;
}

void spares_free(struct spares *spares)
{
    for (struct spare *item = spares->first, *next; item != NULL; item = next) {
        next = item->next;
        free(item);
    }
}
