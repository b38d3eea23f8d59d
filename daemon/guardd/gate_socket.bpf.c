/* gate_socket.bpf.c - the part of the gate that runs when the kernel looks for a packet's socket.
 *
 * The hook belongs to the network namespace, so it needs no interface.  It sees new TCP connections and
 * datagrams for unconnected UDP sockets.  The kernel answers a refused packet as it does for a closed port.
 */
#include <linux/bpf.h>

#include <bpf/bpf_helpers.h>

#include "daemon/guardd/gate_maps.bpf.h"

enum { FAMILY_IPV4 = 2, PROTOCOL_TCP = 6 };

static inline __attribute__((always_inline)) int is_shut(const struct gate_address *address, __u32 flags)
{
    const struct gate_entry *entry = bpf_map_lookup_elem(&vips, address);

    return entry != 0 && (entry->flags & flags) == flags && bpf_ktime_get_boot_ns() >= entry->deadline;
}

SEC("sk_lookup") int hf_gate_socket(struct bpf_sk_lookup *lookup)
{
    const __u32 port = lookup->local_port;
    const struct gate_address *vip =
        lookup->protocol == PROTOCOL_TCP ? bpf_map_lookup_elem(&ports, &port) : 0;
    union {
        struct gate_address address;
        __u32 words[4];
    } local = {.address = {{[10] = 0xff, [11] = 0xff}}};

    if (vip != 0 && is_shut(vip, 0))
        return SK_DROP;
    if (lookup->family == FAMILY_IPV4) {
        local.words[3] = *(volatile __u32 *)&lookup->local_ip4;
    } else {
        /* The verifier wants each word read at a constant offset. */
        local.words[0] = *(volatile __u32 *)&lookup->local_ip6[0];
        local.words[1] = *(volatile __u32 *)&lookup->local_ip6[1];
        local.words[2] = *(volatile __u32 *)&lookup->local_ip6[2];
        local.words[3] = lookup->local_ip6[3];
    }
    return is_shut(&local.address, GATE_EVERYWHERE) ? SK_DROP : SK_PASS;
}

const char gate_license[] SEC("license") = "GPL";
