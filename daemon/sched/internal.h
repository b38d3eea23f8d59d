/* internal.h - what the files of daemon/sched/ offer one another; included by model.h.
 *
 * Functions stand under the file that has them, where each is explained. */
#ifndef HF_SCHED_INTERNAL_H
#define HF_SCHED_INTERNAL_H

#include "daemon/sched/model.h"

/* A moment in the calendar of a UTC offset. */
struct calendar {
    int64_t year;
    int month, day, hour, minute, second, yearday, weekday;
    int64_t weekyear;
    int week;
};

/* What a rule is asked about. */
struct rule_input {
    struct run *run;
    const struct attrs *node_attrs, *rsc_params, *rsc_meta;
    const char *class_, *provider, *type, *op_name;
    int64_t op_interval_ms;
    const char *pattern_text; /* what rsc-pattern matched, with its sub-expressions */
    const regmatch_t *matches;
    int n_matches;
    int64_t next_change; /* out: when the answer changes by itself, 0 for never */
    int depth;
};

/* The identity of an action among those of its resource. */
struct op_key {
    enum task task;
    const char *name;
    int64_t interval_ms;
    const char *text; /* when the key is not NAME_INTERVAL: notifications */
};

enum digest_result { DIGEST_MATCH, DIGEST_UNKNOWN, DIGEST_MISMATCH, DIGEST_RESTART };

struct digest {
    enum digest_result result;
    const char *all, *secure, *restart, *restart_list;
    bool want_restart, op_params;
    const struct node *node;
    struct digest *next;
};

enum { FC_EFFECTIVE = 1, FC_LAUNCHED = 2 };
enum { LOC_CURRENT = 1, LOC_PENDING = 2, LOC_ASSIGNED = 4 };
enum { SELECT_ACTIVE = 1, SELECT_NONNEGATIVE = 2, SELECT_THIS_WITH = 4 };
enum coloc_affects { COLOC_NOTHING, COLOC_ROLE, COLOC_LOCATION };

/* What the attribute of that name says, NULL: it is not there. */
static inline const char *sc_op_says(const struct past_op *op, enum op_field field)
{
    return op->is[field];
}

/* hf_xml_get() where it is much of the work: the names differ in their first letters, and a call of strcmp()
 * for each costs more than looking at these. */
static inline const char *sc_get(const xmlNode *element, const char *name)
{
    HF_XML_EACH_ATTRIBUTE (attr, element) {
        const char *own = attr.name;
        size_t i = 0;
        while (own[i] == name[i] && name[i] != '\0')
            i++;
        if (own[i] != name[i])
            continue;
        return attr.value;
    }
    return NULL;
}

/* --- actions.c --- */
xmlNode *sc_op_entry(const struct resource *rsc, const char *name, int64_t interval_ms, bool disabled_too);
struct op_config *sc_op_config(struct run *run, struct resource *rsc, enum task task, const char *name,
                               int64_t interval_ms);
const char *sc_action_meta(const struct action *action, const char *name);
struct actions sc_find_actions(struct run *run, const struct resource *rsc, struct op_key key,
                               struct node *node, bool exact);
struct action *sc_find_action(const struct resource *rsc, struct op_key key, struct node *node);
struct action *sc_first_action(const struct resource *rsc, enum task task, const struct node *node);
struct action *sc_action_keyed(struct run *run, struct resource *rsc, struct op_key key, enum task task,
                               const char *name, struct node *node, bool optional);
struct op_key sc_key(enum task task);
struct action *sc_action(struct run *run, struct resource *rsc, enum task task, struct node *node,
                         bool optional);
struct action *sc_action_named(struct run *run, struct resource *rsc, const char *name, int64_t interval_ms,
                               struct node *node, bool optional);
struct action *sc_pseudo(struct run *run, struct resource *rsc, enum task task, bool optional, bool runnable);
struct action *sc_pseudo_global(struct run *run, const char *name);
void sc_expect(struct run *run, struct action *action, int rc);
void sc_reason(struct run *run, struct action *action, const char *reason, bool overwrite);
void sc_reason_coded(struct action *action, struct action_cause cause, const char *reason, bool overwrite);
struct action *sc_clear_failcount(struct run *run, struct resource *rsc, struct node *node,
                                  const char *reason);
bool sc_order_actions(struct run *run, struct action *first, struct action *then, unsigned flags);

/* --- apply_order.c --- */
struct resources sc_instances(const struct resource *rsc);
unsigned sc_action_flags(struct action *action, const struct node *node);
void sc_update_for_orderings(struct run *run, struct action *then);
bool sc_has_loop(const struct action *init, const struct action *action, struct edge *input);
void sc_apply_orderings(struct run *run);

/* --- assign.c --- */
void sc_apply_criteria(struct run *run);
int sc_compare_nodes(const struct run *run, const struct node *a, const struct placement *pa,
                     const struct node *b, const struct placement *pb, const struct node *preferred);
struct nodes sc_sorted_nodes(struct run *run, const struct table *table, const struct node *preferred);
void sc_unassign(struct run *run, struct resource *rsc);
bool sc_assign_to(struct run *run, struct resource *rsc, struct node *node, bool force, bool stop_if_fail);
struct node *sc_assign(struct run *run, struct resource *rsc, struct node *prefer, bool stop_if_fail);
void sc_assign_resources(struct run *run);

/* --- bundle.c --- */
struct node *sc_assign_bundle(struct run *run, struct resource *rsc, struct node *prefer, bool stop_if_fail);
void sc_create_bundle_actions(struct run *run, struct resource *rsc);
void sc_bundle_constraints(struct run *run, struct resource *rsc);
int sc_bundle_apply_colocation(struct run *run, struct resource *dependent, const struct resource *primary,
                               const struct colocation *colocation);
