/* carriers.h - notices without delay that an interface of a VIP has stopped working.
 *
 * The kernel's linkwatch reports most changes of a carrier at most once a second.  A change that follows any
 * other link event, such as that of a bridge after its last port has failed, is therefore up to a second
 * late.  For that second, this module polls the carriers in the thread for blocking calls. */
#ifndef GUARDD_CARRIERS_H
#define GUARDD_CARRIERS_H

#include "daemon/guard/guard.h"
#include "daemon/guardd/blocking_calls.h"
#include "daemon/guardd/network.h"

struct carriers;

/* Called when a poll has changed what network_find() reports. */
typedef void carriers_handler(void *context);

/* network and errands must outlive the result. */
struct carriers *carriers_new(struct network *network, struct blocking_calls *errands,
                              carriers_handler *handler, void *context);
/* Call blocking_calls_free() first.  NULL is fine. */
void carriers_free(struct carriers *carriers);

/* Records the interfaces and their states, as the guard has just been told them. */
void carriers_watch(struct carriers *carriers, const struct guard_network *seen);
/* Whether an interface that worked at the last carriers_watch() is now gone, down or without a carrier. */
bool carriers_any_failed(const struct carriers *carriers);
/* Polls the carriers for as long as linkwatch may hold back an event.  Times are CLOCK_BOOTTIME, in ns. */
void carriers_poll(struct carriers *carriers, int64_t now);

int64_t carriers_deadline(const struct carriers *carriers);
void carriers_tick(struct carriers *carriers, int64_t now);

#endif
