/* heap.c - see heap.h. */
#include "lib/heap.h"

#include <stdlib.h>

#include "lib/alloc.h"

static void heap_place(struct hf_heap *heap, size_t at, struct hf_heap_entry *entry)
{
    heap->entries[at] = entry;
    entry->position = at + 1;
}

/* Puts the entry into the vacant slot `at', or as far above or below it as its key requires. */
static void heap_sift(struct hf_heap *heap, size_t at, struct hf_heap_entry *entry)
{
    struct hf_heap_entry **entries = heap->entries;

    for (; at > 0 && entries[(at - 1) / 2]->key > entry->key; at = (at - 1) / 2)
        heap_place(heap, at, entries[(at - 1) / 2]);
    for (size_t child; (child = 2 * at + 1) < heap->count; at = child) {
        if (child + 1 < heap->count && entries[child + 1]->key < entries[child]->key)
            child++;
        if (entries[child]->key >= entry->key)
            break;
        heap_place(heap, at, entries[child]);
    }
    heap_place(heap, at, entry);
}

void hf_heap_reserve(struct hf_heap *heap, size_t count)
{
    hf_grow(&heap->entries, &heap->capacity, count, sizeof(struct hf_heap_entry *));
}

void hf_heap_set(struct hf_heap *heap, struct hf_heap_entry *entry, int64_t key)
{
    if (entry->position == 0) {
        hf_heap_reserve(heap, heap->count + 1);
        entry->position = ++heap->count;
    }
    entry->key = key;
    heap_sift(heap, entry->position - 1, entry);
}

void hf_heap_remove(struct hf_heap *heap, struct hf_heap_entry *entry)
{
    struct hf_heap_entry *last;

    if (entry->position == 0)
        return;
    last = heap->entries[--heap->count];
    if (last != entry)
        heap_sift(heap, entry->position - 1, last);
    entry->position = 0;
}

void hf_heap_free(struct hf_heap *heap)
{
    free(heap->entries);
    *heap = (struct hf_heap){0};
}
