/* firewall.h - whether this machine's nftables drop what the nodes of a cluster say to each other.
 *
 * Pure: reads what `nft list ruleset' prints; iptables' rules are in it, too.  Only what is certain counts: a
 * condition that is not understood may let the packet in, and never drops it. */
#ifndef HF_CLI_CHECK_FIREWALL_H
#define HF_CLI_CHECK_FIREWALL_H

#include <stdbool.h>
#include <stdint.h>

/* The first packet of a peer, or to it. */
struct firewall_packet {
    const char *protocol;  /* "udp", "tcp" or "vrrp" */
    unsigned port;         /* 0: it has none */
    const char *peer;      /* an IP address; NULL: not known */
    const char *interface; /* that it comes by; NULL: not known */
    const char *service;   /* the firewalld service that includes it */
};

/* The commands that let the packet in, joined by " && ", the caller's; NULL if nothing is known to drop it.
 */
char *firewall_cure(const char *ruleset, const struct firewall_packet *packet);

#endif
