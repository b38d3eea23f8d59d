/* private.h - what the parts of a node share; nobody outside daemon/node/ includes it.
 *
 * node.c joins the parts and collects effects; executor.c carries out actions and publishes this node's
 * status; controller.c is the coordinator's work; request.c answers the control socket. */
#ifndef HF_NODE_PRIVATE_H
#define HF_NODE_PRIVATE_H

#include <inttypes.h>
#include <libxml/hash.h>
#include <string.h>
#include <syslog.h>

#include "daemon/cib/acl.h"
#include "daemon/cib/replica.h"
#include "daemon/node/local/agents.h"
#include "daemon/node/base/measures.h"
#include "daemon/node/base/message.h"
#include "daemon/node/node.h"
#include "daemon/node/coordinator/planner.h"
#include "daemon/node/coordinator/recovery.h"
#include "daemon/sched/history.h"
#include "daemon/sched/sched.h"
#include "daemon/transition/transition.h"
#include "fence/request.h"
#include "lib/buf.h"
#include "lib/xml.h"

/* Handles that the replica gives back in answers: the control socket's clients are below these. */
enum { TICKET_BIT_RESULT = 62, TICKET_BIT_OWN = 63 };
#define TICKET_RESULT (UINT64_C(1) << TICKET_BIT_RESULT) /* | sequence of the runner's result */
#define TICKET_OWN (UINT64_C(1) << TICKET_BIT_OWN)       /* | enum own_ticket */
enum own_ticket { OWN_NODES = 1, OWN_FAREWELL = 2, OWN_MARK = 3, OWN_STATE = 4 };

/* A transient attribute: the node is in maintenance because its daemon was gone, and nobody else wanted that.
 */
#define NODE_LEFT_ALONE HISTORY_LEFT_ALONE
/* The exit reason of an operation for which no agent could be called. */
#define NODE_NO_RUNNER "the agent runner is not there"

#define NODE_FEATURE_SET "3.19.0"

struct known_node {
    uint32_t id;
    char *name;
    unsigned departures; /* from the group, as seen here */
};

struct waiter {
    uint32_t from; /* node that asked */
    uint64_t ticket;
};

/* What a client asked and the coordinator must answer. */
struct question {
    enum node_message_kind kind; /* NODE_MESSAGE_SETTLE, CONFIRM, SHOOT or MOVE */
    uint64_t client;
    int64_t deadline;
    char *target; /* CONFIRM: the node that is said to be down; SHOOT: the one to fence; MOVE: the VIP */
    char *place;  /* MOVE: the node that is to have it, "" for any */
    int32_t action;
    cib_member asked; /* the coordinator */
};

/* A fencing operation of this coordinator that is under way, and where it stands in the CIB. */
struct fencing_record {
    uint64_t number; /* in the fencing machine */
    char *id;
    int64_t attempts; /* this one, and those before it that failed in the same way */
    struct node_boot boot; /* of the target, as it was known before any device was asked */
};

/* A fence agent that runs here for another coordinator, and decides about its target. */
struct foreign_run {
    uint32_t requester;
    uint64_t ticket;
    char *target, *device;
    bool left, rejoined; /* the target, since the agent began */
    enum fence_action action;
};

/* An operator who wants a node fenced, and waits for the verdict. */
struct shooter {
    uint64_t request; /* in the fencing machine */
    struct waiter waiter;
};

/* The environment of agents has it as OCF_RESKEY_CRM_meta_lease_token. */
#define LEASE_TOKEN_PARAM "CRM_meta_lease_token"

/* A member whose daemon is gone while its machine is still there. */
struct away {
    uint32_t id;
    int64_t awaited;  /* nothing is decided until then: most are back soon */
    int64_t deadline; /* then it counts as failed */
    bool given_up;
};

/* A machine that is not heard any more. */
struct lost_machine {
    uint32_t id;
    int64_t since; /* ms */
};

/* Every member keeps count of who is missing, so that the next coordinator does not begin to wait anew. */
struct absences {
    bool seen_view;      /* since this daemon began */
    int64_t takeover_at; /* ms: until then what a lost machine ran may run there still */
    struct away *away;
    size_t n_away, away_capacity;
};

struct executor {
    bool attached;  /* to the agent runner */
    bool listing;   /* its history was asked for: results wait in late, or an old history would undo them */
    bool published; /* this node's status is in the CIB of the present view */
    bool known;     /* ... and was delivered there: what is asked for before that was decided without it */
    struct agents agents; /* what is known of their meta-data */
    uint64_t calls;       /* the last call id given */
    struct operation_result *late;
    size_t n_late, late_capacity;
    struct operation
        *cancelling; /* recurring ones, each with the transition key of the action that cancels it */
    size_t n_cancelling, cancelling_capacity;
    struct cib_digest attributes_digest;
    char *kept; /* this node's <transient_attributes> as they last were while it was a member; or NULL */
};

