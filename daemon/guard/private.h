/* private.h - internal declarations of the guard.
 *
 * A VIP has addresses, each with a gate, and one VRRP instance for each address family.  VIPs that move
 * together form a group; a lone VIP is a group of one.  Ownership belongs to the group, and depends on a
 * lock, on quorum, or on VRRP alone.
 *
 * The modules are declared from the bottom up, and each calls only earlier ones.  To notify later modules of
 * a change, a module puts the group on the agenda, which guard_step() processes before it returns. */
#ifndef GUARD_PRIVATE_H
#define GUARD_PRIVATE_H

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "daemon/guard/containers.h"
#include "daemon/guard/guard.h"
#include "lib/heap.h"
#include "proto/guard/bgp.h"

#define US INT64_C(1000) /* the time unit of daemon/vrrp/ */
#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum { VIPS_FEW = 8, FAMILIES_MAX = 2, TEXT_SIZE = GUARD_TEXT_MAX + 1 };

/* The known state of a gate (gates.c). */
enum gate_state { GATE_UNVERIFIED, GATE_OPEN, GATE_SHUTTING, GATE_STUCK, GATE_SHUT };

struct address {
    struct gate_address key; /* vip_address_key() */
    struct guard_address state;
    bool changed; /* since clients were told */
    struct vip *vip;
    enum gate_state gate;
    int64_t until;                         /* the gate's latest requested deadline */
    int64_t refused_since, refused_at;     /* the first and last of a series of failed openings, or 0 */
    uint64_t ticket;                       /* of the last GUARD_DO_SHUT */
    unsigned probe_turn, refresh_turn;     /* gates_has_turn() */
    char adverts[GUARD_INTERFACE_MAX + 1]; /* its VIP's advert_interface, as the shell was told */
    bool everywhere;                       /* as the shell was told */
    uint16_t probe_port;                   /* likewise */
    bool forwards;                         /* its VIP's VIP_FORWARD, likewise */
};

/* The VRRP instance for a VIP's addresses of one family. */
struct family {
    struct vip *vip;
    struct vrrp_router vrrp;
    char interface[GUARD_INTERFACE_MAX + 1]; /* the VIP's, or the macvlan on it */
    bool has_source;                         /* the interface has an address to send adverts from */
    bool had_source;                         /* it has had one since the VIP was started */
    bool resigning;                          /* an advert of priority 0 waits for the gates */
};

/* What the cluster wants of a VIP on this node (role.c). */
enum role { ROLE_STANDING_BACK, ROLE_CANDIDATE, ROLE_PROMOTED, ROLE_STOPPING };

/* Whether a VIP can serve here (health.c). */
struct health {
    int ifindex;                   /* of its interface; 0: there is none */
    uint8_t mac[VRRP_MAC_LENGTH];  /* likewise */
    bool up, carrier;              /* carrier: on the advert interface too */
    bool adverts_up, adverts_fail; /* the advert interface is up; it is the one without a carrier */
    bool track_down[VIP_TRACKS_MAX];
    bool track_flaps[VIP_TRACKS_MAX];     /* it counts as down only for that reason */
    int16_t track_amount[VIP_TRACKS_MAX]; /* the weight that a tracked file has now */
    bool fit;                             /* it can serve */
    bool sound;                           /* it has a carrier, and no unweighted tracked item is down */
    bool is_called;                       /* its call lock was taken at the last look (calls.c) */
    uint8_t faults;                       /* the number of failed requirements */
    uint8_t priority;                     /* including the weights of tracked items */
    enum bgp_condition bgp;               /* as last reported by the BGP watcher */
    char fault[TEXT_SIZE];
};

/* Whether a machine outside the cluster has one of a VIP's addresses (health.c). */
struct claim {
    int64_t probe_at;
    int64_t since;    /* when it began to answer */
    int64_t heard_at; /* 0: never */
    struct gate_address address;
    uint8_t mac[VRRP_MAC_LENGTH];
    bool is_rival; /* the last answer came while this node served the address */
};

