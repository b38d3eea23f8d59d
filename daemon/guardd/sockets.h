/* sockets.h - VRRP packets in and out: a raw socket for each interface and address family, on the guard's
 * loop.
 *
 * The sockets are members of the VRRP groups and also take what is sent to an address of the interface; a
 * packet carries the TTL or hop limit that it arrived with. */
#ifndef GUARDD_SOCKETS_H
#define GUARDD_SOCKETS_H

#include "daemon/guardd/blocking_calls.h"
#include "daemon/vrrp/packet.h"
#include "lib/error.h"

struct sockets;

/* interface: the one that it came in by; received borrows its bytes. */
typedef void sockets_handler(void *context, const char *interface, const struct vrrp_received *received, int64_t age);

/* Without a socket yet.  handler is called for each packet that comes in; loop is borrowed, and outlives it.
 */
struct sockets *sockets_new(struct loop *loop, struct blocking_calls *errands, sockets_handler *handler, void *context);
/* Closes them all. NULL is fine. */
void sockets_free(struct sockets *sockets);

/* Which sockets are needed: begin, name each, end; those that were not named are closed.  A socket that is
 * open on the interface of this index stays as it is. */
void sockets_begin(struct sockets *sockets);
/* HF_FAILED if it could not be opened: the others are not affected. */
struct hf_error *sockets_need(struct sockets *sockets, const char *interface, int ifindex,
                              enum vrrp_family family) HF_MUST_CHECK;
void sockets_end(struct sockets *sockets);

/* Sends an advert with TTL or hop limit 255. HF_FAILED if there is no such socket, or the kernel refuses. */
struct hf_error *sockets_send(struct sockets *sockets, const char *interface,
                              const struct vrrp_address *source, const struct vrrp_address *destination,
                              const void *bytes, size_t length) HF_MUST_CHECK;

/* While packets are deferred, they do not wake the loop, and are read when it wakes up for another reason.  The
 * handler's `age' tells how long a packet has waited, in ns. */
void sockets_defer(struct sockets *sockets, bool deferred);

#endif
