/* explain_notes.c - turns the notes recorded during scheduling (reasons.c) into sentences. */
#include "daemon/sched/explain.h"

/* Notes that other files explain better, or that are of no interest. */
static bool is_said_better(const char *cause)
{
    static const char *const known[] = {
        "__fail_limit__",          "target-role",        "not_managed_default", "__no_ticket__",
        "__ticket_standby__",      "__loss_of_ticket__", "symmetric_default",   "__stateful_without_ticket__",
        "collective_limit_reached"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(known); i++)
        if (strcmp(known[i], cause) == 0)
            return true;
    return false;
}

struct wording {
    const char *cause, *words;
    enum sched_rank rank;
    bool failure; /* explain_failure.c usually has more details */
};

static const struct wording wordings[] = {
    {"stickiness", "it runs there now, and stays by its resource-stickiness", SCHED_RANK_SCORE, false},
    {"shutdown-lock", "it is locked to the node that it ran on when that was shut down (shutdown-lock)",
     SCHED_RANK_LEFT, false},
    {"__stop_fail__", "a stop failed there: it may still be running", SCHED_RANK_FAILURE, true},
    {"masked-probe-failure", "a probe found that its agent cannot work there", SCHED_RANK_FAILURE, true},
    {"hard-error", "an operation failed there in a way that a repetition does not mend", SCHED_RANK_FAILURE,
     true},
    {"fatal-error", "an operation failed in a way that no node can mend: look at its parameters",
     SCHED_RANK_FAILURE, true},
    {"__removed_do_not_run__", "it is no longer in the configuration", SCHED_RANK_WANTED, false},
    {"promotion score", "its agent asks to be promoted there (promotion score)", SCHED_RANK_SCORE, false},
};

static const struct wording *wording_of(const char *cause)
{
    for (size_t i = 0; i < HF_ARRAY_LENGTH(wordings); i++)
        if (strcmp(wordings[i].cause, cause) == 0)
            return &wordings[i];
    return NULL;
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
        hf_buf_printf(text, ", and %s is %s there", name, here != NULL ? here : "not set");
}

/* Summarises the constraint's rules, as in " until 2026-12-24T10:00:00Z" or ": pingd lt 1, and pingd is 0
 * there". */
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
    return score >= SC_INFINITY    ? "must"
           : score <= -SC_INFINITY ? "must not"
           : score > 0             ? "should"
                                   : "should not";
}

/* Returns false if another reason already covers this one. */
static bool location_words(struct run *run, struct sched_reason *reason, const struct resource *rsc)
{
    const struct node *node = reason->node == NULL ? NULL : sc_node_find(run, reason->node);
    xmlNode *constraint = constraint_of(run, reason->id);
    const char *id = constraint != NULL ? hf_xml_get_or(constraint, "id", "") : reason->id;
    const char *rule = constraint != NULL ? rule_words(run, constraint, node) : "";

    reason->rank = reason->score <= -SC_INFINITY ? SCHED_RANK_RULE : SCHED_RANK_SCORE;
    reason->root_resource = rsc->xml_id;
    reason->kind = SCHED_CAUSE_CONSTRAINT;
    if (sc_prefix(id, "cli-ban-") || sc_prefix(id, "cli-prefer-") || sc_prefix(id, "cli-standby-")) {
        reason->kind = SCHED_CAUSE_MOVED;
        if (reason->score <= -SC_INFINITY)
            reason->rank = SCHED_RANK_MOVED;
        reason->cause =
            hf_arena_printf(run->arena, "somebody moved it %s%s (resource move or ban; constraint %s)",
                            reason->score < 0 ? "away from there" : "there", rule, id);
        reason->remedy = hf_arena_printf(run->arena, "holdfast resource clear %s", sc_top(rsc)->xml_id);
        return true;
    }
    if (is_health(reason->id)) {
        reason->kind = SCHED_CAUSE_NODE_UNHEALTHY;
        reason->root_resource = NULL;
        reason->cause =
            hf_arena_printf(run->arena, "the node's health (node-health-strategy=%s)", reason->id);
        return node == NULL || sc_node_health(run, node) >= 0;
    }
    reason->cause = hf_arena_printf(run->arena, "location constraint %s says that it %s be there%s", id,
                                    wish(reason->score), rule);
    reason->remedy = hf_arena_printf(run->arena, "holdfast configure delete %s", id);
    return true;
}

