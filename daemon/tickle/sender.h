/* sender.h - sends the packets that tickle clients, through raw sockets.
 *
 * The packets are routed like any other packet from the VIP, and they pass the gate.  A node whose lease has
 * ended therefore sends none. */
#ifndef HF_TICKLE_SENDER_H
#define HF_TICKLE_SENDER_H

#include "daemon/tickle/connection.h"
#include "lib/buf.h"
#include "lib/error.h"

struct sender {
    int ipv4, ipv6; /* -1 if the kernel does not have the family */
    struct hf_buf packet;
};

/* Needs CAP_NET_RAW and CAP_NET_ADMIN. */
struct hf_error *sender_open(struct sender *sender) HF_MUST_CHECK;
/* Returns 0 or an errno value, and never blocks. */
int sender_send(struct sender *sender, const struct tickle_connection *connection, unsigned round,
                const struct tickle_interface *interface);
/* Looks up the indexes for a VIP on this interface. */
struct tickle_interface sender_find_interface(const char *name);
/* Whether the kernel accepts packets to the VIP.  For IPv6, that begins some time after the address was
 * added. An earlier packet would lose the answer to its neighbour solicitation, which is repeated only after
 * a second. */
bool sender_is_ready(const struct gate_address *vip, const struct tickle_interface *interface);
void sender_close(struct sender *sender);

#endif
