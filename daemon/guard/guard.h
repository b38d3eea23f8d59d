/* guard.h - the guard as a function: one event in, ordered updates out.
 *
 * The guard holds locks (daemon/lease/), moves VIPs with VRRP (daemon/vrrp/), and decides when gates open and
 * shut and when the watchdog is fed.  It is pure: it uses no clock, socket, file or global.  Its shells are
 * daemon/guardd/ and tests/sim.  A shell handles every event like this:
 *
 *     guard_reserve(guard, &event, &updates);
 *     guard_step(guard, &event, &updates);
 *     while (guard_updates_take(&updates, &update))
 *         perform(&update);
 *
 * If an update is awaited or fails, the shell reports GUARD_ON_RESULT before it takes the next update.  That
 * step appends to the same list, as may any other event that an update causes.  Only orders must wait until
 * the list is empty.
 *
 * A gate counts as shut once its deadline has passed or GUARD_DO_SHUT has succeeded.  Two invariants hold
 * under any failure:
 *
 *     shut before release   no frame releases a lock before all gates of that lock are shut
 *     shut before resign    no advert has priority 0 before all gates of its VIP are shut
 *
 * Times are CLOCK_BOOTTIME, in ns. */
#ifndef GUARD_GUARD_H
#define GUARD_GUARD_H

#include "daemon/guard/orders.h"

struct guard;

/* With more addresses than this, probes, repeated announcements and kernel updates are spread over time. */
enum { GUARD_ADDRESSES_FEW = 64 };

/* The watchdog device. */
struct guard_device {
    bool configured;
    bool running;  /* this process has it open */
    bool can_stop; /* the kernel lets it be stopped */
    uint32_t timeout_ms;
};

/* Its strings are borrowed, and outlive the guard. */
struct guard_settings {
    struct lease_config lease;              /* without servers, VIP ownership follows quorum */
    const char *servers[LEASE_SERVERS_MAX]; /* their names, for reports */
    const char *cluster;
    bool quorum_by_name; /* guard.conf explicitly disables leases */
    struct guard_gate gate;
    struct guard_device watchdog;
};

/* A network interface as it is now. */
struct guard_interface {
    char name[GUARD_INTERFACE_MAX + 1];
    int ifindex;
    bool up, carrier;
    const struct gate_address *addresses;
    size_t address_count;
    uint8_t mac[VRRP_MAC_LENGTH];
};

/* The interfaces that VIPs are on or track.  One that is not listed does not exist. */
struct guard_network {
    const struct guard_interface *interfaces;
    size_t count;
};

enum guard_input {
    GUARD_ON_START,  /* the first event: orders, deadlines, node_lease, network */
    GUARD_ON_TICK,   /* guard_deadline() has passed; extra ticks are harmless */
    GUARD_ON_CLOCK,  /* wall; about once a second */
    GUARD_ON_RESULT, /* update, text: its error or NULL; and the action's result fields */
    GUARD_ON_RETIRE, /* clean shutdown: releases ownership until guard_retired(); orders are kept */
    GUARD_ON_END,    /* the last event: leases run out, gates shut by themselves */
    /* Clients (protocol.h). */
    GUARD_ON_CLIENT, /* client: a new one, which gets the state between HELLO and SYNCED */
    GUARD_ON_OWNER,  /* present: holdfastd has connected or disconnected */
    GUARD_ON_ORDER,  /* client, frame; network with VIP_START, and optionally with VIP_PROMOTE */
    /* Lock servers. */
    GUARD_ON_LINK_UP,    /* server */
    GUARD_ON_LINK_DOWN,  /* server, text: why */
    GUARD_ON_LINK_WHY,   /* server, text: why it is still down */
    GUARD_ON_LINK_QUIET, /* server: an answer is overdue */
    GUARD_ON_LINK_FRAME, /* server, bytes, length */
    /* The network. */
    GUARD_ON_PACKET,  /* interface, packet: of VRRP; age */
    GUARD_ON_CLAIM,   /* interface, claimed, mac: another machine claims the address with this key */
    GUARD_ON_NETWORK, /* an interface, an address or a filter has changed; present: an interface has failed */
    GUARD_ON_ADDRESS, /* key, address: its `protected' or its `fault' has changed */
    GUARD_ON_ROUTING, /* vip, text: one of its routes or rules cannot be added; repeated while that lasts */
    GUARD_ON_BACKLOG, /* present: addresses are still waiting to be added or removed */
};

