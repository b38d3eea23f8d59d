/* reasons.c - keeps a record of why scores are what they are, for `simulate -s` and `explain`.
 *
 * Only if the caller asked for it (show_scores): the record is larger than the decision. */
#include "daemon/sched/model.h"
#include "proto/attributes.h"

void sc_note(struct run *run, const struct resource *rsc, const struct node *node, int score,
             enum note_kind kind, const char *id)
{
    if (!run->input->show_scores)
        return;
    struct sched_reason reason = {.resource = rsc->id,
                                  .node = node == NULL ? NULL : node->name,
                                  .score = score,
                                  .id = id};
    struct note note = {kind, reason};
    SC_PUSH(run, &run->reasons, note);
}

struct sched_reason *sc_last_note(struct run *run)
{
    return &run->reasons.at[run->reasons.n - 1].reason;
}

static const char *score_words(int score)
{
    if (score >= SC_INFINITY)
        return "must";
    if (score <= -SC_INFINITY)
        return "must not";
    return score < 0 ? "should not" : "should";
}

static const char *place_of(struct run *run, const struct resource *primary, bool promoted)
{
    struct nodes places = {0};

    for (int i = 0; promoted && i < primary->children.n; i++)
        if (sc_role(primary->children.at[i], false) == ROLE_PROMOTED)
            sc_locations(run, primary->children.at[i], LOC_ASSIGNED, &places);
    if (places.n == 0)
        sc_locations(run, primary, LOC_ASSIGNED, &places);
    return places.n == 0   ? "is stopped"
           : places.n == 1 ? hf_arena_printf(run->arena, "is placed on %s", places.at[0]->name)
                           : "runs on several nodes";
}

/* Where the primary goes changes what the dependent thinks of node. */
void sc_note_with(struct run *run, const struct resource *dependent, const struct node *node, int score,
                  const struct resource *primary, const struct colocation *colocation)
{
    const char *what = "run with",
               *promoted = colocation->primary_role == ROLE_PROMOTED ? "the promoted instance of " : "";

    if (!run->input->show_scores)
        return;
    if (colocation->attribute != NULL)
        what = hf_arena_printf(run->arena, "have the same %s as", colocation->attribute);
    sc_note(run, dependent, node, score, SC_NOTE_COLOCATION, colocation->id);
    sc_last_note(run)->cause =
        hf_arena_printf(run->arena, "%s %s %s %s%s, which %s", dependent->xml_id,
                        score_words(colocation->score), what, promoted, primary->id,
                        place_of(run, primary, colocation->primary_role == ROLE_PROMOTED));
    sc_last_note(run)->on = colocation->score > 0 ? primary->id : NULL;
    sc_last_note(run)->on_promoted = colocation->primary_role == ROLE_PROMOTED;
}

/* Returns NULL unless the node reports that the resource is down, although its history may not show that. */
static const char *reported_outage(struct run *run, const struct resource *rsc, const struct node *node)
{
    const char *name = hf_arena_printf(run->arena, NODE_TROUBLE_ATTRIBUTE NODE_INACTIVE_TROUBLE "%s", rsc->xml_id);
    const char *words = NULL;

    for (int i = 0; i < rsc->children.n && words == NULL; i++)
        words = reported_outage(run, rsc->children.at[i], node);
    if (rsc->children.n > 0 || !sc_nodes_have(&rsc->active, node) || sc_attr(&node->attrs, name) == NULL)
        return words;
    return (rsc->flags & RSC_MANAGED) ? "is down" : "is unmanaged or in maintenance, and is down";
}

/* Where the primary is counts for, or against, the promotion of an instance on node. */
void sc_note_promotion_with(struct run *run, const struct resource *instance, const struct node *node,
                            int score, const struct colocation *colocation)
{
    const char *outage;

    if (!run->input->show_scores)
        return;
    outage = reported_outage(run, colocation->primary, node);
    sc_note(run, instance, node, score, SC_NOTE_COLOCATION, colocation->id);
    sc_last_note(run)->cause =
        hf_arena_printf(run->arena, "%s %s be promoted with %s, which %s on this node", instance->xml_id,
                        score_words(colocation->score), colocation->primary->id,
                        (score > 0) != (colocation->score > 0)        ? "does not run"
                        : sc_has_failed_on(colocation->primary, node) ? "has failed"
                        : outage != NULL                              ? outage
                                                                      : "runs");
    sc_last_note(run)->on = colocation->score > 0 ? colocation->primary->id : NULL;
    sc_last_note(run)->on_promoted = colocation->primary_role == ROLE_PROMOTED;
}

/* What the dependent thinks of node has weight for its primary: it would be dragged along. */
void sc_note_drags(struct run *run, const struct resource *primary, const struct node *node, int score,
                   const struct resource *dependent, const struct colocation *colocation)
{
    if (!run->input->show_scores || !node->online) /* every resource avoids an offline node */
        return;
    sc_note(run, primary, node, score, SC_NOTE_COLOCATION, colocation->id);
    sc_last_note(run)->cause = hf_arena_printf(run->arena, "%s %s run with %s, and %s this node",
                                               dependent->id, score_words(colocation->score), primary->xml_id,
                                               (score > 0) == (colocation->score > 0) ? "prefers" : "avoids");
    sc_last_note(run)->remedy = hf_arena_printf(run->arena, "holdfast explain %s", sc_top(dependent)->xml_id);
}

/* The scores that rsc, and all in it, give to the nodes just before one is chosen.  stage says which decision
 * that is, in the words of crm_simulate -s, which scripts look for. */
void sc_note_scores(struct run *run, const struct resource *rsc, const char *stage)
{
    if (!run->input->show_scores || (rsc->flags & RSC_REMOVED))
        return;
    for (int i = 0; i < run->by_name.n; i++) {
        const struct placement *placement = sc_placement(&rsc->allowed, run->by_name.at[i]);
        if (placement == NULL)
            continue;
        struct sched_score score = {.kind = SCHED_ALLOCATION,
                                    .stage = stage,
                                    .resource = rsc->id,
                                    .node = run->by_name.at[i]->name,
                                    .score = placement->score};
        SC_PUSH(run, &run->scores, score);
    }
    for (int i = 0; i < rsc->children.n; i++)
        sc_note_scores(run, rsc->children.at[i], stage);
}

void sc_note_promotion(struct run *run, const struct resource *instance, const struct node *where)
{
    if (!run->input->show_scores)
        return;
    struct sched_score score = {.kind = SCHED_PROMOTION,
                                .resource = instance->id,
                                .node = where == NULL ? NULL : where->name,
                                .score = instance->promotion_priority};
    SC_PUSH(run, &run->scores, score);
}
