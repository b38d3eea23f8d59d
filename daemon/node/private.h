/* private.h - the top layer of a node, which passes events and requests to the directories below it. */
#ifndef HF_NODE_PRIVATE_H
#define HF_NODE_PRIVATE_H

#include "daemon/node/alert/alerts.h"
#include "daemon/node/coordinator/coordinator.h"
#include "daemon/node/local/local.h"
#include "daemon/node/quorum/quorum.h"

/* --- access.c --- */

/* A copy on which a request can be tried. */
struct hf_error *access_copy_cib(const struct node *node, struct cib_document **copy) HF_MUST_CHECK;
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

/* --- inquiry.c --- */

void inquiries_free(struct node *node);
/* A client asks about the machines of all members. */
void inquiries_begin(struct node *node, uint64_t client, const char *what);
void inquiries_answered(struct node *node, uint32_t from, const struct node_message *message);
/* A member does. */
void inquiries_heard(struct node *node, uint32_t from, const struct node_message *message);
/* The shell has the answer for that member. */
void inquiries_tell(struct node *node, uint32_t asker, uint64_t ticket, const char *text);
/* At the end of each step. */
void inquiries_settle(struct node *node);
int64_t inquiries_deadline(const struct node *node);

/* --- kept_nodes.c --- */

/* Extends *text, the text of a client's change, so that it leaves the parking records as they are.  Refuses to remove a
 * node that may be running resources. */
struct hf_error *kept_nodes_amend(const struct node *node, const xmlNode *change, char **text) HF_MUST_CHECK;

/* --- kept_vips.c --- */

struct hf_error *kept_vips_check(const struct node *node, const xmlNode *change) HF_MUST_CHECK;

/* --- replication.c --- */

/* The node's on_update. */
void replication_update(struct node *node, struct cib_update *update);

/* --- request.c --- */

/* Somebody asked the coordinator to tell when the cluster has settled: it must not answer before it knows
 * what this node does about messages that came before. */
void request_note_settle(struct node *node, uint32_t from, uint64_t ticket);
void request_catch_up(struct node *node);
/* Members or the coordinator changed: questions to the old one are asked again. */
void request_ask_again(struct node *node);
void request_answered(struct node *node, const struct node_message *message);
void request_tick(struct node *node);
int64_t request_deadline(const struct node *node);
void request_init(struct node *node);
void request_free(struct node *node);
void request_handle(struct node *node, uint64_t client, const char *text, size_t length);

#endif