/* A VIP's prepare and announce steps (holds.c, steps.c). */
struct steps {
    bool held;                   /* its gates and routes wait for a prepare step */
    bool pending;                /* its own prepare step has no result yet */
    bool released;               /* scratch: its hold has just ended */
    uint64_t ticket;             /* of the step that is requested, or 0 */
    int64_t deadline, failed_at; /* of the prepare step */
    int64_t announced_at;        /* when the announce step was requested */
    unsigned releases;           /* how often in a row a failed prepare step gave up ownership */
    int64_t barred_until;        /* the VIP is unfit until then */
    enum step_outcome outcomes[STEP_KINDS];
    char reasons[STEP_KINDS][TEXT_SIZE];
    struct guard_steps told;
};

/* Room for a VIP with more than VIP_ADDRESSES_MAX addresses. */
struct annex {
    struct address *addresses[GATE_VIPS_MAX];
    struct vip_address more[VIP_MORE_MAX];
};

/* A VIP's entry in the file of orders.  Every order of an agent rewrites the whole file. */
struct saved_order {
    size_t length; /* 0: not known, or too long to keep */
    struct vip_standing standing;
    uint8_t bytes[256];
};

struct vip {
    struct vip_config config; /* begins with the key */
    struct vip_state state;   /* reports.c derives it from the members below */
    struct vip_state told;
    struct group *group;
    struct vip *same_vrid; /* the next VIP with the same state.vrid */
    unsigned vrid_attempts;
    uint32_t id_hash; /* vip_id_hash() */
    struct vip *next; /* in its group; placed near the fields that a scan reads */
    enum role role;
    bool touched;               /* since clients were told */
    struct address **addresses; /* in config's order; points into few or annex */
    struct address *few[VIP_ADDRESSES_MAX];
    struct annex *annex;
    struct family families[FAMILIES_MAX];
    unsigned family_count;
    int given_priority; /* from holdfastd; -1: none yet */
    unsigned rank;
    unsigned told_flags;     /* enum vip_priority_flag */
    bool routed;             /* its routes and rules are installed */
    int64_t master_heard_at; /* last sign of another master; 0: none since it was MASTER */
    struct health health;
    struct claim claim;
    struct steps steps;
    char warning[TEXT_SIZE]; /* a transient error, or another machine's misbehaviour */
    int64_t warned_at;
    struct saved_order saved;
};

/* Whether a group holds its lock (group.c). */
enum tenure { TENURE_NONE, TENURE_HOLDING, TENURE_HANDING_OVER };

enum agenda_list { AGENDA_SETTLE, AGENDA_TELL, AGENDA_LISTS };

struct group {
    char name[GUARD_NAME_MAX + 1]; /* the key: the name of its lock, sync group or only VIP */
    struct vip *vips;
    enum vrrp_right right;
    struct lock *lock; /* VRRP_RIGHT_LOCK */
    enum tenure tenure;
    bool master_heard;   /* another node has advertised one of its VIPs */
    bool owes_offer;     /* it has kept its lock in spite of a fault, because it was unrivalled */
    bool called_unsound; /* it was promoted in spite of a fault, so no node is better */
    bool served_unsound; /* it was MASTER when it became unsound */
    int64_t open_until;  /* the deadline of its gates; 0: they must be shut */
    int64_t shut_again_at;
    int64_t withdrawn_until; /* anycast: it serves without a route until then; or 0 */
    int64_t granted_until;   /* the end of its ownership, even while its gates are held; or 0 */
    bool holding, held;      /* some of its VIPs wait for prepare steps; all of them do */
    bool has_steps;          /* one of its VIPs has or had a step */
    int64_t prepare_due;     /* when a prepare step counts as failed */
    struct family *soonest;  /* the instance due first when last settled, or NULL */
    int64_t others_due;      /* the earliest other deadline */
    /* Used by agenda.c. */
    struct group *next[AGENDA_LISTS];
    bool all_touched; /* each of its VIPs may have news */
    bool listed[AGENDA_LISTS];
    struct hf_heap_entry timer;
};

