/* heap.h - a priority queue whose entries are embedded in the objects that it orders.
 *
 * The order of equal keys depends only on the sequence of calls, so a simulation can be replayed. */
#ifndef HF_LIB_HEAP_H
#define HF_LIB_HEAP_H

#include <stddef.h>
#include <stdint.h>

/* An entry is in at most one heap.  A zero-initialised entry is in none. */
struct hf_heap_entry {
    int64_t key;
    size_t position; /* counted from 1; 0 outside a heap */
};

/* Zero-initialised is empty. */
struct hf_heap {
    struct hf_heap_entry **entries;
    size_t count, capacity;
};

/* The object with the smallest key, whose entry is the given member.  The heap must not be empty. */
#define HF_HEAP_FIRST(heap, type, member)                                                                    \
    ((type *)(void *)((char *)(heap)->entries[0] - offsetof(type, member)))

/* The smallest key, or INT64_MAX if the heap is empty. */
static inline int64_t hf_heap_first_key(const struct hf_heap *heap)
{
    return heap->count == 0 ? INT64_MAX : heap->entries[0]->key;
}

/* Makes room for count entries in all, so that adding them allocates nothing. */
void hf_heap_reserve(struct hf_heap *heap, size_t count);
/* Adds the entry, or changes its key if it is already in the heap. */
void hf_heap_set(struct hf_heap *heap, struct hf_heap_entry *entry, int64_t key);
/* Does nothing if the entry is in no heap. */
void hf_heap_remove(struct hf_heap *heap, struct hf_heap_entry *entry);
/* Does not touch the entries, which may have been freed already. */
void hf_heap_free(struct hf_heap *heap);

#endif
