/* probe.h - detects other machines that answer for an address.
 *
 * It sends an ARP probe (RFC 5227 2.1.1) or a neighbour solicitation from the unspecified address (RFC 4862
 * 5.4.2), neither of which claims the address.  A shut gate would drop the replies, so they are captured
 * ahead of the gate for one second after each probe. */
#ifndef GUARDD_PROBE_H
#define GUARDD_PROBE_H

#include "daemon/guardd/blocking_calls.h"
#include "daemon/guardd/network.h"
#include "proto/guard/probe_frames.h"

enum { PROBE_IGNORE_OUTGOING = 23 }; /* PACKET_IGNORE_OUTGOING, which the C library's headers may not have */

struct probe;

/* Called when the machine with this MAC address claims an address on an interface. */
typedef void probe_handler(void *context, int ifindex, const struct gate_address *address,
                           const uint8_t mac[6]);

/* loop and errands are borrowed, and outlive it. */
struct probe *probe_new(struct loop *loop, struct blocking_calls *errands, probe_handler *handler,
                        void *context);
/* NULL is fine. */
void probe_free(struct probe *probe);

/* Sends one probe.  Does nothing on a non-Ethernet interface, and ignores errors. */
void probe_ask(struct probe *probe, const struct network_interface *interface,
               const struct gate_address *address);

/* Returns a packet socket that sends probes and receives claims in front of the gate, or -1. */
int probe_open_socket(int ifindex);

#endif