struct lock {
    struct guard_want want; /* begins with the key */
    struct group *group;    /* the group that uses the lock, or NULL */
    bool ordered;           /* holdfastd ordered it */
    bool is_own;            /* it is the lock of the node lease */
    bool wanted;            /* the lease module bids for it or watches it */
    bool owned;
    bool interrupted; /* it was lost since holdfastd last ordered it */
    bool closing;     /* the lease waits for the gates */
    bool lost;        /* the group has not yet handled the loss */
    bool taken;       /* by another node */
    bool changed;     /* since clients were told */
    int64_t taken_at, acquired_at;
    struct lock *next_changed;
    enum lease_loss loss;
    uint64_t token;
    struct guard_lock told;
};

/* An agent's order that is not answered yet (answers.c). */
struct request {
    uint64_t client;
    enum guard_frame_type type;
    char vip[GUARD_NAME_MAX + 1];
    int64_t begun, until;
    bool decided;
    struct guard_answer answer;
};

struct server {
    char why_down[TEXT_SIZE];
    struct guard_server told;
};

/* The node lease (node_lease.c). */
struct own_lease {
    struct lock *lock; /* NULL before the first order */
    struct node_lease state, told;
    uint64_t lock_token; /* of the last grant */
    bool is_stirred;     /* an order has not been answered yet */
    bool is_inherited;   /* state is that of the previous guard */
    bool is_granted;     /* a majority of the servers has the hold time that the order needs */
    bool is_deserted;    /* holdfastd has been absent for long */
    bool awaits_reset;   /* the watchdog is not fed, for a reason other than the lease */
};

struct guard {
    struct guard_settings settings;
    bool retiring, ended;

    /* The step under way. */
    int64_t now;
    struct guard_updates *updates;
    size_t awaited;  /* updates whose results have not come */
    bool unsaved;    /* guard_orders() has changed */
    int64_t save_at; /* the earliest next save, unless an agent is waiting */
    bool backlog;    /* GUARD_ON_BACKLOG */

    /* VIPs. */
    struct sorted vips, addresses, groups;
    struct vip *by_vrid[UINT8_MAX + 1];
    struct group *agenda[AGENDA_LISTS];
    struct hf_heap timers; /* all groups, by when they are due */
    uint64_t last_ticket, last_step_ticket;
    int64_t checked_at, check_at;
    bool stirred, calm;         /* a VIP has changed since the last check; see guard_adverts_can_wait() */
    char gate_fault[TEXT_SIZE]; /* what the last check could not repair */

    /* Agents. */
    struct request *requests;
    size_t request_count;
    struct vip *draft; /* of the last request, while its macvlan interfaces are made */

    /* Locks, or quorum. */
    struct lease *lease; /* NULL: there are no lock servers */
    struct lease_updates lease_updates;
    int64_t lease_due;
    bool lease_changed; /* since clients were told */
    struct sorted locks;
    struct lock *changed_locks;
    bool has_calls; /* it may want a call lock (calls.c) */
    uint64_t losses, top_token;
    struct server *servers;
    struct guard_alone alone;
    struct own_lease own;
    uint32_t longest_lease_ms; /* that any node may use during a change of the lease; otherwise 0 */
    struct guard_right right;
    int64_t quorate_until; /* 0 or NEVER from holdfastd; after a restart, the inherited gates' deadline */

    /* holdfastd, the watchdog, the wall clock. */
    int64_t unattended_since; /* NEVER: holdfastd is connected */
    struct guard_alive alive;
    int64_t alive_at;
    int64_t attended_at; /* the last heartbeat or connection */
    struct guard_device device;
    struct guard_watchdog watchdog;
    int64_t fed_at, feed_at;
    struct guard_clock clock;
    int64_t wall_offset; /* NEVER: not known yet */

    /* What guard_reserve() keeps ready (memory.c). */
    struct spares spare_vips, spare_annexes, spare_addresses, spare_groups, spare_locks;
    struct vrrp_router **members; /* scratch arrays for vrrp_group_step() */
    struct vrrp_update *member_updates;
    size_t request_capacity, member_capacity, member_update_capacity;
    size_t room; /* bytes of the updates that one event can lead to */
};

#define COPY_TEXT(array, text) guard_copy(array, sizeof(array), text)

static inline int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* A VIP without a VRID sends no adverts (advert_senders.c). */
static inline bool vip_is_silent(const struct vip *vip)
{
    return vip->state.vrid == 0;
}

