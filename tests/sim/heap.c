/* heap.c - see heap.h. */
#include "tests/sim/heap.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#ifdef __has_feature
#if __has_feature(address_sanitizer)
#define HEAP_IS_SANITIZED
#endif
#endif

static uint64_t allocations;

uint64_t heap_allocations(void)
{
    return allocations;
}

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(HEAP_IS_SANITIZED)

enum { STEP = 16, PIECE_MOST = 2048, PAGE = 16 * 1024, PAGES = 4096, HUGE_PAGE = 2 * 1024 * 1024 };

#define FREE_MARK ((uintptr_t)UINT64_C(0x9d2c5680f4eef4ee))

void *__libc_malloc(size_t size);
void *__libc_calloc(size_t count, size_t size);
void *__libc_realloc(void *memory, size_t size);
void __libc_free(void *memory);

struct piece {
    struct piece *next;
    uintptr_t mark; /* FREE_MARK while it is free, to detect a double free or a write after free */
};

static _Alignas(HUGE_PAGE) char pages[PAGES][PAGE];
static uint8_t steps_of_page[PAGES];
static size_t pages_used;
static struct piece *free_pieces[PIECE_MOST / STEP + 1];

/* Returns the size of a piece in steps, or 0 for memory of the C library. */
static size_t heap_steps_of(const void *memory)
{
    uintptr_t page = ((uintptr_t)memory - (uintptr_t)pages) / PAGE;

    return page < PAGES ? steps_of_page[page] : 0;
}

static void heap_put(struct piece *piece, size_t steps)
{
    *piece = (struct piece){free_pieces[steps], FREE_MARK};
    free_pieces[steps] = piece;
}

__attribute__((noinline)) static void *heap_take_page(size_t steps)
{
    char *page;

    if (pages_used == PAGES)
        return __libc_malloc(steps * STEP);
    if (pages_used == 0) /* fewer TLB misses, which are costly in a virtual machine */
        madvise(pages, sizeof(pages), MADV_HUGEPAGE);
    page = pages[pages_used];
    steps_of_page[pages_used++] = (uint8_t)steps;
    for (size_t i = PAGE / (steps * STEP) - 1; i > 0; i--)
        heap_put((struct piece *)(void *)(page + i * steps * STEP), steps);
    return page;
}

static void *heap_take(size_t size)
{
    size_t steps = (size + STEP - 1) / STEP + (size == 0);
    struct piece *piece = free_pieces[steps];

    allocations++;
    if (piece == NULL)
        return heap_take_page(steps);
    if (piece->mark != FREE_MARK)
        abort();
    piece->mark = 0;
    free_pieces[steps] = piece->next;
    __builtin_prefetch(piece->next, 1);
    return piece;
}

void *malloc(size_t size)
{
    return size > PIECE_MOST ? __libc_malloc(size) : heap_take(size);
}

void free(void *memory)
{
    size_t steps = heap_steps_of(memory);

    if (steps == 0) {
        if (memory != NULL)
            __libc_free(memory);
    } else if (((struct piece *)memory)->mark == FREE_MARK) {
        abort();
    } else {
        heap_put(memory, steps);
    }
}

void *calloc(size_t count, size_t size)
{
    size_t bytes;
    void *memory;

    if (__builtin_mul_overflow(count, size, &bytes) || bytes > PIECE_MOST)
        return __libc_calloc(count, size);
    memory = heap_take(bytes);
    return memory == NULL ? NULL : memset(memory, 0, bytes);
}

void *realloc(void *memory, size_t size)
{
    size_t room = heap_steps_of(memory) * STEP;
    void *larger;

    if (memory == NULL)
        return malloc(size);
    if (room == 0)
        return __libc_realloc(memory, size);
    if (size <= room)
        return memory;
    larger = malloc(size);
    if (larger != NULL) {
        memcpy(larger, memory, room);
        free(memory);
    }
    return larger;
}

#endif
