/* packet.h - builds the IP packet that tickles a client.  Pure.
 *
 * The packet is an ACK or a SYN-ACK from the VIP with a sequence number outside the client's window.  The
 * client must answer it with an ACK that has the right numbers (RFC 9293, 3.10.7.4).  The new owner's kernel
 * does not know the connection, and builds a valid reset from those numbers (3.10.7.1).  A connection that
 * still works ignores the exchange. */
#ifndef HF_TICKLE_PACKET_H
#define HF_TICKLE_PACKET_H

#include "daemon/tickle/connection.h"
#include "lib/buf.h"

/* Appends the packet, beginning with its IPv4 or IPv6 header.  The kernel fills in the checksum of an IPv4
 * header. */
void tickle_packet_build(const struct tickle_connection *connection, unsigned round, struct hf_buf *packet);

#endif
