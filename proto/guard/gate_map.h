/* gate_map.h - the gate's map as the kernel's half (gate.bpf.c) and the guard's (gate.c) both see it. */
#ifndef GUARD_GATE_MAP_H
#define GUARD_GATE_MAP_H

#include <linux/types.h>

#define GATE_PINS "/sys/fs/bpf/holdfast"

enum { GATE_VIPS_MAX = 1024, GATE_HOOKS_MAX = 1024, GATE_UPLINKS_MAX = 16384 };

/* An IPv6 address, or an IPv4 address as ::ffff:a.b.c.d. */
struct gate_address {
    __u8 bytes[16];
};

/* A link-local address is unique only on its link.  Its key therefore holds a number for the link, the zone,
 * in bytes that are zero in the address.  The key of any other address is the address. */
enum { GATE_ZONE_AT = 4 };

static inline __attribute__((always_inline)) int gate_address_needs_zone(const struct gate_address *address)
{
    const __u8 *at = address->bytes;

    return at[0] == 0xfe && at[1] == 0x80 && (at[2] | at[3] | at[4] | at[5] | at[6] | at[7]) == 0;
}

/* What the gate knows of a VIP. */
struct gate_entry {
    __u64 deadline; /* CLOCK_BOOTTIME, ns: shut from then on; 0 is always shut */
    __u32 flags;    /* enum gate_flag */
    __u32 unused;
};

/* An interface that forwards packets only while the gate of a VIP is open. */
struct gate_forwarding {
    struct gate_address vip;
    __u32 was_off; /* only for the guard: it has enabled IPv4 forwarding on the interface */
};

enum gate_flag {
    /* While the gate is shut this node may still speak with the VIP where it lives now: only what speaks as
     * the VIP is kept in, and only what is addressed to it is kept out.  Without it, both are both. */
    GATE_CLIENTS = 1,
    /* The VIP has no layer 2, so it is also gated on the interfaces that no VIP names. */
    GATE_EVERYWHERE = 2,
};

#endif
