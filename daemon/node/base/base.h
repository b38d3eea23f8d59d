/* base.h - the services that all parts of a node use: effects, membership, the CIB and published problems.
 *
 * The layers are base/, quorum/, local/, coordinator/, alert/ and the files in daemon/node/ itself.  Each
 * calls only the layers before it, which tests/unit/pure.sh checks. */
#ifndef HF_NODE_BASE_BASE_H
#define HF_NODE_BASE_BASE_H

#include <inttypes.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "daemon/cib/acl.h"
#include "daemon/cib/replica.h"
#include "daemon/node/base/measures.h"
#include "daemon/node/base/message.h"
#include "daemon/node/node.h"
#include "daemon/sched/history.h"
#include "lib/buf.h"
#include "lib/xml.h"
#include "proto/event_record.h"

/* Handles that the replica returns in its answers.  Clients of the control socket have lower numbers. */
enum { TICKET_BIT_RESULT = 62, TICKET_BIT_OWN = 63 };
#define TICKET_RESULT (UINT64_C(1) << TICKET_BIT_RESULT) /* | sequence of the runner's result */
#define TICKET_OWN (UINT64_C(1) << TICKET_BIT_OWN)       /* | enum own_ticket */
enum own_ticket {
    OWN_NODES = 1,
    OWN_FAREWELL = 2,
    OWN_MARK = 3,
    OWN_STATE = 4,
    OWN_FENCED = 5,
    OWN_LEASE = 6,
    OWN_PARKING = 7,
    OWN_UNANSWERED = 8
};

/* A transient attribute: the node is in maintenance only because its daemon is gone. */
#define NODE_LEFT_ALONE HISTORY_LEFT_ALONE

/* The parameter in which a start order repeats the node's NODE_LEASE_TOKEN. */
#define NODE_TOKEN_IN_ORDER "CRM_meta_ordered_token"

#define NODE_FEATURE_SET "3.19.0"

struct known_node {
    uint32_t id;
    char *name;
    unsigned departures; /* from the group, as seen here */
};

/* A client that waits for the coordinator's answer. */
struct waiter {
    uint32_t from; /* the client's node */
    uint64_t ticket;
};

/* The cluster properties that every step needs. */
struct node_properties {
    struct cib_digest configuration; /* from which they were read */
    bool fencing_enabled, ignores_quorum;
};

struct node {
    struct node_config config;

    /* The current step */
    int64_t now, wall;
    int utc_offset;
    const char *asker;         /* the user whose request is being handled, borrowed; NULL: none */
    struct cib_acl *asker_acl; /* that user's permissions; NULL: unrestricted */
    struct node_effect *effects;
    size_t n_effects, effects_capacity;
    struct hf_buf bundle; /* orders that are not among the effects yet */
    int64_t bundle_at;    /* ms: the earliest time to send the bundle, unless another message follows */

    /* Membership, as corosync reports it */
    uint32_t self;
    uint64_t view; /* the name of the present view, which all its members compute alike */
    struct known_node *names;
    size_t n_names;
    char *cluster;
    struct node_member *members; /* without the expelled ones */
    size_t n_members;
    cib_member *expelled; /* the group may still list them */
    size_t n_expelled, expelled_capacity;
    uint32_t *heard;   /* the ids of the reachable machines */
    int machines;      /* their number */
    int64_t notice_ms; /* the time until all machines have noticed the loss of one */
    bool corosync_quorate, lock_votes;

    /* The CIB.  Any layer may submit an event, and the resulting updates may concern any other.  on_update is
     * therefore the one call that leads upwards. */
    struct cib_replica *replica;
    void (*on_update)(struct node *node, struct cib_update *update);
    bool stepping; /* updates are being handled, so new events are queued in waiting */
    struct pending_event *waiting, **waiting_end;
    struct node_properties cached;
    bool is_dc;
    cib_member dc;   /* the latest coordinator */
    int quorum_said; /* what was logged last: 1 quorum, -1 no quorum, 0 nothing */

    /* Shutdown */
    bool leaving;     /* a clean shutdown was requested */
    bool dismissed;   /* the coordinator has consented */
    bool farewell;    /* the resources have stopped, and the node is announcing its exit */
    bool excused;     /* all nodes have received that announcement, so no watchdog is needed */
    int64_t leave_by; /* ms: the node exits then, even without the coordinator's consent */

