/* node.h - one node of the cluster as a pure object: events in, effects out.
 *
 * This is holdfastd without its sockets, files and clocks.  It joins the replicated CIB (daemon/cib), the
 * scheduler (daemon/sched), the walk of a transition (daemon/transition) and the bookkeeping of local agents
 * into one state machine.  The daemon (daemon/holdfastd) and the simulation (tests/sim) are shells around
 * it: each turns what happened into a struct node_event, calls node_step() and performs the effects in their
 * order.
 *
 * Who does what: every node applies the same changes and publishes its own part of the status.  The oldest
 * member in sync coordinates: it marks lost members, runs the scheduler, and walks the transition by sending
 * actions to the nodes that carry them out.  Results come back as changes of the status, so that a new
 * coordinator knows all that its predecessor knew. */
#ifndef HF_NODE_NODE_H
#define HF_NODE_NODE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/cib/log.h"
#include "proto/checkd/watch.h"
#include "proto/facts/facts.h"
#include "proto/guard/vip.h"
#include "proto/runner/protocol.h"
#include "lib/error.h"
#include "proto/attributes.h"
#include "proto/node_lease.h"

struct alert_call;
struct findings;
struct node;
struct planner_job;
struct planner_result;

/* What a NODE_KEEP effect said last of a resource. */
struct node_kept {
    const char *resource;
    const void *bytes;
    size_t length;
};

struct node_config {
    uint32_t self, pid; /* this member of the group: corosync's node id, process id */
    const char *name;   /* of this node; copied */
    char uuid[37];      /* of this incarnation of the daemon; names its transitions */
    xmlDoc *attributes; /* what an earlier one said last with NODE_REMEMBER, or NULL; taken over */
    const struct node_kept *kept; /* what is left of earlier ones' NODE_KEEP; only read by node_new() */
    size_t n_kept;
    bool logs_health; /* verdicts and moves are logged even if no alert reports them */
    const char *copy_keys; /* what NODE_COPY_KEYS said last, or what the shell made; NULL: none.  Only read by node_new() */
};

/* A member of the group, in the terms of corosync. */
struct node_member {
    uint32_t id;
    uint32_t pid;
    bool machine_lost; /* of those that left: the machine went, not only its daemon */
};

/* One life of a machine, as the lock servers know it. */
struct node_boot {
    bool known;
    uint8_t id[16];
};

struct node_name {
    uint32_t id;
    const char *name;
};

enum node_input {
    NODE_VIEW,           /* members changed */
    NODE_QUORUM,         /* quorum changed, members did not */
    NODE_PINGED,         /* the local corosync has answered a NODE_PING effect */
    NODE_NAMES,          /* the configured nodes and their names */
    NODE_MESSAGE,        /* a message of the group was delivered */
    NODE_REQUEST,        /* a client of the control socket asks */
    NODE_STORED,         /* a NODE_STORE effect was carried out, or failed */
    NODE_RUNNER_THERE,   /* the agent runner was reached */
    NODE_RUNNER_LOST,    /* the connection to it is gone */
    NODE_RUNNER_HISTORY, /* the answer to NODE_LIST: all that the runner knows */
    NODE_RESULT,         /* an agent's operation ended */
    NODE_LOCK,           /* what the guard says of the lock `cluster` changed */
    NODE_OWN_LOCKS,      /* what it says of all locks that it was told to get, and of who else has `cluster' */
    NODE_WATCHDOG_NEWS,  /* what it says of the watchdog changed */
    NODE_LEASE_NEWS,     /* it has reported the node lease */
    NODE_VIPS,           /* what the guard says of VIPs changed, or the guard was reached or lost */
    NODE_FENCED,         /* a fence agent ended */
    NODE_PLANNED,        /* a NODE_PLAN effect was carried out */
    NODE_SERVERS,        /* what the shell knows of lock servers that are nodes changed */
    NODE_COPY,           /* what the lock servers say of the copy of the configuration that they keep */
    NODE_TOLD,           /* what a NODE_TELL effect asked for */
    NODE_TROUBLE,        /* the machine has a trouble that is nobody's fault here, or has it no more */
    NODE_REPORTED,       /* a NODE_REPORT effect was carried out */
    NODE_ALERTED,        /* the program of a NODE_ALERT effect with a ticket has ended */
    NODE_FACTS,          /* the facts that one source reports about the machine changed */
    NODE_UNIT,           /* a unit in the list of node_units() became active or inactive */
    NODE_PROXY,          /* a local proxy looks different than before */
    NODE_CHECKED,        /* a check in the list of node_checks() has a verdict */
    NODE_UNWATCHED,      /* the watcher of a VIP's tracked items has died or hangs */
    NODE_SHUTDOWN,       /* this node shall leave in good order */
    NODE_TICK,           /* node_deadline() was reached */
};

