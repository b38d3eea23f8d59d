/* vip.h - a VIP's configuration and state, and their encoding in the guard's protocol (protocol.h).
 *
 * An agent creates a VIP with VIP_START and removes it with VIP_STOP.  The VIP survives a restart of the
 * guard, and holdfastd's list of orders does not affect it.  It begins as BACKUP and stands back, which means
 * that it does not bid until it is promoted or sees another node as MASTER.  After that, it takes over
 * whenever the master falls silent, resigns or loses ownership.  VIP_DEMOTE makes it stand back again.
 *
 * A VIP with a lock must hold the lock to be MASTER.  If there are no lock servers, it needs quorum instead,
 * which holdfastd reports with QUORUM.  A VIP without a lock uses plain VRRP.  VIPs with the same lock, or
 * else the same group, move together. */
#ifndef HF_PROTO_GUARD_VIP_H
#define HF_PROTO_GUARD_VIP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/guard/address.h"
#include "daemon/vrrp/router.h"
#include "lib/buf.h"
#include "lib/error.h"
#include "lib/wire.h"

enum {
    GUARD_NAME_MAX = 63,      /* bytes of a lock, node, resource or VIP id: letters, digits and . _ - : @ / */
    GUARD_INTERFACE_MAX = 15, /* bytes; the kernel's limit */
    GUARD_TEXT_MAX = 255,     /* bytes of a sentence; longer ones are cut */
    VIP_ID_MAX = 58,          /* bytes of a VIP's id; leaves room in a name for "vip/" or "/1024" */
    VIP_ADDRESSES_MAX = 32,   /* addresses listed in adverts and reports */
    VIP_MORE_MAX = GATE_VIPS_MAX - VIP_ADDRESSES_MAX,
    VIP_PEERS_MAX = 32,
    VIP_TRACKS_MAX = 16,
    VIP_ROUTES_MAX = 16,
    VIP_RULES_MAX = 16,
    VIP_PASSWORD_MAX = 8,
    VIP_WITHDRAW_MAX_MS = 15000, /* a demotion waits for it, and has a timeout of 20 s by default */
    VIP_STEP_MAX_MS = 3600000,
};

struct vip_address {
    struct gate_address address;
    uint8_t prefix; /* bits; at most 32 for IPv4 */
};

enum vip_track_kind {
    VIP_TRACK_INTERFACE, /* up: it exists, is up and has a carrier */
    VIP_TRACK_SCRIPT,    /* initially up, then as VIP_TRACK last reported */
};

/* An item with weight 0 is required for serving.  A positive weight is added while the item is up, and a
 * negative weight while it is down.  See vrrp_effective_priority(). */
/* The amount of a tracked script that is reported as down only because it has been flapping. */
enum { VIP_TRACK_FLAPS = 1 };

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

/* A route that is installed while this node is MASTER. */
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

/* A routing rule that is installed while this node is MASTER. */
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
    VIP_STANDS_BACK = 32,  /* only in the file of orders: it stands back */
    VIP_FORWARD = 128,     /* the interface forwards packets, but only while the gate is open */
    VIP_FLAGS = 63 | VIP_FORWARD,
};

/* How the network learns which node has the addresses.  The numbers are part of the protocol. */
enum vip_announce {
    VIP_ANNOUNCE_ARP,     /* gratuitous ARP and unsolicited NA */
    VIP_ANNOUNCE_NONE,    /* something outside the guard routes them to the owner */
    VIP_ANNOUNCE_BGP,     /* the owner's routing daemon exports a route */
    VIP_ANNOUNCE_ANYCAST, /* the routing daemon of every healthy node exports a route */
};

/* What the guard knows about a VIP's steps.  Their commands go to holdfast-hookd only. */
struct vip_steps {
    uint32_t prepare_ms, announce_ms; /* the timeouts; 0: there is no such step */
    uint16_t prepare_hash;            /* shows that the step was edited; too short to give away a secret */
    bool releases;                    /* a failed prepare step gives up ownership */
};