/* All pointers are borrowed for the duration of the step. */
struct guard_event {
    enum guard_input type;
    unsigned server;
    int64_t now; /* never goes back */
    const struct guard_network *network;
    const char *text;
    const char *interface;
    union {
        struct {
            const struct orders *orders;         /* of the last guard of this boot, or empty */
            const int64_t *deadlines;            /* the kernel's deadline for each address in orders */
            const struct node_lease *node_lease; /* as the last guard saved it; may be NULL */
        };
        struct {
            const struct guard_update *update;
            struct guard_device watchdog;
        };
        struct {
            uint64_t client;
            const struct guard_frame *frame; /* as guard_decode() accepts it */
            uint32_t only;                   /* vip_id_hash() of the only VIP to report, or 0 */
        };
        struct {
            const uint8_t *bytes;
            size_t length;
        };
        struct {
            const struct gate_address *claimed;
            const uint8_t *mac;
        };
        struct {
            const struct vrrp_received *packet;
            int64_t age; /* how long it has waited to be read */
        };
        struct {
            const struct gate_address *key;
            const struct guard_address *address;
        };
        const char *vip;
        int64_t wall; /* CLOCK_REALTIME, ns */
        bool present;
    };
};

enum guard_action {
    /* Addresses and their gates. */
    GUARD_DO_PROTECT,   /* protect: create or change the gate, and listen for VRRP */
    GUARD_DO_UNPROTECT, /* gate: remove the address, then the gate */
    GUARD_DO_OPEN,      /* gate: open it until the deadline, and add the address */
    GUARD_DO_SHUT,      /* gate: shut it and remove the address; fails if the address may answer */
    GUARD_DO_ANNOUNCE,  /* gate: send gratuitous ARP or unsolicited NA */
    GUARD_DO_PROBE,     /* gate: probe for a duplicate; a reply is GUARD_ON_CLAIM */
    GUARD_DO_CHECK,     /* repair deviations; the result has network, and an error if gates stay wrong */
    /* Gated resources (proto/guard/service_map.h). */
    GUARD_DO_SERVICE_GATE, /* service: open the gate of a resource's lock until the deadline, or shut it */
    /* The network. */
    GUARD_DO_ADVERT,  /* advert */
    GUARD_DO_ROUTE,   /* routing.route */
    GUARD_DO_RULE,    /* routing.rule */
    GUARD_DO_MACVLAN, /* macvlan */
    /* Lock servers. */
    GUARD_DO_SEND,      /* link: one whole frame; what cannot be sent at once is lost */
    GUARD_DO_RECONNECT, /* link.server */
    /* The watchdog.  Each result carries the new state of the device. */
    GUARD_DO_FEED, /* also arms it */
    GUARD_DO_DISARM,
    /* Saving and reporting. */
    GUARD_DO_SAVE,            /* keep guard_orders() for the next guard */
    GUARD_DO_SAVE_NODE_LEASE, /* node_lease: for the next guard and the agent runner */
    GUARD_DO_TELL,            /* news.frame to every client */
    GUARD_DO_REPLY,           /* news.frame to news.client */
    GUARD_DO_LOG,             /* log */
};

