/* explain.c - `holdfast explain`: why a resource is or is not on a node, from what the scheduler recorded.
 *
 * The scheduler keeps the cause of each score, ban and action (sched_explain()); this only prints them,
 * strongest first, with the command that changes it where there is one.  The same says after a `resource
 * move` what is stronger than the move. */
#include "cli/simulate/explain.h"

#include <string.h>
#include <time.h>

#include "status/render/why.h"
#include "daemon/cib/colocated.h"
#include "daemon/sched/sched.h"
#include "lib/zone.h"
#include "cli/session/why_locks.h"
#include "status/finding.h"
#include "status/problems.h"

enum { MUST = 1000000 };

static void write_score(struct hf_writer *writer, const struct sched_reason *reason, char text[16])
{
    if (reason->score >= MUST || reason->score <= -MUST)
        snprintf(text, 16, "%sINFINITY", reason->score < 0 ? "-" : "");
    else
        snprintf(text, 16, "%d", reason->score);
    hf_write_string(writer, "score", NULL, text);
}

static void write_reason(struct hf_writer *writer, const struct sched_reason *reason, const char *asked,
                         const struct why_locks *locks)
{
    HF_CLEANUP(hf_freep) char *cause = why_cause(reason, locks);
    const char *remedy = why_remedy(reason, locks);
    bool part = strcmp(reason->resource, asked) != 0;
    char score[16];

    hf_write_object(writer, NULL);
    hf_write_string(writer, "resource", NULL, reason->resource);
    hf_write_string(writer, "node", NULL, reason->node);
    write_score(writer, reason, score);
    hf_write_string(writer, "cause", NULL, cause);
    hf_write_string(writer, "id", NULL, reason->id);
    hf_write_string(writer, "remedy", NULL, remedy);
    hf_write_end(writer);
    hf_write_line(writer, "  %9s  %s%s%s%s%s", score, part ? reason->resource : "",
                  part && reason->node != NULL ? " on " : "", reason->node != NULL ? reason->node : "",
                  part || reason->node != NULL ? ": " : "", cause);
    if (remedy != NULL)
        hf_write_line(writer, "             hint: %s", remedy);
    if (reason->kind == SCHED_CAUSE_NO_QUORUM)
        hf_write_line(writer, "             hint: " REMEDY_SERVE_ALONE);
}

static bool is_about(const char *id, const char *resource)
{
    size_t length = strlen(resource);

    return strncmp(id, resource, length) == 0 && (id[length] == '\0' || id[length] == ':');
}

static const struct status_resource *find(const struct status_resource *list, int n, const char *id)
{
    const struct status_resource *found = NULL;

    for (int i = 0; i < n && found == NULL; i++)
        found = is_about(list[i].id, id) ? &list[i] : find(list[i].children, list[i].n_children, id);
    return found;
}

static bool is_vip(const struct status_resource *rsc)
{
    return rsc->agent != NULL ? strcmp(rsc->agent, "ocf:holdfast:VIP") == 0
                              : rsc->n_children > 0 && is_vip(&rsc->children[0]);
}

static void add_promoted(const struct status_resource *rsc, struct hf_buf *nodes)
{
    for (int i = 0; status_is_promoted(rsc) && i < rsc->n_nodes; i++)
        hf_buf_printf(nodes, "%s%s", nodes->length > 0 ? ", " : "", rsc->nodes[i]);
    for (int i = 0; i < rsc->n_children; i++)
        add_promoted(&rsc->children[i], nodes);
}

static bool is_promoted_on(const struct status_resource *rsc, const char *node)
{
    for (int i = 0; status_is_promoted(rsc) && i < rsc->n_nodes; i++)
        if (strcmp(rsc->nodes[i], node) == 0)
            return true;
    for (int i = 0; i < rsc->n_children; i++)
        if (is_promoted_on(&rsc->children[i], node))
            return true;
    return false;
}

/* The clone that a resource is in, or is, if that is promotable. */
static const struct status_resource *promotable(const struct status_model *model, const char *id)
{
    for (int i = 0; i < model->n_resources; i++)
        if (model->resources[i].promotable && find(&model->resources[i], 1, id) != NULL)
            return &model->resources[i];
    return NULL;
}

