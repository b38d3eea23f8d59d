/* probe.c - see probe.h. */
#include "daemon/guardd/probe.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip6.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "proto/guard/address.h"

enum {
    LISTEN_MS = 1000,
    READS_AT_ONCE = 64,
};

struct port {
    struct port *next;
    struct probe *probe;
    int ifindex, fd;
};

struct probe {
    struct loop *loop;
    struct blocking_calls *errands;
    probe_handler *handler;
    void *context;
    struct port *ports; /* open until LISTEN_MS after the last probe */
    int timer;
};

/* --- sockets --- */

static void on_port(void *context, uint32_t events)
{
    const struct port *port = context;
    const struct probe *probe = port->probe;
    uint8_t frame[PROBE_ANSWER_MAX];

    for (int i = 0; i < READS_AT_ONCE; i++) {
        struct gate_address address;
        uint8_t mac[6];
        ssize_t length = recv(port->fd, frame, sizeof(frame), MSG_DONTWAIT);

        if (length < 0)
            return;
        if (probe_claim(frame, (size_t)length, &address, mac))
            probe->handler(probe->context, port->ifindex, &address, mac);
    }
}

/* Accepts only ARP and neighbour advertisements, since the interface may be busy. */
static int restrict_port(int fd)
{
    struct sock_filter code[] = {
        /* A frame with a VLAN tag belongs to an interface stacked on this one. */
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_VLAN_TAG_PRESENT)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 0, 8),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 12),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETHERTYPE_ARP, 5, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETHERTYPE_IPV6, 0, 5),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, ETH_HLEN + offsetof(struct ip6_hdr, ip6_nxt)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 3),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, ETH_HLEN + sizeof(struct ip6_hdr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, PROBE_ANSWER_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    const struct sock_fprog program = {.len = HF_ARRAY_LENGTH(code), .filter = code};
    const int on = 1;

    setsockopt(fd, SOL_PACKET, PROBE_IGNORE_OUTGOING, &on, sizeof(on));
    /* Outgoing probes bypass the gate, which is safe because they claim no address. */
    if (setsockopt(fd, SOL_PACKET, PACKET_QDISC_BYPASS, &on, sizeof(on)) != 0)
        return -1;
    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program));
}

int probe_open_socket(int ifindex)
{
    const struct sockaddr_ll at = {
        .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL), .sll_ifindex = ifindex};
    int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

    if (fd >= 0 && restrict_port(fd) == 0 && bind(fd, (const struct sockaddr *)&at, sizeof(at)) == 0)
        return fd;
    if (fd >= 0)
        close(fd);
    return -1;
}

static void close_ports(struct probe *probe)
{
    while (probe->ports != NULL) {
        struct port *port = probe->ports;

        probe->ports = port->next;
        loop_unwatch(probe->loop, port->fd);
        blocking_calls_close(probe->errands, port->fd); /* that takes an RCU grace period */
        free(port);
    }
}

static void on_timer(void *context, uint32_t events)
{
    struct probe *probe = context;
    uint64_t count;

    if (read(probe->timer, &count, sizeof(count)) == sizeof(count))
        close_ports(probe);
}

struct probe *probe_new(struct loop *loop, struct blocking_calls *errands, probe_handler *handler,
                        void *context)
{
    struct probe *probe = hf_calloc(1, sizeof(*probe));

    *probe = (struct probe){.loop = loop, .errands = errands, .handler = handler, .context = context};
    probe->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
    if (probe->timer >= 0)
        loop_watch(loop, probe->timer, EPOLLIN, on_timer, probe);
    return probe;
}

void probe_free(struct probe *probe)
{
    if (probe == NULL)
        return;
    close_ports(probe);
    if (probe->timer >= 0) {
        loop_unwatch(probe->loop, probe->timer);
        close(probe->timer);
    }
    free(probe);
}

static const struct port *find_port(struct probe *probe, int ifindex)
{
    struct port *port = probe->ports;
    int fd;

    while (port != NULL && port->ifindex != ifindex)
        port = port->next;
    if (port != NULL)
        return port;
    fd = probe_open_socket(ifindex);
    if (fd < 0)
        return NULL;
    port = hf_calloc(1, sizeof(*port));
    *port = (struct port){.next = probe->ports, .probe = probe, .ifindex = ifindex, .fd = fd};
    probe->ports = port;
    loop_watch(probe->loop, fd, EPOLLIN, on_port, port);
    return port;
}

void probe_ask(struct probe *probe, const struct network_interface *interface,
               const struct gate_address *address)
{
    const struct itimerspec later = {.it_value = {.tv_sec = LISTEN_MS / 1000}};
    const struct port *port;
    uint8_t frame[PROBE_ANSWER_MAX];
    size_t length;

    if (interface->link_type != ARPHRD_ETHER || !interface->up || probe->timer < 0 ||
        timerfd_settime(probe->timer, 0, &later, NULL) != 0)
        return;
    port = find_port(probe, interface->ifindex);
    if (port == NULL)
        return;
    length = probe_question(address, interface->mac, frame);
    send(port->fd, frame, length, MSG_DONTWAIT); /* a lost probe is repeated later */
}
