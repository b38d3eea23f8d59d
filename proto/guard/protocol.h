/* protocol.h - what is said on the guard's socket (HF_RUNDIR "/guard.sock").
 *
 * holdfastd tells the guard what to hold and what to protect; the guard tells holdfastd what it owns and in
 * what state everything is.  Frames of lib/wire.h's encoding over a SOCK_SEQPACKET unix socket that only
 * root may open: one frame a packet, at most GUARD_FRAME_MAX bytes.
 *
 * A connection begins with HELLO from both sides.  The guard then sends everything it knows (LOCK, ADDRESS,
 * VIP_STATE, SERVER, GATE, WATCHDOG frames) and SYNCED; after that, each of them again when it changes.  An
 * owner (holdfastd) gives orders, a later owner's HELLO takes over from an earlier one; agents, of which
 * there may be several, give orders about VIPs (vip.h), each of which is answered; an observer
 * only reads.  The guard keeps its orders when who gave them goes and over its own restart, so either may end
 * and come back: client.h brings what holdfastd and the guard know together again.
 *
 * A malformed frame ends the connection; an order that cannot be followed is answered by REFUSED.  Nothing
 * else is affected by either.  Times are CLOCK_BOOTTIME, ns. */
#ifndef GUARD_PROTOCOL_H
#define GUARD_PROTOCOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/guard/address.h"
#include "proto/guard/lease_frames.h"
#include "proto/guard/step_frames.h"
#include "proto/guard/vip.h"
#include "daemon/lease/lease.h"
#include "lib/buf.h"
#include "lib/error.h"

#define GUARD_SOCKET HF_RUNDIR "/guard.sock"
#define GUARD_DRAIN_DEFAULT UINT32_MAX /* of guard_want: what guard.conf says */

enum {
    GUARD_PROTOCOL_VERSION = 1,
    GUARD_FRAME_MAX = 24576, /* bytes of one frame */
    GUARD_LOCKS_MAX = 2048, /* what a lock server allows a cluster */
    GUARD_SERVERS_MAX = LEASE_SERVERS_MAX,
    GUARD_TIMES_MAX = 64, /* locks in one TIMES frame */
};

/* The numbers are part of the protocol. */
enum guard_frame_type {
    GUARD_HELLO = 1,  /* both ways */
    GUARD_WANT = 2,   /* to the guard: want; again to change rank or drain */
    GUARD_UNWANT = 3, /* want.lock: all that it covered has stopped already */
    /* 4, 5 and 6 are not used, and not to be used again. */
    GUARD_ALIVE = 7, /* alive */
    /* From agents: each has a serial number, and is answered by ANSWER with the same. */
    GUARD_VIP_START = 8,    /* vip; again to change it */
    GUARD_VIP_STOP = 9,     /* vip_order: resigns first, if it is MASTER */
    GUARD_VIP_PROMOTE = 10, /* vip_order: be MASTER as soon as it has the right; if it is, announce its
                             * addresses again */
    GUARD_VIP_DEMOTE = 11,  /* vip_order: close the gate, hand the lock over, resign, stand back */
    GUARD_VIP_TRACK = 12,   /* vip_order: whether a tracked script succeeds */
    /* From the owner. */
    GUARD_VIP_PRIORITY = 13, /* vip_priority */
    GUARD_QUORUM = 14,       /* quorum */
    GUARD_HINT = 15,         /* hint */
    GUARD_REVOKE = 16,       /* revoke; to a guard that has said BOOT */
    GUARD_SERVE_ALONE = 17,  /* alone: active and term; to a guard that has said ALONE */
    GUARD_LOCK = 65,         /* from the guard: lock */
    GUARD_TIMES = 66,        /* times: leases that were extended */
    GUARD_ADDRESS = 67,      /* address; gone if it is no longer known */
    GUARD_SERVER = 68,
    GUARD_GATE = 69,
    GUARD_WATCHDOG = 70,
    GUARD_SYNCED = 71,
    GUARD_REFUSED = 72,   /* text */
    GUARD_VIP_STATE = 73, /* vip_state */
    GUARD_ANSWER = 74,    /* answer */
    GUARD_CLOCK = 75,     /* clock */
    GUARD_FITNESS = 76,   /* fitness: after each VIP_STATE that it changes with; to who hears it */
    GUARD_RIGHT = 77,     /* right; to who hears it */
    GUARD_FAULTS = 90,    /* faults: after each VIP_STATE that it changes with; to who hears it */
    GUARD_LOWERED = 91,   /* lowered: likewise */
    GUARD_FAILOVER = 78,  /* failover: before each VIP_STATE that it changes with; to who hears it */
    GUARD_BOOT = 79,      /* boot: by which the lock servers know this machine; to who hears it */
    GUARD_PATH = 96,      /* path: only before SYNCED, and only with GUARD_HEARS_PATHS */
    GUARD_LINK_FAULT = 97, /* link_fault: only with GUARD_HEARS_LINK_FAULTS; after SYNCED, about notices */
    GUARD_ALONE = 98,      /* alone: only with GUARD_HEARS_ALONE */
    GUARD_SET_LEASE = 110, /* lease_order: from an agent, to a guard that has said LEASE */
    GUARD_DRILL = 111,     /* drill: likewise */
    GUARD_LEASE = 112,     /* lease: only with GUARD_HEARS_LEASE */
    GUARD_DELAYS = 113,    /* delays: only to the owner, and only with GUARD_HEARS_DELAYS */
    GUARD_SET_NODE_LEASE = 114, /* node_order: from the owner, to a guard that has said NODE_LEASE */
    GUARD_NODE_LEASE = 115,     /* node_lease: only with GUARD_HEARS_NODE_LEASE */
    GUARD_STEPS = 120,       /* steps: after the VIP's VIP_STATE, and only with GUARD_HEARS_STEPS */
    GUARD_STEP_RESULT = 121, /* step_result: from an agent, for a ticket of STEPS; it has no answer */
};