/* "promoted on n1, which has the address; unpromoted on n2" */
static void write_promotion(struct hf_writer *writer, const xmlNode *cib, const struct status_resource *clone,
                            const char *absent_owner)
{
    HF_CLEANUP(hf_buf_free) struct hf_buf promoted = {0}, others = {0};
    const char *scope = status_limited_nowhere(cib);

    add_promoted(clone, &promoted);
    if (promoted.length == 0 && absent_owner != NULL)
        hf_buf_puts(&promoted, absent_owner);
    for (int i = 0; i < clone->n_nodes; i++)
        if (!is_promoted_on(clone, clone->nodes[i]) && strcmp(clone->nodes[i], hf_buf_text(&promoted)) != 0)
            hf_buf_printf(&others, "%s%s", others.length > 0 ? ", " : "", clone->nodes[i]);
    hf_write_string(writer, "promoted", NULL, promoted.length > 0 ? hf_buf_text(&promoted) : NULL);
    hf_write_line(writer, "  now: promoted %s%s%s%s%s",
                  promoted.length > 0 ? "on "
                  : scope != NULL     ? scope
                                      : "nowhere",
                  hf_buf_text(&promoted),
                  promoted.length > 0 && is_vip(clone) ? ", which has the address" : "",
                  others.length > 0 ? "; unpromoted on " : "", hf_buf_text(&others));
}

static bool is_online(const struct status_model *model, const char *name)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (strcmp(model->nodes[i].name, name) == 0)
            return model->nodes[i].online;
    return false;
}

/* The words for an active primitive or group that is not known to run, or NULL. */
static const char *doubtful_state(const struct status_resource *rsc)
{
    for (int i = 0; rsc->kind == STATUS_GROUP && i < rsc->n_children; i++)
        if (doubtful_state(&rsc->children[i]) != NULL)
            return doubtful_state(&rsc->children[i]);
    if (rsc->kind != STATUS_PRIMITIVE || rsc->n_nodes == 0)
        return NULL;
    if (rsc->waiting || rsc->unmonitored)
        return "may run";
    if (rsc->failed)
        return rsc->n_nodes == 1 ? "failed" : "may run";
    if (rsc->is_contradicted || (rsc->maintenance && rsc->pending == NULL))
        return "last seen";
    return rsc->pending != NULL && strcmp(rsc->pending, "start") == 0 ? "starting" : NULL;
}

static const char *caveat_of(const struct status_resource *rsc)
{
    const char *caveat = rsc != NULL ? rsc->caveat : NULL;

    for (int i = 0; rsc != NULL && caveat == NULL && i < rsc->n_children; i++)
        caveat = caveat_of(&rsc->children[i]);
    return caveat;
}

/* Adds the nodes of every instance.  Returns false if one of them is offline. */
static bool add_nodes(struct hf_writer *writer, const struct status_model *model,
                      const struct status_resource *list, int n, const char *resource, struct hf_buf *nodes)
{
    bool is_certain = true;

    for (const struct status_resource *rsc = list; rsc < list + n; rsc++) {
        if (!is_about(rsc->id, resource)) {
            is_certain &= add_nodes(writer, model, rsc->children, rsc->n_children, resource, nodes);
            continue;
        }
        for (int i = 0; i < rsc->n_nodes; i++) {
            hf_write_string(writer, NULL, NULL, rsc->nodes[i]);
            hf_buf_printf(nodes, "%s%s", nodes->length > 0 ? ", " : "", rsc->nodes[i]);
            is_certain = is_certain && is_online(model, rsc->nodes[i]);
        }
    }
    return is_certain;
}

/* Where it is now. */
static void write_state(struct hf_writer *writer, const xmlNode *cib, const struct status_model *model,
                        const char *resource, const char *absent_owner)
{
    const struct status_resource *rsc = find(model->resources, model->n_resources, resource);
    const struct status_resource *clone = promotable(model, resource);
    HF_CLEANUP(hf_buf_free) struct hf_buf nodes = {0};
    bool is_certain;

    if (clone != NULL)
        write_promotion(writer, cib, clone, absent_owner);
    hf_write_list(writer, "nodes");
    is_certain = add_nodes(writer, model, model->resources, model->n_resources, resource, &nodes);
    hf_write_end(writer);
    if (clone == NULL && nodes.length > 0)
        hf_write_line(writer, "  now: %s on %s",
                      !is_certain                   ? "may run"
                      : doubtful_state(rsc) != NULL ? doubtful_state(rsc)
                                                    : "runs",
                      hf_buf_text(&nodes));
    else if (clone == NULL && caveat_of(rsc) == NULL)
        hf_write_line(writer, "  now: stopped%s", status_is_partial(cib) ? " in this partition" : "");
    if (caveat_of(rsc) != NULL)
        hf_write_line(writer, "  now: %s", caveat_of(rsc));
}

