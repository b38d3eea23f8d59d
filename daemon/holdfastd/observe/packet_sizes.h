/* packet_sizes.h - finds out whether the path to another machine silently drops large packets.
 *
 * Corosync's token and VRRP still pass on such a path, but a large change of the CIB does not. */
#ifndef HF_HOLDFASTD_OBSERVE_PACKET_SIZES_H
#define HF_HOLDFASTD_OBSERVE_PACKET_SIZES_H

/* Returns the path's nominal MTU if the machine answers small pings but none of that size, and 0 otherwise.
 * A host name yields 0.  This blocks for up to half a second. */
int packet_sizes_find_lost(const char *address);

#endif