/* Frames that a client of an earlier version would take for a mistake: it says in its HELLO which it hears.
 */
enum guard_hears {
    GUARD_HEARS_FITNESS = 1,
    GUARD_HEARS_RIGHT = 2,
    GUARD_HEARS_FAULTS = 1 << 7,
    GUARD_HEARS_LOWERED = 1 << 25,
    GUARD_HEARS_FAILOVER = 4,
    GUARD_HEARS_BOOT = 8,
    /* SYNCED again whenever the news of VIPs is complete and consistent, and as a heartbeat. */
    GUARD_HEARS_ROUNDS = 64,
    GUARD_HEARS_PATHS = 1 << 12,
    GUARD_HEARS_LINK_FAULTS = 1 << 13,
    GUARD_HEARS_ALONE = 1 << 14,
    GUARD_HEARS_LEASE = 1 << 20,
    GUARD_HEARS_DELAYS = 1 << 21,
    GUARD_HEARS_NODE_LEASE = 1 << 22,
    GUARD_HEARS_STEPS = 1 << 24,
    /* Of the news after SYNCED, only ADDRESS and VIP_STATE.  A guard before version 0.3.0 sends all. */
    GUARD_HEARS_ONLY_VIPS = 1 << 28,
};

/* In the bits from this one on, an agent may say the vip_id_hash() of the only VIP that it cares about. */
enum { GUARD_HEARS_VIP_SHIFT = 32 };

/* Who speaks, in a client's HELLO. The numbers are part of the protocol. */
enum guard_client_kind { GUARD_OBSERVER, GUARD_OWNER, GUARD_AGENT };

/* An order: take part in a lock. */
struct guard_want {
    char lock[GUARD_NAME_MAX + 1];
    uint32_t rank; /* preference offset: 0 bids first */
    /* What the servers add to the lease for that which no gate covers, or GUARD_DRAIN_DEFAULT.  0 where the
     * gate covers all: another node gets such a lock as soon as the lease is over. */
    uint32_t drain_ms;
    /* The client's, and said again in GUARD_LOCK: what the guard said before it heard that the lock was given
     * up and is wanted anew has an older one. */
    uint32_t serial;
};

enum guard_address_flag {
    GUARD_ADDRESS_CLIENTS = 1, /* while another node has it, programs of this node may speak with it */
    GUARD_ADDRESS_ALWAYS = 6,  /* set for every address: agents of the first release look for them */
    GUARD_ADDRESS_FLAGS = 7,
};

/* One address of a VIP, and its gate. */
struct guard_address {
    struct gate_address address;
    uint8_t prefix;                /* bits; of the IPv4 address itself, where it is one: 0 to 32 */
    uint8_t flags;                 /* enum guard_address_flag */
    char id[GUARD_NAME_MAX + 1];   /* the VIP's, a slash, and its place there from 1 on */
    char lock[GUARD_NAME_MAX + 1]; /* whose lease opens the gate; without one "none/" and the group */
    char interface[GUARD_INTERFACE_MAX + 1];
    bool gone;                      /* it was removed */
    bool protected;                 /* the gate in the kernel covers it on its interface */
    int64_t until;                  /* the gate is open until then; 0 is shut */
    char fault[GUARD_TEXT_MAX + 1]; /* what is wrong, "" if nothing */
};

