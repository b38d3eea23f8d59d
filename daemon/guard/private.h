/* private.h - what the parts of the guard share; nobody else includes it.
 *
 * A VIP has addresses, each behind a gate, and for each family of them a VRRP instance.  VIPs that move
 * together are a group; a VIP by itself is a group of one.  The right to be MASTER is the group's: its lock,
 * quorum, or none.
 *
 * The parts are declared from the bottom up, and each calls only those before it.  A part that changes what
 * later ones care about puts the group on the agenda, which guard_step() works off before it returns. */
#ifndef GUARD_PRIVATE_H
#define GUARD_PRIVATE_H

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "daemon/guard/containers.h"
#include "daemon/guard/guard.h"

#define US INT64_C(1000) /* daemon/vrrp/ counts in these */
#define MS INT64_C(1000000)
#define NEVER INT64_MAX

enum { VIPS_FEW = 8, FAMILIES_MAX = 2, TEXT_SIZE = GUARD_TEXT_MAX + 1 };

/* What is known of a gate (gates.c). */
enum gate_state { GATE_UNVERIFIED, GATE_OPEN, GATE_SHUTTING, GATE_STUCK, GATE_SHUT };

struct address {
    struct guard_address state; /* begins with the key */
    bool changed;               /* since clients were told */
    struct vip *vip;
    enum gate_state gate;
    int64_t until;                         /* what the gate was told last */
    uint64_t ticket;                       /* of the last GUARD_DO_SHUT */
    unsigned probe_turn, refresh_turn;     /* gates_has_turn() */
    char adverts[GUARD_INTERFACE_MAX + 1]; /* its VIP's advert_interface, as the shell was told */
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
    bool up, carrier;              /* the carrier is that of the interface for adverts, too */
    bool adverts_up, adverts_fail; /* that interface is up; it is the reason for a missing carrier */
    bool track_down[VIP_TRACKS_MAX];
    int16_t track_amount[VIP_TRACKS_MAX]; /* the weight that a tracked file has now */
    bool fit;                             /* it can serve */
    bool sound;                           /* it has a carrier, and all that it needs of what it tracks */
    uint8_t faults;                       /* how many of the things that it needs have failed */
    uint8_t priority;                     /* with the weights of what it tracks */
    char fault[TEXT_SIZE];
};

/* Whether a machine outside the cluster has one of a VIP's addresses (health.c). */
struct claim {
    int64_t probe_at;
    int64_t since;    /* when it began to answer */
    int64_t heard_at; /* 0: never */
    struct gate_address address;
    uint8_t mac[VRRP_MAC_LENGTH];
};

/* Room for a VIP with more than VIP_ADDRESSES_MAX addresses. */
struct annex {
    struct address *addresses[GATE_VIPS_MAX];
    struct vip_address more[VIP_MORE_MAX];
};

struct vip {
    struct vip_config config; /* begins with the key */
    struct vip_state state;   /* news.c fills in what follows from the members below */
    struct vip_state told;
    struct group *group;
    struct vip *same_vrid; /* the next with state.vrid */
    unsigned vrid_attempts;
    struct vip *next; /* in its group; what a walk over it reads is close by */
    enum role role;
    bool touched;               /* since clients were told */
    struct address **addresses; /* as in config: those in few, or in annex */
    struct address *few[VIP_ADDRESSES_MAX];
    struct annex *annex;
    struct family families[FAMILIES_MAX];
    unsigned family_count;
    int given_priority; /* holdfastd's; -1: it has said nothing */
    unsigned rank;
    bool routed;             /* its routes and rules are there */
    int64_t master_heard_at; /* since it was MASTER itself; 0: none was heard */
    struct health health;
    struct claim claim;
    char warning[TEXT_SIZE]; /* what others do wrong, or what went wrong once */
    int64_t warned_at;
};

/* How a group stands to its lock (group.c). */
enum tenure { TENURE_NONE, TENURE_HOLDING, TENURE_HANDING_OVER };

enum agenda_list { AGENDA_SETTLE, AGENDA_TELL, AGENDA_LISTS };