/* A mute VIP lacks a VRID or a source address for adverts, and learns about its master from the lock. */
static inline bool vip_is_mute(const struct vip *vip)
{
    for (unsigned i = 0; i < vip->family_count; i++)
        if (vip->families[i].vrrp.config.silent)
            return true;
    return vip_is_silent(vip);
}

/* --- updates.c: the list of updates --- */

/* Bytes of an update up to the end of a member. */
#define UPDATE_SIZE(member)                                                                                  \
    (offsetof(struct guard_update, member) + sizeof(((struct guard_update *)0)->member))

/* Appends a zeroed update of size bytes.  The pointer is valid until the next update is added. */
struct guard_update *update_add(struct guard *guard, enum guard_action action, size_t size);
/* The same for one whose result is awaited. */
struct guard_update *update_await(struct guard *guard, enum guard_action action, size_t size);
/* A frame for a client (NULL: for all); body is the member of struct guard_frame that its type names. */
void update_tell(struct guard *guard, const uint64_t *client, enum guard_frame_type type, const void *body,
                 size_t size);
void update_log(struct guard *guard, int priority, const char *format, ...) HF_PRINTF(3, 4);

/* --- agenda.c: which groups need attention, and when --- */

void agenda_enter(struct guard *guard, struct group *group);
void agenda_leave(struct guard *guard, struct group *group);
/* Has the group settled in this step, and its changes reported. */
void agenda_touch(struct guard *guard, struct group *group);
/* Like agenda_touch(), but reports only this VIP. */
void agenda_touch_vip(struct guard *guard, struct vip *vip);
/* Defers the group's pending work to its next tick, which is no later than until. */
void agenda_postpone(struct guard *guard, struct group *group, int64_t until);
/* Takes a group off a list; NULL if that is empty. */
struct group *agenda_take(struct guard *guard, enum agenda_list list);
void agenda_schedule(struct guard *guard, struct group *group, int64_t due);
/* Unschedules and returns a group that is due, or NULL. */
struct group *agenda_take_due(struct guard *guard);
int64_t agenda_deadline(const struct guard *guard);

/* --- role.c: what the cluster wants of a VIP --- */

enum role_event { ROLE_ON_PROMOTE, ROLE_ON_DEMOTE, ROLE_ON_STOP, ROLE_ON_MASTER_HEARD, ROLE_ON_ADMITTED };

void role_step(struct guard *guard, struct vip *vip, enum role_event event);
/* Whether the VIP takes over when no other node serves it. */
bool role_takes_over(const struct vip *vip);

/* --- holds.c: gates that wait for prepare steps --- */

uint64_t holds_new_ticket(struct guard *guard);
/* The group has gained ownership. */
void holds_begin(struct guard *guard, struct group *group);
/* A new VIP has joined its group.  prepared: an earlier guard left it serving. */
void holds_join(struct guard *guard, struct vip *vip, bool prepared);
/* The group's ownership has ended. */
void holds_cancel(struct group *group);

/* --- bgp.c: VIPs that a routing daemon exports --- */

/* The metric for the VIP's addresses while their gates are open. */
uint32_t bgp_route_metric(const struct guard *guard, const struct vip *vip);
/* Why this node is not eligible, or NULL. */
const char *bgp_fault(const struct vip *vip);
/* Describes a problem with the export of the owner's route.  Returns "" if there is none. */
const char *bgp_warning(const struct vip *vip);
/* Returns false if the condition is unknown. */
bool bgp_take_condition(struct guard *guard, struct vip *vip, int32_t condition);

/* --- gates.c: the gates of addresses --- */

void gates_open_address(struct guard *guard, struct address *address, int64_t until);
void gates_open(struct guard *guard, struct group *group, int64_t until);
void gates_shut_vip(struct guard *guard, struct vip *vip);
void gates_shut(struct guard *guard, struct group *group);
/* Whether the shell has verified that the gates are shut. */
bool gates_vip_is_shut(const struct vip *vip);
/* Whether an address still answers, even if an earlier guard has opened its gate. */
bool gates_vip_is_open(const struct guard *guard, const struct vip *vip);
bool gates_are_shut(const struct group *group);
/* Whether the kernel has recently kept refusing to open one of the VIP's gates. */
bool gates_vip_is_refused(const struct guard *guard, const struct vip *vip);
void gates_result(struct guard *guard, const struct guard_update *update, bool failed);
void gates_tick(struct guard *guard, struct group *group);
/* Counts a round of a periodic task for an address.  With many addresses, only some get a turn in each
 * round. */
