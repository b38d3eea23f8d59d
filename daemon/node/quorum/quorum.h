/* quorum.h - whether this partition may decide: corosync's quorum, the lock `cluster', and the lock servers
 * with their copy of the configuration. */
#ifndef HF_NODE_QUORUM_QUORUM_H
#define HF_NODE_QUORUM_QUORUM_H

#include "daemon/node/base/base.h"

/* --- quorum.c --- */

/* Whether this partition may decide, as far as this node knows.  Sets term to the lock's term. */
enum cib_quorum quorum_now(const struct node *node, uint32_t *term);
/* Reads the holder of `cluster' from the guard's list of locks. */
void quorum_locks(struct node *node, const struct node_own_lock *locks, size_t count);
/* To be called whenever quorum_now() may have changed. */
void quorum_note(struct node *node);
/* Fills in the quorum fields of an event for the replica. */
void quorum_describe(const struct node *node, struct cib_event *event);
/* Tells the replica what quorum_now() has become. */
void quorum_changed(struct node *node);
/* The time in ms until which a member may still acquire the missing lock, or INT64_MAX. */
int64_t quorum_grace(const struct node *node);
/* Extends that time, for a node that the others do not expect to stop within a fixed time. */
void quorum_allow_pause(struct node *node, int64_t ms);
/* How many members may fail while the rest remain a majority of the configured nodes. */
unsigned quorum_spare(const struct node *node);
/* Whether most nodes' daemons are missing, so that these members may not know what was changed. */
bool quorum_is_blind(const struct node *node);
/* Whether a blind partition keeps its resources running instead of applying no-quorum-policy. */
bool quorum_is_frozen(const struct node *node);
/* Returns HF_NO_QUORUM if this node must refuse configuration changes, whatever corosync says. */
struct hf_error *quorum_may_change(const struct node *node);
void quorum_guard_missing(struct node *node, bool missing);
/* Publishes quorum problems at the end of each step. */
void quorum_look(struct node *node);
/* Continues without the changes that only absent daemons know, at an operator's request. */
void quorum_accept_loss(struct node *node);
void quorum_end_accepted_loss(struct node *node);
/* Whether this partition holds the lock but lacks corosync's quorum. */
bool quorum_wastes_lock(const struct node *node);
/* Releases a wasted lock, once the coordinator says that others may safely take over. */
void quorum_drained(struct node *node);
/* Reports this node's lock and lock servers to the members. */
void quorum_say(struct node *node);
void quorum_lock(struct node *node, const struct node_lock *lock);
/* The lock `cluster', as the local guard sees it. */
const struct node_lock *quorum_own_lock(const struct node *node);
/* Withdraws from the lock before the daemon exits. */
void quorum_leave(struct node *node);
/* Reports this node's lock state before the members agree on a new view. */
void quorum_begin_view(struct node *node);
void quorum_view(struct node *node);
void quorum_heard(struct node *node, uint32_t from, const struct node_message *message);
void quorum_boot_heard(struct node *node, uint32_t from, const struct node_message *message);
/* The last boot that the node reported. */
struct node_boot quorum_boot_of(struct node *node, const char *name);
/* Revokes the locks of a fenced boot, so that they need not expire. */
void quorum_revoke(struct node *node, const char *name, const struct node_boot *boot);
void quorum_init(struct node *node, const struct node_config *config);
void quorum_free(struct node *node);

/* --- blank.c --- */

void blank_settle(struct node *node);

/* --- config_copy.c --- */

/* Handles the key that the coordinator sent. */
void copies_key(struct node *node, const char *key);
/* The local disk has everything up to ticket. */
void copies_stored(struct node *node, uint64_t ticket, bool low);
/* Sends what the local disk is about to store to the lock servers too. */
void copies_persist(struct node *node, const struct node_effect *store);
/* Closes the copy for a membership change.  The next coordinator opens it again. */
void copies_close(struct node *node);
/* A lock server returned or resumed granting at this time, and may have lost its copy. */
void copies_servers(struct node *node, int64_t at);
/* After each event. */
void copies_settle(struct node *node);
/* Continues without a copy that this node cannot read, at an operator's request. */
struct hf_error *copies_accept_loss(struct node *node) HF_MUST_CHECK;
int64_t copies_deadline(const struct node *node);
void copies_heard(struct node *node, const struct node_copy *copy);
/* Whether another partition has held the lock since the status of the lost machines was recorded. */
bool copies_others_decided(const struct node *node);
void copies_clear_others_decided(struct node *node);

/* --- discarded_config.c --- */