bool sc_bundle_probe(struct run *run, struct resource *rsc, struct node *node);

/* --- clone.c --- */
struct node *sc_assign_clone(struct run *run, struct resource *rsc, struct node *prefer, bool stop_if_fail);
void sc_clone_constraints(struct run *run, struct resource *rsc);
int sc_max_per_node(const struct resource *rsc);
int sc_clone_apply_colocation(struct run *run, struct resource *dependent, const struct resource *primary,
                              const struct colocation *colocation);
bool sc_clone_probe(struct run *run, struct resource *rsc, struct node *node);

/* --- colocation.c --- */
void sc_colocation_new(struct run *run, const char *id, const char *attribute, int score,
                       struct resource *dependent, struct resource *primary, const char *dependent_role,
                       const char *primary_role, unsigned flags);
void sc_unpack_colocation(struct run *run, xmlNode *xml);
struct colocations sc_this_with(struct run *run, const struct resource *rsc);
struct colocations sc_with_this(struct run *run, const struct resource *rsc);
bool sc_has_influence(const struct colocation *colocation, const struct resource *rsc);
const char *sc_colocation_value(const struct node *node, const char *attribute, const struct resource *rsc);
enum coloc_affects sc_colocation_affects(const struct resource *dependent, const struct resource *primary,
                                         const struct colocation *colocation, bool preview);
int sc_apply_colocation(struct run *run, struct resource *dependent, const struct resource *primary,
                        const struct colocation *colocation, bool for_dependent);
void sc_intersect(struct run *run, struct resource *dependent, const struct nodes *nodes,
                  const struct table *scores, const struct resource *primary,
                  const struct colocation *colocation);
void sc_add_colocated_scores(struct run *run, struct resource *source, const struct resource *target,
                             struct table *nodes, bool *have, const struct colocation *colocation,
                             float factor, unsigned flags);
void sc_add_dependent_scores(struct run *run, const struct colocation *colocation, struct resource *primary);
void sc_block_dependents(struct run *run, struct action *action);
void sc_colocated_resources(struct run *run, struct resource *rsc, const struct resource *orig,
                            struct resources *list);

/* --- config_changes.c --- */
bool sc_has_agent_of(const struct resource *rsc, const xmlNode *entry);
bool sc_check_op(struct run *run, struct resource *rsc, struct node *node, const struct past_op *op);
void sc_handle_config_changes(struct run *run);
void sc_do_param_checks(struct run *run);
void sc_clear_removed_failures(struct run *run);

/* --- constraints.c --- */
bool sc_in_lifetime(struct run *run, const xmlNode *xml, const struct node *node);
bool sc_constraint_role(struct run *run, const char *id, const char *text, enum role *role);
struct resource *sc_ref_rsc(struct run *run, const xmlNode *ref);
void sc_unpack_constraints(struct run *run);
/* Only the orders, which are then not read again. */
void sc_unpack_orders(struct run *run);

/* --- failcount.c --- */
int sc_failcount(struct run *run, struct node *node, struct resource *rsc, int64_t *last_failure,
                 unsigned flags, const xmlNode *history);
bool sc_threshold_reached(struct run *run, struct resource *rsc, struct node *node, struct resource **banned);

/* --- barred.c --- */

/* Returns "block" or "stop" if that is the on-fail of an operation other than a stop; otherwise NULL. */
const char *sc_final_on_fail(struct run *run, struct resource *rsc, const char *operation, int64_t interval_ms);
/* Whether the coordinator clears its failures on the node when clients need that. */
bool sc_may_be_retried(struct run *run, struct resource *rsc, const struct node *node);

/* --- fencing.c --- */
bool sc_any_managed(const struct resources *list);
bool sc_can_fence(const struct run *run, const struct node *node);
void sc_fence_node(struct run *run, struct node *node, const char *reason, bool priority_delay);
struct action *sc_fence_op(struct run *run, struct node *node, const char *op, bool optional,
                           const char *reason, bool priority_delay);
void sc_trigger_unfencing(struct run *run, struct resource *device, struct node *node, const char *reason,
                          struct action *dependency);
bool sc_unfenced(const struct node *node);
void sc_order_vs_unfencing(struct run *run, struct resource *rsc, struct node *node, struct action *action,
                           unsigned order);
void sc_order_restart_vs_unfence(struct run *run, struct resource *rsc, struct node *node);
void sc_schedule_fencing(struct run *run);

/* --- graph_build.c --- */
bool sc_wants_input(const struct action *action, struct edge *input);
void sc_build_graph(struct run *run);

/* --- health.c --- */
void sc_unpack_health(struct run *run);
int sc_node_health(const struct run *run, const struct node *node);
void sc_apply_health(struct run *run);
void sc_apply_files(struct run *run); /* files.c */

/* --- instances.c --- */
int sc_compare_number(const void *a, const void *b, void *context);
int sc_compare_instances(const void *a, const void *b, void *context);
void sc_assign_instances(struct run *run, struct resource *collective, struct resources *instances,
                         int max_total, int max_per_node);
bool sc_instance_matches(const struct resource *instance, const struct node *node, enum role role,
                         bool current, const char *attribute);
struct resource *sc_compatible_instance(struct run *run, const struct resource *match,
                                        const struct resource *rsc, enum role role, bool current,
                                        const char *attribute);
void sc_create_instance_actions(struct run *run, struct resource *collective,
                                const struct resources *instances);

