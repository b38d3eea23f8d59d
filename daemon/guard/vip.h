/* vip.h - a VIP's configuration and its state, as agents, the guard, holdfastd and `status' all have them,
 * and their part of the guard's protocol (protocol.h).
 *
 * A VIP is ordered by an agent (VIP_START) and lives until VIP_STOP; the guard keeps it over its own
 * restart, and holdfastd's list of orders does not touch it.  It begins as BACKUP and stands back: it bids
 * for nothing until it is told to be MASTER (VIP_PROMOTE) or another node is heard as MASTER.  From then
 * on it takes over by itself whenever the master falls silent, resigns or loses the right; after
 * VIP_DEMOTE it stands back again in the same way.
 *
 * A VIP with a lock needs the lock to be MASTER (where the guard has no lock servers: quorum, as holdfastd
 * says by QUORUM); one without is plain VRRP.  VIPs with the same lock, or else the same group, move
 * together. */
#ifndef GUARD_VIP_H
#define GUARD_VIP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/guard/address.h"
#include "daemon/vrrp/router.h"
#include "lib/buf.h"
#include "lib/error.h"
#include "lib/wire.h"

enum {
    GUARD_NAME_MAX = 63,      /* bytes of a lock, node, resource or VIP id: letters, digits and . _ - : @ / */
    GUARD_INTERFACE_MAX = 15, /* bytes, as the kernel has it */
    GUARD_TEXT_MAX = 255,     /* bytes of a sentence; longer ones are cut */
    VIP_ID_MAX = 58,          /* bytes of a VIP's id: "vip/" and "/1024" fit beside it into a name */
    VIP_ADDRESSES_MAX = 32,   /* that adverts and news name */
    VIP_MORE_MAX = GATE_VIPS_MAX - VIP_ADDRESSES_MAX,
    VIP_PEERS_MAX = 32,
    VIP_TRACKS_MAX = 16,
    VIP_ROUTES_MAX = 16,
    VIP_RULES_MAX = 16,
    VIP_PASSWORD_MAX = 8,
};

struct vip_address {
    struct gate_address address;
    uint8_t prefix; /* bits; of the IPv4 address itself, where it is one */
};

enum vip_track_kind {
    VIP_TRACK_INTERFACE, /* up: it exists, is up and has a carrier */
    VIP_TRACK_SCRIPT,    /* up: as VIP_TRACK said last; up until it says something */
};

/* As vrrp_effective_priority() has it: weight 0 is needed to serve, above 0 is added while up, below 0 while
 * down. */
struct vip_track {
    enum vip_track_kind kind;
    char name[GUARD_NAME_MAX + 1];
    int16_t weight; /* -253 to 253 */
};

/* What a route or a rule does with a packet.  Rules have the first four; the first looks up a table. */
enum vip_route_type {
    VIP_ROUTE_UNICAST,
    VIP_ROUTE_BLACKHOLE,
    VIP_ROUTE_UNREACHABLE,
    VIP_ROUTE_PROHIBIT,
    VIP_ROUTE_THROW,
    VIP_ROUTE_LOCAL,
};

/* A route that is there while this node is MASTER. */
struct vip_route {
    struct vip_address destination; /* prefix 0: the default route of the address' family */
    bool has_gateway, has_source;
    struct gate_address gateway;
    struct gate_address source;
    uint32_t table;                          /* 0: main */
    uint32_t metric;                         /* 0: the kernel's default */
    char interface[GUARD_INTERFACE_MAX + 1]; /* "": the VIP's, or the one that leads to the gateway */
    uint8_t type;                            /* enum vip_route_type */
    bool onlink;
    uint32_t mtu, advmss; /* 0: not set */
};

/* A routing rule that is there while this node is MASTER. */
struct vip_rule {
    bool has_from, has_to;
    struct vip_address from;
    struct vip_address to;
    uint32_t table;
    uint32_t priority; /* 0: before all other rules but the first */
    uint8_t type;      /* enum vip_route_type */
    bool inverted, suppresses;
    uint32_t suppressed_prefix;
    uint32_t mark, mark_mask; /* a mask of 0 matches all packets */
    char input[GUARD_INTERFACE_MAX + 1], output[GUARD_INTERFACE_MAX + 1];
};

static inline bool vip_rule_is_ipv4(const struct vip_rule *rule)
{
    return guard_address_is_ipv4(rule->has_from ? &rule->from.address : &rule->to.address);
}