/* When the runner's history is to be compared with this node's part of the CIB (audit.c). */
struct audit {
    int64_t at;    /* ms; 0: the daemon has just begun */
    int64_t last;  /* ms: when that was done last */
    uint64_t calls; /* the last call id at the last look */
    bool asked;    /* the history that comes is for that */
    bool differed; /* the last one did, */
    uint64_t call; /* in this call: the next that does so is believed */
};

struct vips;

struct lock_holder {
    uint32_t id;
    bool configured, owned;
    struct node_boot boot; /* the last that it said */
    uint8_t servers; /* enum node_servers_flag */
    uint64_t token;
};

/* An event for the replica that came up while its updates were carried out. */
struct pending_event {
    struct pending_event *next;
    struct cib_event event;
    char bytes[];
};

struct node {
    struct node_config config;
    int64_t now, wall;
    int utc_offset;
    struct node_effect *effects;
    size_t n_effects, effects_capacity;
    struct hf_buf bundle; /* orders that are not among them yet */
    int64_t bundle_at;    /* ms: in a large group it is not sent before, unless another message follows */

    uint32_t self;
    struct known_node *names;
    size_t n_names;
    char *cluster;
    struct node_member *members; /* without those that were expelled */
    size_t n_members;
    cib_member *expelled; /* the group may list them still */
    size_t n_expelled, expelled_capacity;
    bool corosync_quorate, lock_votes;
    struct node_lock lock;       /* what this node holds */
    struct lock_holder *holders; /* what the members said they hold */
    size_t n_holders, holders_capacity;
    bool lock_new;  /* there are lock servers since lately, and nobody had the lock yet */
    bool lock_used; /* somebody had it, since this daemon began */
    bool lock_wanted;
    bool was_quorate;    /* as quorum_note() saw it last */
    bool was_blind;      /* as quorum_look() did */
    bool guard_missing;  /* the guard has no configuration here */
    int guard_said;      /* of that: 1 all is well, -1 a trouble, 0 nothing yet */
    bool accepts_loss;   /* an operator does, for these members */
    uint32_t decider;    /* who else has the lock `cluster', as the guard knows it; 0: nobody */
    bool holder_away;    /* as quorum_note() saw it last: that one's daemon is not here, its machine is */
    int64_t quorum_left; /* ms: when quorum was lost, or not agreed on yet; 0: it was never there, or is */
    size_t lock_rank;
    int machines;
    uint32_t *heard;   /* these machines, by node id */
    int64_t notice_ms; /* in which all have noticed that one is lost */
    struct lost_machine *lost;
    size_t n_lost, lost_capacity;
    bool lost_outdated; /* others have decided since the status said what the lost machines run */

    struct cib_replica *replica;
    bool stepping; /* the replica: what comes up meanwhile waits in waiting */
    struct pending_event *waiting, **waiting_end;
    const char *asker;         /* the user whose request is being handled, borrowed; NULL: none */
    struct cib_acl *asker_acl; /* what it may do; NULL: everything */
    bool is_dc;
    cib_member dc;    /* who coordinated last */
    int quorum_said;  /* what was logged last: 1 yes, -1 no, 0 nothing */
    bool leaving;     /* asked to leave in good order */
    bool farewell;    /* everything is stopped: saying so, then gone */
    bool excused;     /* all nodes have heard that, and leave alone what runs on here: no watchdog is needed */
    int64_t leave_by; /* ms: leaves even if not told to */

    struct measures measures;
    struct controller *controller; /* NULL unless this node coordinates */
    int transition;                /* the last one's number: this daemon gives none twice */
    bool mirrored;         /* the planner's copy is the CIB as it was when the journal began */
    struct hf_buf journal; /* what happened to the CIB since the last run (planner.h) */
    struct absences absences;
    struct hf_buf peers; /* the record of peers.c, as it is on disk */
    struct executor executor;
    struct started *started; /* what the resources here were started with */
    xmlHashTable *started_by_name;
    struct looking *looking; /* probes that are under way */
    int64_t search_at;       /* ms: for what is not configured any more; 0: nothing of that is left */
    struct reload *reloads;  /* that wait for their agents' meta-data */
    struct audit audit;
    struct leases *leases;
    struct vips *vips;
    struct alerts *alerts;
    struct withheld *withheld;
    struct witness *witness;
    struct placements *placements;
    struct troubles *troubles;
    struct copies *copies;
    struct givenup *givenup;
    struct inquiry *inquiries; /* questions to all members that wait for answers */
    struct servers *servers;
    struct question *questions;
    size_t n_questions, questions_capacity;
    struct waiter *settles; /* the coordinator was asked for these: it is to hear that this node is done */
    size_t n_settles, settles_capacity;
    struct fence_tests *fence_tests;
    struct fencing *fencing;
    bool must_reset;          /* this node was told to fence itself */
    bool fencing_configured;  /* the machine has the present configuration */
    bool fencing_ruled;       /* that depends on rules, hence on the time and on attributes */
    struct waiter confirming; /* who is to be told whether a confirmation was believed */
    struct shooter *shooters;
    size_t n_shooters, shooters_capacity;
    uint64_t shots; /* asked for by operators so far */
    struct foreign_run *foreign;
    size_t n_foreign, foreign_capacity;
    struct fencing_record *records;
    size_t n_records, records_capacity;
};