/* --- iso8601.c --- */
void sc_calendar(int64_t epoch, int utc_offset, struct calendar *c);
bool sc_time_parse(const char *text, int64_t now, int utc_offset, int64_t *epoch);
int64_t sc_time_add(int64_t epoch, int utc_offset, int64_t years, int64_t months, int64_t days,
                    int64_t seconds);
const char *sc_time_text(struct run *run, int64_t epoch);

/* --- location.c --- */
struct location *sc_location_new(struct run *run, const char *id, struct resource *rsc, int score,
                                 const char *discovery, struct node *node);
void sc_unpack_location(struct run *run, xmlNode *xml);
void sc_apply_location(struct run *run, struct resource *rsc, const struct location *location);
void sc_apply_locations(struct run *run);

/* --- migration.c --- */
bool sc_can_migrate(const struct resource *rsc, const struct node *current);
void sc_create_migration(struct run *run, struct resource *rsc, struct node *current);
/* Whether op is the probe that reserves the target of a migration. */
bool sc_is_reservation(const struct past_op *op);
/* Whether op, which may be NULL, is a migrate_to with this target. */
bool sc_is_sent_to(const struct past_op *op, const struct node *target);
/* Reads a migrate_to.  is_sent: it counts as a success. */
void sc_note_sending(struct run *run, struct resource *rsc, struct node *source, const struct past_op *op,
                     bool is_sent);
/* Reads a node's last operation, in case it shows that the node is the target of a migration. */
void sc_note_receiving(struct run *run, struct resource *rsc, struct node *target, const struct past_op *op);
/* Whether the resource became unmanaged between migrate_to and migrate_from. */
bool sc_is_migration_paused(const struct run *run, const struct resource *rsc);
/* Stops what an interrupted migration may have left behind.  Clears *migrate if that rules out a new one. */
void sc_clean_up_migration(struct run *run, struct resource *rsc, bool *migrate);
void sc_order_migration(struct run *run, const struct ordering *ordering);

/* --- notify.c --- */
void sc_notify_clone(struct run *run, struct resource *clone, struct action *start, struct action *started,
                     struct action *stop, struct action *stopped);
void sc_notify_promotable(struct run *run, struct resource *clone, bool promoting, bool demoting);
void sc_create_notifications(struct run *run, struct resource *clone);
void sc_notify_after_fencing(struct run *run, struct action *stop, struct resource *rsc,
                             struct action *fencing);

/* --- op_digest.c --- */
const struct digest *sc_op_digest_for(struct run *run, struct resource *rsc, const char *task,
                                      const struct past_op *op, const struct node *node);
bool sc_only_secrets_changed(struct run *run, struct resource *rsc, const char *task, const xmlNode *op,
                             const struct node *node);
const struct digest *sc_op_digest(struct run *run, struct resource *rsc, const struct past_op *op,
                                  const struct node *node);
const char *sc_start_digest(struct run *run, struct resource *rsc, const struct node *node);
const struct digest *sc_fencing_digest(struct run *run, struct resource *device, struct node *node);

/* --- order.c --- */
void sc_ordering(struct run *run, struct ordering ordering);
void sc_order(struct run *run, struct resource *first, enum task first_task, struct resource *then,
              enum task then_task, unsigned flags);
void sc_unpack_order(struct run *run, xmlNode *xml);

/* --- primitive.c --- */
void sc_create_actions(struct run *run, struct resource *rsc);
void sc_internal_constraints(struct run *run, struct resource *rsc);

/* --- probes.c --- */
bool sc_create_probe(struct run *run, struct resource *rsc, struct node *node);
void sc_schedule_probes(struct run *run);
void sc_order_probes(struct run *run);
/* Whether the node had started the resource when it last lost history. */
bool sc_was_started_on(const struct resource *rsc, const struct node *node);
bool sc_is_unit(const struct resource *rsc);
/* Whether the node reports this problem with the unit, such as NODE_STRAY_TROUBLE. */
bool sc_reports_unit(const struct node *node, const struct resource *rsc, const char *trouble);
void sc_order_removed(struct run *run);
/* Of replacements.c: makes new resources wait for the deleted ones that they may replace. */
/* Whether the resource is exclusive and has never run, so that it may be a deleted one under another id. */
bool sc_may_be_replacement(struct run *run, const struct resource *rsc);
void sc_order_replacements(struct run *run);
/* NULL unless the resource is a stopped primitive that is about to start. */
struct action *sc_first_start(const struct resource *rsc);
/* Blocks the action.  reason names the resource that is in the way. */
#define SC_BEING_SEARCHED "a deleted resource that is being probed"
void sc_await_deleted(struct action *action, const char *reason);
/* Of twins.c: makes a start wait for the stop of another resource that controls the same thing. */
void sc_order_twins(struct run *run);
/* Of promotable.c: whether the stop of an instance has failed while it may have been promoted. */
bool sc_may_be_promoted_still(struct run *run, const struct resource *rsc);
/* The pseudo action that marks the end of a group's or clone's action; otherwise the action itself. */
struct action *sc_completed_form(struct run *run, struct action *action);
/* If an ordering has made a promoted instance restart, this makes the resources that need its role restart too.
 * Returns whether the orderings must update the actions again. */
