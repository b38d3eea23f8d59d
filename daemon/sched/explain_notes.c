/* explain_notes.c - turns the notes recorded during scheduling (reasons.c) into sentences. */
#include "daemon/cib/drbd.h"
#include "daemon/sched/explain.h"
#include "proto/attributes.h"
#include "proto/files.h"

/* The notes that always have the same words. */
static const struct wording {
    enum note_kind note;
    enum sched_rank rank;
    enum sched_cause kind;
    const char *words;
    const char *command; /* of `holdfast resource', or NULL */
} wordings[] = {
    {SC_NOTE_STICKINESS, SCHED_RANK_SCORE, SCHED_CAUSE_OTHER,
     "the resource prefers its current node (resource-stickiness)", "move"},
    {SC_NOTE_SHUTDOWN_LOCK, SCHED_RANK_LEFT, SCHED_CAUSE_OTHER,
     "the resource is locked to a node that was shut down (shutdown-lock)", NULL},
    {SC_NOTE_STOP_FAILED, SCHED_RANK_FAILURE, SCHED_CAUSE_FAILED,
     "stop failed, so the resource may still be running", "cleanup"},
    {SC_NOTE_PROBE_FAILED, SCHED_RANK_FAILURE, SCHED_CAUSE_FAILED,
     "a probe found that the agent cannot work on this node", "cleanup"},
    {SC_NOTE_HARD_ERROR, SCHED_RANK_FAILURE, SCHED_CAUSE_FAILED, "an operation failed with a permanent error",
     "cleanup"},
    {SC_NOTE_FATAL_ERROR, SCHED_RANK_FAILURE, SCHED_CAUSE_FAILED,
     "the agent rejected the resource's parameters", "cleanup"},
    {SC_NOTE_ON_FAIL_BAN, SCHED_RANK_FAILURE, SCHED_CAUSE_FAILED,
     "an operation failed, and its on-fail setting bans the node", "cleanup"},
    {SC_NOTE_REMOVED, SCHED_RANK_WANTED, SCHED_CAUSE_DISABLED,
     "the resource is no longer in the configuration", NULL},
    {SC_NOTE_PROMOTION_SCORE, SCHED_RANK_SCORE, SCHED_CAUSE_OTHER, "the agent set this promotion score",
     NULL},
    {SC_NOTE_VIP_MOVED, SCHED_RANK_SCORE, SCHED_CAUSE_MOVED, "an administrator moved the VIP to this node",
     "clear"},
    {SC_NOTE_PREEMPT_DELAY, SCHED_RANK_SCORE, SCHED_CAUSE_OTHER,
     "the node has not been free of faults for preempt_delay yet, or for a minute after repeated faults",
     NULL},
    {SC_NOTE_DOUBTED, SCHED_RANK_SCORE, SCHED_CAUSE_OTHER,
     "the node, its proxy or its service is not healthy, or has failed twice and not worked for a minute "
     "since",
     NULL},
    {SC_NOTE_STEERED, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "a service or another VIP would be down if the VIP were on this node, because of a colocation or for "
     "lack "
     "of capacity",
     NULL},
    {SC_NOTE_EVADED, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "a VIP that depends on the resource has a fault or lacks its proxy on this node", NULL},
    {SC_NOTE_STRANDS, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "a service of the VIP or its sync group could not follow it to this node, because it is not managed",
     NULL},
    {SC_NOTE_NO_TABLE, SCHED_RANK_SCORE, SCHED_CAUSE_OTHER,
     "the node has not yet received the gateway's connection table", NULL},
    {SC_NOTE_NO_LOCKS, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "the node's guard is not running, or cannot use a majority of the lock servers", NULL},
    {SC_NOTE_UNWATCHED, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "holdfast-runner is not running on this node, so the tracked items may not be checked", NULL},
    {SC_NOTE_SYNC_BANNED, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "another VIP of its sync group cannot be promoted on this node", NULL},
    {SC_NOTE_SYNC_FAULT, SCHED_RANK_RULE, SCHED_CAUSE_OTHER,
     "another VIP of its sync group has a fault or is stopped on this node", NULL},
};

