/* watch.h - cheap signatures of the things from which holdfast-facts derives its facts.
 *
 * holdfast-facts prints a `watch' fact with the signature of each thing that it read. holdfastd computes the
 * signatures periodically, and runs the program again when one differs. */
#ifndef HF_PROTO_FACTS_WATCH_H
#define HF_PROTO_FACTS_WATCH_H

#include <stdint.h>

/* A target is an absolute path, the name of a network interface, or this word for the nftables rules. */
#define WATCH_FIREWALL ":firewall"

/* Returns a positive number. *netlink caches a socket: it starts as -1, and the caller closes it. */
int64_t watch_signature(const char *target, int *netlink);

#endif