enum vip_flag {
    VIP_PREEMPT = 1,       /* plain VRRP: take over from a master of lower priority */
    VIP_VMAC = 2,          /* addresses on a macvlan interface with the virtual router's MAC */
    VIP_CLIENTS = 4,       /* GUARD_ADDRESS_CLIENTS of each address */
    VIP_PSEUDO_HEADER = 8, /* version 3, IPv4: send the checksum of RFC 5798, as keepalived does */
    VIP_PROMOTED = 16,     /* only in the guard's file of orders: it was told to be MASTER */
    VIP_STANDS_BACK = 32,  /* only there, too */
    VIP_FLAGS = 63,
};

/* An order: take part as a virtual router. */
struct vip_config {
    char id[GUARD_NAME_MAX + 1];    /* the resource's, at most VIP_ID_MAX bytes */
    char lock[GUARD_NAME_MAX + 1];  /* "vip/<id>", or "vip/<group>" for all of a group; "": none */
    char group[GUARD_NAME_MAX + 1]; /* sync group; "" for none */
    char interface[GUARD_INTERFACE_MAX + 1];
    uint8_t version;      /* 2 or 3 */
    uint8_t vrid;         /* 0: chosen from the cluster's name and the id, and another if it is taken */
    uint8_t priority;     /* until VIP_PRIORITY says otherwise; 0: never by itself */
    uint8_t flags;        /* enum vip_flag */
    uint8_t min_ttl;      /* 255; less for unicast peers behind a router */
    uint32_t interval_us; /* version 2: whole seconds; version 3: 10 ms to 40.95 s */
    uint32_t preempt_delay_ms;
    char password[VIP_PASSWORD_MAX + 1]; /* version 2, in the clear; "" for none */
    uint8_t announce_count;              /* gratuitous ARP or unsolicited NA of each burst */
    uint8_t refresh_count;
    uint32_t announce_spacing_ms;
    uint32_t announce_again_ms; /* the second burst; 0 for none */
    uint32_t refresh_ms;        /* 0 for never */
    bool has_source4, has_source6;
    struct gate_address
        source4; /* our own address in adverts, if the interface has it; else one that it has */
    struct gate_address source6;
    uint16_t address_count; /* 0 to GATE_VIPS_MAX: vip_address_at() */
    struct vip_address addresses[VIP_ADDRESSES_MAX];
    const struct vip_address *more; /* the rest; borrowed, in a decoded frame from its bytes */
    uint8_t peer_count; /* unicast peers, maybe this node, too; none: multicast. Each family has its own */
    struct gate_address peers[VIP_PEERS_MAX];
    uint8_t track_count;
    struct vip_track tracks[VIP_TRACKS_MAX];
    uint8_t route_count;
    struct vip_route routes[VIP_ROUTES_MAX];
    uint8_t rule_count;
    struct vip_rule rules[VIP_RULES_MAX];
    char advert_interface[GUARD_INTERFACE_MAX + 1]; /* "": adverts use `interface' */
};

static inline const char *vip_advert_interface(const struct vip_config *vip)
{
    return vip->advert_interface[0] != '\0' ? vip->advert_interface : vip->interface;
}

/* What the file of orders has in place of a configuration's own. */
struct vip_standing {
    uint8_t priority, flags;
};

static inline const struct vip_address *vip_address_at(const struct vip_config *vip, unsigned place)
{
    return place < VIP_ADDRESSES_MAX ? &vip->addresses[place] : &vip->more[place - VIP_ADDRESSES_MAX];
}

/* How many are in `addresses'. */
static inline uint8_t vip_named_count(const struct vip_config *vip)
{
    return (uint8_t)(vip->address_count < VIP_ADDRESSES_MAX ? vip->address_count : VIP_ADDRESSES_MAX);
}

/* Whether it speaks VRRP over IPv4, or over IPv6.  Without an address that is IPv4, unless its peers are
 * IPv6. */
bool vip_has_family(const struct vip_config *vip, bool ipv4);

/* Bytes of `more'. */
static inline size_t vip_more_size(const struct vip_config *vip)
{
    return (size_t)(vip->address_count - vip_named_count(vip)) * sizeof(*vip->more);
}

/* VIP_STOP, VIP_PROMOTE, VIP_DEMOTE, VIP_TRACK: what to do with a VIP that is there. */
struct vip_order {
    char id[GUARD_NAME_MAX + 1];
    char node[GUARD_NAME_MAX + 1];  /* DEMOTE, REMOVE: the successor, "" for whoever comes */
    char track[GUARD_NAME_MAX + 1]; /* TRACK: the script */
    bool up;                        /* TRACK */
    union {
        uint32_t wait_ms; /* PROMOTE: answered once it is MASTER, or refused after so long */
        int32_t amount;   /* TRACK, up and without a weight: added to the priority, -253 to 253 */
    };
};

/* From holdfastd: what the scheduler's scores say. */
struct vip_priority {
    char id[GUARD_NAME_MAX + 1];
    uint8_t priority; /* 1 to 254; 0: it must not become MASTER by itself */
    uint8_t rank; /* 0 to 31: when the lock is free, one that is one further bids a 32nd of the lease later */
};