static const struct wording *wording_of(enum note_kind note)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(wordings); i++)
        if (wordings[i].note == note)
            return &wordings[i];
    return NULL;
}

const char *sc_note_cause(enum note_kind note)
{
    return wording_of(note)->words;
}

/* --- constraints --- */

/* The constraint that a note names by its own id or by that of its rule. */
static xmlNode *constraint_of(struct run *run, const char *id)
{
    HF_XML_EACH_ANY (constraint, hf_xml_child(run->config, "constraints")) {
        if (sc_eq(hf_xml_get(constraint, "id"), id))
            return constraint;
        HF_XML_EACH (rule, constraint, "rule")
            if (sc_eq(hf_xml_get(rule, "id"), id))
                return constraint;
    }
    return NULL;
}

static void expression_words(const xmlNode *expression, const struct node *node, struct hf_buf *text)
{
    const char *name = hf_xml_get_or(expression, "attribute", "?"), *value = hf_xml_get(expression, "value");
    const char *here = node == NULL ? NULL : sc_attr(&node->attrs, name);

    hf_buf_printf(text, "%s %s%s%s", name, hf_xml_get_or(expression, "operation", "?"),
                  value != NULL ? " " : "", value != NULL ? value : "");
    if (*name != '#')
        hf_buf_printf(text, " (%s is %s)", name, here != NULL ? here : "not set");
}

/* Summarises the constraint's rules, as in " until 2026-12-24T10:00:00Z" or ": pingd lt 1 (pingd is 0)". */
static const char *rule_words(struct run *run, xmlNode *constraint, const struct node *node)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf rules = {0}, until = {0};

    HF_XML_EACH (reference, constraint, "rule") {
        const xmlNode *rule = sc_deref(run, reference);
        HF_XML_EACH_ANY (part, rule) {
            if (hf_xml_is(part, "expression") && !sc_eq(hf_xml_get(part, "attribute"), "#uname")) {
                hf_buf_puts(&rules, rules.length == 0                              ? ": "
                                    : sc_ieq(hf_xml_get(rule, "boolean-op"), "or") ? " or "
                                                                                   : " and ");
                expression_words(part, node, &rules);
            }
            if (hf_xml_is(part, "date_expression") && hf_xml_get(part, "end") != NULL && until.length == 0)
                hf_buf_printf(&until, " until %s", hf_xml_get(part, "end"));
        }
    }
    return hf_arena_printf(run->arena, "%s%s", hf_buf_text(&until), hf_buf_text(&rules));
}

static bool is_health(const char *id)
{
    return sc_eq(id, "migrate-on-red") || sc_eq(id, "only-green") || sc_eq(id, "progressive") ||
           sc_eq(id, "custom");
}

static const char *wish(int score)
{
    return score >= SC_INFINITY    ? "requires"
           : score <= -SC_INFINITY ? "forbids"
           : score > 0             ? "prefers"
                                   : "avoids";
}

static void suggest_deletion(struct run *run, struct sched_reason *reason, const char *id)
{
    reason->remedy = hf_arena_printf(run->arena, "holdfast configure delete %s", id);
    reason->remedy_deletes = true;
}

