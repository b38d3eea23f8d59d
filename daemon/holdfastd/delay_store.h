/* delay_store.h - adds the delays that the guard reports to the record on disk (proto/delays.h).
 *
 * A separate thread reads and writes the file, so a slow disk delays neither the guard nor holdfastd. */
#ifndef HF_HOLDFASTD_DELAY_STORE_H
#define HF_HOLDFASTD_DELAY_STORE_H

#include <qb/qbloop.h>

#include "proto/guard/lease_frames.h"

struct delay_store;

struct delay_store *delay_store_new(qb_loop_t *loop, const char *directory);
/* Waits for pending writes. Accepts NULL. */
void delay_store_free(struct delay_store *store);

void delay_store_add(struct delay_store *store, const struct guard_delays *delays);

#endif
