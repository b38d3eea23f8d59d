/* coordinator.h - the coordinator's work: planning, transitions, lost members and fencing.
 *
 * Every member calls these functions, because each must be ready to take over and may run fence agents. */
#ifndef HF_NODE_COORDINATOR_COORDINATOR_H
#define HF_NODE_COORDINATOR_COORDINATOR_H

#include "daemon/node/base/base.h"
#include "daemon/node/coordinator/planner.h"
#include "fence/request.h"

/* --- absent_locks.c --- */

/* Handles NODE_OWN_LOCKS. */
void absent_locks(struct node *node, const struct node_own_lock *locks, size_t count);
/* In each step, before controller_run(). */
void absent_settle(struct node *node);
int64_t absent_deadline(const struct node *node);

/* --- coordinator.c --- */

void coordinator_init(struct node *node, const struct node_config *config);
void coordinator_free(struct node *node);
int coordinator_last_transition(const struct node *node);

/* --- controller.c --- */

/* Creates or frees node->controller, according to node->is_dc. */
void controller_activate(struct node *node);
/* Runs what is due; called at the end of every step. */
void controller_run(struct node *node);
int64_t controller_deadline(const struct node *node);

/* --- dispatch.c --- */

/* An operator confirms that a node is down.  This is refused while its machine is reachable. */
void controller_confirm(struct node *node, uint32_t from, const struct node_message *message);
/* An operator wants a node fenced. */
void controller_shoot(struct node *node, uint32_t from, const struct node_message *message);

/* --- fence_tests.c --- */

/* The configuration changed. */
void fence_tests_configured(struct node *node);
/* At the end of each step. */
void fence_tests_settle(struct node *node);
int64_t fence_tests_deadline(const struct node *node);

/* --- fencing.c --- */

/* Updates a running operation at the end of each step. */
void fencing_settle(struct node *node);
void fencing_result(struct node *node, const struct node_fence_result *result);
void fencing_remote_result(struct node *node, const struct node_message *message);
/* Runs an agent here (or forgets it), if sender still coordinates. */
void fencing_ordered(struct node *node, cib_member sender, const struct node_message *order);
/* Makes the fencing machine read its configuration again before its next use. */
void fencing_reconfigure(struct node *node);
int64_t fencing_next_tick(const struct node *node);
void fencing_tick(struct node *node);

/* --- lost_machines.c --- */

void lost_forget_all(struct node *node);
/* Answers <query what="lost"/> (doc/internals/control.md). */
void lost_answer_query(struct node *node, uint64_t client);

/* --- members.c --- */

void controller_view(struct node *node, const struct node_event *event);
/* The reachable machines changed, but the members did not. */
void controller_machines(struct node *node);
/* Whether the last plan has been carried out.  A change may still wait for a disk or for quorum. */
bool controller_has_no_work(const struct node *node);
/* A member was expelled, although its machine is reachable. */
void controller_expelled(struct node *node, uint32_t id);
/* The marks of lost members are in the CIB, or were refused. */
void controller_marked(struct node *node);
/* The same for the result of fencing that the previous coordinator ordered. */
void controller_fence_recorded(struct node *node);

/* --- node_list.c --- */

/* The list of nodes in corosync.conf changed. */
void controller_names(struct node *node);
/* What this node wanted to add to <nodes> was refused. */
void controller_nodes_refused(struct node *node);

/* --- peers.c --- */

void peers_status_applied(struct node *node);

/* --- planning.c --- */

/* The scheduler has run. Takes what is in result. */
void controller_planned(struct node *node, struct planner_result *result);
/* A change or status update was applied to the CIB. */
void controller_applied(struct node *node, const struct cib_update *update);
/* The CIB was replaced with another member's. */
void controller_replaced(struct node *node);

/* --- results.c --- */

void controller_status_applied(struct node *node, const void *update, size_t length);
void controller_done(struct node *node, const struct node_message *message);

/* --- settle.c --- */

void controller_settle(struct node *node, uint32_t from, uint64_t ticket);
/* A member has delivered the updates that it had pending when a client began to wait. */
void controller_caught_up(struct node *node, uint32_t member, const struct node_message *message);

/* --- vip_calls.c --- */

/* Handles NODE_OWN_LOCKS. */
void vip_calls_locks(struct node *node, const struct node_own_lock *locks, size_t count);

/* --- vip_move.c --- */

/* Handles a request from a client on node from to move a VIP. */
void vip_move_asked(struct node *node, uint32_t from, const struct node_message *message);

/* --- walk.c --- */

/* Requests a scheduler run, and aborts the current transition. */
void controller_want(struct node *node, const char *why);

#endif