/* An order: take part as a virtual router. */
struct vip_config {
    char id[GUARD_NAME_MAX + 1];    /* the resource's, at most VIP_ID_MAX bytes */
    char lock[GUARD_NAME_MAX + 1];  /* "vip/<id>", or "vip/<group>" for all of a group; "": none */
    char group[GUARD_NAME_MAX + 1]; /* sync group; "" for none */
    char interface[GUARD_INTERFACE_MAX + 1];
    uint8_t version;      /* 2 or 3 */
    uint8_t vrid;         /* 0: derived from cluster name and id, and changed on a collision */
    uint8_t priority;     /* until VIP_PRIORITY overrides it; 0: only when promoted */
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
    struct gate_address source4; /* preferred source of adverts, used if the interface has it */
    struct gate_address source6;
    uint16_t address_count; /* 0 to GATE_VIPS_MAX: vip_address_at() */
    struct vip_address addresses[VIP_ADDRESSES_MAX];
    const struct vip_address *more; /* further addresses; borrowed from the frame if decoded */
    uint8_t peer_count; /* unicast peers, possibly with this node; a family without any uses multicast */
    struct gate_address peers[VIP_PEERS_MAX];
    uint8_t track_count;
    struct vip_track tracks[VIP_TRACKS_MAX];
    uint8_t route_count;
    struct vip_route routes[VIP_ROUTES_MAX];
    uint8_t rule_count;
    struct vip_rule rules[VIP_RULES_MAX];
    uint32_t withdraw_ms; /* anycast: how long it serves after withdrawing its route */
    struct vip_steps steps;
    char advert_interface[GUARD_INTERFACE_MAX + 1]; /* "": adverts use `interface' */
    uint8_t announce;                               /* enum vip_announce */
    uint16_t probe_port;                            /* a TCP port that only the owner answers on; 0: none */
};

/* A VIP without layer 2 sends no probes, announcements or adverts, and its gate covers every interface. */
static inline bool vip_has_layer2(const struct vip_config *vip)
{
    return vip->announce == VIP_ANNOUNCE_ARP;
}

static inline const char *vip_advert_interface(const struct vip_config *vip)
{
    return vip->advert_interface[0] != '\0' ? vip->advert_interface : vip->interface;
}

/* The values that replace the configured ones in the file of orders. */
struct vip_standing {
    uint8_t priority, flags;
};

static inline const struct vip_address *vip_address_at(const struct vip_config *vip, unsigned place)
{
    return place < VIP_ADDRESSES_MAX ? &vip->addresses[place] : &vip->more[place - VIP_ADDRESSES_MAX];
}

/* Returns the key of that address (gate_map.h).  A VIP without layer 2 belongs to no link. */
struct gate_address vip_address_key(const struct vip_config *vip, unsigned place);

/* How many are in `addresses'. */
static inline uint8_t vip_named_count(const struct vip_config *vip)
{
    return (uint8_t)(vip->address_count < VIP_ADDRESSES_MAX ? vip->address_count : VIP_ADDRESSES_MAX);
}

/* Whether the VIP runs VRRP over this family.  A VIP without addresses uses IPv4 unless its peers are
 * IPv6. */
bool vip_has_family(const struct vip_config *vip, bool ipv4);

/* Bytes of `more'. */
static inline size_t vip_more_size(const struct vip_config *vip)
{
    return (size_t)(vip->address_count - vip_named_count(vip)) * sizeof(*vip->more);
}

/* An order for an existing VIP: VIP_STOP, VIP_PROMOTE, VIP_DEMOTE or VIP_TRACK. */
struct vip_order {
    char id[GUARD_NAME_MAX + 1];
    char node[GUARD_NAME_MAX + 1];  /* DEMOTE, STOP: the successor, "" for any node */
    char track[GUARD_NAME_MAX + 1]; /* TRACK: the script */
    bool up;                        /* TRACK */
    union {
        uint32_t wait_ms; /* PROMOTE: how long the answer may wait for MASTER */
        int32_t amount;   /* TRACK, up and without a weight: added to the priority, -253 to 253 */
    };
};

/* What holdfastd knows about the VIP.  Only a guard of version 0.4.0 or later is told. */
enum vip_priority_flag {
    VIP_UNRIVALLED = 1,   /* no other node could serve it without a fault, so offering the lock is futile */
    VIP_NEEDS_DAEMON = 2, /* the VIP can leave, and nobody would watch its services here without holdfastd */
    VIP_RELEASE = 4,      /* act as on VIP_DEMOTE, once */
    VIP_TAKES_LOCKS = 8,  /* gated services follow the VIP, and no other resource on this node has a lock */
    VIP_UNREADY = 16,     /* its proxy or service would be down here, so bid like a node with a fault */
    VIP_HEEDS_CALL = 32,  /* the VIP is here, and can leave without holdfastd when its call lock is taken */
    VIP_STAYS_IF_SOUND = 64, /* it needs no holdfastd, so it heeds only with a fault, and a backup may call */
    VIP_BIDS_LAST = 128, /* its proxy is down here, so even a promotion waits for a node without holdfastd */
};