/* Whether a node serves without a majority, at an administrator's request (quorum/serve_alone.c). */
enum node_alone {
    NODE_NOT_ALONE,
    NODE_ALONE,
    NODE_ALONE_WITH_SERVERS, /* a majority of the lock servers has granted its locks */
};

/* The lock `cluster`, as the guard of this node sees it. */
struct node_lock {
    enum node_alone alone;
    struct node_boot boot; /* of this machine */
    bool configured; /* there are lock servers */
    bool is_arranged; /* ... which are the nodes: quorum needs the lock from when somebody had it first */
    bool is_new;      /* ... and came while this daemon ran */
    bool owned;
    uint64_t token; /* its term */
    uint32_t lease_ms;
    /* Without fencing: how long what a machine ran may run on once it has lost the lock, or the members that
     * have it.  Nothing is decided for so long. */
    uint32_t drain_ms;
    bool drains;          /* guard.conf sets drain_ms explicitly */
};

/* The watchdog, as the guard of this node reported it last. */
struct node_watchdog {
    enum {
        NODE_WATCHDOG_NONE,
        NODE_WATCHDOG_UNKNOWN, /* guard.conf names one, but the guard has not reported yet */
        NODE_WATCHDOG_IDLE,
        NODE_WATCHDOG_MISSING, /* the guard could not arm it */
        NODE_WATCHDOG_ARMED,
    } state;
    bool is_current;   /* the guard is connected */
    bool is_on_duty;   /* it is armed because a daemon needed it, and not only because it cannot be stopped */
    uint32_t reset_ms; /* the time until the reset if this node does not stop its resources */
    const char *fault; /* why it is missing */
};

/* The lock of a resource with requires=lease, as the guard of this node sees it; or, for its holder, `cluster'. */
struct node_own_lock {
    const char *name; /* rsc/ID, NODE_CLUSTER_LOCK, or the lock of another node's lease */
    bool owned;
    int64_t until; /* ms; renewals are reported only for the locks of other nodes */
    uint64_t token;
    const char *holder; /* who else has it, as far as is known; "" */
};

/* The lock servers that the nodes are for each other, as far as this machine knows (daemon/node/quorum/lock_servers.c).  The texts
 * are the shell's: the node only hands them on. */
struct node_servers {
    const char *kept;   /* what NODE_TAKE_SERVERS said last, in whichever life of the daemon; "" */
    const char *offer;  /* what this node would have all take, because it reaches all of them; "" */
    uint8_t flags;      /* enum node_servers_flag of message.h */
    uint32_t notice_ms; /* the longest time until a node notices that it lost quorum */
    bool has_arbiter;   /* guard.conf names one */
};

/* What became of the copy of the configuration at a majority of the lock servers. */
struct node_copy {
    enum {
        NODE_COPY_OPENED, /* for the opening with this ticket: saved is what they keep, and only this node writes */
        NODE_COPY_KEPT,   /* everything up to ticket is durable there */
        NODE_COPY_LOST,   /* no majority of them can be written, or another opened it: why */
        NODE_COPY_NONE,   /* they are of the first release, which keeps none: why */
    } what;
    uint64_t ticket;
    struct cib_saved *saved; /* what it has is taken */
    const char *why;
};

/* What the watchdog must know (guard's struct guard_alive). */
struct node_duty {
    bool known;  /* false: what runs here is not known yet, and nothing can be said */
    bool needed; /* something runs here that must not outlive a lock, and no fence device would see to it */
    bool late;   /* the lock is lost, or the quorum, and not all of that has stopped */
};

/* The systemd units that the shell must watch, or the checks that it must run. */
struct node_list {
    uint64_t generation; /* changes with the list; 0 until it is known */
    const char *list;    /* in the format of proto/systemd/watch.h or proto/checkd/watch.h */
};

/* One look at a proxy of ocf:holdfast:haproxy or nginx. */
struct node_proxy {
    const char *resource;
    int group; /* its process group */
    bool has_listened; /* on a TCP port, since that group was started */
    bool has_ready_workers; /* nginx: none of them is dead, stopped, blocked or out of descriptors */
    bool is_master_stopped; /* by a signal */
    enum node_proxy_state {
        PROXY_UNSEEN,
        PROXY_ANSWERS, /* on its stats socket */
        PROXY_RUNS,    /* nothing more is known */
        PROXY_STUCK,   /* a worker that should accept clients is stopped, blocked or out of descriptors */
        PROXY_CLOSED,  /* it has been paused or is shutting down, and no longer listens for clients */
        PROXY_GONE,
    } state;
    bool is_pushing; /* a push of files is under way, and the nodes reload in turn */
    const struct haproxy_clients *clients; /* of the configuration that HAProxy has loaded; NULL for nginx */
    const char *rivals;                    /* with clients: ADDRESS:PORT, ... where another process takes its clients */
    const struct haproxy_health *health;   /* valid with PROXY_ANSWERS */
};