bool sc_expose_restart(struct run *run, struct resource *clone);
/* Of pending_gains.c.  Call it after the orderings have updated the actions. */
void sc_order_pending_gains(struct run *run);
/* Of delayed_moves.c.  Call it after the orderings have updated the actions. */
void sc_order_delayed_moves(struct run *run);
/* Of blocked_demotion.c.  Call it before the orderings update the actions. */
void sc_block_demotions(struct run *run);
void sc_release_vips(struct run *run);
/* Whether the graph has the demotion wait for the stop of an unmanaged resource, which is never run. */
bool sc_waits_for_unmanaged(struct run *run, struct action *demotion);
/* Of provisional.c.  It must be known by now which actions are required. */
void sc_order_provisional(struct run *run);
/* The stops, on that node, of the deleted resources that rsc may have been renamed from.  Needs sc_order_removed(). */
struct actions sc_predecessor_stops(struct run *run, struct resource *rsc, const struct node *node);
/* Whether a node is probing deleted resources that are missing from its history. */
bool sc_is_any_node_searching(const struct run *run);
/* Makes the action wait for the stops, except for those that already wait for it. */
void sc_order_unless_later(struct run *run, const struct actions *stops, struct action *then);

/* --- proxy_stops.c --- */
void sc_order_proxy_stops(struct run *run);
/* Orders the stops of a cloned proxy before the starts on the same node.  Returns false for any other clone. */
bool sc_order_proxy_instances(struct run *run, struct resource *clone);
/* Sorts such a clone's instances.  One that moved to a vacant node would have to finish its stop first. */
void sc_put_leaving_proxies_last(struct run *run, struct resource *clone);

/* --- services.c --- */

void sc_record_eligible(struct run *run, const struct resources *list);

/* --- promotable.c --- */
void sc_add_promotion_scores(struct run *run, struct resource *rsc);
void sc_rank_instances(struct run *run, struct resource *rsc);
void sc_choose_promoted(struct run *run, struct resource *rsc);
void sc_create_promotable_actions(struct run *run, struct resource *clone);
void sc_order_restart(struct run *run, struct resource *rsc);
void sc_order_promotable(struct run *run, struct resource *clone);
void sc_follow_promotable(struct run *run, const struct resource *primary, struct resource *dependent,
                          const struct colocation *colocation);
int sc_promotable_priority(struct run *run, const struct resource *primary, struct resource *dependent,
                           const struct colocation *colocation);

/* --- recurring.c --- */
struct action *sc_cancel(struct run *run, struct resource *rsc, const char *name, int64_t interval_ms,
                         struct node *node);
void sc_schedule_cancel(struct run *run, struct resource *rsc, const xmlNode *op, struct node *node);
void sc_create_recurring(struct run *run, struct resource *rsc);
/* Starts the missing monitors for the present role, because a planned change of role cannot take place. */
void sc_resume_monitors(struct run *run, struct resource *rsc, struct node *node);
void sc_reschedule(struct run *run, struct resource *rsc, const char *name, int64_t interval_ms,
                   struct node *node);

/* --- remote.c --- */
bool sc_is_failed_remote(const struct node *node);
void sc_order_remote_actions(struct run *run);
struct node *sc_router(const struct action *action);

/* --- reasons.c --- */
void sc_note(struct run *run, const struct resource *rsc, const struct node *node, int score,
             enum note_kind kind, const char *id);
/* The note that was added last.  There is none without input->show_scores. */
struct sched_reason *sc_last_note(struct run *run);
void sc_note_with(struct run *run, const struct resource *dependent, const struct node *node, int score,
                  const struct resource *primary, const struct colocation *colocation);
void sc_note_promotion_with(struct run *run, const struct resource *instance, const struct node *node,
                            int score, const struct colocation *colocation);
void sc_note_drags(struct run *run, const struct resource *primary, const struct node *node, int score,
                   const struct resource *dependent, const struct colocation *colocation);
void sc_note_scores(struct run *run, const struct resource *rsc, const char *stage);
void sc_note_promotion(struct run *run, const struct resource *instance, const struct node *where);

/* --- rules.c --- */
const char *sc_rule_expand(struct rule_input *input, const char *text);
bool sc_rule_matches(xmlNode *rule, struct rule_input *input);
bool sc_read_sets(const xmlNode *parent, const char *element, const char *first_id, struct rule_input *input,
                  struct attrs *into);

/* --- state.c --- */
bool sc_active(const struct resource *rsc, bool all);
enum role sc_role(const struct resource *rsc, bool current);
void sc_locations(struct run *run, const struct resource *rsc, unsigned what, struct nodes *list);
struct node *sc_location(const struct resource *rsc, unsigned what);
struct node *sc_active_node(const struct resource *rsc, int *all, int *clean);
struct node *sc_current(const struct resource *rsc);
bool sc_lacks_device(const struct run *run, const struct resource *rsc);
bool sc_flag_below(const struct resource *rsc, unsigned flag, bool any);
void sc_score_node(struct run *run, struct resource *rsc, struct node *node, int score, enum note_kind why);
void sc_score_all(struct run *run, struct resource *rsc, int score, enum note_kind why);
void sc_add_running(struct run *run, struct resource *rsc, struct node *node, bool failed);
void sc_ban_from_all(struct run *run, struct resource *rsc);
void sc_sort(void *array, int n, int (*compare)(const void *, const void *, void *), void *context);

/* --- status_model.c --- */
void sc_build_model(struct run *run);
const char *sc_rc_text(int rc);

/* --- takeover.c --- */
/* A resource that may run on a lost node still counts as running there, and is left alone. */
void sc_hold_lost(struct run *run);
/* Whether the resource must not run on two nodes, in the promoted role or in the other. */
bool sc_is_exclusive(const struct run *run, const struct resource *rsc, bool promoted);
/* Whether a primitive counts as active only because its probe has failed. */
bool sc_is_only_suspected(struct run *run, const struct resource *rsc);

