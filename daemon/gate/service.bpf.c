/* service.bpf.c - the service gate: drops the packets of a cgroup when the lease of its resource has ended.
 *
 * The programs compare the clock with a deadline, so they need no help from user space to close the gate. */
#include <linux/bpf.h>

#include <bpf/bpf_helpers.h>

#include "daemon/gate/binding.h"

enum { DROP, PASS };
enum { LOOPBACK = 1, PROTOCOL_TCP = 6 };

/* The guard's map, which all gates share. */
struct {
    __uint(type, BPF_MAP_TYPE_HASH);
    __uint(max_entries, SERVICE_MAP_ENTRIES);
    __uint(key_size, sizeof(struct service_lock));
    __uint(value_size, sizeof(struct service_lease));
} leases SEC(".maps");

struct {
    __uint(type, BPF_MAP_TYPE_ARRAY);
    __uint(max_entries, 1);
    __type(key, __u32);
    __type(value, struct binding);
} binding SEC(".maps");

/* The TCP connections that tried to send through a closed gate.  TCP retransmits, even after the process has
 * exited, so a reply that was written without a lease would otherwise leave when the gate opens again. */
struct {
    __uint(type, BPF_MAP_TYPE_SK_STORAGE);
    __uint(map_flags, BPF_F_NO_PREALLOC);
    __type(key, int);
    __type(value, __u32);
} silenced SEC(".maps");

static __always_inline int is_open(void)
{
    __u32 first = 0;
    const struct binding *own = bpf_map_lookup_elem(&binding, &first);
    const struct service_lease *lease;

    if (own == NULL)
        return 0;
    if (own->token == 0)
        return 1;
    lease = bpf_map_lookup_elem(&leases, &own->lock);
    return lease != NULL && service_lease_admits(lease, own->token, bpf_ktime_get_boot_ns());
}

/* Returns the packet's socket if it is a TCP connection. */
static __always_inline struct bpf_sock *connection_of(const struct __sk_buff *packet)
{
    struct bpf_sock *socket = packet->sk;

    if (socket != NULL)
        socket = bpf_sk_fullsock(socket);
    if (socket == NULL || socket->protocol != PROTOCOL_TCP || socket->state == BPF_TCP_LISTEN)
        return NULL;
    return socket;
}

/* The loopback interface stays open, so that the agent can monitor, demote and stop the instance. */
SEC("cgroup_skb/ingress")
int hf_service_in(const struct __sk_buff *packet)
{
    return packet->ifindex == LOOPBACK || is_open() ? PASS : DROP;
}

SEC("cgroup_skb/egress")
int hf_service_out(const struct __sk_buff *packet)
{
    struct bpf_sock *connection;

    if (packet->ifindex == LOOPBACK)
        return PASS;
    connection = connection_of(packet);
    if (is_open())
        return connection != NULL && bpf_sk_storage_get(&silenced, connection, NULL, 0) != NULL ? DROP : PASS;
    if (connection != NULL)
        bpf_sk_storage_get(&silenced, connection, NULL, BPF_SK_STORAGE_GET_F_CREATE);
    return DROP;
}

char LICENSE[] SEC("license") = "GPL";
