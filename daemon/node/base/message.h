/* message.h - what the nodes of a group say to each other besides changes of the CIB.
 *
 * Pure.  Every message of the group begins with a version and a kind; the CIB's replica has one kind for
 * itself and reads and writes its own bytes (daemon/cib/replica.h).  All messages are delivered to all
 * members in one agreed order, also to their sender; `to` says whom it concerns. */
#ifndef HF_NODE_BASE_MESSAGE_H
#define HF_NODE_BASE_MESSAGE_H

#include <stdbool.h>
#include <stdint.h>

#include "daemon/operation/operation.h"
#include "lib/buf.h"
#include "lib/error.h"
#include "lib/wire.h"

/* The status of NODE_MESSAGE_PRIORITY is the rank, plus this many times the flags (enum vip_priority_flag).  A node
 * before version 0.4.0 looks only at the lowest byte. */
enum { NODE_RANK_FLAGS = 256 };

enum node_message_kind {
    NODE_MESSAGE_REPLICA = 1, /* bytes are the replica's */
    NODE_MESSAGE_ACTION = 2,  /* coordinator to a node: carry this out */
    NODE_MESSAGE_DONE = 3,    /* a node to the coordinator: an action that leaves no trace in the CIB ended */
    NODE_MESSAGE_CLEANUP = 4, /* everybody: forget failures or history of a resource */
    NODE_MESSAGE_SETTLE = 5,  /* to the coordinator: tell when there is nothing left to do */
    NODE_MESSAGE_SETTLED = 6, /* coordinator's answer to SETTLE or CONFIRM */
    NODE_MESSAGE_EXIT = 7,    /* coordinator to a node: everything is stopped, leave */
    NODE_MESSAGE_FENCE = 8,   /* coordinator to a node: run a fence agent, or forget that you were asked */
    NODE_MESSAGE_FENCED = 9,  /* its result */
    NODE_MESSAGE_CONFIRM = 10,  /* to the coordinator: an operator says that a node is down */
    NODE_MESSAGE_LOCK = 11,     /* what the sender holds of the lock `cluster` */
    NODE_MESSAGE_PRIORITY = 12, /* coordinator to a node: what the scores make of a VIP there */
    NODE_MESSAGE_HINT = 13,     /* everybody: a node was fenced, its VIPs are free */
    NODE_MESSAGE_SHOOT = 14,    /* to the coordinator: an operator wants a node fenced */
    NODE_MESSAGE_DRAINED =
        15, /* everybody: nothing needs the lock `cluster` here any more (quorum_drained()) */
    NODE_MESSAGE_CAUGHT_UP = 16, /* to the coordinator: what the sender had to say before SETTLE is said */
    NODE_MESSAGE_MOVE = 17,      /* to the coordinator: an operator wants a VIP on another node */
    NODE_MESSAGE_HURRY = 18,     /* everybody: the monitors of a resource have a turn now */
    NODE_MESSAGE_KEY = 19,       /* coordinator to everybody: what seals the copy at the lock servers (config_copy.c) */
    NODE_MESSAGE_SERVERS = 20,   /* everybody: the lock servers that the nodes are for each other (lock_servers.c) */
    NODE_MESSAGE_PAST = 21,      /* everybody: did this change lead to the configuration; its answer (discarded_config.c) */
    NODE_MESSAGE_ASK = 22,       /* everybody: something about the members' machines (inquiry.c) */
    NODE_MESSAGE_TOLD = 23,      /* the answer, to who asked */
    NODE_MESSAGE_WITNESS = 24,   /* everybody: confirm what the sender has recorded so far (witness.c) */
    NODE_MESSAGE_WITNESSED = 25, /* everybody: the sender has all that came before this question */
    NODE_MESSAGE_BUNDLE = 30,    /* bytes are messages, each for one node: u32 node, u32 length, the message */
    NODE_MESSAGE_BOOT = 32,      /* everybody: the boot id of the sender's machine (quorum.c) */
    NODE_MESSAGE_STANDBY = 40,    /* coordinator to a node: run action if its lock's owner fails; text lists prerequisites */
    NODE_MESSAGE_STAND_DOWN = 41, /* coordinator to a node: all such orders are withdrawn */
    NODE_MESSAGE_PULSE = 42,      /* a node to itself, numbered by ticket (standby.c) */
    NODE_MESSAGE_TERMS = 50,      /* coordinator to a node: what the plan means for its node lease */
};

