/* private.h - what the files of daemon/node/alert/ that work on a node share. */
#ifndef HF_NODE_ALERT_PRIVATE_H
#define HF_NODE_ALERT_PRIVATE_H

#include "daemon/node/alert/alert.h"
#include "daemon/node/alert/alerts.h"
#include "daemon/node/alert/batch.h"
#include "daemon/node/alert/outbox.h"

struct alerts {
    struct alert_watch *watch;
    struct verdicts *verdicts;
    struct moves *moves;
    struct trial *trials;
    struct batches batches;
    struct outbox outbox;
    struct sched_output *rules; /* evaluates rules; NULL until this step needs it */
    struct cib_digest digest;   /* of <alerts> */
    bool wants_health;          /* an alert reports the cluster's health */
    bool sends;                 /* this node is its partition's sender */
    bool publish;               /* this node's attributes must be compared with the CIB */

    /* Membership at the end of the last step */
    bool chosen;      /* the sender is known */
    int64_t alone_at; /* when this node begins to send if the sender remains unknown, or 0 */
    bool quorate;
    cib_member coordinator;
    size_t n_members;
    uint64_t joins; /* how often the group has grown */
};

static inline int64_t earlier(int64_t one, int64_t other)
{
    return one < other ? one : other;
}

static inline int64_t later(int64_t one, int64_t other)
{
    return one > other ? one : other;
}

/* Whether anything uses verdicts and moves. */
static inline bool alerts_follow_health(const struct node *node)
{
    return node->config.logs_health || node->alerts->wants_health;
}

/* --- delivery.c --- */

const xmlNode *delivery_alerts(const struct node *node);
/* Returns a reader whose calls become effects. */
struct alert_reader delivery_reader(struct node *node);
/* Must follow the use of a reader before the CIB changes. */
void delivery_forget_rules(struct node *node);
/* Fills in the cluster, the sender and the time. */
struct notice *delivery_compose(struct node *node, struct notice_input input);
/* Queues the notice for the alert with this id, or for all that report health if id is NULL. */
void delivery_queue(struct node *node, const char *id, struct notice *notice);
/* Gives a built-in alert's call the input for its program. */
void delivery_prepare(struct alert_call *call, const struct notice *notice);
void delivery_start(struct node *node);
void delivery_ended(struct node *node, const struct node_event *event);
/* Forgets deleted recipients, and retries the others with their new settings. */
void delivery_reconfigure(struct node *node);
/* Drops the queued notices about health, because another node reports from now on. */
void delivery_resign(struct node *node);
/* Returns the value of ALERT_FAILING_ATTRIBUTE, which the caller frees, or NULL. */
char *delivery_problems(const struct node *node);

/* --- verdicts.c --- */

struct verdicts *verdicts_new(const struct node_config *config);
void verdicts_free(struct verdicts *verdicts);
/* Something that the report depends on has changed. */
void verdicts_touch(struct node *node);
/* Adds an event to the next notice. Only an urgent one causes a notice. */
void verdicts_note(struct node *node, const char *text, bool urgent);
/* This node has joined a group, whose records may be old. */
void verdicts_joined(struct node *node);
/* Takes a node's ALERT_REPORTED_ATTRIBUTE, which may be NULL. */
void verdicts_adopt(struct node *node, const char *record);
/* Sends the current problems again, if there are any. */
void verdicts_repeat(struct node *node);
void verdicts_reported(struct node *node, const struct findings *findings);
void verdicts_settle(struct node *node);
int64_t verdicts_deadline(const struct node *node);
const struct findings *verdicts_findings(const struct node *node);
/* Returns the record if no member has published it, or NULL. The caller frees it. */
char *verdicts_unpublished(const struct node *node);

/* --- moves.c --- */

struct moves *moves_new(void);
void moves_free(struct moves *moves);
/* Learns the current owners from the CIB without reporting them. */
void moves_scan(struct node *node);
/* Forgets the owners of the resources that have left the configuration, and records that for the timeline. */
void moves_configuration(struct node *node);
/* The configuration has changed or a node has joined, so earlier failures no longer explain a move. */
void moves_replanned(struct node *node);
/* A node's attribute with the state of a VIP has changed. */
void moves_vip(struct node *node, const char *node_id, const char *resource);
void moves_operation(struct node *node, const char *node_id, const struct alert_event *event);
void moves_settle(struct node *node);
int64_t moves_deadline(const struct moves *moves);

/* --- alert_watch.c --- */

struct alert_watch *watch_new(void);
void watch_free(struct alert_watch *watch);
void watch_applied(struct node *node, const struct cib_update *update);
void watch_results(struct node *node, const struct cib_update *update);
void watch_in_sync(struct node *node);

/* --- trials.c --- */

void trials_ended(struct node *node, const struct node_event *event);
void trials_free(struct alerts *alerts);

#endif