/* Another member is in sync, and may know the previous configuration. */
void discarded_member(struct node *node);
/* The replica adopted another configuration.  Takes the previous one from update. */
void discarded_replaced(struct node *node, struct cib_update *update);
void discarded_heard(struct node *node, uint32_t from, const struct node_message *message);
/* At the end of each step. */
void discarded_settle(struct node *node);
int64_t discarded_deadline(const struct node *node);

/* --- drain.c --- */

/* The time from losing a machine here until that machine must know that it has no quorum. */
int64_t drain_reaction_ms(const struct node *node, uint32_t id);
/* Corosync has reported that this node's ring has quorum, and the previous one had none. */
void drain_majority_gained(struct node *node);
/* The time from which drain_reaction_ms() counts, for a machine that was lost at lost_at. */
int64_t drain_counts_from(const struct node *node, int64_t lost_at);
/* Starts the wait for a machine that has just become unreachable. */
void drain_machine_lost(struct node *node, uint32_t id);
/* Whether a lost machine may still be stopping its resources. */
bool drain_is_awaited(const struct node *node);
/* The end of that wait, in ms. */
int64_t drain_until(const struct node *node);

/* --- lock_servers.c --- */

/* Handles NODE_SERVERS. */
void servers_look(struct node *node, const struct node_servers *known);
/* Restarts the time for which missing members may still own VIPs by quorum. */
void servers_view(struct node *node);
/* Handles a member's message about the lock servers. */
void servers_heard(struct node *node, const struct node_message *message);
/* At the end of each step. */
void servers_settle(struct node *node);
int64_t servers_deadline(const struct node *node);

/* --- selffence.c --- */

/* A node with a valid node lease feeds its watchdog for at most this long without quorum. */
enum { SELFFENCE_LEASED_STOP_MS = 120000 };

/* Whether the others count on this node's watchdog to fence it. */
bool selffence_is_relied_on(const struct node *node);
/* The time from losing target until its watchdog must have reset it, or -1 without a watchdog. */
int64_t selffence_reset_ms(const struct node *node, uint32_t target);
void selffence_ordered(struct node *node, uint32_t by);
bool selffence_is_ordered(const struct node *node);

/* --- serve_alone.c --- */

/* The member that serves alone, or 0. */
uint32_t serve_alone_member(const struct node *node);
/* Returns HF_REFUSED if this node need not or must not begin to serve alone. */
struct hf_error *serve_alone_check(struct node *node) HF_MUST_CHECK;
struct hf_error *serve_alone_begin(struct node *node) HF_MUST_CHECK;
void serve_alone_cancel(struct node *node);
/* Returns each node once that the administrator has declared to be off, and then 0. */
uint32_t serve_alone_take_absent(struct node *node);
/* At the end of each step. */
void serve_alone_settle(struct node *node);
int64_t serve_alone_deadline(const struct node *node);

/* --- pace.c --- */

/* members_support: all members run version 0.4.0 or later. */
void pace_settle(struct node *node, bool members_support);

/* --- silence.c --- */

/* Corosync has delivered a message. */
void silence_broken(struct node *node);
/* Corosync has reported a membership or its quorum. */
void silence_ring(struct node *node);
void silence_pinged(struct node *node);
/* Whether a message has been waiting for longer than a ring that works needs. */
bool silence_is_delayed(const struct node *node);
/* The same for longer than a busy machine explains. */
bool silence_is_held_up(const struct node *node);
/* Appends attributes of <node> with what this node knows of corosync, but may be unable to put in the CIB. */
void silence_describe(const struct node *node, struct hf_buf *text);
/* At the end of each step, after all other messages. */
void silence_settle(struct node *node);
int64_t silence_deadline(const struct node *node);

/* --- yield.c --- */

/* After silence_settle().  is_idle tells whether clients would lose nothing if this node lost quorum.
 * is_outdone tells whether they would gain.  members_support: all members run version 0.4.0 or later. */
void yield_settle(struct node *node, bool members_support, bool (*is_idle)(const struct node *),
                  bool (*is_outdone)(const struct node *));
/* has_failed tells whether this node serves no client, because its services are down.  It ignores
 * failures from before the given time, in epoch seconds.  has_no_work: no plan is due or under way. */
void yield_if_failed(struct node *node, bool has_no_work, bool (*has_failed)(const struct node *, int64_t));
int64_t yield_deadline(const struct node *node);

/* --- vip_quorum.c --- */

/* Tells the guard whether quorum entitles this node to own VIPs. */
void vip_quorum(struct node *node);
/* At the end of each step. */
void vip_quorum_settle(struct node *node);

#endif