/* --- timed_wait.c --- */
/* Reads whether the node is lost, and may run things still; after that is known of its being online. */
void sc_unpack_lost(struct run *run, struct node *node);
/* Whether the other partition may have missed a failure on a node without a lease, and so expects a stop there. */
bool sc_is_unknown_to_majority(const struct run *run, const struct resource *rsc, const struct node *node, int64_t failed_at);
/* How long a lost node would be given to stop an instance that is active there, in ms, or SCHED_NO_WAIT or
 * SCHED_NO_END. */
int64_t sc_takeover_stop_ms(struct run *run, const struct node *node, struct resource *rsc);
/* Treats an online node as if it had just become unreachable. */
void sc_rehearse_loss(struct node *node);

/* --- lease_terms.c --- */
/* Bans exclusive resources from the nodes that have no node lease, unless they are active there. */
void sc_apply_node_leases(struct run *run);
/* Whether the node has lost quorum before it has parked the resource, and must therefore stop it. */
bool sc_is_too_late_to_park(const struct run *run, const struct resource *rsc, const struct node *node);
/* Whether the other partition waits for an operator in any case, so that a stop would only be an outage. */
bool sc_stays_parked(struct run *run, struct resource *rsc);
/* After all decisions. */
void sc_find_lease_terms(struct run *run);
/* Of files.c: bans a resource or its promoted role from a node, unless it has that role there already. */
void sc_ban_new_role(struct run *run, const char *id, struct resource *rsc, struct node *node, bool promoted);
/* Like sc_ban_new_role(), but the ban also applies if the resource already has that role on the node. */
void sc_ban_role(struct run *run, const char *id, struct resource *rsc, struct node *node, bool promoted);

/* --- duplicates.c --- */

void sc_resolve_duplicates(struct run *run, const struct resources *list);

/* --- own_locks.c --- */
/* Bans resources with requires=lease from nodes without a guard, and from nodes that have lost the lock to a
 * successor.  These are the ids of the bans. */
#define SC_NO_GUARD "#no-guard"
#define SC_LOCK_LOST "#lock-lost"
void sc_apply_own_locks(struct run *run);
/* Bans the services that follow a VIP from the nodes that could not start them.  These are the ids of the bans. */
#define SC_NO_DAEMON "#no-daemon"
#define SC_NO_RUNNER "#no-runner"
void sc_avoid_unresponsive(struct run *run);
/* Whether the resource, or one inside it, has failed on the node and has not been stopped. */
bool sc_has_failed_on(const struct resource *rsc, const struct node *node);

/* --- stop_time.c --- */
struct stop_time sc_stop_time(struct run *run, const struct node *node, struct resource *rsc);
/* Gives the stand-in for a deleted primitive the stop timeout that it had, if that is recorded. */
void sc_recall_stop_timeout(const struct run *run, xmlNode *primitive, const char *id);
/* Whether a primitive is on the node before or after the transition, and whether it may be promoted there. */
bool sc_is_planned_on(const struct resource *rsc, const struct node *node, bool *promoted);
void sc_list_stop_timeouts(struct run *run);

/* --- stop_order.c --- */

/* Sets has_stop_order. */
void sc_mark_recorded_stops(struct run *run);
/* It omits an ordering that would form a cycle with the existing ones. */
void sc_apply_stop_order(struct run *run);
/* Returns the attribute HISTORY_STOP_ORDER or HISTORY_STOP_TIMEOUTS from any node that has it, or NULL. */
const char *sc_deletion_record(const struct run *run, const char *name);
void sc_list_stop_order(struct run *run);
bool sc_awaits_probe(const struct resource *rsc, const struct node *node);
/* Whether the resource runs according to this history, or may; a failed operation leaves that open. */
bool sc_may_be_running(const struct history *history, bool *promoted);
/* The history of rsc on the node, or NULL. */
const struct history *sc_instance_history(struct run *run, const struct node *node, const struct resource *rsc);
/* The last operation that is neither recurring nor a notification, or NULL.  history may be NULL. */
const struct past_op *sc_last_change(const struct history *history);

/* --- service_gate.c --- */
/* Whether the configuration asks for the gate. */
bool sc_is_gated(const struct resource *rsc);
/* The state of the gate of an instance that is started or promoted on the node. */
enum status_gate sc_gate_on(struct run *run, const struct node *node, const struct resource *rsc);

/* --- tickets.c --- */
void sc_unpack_ticket_constraint(struct run *run, xmlNode *xml);
void sc_require_promotion_tickets(struct run *run, struct resource *rsc);

/* --- unpack_bundle.c --- */
struct resource *sc_in_container(const struct resource *container);
struct replica *sc_replica_of_remote(const struct resource *remote);
bool sc_needs_remote_name(struct run *run, struct resource *rsc);
const char *sc_remote_name(struct run *run, struct resource *rsc);
bool sc_unpack_bundle(struct run *run, struct resource *rsc);

/* --- unpack_config.c --- */
const char *sc_option(const struct run *run, const char *name);
void sc_unpack_config(struct run *run);
struct idrefs *sc_idrefs_find(struct idrefs *list, const char *id);
void sc_idrefs_add(struct run *run, struct idrefs **list, const char *id, const char *referrer);
void sc_unpack_tags(struct run *run);
struct ticket *sc_ticket(struct run *run, const char *id, bool create);
void sc_unpack_tickets(struct run *run);