/* --- node.c --- */

struct node_effect *node_effect_add(struct node *node, enum node_effect_type type);
/* The effect gets the bytes; buf is left empty. */
void node_effect_take(struct node_effect *effect, struct hf_buf *buf);
void node_log(struct node *node, int level, const char *format, ...) HF_PRINTF(3, 4);
void node_send(struct node *node, const struct node_message *message);
/* A message that is encoded already; takes the bytes. */
void node_send_bytes(struct node *node, struct hf_buf *bytes);
/* A reply to a client; error NULL is success with payload (XML text or NULL) and attributes. Takes error. */
void node_reply(struct node *node, uint64_t client, struct hf_error *error, const char *attributes,
                const char *payload);
/* "n1", or "node 7" for an id without a name; borrowed. */
const char *node_name(struct node *node, uint32_t id);
uint32_t node_id_by_name(const struct node *node, const char *name);
bool node_is_member(const struct node *node, uint32_t id);
/* Whether its machine is there, with a daemon or without. */
bool node_is_heard(const struct node *node, uint32_t id);
/* The id in decimal, as the CIB writes it, into text. */
const char *node_id_text(uint32_t id, char text[12]);
const xmlNode *node_cib(const struct node *node);
/* Tells the replica what quorum_now() has become. */
void node_quorum_changed(struct node *node);
/* Says good-bye and leaves; everything here is stopped. */
void node_farewell(struct node *node);
/* A cluster option's value; borrowed. */
const char *node_property(const struct node *node, const char *name, const char *missing);
bool node_fencing_enabled(const struct node *node);

/* --- replication.c --- */

/* Carries out what the replica's updates say, before or after what it is at. */
void node_replica_step(struct node *node, struct cib_event *event);
/* Brings a status update to the group; client 0 wants no answer. Empties update. */
void node_status_update(struct node *node, struct hf_buf *update, uint64_t client);
/* Brings a configuration change to the group. */
void node_change(struct node *node, uint64_t client, const char *change, size_t length, const char *origin);
/* Of a new view's members, those that were expelled stay so. */
void node_keep_expelled(struct node *node, const cib_member *members, size_t count);

/* --- lock_servers.c --- */

struct servers *servers_new(void);
void servers_free(struct servers *servers);
/* NODE_SERVERS. */
void servers_look(struct node *node, const struct node_servers *known);
/* What another member, or this one, said of them. */
void servers_heard(struct node *node, const struct node_message *message);
/* Members changed: how long the missing ones may go on by quorum counts from now. */
void servers_view(struct node *node);
/* enum node_servers_flag. */
uint8_t servers_flags(const struct node *node);
/* Quorum is no right to an address here any more. */
bool servers_are_taken(const struct node *node);
/* At the end of each step. */
void servers_settle(struct node *node);
int64_t servers_deadline(const struct node *node);

/* --- discarded_config.c --- */

struct givenup *givenup_new(void);
void givenup_free(struct givenup *givenup);
/* The replica has another configuration than before: what update says of the one before is taken. */
void givenup_replaced(struct node *node, struct cib_update *update);
/* There is another member in sync, who may know. */
void givenup_member(struct node *node);
void givenup_heard(struct node *node, uint32_t from, const struct node_message *message);
/* At the end of each step. */
void givenup_settle(struct node *node);
int64_t givenup_deadline(const struct node *node);

/* --- inquiry.c --- */

/* A client asks about the machines of all members. */
void ask_all(struct node *node, uint64_t client, const char *what);
/* A member does. */
void ask_heard(struct node *node, uint32_t from, const struct node_message *message);
void ask_answered(struct node *node, uint32_t from, const struct node_message *message);
/* The shell has the answer for that member. */
void ask_tell(struct node *node, uint32_t asker, uint64_t ticket, const char *text);
/* At the end of each step. */
void ask_settle(struct node *node);
int64_t ask_deadline(const struct node *node);
void ask_free(struct node *node);