bool gates_has_turn(const struct guard *guard, unsigned *turn);
/* GUARD_ON_ADDRESS */
void gates_report(struct guard *guard, const struct gate_address *key, const struct guard_address *report);

/* --- locks.c: locks, by daemon/lease/ --- */

void locks_step(struct guard *guard, struct lease_event event);
/* The lock of this name; made if there is none. */
struct lock *locks_use(struct guard *guard, const char *name);
void locks_drop_if_unused(struct guard *guard, struct lock *lock);
void locks_want(struct guard *guard, struct lock *lock);
void locks_unwant(struct guard *guard, struct lock *lock);
/* Skips the hold-down, because the lock appears to be free.  NULL is fine. */
void locks_urge(struct guard *guard, const struct lock *lock);
/* A lock that is being given up is released, if all its gates are shut. */
void locks_release_if_shut(struct guard *guard, struct lock *lock);
/* The other node known to hold the lock; "" if there is none or lock is NULL. */
const char *locks_holder(const struct guard *guard, const struct lock *lock);
/* Whether clients are told of every lease extension.  With many VIPs, this is off for the locks of
 * VIPs without steps. */
bool locks_is_followed(const struct guard *guard, const struct lock *lock);
/* Whether the lock covers a resource that keeps running after the lease expires, and must be stopped. */
bool locks_need_drain(const struct guard *guard, const struct guard_want *want);
bool locks_is_of_resource(const struct lock *lock);
/* Whether a running resource depends on the lock.  Releasing it would close the resource's gate. */
bool locks_covers_resource(const struct lock *lock);

/* --- node_lease.c: this node's own lock --- */

void node_lease_name_lock(uint32_t node, struct guard_want *want);
void node_lease_order(struct guard *guard, const struct node_lease_order *order);
void node_lease_inherit(struct guard *guard, const struct node_lease *saved);
/* Each step calls these three in this order.  The first bids, releases and sets the hold time.  The second
 * takes in what the servers have granted. */
void node_lease_steer(struct guard *guard);
void node_lease_follow(struct guard *guard);
void node_lease_report(struct guard *guard);
void node_lease_tell(struct guard *guard, uint64_t client);
/* The last moment at which the watchdog may be fed, or NEVER. */
int64_t node_lease_feed_until(const struct guard *guard);

/* --- family.c: VRRP instances, by daemon/vrrp/ --- */

/* Makes the instances that the VIP's configuration asks for. */
void family_init_all(const struct guard *guard, struct vip *vip, enum vrrp_right right);
/* NULL if it has no such addresses. */
struct family *family_of(struct vip *vip, enum vrrp_family which);
/* Under a lock, an instance works without adverts if its interface has never had a source address. */
bool family_is_silent(const struct family *family);
/* The time between the VIP's adverts. */
uint32_t family_interval_us(const struct guard *guard, const struct vip *vip);
bool family_all_master(const struct vip *vip);
bool family_any_master(const struct group *group);
/* The VIP is MASTER, and waits for no prepare step. */
static inline bool vip_serves(const struct vip *vip)
{
    return family_all_master(vip) && !vip->steps.held;
}
/* An event for one instance of a group (NULL: for each); the others follow. */
void family_step(struct guard *guard, struct group *group, const struct family *family,
                 struct vrrp_event event);
/* Runs the timer of a MASTER instance under a lock, without settling its group. */
void family_beat(struct guard *guard, struct family *family);
/* An event for the instances of one VIP, which the rest of its group does not follow. */
void family_step_apart(struct guard *guard, struct vip *vip, struct vrrp_event event);
/* Sends the VIP's pending priority 0 adverts if its gates are shut. */
void family_resign_if_shut(struct guard *guard, struct vip *vip);
/* Adds or removes the VIP's routes and rules. */
void family_route(struct guard *guard, struct vip *vip, bool add);
/* Makes or removes the interface with the virtual MAC address. */
void family_macvlan(struct guard *guard, const struct family *family, bool add);