/* What the scheduler would do with it. */
static void write_changes(struct hf_writer *writer, struct sched_output *output, const char *resource)
{
    int n, found = 0;
    const struct sched_change *changes = sched_changes(output, &n);
    const struct status_model *model = sched_status(output);
    const struct status_resource *whole = find(model->resources, model->n_resources, resource);

    hf_write_list(writer, "changes");
    for (int i = 0; i < n; i++) {
        const struct sched_change *c = &changes[i];
        bool is_member = c->resource != NULL && whole != NULL &&
                         find(whole->children, whole->n_children, c->resource) != NULL;

        if (!is_member && (c->resource == NULL || !is_about(c->resource, resource)))
            continue;
        hf_write_object(writer, NULL);
        if (is_member)
            hf_write_string(writer, "resource", NULL, c->resource);
        hf_write_string(writer, "change", NULL, c->what);
        hf_write_string(writer, "from", NULL, c->from);
        hf_write_string(writer, "to", NULL, c->to);
        hf_write_bool(writer, "blocked", NULL, c->blocked);
        hf_write_end(writer);
        hf_write_line(writer, "  next: %s %s%s%s%s%s%s", c->what, is_member ? c->resource : "",
                      is_member ? " " : "", c->from != NULL ? c->from : "",
                      c->from != NULL && c->to != NULL ? " -> " : "", c->to != NULL ? c->to : "",
                      c->blocked ? " (blocked)" : "");
        found++;
    }
    hf_write_end(writer);
    if (found == 0)
        hf_write_line(writer, "  next: no change");
}

/* The node itself decides when a failing check leads to a restart or a move, so no plan shows that. */
static void write_outages(struct hf_writer *writer, const xmlNode *cib, const char *resource)
{
    struct status_problems problems = status_problems_read(cib);
    HF_CLEANUP(colocated_freep) struct colocated *sets = colocated_new(cib);

    for (const struct status_problem *one = problems.item; one < problems.item + problems.count; one++)
        if (one->code == FINDING_RESOURCE_STOPPED && colocated_with(sets, one->name, resource))
            hf_write_line(writer, "  now: on %s, %.*s", one->node,
                          one->message_length, one->text);
    free(problems.item);
}

static bool is_fault_of_owner(const struct status_model *model, const struct sched_reason *reason)
{
    bool is_fault = reason->kind == SCHED_CAUSE_VIP_FAULT && reason->rank != SCHED_RANK_FOLLOWS;
    const struct status_resource *clone = is_fault ? promotable(model, reason->root_resource) : NULL;

    for (int i = 0; clone != NULL && i < model->n_nodes; i++)
        if ((reason->node == NULL || strcmp(reason->node, model->nodes[i].name) == 0) &&
            is_promoted_on(clone, model->nodes[i].name))
            return true;
    return false;
}

static bool is_node(const struct status_model *model, const char *name)
{
    for (int i = 0; i < model->n_nodes; i++)
        if (strcasecmp(model->nodes[i].name, name) == 0)
            return true;
    return false;
}

