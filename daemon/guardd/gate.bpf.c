/* gate.bpf.c - the gate in the kernel: compiled for BPF, attached by gate.c to both ways of an interface.
 *
 * The rules are packet.h's; this file lets them read a frame, the VIPs and the clock. bpf_ktime_get_boot_ns()
 * is CLOCK_BOOTTIME, which also runs while the machine sleeps, so a machine that wakes up late is silent. */
#include <linux/bpf.h>

#include <bpf/bpf_helpers.h>

struct packet {
    struct __sk_buff *frame;
};

#include "proto/guard/gate_map.h"

/* Elements are allocated with the map: to shut a gate never needs memory. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, GATE_VIPS_MAX);
    __type(key, struct gate_address);
    __type(value, struct gate_entry);
} vips SEC(".maps");

/* Interfaces whose clsact qdisc the guard made; not for the programs, only kept where the guard's death does
 * not lose it. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, GATE_HOOKS_MAX);
    __type(key, __u32);
    __type(value, __u32);
} hooks SEC(".maps");

/* The interfaces that have these programs only for the VIPs with GATE_EVERYWHERE. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(map_flags, BPF_F_NO_PREALLOC);
    __uint(max_entries, GATE_UPLINKS_MAX);
    __type(key, __u32);
    __type(value, __u32);
} uplinks SEC(".maps");

/* The VIP of each probe port, for gate_socket.bpf.c. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(map_flags, BPF_F_NO_PREALLOC);
    __uint(max_entries, GATE_VIPS_MAX);
    __type(key, __u32);
    __type(value, struct gate_address);
} ports SEC(".maps");

/* The interfaces of gateways, by their index. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, GATE_HOOKS_MAX);
    __type(key, __u32);
    __type(value, struct gate_forwarding);
} forwarding SEC(".maps");

/* The zones of the interfaces that VIPs name, by their index. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, GATE_HOOKS_MAX);
    __type(key, __u32);
    __type(value, __u32);
} zones SEC(".maps");

static inline __attribute__((always_inline)) const struct gate_entry *
entry_in_zone(const struct gate_address *address, __u32 ifindex)
{
    const __u32 *zone = gate_address_needs_zone(address) ? bpf_map_lookup_elem(&zones, &ifindex) : 0;
    struct gate_address key;

    if (zone == 0)
        return 0;
    key = *address;
    __builtin_memcpy(&key.bytes[GATE_ZONE_AT], zone, sizeof(*zone));
    return bpf_map_lookup_elem(&vips, &key);
}

static inline __attribute__((always_inline)) int packet_load(const struct packet *packet, __u32 offset,
                                                             void *to, __u32 length)
{
    return (int)bpf_skb_load_bytes(packet->frame, offset, to, length);
}

static inline __attribute__((always_inline)) const struct gate_entry *
packet_entry(const struct packet *packet, const struct gate_address *address)
{
    const __u32 ifindex = packet->frame->ifindex;
    const struct gate_entry *entry = entry_in_zone(address, ifindex);

    if (entry == 0)
        entry = bpf_map_lookup_elem(&vips, address);
    if (entry == 0 || (entry->flags & GATE_EVERYWHERE))
        return entry;
    return bpf_map_lookup_elem(&uplinks, &ifindex) == 0 ? entry : 0;
}

static inline __attribute__((always_inline)) __u64 packet_now(const struct packet *packet)
{
    return bpf_ktime_get_boot_ns();
}

#include "daemon/guard/packet.h"

enum { PASS = -1 /* TC_ACT_UNSPEC, TCX_NEXT: the next one decides */, DROP = 2 /* TC_ACT_SHOT, TCX_DROP */ };

static inline __attribute__((always_inline)) int forwarding_is_shut(__u32 ifindex)
{
    const struct gate_forwarding *interface = bpf_map_lookup_elem(&forwarding, &ifindex);
    const struct gate_entry *entry = interface == 0 ? 0 : bpf_map_lookup_elem(&vips, &interface->vip);

    return entry != 0 && bpf_ktime_get_boot_ns() >= entry->deadline;
}

/* A packet that leaves is a forwarded one if it came in by some interface. */
static inline __attribute__((always_inline)) int drops_forwarded(const struct __sk_buff *frame)
{
    __u32 from = frame->ingress_ifindex;

    return from != 0 && (forwarding_is_shut(frame->ifindex) || forwarding_is_shut(from));
}

static inline __attribute__((always_inline)) int ethernet(struct __sk_buff *frame, enum gate_direction way)
{
    const struct packet packet = {frame};

    return packet_drops_ethernet(&packet, way) ? DROP : PASS;
}

/* An interface without Ethernet headers: tunnels, PPP. */
static inline __attribute__((always_inline)) int bare(struct __sk_buff *frame, enum gate_direction way)
{
    const struct packet packet = {frame};

    return packet_drops_network(&packet, __builtin_bswap16((__u16)frame->protocol), 0, way) ? DROP : PASS;
}

SEC("tc") int hf_gate_in(struct __sk_buff *frame)
{
    return ethernet(frame, GATE_INGRESS);
}
SEC("tc") int hf_gate_out(struct __sk_buff *frame)
{
    return drops_forwarded(frame) ? DROP : ethernet(frame, GATE_EGRESS);
}
SEC("tc") int hf_bare_in(struct __sk_buff *frame)
{
    return bare(frame, GATE_INGRESS);
}
SEC("tc") int hf_bare_out(struct __sk_buff *frame)
{
    return drops_forwarded(frame) ? DROP : bare(frame, GATE_EGRESS);
}

const char gate_license[] SEC("license") = "GPL";