/* Returns false if another reason already covers this one. */
static bool location_words(struct run *run, struct sched_reason *reason, const struct resource *rsc)
{
    const struct node *node = reason->node == NULL ? NULL : sc_node_find(run, reason->node);
    xmlNode *constraint = constraint_of(run, reason->id);
    const char *id = constraint != NULL ? hf_xml_get_or(constraint, "id", "") : reason->id;
    const char *rule = constraint != NULL ? rule_words(run, constraint, node) : "";

    reason->rank = reason->score <= -SC_INFINITY ? SCHED_RANK_RULE : SCHED_RANK_SCORE;
    reason->kind = SCHED_CAUSE_CONSTRAINT;
    if (sc_prefix(id, "cli-ban-") || sc_prefix(id, "cli-prefer-") || sc_prefix(id, "cli-standby-")) {
        reason->kind = SCHED_CAUSE_MOVED;
        if (reason->score <= -SC_INFINITY)
            reason->rank = SCHED_RANK_MOVED;
        reason->cause = hf_arena_printf(run->arena, "an administrator %s this node%s (constraint %s)",
                                        reason->score <= -SC_INFINITY ? "banned the resource from"
                                        : reason->score < 0           ? "moved the resource away from"
                                                                      : "moved the resource to",
                                        rule, id);
        reason->remedy = hf_arena_printf(run->arena, "holdfast resource clear %s", sc_top(rsc)->xml_id);
        return true;
    }
    if (sc_eq(reason->id, FILES_PROPERTY)) {
        reason->kind = SCHED_CAUSE_NODE_JOINING;
        reason->root_resource = NULL;
        reason->cause = "the node does not have the current managed files";
        return true;
    }
    if (sc_eq(reason->id, NODE_LEASE_TOKEN)) {
        reason->kind = SCHED_CAUSE_NODE_JOINING;
        reason->root_resource = NULL;
        reason->cause =
            "the node does not have its node lease, because it has just rebooted, cannot reach the lock "
            "servers, or has no working guard";
        return true;
    }
    if (sc_eq(reason->id, SC_NO_GUARD)) {
        reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
        reason->root_resource = NULL;
        reason->cause =
            "the node cannot get the resource's lock, because holdfast-guard is not running or hangs";
        return true;
    }
    if (sc_eq(reason->id, SC_NO_RUNNER) || sc_eq(reason->id, SC_NO_DAEMON)) {
        reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
        reason->root_resource = NULL;
        reason->cause = sc_eq(reason->id, SC_NO_RUNNER) ? "holdfast-runner is not running or hangs"
                                                        : "holdfastd does not answer";
        return true;
    }
    if (sc_eq(reason->id, SC_LOCK_LOST)) {
        reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
        reason->root_resource = NULL;
        reason->cause = "the node has lost the resource's lock, and is stopping its instance";
        return true;
    }
    if (sc_prefix(id, DRBD_CONSTRAINT_PREFIX)) {
        reason->cause =
            hf_arena_printf(run->arena, "DRBD's data on this node is outdated (constraint %s)", id);
        reason->remedy = "reconnect DRBD to its peer; deleting the constraint can lose data";
        return true;
    }
    if (is_health(reason->id)) {
        reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
        reason->root_resource = NULL;
        reason->cause =
            hf_arena_printf(run->arena, "the node's health score (node-health-strategy=%s)", reason->id);
        return node == NULL || sc_node_health(run, node) >= 0;
    }
    reason->cause =
        hf_arena_printf(run->arena, "location constraint %s %s this node%s", id, wish(reason->score), rule);
    suggest_deletion(run, reason, id);
    return true;
}

/* --- one note --- */

static bool is_blocked_by_failure(const struct resource *rsc)
{
    for (int i = 0; rsc->kind == KIND_GROUP && i < rsc->children.n; i++)
        if (is_blocked_by_failure(rsc->children.at[i]))
            return true;
    return rsc->kind == KIND_PRIMITIVE && (rsc->flags & RSC_BLOCKED) && (rsc->flags & RSC_FAILED);
}

/* A resource that must be colocated with a stopped or blocked resource inherits that resource's reason. */
static void follow(struct run *run, const struct resource *rsc, struct sched_reason *reason)
{
    struct resource *other = reason->on == NULL ? NULL : sc_names_get(&run->rsc_by_id, reason->on);

    if (other == NULL || reason->score > -SC_INFINITY)
        return;
    if (!sc_will_run(other, reason->on_promoted) ||
        (is_blocked_by_failure(other) && !sc_will_run(rsc, false)))
        sc_follow(run, rsc, other, reason->on_promoted, reason);
}

static bool is_vip_or_its_clone(const struct resource *rsc)
{
    return rsc != NULL &&
           sc_is_vip(rsc->kind == KIND_CLONE && rsc->children.n > 0 ? rsc->children.at[0] : rsc);
}