enum { GUARD_BEATS_IN_LIMIT = 3 };

/* holdfastd's heartbeat for the watchdog. */
struct guard_alive {
    bool needed;       /* something runs here that must not outlive its lock: the watchdog shall guard it */
    uint32_t limit_ms; /* the next heartbeat comes before */
    bool late;         /* something that has to stop here, for want of lock or quorum, has not yet */
    uint64_t obeyed;   /* every loss up to this number (guard_lock.losses) has been followed: all stopped */
};

struct guard_lock {
    struct guard_want want;
    bool wanted;
    enum lease_state state;
    uint64_t token;     /* the fencing token; OWNING, CLOSING */
    int64_t until;      /* the node owns it until then unless renewed; OWNING, CLOSING */
    int64_t not_before; /* no bid before */
    uint64_t losses;    /* how often the guard lost a lock that needs draining: for guard_alive.obeyed */
    char holder[GUARD_NAME_MAX + 1]; /* who else has it, or ""; since 0.4.0, also for a VIP's idle lock */
};

struct guard_server {
    uint8_t index;
    bool up;                         /* connected and welcomed */
    bool known;                      /* it has its record of this cluster */
    int64_t last_heard;              /* 0: never */
    int64_t ready_at;                /* it grants nothing before */
    char name[GUARD_TEXT_MAX + 1];   /* host:port */
    char reason[GUARD_TEXT_MAX + 1]; /* why it is not up, or grants nothing; "" if all is well */
};

/* One of several network paths to a lock server. */
struct guard_path {
    uint8_t server; /* guard_server.index */
    bool up;
    bool active; /* it carries the lock traffic */
    char address[GUARD_TEXT_MAX + 1];
    char reason[GUARD_TEXT_MAX + 1]; /* why it is not up */
};

/* Why there is no connection to a lock server. */
struct guard_link_fault {
    uint8_t server; /* guard_server.index */
    uint8_t fault;  /* enum lock_fault */
};

/* The last time that this machine's wall clock was set. */
struct guard_clock {
    int64_t at;   /* CLOCK_BOOTTIME, ns; 0: it was not, since the guard began */
    int64_t step; /* forward, ns */
};

struct guard_gate {
    bool kernel;                     /* false: user space only */
    char reason[GUARD_TEXT_MAX + 1]; /* why; in the kernel: by what, "tcx" or "clsact", or "" */
};

#define GUARD_WATCHDOG_STATES(X)                                                                             \
    X(GUARD_WATCHDOG_OFF, "off")         /* none is configured */                                            \
    X(GUARD_WATCHDOG_MISSING, "missing") /* configured, and cannot be used */                                \
    X(GUARD_WATCHDOG_IDLE, "idle")       /* nothing here needs it */                                         \
    X(GUARD_WATCHDOG_FED, "fed")                                                                             \
    X(GUARD_WATCHDOG_STARVED, "starved") /* not fed: the machine will be reset */

enum guard_watchdog_mode {
#define GUARD_WATCHDOG_ENUM(name, word) name,
    GUARD_WATCHDOG_STATES(GUARD_WATCHDOG_ENUM)
#undef GUARD_WATCHDOG_ENUM
};

struct guard_watchdog {
    enum guard_watchdog_mode mode;
    uint32_t timeout_ms; /* the device's */
    char reason[GUARD_TEXT_MAX + 1];
};

/* Whether holdfastd needs the watchdog.  The guard gives a reason only if it feeds one that is not needed. */
static inline bool guard_watchdog_is_on_duty(const struct guard_watchdog *watchdog)
{
    return watchdog->mode == GUARD_WATCHDOG_STARVED ||
           (watchdog->mode == GUARD_WATCHDOG_FED && watchdog->reason[0] == '\0');
}

struct guard_time {
    char lock[GUARD_NAME_MAX + 1];
    int64_t until;
};

/* More of a VIP's news. */
struct guard_fitness {
    char id[GUARD_NAME_MAX + 1];
    bool poor; /* it can serve, but not as it should: no carrier, or something tracked is down */
};