/* --- config_copy.c --- */

struct copies *copies_new(const char *keys);
void copies_free(struct copies *copies);
/* The coordinator's key. */
void copies_key(struct node *node, const char *key);
/* Completes what the replica is to hear of quorum: none yet while it is not known what the lock servers keep. */
void copies_quorum(const struct node *node, struct cib_event *event);
/* The disk here has everything up to ticket. */
void copies_stored(struct node *node, uint64_t ticket, bool low);
/* What is to be stored here is to be kept there. */
void copies_persist(struct node *node, const struct node_effect *store);
/* The members exchange anew: who coordinates then opens it again. */
void copies_close(struct node *node);
void copies_heard(struct node *node, const struct node_copy *copy);
/* A lock server has come, or grants again at this time: it may have lost its copy. */
void copies_servers(struct node *node, int64_t at);
/* An operator goes on without what the lock servers keep and this node cannot read. */
struct hf_error *copies_accept_loss(struct node *node) HF_MUST_CHECK;
/* After each event. */
void copies_settle(struct node *node);
int64_t copies_deadline(const struct node *node);

/* --- executor.c --- */

void executor_attached(struct node *node);
void executor_detached(struct node *node);
/* Sees to it that this node's whole status gets into the CIB, as soon as that is possible. */
void executor_publish(struct node *node);
/* What the status has of this resource on this node, or NULL. */
const xmlNode *executor_history_of(const struct node *node, const char *resource);
/* The nvpair with this name among <transient_attributes>, or NULL. */
const xmlNode *executor_attribute(const xmlNode *attributes, const char *name);
/* The status has changed. */
void executor_status_applied(struct node *node);
/* The runner's history, for that. */
void executor_history(struct node *node, const struct operation_result *entries, size_t count);
void executor_perform(struct node *node, const struct operation *action);
void executor_result(struct node *node, const struct operation_result *result);
/* Runs an action, or has it wait for its lock. */
void executor_begin(struct node *node, const struct operation *action);
/* Hands an action to the runner. */
void executor_run(struct node *node, const struct operation *action);
/* Says in the CIB that an action is under way. */
void executor_announce(struct node *node, const struct operation *action);
/* Ends an action that was not run as failed, for this reason. */
void executor_fail(struct node *node, const struct operation *action, const char *reason);
/* Has the runner end a recurring operation. */
void executor_cancel(struct node *node, const struct operation *op);
/* What was done to the resource here is forgotten. */
void executor_forget(struct node *node, const char *resource);
/* A result that vip_judge() kept until it could be judged. */
void executor_judged(struct node *node, const struct operation_result *result);
/* Writes into the history that the guard did task by itself; lrm_resource is the resource's history and last
 * its last operation. Into scratch, or (NULL) into the CIB. */
void executor_record_move(struct node *node, const xmlNode *lrm_resource, const xmlNode *last,
                          const char *task, xmlDoc *scratch);
/* Writes into the history what the resource of op was started with, as if that was now and its agent could
 * not reload. */
void executor_record_start(struct node *node, const struct operation *op);
/* Adds the lock's term to the promotion that was recorded last. */
void executor_record_term(struct node *node, const xmlNode *lrm_resource, const xmlNode *last, uint64_t term);
/* What the daemon's earlier incarnation remembered; taken over, NULL is fine. */
void executor_take_attributes(struct node *node, xmlDoc *attributes);
/* The node leaves, and its transient attributes end with that. */
void executor_forget_attributes(struct node *node);
void executor_free(struct node *node);

/* Tells the coordinator how an action ended that leaves no trace in the CIB. */
void executor_done(struct node *node, const char *key, int rc, int status, const char *reason);

/* --- selffence.c --- */

/* Whether the others count on this node's watchdog to fence it. */
bool selffence_is_relied_on(const struct node *node);
/* From when target is missed here until its watchdog must have reset it; -1: it has none. */
int64_t selffence_reset_ms(const struct node *node, uint32_t target);
void selffence_ordered(struct node *node, uint32_t by);

/* --- witness.c --- */

struct witness *witness_new(void);
void witness_free(struct witness *witness);
/* True if the action must not begin yet: executor_begin() gets it later, or the coordinator a refusal. */
bool witness_take(struct node *node, const struct operation *action);
bool witness_holds(const struct node *node, const char *resource);
void witness_view(struct node *node, bool shrunk);
void witness_asked(struct node *node, uint32_t from, const struct node_message *message);
void witness_answered(struct node *node, uint32_t from, const struct node_message *message);
/* At the end of each step. */
void witness_settle(struct node *node);
int64_t witness_deadline(const struct node *node);