/* Completes the note's reason.  Returns false if another reason explains it better. */
static bool note_words(struct run *run, enum note_kind note, struct sched_reason *reason, bool have_failure)
{
    const struct resource *rsc = sc_names_get(&run->rsc_by_id, reason->resource);
    const struct wording *known = wording_of(note);

    reason->root_resource = rsc->xml_id;
    reason->rank = reason->score <= -SC_INFINITY ? SCHED_RANK_RULE : SCHED_RANK_SCORE;
    if (note == SC_NOTE_LOCATION)
        return location_words(run, reason, rsc);
    if (note == SC_NOTE_MOVE_IGNORED) {
        reason->rank = SCHED_RANK_MOVED;
        reason->cause = hf_arena_printf(
            run->arena, "the move to this node has no effect, because %s would be down or impaired there",
            reason->id);
        reason->remedy = hf_arena_printf(run->arena, "holdfast explain %s", reason->id);
    }
    if (note == SC_NOTE_PROXY_DOWN) {
        reason->cause = hf_arena_printf(
            run->arena, "%s is impaired or cannot run there, and would do better on another node",
            reason->id);
        reason->remedy = hf_arena_printf(run->arena, "holdfast explain %s", reason->id);
    }
    if (known != NULL) {
        reason->cause = known->words;
        reason->rank = known->rank;
        reason->kind = known->kind;
        if (known->command != NULL)
            reason->remedy =
                hf_arena_printf(run->arena, "holdfast resource %s %s", known->command, sc_top(rsc)->xml_id);
        return known->kind != SCHED_CAUSE_FAILED || !have_failure; /* explain_failure.c has the details */
    }
    if (note == SC_NOTE_COLOCATION) {
        reason->kind = SCHED_CAUSE_CONSTRAINT;
        /* Without its colocation, a service would run where its clients cannot reach it. */
        if (reason->on != NULL &&
            (is_vip_or_its_clone(rsc) || is_vip_or_its_clone(sc_names_get(&run->rsc_by_id, reason->on))))
            reason->remedy = hf_arena_printf(run->arena, "holdfast explain %s", reason->on);
        else if (reason->remedy == NULL && reason->id != NULL && *reason->id != '#')
            suggest_deletion(run, reason, reason->id);
        follow(run, rsc, reason);
    }
    return reason->cause != NULL;
}

/* Whether name is rsc, or one of its ancestors or descendants. */
static bool concerns(const struct run *run, const char *name, const struct resource *rsc)
{
    const struct resource *other = sc_names_get(&run->rsc_by_id, name);
    return other == rsc || (other != NULL && (sc_is_ancestor(rsc, other) || sc_is_ancestor(other, rsc)));
}

/* A preference for another node, especially a forgotten move, also explains why the resource is not on this
 * one. */
static bool draws_away(const struct run *run, const struct sched_reason *reason, const struct resource *rsc,
                       const char *node)
{
    const struct node *there = reason->node == NULL ? NULL : sc_node_find(run, reason->node);

    return node != NULL && there != NULL && strcmp(reason->node, node) != 0 && reason->score > 0 &&
           sc_will_be_on(rsc, there) && !sc_will_be_on(rsc, sc_node_find(run, node));
}

void sc_explain_notes(struct run *run, const struct resource *rsc, const char *node, struct reasons *list)
{
    bool have_failure = false;

    for (int i = 0; i < list->n; i++)
        have_failure = have_failure || (list->at[i].rank == SCHED_RANK_FAILURE && list->at[i].score < 0);
    for (int i = 0; i < run->reasons.n; i++) {
        struct sched_reason reason = run->reasons.at[i].reason;
        enum note_kind note = run->reasons.at[i].kind;
        bool elsewhere = node != NULL && reason.node != NULL && strcmp(reason.node, node) != 0;
        if (note == SC_NOTE_STATE || !concerns(run, reason.resource, rsc) ||
            (elsewhere && !draws_away(run, &reason, rsc, node)) ||
            !note_words(run, note, &reason, have_failure))
            continue;
        if (elsewhere && reason.score >= SC_INFINITY)
            reason.rank =
                reason.id != NULL && sc_prefix(reason.id, "cli-") ? SCHED_RANK_MOVED : SCHED_RANK_RULE;
        if (elsewhere && note == SC_NOTE_STICKINESS)
            reason.remedy =
                hf_arena_printf(run->arena, "holdfast resource move %s %s", sc_top(rsc)->xml_id, node);
        sc_add_reason(list, reason);
    }
}
