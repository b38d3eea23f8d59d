/* probe.h - asks the neighbours whether somebody answers for an address: an ARP probe (RFC 5227 2.1.1), or a
 * neighbour solicitation from nobody (RFC 4862 5.4.2), which claim nothing.
 *
 * The gate is not asked: it keeps out what speaks to a VIP and for it, and this node is silent all the same.
 * So answers are read in front of it, for a second after each question. */
#ifndef GUARDD_PROBE_H
#define GUARDD_PROBE_H

#include "daemon/guardd/errands.h"
#include "daemon/guardd/network.h"

enum { PROBE_ANSWER_MAX = 128 /* bytes of a frame that matter */ };

struct probe;

/* Somebody with this MAC address has spoken for an address on an interface. */
typedef void probe_handler(void *context, int ifindex, const struct gate_address *address,
                           const uint8_t mac[6]);

/* loop and errands are borrowed, and outlive it. */
struct probe *probe_new(struct loop *loop, struct errands *errands, probe_handler *handler, void *context);
/* NULL is fine. */
void probe_free(struct probe *probe);

/* Asks once.  Nothing on an interface that is no Ethernet, or where that cannot be. */
void probe_ask(struct probe *probe, const struct network_interface *interface,
               const struct gate_address *address);

/* The question as an Ethernet frame of at most PROBE_ANSWER_MAX bytes; returns its length. */
size_t probe_question(const struct gate_address *address, const uint8_t mac[6], uint8_t *frame);
/* Whether a frame speaks for an address, and who does. */
bool probe_claim(const uint8_t *frame, size_t length, struct gate_address *address, uint8_t mac[6]);

#endif
