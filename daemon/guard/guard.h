/* guard.h - the guard as a function: one event in, ordered updates out.
 *
 * The guard holds locks (daemon/lease/), moves VIPs with VRRP (daemon/vrrp/), says when their gates open and
 * shut, and when the watchdog is fed.  Pure: no clock, socket, file or global.  daemon/guardd/ is its shell,
 * tests/sim another one.  A shell does this with every event:
 *
 *     guard_reserve(guard, &event, &updates);
 *     guard_step(guard, &event, &updates);
 *     while (guard_updates_take(&updates, &update))
 *         perform(&update);
 *
 * An update that is awaited, or that fails, comes back as GUARD_ON_RESULT before the next one is taken.  That
 * step appends to the same list, and so may any other event that performing causes; only orders wait until
 * the list is empty.
 *
 * Two things hold of the list, whatever fails.  A gate counts as shut once its deadline has passed, or
 * GUARD_DO_SHUT has come back without a fault, and:
 *
 *     shut before release   no frame releases a lock before all gates of that lock are shut
 *     shut before resign    no advert has priority 0 before all gates of its VIP are shut
 *
 * Times are CLOCK_BOOTTIME, ns. */
#ifndef GUARD_GUARD_H
#define GUARD_GUARD_H

#include "daemon/guard/orders.h"

struct guard;

/* More addresses than this take turns: with probes, with reminders, and in the kernel. */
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
    struct lease_config lease;              /* without servers, quorum is the right to a VIP */
    const char *servers[LEASE_SERVERS_MAX]; /* their names, for reports */
    const char *cluster;
    bool quorum_by_name; /* guard.conf wants no leases */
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
};

/* The interfaces that VIPs are on or track.  One that is not listed does not exist. */
struct guard_network {
    const struct guard_interface *interfaces;
    size_t count;
};

enum guard_input {
    GUARD_ON_START,  /* the first event: orders, deadlines, network */
    GUARD_ON_TICK,   /* guard_deadline() has come, or just so */
    GUARD_ON_CLOCK,  /* wall; about once a second */
    GUARD_ON_RESULT, /* update, text: its fault, NULL for none; and what its action asks for */
    GUARD_ON_RETIRE, /* an orderly end begins: all is given up, until guard_retired(); the orders stay */
    GUARD_ON_END,    /* the last event: leases run out, gates shut by themselves */
    /* Clients (protocol.h). */
    GUARD_ON_CLIENT, /* client is new: it is told all that comes between HELLO and SYNCED */
    GUARD_ON_OWNER,  /* present: holdfastd has come, or is gone */
    GUARD_ON_ORDER,  /* client, frame; network with VIP_START, and if the shell likes with VIP_PROMOTE */
    /* Lock servers. */
    GUARD_ON_LINK_UP,    /* server */
    GUARD_ON_LINK_DOWN,  /* server, text: why */
    GUARD_ON_LINK_WHY,   /* server, text: why it is still down */
    GUARD_ON_LINK_QUIET, /* server: an answer is overdue */
    GUARD_ON_LINK_FRAME, /* server, bytes, length */
    /* The network. */
    GUARD_ON_PACKET,  /* interface, packet: of VRRP */
    GUARD_ON_CLAIM,   /* interface, claimed, mac: another machine speaks for an address */
    GUARD_ON_NETWORK, /* an interface, an address or a filter has changed */
    GUARD_ON_ADDRESS, /* address: its `protected' or its `fault' has changed */
    GUARD_ON_ROUTING, /* vip, text: one of its routes or rules cannot be added; repeated while that lasts */
    GUARD_ON_BACKLOG, /* present: addresses have yet to follow their gates onto interfaces, or off them */
};