/* --- one note --- */

/* A resource that must be colocated with a stopped resource inherits that resource's reason. */
static void follow(struct run *run, struct sched_reason *reason)
{
    struct resource *other = reason->on == NULL ? NULL : sc_names_get(&run->rsc_by_id, reason->on);

    reason->rank = reason->score <= -SC_INFINITY ? SCHED_RANK_RULE : SCHED_RANK_SCORE;
    if (other == NULL || reason->score > -SC_INFINITY || sc_will_run(other, reason->on_promoted))
        return;
    struct sched_reason first = sc_main_reason(run, other, NULL);
    reason->rank = SCHED_RANK_FOLLOWS;
    if (first.cause == NULL)
        return;
    reason->node = NULL;
    reason->cause =
        hf_arena_printf(run->arena, "it must be where %s is%s, and that is nowhere: %s%s%s", other->id,
                        reason->on_promoted ? " promoted" : "", first.node != NULL ? first.node : "",
                        first.node != NULL ? ": " : "", first.cause);
    sc_inherit_root(reason, &first);
}

static bool note_words(struct run *run, struct sched_reason *reason, const struct resource *asked,
                       bool have_failure)
{
    const struct resource *rsc = sc_names_get(&run->rsc_by_id, reason->resource);
    const struct wording *known = wording_of(reason->cause);

    if (sc_prefix(reason->cause, "its guard cannot serve it"))
        return false; /* explain_node.c covers this for all nodes */
    if (sc_prefix(reason->cause, "it was moved here by hand")) {
        reason->kind = SCHED_CAUSE_MOVED;
        reason->rank = SCHED_RANK_SCORE;
        reason->remedy = hf_arena_printf(run->arena, "holdfast resource clear %s", sc_top(asked)->xml_id);
        return true;
    }
    if (strcmp(reason->cause, "location") == 0 && rsc != NULL)
        return location_words(run, reason, rsc);
    reason->rank = reason->score <= -SC_INFINITY ? SCHED_RANK_RULE : SCHED_RANK_SCORE;
    if (known != NULL) {
        reason->cause = known->words;
        reason->rank = known->rank;
        reason->kind = known->failure                     ? SCHED_CAUSE_FAILED
                       : known->rank == SCHED_RANK_WANTED ? SCHED_CAUSE_DISABLED
                                                          : SCHED_CAUSE_OTHER;
        if (known->failure)
            reason->remedy =
                hf_arena_printf(run->arena, "holdfast resource cleanup %s", sc_top(asked)->xml_id);
        else if (known == &wordings[0])
            reason->remedy = hf_arena_printf(run->arena, "holdfast resource move %s", sc_top(asked)->xml_id);
        return !known->failure || !have_failure;
    }
    if (reason->id != NULL && *reason->id != '#')
        reason->remedy = hf_arena_printf(run->arena, "holdfast configure delete %s", reason->id);
    follow(run, reason);
    return true;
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
        struct sched_reason reason = run->reasons.at[i];
        bool elsewhere = node != NULL && reason.node != NULL && strcmp(reason.node, node) != 0;
        if (is_said_better(reason.cause) || !concerns(run, reason.resource, rsc) ||
            (elsewhere && !draws_away(run, &reason, rsc, node)) ||
            !note_words(run, &reason, rsc, have_failure))
            continue;
        if (elsewhere && reason.score >= SC_INFINITY)
            reason.rank =
                reason.id != NULL && sc_prefix(reason.id, "cli-") ? SCHED_RANK_MOVED : SCHED_RANK_RULE;
        if (elsewhere && wording_of(run->reasons.at[i].cause) == &wordings[0])
            reason.remedy =
                hf_arena_printf(run->arena, "holdfast resource move %s %s", sc_top(rsc)->xml_id, node);
        sc_add_reason(list, reason);
    }
}