/* --- past_op.c --- */
int sc_target_rc(const char *transition_key);
bool sc_masks_probe(int64_t rc, int64_t status);
bool sc_masked_probe(const xmlNode *op);
struct past_op sc_past_op(struct run *run, const xmlNode *entry);
const char *sc_past_op_key(const struct past_op *op);
int sc_compare_ops(struct run *run, const xmlNode *a, const xmlNode *b);
struct history sc_history(struct run *run, const xmlNode *entry);
const xmlNode *sc_history_entries(const xmlNode *state);
const struct histories *sc_histories(struct run *run, const struct node *node);
const struct history *sc_history_named(struct run *run, const struct node *node, const char *id);
const xmlNode *sc_history_of(struct run *run, const struct node *node, const char *id);

/* --- unpack_history.c --- */
struct resource *sc_find_in_instance(struct resource *rsc, const char *name);
/* What id means in the history of node: of an anonymous clone, the instance that is there. */
struct resource *sc_history_resource(struct run *run, struct node *node, const char *id);
void sc_settle_promotions(struct resource *rsc);
void sc_unpack_node_history(struct run *run, struct node *node, const xmlNode *state);

/* --- unpack_nodes.c --- */
struct node *sc_node_find(const struct run *run, const char *name);
struct node *sc_node_by_id(const struct run *run, const char *id);
bool sc_is_guest(const struct node *node);
bool sc_is_remote_node(const struct node *node);
bool sc_is_bundle_node(const struct node *node);
struct node *sc_node_new(struct run *run, const char *id, const char *name, bool remote, int score);
void sc_node_attrs(struct run *run, struct node *node, const xmlNode *element, bool overwrite);
void sc_startup_fencing(struct run *run, struct node *node);
void sc_unpack_nodes(struct run *run);
bool sc_xml_is_remote(const xmlNode *xml);
const char *sc_node_attr(const struct node *node, const char *name, const char *target, bool assigned);
bool sc_available(const struct run *run, const struct node *node, const struct placement *placement,
                  bool consider_guest);
struct placement *sc_placement(const struct table *table, const struct node *node);
struct table sc_table_copy(struct run *run, const struct table *table);
struct placement *sc_table_add(struct run *run, struct table *table, const struct node *node,
                               const struct placement *base);
bool sc_any_available(const struct run *run, const struct table *table);
bool sc_nodes_have(const struct nodes *nodes, const struct node *node);

/* --- unpack_resources.c --- */
struct resource *sc_rsc_find(const struct run *run, const char *id);
struct resource *sc_constraint_rsc(const struct run *run, const char *id);
void sc_history_id(struct run *run, struct resource *rsc, const char *id);
struct resource *sc_top(const struct resource *rsc);
bool sc_resources_have(const struct resources *list, const struct resource *rsc);
struct resource *sc_bundle_of(const struct resource *rsc);
bool sc_is_bundled(const struct resource *rsc);
bool sc_is_ancestor(const struct resource *ancestor, const struct resource *rsc);
bool sc_is_anonymous_clone(const struct resource *rsc);
const char *sc_printable_id(const struct resource *rsc);
struct resource *sc_contained_guest(const struct run *run, const struct resource *rsc);
struct attrs *sc_params(struct run *run, struct resource *rsc, const struct node *node);
bool sc_target_role(const struct resource *rsc, enum role *role);
bool sc_is_disabled(const struct resource *rsc);
void sc_flags_recursive(struct resource *rsc, unsigned set, unsigned clear);
struct resource *sc_clone_child(struct run *run, struct resource *clone);
struct resource *sc_unpack_resource(struct run *run, xmlNode *xml, struct resource *parent,
                                    const char *clone);
xmlNode *sc_remote_xml(struct run *run, const char *name, const char *container, const char *migrate,
                       const char *managed, const char *start_timeout, const char *address, const char *port);
void sc_add_op(xmlNode *ops, const char *prefix, const char *name, const char *interval, const char *timeout);
void sc_link_remote(struct run *run, struct resource *rsc);
int sc_compare_priority(const void *a, const void *b, void *context);
void sc_unpack_resources(struct run *run);

/* --- unpack_status.c --- */
bool sc_shutdown_requested(const struct node *node);
void sc_unpack_status(struct run *run);

/* --- upgrade.c --- */
xmlDoc *sc_upgrade(const xmlDoc *cib);

/* --- util.c --- */
void *sc_grow(struct run *run, void *old, int *capacity, size_t size);
bool sc_eq(const char *a, const char *b);
bool sc_ieq(const char *a, const char *b);
bool sc_prefix(const char *text, const char *prefix);
bool sc_true(const char *text);
bool sc_long(const char *text, int64_t *value);
int sc_int(const char *text, int missing, int minimum);
int64_t sc_number(const char *text, const char **end);
int64_t sc_xml_long(const xmlNode *element, const char *name, int64_t missing);
bool sc_interval(const char *text, int64_t *ms);
int64_t sc_interval_or(const char *text, int64_t missing);
int64_t sc_seconds(int64_t ms);
bool sc_score(const struct run *run, const char *text, int *score);
int sc_score_or(const struct run *run, const char *text, int missing);
int sc_add(int a, int b);
const char *sc_decimal(struct run *run, int64_t number);
const char *sc_score_text(struct run *run, int score);
int sc_compare_versions(const char *a, const char *b);
int sc_natural_compare(const char *a, const char *b);
enum role sc_role_parse(const char *text);
const char *sc_role_text(enum role role);
const char *sc_keep(struct run *run, const char *text);
void *sc_names_get(const struct names *names, const char *name);
void sc_names_put(struct run *run, struct names *names, const char *name, void *value, bool replace);
const char *sc_attr(const struct attrs *attrs, const char *name);
void sc_attr_set(struct run *run, struct attrs *attrs, const char *name, const char *value);
void sc_attr_default(struct run *run, struct attrs *attrs, const char *name, const char *value);
const char *sc_task_name(enum task task);
enum task sc_task_parse(const char *name);
bool sc_key_parse(struct run *run, const char *key, const char **resource, const char **operation,
                  int64_t *interval_ms);
