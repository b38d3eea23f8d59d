/* stale.h - removes what the kernel still knows of a connection from this node's time as the owner.
 *
 * A client may reconnect to the next owner from the same port, as NFS clients do.  After a failback, the old
 * socket would then take the client's answer to a tickle, and the kernel would send no reset. */
#ifndef HF_TICKLE_STALE_H
#define HF_TICKLE_STALE_H

#include "daemon/tickle/connection.h"

/* Aborts the socket and deletes the firewall's entry, as far as they exist and the kernel supports it.  Needs
 * CAP_NET_ADMIN. */
void stale_remove(const struct tickle_connection *connection, const struct tickle_interface *interface);

#endif