/* Only the union member for the action is valid.  An update contains no pointers. */
struct guard_update {
    enum guard_action action;
    bool awaited;
    uint16_t size; /* number of valid bytes */
    union {
        struct {
            struct guard_address address;          /* until: what the kernel has already */
            struct gate_address key;               /* names the address in all other updates */
            char parent[GUARD_INTERFACE_MAX + 1];  /* the VIP's interface; may carry a macvlan */
            char adverts[GUARD_INTERFACE_MAX + 1]; /* the interface for adverts */
            bool inherited;                        /* an earlier guard may have added the address */
            bool everywhere;                       /* no layer 2: gate all interfaces, and never announce */
            bool exported;                         /* its VIP uses BGP */
            uint16_t probe_port;                   /* to be open only while this address's gate is; or 0 */
            bool forwards;                         /* VIP_FORWARD */
        } protect;
        struct {
            struct gate_address address;
            int64_t until;   /* OPEN */
            uint64_t ticket; /* SHUT: matches the result to the request */
            unsigned times;  /* ANNOUNCE */
            uint32_t metric; /* OPEN: of the address's route (proto/guard/bgp.h) */
        } gate;
        struct {
            char lock[GUARD_NAME_MAX + 1];
            int64_t until; /* 0: shut */
            uint64_t token;
        } service;
        struct {
            char vip[GUARD_NAME_MAX + 1];
            char interface[GUARD_INTERFACE_MAX + 1];
            struct vrrp_address source, destination;
            uint8_t priority; /* as in bytes; 0 resigns */
            size_t length;
            uint8_t bytes[VRRP_PACKET_MAX];
        } advert;
        struct {
            char vip[GUARD_NAME_MAX + 1];
            char interface[GUARD_INTERFACE_MAX + 1]; /* the VIP's */
            bool add;
            struct vip_route route;
            struct vip_rule rule;
        } routing;
        struct {
            char name[GUARD_INTERFACE_MAX + 1];
            char parent[GUARD_INTERFACE_MAX + 1];
            uint8_t mac[VRRP_MAC_LENGTH];
            bool add;
        } macvlan;
        struct {
            unsigned server;
            size_t length;
            uint8_t bytes[FRAME_MAX];
        } link;
        struct node_lease node_lease;
        struct {
            uint64_t client;
            struct guard_frame frame;
        } news;
        struct {
            int priority; /* syslog's */
            char text[2 * (GUARD_TEXT_MAX + 1)];
        } log;
    };
};

/* A queue of updates.  The caller owns it and initialises it to zero. */
struct guard_updates {
    char *bytes;
    size_t head, tail, capacity;
};

/* Moves the first one to *update; false if there is none. */
bool guard_updates_take(struct guard_updates *updates, struct guard_update *update);
void guard_updates_free(struct guard_updates *updates);

struct guard *guard_new(const struct guard_settings *settings);
/* NULL is fine. */
void guard_free(struct guard *guard);

/* Allocates the memory for the step.  Only GUARD_ON_START and orders allocate, and they reserve enough for
 * all later renewals, losses and takeovers. */
void guard_reserve(struct guard *guard, const struct guard_event *event, struct guard_updates *updates);
/* Appends what is to be done.  Allocates nothing, and frees nothing. */
void guard_step(struct guard *guard, const struct guard_event *event, struct guard_updates *updates);
/* When GUARD_ON_TICK is due. */
int64_t guard_deadline(const struct guard *guard);
/* Whether the guard has stopped feeding a running watchdog on purpose. */
bool guard_starves_watchdog(const struct guard *guard);

/* The current lease, which an order can change. */
uint32_t guard_lease_ms(const struct guard *guard);

/* After GUARD_ON_RETIRE: nothing is left to give up. */
bool guard_retired(const struct guard *guard);
/* Whether the shell need not wake up for a VRRP packet.  It must then report the packets that have arrived
 * before any other event, and before each tick. */
bool guard_adverts_can_wait(const struct guard *guard);
/* Appends the state for the next guard of this boot, in the format of orders_decode(). */
void guard_orders(struct guard *guard, struct hf_buf *file);
/* Look up a VIP by its position in id order, or by id.  The result is NULL, or borrowed until the next
 * step. */
const struct vip_config *guard_vip_at(const struct guard *guard, size_t place);
const struct vip_config *guard_vip(const struct guard *guard, const char *id);

#endif
