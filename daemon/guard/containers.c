/* containers.c - see containers.h. */
#include "daemon/guard/containers.h"

#include <assert.h>
#include <string.h>

#include "lib/alloc.h"

static int sorted_compare(const struct sorted *set, size_t place, const void *key)
{
    const void *item = set->items[place];

    return set->key_size == 0 ? strcmp(item, key) : memcmp(item, key, set->key_size);
}

/* Where a key is, or would be. */
static size_t sorted_place(const struct sorted *set, const void *key)
{
    size_t low = 0, high = set->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (sorted_compare(set, middle, key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void sorted_reserve(struct sorted *set, size_t more)
{
    hf_grow(&set->items, &set->capacity, set->count + more, sizeof(*set->items));
}

void *sorted_find(const struct sorted *set, const void *key)
{
    size_t place = sorted_place(set, key);

    return place < set->count && sorted_compare(set, place, key) == 0 ? set->items[place] : NULL;
}

void sorted_insert(struct sorted *set, void *item)
{
    size_t place = sorted_place(set, item);

    assert(set->count < set->capacity);
    memmove(&set->items[place + 1], &set->items[place], (set->count - place) * sizeof(*set->items));
    set->items[place] = item;
    set->count++;
}

void sorted_remove(struct sorted *set, const void *item)
{
    size_t place = sorted_place(set, item);

    assert(place < set->count && set->items[place] == item);
    set->count--;
    memmove(&set->items[place], &set->items[place + 1], (set->count - place) * sizeof(*set->items));
}

void sorted_free(struct sorted *set)
{
    for (size_t i = 0; i < set->count; i++)
        free(set->items[i]);
    free(set->items);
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