/* What became of a NODE_FENCE effect; run and requester are the effect's ticket and client. */
struct node_fence_result {
    uint64_t run;
    uint32_t requester;
    int exit_status; /* of the agent */
    bool timed_out;
    const char *output, *reason; /* its standard output, its standard error; may be NULL */
};

struct node_event {
    enum node_input type;
    int64_t now;    /* monotonic, ms */
    int64_t wall;   /* epoch seconds, for what is written into the CIB */
    int utc_offset; /* seconds east of UTC: rules of the CIB speak of local time */
    union {
        struct {
            const struct node_member *members, *joined, *left;
            int n_members, n_joined, n_left;
            const uint32_t *heard; /* machines, whether or not a daemon runs on them */
            int machines;          /* how many */
            uint32_t notice_ms;    /* in which corosync has noticed on all nodes that one is lost */
            bool quorate;
            bool lock_votes; /* the lock is a quorum device of corosync's: quorate says what it says */
            uint64_t ring;
        } view; /* NODE_VIEW; NODE_QUORUM uses heard and what is below it */
        struct {
            const struct node_name *names;
            int count;
            const char *cluster;
            uint32_t notice_ms; /* as in view */
        } names;
        struct {
            uint32_t from, pid;
            const void *bytes;
            size_t length;
        } message;
        struct {
            uint64_t client;  /* to be named in the reply */
            const char *user; /* who asks; NULL: root */
            const char *const *groups; /* of the system, that this user is in */
            size_t n_groups;
            const char *text;
            size_t length;
        } request;
        struct {
            uint64_t ticket;
            bool low;            /* as cib_store_append() said */
            const char *failure; /* NULL: it is on disk */
        } stored;
        struct {
            const struct operation_result *entries;
            size_t count;
        } history;
        struct {
            const char *name; /* one word */
            const char *text; /* a sentence; NULL: it is over */
        } trouble;
        struct {
            enum fact_source source;
            const char *text; /* replaces the source's earlier facts */
            bool is_urgent;   /* they must reach the coordinator before the next result does */
        } facts;
        struct {
            const char *resource;
            bool active, is_starting; /* a unit that is starting counts as active too */
        } unit;
        struct {
            uint32_t asker;  /* client of the effect, */
            uint64_t ticket; /* and its ticket */
            const char *text;
        } told;
        struct {
            uint64_t ticket;
            int status;         /* the exit status */
            const char *reason; /* of a failure, without secrets */
        } alerted;
        const struct findings *findings; /* NULL if no report could be built */
        const struct operation_result *result;
        const struct node_proxy *proxy;
        const struct check_report *checked;
        const char *unwatched; /* the VIP's id */
        const struct node_copy *copy;
        const struct node_servers *servers;
        const struct node_fence_result *fenced;
        const struct node_lock *lock;
        const struct node_watchdog *watchdog;
        struct {
            const struct node_lease *report; /* NULL: the guard is too old */
            bool is_first;                   /* on this connection */
        } node_lease;
        struct planner_result *planned; /* what it has is taken */
        struct {
            const struct node_own_lock *list;
            size_t count;
            int64_t servers_at; /* ms: when the last lock server that answers came, or grants again */
        } own_locks;
        struct {
            bool expected; /* there is a guard, or is to be */
            bool missing;  /* there is no guard.conf, and no guard that had one */
            bool attached; /* it is reached, and the list is complete */
            bool silent;   /* it has said nothing for a lease, so the list is out of date */
            const struct vip_state *list;
            size_t count;
            uint32_t notice_ms; /* under quorum two nodes may be MASTER for so long, or some times that */
            uint32_t lease_ms;
        } vips;
    };
};