/* All that it points to is borrowed for the step. */
struct guard_event {
    enum guard_input type;
    unsigned server;
    int64_t now; /* never goes back */
    const struct guard_network *network;
    const char *text;
    const char *interface;
    union {
        struct {
            const struct orders *orders; /* of the last guard of this boot, or empty */
            const int64_t *deadlines;    /* in the kernel, of each address of each of their VIPs in turn */
        };
        struct {
            const struct guard_update *update;
            struct guard_device watchdog;
        };
        struct {
            uint64_t client;
            const struct guard_frame *frame; /* as guard_decode() accepts it */
            uint32_t only;                   /* vip_id_hash() of all that a new client cares about, or 0 */
        };
        struct {
            const uint8_t *bytes;
            size_t length;
        };
        struct {
            const struct gate_address *claimed;
            const uint8_t *mac;
        };
        const struct vrrp_received *packet;
        const struct guard_address *address;
        const char *vip;
        int64_t wall; /* CLOCK_REALTIME, ns */
        bool present;
    };
};

enum guard_action {
    /* Addresses and their gates. */
    GUARD_DO_PROTECT,   /* protect: a gate for it, and VRRP is heard there; again to change it */
    GUARD_DO_UNPROTECT, /* gate: the address off its interface, then the gate away */
    GUARD_DO_OPEN,      /* gate: until then, and the address on its interface */
    GUARD_DO_SHUT,      /* gate: and the address off; a fault unless it is certain that nothing answers */
    GUARD_DO_ANNOUNCE,  /* gate: so many times, by gratuitous ARP or unsolicited NA */
    GUARD_DO_PROBE,     /* gate: ask the neighbours for it; an answer is GUARD_ON_CLAIM */
    GUARD_DO_CHECK, /* mend what is not as ordered; the result has network, and a fault if gates stay so */
    /* The network. */
    GUARD_DO_ADVERT,  /* advert */
    GUARD_DO_ROUTE,   /* routing.route */
    GUARD_DO_RULE,    /* routing.rule */
    GUARD_DO_MACVLAN, /* macvlan */
    /* Lock servers. */
    GUARD_DO_SEND,      /* link: one whole frame; what cannot be sent at once is lost */
    GUARD_DO_RECONNECT, /* link.server */
    /* The watchdog: their results have the device as it is then. */
    GUARD_DO_FEED, /* which starts it */
    GUARD_DO_DISARM,
    /* Telling. */
    GUARD_DO_SAVE,  /* keep guard_orders() for the next guard */
    GUARD_DO_TELL,  /* news.frame to every client */
    GUARD_DO_REPLY, /* news.frame to news.client */
    GUARD_DO_LOG,   /* log */
};

/* Only the member that its action names is valid.  It points to nothing. */
struct guard_update {
    enum guard_action action;
    bool awaited;
    uint16_t size; /* of what is valid */
    union {
        struct {
            struct guard_address address; /* until: what the kernel has already */
            char parent[GUARD_INTERFACE_MAX +
                        1]; /* the VIP's interface; the address' may be a macvlan on it */
            char adverts[GUARD_INTERFACE_MAX + 1]; /* the interface for adverts */
            bool inherited;                        /* an earlier guard may have put it on its interface */
        } protect;
        struct {
            struct gate_address address;
            int64_t until;   /* OPEN */
            uint64_t ticket; /* SHUT: tells its result from an earlier one's */
            unsigned times;  /* ANNOUNCE */
        } gate;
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

/* A queue of updates.  The caller's, zero-initialised. */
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

/* Gets the memory that the step needs.  The guard grows with GUARD_ON_START and with orders: what it needs to
 * renew, lose or take over whatever it was ordered is there from then on. */
void guard_reserve(struct guard *guard, const struct guard_event *event, struct guard_updates *updates);
/* Appends what is to be done.  Allocates nothing, and frees nothing. */
void guard_step(struct guard *guard, const struct guard_event *event, struct guard_updates *updates);
/* When GUARD_ON_TICK is due. */
int64_t guard_deadline(const struct guard *guard);

/* After GUARD_ON_RETIRE: nothing is left to give up. */
bool guard_retired(const struct guard *guard);
/* Appends what the next guard of this boot starts with, for orders_decode(). */
void guard_orders(const struct guard *guard, struct hf_buf *file);
/* The VIPs in the order of their ids, and one by its id; NULL if there is none.  Borrowed until the next
 * step. */
const struct vip_config *guard_vip_at(const struct guard *guard, size_t place);
const struct vip_config *guard_vip(const struct guard *guard, const char *id);

#endif