/* From holdfastd: the right to be MASTER where no lock servers are. */
struct guard_quorum {
    bool quorate;
    uint32_t notice_ms; /* the longest time until a node notices that it lost quorum */
};

/* From holdfastd: a node is gone, so that its VIPs may be free. */
struct guard_hint {
    char node[GUARD_NAME_MAX + 1];
    bool fenced; /* certainly; false: it left, or is no longer heard */
};

/* News of a VIP. */
struct vip_state {
    char id[GUARD_NAME_MAX + 1];
    char lock[GUARD_NAME_MAX + 1];
    char interface[GUARD_INTERFACE_MAX + 1];
    bool gone; /* it was removed */
    enum vrrp_state state;
    enum vrrp_right right;
    bool has_right;   /* the lock is held, there is quorum, or none is needed */
    bool promoted;    /* it was told to be MASTER, and not told otherwise since */
    bool stands_back; /* it waits for VIP_PROMOTE, or for another master */
    bool vrid_chosen; /* by the guard */
    uint8_t version;
    uint8_t vrid;         /* in use; 0: it sends no adverts */
    uint8_t priority;     /* in use, after tracks; 0: never by itself */
    int16_t track_weight; /* the sum of the weights that count now */
    uint8_t address_count;
    struct vip_address addresses[VIP_ADDRESSES_MAX];
    uint64_t token;   /* of the lock, MASTER only: orders the moves of all nodes */
    uint64_t changes; /* how often the state changed since the guard began */
    int64_t since;    /* of the state, CLOCK_BOOTTIME ns */
    bool master_heard;
    struct gate_address master; /* who advertised last */
    uint8_t master_priority;
    uint64_t sent, heard, refused; /* adverts */
    uint64_t contested;            /* adverts of others while we were MASTER */
    uint64_t became_master;
    char refusal[GUARD_TEXT_MAX + 1]; /* why the last one was refused, and from whom; "" */
    char reason[GUARD_TEXT_MAX + 1];  /* why the state is what it is */
    char fault[GUARD_TEXT_MAX + 1];   /* what is wrong, "" if nothing */
    /* The rest is no part of the frame VIP_STATE. */
    bool poor;            /* FITNESS says it */
    uint8_t faults;       /* FAULTS says it */
    uint32_t failover_ms; /* FAILOVER says it */
    bool taken; /* another node is known to be MASTER: holdfastd concludes it, with the news of the lock */
};

/* The interface of a VIP that was ordered without one, while no interface here is in its network. */
#define VIP_ANY_INTERFACE "?"

/* Whether text may name a lock, node, resource or script: letters, digits and . _ - : @ / */
bool guard_name_ok(const char *text);
/* By which an agent names its VIP in HELLO; never 0. */
uint32_t vip_id_hash(const char *id);
bool guard_interface_ok(const char *name);
#define GUARD_NAME_RULE "1 to 63 letters, digits and . _ - : @ /"

/* What is wrong with one, as a sentence (static); NULL if nothing. */
const char *vip_config_fault(const struct vip_config *vip);
const char *vip_order_fault(const struct vip_order *order);
const char *vip_state_fault(const struct vip_state *state);

/* Whether two acceptable ones say the same, but for the priority: the file of orders has holdfastd's there.
 */
bool vip_config_same(const struct vip_config *a, const struct vip_config *b);
/* The name of the macvlan interface with the virtual MAC address, on the interface of an index. */
void vip_macvlan_name(int ifindex, uint8_t vrid, enum vrrp_family family, char name[GUARD_INTERFACE_MAX + 1]);

/* Appends one to a frame, and reads one from it: what is not as it should be fails the reader. */
void vip_config_put(struct hf_buf *buf, const struct vip_config *vip);
void vip_config_put_as(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing);
void vip_config_get(struct hf_reader *reader, struct vip_config *vip);
void vip_order_put(struct hf_buf *buf, const struct vip_order *order);
void vip_order_get(struct hf_reader *reader, struct vip_order *order);
void vip_state_put(struct hf_buf *buf, const struct vip_state *state);
void vip_state_get(struct hf_reader *reader, struct vip_state *state);

/* Strings and booleans as the guard's frames have them: a string into a member of size bytes (a longer one,
 * or one with a NUL inside, fails the reader), and 0 or 1. */
void guard_get_text(struct hf_reader *reader, char *to, size_t size);
bool guard_get_bool(struct hf_reader *reader);

/* "INIT", "BACKUP", "MASTER", "FAULT" */
const char *vip_state_name(enum vrrp_state state);
/* "none", "quorum", "lock" */
const char *vip_right_name(enum vrrp_right right);

#endif