struct hf_error *explain_write(struct hf_writer *writer, const xmlDoc *cib, const char *what, bool live,
                               const char *absent_owner)
{
    int64_t now = time(NULL);
    struct sched_input input = {
        .now = now, .utc_offset = hf_utc_offset(now), .show_scores = true, .probes_first = true};
    struct sched_output *output = NULL;
    const char *at = strrchr(what, '@');
    HF_CLEANUP(hf_freep)
    char *resource = at == NULL ? hf_strdup(what) : hf_strndup(what, (size_t)(at - what));
    const char *node = at == NULL ? NULL : at + 1;
    struct hf_error *error = sched_run(cib, &input, &output);
    HF_CLEANUP(hf_freep) struct sched_reason *reasons = NULL;
    struct why_locks locks = {0};
    int count = 0;

    if (error != NULL)
        return error;
    if (node != NULL && !is_node(sched_status(output), node)) {
        sched_output_free(output);
        return hf_error_new(HF_REFUSED, "node '%s' does not exist", node);
    }
    reasons = sched_explain(output, resource, node, &count);
    if (reasons == NULL) {
        sched_output_free(output);
        return hf_error_new(HF_REFUSED, "resource '%s' does not exist", resource);
    }
    hf_write_line(writer, "%s%s%s:", resource, node != NULL ? " on " : "", node != NULL ? node : "");
    write_state(writer, xmlDocGetRootElement(cib), sched_status(output), resource, absent_owner);
    write_outages(writer, xmlDocGetRootElement(cib), resource);
    write_changes(writer, output, resource);
    for (int i = 0; i < count && live; i++)
        if (reasons[i].rank == SCHED_RANK_QUORUM) {
            locks = why_locks_ask();
            break;
        }
    hf_write_list(writer, "reasons");
    for (int i = 0; i < count; i++) {
        write_reason(writer, &reasons[i], resource, &locks);
        if (is_fault_of_owner(sched_status(output), &reasons[i]))
            hf_write_line(writer, "             the owner keeps the VIP unless it can move to a node with fewer faults");
    }
    hf_write_end(writer);
    why_locks_clear(&locks);
    free(HF_STEAL(reasons));
    sched_output_free(output);
    return NULL;
}

/* --- what holds a resource --- */

/* Whether id, or an instance of it, is there (node NULL: anywhere) now. */
static bool is_on(const struct status_resource *list, int n, const char *id, const char *node)
{
    for (int i = 0; i < n; i++) {
        if (is_on(list[i].children, list[i].n_children, id, node))
            return true;
        for (int k = 0; is_about(list[i].id, id) && k < list[i].n_nodes; k++)
            if (node == NULL || strcmp(list[i].nodes[k], node) == 0)
                return true;
    }
    return false;
}

static bool will_be_promoted(const struct sched_output *output, const char *id, const char *node)
{
    int n;
    const struct sched_promotion *list = sched_promotions(output, &n);

    for (int i = 0; i < n; i++)
        if (list[i].promoted && is_about(list[i].resource, id) && strcmp(list[i].node, node) == 0)
            return true;
    return false;
}

static bool will_be_on(struct sched_output *output, const char *id, const char *node)
{
    const struct status_model *model = sched_status(output);
    bool there = is_on(model->resources, model->n_resources, id, node);
    int n;
    const struct sched_change *changes = sched_changes(output, &n);

    for (int i = 0; i < n; i++) {
        if (changes[i].resource == NULL || !is_about(changes[i].resource, id))
            continue;
        if (changes[i].to != NULL && strcmp(changes[i].to, node) == 0)
            there = !changes[i].blocked;
        else if (changes[i].from != NULL && strcmp(changes[i].from, node) == 0)
            there = false;
    }
    return there;
}

/* Only what is as strong as a move can hold it: what forbids the node, and what demands another. */
static bool holds(const struct sched_reason *reason, const char *node)
{
    if (reason->node == NULL || strcmp(reason->node, node) == 0)
        return reason->score <= -MUST;
    return reason->score >= MUST;
}

struct hf_error *explain_if_held(struct hf_writer *writer, const xmlDoc *cib, const char *id,
                                 const char *node, bool promoted)
{
    int64_t now = time(NULL);
    struct sched_input input = {
        .now = now, .utc_offset = hf_utc_offset(now), .show_scores = true, .probes_first = true};
    struct sched_output *output = NULL;
    struct hf_error *error = sched_run(cib, &input, &output);
    HF_CLEANUP(hf_freep) struct sched_reason *reasons = NULL;
    int count = 0;

    if (error != NULL)
        return error;
    if (is_on(sched_status(output)->resources, sched_status(output)->n_resources, id, NULL) &&
        (promoted ? !will_be_promoted(output, id, node) : !will_be_on(output, id, node))) {
        reasons = sched_explain(output, id, NULL, &count);
        hf_write_line(writer, "'%s' cannot %s %s now:", id, promoted ? "be promoted on" : "move to", node);
        hf_write_list(writer, "held");
        for (int i = 0; i < count; i++)
            if (holds(&reasons[i], node))
                write_reason(writer, &reasons[i], id, &(struct why_locks){0});
        hf_write_end(writer);
        hf_write_line(writer,
                      "  A move overrides only finite scores. For details, run 'holdfast explain %s@%s'.", id,
                      node);
    }
    free(HF_STEAL(reasons));
    sched_output_free(output);
    return NULL;
}