/* --- anycast.c: VIPs without an owner --- */

/* An anycast VIP is always alone in its group. */
static inline bool group_is_anycast(const struct group *group)
{
    return group->vips->config.announce == VIP_ANNOUNCE_ANYCAST;
}

/* Begins or ends the service, as the VIP's role and health require. */
void anycast_settle(struct guard *guard, struct group *group);

/* --- group.c: ownership --- */

const char *group_name_for(const struct vip_config *config);
enum vrrp_right group_right_for(const struct guard *guard, const struct vip_config *config);
/* A group is created with its first VIP and removed with its last. */
void group_join(struct guard *guard, struct vip *vip);
void group_part(struct guard *guard, struct vip *vip);
bool group_has_right(const struct guard *guard, const struct group *group);
bool group_is_sound(const struct group *group);
/* The group is not MASTER, holds no lock, and has no resignation pending. */
bool group_is_idle(const struct group *group);
/* Stops serving cleanly: the lock goes to successor ("": any node), and the VIPs resign. */
void group_give_way(struct guard *guard, struct group *group, const char *successor);
/* This node is quorate until then. */
void group_set_quorum(struct guard *guard, int64_t until);
void group_check_lapse(struct guard *guard, struct group *group);
void group_tick(struct guard *guard, struct group *group);
/* Updates the group's lock, VRRP state and timer after any change. */
void group_settle(struct guard *guard, struct group *group);

/* --- calls.c: the cluster asks for a VIP while holdfastd is away --- */

bool calls_are_possible(const struct guard *guard);
/* About once a second, before health_check_all(). */
void calls_check_all(struct guard *guard);

/* --- health.c: whether a VIP can serve here --- */

/* Records the state of the VIP's interfaces. */
void health_look(const struct guard *guard, struct vip *vip, const struct guard_network *network);
/* Whether holdfastd will have been away for too long at that time. */
bool health_misses_daemon(const struct guard *guard, int64_t time);
/* Derives the VIP's health from the recorded state. */
void health_judge(struct guard *guard, struct vip *vip);
/* Calls health_judge() and acts on the result. */
void health_check(struct guard *guard, struct vip *vip);
/* Inspects, probes and checks every VIP. */
void health_check_all(struct guard *guard, const struct guard_network *network);
void health_probe(struct guard *guard, struct vip *vip);
/* Whether another machine has recently answered for one of the VIP's addresses. */
bool health_has_answer(const struct guard *guard, const struct vip *vip);
void health_credit_holder(struct guard *guard, struct vip *vip);
/* GUARD_ON_CLAIM */
void health_claimed(struct guard *guard, const struct guard_event *event);
void health_warn(struct guard *guard, struct vip *vip, const char *text);

/* --- steps.c: the results of prepare and announce steps --- */

/* Applies timeouts, and opens the gates once no prepare step is pending.  Call it before group_settle(). */
void steps_settle(struct guard *guard, struct group *group);
void steps_result(struct guard *guard, const struct guard_step_result *result);
/* About once a second, before health_check_all(). */
void steps_check_all(struct guard *guard);
/* The draft replaces old in the same group. */
void steps_inherit(struct vip *draft, const struct vip *old);
/* Also requests the announce step, because only now are the gates known to be open. */
void steps_tell_changes(struct guard *guard, struct vip *vip);
void steps_tell_client(struct guard *guard, uint64_t client, const struct vip *vip);

/* --- vrid.c: virtual router ids --- */

/* Another VIP that has this VRID on the same interface, or NULL. */
const struct vip *vrid_user(const struct guard *guard, const struct vip_config *config, uint8_t vrid);
/* Returns the next free VRID in the VIP's sequence, or its current VRID if none is free. */
uint8_t vrid_choose(const struct guard *guard, struct vip *vip);
void vrid_enter(struct guard *guard, struct vip *vip);
void vrid_leave(struct guard *guard, struct vip *vip);
void vrid_change(struct guard *guard, struct vip *vip, uint8_t vrid);