/* --- cleanup.c --- */

/* Forgets the failures on this node of a resource, with all that is in it ("": of all resources); refresh: everything
 * that was done to it. */
void node_cleanup(struct node *node, const char *resource, bool refresh);
/* Gives the monitors on this node of a resource, with all that is in it, a turn now. */
void node_hurry(struct node *node, const char *resource);

/* --- metadata.c --- */

/* Asks the agent of an action that is about to run, if it is time to. */
void metadata_ask(struct node *node, const struct operation *action);
/* Whether the operation's agent has yet to answer for the first time. */
bool metadata_awaited(struct node *node, const struct operation *op);
/* A new agent runner does not answer what its predecessor was asked. */
void metadata_forget_questions(struct node *node);
/* Reloads by the action that the agent has for it. */
void metadata_reload(struct node *node, const struct operation *action);
/* Whether the runner's resource of this name stands for such a question, whose answer metadata_result()
 * takes. */
bool metadata_is(const char *resource);
void metadata_result(struct node *node, const struct operation_result *result);
/* The history says of its start that the agent can reload, which is why that was decided, and it cannot.
 * Written anew without that, it leads to a restart. */
void metadata_restart(struct node *node, const struct operation *op);
void metadata_free(struct node *node);

/* --- start_records.c --- */

/* What an earlier incarnation of the daemon had its shell keep. */
void started_load(struct node *node, const struct node_kept *kept, size_t count);
/* The action as its agent must be called: with what its resource was started with.  Borrows from action and
 * from the record; the caller frees params, and nothing in it. */
struct operation started_dress(const struct node *node, const struct operation *action);
/* What the resource was started with; NULL: nothing is known. */
const struct operation *started_with(const struct node *node, const char *resource);
/* It is about to be run. */
void started_ran(struct node *node, const struct operation *action, uint64_t call_id);
/* Whether that last call is one of many probes under way, of something not started here.  Those are not recorded as
 * pending, which would double what all members read; audit.c makes up for it where one takes long. */
bool started_probes_in_bulk(const struct node *node, uint64_t call_id);
/* True if nobody is to hear of this result. */
bool started_result(struct node *node, const struct operation_result *result);
/* Looks for what was started here and is neither known to the agent runner, whose history entries is, nor
 * configured: nobody else would. */
void started_search(struct node *node, const struct operation_result *entries, size_t count);
/* Whether something that others would start, too, still runs here. */
bool started_any(const struct node *node);
/* Whether something was started here, and is not known to have stopped, that is not configured. */
bool started_has_orphans(const struct node *node);
/* The history of a resource was cleaned up. */
void started_forgotten(struct node *node, const char *resource);
/* Whether something is being searched for: what comes of it is not known yet. */
bool started_searching(const struct node *node);
/* The configuration changed: what has left it and is in no history is looked for. */
void started_configured(struct node *node);
void started_tick(struct node *node);
int64_t started_deadline(const struct node *node);
void started_free(struct node *node);
/* Whether an entry of the runner's history belongs into the CIB. */
bool executor_records(const struct operation_result *result);
/* Asks the runner for its history, unless that is on its way. */
void executor_ask_history(struct node *node);

/* --- peers.c --- */

void peers_load(struct node *node, const struct node_kept *kept, size_t count);
/* Whether something may run on that node, for all that this daemon and earlier ones have seen. */
bool peers_has(const struct node *node, uint32_t id);
void peers_status_applied(struct node *node);

/* --- audit.c --- */

/* This node's part of the CIB may not be what the runner has: they are compared soon. */
void audit_doubt(struct node *node);
/* Whether the runner's history says that this node's whole status must be written anew. */
bool audit_differs(struct node *node, const struct operation_result *entries, size_t count);
void audit_tick(struct node *node);
int64_t audit_deadline(const struct node *node);

/* --- controller.c --- */