struct group {
    char name[GUARD_NAME_MAX + 1]; /* the key: its lock's, its sync group's, or its only VIP's */
    struct vip *vips;
    enum vrrp_right right;
    struct lock *lock; /* VRRP_RIGHT_LOCK */
    enum tenure tenure;
    bool master_heard;   /* another node has advertised one of its VIPs */
    bool served_unsound; /* it was MASTER when it became unsound */
    int64_t open_until;  /* its gates may be; 0: they are to be shut */
    int64_t shut_again_at;
    struct family *soonest; /* whose time comes first, as it was settled last; or NULL */
    int64_t others_due;     /* and when anything else is due */
    /* agenda.c's */
    struct group *next[AGENDA_LISTS];
    bool all_touched; /* each of its VIPs may have news */
    bool listed[AGENDA_LISTS];
    int64_t due;
    size_t timer;
};

struct lock {
    struct guard_want want; /* begins with the key */
    struct group *group;    /* whose it is, or */
    bool ordered;           /* holdfastd's */
    bool wanted;            /* the lease takes part in it */
    bool owned;
    bool closing; /* the lease waits for the gates */
    bool lost;    /* and its group has not followed yet */
    bool taken;   /* by another node */
    bool changed; /* since clients were told */
    int64_t taken_at;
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

struct guard {
    struct guard_settings settings;
    bool retiring, ended;

    /* The step under way. */
    int64_t now;
    struct guard_updates *updates;
    size_t awaited;  /* updates whose results have not come */
    bool unsaved;    /* guard_orders() has changed */
    int64_t save_at; /* and is not saved again before, unless an agent waits */
    bool backlog;    /* GUARD_ON_BACKLOG */

    /* VIPs. */
    struct sorted vips, addresses, groups;
    struct vip *by_vrid[UINT8_MAX + 1];
    struct group *agenda[AGENDA_LISTS];
    struct group **timers; /* a heap of all groups, by when they are due */
    size_t timer_count;
    uint64_t last_ticket;
    int64_t checked_at, check_at;
    char gate_fault[TEXT_SIZE]; /* what the last check could not mend */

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
    uint64_t losses, top_token;
    struct server *servers;
    struct guard_right right;
    int64_t quorate_until; /* 0 or NEVER as holdfastd says; after a restart, while inherited gates are open */

    /* holdfastd, the watchdog, the wall clock. */
    int64_t unattended_since; /* NEVER: holdfastd is connected */
    struct guard_alive alive;
    int64_t alive_at;
    struct guard_device device;
    struct guard_watchdog watchdog;
    int64_t fed_at, feed_at;
    struct guard_clock clock;
    int64_t wall_offset; /* NEVER: not known yet */