struct guard_faults {
    char id[GUARD_NAME_MAX + 1];
    uint8_t count; /* how many of its interface, its addresses and its tracked items without a weight have failed */
};

struct guard_lowered {
    char id[GUARD_NAME_MAX + 1];
    char track[GUARD_NAME_MAX + 1]; /* the first tracked item with a weight that is down, or "" */
};

struct guard_failover {
    char id[GUARD_NAME_MAX + 1];
    uint32_t ms; /* from the former master's last advert until the VIP last became MASTER here; 0: there was
                    none */
};

/* What a VIP with a lock needs to be MASTER.  A guard that says this takes lock servers up by SIGHUP, once
 * the nodes have arranged them (config.h). */
struct guard_right {
    bool quorum;        /* there are no lock servers */
    bool by_name;       /* guard.conf asks for that */
    uint32_t notice_ms; /* the longest time until a node notices that it lost quorum, as far as it is known */
};

/* An order: this boot of a node was fenced, and the lock servers are to end its holds. */
struct guard_revoke {
    char node[GUARD_NAME_MAX + 1];
    uint8_t boot[FRAME_BOOT_BYTES];
};

/* Whether this node may own locks without a majority of the lock servers. */
struct guard_alone {
    bool active;
    bool has_majority; /* a majority has granted its locks nevertheless */
    uint64_t term;     /* from holdfastd: the highest that it knows; from the guard: tokens are above it */
    int64_t seen_at;   /* when a guard last ran in this state */
};

/* What became of an agent's order. */
struct guard_answer {
    uint32_t serial;
    bool done;
    char text[GUARD_TEXT_MAX + 1]; /* why not; or what is worth knowing, "" if nothing */
};

/* Which members count depends on the type. */
struct guard_frame {
    enum guard_frame_type type;
    /* HELLO */
    uint64_t instance;           /* of the guard; from a client: enum guard_hears */
    enum guard_client_kind kind; /* from a client; the guard says GUARD_OWNER */
    uint32_t pid;
    uint32_t serial; /* of an agent's order */
    union {
        struct guard_want want;
        struct guard_alive alive;
        struct guard_lock lock;
        struct guard_times {
            uint8_t count;
            struct guard_time items[GUARD_TIMES_MAX];
        } times;
        struct guard_address address;
        struct guard_server server;
        struct guard_path path;
        struct guard_link_fault link_fault;
        struct guard_gate gate;
        struct guard_watchdog watchdog;
        struct guard_clock clock;
        struct vip_config vip;
        struct vip_order vip_order;
        struct vip_priority vip_priority;
        struct guard_quorum quorum;
        struct guard_hint hint;
        struct guard_revoke revoke;
        struct guard_alone alone;
        struct guard_lease_order lease_order;
        struct guard_drill drill;
        struct guard_lease lease;
        struct guard_delays delays;
        struct node_lease_order node_order;
        struct node_lease node_lease;
        struct guard_steps steps;
        struct guard_step_result step_result;
        uint8_t boot[FRAME_BOOT_BYTES];
        struct vip_state vip_state;
        struct guard_answer answer;
        struct guard_fitness fitness;
        struct guard_faults faults;
        struct guard_lowered lowered;
        struct guard_failover failover;
        struct guard_right right;
        char text[GUARD_TEXT_MAX + 1];
    };
};

/* Appends one frame.  HF_REFUSED, with nothing appended, if a name or number is not as said above. */
struct hf_error *guard_encode(const struct guard_frame *frame, struct hf_buf *buf) HF_MUST_CHECK;
/* The VIP_START of what guard_decode() has accepted before.  It is neither copied nor checked again: a thousand
 * are saved with each order. */
void guard_encode_start(const struct vip_config *vip, struct vip_standing standing, struct hf_buf *buf);
/* Reads exactly one frame of length bytes; it owns nothing.  HF_REFUSED, with what was expected, for
 * anything that guard_encode() cannot have made. */
struct hf_error *guard_decode(const void *bytes, size_t length, struct guard_frame *frame) HF_MUST_CHECK;

/* VIP_START to VIP_TRACK, SET_LEASE, DRILL and STEP_RESULT. */
bool guard_is_agents_order(enum guard_frame_type type);

/* Copies a name or sentence into a member of size bytes, cut if it is too long. */
void guard_copy(char *to, size_t size, const char *text);

const char *guard_watchdog_mode_name(enum guard_watchdog_mode mode);

#endif