/* Makes node->controller, or frees it, as node->is_dc says.  Any member may call the others. */
void controller_activate(struct node *node);
/* The scheduler must run, because of why; what is under way is given up. */
void controller_want(struct node *node, const char *why);
void controller_view(struct node *node, const struct node_event *event);
/* The machines that are heard changed; the members did not. */
void controller_machines(struct node *node);
void controller_status_applied(struct node *node, const void *update, size_t length);
/* A change or status update was applied to the CIB. */
void controller_applied(struct node *node, const struct cib_update *update);
/* The CIB is another one. */
void controller_replaced(struct node *node);
/* corosync.conf names other nodes. */
void controller_names(struct node *node);
/* The marks of lost members are in the CIB, or were refused. */
void controller_marked(struct node *node);
/* What this node wanted to add to <nodes> was refused. */
void controller_nodes_refused(struct node *node);
/* The scheduler has run. Takes what is in result. */
void controller_planned(struct node *node, struct planner_result *result);
void controller_done(struct node *node, const struct node_message *message);
void controller_settle(struct node *node, uint32_t from, uint64_t ticket);
/* A member has said all that it had to say when that was asked. */
void controller_caught_up(struct node *node, uint32_t member, const struct node_message *message);
/* An operator says that a node is down: believed only if its machine is not heard. */
void controller_confirm(struct node *node, uint32_t from, const struct node_message *message);
/* An operator wants a node fenced. */
void controller_shoot(struct node *node, uint32_t from, const struct node_message *message);
/* A member's daemon is not to be counted on any more, though its machine is there. */
void controller_expelled(struct node *node, uint32_t id);
/* This partition has got the lock: another one had it, perhaps. */
void controller_lock_gained(struct node *node);
/* What became of a fencing that was asked for with this number; failures: in a row, this one too. */
void controller_fenced(struct node *node, uint64_t request, bool done, int failures);
/* Appends to update the removal of a node's transient attributes. */
void controller_drop_transient(struct node *node, const char *id, struct hf_buf *update);
/* Runs what is due; called at the end of every step. */
void controller_run(struct node *node);
int64_t controller_deadline(const struct node *node);
/* NULL is fine. */
void controller_free(struct controller *controller);

/* --- fence_tests.c --- */

struct fence_tests *fence_tests_new(void);
void fence_tests_free(struct fence_tests *tests);
/* To the coordinator: an operator on node from wants a test. */
void fence_tests_asked(struct node *node, uint32_t from, const struct node_message *message);
/* The configuration changed. */
void fence_tests_configured(struct node *node);
/* This node coordinates a new set of members. */
void fence_tests_take_over(struct node *node);
/* A fencing needs the devices. */
void fence_tests_yield(struct node *node);
/* False if the agent did not run for a test. */
bool fence_tests_result(struct node *node, const struct fence_event *result);
/* At the end of each step. */
void fence_tests_settle(struct node *node);
int64_t fence_tests_deadline(const struct node *node);

/* --- fencing.c --- */

/* What this node's copy of the CIB says now, for an agent that runs here.  problems may be NULL. */
struct fence_config *fencing_read_config(struct node *node, struct hf_buf *problems);
/* Carries out FENCE_RUN or FENCE_FORGET, here or by a message. */
void fencing_order(struct node *node, const struct fence_update *update);
/* Tells the machine about configuration, members and the right to fence, as they are now. */
void fencing_refresh(struct node *node);
void fencing_request(struct node *node, const struct graph_action *action, uint64_t request);
/* An operator says that target is down; who is told is node->confirming. */
void fencing_confirm(struct node *node, const char *target);
/* An operator wants target fenced; from waits for the verdict under ticket. */
void fencing_shoot(struct node *node, uint32_t from, const struct node_message *message);
/* This node coordinates now: what its predecessor had under way has no outcome. */
void fencing_take_over(struct node *node);
void fencing_result(struct node *node, const struct node_fence_result *result);
void fencing_remote_result(struct node *node, const struct node_message *message);
/* Runs an agent here (or forgets it), if sender still coordinates. */
void fencing_ordered(struct node *node, cib_member sender, const struct node_message *order);
/* At the end of each step: an operation under way hears of members and of the right to fence. */
void fencing_settle(struct node *node);
void fencing_tick(struct node *node);
/* Frees what the node has about fencing. */
void fencing_end(struct node *node);

/* --- quorum.c --- */

/* Whether this partition may decide, as far as this node knows; the lock's term. */
enum cib_quorum quorum_now(const struct node *node, uint32_t *term);
/* So many members may be missing and the rest is still more than half of all configured nodes. */
unsigned quorum_spare(const struct node *node);
/* HF_NO_QUORUM if a client's change of the configuration must not be taken here now, whatever corosync says.
 */
struct hf_error *quorum_may_change(const struct node *node);
/* Whether most nodes' daemons are missing, so that these members may not know what was changed. */
bool quorum_is_blind(const struct node *node);
/* After each event: says so in status. */
void quorum_look(struct node *node);
/* An operator goes on without what only others know. */
struct hf_error *quorum_accept_loss(struct node *node) HF_MUST_CHECK;
void quorum_lock(struct node *node, const struct node_lock *lock);
/* Before the members agree on a new view: tells them what this node has. */
void quorum_begin_view(struct node *node);
/* What the guard says of locks: who has `cluster' is among it. */
void quorum_locks(struct node *node, const struct node_own_lock *locks, size_t count);
void quorum_view(struct node *node);
/* To the others: what this node has of the lock and of lock servers. */
void quorum_say(struct node *node);
/* What a member said last; NULL: nothing. */
const struct lock_holder *quorum_holder(const struct node *node, uint32_t id);
/* Whether some member has lock servers, and the lock is needed to decide. */
bool quorum_needs_lock(const struct node *node);
/* Whether this part has the lock, and too few machines for corosync to use it. */
bool quorum_wastes_lock(const struct node *node);
/* The coordinator of this part says that nothing runs in it which others would start: if the lock is wasted
 * here, it is given up. */
