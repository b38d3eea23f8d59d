/* heap.h - replaces malloc() in the random runs, which would spend a fifth of their time in the C library's.
 *
 * The simulation has one thread, and allocates small pieces of a few sizes again and again.  Each size has
 * its own pages and a list of free pieces.  Larger pieces come from the C library.  A build with sanitizers,
 * or with another C library than glibc, keeps its allocator. */
#ifndef TESTS_SIM_HEAP_H
#define TESTS_SIM_HEAP_H

#include <stdint.h>

/* The number of small pieces allocated so far; 0 if malloc() is not replaced. */
uint64_t heap_allocations(void);

#endif