/* --- answers.c: what agents wait for --- */

struct request *answers_expect(struct guard *guard, const struct guard_event *order);
void answers_accept(struct request *request);
void answers_refuse(struct request *request, const char *format, ...) HF_PRINTF(2, 3);
/* Another node advertises the VIP.  Returns whether an agent waits for it to be MASTER here. */
bool answers_overtaken(struct guard *guard, const struct vip *vip);
void answers_send(struct guard *guard);
int64_t answers_deadline(const struct guard *guard);

/* --- advert_senders.c: which VIPs send adverts --- */

/* A VIP needs adverts if it has no lock, or if its VRID is configured. */
bool advert_senders_is_needed(const struct guard *guard, const struct vip_config *config);
/* Call after adding or removing a VIP. */
void advert_senders_assign(struct guard *guard);
/* A silent VIP treats another holder of its lock like a master's advert. */
void advert_senders_follow_lock(struct guard *guard, struct group *group);

/* --- adverts.c: what other routers say --- */

/* GUARD_ON_PACKET */
void adverts_receive(struct guard *guard, const struct guard_event *event);
/* At each check: decides whether adverts can wait. */
void adverts_check(struct guard *guard);

/* --- lifecycle.c: creating, changing and removing VIPs --- */

/* Builds a VIP without registering it, and requests its macvlans.  Returns NULL and sets why if it is
 * refused. */
struct vip *lifecycle_draft(struct guard *guard, const struct vip_config *config,
                            const struct guard_network *network, char why[TEXT_SIZE]);
void lifecycle_discard(struct guard *guard, struct vip *draft);
/* Activates the draft, replacing any VIP with the same id. */
void lifecycle_commit(struct guard *guard, struct vip *draft);
/* A VIP of an earlier guard, with the deadlines that the kernel has for its addresses. */
void lifecycle_inherit(struct guard *guard, const struct vip_config *config, const int64_t *deadlines,
                       const struct guard_network *network);
/* Removes stopped VIPs that have released everything.  This may also remove the group. */
void lifecycle_reap(struct guard *guard, struct group *group);

/* --- agents.c: orders of agents --- */

/* The results of tracked scripts are saved with the orders.  Otherwise, a restart of the guard would make a
 * sick node look healthy until they are sent again. */
void agents_put_tracks(const struct vip *vip, struct hf_buf *file);
void agents_inherit_tracks(struct guard *guard, const struct orders *orders);
void agents_order(struct guard *guard, const struct guard_event *event);
void agents_demote(struct guard *guard, struct group *group, const char *successor);
/* The result of making a macvlan interface. */
void agents_macvlan_made(struct guard *guard, const char *fault);

/* --- alone.c: serving without a majority of the lock servers --- */

void alone_order(struct guard *guard, const struct guard_alone *order);
void alone_inherit(struct guard *guard, const struct guard_alone *saved);
/* Before each event, because the process may have been paused. */
void alone_expire(struct guard *guard);
/* About once a second. */
void alone_check(struct guard *guard);

/* --- owner.c: orders of holdfastd, and its absence --- */

void owner_order(struct guard *guard, const struct guard_event *event);
void owner_put_flags(const struct vip *vip, struct hf_buf *file);
void owner_inherit(struct guard *guard, const struct orders *orders);
void owner_present(struct guard *guard, bool present);
void owner_check_absence(struct guard *guard);

/* --- duty.c: the watchdog --- */

void duty_mind(struct guard *guard);
void duty_result(struct guard *guard, const struct guard_event *event);
void duty_end(struct guard *guard);

/* --- reports.c: what clients are told --- */

void reports_start(struct guard *guard);
void reports_server_down(struct guard *guard, unsigned server, const char *why);
void reports_clock(struct guard *guard, int64_t wall);
void reports_tell_changes(struct guard *guard);
void reports_tell_all(struct guard *guard, uint64_t client);
/* The VIPs with this vip_id_hash(), and their faulty addresses. */
void reports_tell_only(struct guard *guard, uint64_t client, uint32_t hash);

#endif