void quorum_drained(struct node *node);
/* To be called whenever quorum_now() may have changed. */
void quorum_note(struct node *node);
/* Only the lock is missing, and not for long: its last owner may be dead, and then a member gets it soon.
 * INT64_MAX or the time until then, ms. */
int64_t quorum_grace(const struct node *node);
void quorum_heard(struct node *node, uint32_t from, const struct node_message *message);
void quorum_boot_heard(struct node *node, uint32_t from, const struct node_message *message);
/* The last boot that a node has told of. */
struct node_boot quorum_boot_of(struct node *node, const char *name);
/* That boot was fenced: its locks need not run out. */
void quorum_revoke(struct node *node, const char *name, const struct node_boot *boot);

/* --- leases.c --- */

struct leases *leases_new(void);
void leases_free(struct leases *leases);
/* Reads from its parameters how the operation's resource stands to a lock. */
void leases_classify(struct operation *op);
/* True if the action is taken care of: it waits for its lock, or has failed for want of one. */
bool leases_take(struct node *node, const struct operation *action);
/* The runner got this call. */
void leases_ran(struct node *node, const struct operation *call);
void leases_result(struct node *node, const struct operation_result *result);
/* The runner's history, in the order of the calls, and its end. */
void leases_history(struct node *node, const struct operation_result *entry);
void leases_surveyed(struct node *node);
/* The token of a resource's lock, if it has one and this node owns it. */
bool leases_token(const struct node *node, const char *resource, uint64_t *token);
void leases_locks(struct node *node, const struct node_own_lock *locks, size_t count);
/* Does what follows from all that is known now. */
void leases_settle(struct node *node);
/* Whether an operation of this resource is announced, and waits for the lock. */
bool leases_waits(const struct node *node, const char *resource);
/* Whether the runner got a start or promotion of the resource after op. */
bool leases_gains_after(const struct node *node, const struct operation *op);
int64_t leases_deadline(const struct node *node);

/* --- access.c --- */

/* Whether the user whose request is being handled may send this <change>, or this update of the status. */
struct hf_error *access_change(const struct node *node, const xmlNode *change) HF_MUST_CHECK;
struct hf_error *access_status(const struct node *node, const struct hf_buf *update) HF_MUST_CHECK;
/* ... or have the history of a resource ("": of all) forgotten, */
struct hf_error *access_attribute(const struct node *node, const char *node_id, const char *name,
                                  const char *value) HF_MUST_CHECK;
struct hf_error *access_cleanup(const struct node *node, const char *resource) HF_MUST_CHECK;
/* ... or have something done to a node as such: what is the verb, */
struct hf_error *access_node(const struct node *node, const char *what, const char *name) HF_MUST_CHECK;
/* ... or have a VIP placed on a node. */
struct hf_error *access_place(const struct node *node, const char *resource, const char *to) HF_MUST_CHECK;

/* --- alert_watch.c --- */

struct alerts *alerts_new(void);
void alerts_free(struct alerts *alerts);
/* A change or status update was applied to the CIB. */
void alerts_applied(struct node *node, const struct cib_update *update);
/* The same for an update that only records operations. */
void alerts_results(struct node *node, const struct cib_update *update);
/* The CIB is that of the group. */
void alerts_in_sync(struct node *node);

/* --- vip.c --- */

/* Whether this is the agent of VIPs; provider may be NULL. */
bool vip_is(const char *class, const char *provider, const char *type);
void vip_init(struct node *node);
void vip_free(struct node *node);
/* The guard's news; expected but not attached: it is being looked for, or was lost. */
void vip_guard_news(struct node *node, const struct node_event *event);
/* Whether this node's status had better wait for the guard. */
bool vip_guard_awaited(const struct node *node);
/* What corosync says of quorum, to the guard. */
void vip_quorum(struct node *node);
void vip_hint(struct node *node, const char *name, bool fenced);
/* A VIP's monitor that finds nothing which the guard does not tell by itself. */
bool vip_is_backstop(const struct operation *call);
/* Adopts what the guard did by itself into a status that is being written anew. */
void vip_adopt_into(struct node *node, xmlDoc *scratch);
/* An operation was recorded. */
void vip_recorded(struct node *node, const char *resource, uint64_t call_id);
/* The term that a promotion of the resource here had: its lock's, or without one this node's; 0 for none. */
uint64_t vip_term(const struct node *node, const char *resource, const char *task);

