/* arpsweep.c - lab-arpsweep FIRST COUNT SECONDS: repeatedly sends ARP requests on eth0 for COUNT addresses,
 * starting at FIRST, until every address has moved to another machine.
 *
 * Prints "began at S" once all have answered, and finally "moved N last-ms N gap-ms N twice N".  last-ms is
 * when the last address moved, gap-ms is the longest outage, and twice counts answers from a former owner
 * after the new one had answered. */
#include <arpa/inet.h>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/lab/tool.h"

#define MS INT64_C(1000000)

enum { TARGETS_MAX = 1024, ROUND_US = 100000, BURST = 20, LAST_ROUNDS = 5 };

struct target {
    uint8_t owner[ETH_ALEN], former[ETH_ALEN];
    int64_t heard_at;
    bool moved;
};

struct sweep {
    int fd;
    struct sockaddr_ll own;
    uint32_t first, count;
    unsigned answered, moved, twice;
    int64_t moved_at, gap;
    struct target targets[TARGETS_MAX];
};

static void sweep_open(struct sweep *sweep)
{
    const int room = 16 << 20;
    socklen_t size = sizeof(sweep->own);

    sweep->own = (struct sockaddr_ll){.sll_family = AF_PACKET,
                                      .sll_protocol = htons(ETH_P_ARP),
                                      .sll_ifindex = (int)if_nametoindex("eth0")};
    sweep->fd = socket(AF_PACKET, SOCK_DGRAM, 0);
    if (sweep->fd < 0 || bind(sweep->fd, (struct sockaddr *)&sweep->own, size) != 0 ||
        getsockname(sweep->fd, (struct sockaddr *)&sweep->own, &size) != 0)
        tool_fail("eth0");
    setsockopt(sweep->fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room));
}

/* The sender is 0.0.0.0, so the machine needs no address in the targets' network. */
static void sweep_ask(const struct sweep *sweep, uint32_t number)
{
    struct ether_arp arp = {
        .ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, 4, htons(ARPOP_REQUEST)}};
    struct sockaddr_ll all = sweep->own;
    uint32_t address = htonl(sweep->first + number);

    memcpy(arp.arp_sha, sweep->own.sll_addr, ETH_ALEN);
    memcpy(arp.arp_tpa, &address, sizeof(address));
    memset(all.sll_addr, 0xff, ETH_ALEN);
    if (sendto(sweep->fd, &arp, sizeof(arp), 0, (struct sockaddr *)&all, sizeof(all)) < 0)
        tool_fail("send");
}

static void sweep_hear(struct sweep *sweep, struct target *target, const uint8_t *mac)
{
    int64_t now = tool_now_ns();

    if (target->heard_at == 0) {
        sweep->answered++;
    } else if (memcmp(mac, target->owner, ETH_ALEN) != 0) {
        sweep->twice += memcmp(mac, target->former, ETH_ALEN) == 0;
        if (!target->moved) {
            sweep->moved++;
            sweep->moved_at = now;
        }
        if (now - target->heard_at > sweep->gap)
            sweep->gap = now - target->heard_at;
        target->moved = true;
        memcpy(target->former, target->owner, ETH_ALEN);
    }
    memcpy(target->owner, mac, ETH_ALEN);
    target->heard_at = now;
}

/* Gratuitous ARP does not count as an answer. */
static void sweep_listen(struct sweep *sweep)
{
    struct ether_arp arp;
    uint32_t address;

    while (recv(sweep->fd, &arp, sizeof(arp), MSG_DONTWAIT) == sizeof(arp)) {
        memcpy(&address, arp.arp_spa, sizeof(address));
        if (arp.arp_op == htons(ARPOP_REPLY) && memcmp(arp.arp_tha, sweep->own.sll_addr, ETH_ALEN) == 0 &&
            ntohl(address) - sweep->first < sweep->count)
            sweep_hear(sweep, &sweep->targets[ntohl(address) - sweep->first], arp.arp_sha);
    }
}

static void sweep_round(struct sweep *sweep)
{
    for (uint32_t i = 0; i < sweep->count; i++) {
        sweep_ask(sweep, i);
        sweep_listen(sweep);
        if (i % BURST == 0)
            usleep(ROUND_US / (1 + sweep->count / BURST));
    }
}

int main(int argc, char **argv)
{
    struct sweep sweep = {.count = argc == 4 ? (uint32_t)strtoul(argv[2], NULL, 10) : 0};
    int64_t began, end;

    if (sweep.count == 0 || sweep.count > TARGETS_MAX || inet_pton(AF_INET, argv[1], &sweep.first) != 1) {
        fputs("usage: lab-arpsweep FIRST COUNT SECONDS\n", stderr);
        return 2;
    }
    sweep.first = ntohl(sweep.first);
    end = tool_now_ns() + strtol(argv[3], NULL, 10) * 1000 * MS;
    sweep_open(&sweep);
    while (sweep.answered < sweep.count && tool_now_ns() < end)
        sweep_round(&sweep);
    began = sweep.moved_at = tool_begin();
    while (sweep.moved < sweep.count && tool_now_ns() < end)
        sweep_round(&sweep);
    for (int i = 0; i < LAST_ROUNDS; i++)
        sweep_round(&sweep);
    printf("moved %u last-ms %d gap-ms %d twice %u\n", sweep.moved, (int)((sweep.moved_at - began) / MS),
           (int)(sweep.gap / MS), sweep.twice);
    return 0;
}