/* How a member stands to such lock servers.  It says so with LOCK, where a member of the first release hears nothing. */
enum node_servers_flag {
    NODE_SERVERS_TAKES = 1,  /* it would use them */
    NODE_SERVERS_REACHES = 2, /* it reaches those that it would have all use */
    NODE_SERVERS_USES = 4,   /* its guard does: quorum gives no address there any more */
    NODE_SERVERS_SERVES = 8, /* the lock server there has the key */
    NODE_SERVERS_ALONE = 16,    /* it serves alone */
    NODE_SERVERS_MAJORITY = 32, /* ... but has its locks from a majority of the lock servers */
};

/* A fence agent's call.  The node that runs it makes the agent's input from its own copy of the
 * configuration: no password is in a message. */
struct node_fencing {
    bool forget;     /* the run with this ticket is not wanted any more; the rest is empty */
    char *device;    /* id of the fence device */
    uint8_t action;  /* enum fence_action */
    char *target;    /* name of a node, "" for none */
    char *parameter; /* the agent's parameter for the target, "" for none */
    bool decides;    /* if it succeeds, the target is fenced */
    uint32_t timeout_ms;
};

struct node_message {
    enum node_message_kind kind;
    uint32_t to; /* node id, 0 for everybody */
    /* REPLICA, BUNDLE: borrowed from the decoded bytes */
    const void *bytes;
    size_t length;
    struct operation action;     /* ACTION, STANDBY */
    struct node_fencing fencing; /* FENCE */
    /* DONE: transition key, exit code, execution status, exit reason.  CLEANUP: text is the resource or "".  HURRY: text is the resource.
     * SETTLED: rc is an enum hf_error_kind, text why.  CONFIRM: text is the node's name.
     * SHOOT: text is the node's name, rc an enum fence_action.  FENCE_STATUS asks for a test of the node or
     * device in text, or of all; the text of SETTLED is its report.
     * MOVE: text is the VIP, key the node's name or "".
     * CAUGHT_UP, WITNESSED: rc is the asker's node, ticket its number.
     * ASK: text is the question, ticket the asker's number.  TOLD: text is the answer, ticket the same number.
     * PAST: ticket is the change's number, text its digest, rc an enum cib_past_verdict.
     * LOCK: rc 1 if it is held, status 1 if lock servers are configured, ticket the token; servers are flags.
     * SERVERS: text says which and with which key, rc 1 if the lock servers have the key from now on, status 1 if
     * they were never used, ticket the term that they begin with then.
     * PRIORITY: text is the resource, rc its priority, status its rank.  HINT: text is the node's name.  KEY: text is a
     * line of the keys.
     * TERMS (daemon/sched/lease_terms.h): ticket is stop_ms, rc awaits_migration, text shared, key parked.
     * FENCED: rc is the exit status, status 1 if it was late, text its output, key its errors. */
    char *key;
    int32_t rc, status;
    char *text;
    uint8_t boot[16]; /* BOOT */
    bool refresh;    /* CLEANUP: forget the whole history, not only failures */
    bool confirms_stop; /* CLEANUP: the deleted resource has stopped, says the administrator; implies refresh */
    uint8_t servers; /* LOCK: enum node_servers_flag */
    uint64_t ticket; /* SETTLE, SETTLED, CONFIRM, SHOOT, MOVE, WITNESS: the asker's number; FENCE, FENCED: the run's */
};

/* Appends the message. */
void node_message_encode(const struct node_message *message, struct hf_buf *out);
/* Appends only the head of a replica's message; its bytes follow. */
void node_message_replica_head(struct hf_buf *out);
/* HF_REFUSED if it is no message of this version. What *message owns goes with node_message_clear(). */
struct hf_error *node_message_decode(const void *bytes, size_t length,
                                     struct node_message *message) HF_MUST_CHECK;
/* If it is one, *in reads its bytes. */
bool node_message_is_bundle(const void *bytes, size_t length, struct hf_reader *in);
void node_message_clear(struct node_message *message);

/* The parts of a transition key. False if it is none. */
struct node_key {
    int action, transition, target_rc;
    char uuid[37];
};
bool node_key_parse(const char *text, struct node_key *key);
/* The caller's. */
char *node_key_make(int action, int transition, int target_rc, const char *uuid);

#endif