enum vip_verdict {
    VIP_RECORD,    /* a result like any other */
    VIP_OUTDATED,  /* it judged a role that has changed since */
    VIP_WAIT,      /* kept: the guard's word decides, or time */
    VIP_LOST_RACE, /* a promotion that came too late: another node has the VIP, or this one cannot serve it */
};
/* again: it was kept already. */
enum vip_verdict vip_judge(struct node *node, const struct operation_result *result, bool again);
/* Whether a monitor of the same name and interval was started since the one that gave this result. */
bool vip_monitors_anew(const struct node *node, const struct operation_result *result);
/* Whether an entry of the runner's history may be published. */
bool vip_judge_history(struct node *node, const struct operation_result *result);
/* The promotion that was under way here has not come about, and that is no failure. */
void vip_not_promoted(struct node *node, const char *resource);
/* Whether an attribute is vip.c's or vip_move.c's: who lost this node may have made other arrangements, so
 * that what it said then is not said again. */
bool vip_is_own_attribute(const char *name);
/* The configuration or this node's status was changed. */
void vip_applied(struct node *node, bool configuration);
/* This node's status is being written anew. */
void vip_publish_again(struct node *node);

/* --- problems.c --- */

struct troubles *troubles_new(void);
void troubles_free(struct troubles *troubles);
/* text NULL: it is over. */
void troubles_take(struct node *node, const char *name, const char *text);
/* The same without a line in the log. */
void troubles_set(struct node *node, const char *name, const char *text);
/* Of those whose names begin so. */
bool troubles_any(const struct node *node, const char *prefix);
void troubles_end_all(struct node *node, const char *prefix);
void troubles_publish(struct node *node);
/* What the CIB says of this node was replaced. */
void troubles_publish_again(struct node *node);
/* The coordinator's word on a VIP here. */
void vip_priority(struct node *node, const struct node_message *message);
/* Tells the nodes what the plan makes of their VIPs' priorities, as far as it changed. */
void vip_distribute(struct node *node, const struct sched_output *plan);
/* The coordinator saw an operation of a resource. */
void vip_move_seen(struct node *node, const char *resource, const xmlNode *op);
/* ms: until then a VIP may be on its way from one node to another by itself. */
int64_t vip_moving_until(const struct node *node);
/* Whether the guard here has it and says that it is MASTER. */
bool vip_is_promoted(const struct node *node, const char *resource);
/* Does what is due; called at the end of every step. */
void vip_run(struct node *node);
int64_t vip_deadline(const struct node *node);

/* --- vip_move.c --- */

void vip_move_init(struct node *node);
void vip_move_free(struct node *node);
/* To the coordinator: a client of node from wants a VIP elsewhere (MOVE). */
void vip_move_asked(struct node *node, uint32_t from, const struct node_message *message);
/* Whether vip_move_run() has something to do because of the time. */
bool vip_move_due(struct node *node);
/* Takes back what is noted here of VIPs that have left. */
void vip_move_run(struct node *node);
int64_t vip_move_deadline(const struct node *node);

/* --- hidden_attributes.c --- */

struct withheld_request {
    const char *name, *value; /* value NULL: it goes */
    int64_t dampening_ms;
    bool is_private;
};
/* Appends what a client's attribute of this node is to change, if anything. */
void withheld_put(const struct node *node, const char *id, const struct withheld_request *request,
                  struct hf_buf *update);
/* Whether an attribute of this name is one that nobody decides by. */
bool withheld_is(const char *name);
/* The status changed; length 0: as a whole. */
void withheld_applied(struct node *node, const void *update, size_t length);
void withheld_tick(struct node *node);
int64_t withheld_deadline(const struct node *node);
struct withheld *withheld_new(void);
void withheld_free(struct withheld *withheld);

/* --- request.c --- */

void request_handle(struct node *node, uint64_t client, const char *text, size_t length);
void request_answered(struct node *node, const struct node_message *message);
void request_free(struct node *node);
/* Members or the coordinator changed: questions to the old one are asked again. */
void request_ask_again(struct node *node);
void request_tick(struct node *node);
/* Somebody asked the coordinator to tell when the cluster has settled: it must not answer before it knows
 * what this node does about messages that came before. */
void request_note_settle(struct node *node, uint32_t from, uint64_t ticket);
void request_catch_up(struct node *node);
int64_t request_deadline(const struct node *node);

#endif
