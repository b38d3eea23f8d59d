/* gate_netfilter.bpf.c - the gate at netfilter's hooks (Linux 6.4), for VIPs without layer 2.
 *
 * These hooks belong to the network namespace, so they see the IP packets of an interface from the moment it
 * exists.  The rules are those of packet.h.  The kernel's types are declared here, because the headers of the
 * build machine may be older. */
#include <linux/bpf.h>

#include <bpf/bpf_helpers.h>

#include "daemon/guardd/gate_maps.bpf.h"

struct bpf_nf_ctx {
    const void *state;
    void *skb;
};

/* The layout of struct bpf_dynptr. */
struct packet {
    __u64 opaque[2];
};

enum { HELPER_DYNPTR_READ = 201, DROP = 0, ACCEPT = 1 };

extern int bpf_dynptr_from_skb(struct __sk_buff *skb, __u64 flags, struct packet *packet) __ksym;
static long (*const dynptr_read)(void *to, __u32 length, const struct packet *packet, __u32 offset,
                                 __u64 flags) = (void *)HELPER_DYNPTR_READ;

static inline __attribute__((always_inline)) int packet_load(const struct packet *packet, __u32 offset,
                                                             void *to, __u32 length)
{
    return (int)dynptr_read(to, length, packet, offset, 0);
}

static inline __attribute__((always_inline)) const struct gate_entry *
packet_entry(const struct packet *packet, const struct gate_address *address)
{
    const struct gate_entry *entry = bpf_map_lookup_elem(&vips, address);

    return entry != 0 && (entry->flags & GATE_EVERYWHERE) ? entry : 0;
}

static inline __attribute__((always_inline)) __u64 packet_now(const struct packet *packet)
{
    return bpf_ktime_get_boot_ns();
}

#include "daemon/guard/packet.h"

static inline __attribute__((always_inline)) int verdict(struct bpf_nf_ctx *context, enum gate_direction way)
{
    struct packet packet;
    __u8 first;

    if (bpf_dynptr_from_skb(context->skb, 0, &packet) != 0 || packet_load(&packet, 0, &first, 1) != 0)
        return ACCEPT;
    if (packet_drops_network(&packet, first >> 4 == 4 ? PACKET_TYPE_IPV4 : PACKET_TYPE_IPV6, 0, way))
        return DROP;
    return ACCEPT;
}

SEC("netfilter") int hf_gate_nf_in(struct bpf_nf_ctx *context)
{
    return verdict(context, GATE_INGRESS);
}

SEC("netfilter") int hf_gate_nf_out(struct bpf_nf_ctx *context)
{
    return verdict(context, GATE_EGRESS);
}

const char gate_license[] SEC("license") = "GPL";