size_t sc_base_length(const char *id);
const char *sc_base_name(struct run *run, const char *id);
xmlNode *sc_deref(struct run *run, xmlNode *element);
void sc_warn(struct run *run, const char *format, ...);
void sc_recheck(struct run *run, int64_t when);

/* --- utilization.c --- */
int sc_compare_capacities(const struct node *a, const struct node *b);
void sc_consume_capacity(struct run *run, struct attrs *capacity, const struct resource *rsc);
void sc_release_capacity(struct run *run, struct attrs *capacity, const struct resource *rsc);
struct node *sc_ban_insufficient(struct run *run, struct resource *rsc);
void sc_order_utilization(struct run *run, struct resource *rsc, const struct nodes *allowed);
void sc_note_capacities(struct run *run, const char *what);
void sc_note_utilization(struct run *run, const struct resource *rsc, const struct node *node);

/* --- sync_group.c --- */
void sc_find_sync_groups(struct run *run);
/* Whether this is the clone of a VIP with one owner.  Call it after sc_find_sync_groups(). */
bool sc_is_single_vip(const struct resource *rsc);
/* Whether the colocation only repeats that two VIPs are in one sync group; the group then takes care of it. */
bool sc_sync_group_absorbs(struct run *run, struct colocation *colocation);
/* The clones of the VIPs that move together with this one, including itself. */
struct resources sc_vip_party(struct run *run, struct resource *clone);
bool sc_sync_group_holds_lock(const struct resource *clone, const struct node *node);
/* Called before and after a member's instances are assigned; first is what the former returned. */
bool sc_sync_group_begin(struct resource *clone);
void sc_sync_group_end(struct run *run, struct resource *clone, bool first);
/* Sets the roles of the members that are assigned so far, unless the group has decided already. */
void sc_sync_group_decide(struct run *run, struct sync_group *group);
/* Call it after the orderings have updated the actions. */
void sc_sync_group_skip_demotions(struct run *run);

/* --- vip_ranking.c --- */
/* What the group of a VIP's clone has decided. */
struct vip_verdict {
    const struct node *owner, *chosen; /* either may be NULL */
    int harm;          /* the points of sc_vip_lack() for its faults and proxies on that node */
    int doubt;         /* further points for what its proxies there may lack */
    int64_t moved_at;  /* when an administrator has moved it there, in epoch seconds; 1 if that is unknown; or 0 */
    bool is_premature; /* it moves to a node whose guard may not have reported its faults yet */
};
struct vip_verdict sc_sync_group_verdict(const struct resource *clone);
/* Whether only moves and scores have made the group choose another node than this one. */
bool sc_sync_group_could_choose(struct run *run, const struct resource *clone, const struct node *node);
struct vip_steer sc_sync_group_steer(const struct resource *clone, const struct node *node, bool stays);

/* --- order_cycles.c --- */
/* Examines the orderings from this index on, which a constraint has just added. */
void sc_find_order_cycle(struct run *run, const char *id, int from);

/* --- vip_search.c --- */
/* Bans the resources that this run is to move for the sake of their VIPs. */
void sc_apply_evasions(struct run *run);
/* Takes the first plan for this input, and returns it or a better one. */
struct sched_output *sc_search_vip_nodes(const xmlDoc *cib, const struct sched_input *input,
                                         struct sched_output *first);

/* --- sched.c --- */
struct sched_output *sc_run(const xmlDoc *cib, const struct sched_input *input, const struct vip_steers *steers);

/* --- vip.c --- */
bool sc_is_vip(const struct resource *rsc);
/* Whether it is the clone of a VIP that all nodes serve at once. */
bool sc_is_anycast(const struct resource *clone);
/* Whether an outermost resource that is not promotable is colocated with a VIP, in either direction.  Its failure on one
 * node must not keep it from serving on another. */
bool sc_belongs_with_vip(struct run *run, const struct resource *top);
/* Whether the VIP follows this cloned proxy, which can start without the address.  An order that starts the proxy after
 * the promotion would keep it from running on the backups, so none of them could show that it is healthy. */
bool sc_vip_needs_proxy_first(struct run *run, const struct resource *vip, const struct resource *proxy);
int sc_vip_faults(struct run *run, const struct resource *rsc, const struct node *node);
/* Whether the guard reports a fault that is not merely a tracked item. */
bool sc_vip_has_own_fault(struct run *run, const struct resource *rsc, const struct node *node);
struct vip_placed sc_vip_placed(struct run *run, const struct resource *rsc, const struct node *node);
/* Whether its tracked items count as down only because they have been flapping. */
bool sc_vip_only_flaps(struct run *run, const struct resource *rsc, const struct node *node);
/* Whether it has recently left the node several times for a fault. */
bool sc_vip_has_relapsed(struct run *run, const struct resource *rsc, const struct node *node);
/* Whether it has a preempt_delay, and the node has not been free of faults for that long. */
bool sc_vip_is_delayed(struct run *run, struct resource *rsc, const struct node *node);
enum vip_fitness sc_vip_fitness(struct run *run, const struct resource *rsc, const struct node *node);
/* Whether an item that the VIP tracks with a weight is down on the node. */
bool sc_vip_is_lowered(struct run *run, const struct resource *rsc, const struct node *node);
bool sc_vip_moved(struct run *run, const struct resource *rsc, const struct node *node);