    /* What guard_reserve() keeps ready (memory.c). */
    struct spares spare_vips, spare_annexes, spare_addresses, spare_groups, spare_locks;
    struct vrrp_router **members; /* of the group that VRRP steps, and what each of them wants */
    struct vrrp_update *member_updates;
    size_t timer_capacity, request_capacity, member_capacity, member_update_capacity;
    size_t room; /* bytes of the updates that one event can lead to */
};

#define COPY_TEXT(array, text) guard_copy(array, sizeof(array), text)

static inline int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* voice.c */
static inline bool vip_is_silent(const struct vip *vip)
{
    return vip->state.vrid == 0;
}

/* It lacks a VRID, or an address to send adverts from, and learns of its master from the lock. */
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

/* Appends an update, zeroed, of which size bytes may be filled in until the next one. */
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
/* The group is settled in this step, and its news are told. */
void agenda_touch(struct guard *guard, struct group *group);
/* The same, with news of this VIP only. */
void agenda_touch_vip(struct guard *guard, struct vip *vip);
/* Whatever has touched the group waits for its next tick, which comes by then. */
void agenda_postpone(struct guard *guard, struct group *group, int64_t until);
/* Takes a group off a list; NULL if that is empty. */
struct group *agenda_take(struct guard *guard, enum agenda_list list);
void agenda_schedule(struct guard *guard, struct group *group, int64_t due);
/* A group whose time has come, and which is not scheduled any more; or NULL. */
struct group *agenda_take_due(struct guard *guard);
int64_t agenda_deadline(const struct guard *guard);

/* --- role.c: what the cluster wants of a VIP --- */

enum role_event { ROLE_ON_PROMOTE, ROLE_ON_DEMOTE, ROLE_ON_STOP, ROLE_ON_MASTER_HEARD, ROLE_ON_ADMITTED };

void role_step(struct guard *guard, struct vip *vip, enum role_event event);
/* The VIP takes over when nobody else serves. */
bool role_takes_over(const struct vip *vip);

/* --- gates.c: the gates of addresses --- */

void gates_open_address(struct guard *guard, struct address *address, int64_t until);
void gates_open(struct guard *guard, struct group *group, int64_t until);
void gates_shut_vip(struct guard *guard, struct vip *vip);
void gates_shut(struct guard *guard, struct group *group);
/* Whether the shell has verified it. */
bool gates_vip_is_shut(const struct vip *vip);
bool gates_are_shut(const struct group *group);
void gates_result(struct guard *guard, const struct guard_update *update, bool failed);
void gates_tick(struct guard *guard, struct group *group);
/* Counts a round of what is done for each address now and then; of many, only a few have their turn in it. */
bool gates_has_turn(const struct guard *guard, unsigned *turn);
/* GUARD_ON_ADDRESS */
void gates_report(struct guard *guard, const struct guard_address *report);

/* --- locks.c: locks, by daemon/lease/ --- */

void locks_step(struct guard *guard, struct lease_event event);
/* The lock of this name; made if there is none. */
struct lock *locks_use(struct guard *guard, const char *name);
void locks_drop_if_unused(struct guard *guard, struct lock *lock);
void locks_want(struct guard *guard, struct lock *lock);
void locks_unwant(struct guard *guard, struct lock *lock);
/* Nobody seems to have it: no hold-down.  NULL is fine. */
void locks_urge(struct guard *guard, const struct lock *lock);
/* A lock that is being given up is released, if all its gates are shut. */
void locks_release_if_shut(struct guard *guard, struct lock *lock);
/* Who else has it, as far as is known; "" for nobody, and for NULL. */
const char *locks_holder(const struct guard *guard, const struct lock *lock);
/* Clients are told of each extension of its lease.  Nobody follows those of many VIPs. */
bool locks_is_followed(const struct guard *guard, const struct lock *lock);
/* Something under this lock runs on when its lease is over, and has to be stopped. */
bool locks_need_drain(const struct guard *guard, const struct guard_want *want);

/* --- family.c: VRRP instances, by daemon/vrrp/ --- */

/* Makes the instances that the VIP's configuration asks for. */
void family_init_all(const struct guard *guard, struct vip *vip, enum vrrp_right right);
/* NULL if it has no such addresses. */
struct family *family_of(struct vip *vip, enum vrrp_family which);
/* Under a lock it can do without adverts, if its interface has never had an address to send them from. */
bool family_is_silent(const struct family *family);
bool family_all_master(const struct vip *vip);
bool family_any_master(const struct group *group);
/* An event for one instance of a group (NULL: for each); the others follow. */
void family_step(struct guard *guard, struct group *group, const struct family *family,
                 struct vrrp_event event);
/* The time of a MASTER under a lock has come.  That is no reason to settle its group. */
void family_beat(struct guard *guard, struct family *family);
/* An event for the instances of one VIP, which the rest of its group does not follow. */
void family_step_apart(struct guard *guard, struct vip *vip, struct vrrp_event event);
/* The adverts of priority 0 that the VIP owes are sent, if its gates are shut. */
void family_resign_if_shut(struct guard *guard, struct vip *vip);
/* The VIP's routes and rules are there, or are not. */
void family_route(struct guard *guard, struct vip *vip, bool add);
/* Makes or removes the interface with the virtual MAC address. */
void family_macvlan(struct guard *guard, const struct family *family, bool add);

/* --- group.c: the right to be MASTER --- */

const char *group_name_for(const struct vip_config *config);
enum vrrp_right group_right_for(const struct guard *guard, const struct vip_config *config);
/* The group is made with its first VIP, and goes with its last. */
void group_join(struct guard *guard, struct vip *vip);
void group_part(struct guard *guard, struct vip *vip);
bool group_has_right(const struct guard *guard, const struct group *group);
bool group_is_sound(const struct group *group);
/* It is not MASTER, has no lock, and owes no resignation. */
bool group_is_idle(const struct group *group);
/* Ends serving in good order: the lock goes to successor ("": to whoever comes), and the VIPs resign. */
void group_give_way(struct guard *guard, struct group *group, const char *successor);
/* This node is quorate until then. */
void group_set_quorum(struct guard *guard, int64_t until);
void group_check_lapse(struct guard *guard, struct group *group);
void group_tick(struct guard *guard, struct group *group);
/* What follows from any change. */
void group_settle(struct guard *guard, struct group *group);

/* --- health.c: whether a VIP can serve here --- */

/* Notes what the network is for this VIP. */
void health_look(const struct guard *guard, struct vip *vip, const struct guard_network *network);
/* Concludes from what was noted. */
void health_judge(struct guard *guard, struct vip *vip);
/* Concludes, and acts. */
void health_check(struct guard *guard, struct vip *vip);
/* All of these for every VIP. */
void health_check_all(struct guard *guard, const struct guard_network *network);
void health_probe(struct guard *guard, struct vip *vip);
/* GUARD_ON_CLAIM */
void health_claimed(struct guard *guard, const struct guard_event *event);
void health_warn(struct guard *guard, struct vip *vip, const char *text);

/* --- vrid.c: virtual router ids --- */

/* Another VIP that has this VRID on the same interface, or NULL. */
const struct vip *vrid_user(const struct guard *guard, const struct vip_config *config, uint8_t vrid);
/* The next free one of the VIP's sequence; the one that it has if none is. */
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

/* --- voice.c: which VIPs send adverts --- */

/* It has no lock to go by, or its VRID was asked for. */
bool voice_is_needed(const struct guard *guard, const struct vip_config *config);
/* After a VIP has come or gone. */
void voice_assign(struct guard *guard);
/* To a silent VIP, another holder of its lock is what a master's advert is to others. */
void voice_follow_lock(struct guard *guard, struct group *group);

/* --- adverts.c: what other routers say --- */

void adverts_receive(struct guard *guard, const char *interface, const struct vrrp_received *packet);

/* --- lifecycle.c: VIPs come, change and go --- */

/* A VIP as configured, of which nothing knows yet; its macvlan interfaces are asked for.  NULL, and why, if
 * there can be none. */
struct vip *lifecycle_draft(struct guard *guard, const struct vip_config *config,
                            const struct guard_network *network, char why[TEXT_SIZE]);
void lifecycle_discard(struct guard *guard, struct vip *draft);
/* The draft begins to work, in place of the VIP with its id if there is one. */
void lifecycle_commit(struct guard *guard, struct vip *draft);
/* A VIP of an earlier guard, with the deadlines that the kernel has for its addresses. */
void lifecycle_inherit(struct guard *guard, const struct vip_config *config, const int64_t *deadlines,
                       const struct guard_network *network);
/* Ends the VIPs that were stopped and have given everything up; the group may go with them. */
void lifecycle_reap(struct guard *guard, struct group *group);

/* --- agents.c: orders of agents --- */

void agents_order(struct guard *guard, const struct guard_event *event);
/* The result of making a macvlan interface. */
void agents_macvlan_made(struct guard *guard, const char *fault);

/* --- owner.c: orders of holdfastd, and its absence --- */

void owner_order(struct guard *guard, const struct guard_event *event);
void owner_inherit(struct guard *guard, const struct orders *orders);
void owner_present(struct guard *guard, bool present);
void owner_check_absence(struct guard *guard);

/* --- duty.c: the watchdog --- */

void duty_mind(struct guard *guard);
void duty_result(struct guard *guard, const struct guard_event *event);
void duty_end(struct guard *guard);

/* --- news.c: what clients are told --- */

void news_start(struct guard *guard);
void news_server_down(struct guard *guard, unsigned server, const char *why);
void news_clock(struct guard *guard, int64_t wall);
void news_tell_changes(struct guard *guard);
void news_tell_all(struct guard *guard, uint64_t client);
/* The VIPs with this vip_id_hash(), and their faulty addresses. */
void news_tell_only(struct guard *guard, uint64_t client, uint32_t hash);

#endif