    struct measures measures;
    struct problems *problems;

    /* The state of the upper layers.  Each type is defined only where it is used. */
    struct quorum *quorum;
    struct local *local;
    struct coordinator *coordinator;
    struct controller *controller; /* NULL unless this node coordinates */
    struct alerts *alerts;
    struct requests *requests;
    struct inquiry *inquiries;
};

/* --- cib_access.c --- */

const xmlNode *node_cib(const struct node *node);
/* The <node_state> of the node with this id, or NULL. */
const xmlNode *node_cib_state(const struct node *node, uint32_t id);
/* When the resource has last failed on the node with this state, in epoch seconds; or 0. */
int64_t node_last_failure(const xmlNode *state, const char *resource);
/* A cluster option's value; borrowed. */
const char *node_property(const struct node *node, const char *name, const char *missing);
bool node_fencing_enabled(const struct node *node);
/* Sets node->cached.  node_replica_step() repeats this after each change of the configuration. */
void node_read_properties(struct node *node);
/* Submits an event to the replica, and passes the resulting updates to node->on_update. */
void node_replica_step(struct node *node, struct cib_event *event);
/* Sends a status update to the group, and empties update.  Client 0 gets no answer. */
void node_status_update(struct node *node, struct hf_buf *update, uint64_t client);
/* The same for an update that may wait so long for further ones, so that they share a message. */
void node_status_update_within(struct node *node, struct hf_buf *update, uint64_t client, int64_t ms);
/* Sends a configuration change to the group. */
void node_change(struct node *node, uint64_t client, const char *change, size_t length, const char *origin);

/* --- effects.c --- */

struct node_effect *node_effect_add(struct node *node, enum node_effect_type type);
/* The effect gets the bytes; buf is left empty. */
void node_effect_take(struct node_effect *effect, struct hf_buf *buf);
void node_log(struct node *node, int level, const char *format, ...) HF_PRINTF(3, 4);
/* Gives the line that node_log() has just added its meaning for the timeline. */
void node_record(struct node *node, struct event_record record);
/* Sends the orders that node_send() has collected. */
void node_send_bundle(struct node *node);
/* A message that is encoded already; takes the bytes. */
void node_send_bytes(struct node *node, struct hf_buf *bytes);
void node_send(struct node *node, const struct node_message *message);
/* A reply to a client; error NULL is success with payload (XML text or NULL) and attributes. Takes error. */
void node_reply(struct node *node, uint64_t client, struct hf_error *error, const char *attributes,
                const char *payload);

/* --- membership.c --- */

/* The id in decimal, as the CIB writes it, into text. */
const char *node_id_text(uint32_t id, char text[12]);
/* Returns a placeholder for an id without a name.  The result is borrowed. */
const char *node_name(const struct node *node, uint32_t id);
uint32_t node_id_by_name(const struct node *node, const char *name);
/* Whether corosync.conf has the node. */
bool node_is_configured(const struct node *node, uint32_t id);
/* Whether the machine is reachable, with or without a daemon. */
bool node_is_heard(const struct node *node, uint32_t id);
bool node_is_member(const struct node *node, uint32_t id);
/* Whether it is a member whose daemon should have spoken by now. */
bool node_is_late(const struct node *node, uint32_t id);
/* Whether the node left cleanly. */
bool node_left_cleanly(const struct node *node, uint32_t id);
/* Removes the expelled members from a new view. */
void node_keep_expelled(struct node *node, const cib_member *members, size_t count);
void node_expel(struct node *node, cib_member member);

/* --- problems.c --- */

struct problems *problems_new(void);
void problems_free(struct problems *problems);
/* Logs and records a problem.  A NULL text resolves it. */
void problems_take(struct node *node, const char *name, const char *text);
/* Like problems_take(), but does not log. */
void problems_set(struct node *node, const char *name, const char *text);
/* Whether an unresolved problem's name starts with prefix. */
bool problems_any(const struct node *node, const char *prefix);
/* The problem in one line, or NULL. */
const char *problems_text(const struct node *node, const char *name);
bool problems_would_change(const struct node *node, const char *name, const char *text);
void problems_end_all(struct node *node, const char *prefix);
/* This node's status in the CIB was replaced. */
void problems_publish_again(struct node *node);
/* Writes the changes to the CIB.  Call only while this node's status is published. */
void problems_publish(struct node *node);

#endif