enum node_effect_type {
    NODE_SEND,       /* bytes to the group */
    NODE_PING,       /* find out whether the local corosync responds at all; if so, answer with NODE_PINGED */
    NODE_LEAVE_GROUP, /* continue as a group of one, and rejoin when corosync answers;
                         level 1: and not before NODE_REJOIN_GROUP */
    NODE_REJOIN_GROUP,
    NODE_STORE,      /* make bytes durable: a snapshot, or records for the log; answer with NODE_STORED */
    NODE_COPY_OPEN,  /* learn what the lock servers keep of the configuration, and be the only one who writes
                        it, for the term in the low half of ticket; bytes are the keys that seal it, interval_ms is the
                        term of what is  here; answer with NODE_COPY */
    NODE_COPY_PUT,   /* as NODE_STORE, there; answer with NODE_COPY */
    NODE_COPY_CLOSE, /* nothing is to be written there any more */
    NODE_COPY_KEYS,  /* bytes are the keys from now on, also after a restart */
    NODE_TAKE_SERVERS, /* bytes say which lock servers are used from now on, also after a restart: quorum is
                          no right any more when this is done */
    NODE_SERVE_LOCKS,  /* the lock server here gets the key that is in these bytes, too; level 1: the cluster
                          is new to it,  and begins at the term called ticket */
    NODE_REPLY,        /* bytes are the answer to client */
    NODE_GIVE_UP,   /* bytes, a snapshot of a configuration that others did not take over, are to be kept for
                       somebody to look at */
    NODE_KEEP,      /* bytes are to be on disk, readable for nobody else, before what follows is done to
                       resource; NULL: what was kept of it is to go */
    NODE_RUN,       /* call to the agent runner */
    NODE_CANCEL,    /* call to the runner: its resource, task and interval */
    NODE_FORGET,    /* resource to the runner */
    NODE_HURRY,     /* resource to the runner: what its monitors look at has changed */
    NODE_LIST,      /* ask the runner for its history */
    NODE_ACK,       /* ticket: results up to this sequence are safe */
    NODE_WANT_LOCK, /* take part in the lock called resource, with interval_ms as the rank: 0 bids first;
                       level 1: nothing runs under it yet (local/standby.c) */
    NODE_UNWANT_LOCK,     /* give the lock called resource up: all that it was for has stopped */
    NODE_ORDER_LEASE,     /* lease_order to the guard */
    NODE_VIP_PRIORITY,    /* tell the guard: of VIP resource, level is the priority (0: never by itself),
                             interval_ms the rank, ticket has enum vip_priority_flag */
    NODE_QUORATE,      /* tell the guard: whether corosync counts this partition as quorate, level 1 or 0 */
    NODE_SERVE_ALONE,  /* tell the guard: level 1 begins, 0 ends; ticket is the term of the configuration */
    NODE_REVOKE,       /* tell the guard: this boot of node resource was fenced */
    NODE_HINT,         /* tell the guard: node resource is not heard any more; level 1: it was fenced */
    NODE_TEST_GUARD,   /* find out whether the guard works; if not, a NODE_VIPS event calls it silent */
    NODE_FENCE,        /* run fence agent resource with bytes as its input, for at most interval_ms */
    NODE_FENCE_FORGET, /* the run called ticket is not wanted any more */
    NODE_PLAN,         /* planner_run() job beside the node; answer with NODE_PLANNED */
    NODE_ALERT,        /* run the program of alert (daemon/node/alert/alert.h) */
    NODE_REPORT,       /* build the report of status/ with bytes as its <node>; answer with NODE_REPORTED */
    NODE_TELL,         /* a member asks what bytes say, about this machine; answer with NODE_TOLD */
    NODE_REMEMBER,     /* bytes, <transient_attributes> or "", are for the next incarnation of the daemon */
    NODE_LOG,          /* bytes are a line for the log, of syslog priority level; resource is its typed
                          record (proto/event_record.h), or NULL */
    NODE_EXIT,         /* leave the group and end; level is the exit status */
};

struct node_effect {
    enum node_effect_type type;
    char *bytes; /* NUL-terminated where it is text */
    size_t length;
    uint64_t client, ticket;
    bool snapshot;
    int level;
    struct operation *call;
    struct planner_job *job;
    struct alert_call *alert;
    char *resource;
    uint32_t interval_ms;
    struct node_boot boot; /* REVOKE */
    struct node_lease_order lease_order;
};

/* saved: what the store had; its document is taken over. */
struct node *node_new(const struct node_config *config, struct cib_saved *saved);
/* NULL is fine. */
void node_free(struct node *node);
/* Carries out one event. The effects belong to the node until the next step. */
const struct node_effect *node_step(struct node *node, const struct node_event *event, size_t *count);
/* When node_step() must be called with NODE_TICK, monotonic ms; INT64_MAX for never. */
int64_t node_deadline(const struct node *node);
/* Asked after each step. */
struct node_duty node_duty(const struct node *node);
/* Asked after each step. */
struct node_list node_units(const struct node *node);
struct node_list node_checks(const struct node *node);
/* Whether one of these nodes owns the lock `cluster', as far as is known. */
bool node_lock_among(const struct node *node, const uint32_t *ids, size_t count);
/* A lease of this node was extended when so much was left of it: only counted. */
void node_lease_extended(struct node *node, int64_t left_ms);
/* Whether resources run here, or may. */
bool node_runs_something(const struct node *node);
/* For tests and the shell's own questions. */
const struct cib_replica *node_replica(const struct node *node);
/* Whether a configured node is not a member, or messages are overdue. */
bool node_misses_others(const struct node *node);
/* Nothing is left to do: as far as this node, if it coordinates, knows. */
bool node_settled(const struct node *node);

#endif
