/* firewall.h - checks whether this machine's nftables rules drop cluster traffic.
 *
 * This pure module reads the output of `nft list ruleset', which includes iptables rules. It reports only
 * certain drops: a rule with an unknown condition may accept the packet, but never drops it. */
#ifndef HF_LIB_FIREWALL_H
#define HF_LIB_FIREWALL_H

#include <stdbool.h>
#include <stdint.h>

/* The first packet from or to a peer. */
struct firewall_packet {
    const char *protocol;  /* "udp", "tcp" or "vrrp" */
    unsigned port;         /* 0 if the protocol has no ports */
    const char *peer;      /* an IP address; NULL: not known */
    const char *interface; /* NULL if unknown */
    const char *service; /* the firewalld service that includes it; NULL for a port that clients connect to */
};

/* Returns the commands that allow the packet, joined by " && ", or NULL if no rule certainly drops it. The
 * caller frees the result. */
char *firewall_cure(const char *ruleset, const struct firewall_packet *packet);

#endif