/* --- vip_preferences.c --- */
/* Call it when the location constraints have been applied. */
void sc_vip_soften_preferences(struct run *run);

/* --- vip_company.c --- */
struct vip_company {
    int missing;
    const struct resource *first; /* of those that are missing, or NULL */
    int barred;                   /* those that are services */
    bool lacks_follower;          /* one of them is a service that is barred from the node */
    bool has_obstacle;            /* that is for a failure or its own ban, not for what it has to be with */
    int hopeless;                 /* those that are barred for another reason than a failure, so no retry helps */
    int uninstalled;              /* those that have failed there, and still lack their unit or program */
    bool lacks_proxy;             /* one of them is a cloned proxy */
    bool lacks_leader;            /* one of them is a resource that the VIP follows, and that has another node */
    bool is_coming;               /* one of them is a proxy that the cluster is starting there */
    bool is_restarting; /* one of them is a proxy that has just exited, and should be back at once */
    bool has_failure;             /* one of them has failed there, or a proxy is short of servers */
    int stranded;                 /* unmanaged services that would have to stay on another node */
    int proxies, followers;       /* how many the VIP has */
    int optional;                 /* services that only prefer to be with it */
    int silenced;                 /* followers that their gate silences when their lock is given up */
    int empty, doubtful;          /* the points of its proxies (condition.h) */
    int weighed, weight;          /* the missing proxies whose backends are known, and the points for those */
    int unreported;               /* further doubtful points, for a missing proxy */
    int suspect;                  /* those of the doubtful ones that the node has reported */
    bool has_relapsed;            /* one of its proxies */
    bool lacks_all_servers;       /* likewise */
    bool has_worsened;            /* likewise, and it lacks something for this VIP */
    const struct resource *sick;  /* a cloned proxy that is left out there, down, or short of servers; or NULL */
};
/* A clone that the VIP follows and that is not running on the node after a failure, or NULL.  With `starting', a
 * first start counts too. */
const struct resource *sc_vip_ailing_proxy(struct run *run, struct resource *clone, const struct node *node,
                                           bool starting);
/* Requests another run if one of these proxies is being started.  Call it after the orderings have updated the actions. */
void sc_await_proxies(struct run *run);
/* Whether the resource is a VIP, or a clone or group that begins with one. */
bool sc_is_or_holds_vip(const struct resource *rsc);
/* Whether the node reports that it lacks the unit, agent or program of a service that is not working there. */
bool sc_is_uninstalled(const struct resource *service, const struct node *node);
/* The services that follow the VIP, directly or through each other. */
struct resources sc_vip_services(struct run *run, struct resource *clone);
/* Those services, and the cloned proxies that the VIP follows. */
struct resources sc_vip_companions(struct run *run, struct resource *clone);
/* Adds the services and proxies that would be down if the VIP were promoted on the node, which it `owns' now or not. */
void sc_vip_company(struct run *run, struct resource *clone, const struct node *node, bool owns,
                    struct vip_company *company);
/* Likewise, but only the proxies. */
void sc_vip_proxies(struct run *run, struct resource *clone, const struct node *node, bool owns,
                    struct vip_company *company);
/* Whether the VIP has proxies or services, and would be served elsewhere without any action of the node's daemon. */
bool sc_vip_can_leave_alone(const struct vip_company *company);
/* Whether all its proxies and services are missing, or lack a server. */
bool sc_vip_serves_nobody(const struct vip_company *company);
/* Corrects is_portable in run->promotions.  Call it when all resources have their nodes. */
void sc_vip_compare_locks(struct run *run);
/* Whether a VIP's colocation makes it follow a proxy that runs on several nodes. */
bool sc_is_with_cloned_proxy(const struct colocation *with);
/* Whether the VIP follows a clone, which can run on a node before the VIP does. */
bool sc_vip_has_cloned_proxy(struct run *run, struct resource *clone);
/* Orders nodes by how badly they would serve.  A doubt counts up to the number of backends that are `empty' on the node
 * to compare with, so it cancels an advantage and nothing else. */
int sc_vip_lack(const struct vip_company *company, int empty);
/* Keeps an anycast address off the nodes whose proxies serve worse than another node's. */
void sc_anycast_avoid_sick(struct run *run, struct resource *clone);

/* --- vip_retries.c --- */
/* Whether the resource follows a VIP, or is a cloned proxy that one follows. */
bool sc_serves_vip(struct run *run, struct resource *rsc);
/* Whether the colocation merely prefers the node of a service that has a VIP of its own. */
bool sc_only_prefers_service(struct run *run, const struct colocation *with);
/* Sets barred->home and has_neighbours for a resource that runs nowhere. */
void sc_vip_home(struct run *run, struct resource *rsc, struct sched_barred *barred);
/* Whether the VIP that a running service follows would do better on the node, if the service could run there. */
bool sc_vip_is_held_back(struct run *run, struct resource *rsc, struct node *node);
/* Whether a VIP follows this cloned proxy, is on a node where it serves no client, and may move to `node'. */
bool sc_vip_needs_proxy_on(struct run *run, struct resource *proxy, const struct node *node);

/* --- failed_promotions.c --- */
/* Sets failed_promotions and promotion_paused of the instances, which have their nodes and priorities. */
void sc_count_failed_promotions(struct run *run, struct resource *clone);

#endif
