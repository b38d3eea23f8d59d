/* riders.h - finds the VIPs that follow no proxy themselves, but move with a VIP that does.
 *
 * Such a rider is in the other VIP's sync group, or must be promoted with it.  Its clients reach the same
 * proxy, so its frontends count when that VIP's node is chosen. */
#ifndef HF_CIB_RIDERS_H
#define HF_CIB_RIDERS_H

#include <stdbool.h>

#include <libxml/tree.h>

struct riders;

/* cib is any element of the CIB.  The result borrows from that tree. */
struct riders *riders_new(const xmlNode *cib);
void riders_freep(struct riders **riders);

/* Whether a client of one of the VIP's riders may arrive at a list of HOST:PORT.  vip is a primitive. */
bool riders_may_arrive(const struct riders *riders, const xmlNode *vip, const char *listeners);

#endif