/* The coordinator takes a VIP's call lock to ask an owner without holdfastd for it (daemon/guard/calls.c). */
enum { VIP_CALLS_MAX = 64 }; /* a guard with more VIPs heeds no call */
void vip_call_lock(char lock[GUARD_NAME_MAX + 1], const char *vip);
bool vip_is_call_lock(const char *lock);

/* From holdfastd: the priority derived from the scheduler's scores. */
struct vip_priority {
    char id[GUARD_NAME_MAX + 1];
    uint8_t priority; /* 1 to 254; 0: it must not become MASTER by itself */
    uint8_t rank;     /* 0 to 31: each step delays the bid for a free lock by 1/32 of the lease */
    uint8_t flags;    /* enum vip_priority_flag; the frame ends before it if it is 0 */
};

/* From holdfastd: quorum, which decides ownership if there are no lock servers. */
struct guard_quorum {
    bool quorate;
    uint32_t notice_ms; /* the longest time until a node notices that it lost quorum */
};

/* From holdfastd: a node is gone, so that its VIPs may be free. */
struct guard_hint {
    char node[GUARD_NAME_MAX + 1];
    bool fenced; /* false: it has only left or become unreachable */
};

/* The reported state of a VIP. */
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
    uint8_t priority;     /* including tracked weights; 0: takes over only when promoted */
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
    char refusal[GUARD_TEXT_MAX + 1]; /* reason and sender of the last refused advert, or "" */
    char reason[GUARD_TEXT_MAX + 1];  /* why the state is what it is */
    char fault[GUARD_TEXT_MAX + 1];   /* what is wrong, "" if nothing */
    /* The remaining members are not part of the VIP_STATE frame. */
    bool poor;                        /* from FITNESS */
    uint8_t faults;                   /* from FAULTS */
    uint32_t failover_ms;             /* from FAILOVER */
    char lowered[GUARD_NAME_MAX + 1]; /* from LOWERED */
    bool taken; /* another node is MASTER; holdfastd derives this using the lock's state */
};

/* Placeholder for a VIP with no configured interface, while no local interface is in its network. */
#define VIP_ANY_INTERFACE "?"

/* Whether text may name a lock, node, resource or script: letters, digits and . _ - : @ / */
bool guard_name_ok(const char *text);
/* The hash that identifies an agent's VIP in HELLO; never 0. */
uint32_t vip_id_hash(const char *id);
bool guard_interface_ok(const char *name);
#define GUARD_NAME_RULE "1 to 63 letters, digits and . _ - : @ /"

/* These return a static error message, or NULL if the argument is valid. */
const char *vip_config_fault(const struct vip_config *vip);
const char *vip_order_fault(const struct vip_order *order);
const char *vip_state_fault(const struct vip_state *state);

/* Compares two valid configurations.  Ignores the priority, which the file of orders replaces with
 * holdfastd's. */
bool vip_config_same(const struct vip_config *a, const struct vip_config *b);
/* The name of the macvlan with the virtual MAC address on the parent interface ifindex. */
void vip_macvlan_name(int ifindex, uint8_t vrid, enum vrrp_family family, char name[GUARD_INTERFACE_MAX + 1]);

/* These encode and decode frame bodies.  Invalid input marks the reader as failed. */
void vip_config_put(struct hf_buf *buf, const struct vip_config *vip);
void vip_config_put_as(struct hf_buf *buf, const struct vip_config *vip, struct vip_standing standing);
void vip_config_get(struct hf_reader *reader, struct vip_config *vip);
void vip_order_put(struct hf_buf *buf, const struct vip_order *order);
void vip_order_get(struct hf_reader *reader, struct vip_order *order);
void vip_state_put(struct hf_buf *buf, const struct vip_state *state);
void vip_state_get(struct hf_reader *reader, struct vip_state *state);

/* Read a string into a buffer of size bytes, or a boolean (0 or 1).  A string that is too long or contains a
 * NUL marks the reader as failed. */
void guard_get_text(struct hf_reader *reader, char *to, size_t size);
bool guard_get_bool(struct hf_reader *reader);

/* "INIT", "BACKUP", "MASTER", "FAULT" */
const char *vip_state_name(enum vrrp_state state);
/* "arp", "none", "bgp", "anycast" */
const char *vip_announce_name(enum vip_announce announce);
/* "none", "quorum", "lock" */
const char *vip_right_name(enum vrrp_right right);

#endif
